package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Forecast predicts whether the cluster commits writes, provided that no further fault or repair
// happens. It is Unsure unless Raft's guarantees hold, and the outcome is the same under all
// settings that the observer does not know.
type Forecast uint8

// The forecasts. Their names appear in the web UI's view.
const (
	Unsure  Forecast = iota
	Commits          // the leader stays, and writes will be committed
	Elects           // a leader will be elected, and writes will then be committed
	Blocked          // no new write can be committed
)

// String returns the name of the forecast.
func (f Forecast) String() string {
	return [...]string{"unsure", "commits", "elects", "blocked"}[f]
}

func (m *Assessor) forecast(s *trace.State) Forecast {
	a := &m.result
	if !a.Guarantees.Hold() || a.Source.Partial ||
		len(a.Config.Voters) == 0 || a.Find(func(s *Server) bool {
		return s.Liveness == LivenessUnknown && s.Member()
	}) != nil {
		return Unsure
	}

	// Some server reaches a majority if the cluster can commit at all.
	changing := a.Changing()
	hub := a.Leader
	if a.Service != Available {
		hub = a.Find(func(s *Server) bool { return s.Obstacle == NoObstacle })
	}

	mayWinOrCommit := func(s *Server) bool {
		if !s.Runs() {
			return false
		}
		// A leader uses a new configuration as soon as it appends it, so a change can give a
		// majority to one that has none.
		mayCommit := s.Role == raft.Leader && (changing || s.Majority == Yes)
		return a.MayWin(s) || mayCommit
	}

	switch {
	case hub == nil && a.Find(mayWinOrCommit) == nil && !a.mayCatchUp(s):
		return Blocked
	case hub == nil || changing || a.VotersDisputed || !m.findGroup(hub, s):
		return Unsure
	case a.Service == Available && a.Leader.HandsTo == 0 && !a.requested("transfer") &&
		!slices.ContainsFunc(m.group, func(s *Server) bool { return s != hub && a.mayDepose(s) }):
		return Commits
	case a.Service == Available || a.Settings.ManualElections:
		return Unsure
	}

	// An election is certain to succeed only if all servers that can disturb it reach each other.
	for i, s := range m.group {
		if slices.ContainsFunc(m.group[:i], func(peer *Server) bool { return !a.Linked(s, peer) }) {
			return Unsure
		}
	}
	return Elects
}

// mayDepose reports whether a server may start an election before it hears from the leader again.
func (a *Assessment) mayDepose(s *Server) bool {
	t := s.Timer
	isTimerPastHalf := t.Deadline > 0 && 2*(t.Deadline-a.Now) < t.Deadline-t.From
	return s.Term > a.Leader.Term || !a.Delivers(a.Leader, s) || s.Campaigns() || isTimerPastHalf
}

// mayCatchUp reports whether a server that cannot be elected now may still receive the entries, or
// the configuration, that it needs.
func (a *Assessment) mayCatchUp(state *trace.State) bool {
	hopeful := a.VotersDisputed || a.Find(func(s *Server) bool {
		return s.Majority == Yes || (s.Runs() && s.ConfigIndex > s.Commit)
	}) != nil
	return hopeful && (a.Find((*Server).Leads) != nil ||
		slices.ContainsFunc(state.Flights, func(f trace.Flight) bool {
			return f.Fate == trace.Flying && trace.ClassOf(&f.Message) != trace.ClassPreVote &&
				trace.ClassOf(&f.Message) != trace.ClassVote && !trace.ClassOf(&f.Message).Reply()
		}))
}

// Changing reports whether a membership change has been requested, and is not complete. A voter
// whose disk was wiped is replaced automatically.
func (a *Assessment) Changing() bool {
	return a.Config.Joint() || a.requested("change") || a.Find(func(s *Server) bool {
		if s.Cause == downcause.Wiped && s.Member() {
			return true
		}
		usesUncommittedConfig := s.Runs() && s.ConfigIndex > s.Commit
		return usesUncommittedConfig && (s.Leads() || s.OtherVoters || a.Leader == nil)
	}) != nil
}

// MayGainMajority reports whether a leader without a majority may be about to start a membership
// change. It uses a new configuration as soon as it appends it, so that can give it a majority.
func (a *Assessment) MayGainMajority() bool {
	return a.Service == NoMajority && a.Leader.ConfigIndex <= a.Leader.Commit &&
		a.requested("change")
}

// requested reports whether a request for an operation is open, or may be sent again.
func (a *Assessment) requested(op string) bool {
	return slices.ContainsFunc(a.Others, func(r Request) bool { return r.Op == op }) ||
		a.Newest(func(r *Request) bool {
			return r.Op == op && (r.Outcome == Waiting || r.taken)
		}) != nil
}

// findGroup sets m.group to the running servers whose messages get through to a hub, directly or
// through others. Only those can disturb it. It reports whether they and their links are healthy.
func (m *Assessor) findGroup(hub *Server, state *trace.State) bool {
	a := &m.result
	m.group = append(m.group[:0], hub)
	m.grouped = slices.Grow(m.grouped[:0], len(a.Servers))[:len(a.Servers)]
	clear(m.grouped)
	m.grouped[hub.position] = true
	for i := 0; i < len(m.group) && (i == 0 || a.Partitioned()); i++ {
		for j := range a.Servers {
			if s := &a.Servers[j]; !m.grouped[j] && s.Runs() && a.Delivers(s, m.group[i]) {
				m.group, m.grouped[j] = append(m.group, s), true
			}
		}
	}
	within := func(from, to raft.NodeID) bool {
		i, j := a.position(from), a.position(to)
		return i >= 0 && j >= 0 && m.grouped[i] && m.grouped[j] &&
			a.Delivers(&a.Servers[i], &a.Servers[j])
	}
	return !a.Settings.Adverse && !slices.ContainsFunc(m.group, func(s *Server) bool {
		return s.Doubtful || s.Disk.Fault != "" || s.BadClock || s.Alarm != "" || a.Affected(s)
	}) && !slices.ContainsFunc(state.Links, func(l trace.LinkState) bool {
		return !l.Link.Cut && l.Link.Fault() != "" && within(l.From, l.To)
	}) && !slices.ContainsFunc(state.Flights, func(f trace.Flight) bool {
		return f.Held && within(f.Message.From, f.Message.To)
	})
}

// Recoverable counts the voters that are running, or can run again.
func (a *Assessment) Recoverable() Tally {
	return a.Count(a.Voters(), func(s *Server) bool {
		return s.Liveness != Gone && s.Occurrences.Of(FailedStart) == nil
	})
}
