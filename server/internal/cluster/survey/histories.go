package survey

// This file decides whether the statuses of one Raft group show two histories.
//
// Different leaders or configurations alone prove nothing, because a server may be deposed, behind
// or removed. Servers are therefore compared only with a confirmed leader: one whose term is also
// the term of a quorum of its voters. In one history, no leader of a later term was elected before
// those voters reported, and the confirmed leader has every entry that was committed until then.
//
// A group is split if it shows one of these:
//
//   - Two servers with data, members or not, refuse each other because of their initial voters or
//     their state machine.
//   - Two servers lead in the same term.
//   - Two logs differ at an index that both servers have committed. If their last entries have the
//     same term, a difference at any index that both hold counts too.
//   - A server contradicts a confirmed leader: it leads in a later term, has committed different
//     voters at the same index, or has entries that the leader must have but lacks.
//
// A removed server that still runs is not a second history.

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// CheckHistories returns an error, with the evidence and a remedy, if the statuses of one Raft
// group show two histories: a refusal between servers with data, two leaders in one term, logs that
// differ where they must be equal, or a server that contradicts a confirmed leader. The result
// depends only on the arguments.
//
// Collect the slice earlier before the slice later. Otherwise a stale status, from when the cluster
// had one member, looks like that of a server that lost its disk and founded a second cluster. If
// all statuses are from one instant, pass them as both arguments.
func CheckHistories(earlier, later []wire.Metadata) error {
	leaders := map[raft.Term]raft.NodeID{}
	for _, status := range slices.Concat(earlier, later) {
		for _, m := range status.Mismatches {
			if m.Refused && !m.Empty {
				return errors.New(m.Text)
			}
		}
		for _, n := range status.Nodes {
			if !leads(&n) {
				continue
			}
			if other := leaders[n.Term]; other != 0 && other != n.ID {
				return twoHistories("%v and %v both lead in term %d", other, n.ID, n.Term)
			}
			leaders[n.Term] = n.ID
		}
	}
	for i := range later {
		for j := i + 1; j < len(later); j++ {
			if err := compareLogs(&later[i], &later[j]); err != nil {
				return err
			}
		}
		if !isConfirmedLeader(&later[i], later) {
			continue
		}
		for j := range earlier {
			if err := checkAgainstLeader(&later[i], &earlier[j]); err != nil {
				return err
			}
		}
	}
	return nil
}

// compareLogs compares the digests in two statuses. Logs must be equal as far as both are
// committed. If they end in the same term, both are prefixes of the log of that term's leader.
func compareLogs(first, second *wire.Metadata) error {
	a, b := ownStatus(first), ownStatus(second)
	for _, index := range slices.Sorted(maps.Keys(first.Digests)) {
		mustMatch := index <= min(a.CommitIndex, b.CommitIndex) ||
			(a.LastTerm == b.LastTerm && a.LastTerm != 0)
		other := second.Digests[index]
		if mustMatch && other != "" && other != first.Digests[index] {
			return twoHistories("the logs of %v and %v differ at or before index %d",
				a.ID, b.ID, index)
		}
	}
	return nil
}

func leads(n *wire.NodeStatus) bool { return n.Alive && n.Role == raft.Leader.String() }

// ownStatus returns what a running server reports about itself, and otherwise the zero value.
func ownStatus(m *wire.Metadata) *wire.NodeStatus {
	if len(m.Nodes) != 1 || m.Nodes[0].ID != m.ID || !m.Nodes[0].Alive {
		return &wire.NodeStatus{}
	}
	return &m.Nodes[0]
}

// isConfirmedLeader reports whether a server leads, and a quorum of its voters is in its term. A
// doubtful voter does not count, because it may have forgotten a later term.
func isConfirmedLeader(m *wire.Metadata, all []wire.Metadata) bool {
	leader, inTerm := ownStatus(m), map[raft.NodeID]bool{}
	for i := range all {
		if n := ownStatus(&all[i]); n.Term == leader.Term && !n.Doubtful {
			inTerm[n.ID] = true
		}
	}
	return leads(leader) && HasQuorum(m.Configuration.Voters, m.Configuration.Outgoing, inTerm)
}

// checkAgainstLeader compares a confirmed leader's status with an earlier status of any server.
func checkAgainstLeader(leader, other *wire.Metadata) error {
	l, o := ownStatus(leader), ownStatus(other)
	if l.ConfigIndex == nil || o.ConfigIndex == nil {
		return nil // the status is not that of one running server
	}

	voters, otherVoters := leader.Configuration.Voters, other.Configuration.Voters
	head := fmt.Sprintf("%v leads a quorum of the voters %s in term %d, but %v", l.ID,
		humanize.List(voters), l.Term, o.ID)

	// Until the first membership change, a follower takes the voters from its own settings.
	follows := o.Term == l.Term && other.Leader != nil && *other.Leader == l.ID
	isNew := func(id raft.NodeID) bool { return !slices.Contains(voters, id) }
	switch common := min(l.CommitIndex, o.CommitIndex); {
	case leads(o) && o.Term > l.Term:
		return twoHistories("%s leads %s in term %d", head, humanize.List(otherVoters), o.Term)
	case o.CommitIndex > l.LastIndex:
		return twoHistories("%s, with the voters %s, has committed index %d, which %v lacks",
			head, humanize.List(otherVoters), o.CommitIndex, l.ID)
	case !follows && common >= max(1, *l.ConfigIndex, *o.ConfigIndex) &&
		!slices.Equal(voters, otherVoters):
		return twoHistories("%s has committed the voters %s as of index %d", head,
			humanize.List(otherVoters), common)
	case o.LastIndex > l.LastIndex && o.LastTerm == l.Term && o.Term == l.Term:
		return twoHistories("%s has index %d from that term, which %v lacks", head, o.LastIndex,
			l.ID)
	case !follows && *l.ConfigIndex == 0 && *o.ConfigIndex > 0 &&
		slices.ContainsFunc(otherVoters, isNew):
		// A server becomes a voter only after its addition as a learner has been committed.
		return twoHistories("%s has the voters %s, whose addition %v lacks", head,
			humanize.List(otherVoters), l.ID)
	}
	return nil
}

func twoHistories(format string, a ...any) error {
	return fmt.Errorf("%s. The servers have two histories, which cannot be merged. Decide which "+
		"one to keep, and leave its servers running. Stop the other servers, move their data "+
		"directories aside, and start them with the kept cluster's initial voters in --peers or "+
		"Config.Members, and without Config.New. Add those that are not members with 'raftarium "+
		"members add'", fmt.Sprintf(format, a...))
}
