// Package groupsync decides how the additional Raft groups follow the members of the first group,
// and when a membership change is complete. It does no I/O of its own, so real servers and package
// opsearch both run it.
//
// No decision relies on one server's view, because that server may be lagging or removed. Instead,
// the servers are asked for their status. A configuration is current if it is committed, and is the
// latest one in the logs of a majority of its voters. A later configuration cannot have been
// committed before they were asked, because its quorum would have included one of them. This needs
// no leader.
package groupsync

import (
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Report is one server's response to a request for its status in one group.
type Report struct {
	ID      raft.NodeID
	Status  *wire.Metadata // nil if there is none; otherwise it has one node, with a ConfigIndex
	Lacks   bool           // the server has responded that it does not run the group
	Catalog bool           // servers start the group from the catalog, and not from their settings
}

// Poll asks servers for their status in a group, and returns one Report for each, in order.
type Poll func(group string, ids []raft.NodeID) []Report

// Current returns the current configuration of the first group, or nil if the servers do not
// confirm any. own is this server's configuration. If that is outdated, Current also polls its
// learners, any voters that the responses name, and the servers in others, which are the members of
// the groups that this server leads. It polls no other server, because one that was removed and
// wiped may have formed a separate cluster.
func Current(poll Poll, own *wire.Configuration, others []raft.NodeID) *wire.Configuration {
	reports := poll(wire.FirstGroup, own.Voters)
	if confirm(reports, own) {
		return own
	}
	others = slices.Concat(others, own.Learners)
	for ids := unasked(reports, others); len(ids) > 0; ids = unasked(reports, nil) {
		reports = append(reports, poll(wire.FirstGroup, ids)...)
	}
	var current *wire.Configuration
	for _, r := range reports {
		// Skip a bootstrap configuration (index 0), which cannot be newer than own.
		if r.Status == nil || *r.Status.Nodes[0].ConfigIndex == 0 ||
			!confirm(reports, &r.Status.Configuration) {
			continue
		}
		if current != nil && !reflect.DeepEqual(current, &r.Status.Configuration) {
			return nil // the cluster is split, or has changed between two responses
		}
		current = &r.Status.Configuration
	}
	return current
}

// unasked returns the peers and the reported voters that have no report of their own. It ignores
// the voters of an empty server, which come only from its settings.
func unasked(reports []Report, peers []raft.NodeID) []raft.NodeID {
	ids := slices.Clone(peers)
	for _, r := range reports {
		if hasData(r) {
			ids = append(ids, r.Status.Configuration.Voters...)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id raft.NodeID) bool {
		return slices.ContainsFunc(reports, func(r Report) bool { return r.ID == id })
	})
}

// confirm reports whether config is current. A server in doubt does not count, because it may have
// lost a later configuration.
func confirm(reports []Report, config *wire.Configuration) bool {
	var agreeing []*wire.NodeStatus
	var commit raft.Index
	for _, r := range reports {
		if r.Status != nil && slices.Contains(config.Voters, r.ID) && !r.Status.Nodes[0].Doubtful &&
			reflect.DeepEqual(config, &r.Status.Configuration) {
			agreeing = append(agreeing, &r.Status.Nodes[0])
			commit = max(commit, r.Status.Nodes[0].CommitIndex)
		}
	}
	agreeing = slices.DeleteFunc(agreeing, func(n *wire.NodeStatus) bool {
		return n.LastIndex == 0 || *n.ConfigIndex > commit
	})
	return commit > 0 && len(config.Outgoing) == 0 && 2*len(agreeing) > len(config.Voters)
}

// MayNeedChange reports whether this server leads an additional group whose members may differ from
// the first group's. A server without a leader in the first group may have missed a change.
func MayNeedChange(group, first *raft.Status) bool {
	if group.Role != raft.Leader || group.Changing || group.Joint {
		return false
	}
	return group.Config != first.Config || first.Leader == 0
}

// NextChange returns the change from a group's configuration to want, or nil if none should be
// proposed. was and is are the group's status before and after the call to Current that returned
// want. If the term has changed in between, another leader may have followed a later configuration.
func NextChange(was, is *raft.Status, want *wire.Configuration) *raft.Change {
	target := raft.Configuration{Voters: want.Voters, Learners: want.Learners}
	if is.Term != was.Term || is.Config == target.Pack() {
		return nil
	}
	has, _ := is.Config.Unpack() // the core has validated it
	return &raft.Change{Vote: want.Voters, Learn: want.Learners,
		Remove: slices.DeleteFunc(has.Members(), target.Member)}
}
