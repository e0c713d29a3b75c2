package assessment

// This file decides what a membership change or a leadership transfer is waiting for.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
)

// assessWork sets the Wait of a waiting change or transfer from its leader's progress, if that is
// known. The last attempt says less, because the leader refuses retries while it works.
func (a *Assessment) assessWork(r *Request, work *receipts.Work) {
	s := a.Server(r.Server)
	if r.taken && a.LastElected().Term == work.Term {
		s = a.Server(work.Leader) // after a timeout, the client tries the other servers too
	}
	if !s.Runs() || r.Wait == ForAnswer || r.Wait == ForTimeout {
		return
	}

	leadsSameTerm := work.Term == s.Term && s.Leads()
	working := work.Leader == s.ID && (leadsSameTerm || work.Told)
	if working && s.ID == r.Server {
		r.Wait = ForResponse
	}

	awaited := work.Successor
	if r.Op == "change" {
		awaited = laggingVoter(s, r.Value)
	}

	switch last := a.LastElected(); {
	case working && last.Term > work.Term:
		if s.Follows != last.Server {
			r.Wait, r.Worker, r.Peer = ForNewLeader, s.ID, last.Server
		}
	case a.Source.Library || a.Source.Sampled: // the leader's steps are not all reported
	case working && work.Told:
		r.Wait, r.Worker, r.Peer = ForElection, s.ID, awaited
	case r.Op == "change" && (working || r.MayRepeat) && a.awaitsConfigCommit(s):
		r.Wait, r.Worker, r.Entry = ForConfiguration, s.ID, s.At(s.ConfigIndex)
	case working && awaited != 0 && s.Match(awaited) < s.Last.Index:
		r.Wait, r.Worker, r.Peer = ForCatchUp, s.ID, awaited
	}
}

// awaitsConfigCommit reports whether s is a running leader that has not yet committed its latest
// configuration entry. It returns false if a later term is known to have had a leader.
func (a *Assessment) awaitsConfigCommit(s *Server) bool {
	return s.Leads() && !a.Outdated(s) && s.ConfigIndex > s.Commit
}

// laggingVoter returns a learner that must catch up before a leader can make it a voter, or 0 if
// none is known. change is in the format of host.ChangeText.
func laggingVoter(leader *Server, change string) (lagging raft.NodeID) {
	count := 0
	for word := range strings.FieldsSeq(change) {
		for _, id := range leader.Config.Learners {
			if word != "+"+id.String() {
				continue
			}
			count++
			if lagging == 0 || leader.Match(id) < leader.Match(lagging) {
				lagging = id
			}
		}
	}
	// The leader does not report which of several have caught up. Each needs at least the entry
	// of the current configuration.
	if count > 1 && leader.Match(lagging) >= leader.ConfigIndex {
		return 0
	}
	return lagging
}
