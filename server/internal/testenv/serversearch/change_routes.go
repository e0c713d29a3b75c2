package serversearch

// This file has the three ways to request a membership change.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// route makes one attempt at a change, and returns what the operator sees.
type route func(*cluster, *change, *rand.Rand) (output string, succeeded bool)

var routes = []route{(*cluster).changeByCommand, (*cluster).changeByClient, (*cluster).changeByHTTP}

func (c *cluster) changeByCommand(h *change, _ *rand.Rand) (string, bool) {
	joiner := fmt.Sprintf("%d=%s", h.join, address(h.join))
	line := "add " + joiner
	switch {
	case h.promote:
		line = fmt.Sprintf("promote %d", h.join)
	case h.asLearner:
		line += " --learner"
	case h.join == 0:
		line = fmt.Sprintf("remove %d", h.leave)
	case h.leave != 0:
		line = fmt.Sprintf("replace %d %s", h.leave, joiner)
	}
	output, status := c.command("members %s --timeout %v", line, changeTimeout)
	// These errors tell the operator that an earlier attempt has completed the change.
	completed := []string{"is a member already", "has a vote already"}
	if h.leave != 0 {
		completed = []string{h.leave.String() + " is not a member"}
	}
	return output, status == 0 || containsAny(output, completed...)
}

func (c *cluster) changeByClient(h *change, _ *rand.Rand) (string, bool) {
	goClient := c.newClient(wire.FirstGroup)
	defer goClient.Close()
	ctx, cancel := context.WithTimeout(context.Background(), changeTimeout)
	defer cancel()
	var err error
	switch {
	case h.promote:
		c.actionf("PromoteMember(%d)", h.join)
		err = goClient.PromoteMember(ctx, h.join)
	case h.asLearner:
		c.actionf("AddLearner(%d)", h.join)
		err = goClient.AddLearner(ctx, h.join, address(h.join))
	case h.join != 0:
		c.actionf("AddMember(%d)", h.join)
		err = goClient.AddMember(ctx, h.join, address(h.join))
	}
	removedEarlier := false
	if err == nil && h.leave != 0 {
		c.actionf("RemoveMember(%d)", h.leave)
		err = goClient.RemoveMember(ctx, h.leave)
		removedEarlier = errors.Is(err, client.ErrNotFound)
	}
	c.actionf("the client returns %v", err)
	return fmt.Sprint(err), err == nil || removedEarlier
}

func (c *cluster) changeByHTTP(h *change, random *rand.Rand) (string, bool) {
	var body wire.ChangeRequest
	if h.join != 0 {
		body.Addresses = map[raft.NodeID]string{h.join: address(h.join)}
		if h.asLearner {
			body.Learn = []raft.NodeID{h.join}
		} else {
			body.Vote = []raft.NodeID{h.join}
		}
	}
	if h.leave != 0 {
		body.Remove = []raft.NodeID{h.leave}
	}
	text, _ := json.Marshal(body) // cannot fail for this type
	members := c.monitor.group(wire.FirstGroup).members
	to := pick(random, members.Members()...)
	c.actionf("POST /v1/admin/change %s at %v", text, to)
	c.http.CloseIdleConnections() // like curl, use a new connection
	r := c.send(c.http, request{to, "", http.MethodPost, "/v1/admin/change", string(text),
		time.Minute})
	c.actionf("status %d: %s", r.status, r.body)
	return r.body, r.status == http.StatusOK
}
