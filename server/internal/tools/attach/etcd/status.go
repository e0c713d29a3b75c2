package etcd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// ID identifies an etcd member or cluster. Zero means none.
type ID uint64

// String returns the ID in hexadecimal, as etcdctl prints it.
func (i ID) String() string { return strconv.FormatUint(uint64(i), 16) }

// MarshalText is the inverse of UnmarshalText.
func (i ID) MarshalText() ([]byte, error) { return []byte(i.String()), nil }

// UnmarshalText parses a hexadecimal ID, as used in /debug/vars.
func (i *ID) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 16, 64)
	*i = ID(n)
	return err
}

// Raft is a member's Raft status, as etcd publishes it at /debug/vars. The Raft goroutine copies
// all fields in one step (raft.Node.Status), so they are consistent. They are the state in memory,
// which may not be on disk yet.
type Raft struct {
	ID         ID     `json:"id"`
	Term       uint64 `json:"term"`      // the current term
	Vote       ID     `json:"vote"`      // the candidate voted for in Term
	Commit     uint64 `json:"commit"`    // may be lower after a restart
	Applied    uint64 `json:"applied"`   // passed to etcd, which may still be applying it
	Lead       ID     `json:"lead"`      // the leader of Term
	State      string `json:"raftState"` // StateFollower, ...
	Transferee ID     `json:"leadtransferee"`
	// Progress is set only on the leader, and includes the leader itself. From etcd 3.6 on, the
	// leader's own Match counts only entries on its disk, so it can be lower than Commit.
	Progress map[ID]Progress `json:"progress"`

	// Lagging means that the values do not come from Raft itself, but from a Status. Term and
	// Commit are then lower bounds, and Lead may be the leader of another term than Term.
	Lagging bool `json:"lagging,omitempty"`
}

// Progress is the leader's replication state for one member.
type Progress struct {
	Match uint64 `json:"match"`
	Next  uint64 `json:"next"`
	State string `json:"state"` // StateProbe, StateReplicate or StateSnapshot
}

// Raft returns a member's Raft status from /debug/vars. That path needs no login, but is not
// available on a port that serves only gRPC.
func (c *Client) Raft(ctx context.Context, at string) (Raft, error) {
	var vars struct {
		Raft *Raft `json:"raft.status"`
	}
	_, err := c.getJSON(ctx, at+"/debug/vars", &vars)
	if err == nil && (vars.Raft == nil || vars.Raft.ID == 0) {
		err = ErrNoRaft
	}
	if err != nil {
		return Raft{}, c.explain(at, err)
	}
	return *vars.Raft, nil
}

// Metrics returns a member's response to GET /metrics.
func (c *Client) Metrics(ctx context.Context, at string) ([]byte, error) {
	_, body, err := c.get(ctx, at+"/metrics")
	if err != nil {
		return nil, fmt.Errorf("reading %s/metrics: %w", at, err)
	}
	return body, nil
}

// ErrNoMetrics means that a response to GET /metrics is not that of an etcd member.
var ErrNoMetrics = errors.New("the response does not contain the metrics of an etcd member")

// ErrNoRaft means that a member's /debug/vars does not contain a Raft status.
var ErrNoRaft = errors.New("/debug/vars has no raft.status")

// Header identifies the member that has sent a response. Both IDs are fixed while it runs.
type Header struct {
	Cluster number `json:"cluster_id"`
	Member  number `json:"member_id"`
}

// decode reads the header from a response, in which it is always field 1.
func (h *Header) decode(response message) error {
	m, err := parseMessage(response.last(1))
	h.Cluster, h.Member = m.number(1), m.number(2)
	return err
}

// Status is the status of a member, as 'etcdctl endpoint status' shows it. It is not atomic: etcd
// reads Leader, Committed, Applied and Term in this order, from variables that two goroutines
// update (maintenanceServer.Status in etcdserver/api/v3rpc).
type Status struct {
	Header  Header `json:"header"`
	Version string `json:"version"`
	Size    number `json:"dbSize"`      // database size in bytes
	Quota   number `json:"dbSizeQuota"` // 0 before version 3.6
	// Leader changes as soon as the member learns of a new leader.
	Leader number `json:"leader"`
	// Committed is the last index that was queued for applying. It trails Raft's commit index.
	Committed number `json:"raftIndex"`
	// Applied is read after Committed, and can therefore exceed it.
	Applied number `json:"raftAppliedIndex"`
	// Term is the term of the last applied entry, not the current term. After an election, it
	// remains an earlier leader's term until the new leader's first entry is applied, which can
	// take arbitrarily long. A restarted member serves no clients until it has caught up, so Term
	// decreases only if data was lost.
	Term    number   `json:"raftTerm"`
	Errors  []string `json:"errors"`    // active alarms, and the "no leader" error
	Learner bool     `json:"isLearner"` // according to the applied configuration
}

// number is a uint64 that the JSON gateway may encode as a string.
type number uint64

// UnmarshalJSON implements json.Unmarshaler.
func (n *number) UnmarshalJSON(text []byte) error {
	if len(text) > 1 && text[0] == '"' {
		text = text[1 : len(text)-1]
	}
	u, err := strconv.ParseUint(string(text), 10, 64)
	*n = number(u)
	return err
}

func (s *Status) decode(m message) error {
	*s = Status{Version: string(m.last(2)), Size: m.number(3), Leader: m.number(4),
		Committed: m.number(5), Term: m.number(6), Applied: m.number(7), Errors: m.strings(8),
		Learner: m.number(10) != 0, Quota: m.number(12)}
	return s.Header.decode(m)
}

func (s *Status) valid() bool { return s.Header.Member != 0 }

func statusRequest(into *Status) *request {
	return &request{method: "Maintenance/Status", path: "maintenance/status", json: struct{}{},
		response: into, readOnly: true}
}

// Status returns the status of the member that responds at a URL.
func (c *Client) Status(ctx context.Context, at string) (s Status, err error) {
	err = c.call(ctx, at, statusRequest(&s))
	return s, err
}

// Raft converts the status to a Raft value, for members that do not serve /debug/vars. Vote and
// Progress are not available and stay zero, and a candidate appears as a follower.
func (s *Status) Raft() Raft {
	r := Raft{ID: ID(s.Header.Member), Term: uint64(s.Term), Lead: ID(s.Leader),
		Commit: uint64(max(s.Committed, s.Applied)), Applied: uint64(s.Applied),
		State: "StateFollower", Lagging: true}
	if r.Lead == r.ID {
		r.State = "StateLeader"
	}
	return r
}

// Member is a member of a cluster. A member list reflects the entries that its sender has applied,
// so it may be stale.
type Member struct {
	ID      ID
	Name    string // empty if the member was added but has not started yet
	Peers   []string
	Clients []string // advertised client URLs
	Learner bool
}

// listedMember is the JSON form of a member, as the gateway and the peer port encode it.
type listedMember struct {
	ID      number   `json:"ID"`
	Name    string   `json:"name"`
	Peers   []string `json:"peerURLs"`
	Clients []string `json:"clientURLs"`
	Learner bool     `json:"isLearner"`
}

func membersOf(listed []listedMember) (all []Member) {
	for _, m := range listed {
		all = append(all, Member{ID(m.ID), m.Name, m.Peers, m.Clients, m.Learner})
	}
	return all
}

type memberList struct {
	Header  Header         `json:"header"`
	Members []listedMember `json:"members"`
}

func (l *memberList) decode(m message) error {
	l.Members = nil
	for _, encoded := range m.bytes[2] {
		member, err := parseMessage(encoded)
		if err != nil {
			return err
		}
		l.Members = append(l.Members, listedMember{member.number(1), string(member.last(2)),
			member.strings(3), member.strings(4), member.number(5) != 0})
	}
	return l.Header.decode(m)
}

func (l *memberList) valid() bool { return len(l.Members) > 0 }

// Members returns the cluster ID and the member list from the local state of the member at a URL.
// It works without a leader.
func (c *Client) Members(ctx context.Context, at string) (cluster ID, all []Member, err error) {
	var list memberList
	err = c.call(ctx, at, &request{method: "Cluster/MemberList", path: "cluster/member/list",
		json: struct{}{}, response: &list, readOnly: true})
	if err != nil {
		return 0, nil, err
	}
	if list.Members[0].ID == 0 {
		return 0, nil, fmt.Errorf("%s is a gRPC proxy, which lists itself instead of the members",
			at)
	}
	return ID(list.Header.Cluster), membersOf(list.Members), nil
}
