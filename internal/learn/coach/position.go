package coach

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// The settling times of moves.
const (
	tick      = 2 * raft.Millisecond // how often the cluster is checked for being quiet
	minSettle = 14 * raft.Millisecond
	maxSettle = 450 * raft.Millisecond // clients without a leader keep retrying for longer
	maxWait   = 700 * raft.Millisecond // how long "wait" waits for a timer
)

// position is a paused cluster. It does not change once its move is complete.
type position struct {
	cluster *sim.Cluster
	checked *check.Watched
	judge   *goal.Judge
	buffer  []trace.Event // shared by all positions that derive from one start

	lastValue int       // the value of the visitor's last write
	starts    int       // the number of elections and client requests that have started
	usedTerm  raft.Term // the term that the last move's candidate had to give up, or 0
	refused   bool      // the simulator refused a command
}

func (t *Task) start() (*position, error) {
	judge, err := goal.New(t.Condition, t.At)
	if err != nil {
		return nil, err
	}
	cluster, _, err := branch.Cluster(t.URI, mutant.Break)
	if err != nil {
		return nil, err
	}
	p := &position{cluster: cluster, checked: check.Watch(cluster), judge: judge,
		buffer: make([]trace.Event, 0, 64)}
	p.run(t.At)
	cluster.Redo(sim.Redo{}) // drops the commands of the recorded solution
	return p, nil
}

func (p *position) clone() *position {
	cluster := p.cluster.Clone()
	return &position{cluster: cluster, checked: p.checked.Clone(cluster), judge: p.judge.Clone(),
		buffer: p.buffer, lastValue: p.lastValue}
}

// link returns a share link of the run so far, which opens at the given time. It includes the hash
// of the events, so the page reports an error if its replay differs from this run.
func (p *position) link(origin string, at raft.Time) (string, error) {
	_, bug, _ := strings.Cut(origin, "&bug=")
	bug, _, _ = strings.Cut(bug, "&")
	actions := slices.DeleteFunc(slices.Clone(p.cluster.Actions()),
		func(a sim.Action) bool { return !a.Asked })
	events, hash := p.cluster.Run()
	return branch.Say(p.cluster.Config(), bug, trace.Position{At: at},
		sim.Redo{Actions: actions, Rungs: []sim.Rung{{Events: events, Hash: hash}}})
}

// do issues a command.
func (p *position) do(c trace.Command) {
	if p.checked.Do(c) != nil {
		p.refused = true
	}
	p.run(0)
}

// run advances the cluster by the given duration.
func (p *position) run(duration raft.Time) {
	until := p.cluster.Now() + duration
	for {
		events, _, err := p.checked.Next(until, p.buffer)
		for i := range events {
			p.observe(&events[i])
		}
		if err != nil || len(events) == 0 {
			break
		}
	}
	p.judge.SetTime(until)
}

func (p *position) observe(ev *trace.Event) {
	p.judge.Observe(ev)
	switch body := ev.Body.(type) {
	case trace.Refused:
		p.refused = true
	case trace.Invoked:
		p.starts++
	case trace.Decided:
		if k := body.Note.Kind; k == raft.NoteBecameCandidate || k == raft.NoteBecamePreCand {
			p.starts++
		}
	}
}

// settle runs the cluster for at least the given time, and then until it is quiet.
func (p *position) settle(least raft.Time) {
	// A disk write normally takes up to twice Fsync. A disk that was made slower is not awaited.
	idle, maxWrite := raft.Time(0), 4*p.cluster.Config().Fsync
	for spent := tick; spent <= least+maxSettle && !p.mustStop(); spent += tick {
		p.run(tick)
		idle += tick
		if p.sending() {
			idle = 0
		} else if spent >= least && (idle > maxWrite || !p.saving()) {
			return
		}
	}
}

// mustStop reports whether a goal is reached whose picture would not last: two leaders of one term
// soon hear of each other, and a deposed leader soon has a successor.
func (p *position) mustStop() bool {
	return p.judge.Reached() && (p.judge.Mentions("deposed") || p.aboutOneTerm())
}

func (p *position) aboutOneTerm() bool { return p.judge.Mentions("broken electionSafety") }

// nextHeartbeat returns the settling time of a repair, which a leader notices only through its next
// heartbeat.
func (p *position) nextHeartbeat() raft.Time {
	if p.judge.Assess().Leader == nil {
		return minSettle
	}
	return p.cluster.Config().Raft.Heartbeat + minSettle
}

// sending reports whether a message is in flight. Clients count only while there is a leader that
// they could find.
func (p *position) sending() bool {
	s := p.judge.State()
	for i := range s.Flights {
		if s.Flights[i].Fate == trace.Flying {
			return true
		}
	}
	if p.judge.Assess().Leader == nil {
		return false
	}
	for i := range s.Requests {
		if r := &s.Requests[i]; (r.Outcome == 0 && r.Due > s.At) || r.Back > s.At {
			return true
		}
	}
	return p.judge.Retrying()
}

func (p *position) saving() bool {
	nodes := p.judge.State().Nodes
	for i := range nodes {
		if n := &nodes[i]; n.Alive &&
			(n.SavedTerm != n.Term || n.SavedVote != n.Vote || n.SavedLast != n.Log.Last()) {
			return true
		}
	}
	return false
}

// cuts returns the number of cut links from and to a server, or of all cut links if id is 0. Each
// direction counts separately.
func (p *position) cuts(id raft.NodeID) (count int) {
	for _, l := range p.judge.State().Links {
		if facts.Blocked(l.Link) && (id == 0 || l.From == id || l.To == id) {
			count++
		}
	}
	return count
}

// leaderReaching returns a leader whose link to a server works, or 0.
func (p *position) leaderReaching(id raft.NodeID) raft.NodeID {
	a := p.judge.Assess()
	if leader := a.Find(func(s *assessment.Server) bool {
		return s.Leads() && a.Delivers(s, a.Server(id))
	}); leader != nil {
		return leader.ID
	}
	return 0
}

// misdirected reports whether a move writes to a server that is not a leader.
func (p *position) misdirected(m Move) bool {
	verb, id := m.parts()
	return verb == "write" && !p.judge.Assess().Server(id).Leads()
}

func (p *position) isolated(id raft.NodeID) bool { return p.cuts(id) == 2*(p.cluster.Servers()-1) }
