// Package survey polls all servers of a running cluster and diagnoses it: who leads, how far each
// follower lags, and whether the cluster can commit and if not, why. It implements 'raftarium
// status'.
package survey

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// Survey is the state of a cluster as reported by the servers that could be reached. It is also the
// output of 'raftarium status --json'.
type Survey struct {
	Cluster   string      `json:"cluster"` // the cluster's UUID
	Machine   string      `json:"machine"`
	Store     string      `json:"store"`
	Term      raft.Term   `json:"term"`
	Leader    raft.NodeID `json:"leader"` // 0 if there is none
	CanCommit bool        `json:"canCommit"`
	// Unknown is set if the reports show neither that the cluster can commit nor that it cannot.
	// CanCommit is then false.
	Unknown bool     `json:"unknown,omitempty"`
	Why     string   `json:"why,omitempty"` // the reason if CanCommit is false
	Servers []Server `json:"servers"`
	Slow    []string `json:"slow,omitempty"` // a sentence for each slow disk, link or process
	// Warnings has a sentence for each certificate that is about to expire.
	Warnings []string `json:"warnings,omitempty"`
	// RefusedWrites is a sentence about the kinds of write that are refused because of a member's
	// version, although the cluster can commit.
	RefusedWrites string `json:"refusedWrites,omitempty"`
	// Mismatches has a text for each difference in initial voters, machines, groups or members, and
	// for each member that is too old to be accepted. It also has the reasons why servers wait.
	Mismatches []string `json:"mismatches,omitempty"`
	// Cuts are the injected cuts that the servers report. Wait adds those of the other groups,
	// unless a group was named.
	Cuts []Cut `json:"cuts,omitempty"`
	// Groups are the surveys of the other Raft groups that cannot commit, or have Mismatches. Only
	// Wait sets them, and then CanCommit, Unknown and Why cover those groups too.
	Groups []*Survey `json:"groups,omitempty"`
	Group  string    `json:"group,omitempty"` // the group's name; empty for the first group
	// Others are the surveys of further clusters, if the endpoints do not all belong to one.
	Others []*Survey `json:"otherClusters,omitempty"`

	ids     []raft.NodeID      // IDs of all members
	Members wire.Configuration `json:"-"`
	Local   bool               `json:"-"` // the cluster was started by 'raftarium run'
	// no member responds at its own address; set only if a quorum is missing
	tunnelled bool
	Pool      *endpoint.Pool `json:"-"` // the pool through which the servers were asked

	// Reporter is the server whose report is the newest. Record is its record, or nil if it is too
	// old to report one.
	Reporter raft.NodeID  `json:"-"`
	Record   *wire.Record `json:"-"`

	collector   *collector
	statuses    []wire.Metadata // of all servers that responded, including non-members
	refusals    []refusal
	leaderStuck bool // the leader's state machine is the reason why CanCommit is false
	partial     bool // another Raft group is the reason
	split       bool // evidence of two histories is the reason

	stalled   []raft.NodeID // the servers whose processes recently did not run
	slowLinks []slowLink
}

// MayHaveHad reports whether a server may ever have been a member. It is false only if none of the
// servers that responded has heard of it.
func (s *Survey) MayHaveHad(id raft.NodeID) bool {
	return slices.ContainsFunc(s.statuses, func(m wire.Metadata) bool {
		return m.Known == nil || slices.Contains(m.Known, id) ||
			(m.Record != nil && slices.Contains(m.Record.Voters, id))
	})
}

// Server is one member in a Survey. Nil pointer fields mean that the value is unknown.
type Server struct {
	ID            raft.NodeID `json:"id"`
	Address       string      `json:"address"`
	Member        string      `json:"member"` // voter, learner, leaving or none
	Role          string      `json:"role"`   // empty if the server was not reached
	Term          raft.Term   `json:"term"`
	CommitIndex   raft.Index  `json:"commitIndex"`
	AppliedIndex  raft.Index  `json:"appliedIndex"`
	Lag           *uint64     `json:"lag"` // entries behind the leader; nil if unknown
	Unconfirmed   *uint64     `json:"-"`   // entries not acknowledged to the current leader
	DiskFreeBytes *uint64     `json:"diskFreeBytes"`
	DiskSizeBytes *uint64     `json:"diskSizeBytes"`
	DiskFull      bool        `json:"diskFull"`
	Problem       string      `json:"problem,omitempty"`
	// NotVisible is set instead of Problem if the server could not be asked, although another
	// member is connected to it.
	NotVisible string `json:"notVisible,omitempty"`
	// ElectionTimeoutMillis is the server's current election timeout, or 0 if it is unknown.
	ElectionTimeoutMillis int64 `json:"electionTimeoutMillis,omitempty"`
	// TooOld is true if the server's version cannot apply the data of some group.
	TooOld bool `json:"tooOld,omitempty"`
	// MachineError describes the latest error or panic of the server's state machine.
	MachineError string `json:"machineError,omitempty"`
	// MachineStuck describes a call to the state machine that has run for 2 s or more.
	MachineStuck string `json:"machineStuck,omitempty"`
	// LogDeleted is true if the server's log files were deleted while it was running.
	LogDeleted bool `json:"logDeleted,omitempty"`
	// OutOfInodes is true if the server's disk has too few free inodes for new files.
	OutOfInodes bool `json:"outOfInodes,omitempty"`

	lastIndex raft.Index          // the end of its log
	observed  *observation.Report // nil if its status has none

	excluded bool // it is refused or too old for the group, and does not count towards a quorum
	paused   bool
	doubtful bool
	behind   bool // it lacks entries that the leader had committed before it was asked
	// disconnected lists the members with which this server has lost contact.
	disconnected []raft.NodeID
	slowDisk     bool // it reports slow fsyncs
	stopped      bool // Problem shows that the server is not running
	Connected    bool `json:"-"` // the leader is connected to this server
}

// Take returns the leader and the members of a cluster. Unless the leader is one of the endpoints,
// it also polls the other members that they report. If the endpoints belong to several clusters,
// Take surveys each of them and also returns an error for which endpoint.IsClusterError is true.
func Take(ctx context.Context, c Cluster) (*Survey, error) {
	return take(ctx, c, false)
}

// Inspect is like Take, but also collects the status and the metrics of every member. It asks a
// member that cannot be reached from here through one that can.
func Inspect(ctx context.Context, c Cluster) (*Survey, error) {
	return take(ctx, c, true)
}

func take(ctx context.Context, c Cluster, details bool) (*Survey, error) {
	p, views, err := c.Probe(ctx, gracePeriod)
	if endpoint.Newest(views) == nil {
		return nil, err
	}
	var all []*Survey
	for _, cluster := range endpoint.ClustersOf(views) {
		from := &collector{remote: c, pool: p, cluster: cluster, asked: map[raft.NodeID]bool{}}
		for _, v := range views {
			from.reports = append(from.reports, from.direct(v))
		}
		from.complete(ctx, details)
		if details {
			from.fetchMetrics(ctx)
		}
		from.tunnelled = sync.OnceValue(func() bool {
			return details && from.newest().ID != 0 && !from.inNetwork(ctx)
		})
		all = append(all, from.survey())
	}
	all[0].Others = all[1:]
	return all[0], err
}

// survey combines the reports. At least one must be successful.
func (c *collector) survey() *Survey {
	newest := c.newest()
	s := &Survey{Cluster: newest.Cluster, Machine: newest.Machine, Store: newest.Store,
		Term: newest.Term, Members: newest.Configuration, Local: newest.ID == 0, Pool: c.pool,
		Group: newest.Group, Leader: c.leaderOf(newest), collector: c, statuses: c.statuses()}
	members := slices.Concat(s.Members.Voters, s.Members.Outgoing, s.Members.Learners)
	for _, m := range newest.Members {
		if slices.Contains(members, m.ID) {
			s.ids = append(s.ids, m.ID)
		}
	}
	for _, m := range newest.Members {
		s.Servers = append(s.Servers, s.server(m, newest, c))
	}
	s.addSlowLinks()
	s.Cuts = cutsIn("", s.statuses)
	s.readLevels(newest)
	s.readMismatches(c, newest)
	s.tunnelled = !s.hasQuorum(s.works) && c.tunnelled()
	s.assess()
	return s
}

// server combines what all reports say about one member.
func (s *Survey) server(m wire.MemberStatus, newest *report, c *collector) Server {
	r := Server{ID: m.ID, Address: m.Address, Member: "voter"}
	switch {
	case slices.Contains(s.Members.Learners, m.ID):
		r.Member = "learner"
	case slices.Contains(s.Members.Voters, m.ID):
	case slices.Contains(s.Members.Outgoing, m.ID):
		r.Member = "leaving"
	default:
		r.Member = "none"
	}

	for i := range c.reports {
		v := &c.reports[i]
		label := ""
		if strings.Contains(v.metrics, `{node="`) { // the combined metrics of 'raftarium run'
			label = fmt.Sprintf(`node="%v"`, m.ID)
		}
		for j := range v.Nodes {
			if v.Err == nil && v.Nodes[j].ID == m.ID {
				r.setStatus(&v.Nodes[j])
				r.disconnected = c.disconnected(v, s.Leader)
				s.readCertificates(&r, v.metrics)
				r.readDisk(v.metrics, label)
				if r.ElectionTimeoutMillis == 0 { // two addresses may lead to the same server
					s.readLatency(&r, v.metrics, label)
				}
			}
		}
	}
	if r.Role == "" && r.Problem == "" {
		c.describeUnseen(&r, newest)
	}

	if s.Leader == m.ID {
		r.Unconfirmed = new(uint64)
	} else if newest.IsLeader() {
		r.Unconfirmed = sample(newest.metrics, "raftarium_follower_lag_entries",
			fmt.Sprintf(`peer="%v"`, m.ID))
	}

	// A new leader counts its whole log as unconfirmed until it has reached the server.
	r.Lag = r.Unconfirmed
	for _, n := range newest.Nodes {
		if n.ID == s.Leader && n.LastIndex > 0 && r.Lag != nil && *r.Lag >= uint64(n.LastIndex) {
			r.Lag = nil
		}
	}
	return r
}

// setStatus copies the status that a server reported about itself, or that 'raftarium run' reported
// for it.
func (r *Server) setStatus(n *wire.NodeStatus) {
	r.Problem, r.MachineError, r.MachineStuck = "", n.MachineError, n.MachineStuck
	r.observed = observation.Parse(n.Observations)

	switch {
	case !n.Alive:
		r.Problem, r.stopped = "it does not run", true
		return
	case n.Paused:
		r.Problem = "it is paused"
	case n.LogDeleted:
		r.Problem = "its log files were deleted"
	case n.Doubtful:
		r.Problem = "its log may lack entries that it acknowledged"
	case n.DiskFull:
		r.Problem = diskIsFull
	case n.MachineStuck != "":
		r.Problem = "it is waiting for its state machine: " + n.MachineStuck
	default:
		r.Problem = r.refusal()
	}
	r.Role, r.Term, r.CommitIndex, r.AppliedIndex = n.Role, n.Term, n.CommitIndex, n.LastApplied
	r.DiskFull, r.paused, r.doubtful, r.lastIndex = n.DiskFull, n.Paused, n.Doubtful, n.LastIndex
	r.LogDeleted = n.LogDeleted
}
