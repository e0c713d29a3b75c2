package supervisor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// A node whose data is gone has lost its vote and its log: as the same voter it could vote twice in
// a term. So it never comes back. A new node, under an id that was never used, begins with an empty
// store, follows whoever leads until it has caught up, and then takes its place by a change of the
// configuration (thesis 4).

// settlePause is how long the supervisor waits before it asks for a change again.
const settlePause = 200 * time.Millisecond

// say reports something on the terminal and to viewers.
func (s *Supervisor) say(format string, a ...any) {
	s.news.tell(format, a...)
	s.hub.Tell(trace.Caption{Text: fmt.Sprintf(format, a...)})
}

// wipe ends a node and takes its data away; a new one takes its place.
func (s *Supervisor) wipe(ctx context.Context, id raft.NodeID, by string) error {
	s.mu.Lock()
	p, err := s.known(id)
	if err == nil {
		err = p.whyGone()
	}
	if err == nil && len(s.roster.ids()) == 1 {
		err = fmt.Errorf("%v is the only server, so no other server has its data", id)
	}
	if err == nil {
		err = s.checkCanJoin(id)
	}
	if err != nil || p.Cmd == nil {
		s.mu.Unlock()
		if err != nil {
			return err
		}
		return s.replace(id, by)
	}
	p.wiped = by
	if err := p.Kill(ctx, p.id, &s.mu); err != nil {
		return err
	}
	return s.replace(id, by)
}

// whyGone says that a node is gone for good; nil if it is not.
func (p *process) whyGone() error {
	if p.heir != 0 {
		return fmt.Errorf("%v is gone already, and %v takes its place", p.id, p.heir)
	}
	return nil
}

// replace starts a new node in the place of one that is down for good.
func (s *Supervisor) replace(old raft.NodeID, by string) error {
	s.mu.Lock()
	id, err := s.begetHeir(old)
	s.mu.Unlock()
	if err != nil {
		return err
	}
	// Viewers must learn that the old node cannot be restarted before they see the new one.
	s.awaitTold(s.hub.Tell(trace.Crashed{Node: old, Why: downcause.Wiped, Stays: true}))
	s.say("%v was permanently removed by %s; %v starts with an empty store and will replace it",
		old, by, id)
	return s.join(id, func() { s.settle(id) })
}

// begetHeir finds the node that takes the place of another. The caller holds the lock.
func (s *Supervisor) begetHeir(old raft.NodeID) (raft.NodeID, error) {
	p, err := s.known(old)
	switch {
	case err != nil:
		return 0, err
	case s.stopping:
		return 0, errEnding
	case p.Cmd != nil:
		return 0, fmt.Errorf("%v is running", old)
	}
	if err := p.whyGone(); err != nil {
		return 0, err
	}
	if err := s.checkCanJoin(old); err != nil {
		return 0, err
	}
	id, err := s.roster.succeed(old)
	if err != nil {
		return 0, err
	}
	s.removeData(old)
	p.heir, s.nodes[id] = id, &process{id: id, fresh: true}
	for d := range s.cuts {
		if d.From == old || d.To == old {
			delete(s.cuts, d)
		}
	}
	return id, nil
}

// removeData deletes the data of a removed node. What cannot be deleted is left and logged.
func (s *Supervisor) removeData(id raft.NodeID) {
	if s.cfg.Store == "memory" {
		return
	}
	if err := inuse.RemoveAll(s.cluster.path(id.String())); err != nil {
		s.cfg.Log.Warn("could not delete the data of a removed node", "node", id.String(), "err",
			err)
	}
}

// join starts a node that is new, and what shall follow.
func (s *Supervisor) join(id raft.NodeID, then func()) error {
	s.hub.Join(s.roster.member(id))
	if err := s.launch(id, ""); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping || then == nil {
		return nil
	}
	s.wait.Add(1)
	go func() {
		defer s.wait.Done()
		then()
	}()
	return nil
}

// settle asks the leader to replace removed nodes with a new one, until that is done. It reports
// each new reason why it has to wait.
func (s *Supervisor) settle(id raft.NodeID) {
	told := ""
	for s.ctx.Err() == nil && s.heirOf(id) == 0 {
		gone := s.roster.goneFor(id)
		err := s.tryChange(s.ctx, raft.Change{Vote: []raft.NodeID{id}, Remove: gone}, "")
		if err == nil {
			s.settled(id, gone)
			return
		}
		if why := err.Error(); why != told && s.ctx.Err() == nil {
			told = why
			s.say("%v cannot replace %s yet: %s", id, list(gone), why)
		}
		select {
		case <-time.After(settlePause):
		case <-s.ctx.Done():
		}
	}
}

// settled records that a new node has replaced others.
func (s *Supervisor) settled(id raft.NodeID, gone []raft.NodeID) {
	if err := s.roster.settled(id); err != nil {
		s.cfg.Log.Warn("could not save the node list after replacing a server", "node", id.String(),
			"err", err) // the next start replaces it again, which changes nothing
	}
	for _, old := range gone {
		s.hub.Leave(old)
	}
	s.say("%v has caught up and has replaced %s as a voter", id, list(gone))
}

// resume goes on with what the supervisor before this one has begun.
func (s *Supervisor) resume() {
	for _, p := range s.roster.pending() {
		for _, old := range p.Gone {
			s.removeData(old)
		}
		s.wait.Add(1)
		go func() {
			defer s.wait.Done()
			s.settle(p.New)
		}()
	}
}

func (s *Supervisor) heirOf(id raft.NodeID) raft.NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[id].heir
}

// list names nodes for people.
func list(ids []raft.NodeID) string {
	text := ""
	for i, id := range ids {
		if i > 0 {
			text += ", "
		}
		text += id.String()
	}
	return text
}

// tryChange asks the leader for another configuration, and waits for what becomes of it.
func (s *Supervisor) tryChange(ctx context.Context, c raft.Change, by string) error {
	r := wire.ChangeRequest{Vote: c.Vote, Learn: c.Learn, Remove: c.Remove, Joint: c.Joint,
		Addresses: map[raft.NodeID]string{}}
	for _, id := range slices.Concat(c.Vote, c.Learn) {
		if addr := s.roster.addr(id); addr != "" {
			r.Addresses[id] = addr
		}
	}
	return s.askLeader(ctx, "/v1/admin/change", r, by)
}

// noLeader returns an error that says why there is no leader.
func (s *Supervisor) noLeader() error { return explainNoLeader(s.hub.State()) }

// explainNoLeader counts the voters of the newest configuration, as the web UI does. The
// configuration of any one server can be outdated.
func explainNoLeader(st *trace.State) error {
	newest := facts.NewestConfigured(st)
	if newest == nil {
		return errors.New("there is no leader, and no running server knows the voters")
	}
	tally := facts.Count(facts.ConfigFor(st, newest), func(id raft.NodeID) bool {
		return facts.Running(facts.Node(st, id))
	})
	up := tally.New
	if tally.Joint() && up.Enough() {
		up = tally.Old
	}
	return fmt.Errorf("there is no leader; %d of %d voters are up, and %d are needed", up.Yes,
		up.Of, up.Needs())
}
