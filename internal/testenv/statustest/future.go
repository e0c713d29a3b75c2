package statustest

// This file runs copies of the cluster forward, to check predictions.

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// never is how long something must fail to happen, and eventually how long it may take.
	never      = 1500 * raft.Millisecond
	eventually = 30 * raft.Second
	// probeInterval is the time between two writes to each server that believes that it leads.
	probeInterval = 100 * raft.Millisecond
	probeKey      = "probe"
)

// future is a copy of the cluster, in which nobody does anything but write.
type future struct {
	cluster    *sim.Cluster
	start, now raft.Time
	probes     map[trace.EventID]bool
	events     []trace.Event

	confirmedBy []raft.NodeID // the servers that have confirmed a new write
	committedBy []raft.NodeID // the leaders that have advanced their commit index
	elected     []raft.NodeID
	campaignAt  map[raft.NodeID]raft.Time // when each server first asked for votes or pre-votes
}

// after returns the future that follows some commands. Equal names stand for equal commands.
func (m *moment) after(name string, commands ...trace.Command) *future {
	if m.futures[name] == nil {
		m.futures[name] = m.copy(commands...)
	}
	return m.futures[name]
}

// copy is like after, but returns a future that no other check shares.
func (m *moment) copy(commands ...trace.Command) *future {
	c := m.Cluster.Clone()
	c.Redo(sim.Redo{}) // a script's later actions do not happen
	f := &future{cluster: c, start: m.now, now: m.now,
		probes: map[trace.EventID]bool{}, campaignAt: map[raft.NodeID]raft.Time{}}
	f.do(commands...)
	return f
}

// do issues commands at the time that the future has reached.
func (f *future) do(commands ...trace.Command) {
	f.cluster.Wait(f.now)
	for _, command := range commands {
		_ = f.cluster.Do(command) // some are refused, such as the restart of a running server
	}
}

// run advances the future by a span of time.
func (f *future) run(span raft.Time) {
	for goal := f.now + span; f.now < goal; {
		f.events, f.now, _ = f.cluster.Next(goal, f.events[:0]) // it fails only when it replays
		for i := range f.events {
			f.observe(&f.events[i])
		}
	}
}

// untouched returns the future without faults and repairs.
func (m *moment) untouched() *future { return m.after("") }

// repaired returns the future after all servers that can run are started, and all links healed.
func (m *moment) repaired() *future {
	commands := []trace.Command{{Kind: trace.CommandHealAll}}
	for _, s := range m.servers[1:] {
		commands = append(commands, trace.Command{Kind: trace.CommandRestart, Node: s.ID},
			trace.Command{Kind: trace.CommandResume, Node: s.ID})
		for _, peer := range m.servers[1:] {
			if !m.delivers(s, peer) { // it may also be clogged, or lose every message
				commands = append(commands, trace.Command{Kind: trace.CommandLink, From: s.ID,
					To: peer.ID, Link: m.Cluster.Config().Link})
			}
		}
	}
	return m.after("repaired", commands...)
}

// within reports whether a condition becomes true within a time from the start.
func (f *future) within(limit raft.Time, holds func() bool) bool {
	for !holds() && f.now < f.start+limit {
		for id := range raft.NodeID(f.cluster.Servers()) {
			if s, alive := f.cluster.Status(id + 1); alive && s.Role == raft.Leader {
				// It is refused once there are too many clients.
				_ = f.cluster.Do(trace.Command{Kind: trace.CommandPropose, Node: s.ID,
					Key:   probeKey,
					Value: strconv.Itoa(len(f.probes))})
			}
		}
		f.run(probeInterval)
	}
	return holds()
}

func (f *future) observe(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		if b.Key == probeKey {
			f.probes[ev.ID] = true
		}
	case trace.Answered:
		if f.probes[b.Request] && b.Outcome == raft.OutcomeOK {
			f.confirmedBy = append(f.confirmedBy, ev.ID.Node)
		}
	case trace.Decided:
		switch id := ev.ID.Node; b.Note.Kind {
		case raft.NoteBecameLeader:
			f.elected = append(f.elected, id)
		case raft.NoteCommitAdvanced:
			if b.Note.Why == raft.WhyQuorumSaved {
				f.committedBy = append(f.committedBy, id)
			}
		case raft.NoteBecameCandidate, raft.NoteBecamePreCand:
			if f.campaignAt[id] == 0 {
				f.campaignAt[id] = ev.At
			}
		}
	}
}

func (f *future) commits() bool {
	limit := max(eventually, 3*f.cluster.Header().Settings.ElectionMax)
	return f.within(limit, func() bool { return len(f.confirmedBy) > 0 })
}

// neverCommits reports whether none of the servers that match confirms a new write.
func (f *future) neverCommits(matches func(raft.NodeID) bool) bool {
	return !f.within(never, func() bool { return slices.ContainsFunc(f.confirmedBy, matches) })
}

// commitsNothing reports whether the matching servers commit no further entry, new or already in a
// log. neverCommits considers only new entries.
func (f *future) commitsNothing(matches func(raft.NodeID) bool) bool {
	return f.neverCommits(matches) && !slices.ContainsFunc(f.committedBy, matches)
}

func anyone(raft.NodeID) bool { return true }

func (f *future) neverElects(matches func(raft.NodeID) bool) bool {
	return !f.within(never, func() bool { return slices.ContainsFunc(f.elected, matches) })
}

func only(id raft.NodeID) func(raft.NodeID) bool {
	return func(other raft.NodeID) bool { return other == id }
}

// elects reports whether a leader is elected, and a write is then confirmed.
func (f *future) elects() bool { return f.commits() && len(f.elected) > 0 }

// staysWith reports whether a leader confirms writes, and no other is elected.
func (f *future) staysWith(leader *server) bool {
	return f.commits() && f.confirmedBy[0] == leader.ID && f.neverElects(anyone)
}

// cannotCommitNow reports whether a leader commits no further entry in its current term.
func (m *moment) cannotCommitNow(s *server) bool {
	f := m.untouched()
	return f.commitsNothing(only(s.ID)) || slices.Contains(f.elected, s.ID)
}
