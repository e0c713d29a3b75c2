package sequencetest

// This file plays the basic episodes of Raft, and measures their diagrams.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// laptopWidth is the width of the diagram in a window of 1366 by 768 pixels.
const laptopWidth = 1000

// Cluster is a simulated or a live cluster of five servers, without other clients.
type Cluster interface {
	// Do issues a command of the visitor.
	Do(c trace.Command)
	// Await reads events until a condition holds of the state. what describes the condition.
	Await(what string, holds func(*trace.State) bool)
	// History returns the events so far.
	History() []trace.Event
}

// Episode is the range of events from a visitor's command until all servers agree again.
type Episode struct {
	Name     string
	From, To int
	// Shows is a text that the episode's summary has if no other election disturbs it.
	Shows string
}

// Measure returns an episode's summary, and the height of its rows on a laptop.
func (r *Run) Measure(e Episode) (d *sequence.Diagram, height int) {
	d = r.Recorder(e.From, e.To).Diagram(sequence.Options{Summary: true})
	return d, sequencesvg.Draw(d, sequencesvg.View{Width: laptopWidth}).BodyHeight
}

// IsContested reports whether more than one election timer expired in an episode.
func (r *Run) IsContested(e Episode) bool {
	timeouts := 0
	for k := e.From; k < e.To; k++ {
		if n := noteOf(&r.Events[k]); n != nil && n.Kind == raft.NoteBecamePreCand {
			timeouts++
		}
	}
	return timeouts > 1
}

// PlayEpisodes plays a write, a ReadIndex read, an election, the repair of one log and a snapshot
// install. It calls idle before each of them, and tolerates other elections.
func PlayEpisodes(c Cluster, idle func()) []Episode {
	p := &player{Cluster: c, idle: idle}
	p.settle()
	p.episode("write", "commits", func() { p.request(trace.CommandPropose, p.leader) })
	p.episode("write at a follower", "commits", func() {
		p.request(trace.CommandPropose, p.follower())
	})
	p.episode("read", "readIndex", func() { p.request(trace.CommandRead, p.leader) })
	p.episode("read at a follower", "readIndex", func() {
		p.request(trace.CommandRead, p.follower())
	})

	old := p.leader
	p.episode("election", "RequestVote", func() { p.kill(old) })
	p.restart(old)
	p.settle()

	old = p.leader
	p.Do(trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{others(old)}})
	p.try(trace.CommandPropose, old)
	p.absent = old
	p.settle()
	p.request(trace.CommandPropose, p.leader)
	p.settle()
	p.episode("log repair", "replaces", func() {
		p.Do(trace.Command{Kind: trace.CommandHealAll})
		p.absent = 0
	})

	behind := p.follower()
	p.kill(behind)
	p.request(trace.CommandPropose, p.leader)
	p.settle()
	p.Do(trace.Command{Kind: trace.CommandSnapshot})
	p.Await("the leader has compacted its log", func(s *trace.State) bool {
		return s.Node(p.leader).Log.Base.Index > s.Node(behind).Log.Last().Index
	})
	p.episode("snapshot install", "InstallSnapshot", func() { p.restart(behind) })
	return p.episodes
}

type player struct {
	Cluster
	idle     func()
	leader   raft.NodeID
	absent   raft.NodeID // the server that is down or cut off, or 0
	episodes []Episode
}

func others(id raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc([]raft.NodeID{1, 2, 3, 4, 5},
		func(other raft.NodeID) bool { return other == id })
}

func (p *player) follower() raft.NodeID { return others(p.leader)[0] }

func (p *player) episode(name, shows string, act func()) {
	p.idle()
	from := len(p.History())
	act()
	p.settle()
	p.episodes = append(p.episodes, Episode{name, from, len(p.History()), shows})
}

func (p *player) kill(id raft.NodeID) {
	p.Do(trace.Command{Kind: trace.CommandKill, Node: id})
	p.Await("the server is down", func(s *trace.State) bool { return !s.Node(id).Alive })
	p.absent = id
}

func (p *player) restart(id raft.NodeID) {
	p.Do(trace.Command{Kind: trace.CommandRestart, Node: id})
	p.absent = 0
}

// request repeats a write or a read until it succeeds.
func (p *player) request(kind trace.CommandKind, id raft.NodeID) {
	for p.try(kind, id) != raft.OutcomeOK {
		p.settle()
	}
}

// try sends a write or a read, and waits for its outcome.
func (p *player) try(kind trace.CommandKind, id raft.NodeID) (outcome raft.Outcome) {
	next, invoked := len(p.History()), trace.EventID{}
	p.Do(trace.Command{Kind: kind, Node: id, Key: "x", Value: "1"})
	p.Await("the request has ended", func(*trace.State) bool {
		for _, ev := range p.History()[next:] {
			next++
			switch b := ev.Body.(type) {
			case trace.Invoked:
				invoked = ev.ID
			case trace.Returned:
				outcome = b.Outcome
				if b.Request == invoked && !b.Retry {
					return true
				}
			}
		}
		return false
	})
	return outcome
}

// settle waits until all servers but the absent one have committed the whole log of one leader,
// and that leader knows it.
func (p *player) settle() {
	p.Await("the servers agree", func(s *trace.State) bool {
		present := others(p.absent)
		first := s.Node(present[0])
		if first == nil || first.Leader == 0 || first.Leader == p.absent {
			return false
		}
		leader := s.Node(first.Leader)
		if leader == nil || leader.Role != raft.Leader {
			return false
		}
		p.leader = leader.ID
		last := leader.Log.Last()
		return last.Term == leader.Term && !slices.ContainsFunc(present, func(id raft.NodeID) bool {
			n := s.Node(id)
			return n == nil || !n.Known || !n.Alive || n.Term != leader.Term ||
				n.Commit != last.Index
		}) && !slices.ContainsFunc(leader.Progress, func(f trace.Progress) bool {
			return f.Peer != p.absent && f.Match != last.Index
		})
	})
}
