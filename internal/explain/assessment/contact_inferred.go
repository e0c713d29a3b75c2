package assessment

// A polled server that does not respond to the observer is only "not visible", because the fault
// may be on the observer's side. This file treats it as failed once the observer has inferred that
// the other servers do not hear from it either.

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft/trace"
)

// pollFailure returns why the observer's requests to a server fail, if the server does not respond
// to the other servers either. It returns "" otherwise.
func (s *Server) pollFailure() string {
	// The report is up to two seconds older than the server's latest response.
	if p := s.Observed.Problem(condition.NotResponding); p != nil && s.hidden() {
		return p.Why
	}
	return ""
}

// assessInferredContact is assessContact for a polled cluster.
func (a *Assessment) assessInferredContact(state *trace.State) {
	for i := range a.Servers {
		if s := &a.Servers[i]; s.pollFailure() != "" {
			// The leader of an idle cluster would go on reporting the server as up to date.
			s.Unreachable, s.Current, s.Report = true, false, NoReport
		}
	}

	isOutnumbered := a.isOutnumbered()
	a.Source.Partial = false
	for i := range a.Servers {
		s := &a.Servers[i]
		if s.Unreachable && (!isOutnumbered || a.RefusesAll(s)) {
			s.Obscurity = Silent
		}
		a.Source.Partial = a.Source.Partial || s.limitsView(&state.Nodes[i])
	}

	a.blockFailedLinks()
}
