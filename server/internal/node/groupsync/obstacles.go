package groupsync

// This file decides whether a membership change must wait for a group, and explains why.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Includes reports whether a configuration has everything that a change asks for.
func Includes(config *wire.Configuration, change *raft.Change) bool {
	members := membersOf(config)
	return len(common(change.Vote, config.Voters)) == len(change.Vote) &&
		len(common(change.Learn, config.Learners)) == len(change.Learn) &&
		len(common(change.Remove, members)) == 0
}

// IsUnused reports whether a group has never had data, and is missing from a voter's settings, as
// after a mistyped --groups on one server. A change does not wait for such a group. first is this
// server's record of the first group, and peers are the connected servers, including this one.
func IsUnused(poll Poll, group string, first *wire.Record, voters, peers []raft.NodeID) bool {
	if !first.AllGroups || slices.Contains(first.Groups, group) {
		return false
	}
	reports := poll(group, peers)
	return !slices.ContainsFunc(reports, hasData) &&
		slices.ContainsFunc(reports, func(r Report) bool {
			return r.Lacks && !r.Catalog && slices.Contains(voters, r.ID)
		})
}

func hasData(r Report) bool { return r.Status != nil && r.Status.Nodes[0].LastIndex > 0 }

// CheckReady returns an error if the first group, which has the given configuration, should not
// make a change yet. A learner is promoted only when it has the group's data. A voter is removed
// only while the group has a leader, because the group may otherwise need its vote. The exception
// is an empty group outside the catalog, which the remaining voters can found.
func CheckReady(poll Poll, group string, config *wire.Configuration, change *raft.Change) error {
	promoted, removed := common(change.Vote, config.Learners), common(change.Remove, config.Voters)
	if len(promoted)+len(removed) == 0 {
		return nil
	}
	reports := poll(group, membersOf(config))
	leader := leaderOf(reports)
	for _, r := range reports {
		if slices.Contains(promoted, r.ID) && (r.Lacks || r.Status != nil) {
			if err := r.checkCopy(group, leader); err != nil {
				return err
			}
		}
	}
	if len(removed) == 0 || leader != nil ||
		(!reports[0].Catalog && !slices.ContainsFunc(reports, hasData)) {
		return nil
	}
	if leaderOf(poll(group, unasked(reports, nil))) != nil { // a removed server leads
		return nil
	}
	return fmt.Errorf("the group %s has no leader, so it may still need %s; start all members, "+
		"with an empty data directory if the old one is lost, and see 'raftarium status'", group,
		humanize.List(removed))
}

// CheckCommitted returns nil if want is the current configuration of a group, and otherwise an
// error that names the obstacle. The peers are asked too, because a removed server may still lead.
func CheckCommitted(poll Poll, group string, want *wire.Configuration, peers []raft.NodeID) error {
	voters := poll(group, want.Voters)
	if confirm(voters, want) {
		return nil
	}
	leader := leaderOf(slices.Concat(voters, poll(group, unasked(voters, peers))))
	var running, down, advice error
	for _, r := range voters {
		if r.Status == nil && !r.Lacks {
			down = cmp.Or(down, fmt.Errorf("the group %s has not committed the change, and %v "+
				"does not respond", group, r.ID))
			continue
		}
		running = cmp.Or(running, r.checkCopy(group, leader))
		if leader == nil && !r.Lacks && len(r.Status.Mismatches) > 0 {
			advice = fmt.Errorf("the group %s has no leader. %s", group,
				r.Status.Mismatches[0].Text)
		}
	}
	if leader == nil {
		return cmp.Or(running, advice, down, fmt.Errorf("the group %s has no leader", group))
	}
	return cmp.Or(running, down, fmt.Errorf("the group %s, which %v leads, has not committed the "+
		"change yet", group, leader.ID))
}

// checkCopy returns an error if a server that has responded lacks the group, or has not caught up
// with its leader. leader may be nil.
func (r *Report) checkCopy(group string, leader *wire.Metadata) error {
	switch {
	case r.Lacks && r.Catalog:
		return fmt.Errorf("%v has not started the group %s; if that lasts, see its log", r.ID,
			group)
	case r.Lacks:
		return NotRunning(r.ID, group)
	case leader == nil:
		return nil
	case !slices.Contains(membersOf(&leader.Configuration), r.ID):
		return fmt.Errorf("%v, which leads the group %s, has not added %v to it yet", leader.ID,
			group, r.ID)
	}
	n, leading := &r.Status.Nodes[0], &leader.Nodes[0]
	if n.Doubtful || n.LastIndex < min(*leading.ConfigIndex, leading.CommitIndex) {
		return fmt.Errorf("%v has not caught up in the group %s: it has %d of %d entries", r.ID,
			group, n.LastIndex, max(n.LastIndex, leading.LastIndex))
	}
	return nil
}

// NotRunning returns the error for a server that lacks one of the cluster's groups.
func NotRunning(id raft.NodeID, group string) error {
	return fmt.Errorf("%v does not run the group %s; restart it with that name in --groups or "+
		"Config.Groups", id, group)
}

// leaderOf returns the status of the leader with the highest term, or nil.
func leaderOf(reports []Report) (leader *wire.Metadata) {
	for _, r := range reports {
		if r.Status != nil && r.Status.Nodes[0].Role == raft.Leader.String() &&
			(leader == nil || r.Status.Term > leader.Term) {
			leader = r.Status
		}
	}
	return leader
}

func membersOf(c *wire.Configuration) []raft.NodeID {
	config := raft.Configuration(*c)
	return config.Members()
}

// common returns the IDs that are in both lists.
func common(a, b []raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(a), func(id raft.NodeID) bool {
		return !slices.Contains(b, id)
	})
}
