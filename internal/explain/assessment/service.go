package assessment

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Service says whether the cluster can commit a write now, and if not, why.
type Service uint8

// The values of Service. All values after Available are causes of an outage.
const (
	ServiceUnknown Service = iota
	Available
	NoLeader
	LeaderPaused
	NoMajority // the leader reaches too few voters
	Superseded // it reaches enough voters, but too many of them are in a later term
	DiskFault  // its own disk, or those of too many voters, cannot save entries
	Alarmed    // a member reports an alarm
	NoProgress // none of these applies, but writes wait or fail and nothing is committed
)

// Out reports whether the cluster is known to be unable to commit a write.
func (s Service) Out() bool { return s > Available }

// Leadership is a term and its leader.
type Leadership struct {
	Server raft.NodeID
	Term   raft.Term
}

// assessLeader decides who leads, and whether the cluster is available.
func (a *Assessment) assessLeader(state *trace.State) {
	for i := range a.Servers {
		s := &a.Servers[i]
		if s.Current && s.Role == raft.Leader && (a.Leader == nil || a.outranks(s, a.Leader)) {
			a.Leader = s
		}
	}
	if a.Source.Partial {
		a.assessReportedLeader()
		a.deriveReports(state)
	}
	switch {
	case len(a.Servers) == 0 || a.Source.Disconnected:
	case a.Source.Partial && a.Source.Observes:
		a.Service = a.hiddenLeaderService()
	case a.Source.Partial:
		a.Service = a.reportedService()
	case a.Leader.Runs():
		a.assessReach(a.Leader)
		a.Service = a.serviceOf(a.Leader)
	case a.Leader != nil:
		a.Service = LeaderPaused
	case !a.LeaderMayHide():
		a.Service = NoLeader
	}
}

// outranks reports whether a leader takes precedence over another. Two leaders share a term only
// if Raft is broken.
func (a *Assessment) outranks(s, other *Server) bool {
	if s.Term != other.Term {
		return s.Term > other.Term
	}
	if s.Runs() != other.Runs() {
		return s.Runs()
	}
	a.assessReach(s)
	a.assessReach(other)
	return s.Majority == Yes && other.Majority != Yes
}

// LeaderMayHide reports whether a voter of unknown liveness may be leading. It cannot if the voters
// that are known not to follow it leave it no majority.
func (a *Assessment) LeaderMayHide() bool {
	return a.Find(func(s *Server) bool {
		return s.Liveness == LivenessUnknown && s.Suffrage != Outsider && s.Suffrage != Learner &&
			a.Count(a.Voters(), func(v *Server) bool {
				return v.Liveness == LivenessUnknown || (v.Runs() && v.Follows == s.ID)
			}).Enough()
	}) != nil
}

// assessReportedLeader makes a server that is not visible the leader, if the other members report
// that it leads the highest term. A visible server's own report of its role overrides theirs.
func (a *Assessment) assessReportedLeader() {
	for i := range a.Servers {
		s := &a.Servers[i]
		l := a.Server(s.Follows)
		followsHiddenLeader := s.Current && l != nil && l.Obscurity == NotVisible
		if followsHiddenLeader && (a.Leader == nil || s.Term > a.Leader.Term) {
			a.Leader, l.Role, l.Term, l.Follows = l, raft.Leader, s.Term, l.ID
		}
	}
}

// deriveReports fills in the leader's reports for programs that run another Raft library through
// an adapter. Those report only the progress of replication.
func (a *Assessment) deriveReports(state *trace.State) {
	if !a.Leader.Runs() {
		return
	}
	leader := &state.Nodes[a.Leader.position]
	for _, p := range leader.Progress {
		if s := a.Server(p.Peer); s != nil && s.Obscurity == NotVisible && s.Report == NoReport &&
			p.State == raft.Probe && 0 < p.Match && p.Match < leader.Commit {
			s.Report = ReportedBehind
		}
	}
}

// serviceOf returns whether a running leader can commit.
func (a *Assessment) serviceOf(l *Server) Service {
	accepts := func(voter *Server) bool { return voter.Term <= l.Term }
	saves := func(voter *Server) bool { return accepts(voter) && !voter.Disk.Blocks() }
	switch {
	case l.Alarm != "":
		return Alarmed
	case l.Majority == No:
		return NoMajority
	case l.Disk.Blocks():
		return DiskFault
	case a.Count(l.Config, func(v *Server) bool {
		return a.Reaches(l, v) && saves(v) && !a.lags(v)
	}).Enough():
		return Available
	case !a.possible(l, accepts).Enough():
		return Superseded
	case !a.possible(l, saves).Enough():
		return DiskFault
	}
	return ServiceUnknown
}

// reportedService is for a cluster that is only partly visible. A server that the observer cannot
// reach never counts as failed, so there is an outage only if the members' reports prove it.
func (a *Assessment) reportedService() Service {
	inContact := a.Count(a.Voters(), func(s *Server) bool {
		isPresumedActive := s.Obscurity == NotVisible && s.Report != ReportedInactive
		knowsLeader := s.Current && s.Liveness != Paused && s.Follows != 0
		return isPresumedActive || knowsLeader
	})
	votersKnown := a.Find(func(s *Server) bool { return s.Suffrage == SuffrageUnknown }) == nil

	switch {
	case a.Find(func(s *Server) bool { return s.Current && s.Alarm != "" }) != nil:
		return Alarmed
	case a.Leader != nil && a.Leader.Liveness == Paused:
		return LeaderPaused
	case a.Leader.Runs() && a.Leader.Disk.Blocks():
		return DiskFault
	case votersKnown && !inContact.Enough() && a.Leader != nil:
		return NoMajority
	case votersKnown && !inContact.Enough():
		return NoLeader
	case a.Leader != nil:
		return Available
	}
	return ServiceUnknown
}

// assessFormer finds the last leader, if it no longer leads. Without a history, the servers that
// still follow it tell which one it was.
func (a *Assessment) assessFormer(in *Input) {
	var last Leadership
	if in.History != nil {
		e := in.History.cluster[Election].before(in.Ordinal)
		last = Leadership{e.Server, e.Term}
	}
	for i := range a.Servers {
		if s := &a.Servers[i]; s.Current && s.Follows != 0 && s.Term > last.Term {
			last = Leadership{s.Follows, s.Term}
		}
	}
	if a.Server(last.Server) != nil && (a.Leader == nil || last.Term > a.Leader.Term) {
		a.Former = last
	}
}

// LastElected returns the newest term that is known to have had a leader, and that leader.
func (a *Assessment) LastElected() Leadership {
	if a.Former.Server == 0 && a.Leader != nil {
		return Leadership{a.Leader.ID, a.Leader.Term}
	}
	return a.Former
}

// Outdated reports whether a server believes that it leads, although a later term has had a leader.
func (a *Assessment) Outdated(s *Server) bool {
	return s.Current && s.Role == raft.Leader && (s.Term < a.Leader.Term || s.Term < a.Former.Term)
}

// Crowned reports whether a server is drawn as a leader: it believes that it leads, or it is not
// visible and the others report that it does.
func (a *Assessment) Crowned(s *Server) bool {
	return s == a.Leader || (s.Current && s.Role == raft.Leader && s.Obscurity != NotVisible)
}

// Trouble reports whether there is an outage, or a member is known to have a problem.
func (a *Assessment) Trouble() bool {
	seesNoLeader := a.Leader == nil && a.Find((*Server).Runs) != nil
	return a.Service.Out() || a.hasTroubledMember() || seesNoLeader
}

func (a *Assessment) hasTroubledMember() bool {
	return a.Find(func(s *Server) bool {
		lacksLeader := s.Runs() && s.Follows == 0
		hasBadReport := s.Report == ReportedBehind || s.Report == ReportedInactive
		return s.Member() && (s.Obstacle == NotRunning || lacksLeader || hasBadReport)
	}) != nil
}
