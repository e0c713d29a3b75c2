package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
)

// This file describes the members that have not sent their status. That this command cannot reach a
// member does not mean that the member is down, so the conclusions come from what the other members
// report about their connections to it.

// describeUnseen fills in a member that has not sent its status.
func (c *collector) describeUnseen(r *Server, newest *report) {
	direct := c.find(func(v *report) bool {
		return v.Err != nil && v.member == 0 && v.Address == r.Address
	})
	relayed := c.find(func(v *report) bool { return v.member == r.ID })
	r.Problem = cmp.Or(direct.describeMissing(r.ID, newest.Group),
		relayed.describeMissing(r.ID, newest.Group))
	if r.Problem != "" {
		r.excluded = true
		return
	}

	witness, connected := newest, c.find(func(v *report) bool { return v.reaches(r.ID) })
	if connected != nil && !newest.IsLeader() {
		witness = connected
	}
	r.Problem, _ = witness.linkTo(r.ID)
	if r.Problem == "" && relayed != nil && errors.As(relayed.Err, new(unreachableError)) {
		r.Problem = relayed.Err.Error() // the witness has just lost its connection
	}
	r.Connected = r.Problem == "" && witness.IsLeader() && witness.ID != 0

	switch {
	case r.Problem != "":
		r.stopped = isStopped(r.Problem)
		if direct != nil && errors.As(direct.Err, new(foreignError)) {
			r.Problem = direct.Err.Error()
		}
	case relayed != nil && relayed.Err == context.DeadlineExceeded:
		r.Problem = "no answer in time"
	default:
		r.NotVisible = fmt.Sprintf("not visible from here, but %v is connected to it", witness.ID)
	}
}

// notStarted is part of a server's response for a group in the catalog that it does not run yet.
// That response has no error code.
const notStarted = "has not started on this server"

// describeMissing returns a sentence if the report shows that the member id does not run an
// additional group, and otherwise "". r may be nil.
func (r *report) describeMissing(id raft.NodeID, group string) string {
	var e *endpoint.StatusError
	if r == nil || group == "" || !errors.As(r.Err, &e) {
		return ""
	}
	text := fmt.Sprintf("%v does not run the group %s", id, group)
	switch {
	case e.UnknownGroup(): // there is no catalog from which it could learn of the group
		return text + "; restart it with that name in --groups (Config.Groups)"
	case strings.Contains(e.Error(), notStarted), strings.Contains(e.Error(), "custom store"):
		return text
	}
	return ""
}

// isStopped reports whether a member's reason for not reaching another member shows that the other
// one is not running. Any other reason, such as a timeout, could also mean that the reporting
// member is the one that is cut off.
func isStopped(unreachable string) bool {
	return unreachable == errcode.PeerRefused || unreachable == errcode.PeerClosed
}
