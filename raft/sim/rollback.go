package sim

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// A server with an older copy of its disk cannot tell that from an ordinary restart. If it can then
// form a quorum with servers that are equally out of date, and no leader reaches it first, they
// elect a second leader under any algorithm. docs/failure-model.md has the argument. The swarm does
// not choose a rollback for which both conditions hold.

// staysWatched reports whether the leader reaches a restarted server before that can campaign. The
// server must be a member, heartbeats must be frequent and never stop, and the leader must neither
// hand over nor be about to lose its quorum.
func (c *Cluster) staysWatched(id raft.NodeID) bool {
	r := &c.cfg.Raft
	gap := r.Heartbeat*raft.Time(max(c.cfg.TimeoutFactor, 1)) + c.cfg.Link.Jitter + 2*c.cfg.Look
	if r.QuiesceAfter > 0 || gap >= r.ElectionMin {
		return false
	}
	lead := c.bestLeader()
	st, _ := c.Status(lead)
	conf := c.unpacked(st.Config)
	answers := func(other raft.NodeID) bool {
		_, up := c.Status(other)
		return other == lead || up && c.linkIsWell(lead, other)
	}
	return conf.Member(id) && st.Transfer == 0 && c.server(lead).leaving == staying &&
		majority(conf.Voters, answers) && majority(conf.Outgoing, answers)
}

// revivesOldQuorum reports whether the rollback of a server would let a candidate that it refuses
// today win an election, in the configuration that is on that candidate's disk.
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
			return false // the vote of a detected copy counts only if every member grants its own
		}
		return !c.lost(candidate) && isAhead(lastIn(&rolledBack.image), last) &&
			(candidate == id || conf.Voter(id)) &&
			majority(conf.Voters, grants) && majority(conf.Outgoing, grants)
	})
}

// isAhead reports whether one log is more up to date than another (section 5.4.1).
func isAhead(a, b raft.Mark) bool {
	return a.Term > b.Term || a.Term == b.Term && a.Index > b.Index
}

// lastIn returns the index and term of the last entry on a disk. Image.Last also computes the
// digest, which is not possible when a real store has kept the bodies.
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
