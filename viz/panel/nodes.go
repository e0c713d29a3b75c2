package panel

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// node makes the card of one server.
func node(in *Input, a *assessment.Assessment, s *trace.State, n *trace.NodeState) Node {
	server := a.Server(n.ID)
	v := Node{ID: n.ID, Name: name(&in.Header, n.ID), Role: n.Role, Term: n.Term,
		VotedFor: n.Vote, CommitIndex: n.Commit, LastApplied: n.Applied,
		LastIndex: n.Log.Last().Index, SnapshotIndex: n.Snapshot.Index, Alive: n.Alive,
		Paused: n.Paused, Known: n.Known, Stays: n.Stays, Store: n.Store, Down: n.Down,
		Selected: n.ID == in.Selected}
	v.Compacted, v.Isolated = n.Log.Base.Index, facts.Isolated(s, n.ID)
	v.Config, v.Member, v.Gone = n.Configuration(), server.Member(), gone(a, server)
	v.Doubtful, v.Silent, v.Untold = n.Doubtful, n.Silent, n.CommitUntold()
	v.LastTerm, v.Saved, v.Leader = n.Log.Last().Term, n.SavedLast.Index, server.Follows
	v.Seen, v.Followed = seen(&in.Header, a, s, n.ID)
	if a.Source.RealTime {
		v.Lag = status.Lags.About(a, status.Subject{Server: server})
	}
	if !equal(v.Config, a.Config) {
		v.GroupText = configText(&v.Config)
	}
	if n.Alive && n.Role == raft.Leader {
		v.HandsTo = n.HandsTo
		v.Leased, v.Lease = n.Lease > 0, max(n.Lease-s.At, 0)
	}
	v.Caption = status.First(a, status.Subject{Server: server}, status.NotVisible, status.SavesVote,
		status.HasVotes, status.HasPreVotes)
	if server.Obscurity == assessment.NotVisible {
		v.markNotVisible(a, server)
	}
	if a.Source.Disconnected {
		v.Known, v.Silent = false, false
	}
	v.Disk, v.Clock, v.Facts = n.Disk, n.Clock, n.Facts
	v.DataLost = server.Disk.Lost
	v.CanRestart, v.WhyNot = restartable(&in.Header, server)
	for i := range in.Places {
		if p := &in.Places[i]; p.ID == n.ID && in.Scale > 0 {
			v.X, v.Y, v.R = round(p.X/in.Scale), round(p.Y/in.Scale), round(p.R/in.Scale)
			for j, length := range p.Box {
				v.Box[j] = round(length / in.Scale)
			}
		}
	}
	return v
}

// markNotVisible adjusts the view of a server that the observer cannot reach, so that no panel
// shows it as failed or displays its stale state.
func (v *Node) markNotVisible(a *assessment.Assessment, s *assessment.Server) {
	v.NotVisible, v.ReportedDown = status.Sight(a, s), s.Report == assessment.ReportedInactive
	if !s.Known {
		v.Alive, v.Silent, v.Known = true, true, false
		v.Role, v.Leader, v.HandsTo = raft.Follower, 0, 0
	}
	if s == a.Leader {
		v.Role, v.Leader = raft.Leader, s.ID
	}
}

// seen returns what the leader knows of a follower. ok is false without a current leader, for a
// removed server, and if the source has not reported it. Next is 0 if only Match is known.
func seen(h *trace.Header, a *assessment.Assessment, s *trace.State,
	id raft.NodeID) (p trace.Progress, ok bool) {
	if a.Leader == nil || !a.Leader.Current || a.Outdated(a.Leader) || a.Leader.ID == id ||
		!a.Server(id).Member() {
		return p, false
	}
	lead := facts.Node(s, a.Leader.ID)
	for _, p := range lead.Progress {
		if p.Peer == id {
			return facts.ProgressReportsOf(h).Observed(p)
		}
	}
	return p, false
}

// round keeps a tenth of a pixel, so that equal pictures give equal bytes.
func round(f float32) float32 { return float32(int32(f*10+0.5)) / 10 }

func name(h *trace.Header, id raft.NodeID) string {
	if id == 0 || id >= raft.FirstOutsider {
		return ""
	}
	if servernames.Of(h) != nil {
		return id.String() // the JSON writer replaces it, as in all other texts
	}
	own := servernames.Names(h.Members).Name(id)
	if own != id.String() {
		return verbatim.Mark(own)
	}
	return own
}

// restartable says whether restart would do something, and if not why.
func restartable(h *trace.Header, n *assessment.Server) (bool, string) {
	switch {
	case h.Caps&trace.CanKill == 0 && h.Why != "" && !isUnowned(h.Kind, h.Caps, h.Why):
		return false, h.Why
	case h.Caps&trace.CanKill == 0:
		return false, "this cluster does not accept such commands"
	case n.Known && !n.IsDown():
		return false, n.ID.String() + " is already running"
	case n.Liveness != assessment.Gone:
	case n.Disk.Volatile:
		return false, n.ID.String() + " kept its data only in memory, and lost it when it was " +
			"killed, so it cannot return; a new server can replace it, first as a learner"
	case n.Cause == downcause.Wiped:
		return false, n.ID.String() + " lost its disk and with it its vote; a new server " +
			"replaces it, first as a learner"
	case n.Cause == downcause.DamagedLog:
		return false, n.ID.String() + " cannot start because its log is damaged; when its disk " +
			"is wiped, a new server replaces it"
	}
	return true, ""
}

// isUnowned reports whether a source shows servers that the page can never kill or restart, because
// no supervisor has started them.
func isUnowned(kind trace.SourceKind, caps trace.Caps, why string) bool {
	return caps&trace.Controlled != 0 || kind == trace.Live && denial.NeedsControl(why)
}
