package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// survey is the state of a cluster, as far as it can be seen from here.
type survey struct {
	Cluster   string           `json:"cluster"` // its UUID
	Machine   string           `json:"machine"`
	Store     string           `json:"store"`
	Term      raft.Term        `json:"term"`
	Leader    raft.NodeID      `json:"leader"` // 0 if there is none
	CanCommit bool             `json:"canCommit"`
	Why       string           `json:"why,omitempty"` // it cannot commit
	Servers   []surveyedServer `json:"servers"`
	Slow      []string         `json:"slow,omitempty"` // a sentence for each slow disk or link
	// Warnings has a sentence for each certificate that is about to expire.
	Warnings []string `json:"warnings,omitempty"`
	// Others are the surveys of further clusters, if the endpoints do not all belong to one.
	Others []*survey `json:"otherClusters,omitempty"`

	ids     []raft.NodeID // of all members
	members wire.Configuration
	local   bool // it is one of 'raftarium run'
}

// surveyedServer is one server in a survey. Null stands for what is not known.
type surveyedServer struct {
	ID            raft.NodeID `json:"id"`
	Address       string      `json:"address"`
	Member        string      `json:"member"` // voter, learner, leaving or none
	Role          string      `json:"role"`   // empty if the server was not reached
	Term          raft.Term   `json:"term"`
	CommitIndex   raft.Index  `json:"commitIndex"`
	AppliedIndex  raft.Index  `json:"appliedIndex"`
	Lag           *uint64     `json:"lag"` // entries of the leader's log that it has not saved yet
	DiskFreeBytes *uint64     `json:"diskFreeBytes"`
	DiskSizeBytes *uint64     `json:"diskSizeBytes"`
	DiskFull      bool        `json:"diskFull"`
	Problem       string      `json:"problem,omitempty"`
	// ElectionTimeoutMillis is the timeout in force; 0 if it is not known.
	ElectionTimeoutMillis int64 `json:"electionTimeoutMillis,omitempty"`

	paused    bool
	connected bool // the leader has a connection to it
}

// view is what one address answered.
type view struct {
	wire.Metadata
	metrics string
	err     error
}

// viewTime is how long a survey waits for the remaining servers after the first response.
const viewTime = 2 * time.Second

func (a *access) view(ctx context.Context, address string) view {
	v := a.metadata(ctx, address)
	if v.err == nil {
		metrics, _ := a.ask(ctx, http.MethodGet, address, "/metrics", nil) // gaps stay null
		v.metrics = ofGroup(string(metrics), a.group)
	}
	return v
}

// survey asks the servers that --endpoints names, and those of which they know. If the endpoints
// belong to several clusters, it returns a survey of all of them together with a *clusterError.
func (a *access) survey(ctx context.Context) (*survey, error) {
	addresses, err := a.checked()
	if err != nil {
		return nil, err
	}
	views := a.askAll(ctx, addresses, viewTime, false, a.view)
	if interrupted(ctx) {
		return nil, errInterrupted
	}
	if _, err := a.newest(addresses, views); err != nil {
		return nil, err
	}
	mixed := a.pin(addresses, views)
	var all []*survey
	for _, cluster := range clustersOf(views) {
		all = append(all, a.surveyOf(ctx, cluster, slices.Clone(addresses), slices.Clone(views)))
	}
	all[0].Others = all[1:]
	return all[0], mixed
}

// foreignError is the problem of a member whose address is used by a server of another cluster.
type foreignError string

// Error implements error.
func (e foreignError) Error() string { return "its address belongs to cluster " + string(e) }

// surveyOf surveys one cluster. At least one of the views is of that cluster.
func (a *access) surveyOf(ctx context.Context, cluster string, addresses []string,
	views []view) *survey {
	newestOfCluster := func() *view {
		for i := range views {
			if v := &views[i]; v.err == nil && v.Cluster != cluster {
				v.err = foreignError(v.Cluster)
			}
		}
		v, _ := a.newest(addresses, views) // there is one, so there is no error
		return v
	}
	newest := newestOfCluster()
	if newest.ID != 0 { // a server knows only itself, unlike 'raftarium run'
		var more []string
		for _, m := range newest.Members {
			if m.Address != "" && !slices.Contains(addresses, m.Address) {
				more = append(more, m.Address)
			}
		}
		addresses = append(addresses, more...)
		views = append(views, a.askAll(ctx, more, viewTime, true, a.view)...)
		newest = newestOfCluster()
	}
	s := &survey{Cluster: newest.Cluster, Machine: newest.Machine, Store: newest.Store,
		Term: newest.Term, members: newest.Configuration, local: newest.ID == 0}
	if newest.Leader != nil {
		s.Leader = *newest.Leader
	}
	for _, m := range newest.Members {
		s.ids = append(s.ids, m.ID)
	}
	for _, m := range newest.Members {
		s.Servers = append(s.Servers, s.server(m, newest, addresses, views))
	}
	s.judge()
	return s
}

// newest returns the view of the highest term, that of its leader if there is one.
func (a *access) newest(addresses []string, views []view) (*view, error) {
	var best *view
	var errs endpointErrors
	var wrong error // a server answers, but the command line is wrong
	for i := range views {
		v := &views[i]
		var r *refusal
		switch {
		case errors.As(v.err, &r) && r.status == http.StatusUnauthorized:
			wrong = a.needsToken("asking " + addresses[i])
		case r != nil && r.noGroup():
			wrong = r
		case v.err != nil:
			errs.add(addresses[i], v.err)
		case best == nil, v.Term > best.Term,
			v.Term == best.Term && v.leads() && !best.leads():
			best = v
		}
	}
	if best == nil && wrong != nil {
		return nil, wrong
	}
	if best == nil {
		return nil, errs.err()
	}
	return best, nil
}

// leads reports whether a view is the leader's own, or that of 'raftarium run'.
func (v *view) leads() bool { return v.Leader != nil && (v.ID == 0 || *v.Leader == v.ID) }

// server puts together what is known of a member.
func (s *survey) server(m wire.MemberStatus, newest *view, addresses []string,
	views []view) surveyedServer {
	r := surveyedServer{ID: m.ID, Address: m.Address, Member: "voter",
		connected: newest.ID != 0 && newest.leads() && m.Unreachable == ""}
	switch {
	case slices.Contains(s.members.Learners, m.ID):
		r.Member = "learner"
	case slices.Contains(s.members.Voters, m.ID):
	case slices.Contains(s.members.Outgoing, m.ID):
		r.Member = "leaving"
	default:
		r.Member = "none"
	}
	r.Problem = m.Unreachable
	for i := range views {
		v := &views[i]
		if v.err != nil && addresses[i] == m.Address &&
			(r.Problem == "" || errors.As(v.err, new(foreignError))) {
			r.Problem = reason(v.err).Error()
		}
		label := ""
		if v.ID == 0 {
			label = fmt.Sprintf(`node="%v"`, m.ID)
		}
		for j := range v.Nodes {
			if v.err == nil && v.Cluster == newest.Cluster && v.Nodes[j].ID == m.ID {
				r.take(&v.Nodes[j])
				s.readCertificates(&r, v.metrics)
				r.DiskFreeBytes = sample(v.metrics, "raftarium_disk_free_bytes", label)
				r.DiskSizeBytes = sample(v.metrics, "raftarium_disk_size_bytes", label)
				if r.ElectionTimeoutMillis == 0 { // two addresses may lead to the same server
					s.readLatency(&r, v.metrics, label)
				}
			}
		}
	}
	if s.Leader == m.ID {
		r.Lag = new(uint64)
	} else if newest.leads() {
		r.Lag = sample(newest.metrics, "raftarium_follower_lag_entries",
			fmt.Sprintf(`peer="%v"`, m.ID))
	}
	return r
}

// take takes over what a server says of itself, or 'raftarium run' of it.
func (r *surveyedServer) take(n *wire.NodeStatus) {
	r.Problem = ""
	switch {
	case !n.Alive:
		r.Problem = "it does not run"
		return
	case n.Paused:
		r.Problem = "it is paused"
	case n.Doubtful:
		r.Problem = "its log may lack entries that it acknowledged"
	case n.DiskFull:
		r.Problem = "its disk is full"
	}
	r.Role, r.Term, r.CommitIndex, r.AppliedIndex = n.Role, n.Term, n.CommitIndex, n.LastApplied
	r.DiskFull, r.paused = n.DiskFull, n.Paused
}

// ofGroup returns the metrics of a group and those of the server as a whole.
func ofGroup(metrics, group string) string {
	if group == server.FirstGroup {
		group = ""
	}
	var own, others strings.Builder
	for line := range strings.Lines(metrics) {
		switch {
		case group != "" && strings.Contains(line, `group="`+group+`"`):
			own.WriteString(line)
		case !strings.Contains(line, `group="`):
			others.WriteString(line)
		}
	}
	return own.String() + others.String()
}

// reason returns the last part of an error of the network, which says what is wrong.
func reason(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("no answer in time")
	}
	if why := tlsReason(err); why != nil {
		return why
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// sample returns the value of a metric with a label, as /metrics writes it; nil if there is none.
func sample(metrics, name, label string) *uint64 {
	n, ok := sampleValue(metrics, name, label)
	if !ok {
		return nil
	}
	return new(uint64(n))
}

// sampleValue returns the first value of a metric that has all the labels.
func sampleValue(metrics, name string, labels ...string) (float64, bool) {
	for line := range strings.Lines(metrics) {
		rest, ok := strings.CutPrefix(line, name)
		lacks := func(label string) bool { return !strings.Contains(rest, label) }
		if !ok || !strings.HasPrefix(rest, "{") && !strings.HasPrefix(rest, " ") ||
			slices.ContainsFunc(labels, lacks) {
			continue
		}
		n, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndex(rest, " "):]), 64)
		return n, err == nil && n >= 0
	}
	return 0, false
}
