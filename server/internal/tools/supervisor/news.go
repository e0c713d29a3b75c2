package supervisor

import (
	"fmt"
	"io"
	"time"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// What can act on a node.
const (
	byPage  = "the page"
	byAdmin = "an administrator"
	bySuper = "raftarium"
)

// The bounds of news: how often the supervisor looks for a new leader, and how many lines may wait.
const (
	newsPause = 250 * time.Millisecond
	mostNews  = 256
)

// news holds lines about the nodes until Report has written them. When too many wait, new ones are
// dropped, so that a blocked terminal does not block the cluster.
type news chan string

// tell adds a line, with the time.
func (n news) tell(format string, a ...any) {
	select {
	case n <- time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, a...):
	default:
	}
}

// Report writes a line whenever a node is killed, stops, is restarted, paused or resumed, and when
// another one leads. It begins with what happened before the call and ends with Stop. Call it once.
func (s *Supervisor) Report(out io.Writer) {
	s.wait.Add(1)
	go func() {
		defer s.wait.Done()
		for {
			select {
			case line := <-s.news:
				_, _ = fmt.Fprintln(out, line) // a closed terminal is no reason to stop
			case <-s.ctx.Done():
				return
			}
		}
	}()
}

// tellEnd reports how a node's process has ended, and what happens next.
func (s *Supervisor) tellEnd(p *process, c trace.Crashed, how error, rest time.Duration) {
	memory := s.cfg.Store == "memory"
	s.mu.Lock()
	deadEnd := s.checkCanJoin(0)
	hasData := s.keepsData(c.Node)
	s.mu.Unlock()

	switch {
	case p.wiped != "":
		s.news.tell("%v was killed by %s, and its data is deleted", c.Node, p.wiped)
	case deadEnd != nil && !hasData:
		s.news.tell("%v is down and has lost its data; %v", c.Node, deadEnd)
	case c.Why == downcause.Killed && memory:
		s.news.tell("%v was killed by %s and has lost its data, which was in memory; a restart "+
			"there replaces it with a new node", c.Node, byPage)
	case c.Why == downcause.Killed && !s.hasData(c.Node):
		s.news.tell("%v was killed by %s, and its data is gone; a restart there replaces it with "+
			"a new node", c.Node, byPage)
	case c.Why == downcause.Killed:
		s.news.tell("%v was killed by %s; it stays down until it is restarted there", c.Node,
			byPage)
	case c.Stays:
		s.news.tell("%v has stopped unexpectedly (%s); it stays down", c.Node, ending(how))
	case memory:
		s.news.tell("%v has stopped unexpectedly (%s) and has lost its data, which was in "+
			"memory; a new node replaces it in %v",
			c.Node, ending(how), rest)
	case !s.hasData(c.Node):
		s.news.tell("%v has stopped unexpectedly (%s), and its data is gone; a new node replaces "+
			"it in %v", c.Node, ending(how), rest)
	default:
		s.news.tell("%v has stopped unexpectedly (%s); it is restarted in %v", c.Node, ending(how),
			rest)
	}
}

// ending says how a process ended.
func ending(err error) string {
	if err == nil {
		return "exit status 0"
	}
	return err.Error()
}

// watchLeader reports each new leader.
func (s *Supervisor) watchLeader() {
	defer s.wait.Done()
	tick := time.NewTicker(newsPause)
	defer tick.Stop()
	var last raft.Term
	for {
		select {
		case <-tick.C:
		case <-s.ctx.Done():
			return
		}
		if n := leaderOf(s.hub.State()); n != nil && n.Term > last && !s.isStopping() {
			last = n.Term
			s.news.tell("%v leads term %d", n.ID, n.Term)
		}
	}
}
