package statustest

// This file reads the simulator's servers, disks and links.

import (
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// moment is what is true at one time.
type moment struct {
	*Oracle
	servers []*server // by ID; the first is a server that does not exist
	futures map[string]*future
}

// server is the state of a server. One that is down has the term, the vote and the log of its disk.
type server struct {
	raft.Status
	alive, running, gone bool
	config               raft.Configuration
	image                raft.Image
	past                 []change
	fields, core         reflect.Value
	catchingUp           bool // see blindClaim.survives
}

func (o *Oracle) present() *moment {
	if o.moment != nil {
		return o.moment
	}

	m := &moment{Oracle: o, servers: []*server{{}}, futures: map[string]*future{}}
	for i, disk := range o.Cluster.Disks() {
		id := raft.NodeID(i + 1)
		s := &server{image: disk.Image, gone: disk.Gone != "",
			fields: o.fields.FieldByName("servers").Index(i)}
		if int(id) < len(o.past) {
			s.past = o.past[id]
		}

		s.Status, s.alive = o.Cluster.Status(id)
		if s.alive {
			s.running = !s.fields.FieldByName("paused").Bool()
			s.core = s.fields.FieldByName("host").Elem().FieldByName("node").Elem().Elem()
		} else {
			s.readDisk(id, o.volatile() && s.gone)
		}

		s.config, _ = s.Config.Unpack()
		for founder := 1; s.Config == "" && founder <= o.Cluster.Config().Nodes; founder++ {
			s.config.Voters = append(s.config.Voters, raft.NodeID(founder))
		}
		m.servers = append(m.servers, s)
	}

	m.settleTransfers()
	o.moment = m
	return m
}

func (s *server) readDisk(id raft.NodeID, erased bool) {
	if erased {
		s.image = raft.Image{}
	}
	s.ID, s.Config = id, raft.Packed(s.fields.FieldByName("conf").String())
	s.Term, s.Vote, s.Base, s.Last = s.image.Term, s.image.Vote, s.image.Base, s.image.Base
	if n := len(s.image.Entries); n > 0 {
		s.Last = raft.Mark{Index: s.image.Entries[n-1].Index, Term: s.image.Entries[n-1].Term}
	}
	s.Saved = s.Last.Index
}

func (o *Oracle) volatile() bool { return o.Cluster.Config().Store == "memory" }

// lawful reports whether all of Raft's rules are in force.
func (o *Oracle) lawful() bool { return o.rule == "" && !o.Inferred && len(o.violations) == 0 }

func (m *moment) server(id raft.NodeID) *server {
	if int(id) >= len(m.servers) {
		return m.servers[0]
	}
	return m.servers[id]
}

func (m *moment) some(matches func(*server) bool) bool {
	return slices.ContainsFunc(m.servers[1:], matches)
}

func (s *server) is(role raft.Role) bool { return s.running && s.Role == role }
func (s *server) leads() bool            { return s.is(raft.Leader) }
func (s *server) campaigns() bool        { return s.is(raft.Candidate) || s.is(raft.PreCandidate) }
func (s *server) runs() bool             { return s.running }
func (s *server) paused() bool           { return s.alive && !s.running }

func (s *server) counts(peer *server) bool {
	return slices.Contains(s.config.Voters, peer.ID) || slices.Contains(s.config.Outgoing, peer.ID)
}

// newest reports whether a server believes that it leads, and no server believes so of a later
// term.
func (m *moment) newest(s *server) bool {
	return s.alive && s.Role == raft.Leader &&
		!m.some(func(r *server) bool { return r.alive && r.Role == raft.Leader && r.Term > s.Term })
}

// leader returns the running leader that is the newest one, or a server that does not exist.
func (m *moment) leader() *server {
	for _, s := range m.servers {
		if s.leads() && m.newest(s) {
			return s
		}
	}
	return m.servers[0]
}

// tally is the count in a statement.
type tally = struct{ yes, of, oldYes, oldOf int }

func tallyOf(s *status.Statement) tally {
	return tally{s.Count.New.Yes, s.Count.New.Of, s.Count.Old.Yes, s.Count.Old.Of}
}

// count counts the voters of a configuration that match.
func (m *moment) count(config raft.Configuration, matches func(*server) bool) (t tally) {
	among := func(ids []raft.NodeID) (n int) {
		for _, id := range ids {
			if s := m.server(id); s.ID != 0 && matches(s) {
				n++
			}
		}
		return n
	}
	return tally{among(config.Voters), len(config.Voters), among(config.Outgoing),
		len(config.Outgoing)}
}

func enough(t tally) bool { return 2*t.yes > t.of && (t.oldOf == 0 || 2*t.oldYes > t.oldOf) }

func (m *moment) link(from, to *server) reflect.Value {
	return m.fields.FieldByName("links").Index(int(from.ID)*len(m.servers) + int(to.ID)).Field(0)
}

func (m *moment) delivers(from, to *server) bool {
	link := m.link(from, to)
	return from == to || (!link.FieldByName("Cut").Bool() && !link.FieldByName("Clog").Bool() &&
		link.FieldByName("Loss").Uint() < 1_000_000)
}

// answers returns a predicate for the servers from which s can get a reply.
func (m *moment) answers(s *server) func(*server) bool {
	return func(peer *server) bool {
		return peer.running && m.delivers(s, peer) && m.delivers(peer, s)
	}
}

func (m *moment) hasQuorum(s *server) bool {
	return s.running && enough(m.count(s.config, m.answers(s)))
}

func (s *server) ahead(of *server) bool {
	return s.Last.Term > of.Last.Term ||
		(s.Last.Term == of.Last.Term && s.Last.Index > of.Last.Index)
}

// electable reports whether a voter gets replies from a majority whose logs are not ahead of its
// own.
func (m *moment) electable(s *server) bool {
	return s.running && s.counts(s) &&
		enough(m.count(s.config, func(v *server) bool { return m.answers(s)(v) && !v.ahead(s) }))
}

// mayLead is like electable, but includes a server that has appended its own removal. It still
// campaigns if another server counts it and needs its log.
func (m *moment) mayLead(s *server) bool {
	if m.electable(s) {
		return true
	}
	if !m.hasQuorum(s) {
		return false
	}
	isBeingRemoved := !s.counts(s) && s.ConfigIndex > s.Commit
	return isBeingRemoved &&
		m.some(func(peer *server) bool { return peer.running && peer.counts(s) && s.ahead(peer) })
}

// disk returns a field of the faults that were injected into a server's disk.
func (s *server) disk(name string) reflect.Value {
	return s.fields.FieldByName("disk").FieldByName("set").FieldByName(name)
}

func (s *server) damage() trace.Damage { return trace.Damage(s.disk("Damage").Uint()) }

func (s *server) diskBlocks() bool {
	return s.disk("Stuck").Bool() || s.disk("Full").Bool() || s.disk("Failing").Bool()
}

// voteUnsaved reports whether a server's term or vote is not on its disk.
func (s *server) voteUnsaved() bool {
	return s.alive && (s.image.Term != s.Term || s.image.Vote != s.Vote)
}

// stored returns the entry at an index on a server's disk, or the zero Entry.
func (s *server) stored(i raft.Index) raft.Entry {
	if k := int(i) - int(s.image.Base.Index) - 1; k >= 0 && k < len(s.image.Entries) {
		return s.image.Entries[k]
	}
	return raft.Entry{}
}

// termAt returns the term of a server's entry. ok is false if the oracle cannot tell, because the
// entry is compacted or only in memory, or because the disk is damaged. The term is 0 after the
// end.
func (s *server) termAt(i raft.Index) (term raft.Term, ok bool) {
	switch {
	case !s.alive && s.ID != 0 && s.damage() != trace.DamageNone:
		return 0, false
	case i > s.Last.Index:
		return 0, true
	case i == s.Last.Index:
		return s.Last.Term, true
	case i == s.Base.Index:
		return s.Base.Term, true
	}
	return s.stored(i).Term, s.Base.Index < i && i <= s.Saved && s.stored(i).Term != 0
}

// mayHave and mayLack report whether a server's log has an entry, or lacks it. Both are true if the
// oracle cannot tell.
func (s *server) mayHave(i raft.Index, term raft.Term) bool {
	own, ok := s.termAt(i)
	return !ok || own == term
}

func (s *server) mayLack(i raft.Index, term raft.Term) bool {
	own, ok := s.termAt(i)
	return !ok || own != term
}

// was reports whether a server has ever been in a state that matches.
func (s *server) was(matches func(c change) bool) bool {
	return slices.ContainsFunc(s.past, matches)
}

// changed returns the time of a server's last step that matches, or -1.
func (s *server) changed(matches func(before, after change) bool) raft.Time {
	for i := len(s.past) - 1; i > 0; i-- {
		if matches(s.past[i-1], s.past[i]) {
			return s.past[i].at
		}
	}
	return -1
}

// had reports whether a server's log has ever reached an entry.
func (s *server) had(i raft.Index, term raft.Term) bool {
	return s.was(func(c change) bool { return c.Last.Index >= i && c.Last.Term >= term })
}

// everCommitted reports whether a server has ever committed the index of an entry while its log
// could have had the entry.
func (m *moment) everCommitted(i raft.Index, term raft.Term) bool {
	return m.some(func(s *server) bool {
		return s.was(func(c change) bool { return c.Commit >= i && c.Last.Term >= term })
	})
}

// votedFor reports whether a candidate or a leader has counted a server's vote or pre-vote.
func (s *server) votedFor(voter *server) bool {
	if votes := s.core.FieldByName("votes"); votes.IsValid() { // etcd's core
		for _, id := range votes.Seq2() {
			if raft.NodeID(id.Uint()) == voter.ID {
				return true
			}
		}
		return false
	}
	for _, b := range s.core.FieldByName("ballots").Seq2() {
		if raft.NodeID(b.FieldByName("voter").Uint()) == voter.ID {
			return b.FieldByName("granted").Bool()
		}
	}
	return false
}

// refused returns a predicate for the voters whose refusal of a server's campaign has arrived, with
// one of the given reasons or with any.
func (m *moment) refused(s *server, reasons ...raft.Reason) func(*server) bool {
	return func(voter *server) bool {
		return sent(&m.traffic, func(msg *message, reply *raft.RequestVoteReply) bool {
			hasArrived := msg.From == voter.ID && msg.To == s.ID && msg.arrivedAt > 0
			if !hasArrived || reply.Granted || reply.ForTerm < s.Term {
				return false
			}
			return reasons == nil || slices.Contains(reasons, reply.Why)
		})
	}
}

// acknowledged returns a predicate for the servers that a leader knows to have saved an index.
func (m *moment) acknowledged(leader *server, i raft.Index) func(*server) bool {
	return func(s *server) bool {
		if s == leader {
			return s.Saved >= i
		}
		peers := leader.core.FieldByName("peers")
		if !peers.IsValid() || peers.Kind() != reflect.Slice { // etcd's core
			return sent(&m.traffic, func(msg *message, reply *raft.AppendEntriesReply) bool {
				return msg.From == s.ID && msg.To == leader.ID && msg.Term == leader.Term &&
					msg.arrivedAt > 0 && reply.Success && reply.Match >= i
			})
		}
		for _, p := range peers.Seq2() {
			if raft.NodeID(p.FieldByName("id").Uint()) == s.ID {
				return raft.Index(p.FieldByName("match").Uint()) >= i
			}
		}
		return false
	}
}

// settings returns the simulation's settings at this moment.
func (m *moment) settings() trace.Settings {
	set := m.Cluster.Header().Settings
	for _, a := range m.Cluster.Actions() {
		if c := &a.Command; c.Kind == trace.CommandSet {
			switch c.Setting {
			case trace.SettingRoundTrip:
				set.RoundTrip = c.Settings.RoundTrip
			case trace.SettingLoss:
				set.Loss = c.Settings.Loss
			case trace.SettingElectionTimeout:
				set.ElectionMin, set.ElectionMax = c.Settings.ElectionMin, c.Settings.ElectionMax
			case trace.SettingElections:
				set.ManualElections = c.Settings.ManualElections
			}
		}
	}
	return set
}

// lastAction returns the time of the last accepted command of one of the kinds, for a server or for
// any if id is 0. It returns -1 if there is none.
func (m *moment) lastAction(id raft.NodeID, kinds ...trace.CommandKind) raft.Time {
	for _, a := range slices.Backward(m.Cluster.Actions()) {
		if slices.Contains(kinds, a.Command.Kind) && (id == 0 || a.Command.Node == id) {
			return a.At
		}
	}
	return -1
}
