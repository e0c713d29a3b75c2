package supervisor

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/wire"
)

// The bounds of telling a node which of its links are cut.
const (
	cutPause = 10 * time.Millisecond // before a node that did not answer is asked again
	cutTime  = 2 * time.Second       // a command waits at most so long for its effect
)

// cutter lets one goroutine at a time tell a node which of its links are cut, so that what it is
// told last is what holds. The supervisor's lock guards it.
type cutter struct {
	asked   uint64        // how often something has changed
	applied uint64        // up to which of these the node knows
	working bool          // a goroutine is at it
	step    chan struct{} // closed at the next change of applied
}

// changeLinks carries out a command that cuts or heals links. It informs the senders, and publishes
// the change when they have applied it. A paused node applies it when it resumes, and one that is
// down is started with it.
func (s *Supervisor) changeLinks(ctx context.Context, cmd *trace.Command) error {
	toCut, toHeal, err := control.Links(cmd, s.roster.ids())
	if err != nil {
		return err
	}
	cut := func(d wire.Direction) bool { return slices.Contains(toCut, d) }
	ctx, cancel := context.WithTimeout(ctx, cutTime)
	defer cancel()
	s.mu.Lock()
	var changed []wire.Direction
	senders := map[raft.NodeID]uint64{}
	for _, d := range slices.Concat(toCut, toHeal) {
		if s.cuts[d] != cut(d) {
			s.cuts[d] = cut(d)
			changed = append(changed, d)
			senders[d.From] = 0
		}
	}
	for id := range senders {
		senders[id] = s.askCuts(s.nodes[id])
	}
	s.mu.Unlock()
	for id, change := range senders {
		s.awaitCuts(ctx, s.nodes[id], change)
	}
	for _, d := range changed {
		s.hub.Tell(trace.LinkSet{From: d.From, To: d.To, Link: trace.Link{Cut: cut(d)}})
	}
	return nil
}

// askCuts lets a node know its cuts, and gives the number of this change. The caller holds the
// lock.
func (s *Supervisor) askCuts(p *process) uint64 {
	c := &p.cuts
	c.asked++
	if !c.working && !s.stopping {
		c.working, c.step = true, make(chan struct{})
		s.wait.Add(1)
		go func() {
			defer s.wait.Done()
			s.applyCuts(p)
		}()
	}
	return c.asked
}

// awaitCuts waits until a running node knows of a change.
func (s *Supervisor) awaitCuts(ctx context.Context, p *process, change uint64) {
	for {
		s.mu.Lock()
		known, step := p.cuts.applied >= change || p.Paused || !p.cuts.working, p.cuts.step
		s.mu.Unlock()
		if known {
			return
		}
		select {
		case <-step:
		case <-ctx.Done():
			return
		}
	}
}

// applyCuts tells a node's transport which of its links are cut, and tries again while the node
// does not answer.
func (s *Supervisor) applyCuts(p *process) {
	for {
		s.mu.Lock()
		change, up := p.cuts.asked, p.Cmd != nil
		to := s.cutFrom(p.id)
		s.mu.Unlock()
		var err error
		if up && s.ctx.Err() == nil {
			body, _ := json.Marshal(map[string]any{"to": to, "from": []raft.NodeID{}})
			err = s.sender().Post(s.ctx, p.id, "/v1/admin/cut", body)
		}
		if err == nil || s.ctx.Err() != nil {
			if s.cutsApplied(p, change) {
				return
			}
			continue
		}
		select {
		case <-time.After(cutPause):
		case <-s.ctx.Done():
		}
	}
}

// cutFrom gives those to whom a node's messages are cut off. The caller holds the lock.
func (s *Supervisor) cutFrom(id raft.NodeID) []raft.NodeID {
	to := []raft.NodeID{}
	for _, other := range s.roster.ids() {
		if s.cuts[wire.Direction{From: id, To: other}] {
			to = append(to, other)
		}
	}
	return to
}

// cutsApplied takes note that a node knows of a change, and reports whether there was no later one.
func (s *Supervisor) cutsApplied(p *process, change uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := &p.cuts
	c.applied = change
	close(c.step)
	c.step = make(chan struct{})
	c.working = c.asked != change && s.ctx.Err() == nil
	return !c.working
}

// activeCuts returns the directions that viewers have cut, sorted.
func (s *Supervisor) activeCuts() (cuts []wire.CutLink) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, from := range s.roster.ids() {
		for _, to := range s.cutFrom(from) {
			cuts = append(cuts, wire.CutLink{Direction: wire.Direction{From: from, To: to}})
		}
	}
	return cuts
}
