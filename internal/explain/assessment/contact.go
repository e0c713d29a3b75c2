package assessment

// This file reads what real servers report about their connections. An observer learns of an
// injected fault from the one who injected it, but of any other fault only from these reports.

import (
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// witnessDelay is the longest time that the peers take to report a server that has stopped. Until
// then, a connection that seems to work does not show that the server is running.
const witnessDelay = 6 * raft.Second

// causeNoEvents is the Cause of a server whose events do not arrive, although it may be healthy.
const causeNoEvents = "the connection fails"

// parsedReport caches the report of a server, so that an assessment does not allocate.
type parsedReport struct {
	text   string
	report *observation.Report
}

// readReports sets Observed for each running server that has sent a report. The last report of any
// other server is out of date, except that the log of a paused server stays deleted. In a polled
// cluster, the observer also keeps the report of a hidden server up to date.
func (m *Assessor) readReports(state *trace.State) {
	a := &m.result
	for i := range a.Servers {
		s, text := &a.Servers[i], state.Nodes[i].Fact(observation.FactName)
		isCurrent := s.Runs() || (a.Source.Polled && s.hidden())
		if text == "" || (!isCurrent && s.Liveness != Paused) {
			continue
		}
		for len(m.reports) <= i {
			m.reports = append(m.reports, parsedReport{})
		}
		if m.reports[i].text != text {
			m.reports[i] = parsedReport{text, observation.Parse(text)}
		}
		report := m.reports[i].report
		s.Disk.LogDeleted = report != nil && report.LogDeleted
		if !isCurrent || report == nil {
			continue
		}

		s.Observed = report
		if report.StuckFor > 0 {
			s.Disk.Fault = stuckDisk
		}
		a.Source.Observes, a.Source.Infers = !a.Source.Polled, a.Source.Polled
	}
}

// settling reports whether a server's connections may be down only because it has just started or
// resumed.
func (s *Server) settling() bool { return s.Observed != nil && s.Observed.Settling }

// hidden reports whether a server's own events do not reach the observer.
func (s *Server) hidden() bool { return s.Liveness == LivenessUnknown }

// linkTo returns what a server has observed of its link to a peer. It returns nil if the server has
// not reported that, or if the report is not reliable yet.
func (s *Server) linkTo(peer *Server) *observation.Link {
	if !s.Member() || !peer.Member() || s.settling() || peer.settling() {
		return nil
	}
	return s.Observed.Link(peer.ID)
}

// Connects reports whether a server has reported a working connection to a peer.
func (s *Server) Connects(peer *Server) bool {
	l := s.linkTo(peer)
	return l != nil && l.Why == ""
}

// failedLink returns a server's report that it cannot connect to a peer, or nil. It ignores a peer
// that is known to be down or paused, or that may have stopped just now.
func (s *Server) failedLink(peer *Server) *observation.Link {
	l := s.linkTo(peer)
	counts := peer.Runs() || peer.Unreachable || peer.Obscurity == NotVisible
	if l == nil || l.Why == "" || !counts {
		return nil
	}
	return l
}

// assessContact decides which hidden servers are unreachable, and blocks the links that have
// failed. It runs after assessLinks, which blocks the links that were cut on purpose.
func (a *Assessment) assessContact(state *trace.State) {
	a.cutOnPurpose = a.Partitioned()
	if a.Source.Infers {
		a.assessInferredContact(state)
		return
	}

	for i := range a.Servers {
		s := &a.Servers[i]
		if a.peersSawShutdown(s, state.Nodes[i].Boot) {
			s.Liveness, s.Obscurity, s.Cause = Down, Observed, downcause.Stopped
			s.Current, s.Observed = false, nil
		}
		// A server that has shut down may have restarted behind a fault of the network.
		if a.hasShutDown(s) && a.failsWith(s, mayHideRestart) {
			s.Liveness, s.Obscurity, s.Cause = LivenessUnknown, Unreported, ""
		}
		if s.hidden() && s.Member() && s.Obscurity != NotVisible {
			s.Answers = state.Nodes[i].Fact(trace.FactAnswers) != ""
			a.assessHidden(s)
		}
	}
	if !a.Source.Observes {
		return
	}

	isOutnumbered := a.isOutnumbered()
	for i := range a.Servers {
		if s := &a.Servers[i]; s.Unreachable && isOutnumbered && !a.RefusesAll(s) {
			s.Obscurity, s.Cause = NotVisible, causeNoEvents
		}
	}

	a.blockFailedLinks()
	a.assessHiddenLeader()
}

// isOutnumbered reports whether so many voters are unreachable that it is more likely that the
// observer's own side is cut off.
func (a *Assessment) isOutnumbered() bool {
	return a.Count(a.Voters(), func(s *Server) bool { return s.Unreachable }).Enough() ||
		!a.Count(a.Voters(), func(s *Server) bool { return !s.Unreachable }).Enough()
}

// blockFailedLinks blocks each failed link that carries no messages.
func (a *Assessment) blockFailedLinks() {
	for i := range a.Servers {
		for j := range a.Servers {
			s, peer := &a.Servers[i], &a.Servers[j]
			l := s.failedLink(peer)
			if l != nil && l.Why != observation.OnlyInbound && !peer.Unreachable {
				a.block(s, peer)
			}
		}
	}
}

// peersSawShutdown reports whether a server has shut down, although its own last events have not
// arrived. boot is the boot number of the newest process of which the observer knows.
func (a *Assessment) peersSawShutdown(s *Server, boot uint32) bool {
	if !s.Runs() && !s.hidden() {
		return false
	}

	var announced int64
	for i := range a.Servers {
		if l := a.Servers[i].Observed.Link(s.ID); l != nil {
			announced = max(announced, l.StoppedBoot)
		}
	}
	if announced == 0 || announced < int64(boot) {
		return false
	}

	// A hidden server may have restarted without the observer noticing.
	isBack := s.hidden() && a.Find(func(peer *Server) bool { return peer.Connects(s) }) != nil
	return !isBack
}

// assessHidden decides from the others' reports whether a hidden server does not respond to anyone,
// or is only not visible to the observer.
func (a *Assessment) assessHidden(s *Server) {
	var failing, others int
	var longest raft.Time
	for i := range a.Servers {
		witness := &a.Servers[i]
		if l := witness.linkTo(s); l != nil && l.Why != "" {
			failing++
			longest = max(longest, l.DownFor)
		} else if witness.Runs() && witness.Member() && !witness.settling() {
			others++
		}
	}
	s.Unreachable = failing > 0 && others == 0
	// An error message, for example about a certificate, shows that something responds.
	responds := s.Answers || a.failsWith(s, observation.IsMessage)
	switch {
	case responds || (!s.Unreachable && longest >= witnessDelay):
		s.Obscurity, s.Cause = NotVisible, causeNoEvents
	case s.Unreachable:
		s.Obscurity = Silent
	}
}

// assessHiddenLeader notes that the observer must rely on the followers' reports, because they
// follow a server that is not visible.
func (a *Assessment) assessHiddenLeader() {
	for i := range a.Servers {
		s := &a.Servers[i]
		leader := a.Server(s.Follows)
		if s.Runs() && leader != nil && leader.Obscurity == NotVisible && s.Connects(leader) {
			a.Source.Partial = true
		}
	}
}

// RefusesAll reports whether a server is unreachable, and its address refuses every connection.
// That usually means that its process is not running.
func (a *Assessment) RefusesAll(s *Server) bool {
	if a.Source.Infers {
		return s.Unreachable && s.pollFailure() == observation.Refused
	}
	return s.Unreachable && !s.Answers &&
		!a.failsWith(s, func(why string) bool { return why != observation.Refused })
}

// mayHideRestart reports whether a failure leaves open if a peer that has shut down is still down.
func mayHideRestart(why string) bool {
	return why == observation.NoAnswer || observation.IsMessage(why)
}

// failsWith reports whether a connection to a server fails for a reason that matches.
func (a *Assessment) failsWith(s *Server, matches func(why string) bool) bool {
	return a.Find(func(witness *Server) bool {
		l := witness.linkTo(s)
		return l != nil && l.Why != "" && matches(l.Why)
	}) != nil
}

// hasShutDown reports whether a server's own last event was its shutdown, on request or after a
// fatal error. If the observer cannot reach the server, it may have restarted since.
func (a *Assessment) hasShutDown(s *Server) bool {
	return a.Source.Observes && s.Liveness == Down && s.Cause == downcause.Stopped
}

// block records that a server's messages do not reach a peer. The other direction is unknown if
// the peer is hidden, but one blocked direction is enough to make the link unusable.
func (a *Assessment) block(s, peer *Server) {
	if len(a.blocked) == 0 {
		a.blockAll(false)
	}
	a.blocked[s.position*len(a.Servers)+peer.position] = true
}

// lags reports whether the leader has observed that a server has lacked committed entries for
// seconds.
func (a *Assessment) lags(s *Server) bool {
	if a.Leader == nil {
		return false
	}
	l := a.Leader.linkTo(s)
	return l != nil && l.BehindFor > 0
}

// hiddenLeaderService returns whether a leader that is not visible can commit, as far as its
// visible followers show it.
func (a *Assessment) hiddenLeaderService() Service {
	l := a.Leader
	if l != nil && a.Count(a.Voters(), func(s *Server) bool {
		if s == l {
			return true
		}
		followsLeader := s.Follows == l.ID && s.Term == l.Term
		return followsLeader && s.Connects(l) && !s.Disk.Blocks()
	}).Enough() {
		return Available
	}
	return ServiceUnknown
}
