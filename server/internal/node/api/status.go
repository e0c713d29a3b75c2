package api

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Metadata returns this server's view of the cluster's members and leader.
func (s *Service) Metadata() wire.Metadata {
	st := s.Node.Status()
	m := wire.Metadata{ID: s.Node.Raft.ID, Cluster: s.Node.Peers.Self.Cluster.String(),
		Group: s.Group, Machine: s.Node.MachineType.Name, Store: s.Node.StoreKind, Term: st.Term,
		Leader: orNull(st.Leader), Transfer: orNull(st.Transfer),
		Nodes: []wire.NodeStatus{NodeStatusOf(&st, s.Node.StoreKind)}}
	if cut := s.cut.Load(); cut != nil {
		m.Cut = &wire.Cut{From: slices.Clone(cut.From), To: slices.Clone(cut.To)}
	}
	m.Digests = map[raft.Index]string{st.Last.Index: formatDigest(st.Last)}

	m.Cuts, m.AllowFaults = s.Node.Cuts(), new(s.AllowFaults)
	if s.AllowFaults {
		m.CutState = s.Node.CutState()
	}

	conf, err := st.Config.Unpack()
	if err == nil {
		m.Configuration = wire.ConfigurationOf(&conf)
	}
	for _, id := range conf.Members() {
		m.Members = append(m.Members, s.Node.MemberStatus(id))
	}
	m.Known = slices.Sorted(maps.Keys(s.Book.All()))

	m.Record, m.Mismatches = s.Node.Record(), s.Node.Mismatches()
	if m.Record.Stranded {
		m.Leader = nil // a learner does not campaign, so its core keeps naming the last leader
	}

	m.Nodes[0].MachineError, m.Nodes[0].MachineStuck = s.Node.MachineError(), s.Node.MachineStuck()
	m.Nodes[0].LogDeleted = s.Node.LogDeleted()
	m.Nodes[0].Observations = s.Node.Observations()
	if err := s.Node.Err(); err != nil {
		m.Failed, m.Nodes[0].Alive = err.Error(), false
	}
	return m
}

// NodeStatusOf converts a running node's status into its JSON form.
func NodeStatusOf(st *raft.Status, store string) wire.NodeStatus {
	return wire.NodeStatus{ID: st.ID, Name: st.ID.String(), Role: st.Role.String(), Term: st.Term,
		VotedFor: orNull(st.Vote), CommitIndex: st.Commit, LastApplied: st.Applied,
		LastIndex: st.Last.Index, SnapshotIndex: st.Snapshot.Index, FirstIndex: st.Base.Index + 1,
		FirstPos: st.Base.Pos, Alive: !st.Stopped, Doubtful: st.Doubtful, DiskFull: st.Full,
		Store: store, ConfigIndex: new(st.ConfigIndex), LastTerm: st.Last.Term}
}

func orNull(id raft.NodeID) *raft.NodeID {
	if id == 0 {
		return nil
	}
	return &id
}

// serveStatus handles GET /v1/status.
func (s *Service) serveStatus(w http.ResponseWriter, r *http.Request) {
	m := s.Metadata()
	if indexes := r.URL.Query()["digest"]; indexes != nil {
		ctx, cancel := context.WithTimeout(r.Context(), digestTimeout)
		defer cancel()
		digests, _ := loop.Inspect(ctx, s.Node, func(core *raft.Node) map[raft.Index]string {
			return digestsAt(core, &m.Nodes[0], indexes)
		})
		maps.Copy(m.Digests, digests)
	}
	respond.WriteJSON(w, http.StatusOK, m)
}

// digestTimeout limits how long a status request waits for the node loop to look up digests.
const digestTimeout = 500 * time.Millisecond

// digestsAt returns the digests of the log that status describes, at those indexes that it holds.
func digestsAt(core *raft.Node, status *wire.NodeStatus, indexes []string) map[raft.Index]string {
	if last, _ := core.MarkAt(status.LastIndex); last.Term != status.LastTerm {
		return nil // the log has been truncated since
	}
	digests := map[raft.Index]string{}
	for _, text := range indexes {
		index, err := strconv.ParseUint(text, 10, 64)
		mark, held := core.MarkAt(raft.Index(index))
		if err == nil && held && mark.Index <= status.LastIndex {
			digests[mark.Index] = formatDigest(mark)
		}
	}
	return digests
}

func formatDigest(m raft.Mark) string { return strconv.FormatUint(uint64(m.Digest), 16) }

// header returns the trace header that describes this node at the start of its event stream.
func (s *Service) header() trace.Header {
	h := trace.Header{
		Major: trace.Major, Minor: trace.Minor, Kind: trace.Live, Engine: "raftarium",
		Build: s.Build, Origin: "empty", Title: s.Node.Raft.ID.String(),
		Cluster: s.Node.Peers.Self.Cluster, Clock: trace.Running,
		ElectionMin: s.Node.Raft.ElectionMin, ElectionMax: s.Node.Raft.ElectionMax,
		Heartbeat: s.Node.Raft.Heartbeat, Store: s.Node.StoreKind,
		Machine: s.Node.MachineType.Name,
	}
	for _, m := range s.Metadata().Members {
		h.Members = append(h.Members, trace.Member{ID: m.ID, Name: m.Name, Address: m.Address,
			EngineID: m.Name})
	}
	return h
}

// serveHealth handles GET /healthz, the liveness probe. It responds with status 200 while this
// process is working, even if the cluster is unavailable. A server that fails the probe should be
// restarted.
func (s *Service) serveHealth(w http.ResponseWriter, r *http.Request) {
	p := s.checkHealth()
	if p != nil && p.Why != raft.WhyStopping && s.maySeeErrors(r) {
		p.Text = s.Node.Err().Error()
	}
	s.writeHealth(w, p)
}

// serveReady handles GET /readyz, the readiness probe. It responds with status 200 if this server
// can serve clients, and otherwise with 503 and the reason.
func (s *Service) serveReady(w http.ResponseWriter, _ *http.Request) {
	p := s.checkHealth()
	if p == nil {
		p = cmp.Or(s.checkLogExists(), s.checkReady())
	}
	s.writeHealth(w, p)
}

// checkLogExists returns an error if the server's log files were deleted. It is not a part of
// checkReady, because such a server still serves reads and forwards writes.
func (s *Service) checkLogExists() *respond.Problem {
	if !s.Node.LogDeleted() {
		return nil
	}
	return &respond.Problem{Status: http.StatusServiceUnavailable, Why: raft.WhySaveFailed,
		Text: "the log files of this server were deleted, so it loses its data when it stops; " +
			"run 'raftarium backup FILE' now, before you stop or restart any server"}
}

func (s *Service) writeHealth(w http.ResponseWriter, p *respond.Problem) {
	if p != nil {
		respond.WriteProblem(w, p)
		return
	}
	respond.WriteJSON(w, http.StatusOK, map[string]bool{"ok": true})
}

// checkHealth returns an error if the server is shutting down or has failed, and otherwise nil.
func (s *Service) checkHealth() *respond.Problem {
	switch {
	case s.draining.Load():
		return respond.Stopping()
	case s.Node.Err() != nil:
		return &respond.Problem{Status: http.StatusServiceUnavailable, Why: s.Node.FailReason(),
			Text: "the server has stopped because of an error; see its log"}
	}
	return nil
}

// maySeeErrors reports whether the caller may see the text of a disk error, which contains file
// paths. The check is needed because health probes are unauthenticated.
func (s *Service) maySeeErrors(r *http.Request) bool {
	return authz.AllowsHostAndOrigin(s.Guard, r) &&
		authz.RightsOf(s.Guard, r, "") >= authz.LocalRights
}

// checkReady returns the reason why a healthy server cannot serve clients now, or nil if it can.
func (s *Service) checkReady() *respond.Problem {
	st := s.Node.Status()
	notReady := func(why raft.Reason, text string) *respond.Problem {
		return &respond.Problem{Status: http.StatusServiceUnavailable, Why: why, Leader: st.Leader,
			Retry: true, Text: text}
	}

	conf, err := st.Config.Unpack()
	switch {
	case err != nil || !conf.Member(s.Node.Raft.ID):
		return notReady(raft.WhyRemoved, "this server is not a member of the cluster: it was "+
			"removed, or not added yet")
	case st.Doubtful:
		return notReady(raft.WhyDoubtful, "this server may lack entries that it acknowledged, and "+
			"serves no clients until it has caught up")
	case s.Node.View().Holders != nil:
		return notReady(raft.WhyCatchUp, "this server has not been added to the cluster yet, or "+
			"has not caught up with its leader")
	case st.Leader == 0:
		return notReady(raft.WhyNoLeader, "this server knows of no leader, for example because it "+
			"cannot reach a majority of the servers; see 'raftarium status'")
	}

	switch behind, stuck := s.Node.Behind(), s.Node.MachineStuck(); {
	case stuck != "":
		return notReady(raft.WhyCatchUp, "this server is waiting for its state machine: "+stuck)
	case behind && st.Full:
		return notReady(raft.WhyDiskFull, "the disk is full, so this server cannot save what the "+
			"others have committed")
	case behind:
		return notReady(raft.WhyCatchUp, "this server has not yet applied everything that the "+
			"cluster has committed")
	}
	return nil
}

// Readiness implements loop.Config.Readiness with the checks of GET /readyz that concern this
// group.
func (s *Service) Readiness() []observation.Problem {
	p := cmp.Or(s.checkHealth(), s.checkReady())
	if p == nil {
		return nil
	}

	kind := condition.OutOfSync
	if s.Node.MachineStuck() != "" {
		kind = condition.NotReady
	}
	return []observation.Problem{{Kind: kind, Why: p.Text}}
}
