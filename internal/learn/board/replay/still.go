package replay

import (
	"io"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const stillRefusal = "These logs are only a picture: no cluster is running."

// still is a recording that consists of one key frame.
type still struct {
	header trace.Header
	frame  *trace.State // nil once Next has returned it
}

var _ trace.Source = (*still)(nil)

// Still returns a read-only source that shows a position, which need not be possible.
func Still(p *board.Position, uri string) trace.Source {
	cfg := config(len(p.Logs))
	s := &still{frame: &trace.State{}, header: trace.Header{Major: trace.Major, Minor: trace.Minor,
		Kind: trace.Recording, Engine: "raftarium", Origin: "logs", URI: uri, Why: stillRefusal,
		Store: cfg.Store, Machine: cfg.Machine, ElectionMin: cfg.Raft.ElectionMin,
		ElectionMax: cfg.Raft.ElectionMax, Heartbeat: cfg.Raft.Heartbeat}}
	for _, id := range p.Servers() {
		s.header.Members = append(s.header.Members, trace.Member{ID: id, Name: id.String()})
		n := trace.NodeState{ID: id, Boot: 1, Known: true, Alive: !p.IsDown(id), Store: cfg.Store,
			Machine: cfg.Machine, Members: p.Servers(), Role: raft.Follower, Term: p.Term(),
			SavedTerm: p.Term(), Log: runsOf(p.Log(id)), SavedLast: p.Log(id).Last()}
		if !n.Alive {
			n.Stays, n.Down = true, downcause.Killed
		} else if id == p.Leader {
			n.Role, n.Leader, n.Vote, n.SavedVote = raft.Leader, id, id, id
		}
		s.frame.Nodes = append(s.frame.Nodes, n)
	}
	return s
}

func runsOf(l board.Log) (log trace.Log) {
	for i := range len(l) {
		index := raft.Index(i + 1)
		if i == 0 || l[i] != l[i-1] {
			log.Runs = append(log.Runs, trace.Run{From: index, Term: raft.Term(l[i])})
		}
		log.Runs[len(log.Runs)-1].To = index
	}
	return log
}

// Header implements trace.Source.
func (s *still) Header() trace.Header { return s.header }

// Next implements trace.Source.
func (s *still) Next(_ raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	if s.frame == nil {
		return dst, 0, io.EOF
	}
	dst = append(dst, trace.Event{ID: trace.EventID{Node: trace.FirstHub, Boot: 1, N: 1},
		Body: trace.KeyFrame{State: s.frame}})
	s.frame = nil
	return dst, 0, nil
}

// Do implements trace.Source.
func (s *still) Do(trace.Command) error { return userError(stillRefusal) }

// Close implements trace.Source.
func (s *still) Close() error { return nil }
