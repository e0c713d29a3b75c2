package etcd

import (
	"context"
	"errors"
	"strconv"
)

// This file has the calls that change a cluster. A user needs the role root for them.

// MoveLeader transfers the leadership to a member. Only the current leader accepts the call.
func (c *Client) MoveLeader(ctx context.Context, leader string, to ID) error {
	return c.call(ctx, leader, change("Maintenance/MoveLeader", "maintenance/transfer-leadership",
		"targetID", to))
}

// AddLearner adds a member with the given peer URL. It has no vote until it is promoted.
func (c *Client) AddLearner(ctx context.Context, at, peer string) error {
	return c.call(ctx, at, &request{method: "Cluster/MemberAdd", path: "cluster/member/add",
		proto: appendVarint(appendString(nil, 1, peer), 2, 1),
		json:  map[string]any{"peerURLs": []string{peer}, "isLearner": true}})
}

// Promote makes a learner a voter.
func (c *Client) Promote(ctx context.Context, at string, id ID) error {
	return c.call(ctx, at, change("Cluster/MemberPromote", "cluster/member/promote", "ID", id))
}

// Remove removes a member permanently.
func (c *Client) Remove(ctx context.Context, at string, id ID) error {
	return c.call(ctx, at, change("Cluster/MemberRemove", "cluster/member/remove", "ID", id))
}

// change returns a request whose only field is the ID of a member.
func change(method, path, field string, id ID) *request {
	return &request{method: method, path: path, proto: appendVarint(nil, 1, uint64(id)),
		json: map[string]string{field: strconv.FormatUint(uint64(id), 10)}}
}

// Unknown reports whether the outcome of a change is unknown: the cluster may have made it.
func Unknown(err error) bool {
	var no *refusal
	if !errors.As(err, &no) {
		return err != nil && !errors.Is(err, ErrLoginPending)
	}
	// etcd reports a timeout, and a proxy a lost connection, with these codes.
	return (no.Code == codeUnavailable || no.Code == codeDeadlineExceeded) && !NoLeader(err) &&
		etcdText(err) != "unhealthy cluster"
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
