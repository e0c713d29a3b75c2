package sim

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// A server that restarts from an older copy of its disk cannot distinguish that from an ordinary
// restart. Suppose that the server can form a quorum with servers that are equally out of date, and
// that no leader reaches it before it campaigns. These servers then elect a second leader. No
// algorithm can prevent that (see raft/RECOVERY.md), so the fault injector skips such
// rollbacks.

// leaderArrivesFirst reports whether the leader is certain to reach server id after a restart
// before that server can campaign. The server must be a member, heartbeats must be frequent and
// never stop, and the leader must not be about to transfer leadership or lose its quorum.
func (c *Cluster) leaderArrivesFirst(id raft.NodeID) bool {
	r := &c.cfg.Raft
	gap := r.Heartbeat*raft.Time(max(c.cfg.TimeoutFactor, 1)) + c.cfg.Link.Jitter + 2*c.cfg.Look
	if r.QuiesceAfter > 0 || gap >= r.ElectionMin || c.initial != nil {
		return false
	}
	lead := c.bestLeader()
	st, _ := c.Status(lead)
	conf := c.unpacked(st.Config)
	answers := func(other raft.NodeID) bool {
		_, up := c.Status(other)
		return other == lead || (up && c.linkIsHealthy(lead, other))
	}
	return conf.Member(id) && st.Transfer == 0 && c.server(lead).leaving == notStopping &&
		majority(conf.Voters, answers) && majority(conf.Outgoing, answers)
}

// revivesOldQuorum reports whether rolling back server id would let a stale candidate win an
// election. A stale candidate is one that server id rejects now, but would vote for after the
// rollback. Quorums are counted in the configuration on the candidate's disk.
func (c *Cluster) revivesOldQuorum(id raft.NodeID) bool {
	rolledBack := &c.server(id).disk
	imageOf := func(at raft.NodeID) *raft.Image {
		if at == id {
			return &rolledBack.older.image
		}
		return &c.server(at).disk.image
	}

	return slices.ContainsFunc(c.members, func(candidate raft.NodeID) bool {
		im := imageOf(candidate)
		conf, last := c.unpacked(configIn(im)), lastIn(im)
		grants := func(voter raft.NodeID) bool {
			return c.known(voter) && !c.lost(voter) && !isAhead(lastIn(imageOf(voter)), last)
		}

		if c.cfg.DetectCopies && slices.ContainsFunc(conf.Members(), func(m raft.NodeID) bool {
			return !grants(m)
		}) {
			// the vote of a server that detects its rollback counts only in a unanimous election
			return false
		}

		if c.lost(candidate) || !isAhead(lastIn(&rolledBack.image), last) {
			return false
		}
		takesPart := candidate == id || conf.Voter(id)
		return takesPart && majority(conf.Voters, grants) && majority(conf.Outgoing, grants)
	})
}

// isAhead reports whether one log is more up to date than another (section 5.4.1).
func isAhead(a, b raft.Mark) bool {
	return a.Term > b.Term || (a.Term == b.Term && a.Index > b.Index)
}

// lastIn returns the index and term of the last entry in im. It does not use Image.Last, which also
// computes the digest and therefore needs entry bodies that a real store may have left on disk.
func lastIn(im *raft.Image) raft.Mark {
	if k := len(im.Entries); k > 0 {
		return raft.Mark{Index: im.Entries[k-1].Index, Term: im.Entries[k-1].Term}
	}
	return im.Base
}

// configIn returns the newest configuration on a disk, or an empty one if the disk still has the
// initial configuration.
func configIn(im *raft.Image) raft.Packed {
	for _, e := range slices.Backward(im.Entries) {
		if e.Kind == raft.EntryConfig && e.Index > im.Snapshot.Index {
			return raft.Packed(e.Data)
		}
	}
	return im.Snapshot.Config
}
