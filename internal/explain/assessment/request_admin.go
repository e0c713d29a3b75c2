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
	if !s.Runs() || r.Wait == ForAnswer {
		return
	}
	working := work.Leader == s.ID && (work.Term == s.Term && s.Leads() || work.Told)
	if working {
		r.Wait = ForResponse
	}
	switch {
	case a.Source.Library || a.Source.Sampled: // the leader's steps are not all reported
	case working && work.Told:
		r.Wait, r.Peer = ForElection, work.Successor
	case working && work.Successor != 0 && s.Match(work.Successor) < s.Last.Index:
		r.Wait, r.Peer = ForCatchUp, work.Successor
	case r.Op != "change":
	case (working || r.MayRepeat) && s.Leads() && s.ConfigIndex > s.Commit:
		r.Wait, r.Entry = ForConfiguration, s.At(s.ConfigIndex)
	case working:
		if r.Peer = laggingVoter(s, r.Value); r.Peer != 0 {
			r.Wait = ForCatchUp
		}
	}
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
			if count++; lagging == 0 || leader.Match(id) < leader.Match(lagging) {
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
