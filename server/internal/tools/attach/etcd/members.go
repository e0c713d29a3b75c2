package etcd

import (
	"context"
	"errors"
	"net"
	"strconv"
)

// This file contains the calls that modify a cluster. With authentication enabled, leader transfers
// and membership changes require the root role.

// MoveLeader transfers the leadership to a member. Only the current leader accepts the call.
func (c *Client) MoveLeader(ctx context.Context, leader string, to ID) error {
	return c.call(ctx, leader, memberRequest("Maintenance/MoveLeader",
		"maintenance/transfer-leadership", "targetID", to))
}

// AddLearner adds a non-voting member with the given peer URL.
func (c *Client) AddLearner(ctx context.Context, at, peer string) error {
	return c.call(ctx, at, &request{method: "Cluster/MemberAdd", path: "cluster/member/add",
		proto: appendVarint(appendString(nil, 1, peer), 2, 1),
		json:  map[string]any{"peerURLs": []string{peer}, "isLearner": true}})
}

// Promote makes a learner a voter.
func (c *Client) Promote(ctx context.Context, at string, id ID) error {
	return c.call(ctx, at,
		memberRequest("Cluster/MemberPromote", "cluster/member/promote", "ID", id))
}

// Remove removes a member permanently.
func (c *Client) Remove(ctx context.Context, at string, id ID) error {
	return c.call(ctx, at, memberRequest("Cluster/MemberRemove", "cluster/member/remove", "ID", id))
}

// memberRequest returns a request whose only field is a member ID.
func memberRequest(method, path, field string, id ID) *request {
	return &request{method: method, path: path, proto: appendVarint(nil, 1, uint64(id)),
		json: map[string]string{field: strconv.FormatUint(uint64(id), 10)}}
}

// OutcomeUnknown reports whether a change that failed with err may still have been applied.
func OutcomeUnknown(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return false // the request was not sent
	}
	if errors.As(err, new(loginError)) {
		return false
	}
	var apiErr *apiError
	if !errors.As(err, &apiErr) {
		return err != nil
	}
	// etcd uses these codes for a timeout, and a proxy uses them for a lost connection.
	return (apiErr.Code == codeUnavailable || apiErr.Code == codeDeadlineExceeded) &&
		!NoLeader(err) && etcdText(err) != "unhealthy cluster"
}

// Put writes a key.
func (c *Client) Put(ctx context.Context, at, key, value string) error {
	return c.call(ctx, at, &request{method: "KV/Put", path: "kv/put",
		proto: appendString(appendString(nil, 1, key), 2, value),
		json:  map[string][]byte{"key": []byte(key), "value": []byte(value)}})
}

// Get reads a key linearizably. It does not return the value, because its callers only want to show
// the messages that a read causes.
func (c *Client) Get(ctx context.Context, at, key string) error {
	return c.call(ctx, at, &request{method: "KV/Range", path: "kv/range",
		proto: appendString(nil, 1, key), json: map[string][]byte{"key": []byte(key)}})
}
