package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file explains saves, crashes and failed restarts.

// cannotStart reports whether a server is down because its last restart failed.
func (b *pen) cannotStart(n *trace.NodeState) bool {
	return isDown(n) && (n.Down == "damaged log" || b.past.server(n.ID).startFailed)
}

// startHarm explains why a server cannot start.
func (b *pen) startHarm(n *trace.NodeState) cause {
	switch {
	case !b.cannotStart(n):
		return cause{}
	case snapshotUnsaved(n):
		return cause{text: "Its disk has neither the entries nor the snapshot",
			brief: "Its data is gone", tone: alarming}
	}
	return cause{text: "The data on its disk is unusable", brief: "Unusable data", tone: alarming}
}

// crashCause says what a server lost in its last crash, for as long as it still lacks it.
func (b *pen) crashCause(n *trace.NodeState) cause {
	w, had := &b.p.words, b.past.server(n.ID).beforeCrash
	switch {
	case isDown(n) && !hasDisk(n) && n.SavedTerm == 0:
		return cause{text: "No disk: term, vote and log are gone", brief: "Lost everything"}
	case isDown(n) && snapshotUnsaved(n):
		return cause{text: "The crash erased its snapshot", detail: "It was only in memory",
			brief: "Snapshot lost"}
	case !b.p.lay.disk.shown() || !n.Known:
	case isDown(n) && n.Disk.Damage == trace.DamageEmpty:
		return cause{text: "Its disk is replaced by an empty one", brief: "Disk replaced"}
	case isDown(n) && (n.Disk.Damage == trace.DamageTail || n.Disk.Damage == trace.DamageLog):
		return cause{text: "A part of its disk is corrupt", brief: "Corrupt disk"}
	case had.vote != 0 && (n.Term < had.voteTerm || n.Term == had.voteTerm && n.Vote == 0) &&
		had.last <= n.Log.Last().Index:
		return cause{text: w.pair("Lost its vote for ", w.name(had.vote), " in the crash"),
			brief: "Vote lost"}
	case had.last > n.Log.Last().Index:
		name := b.nameOf(cell{index: had.last, term: had.lastTerm, holder: n})
		if had.saved >= had.last {
			return cause{text: w.pair("Its disk has lost", " ", name), brief: "Entry lost"}
		}
		return cause{text: w.pair("The crash erased", " ", name), detail: "It was only in memory",
			brief: "Entry lost"}
	}
	return cause{}
}

// saveCause says whether a server has replied before or after saving.
func (b *pen) saveCause(n *trace.NodeState) cause {
	if !b.p.lay.disk.shown() || !hasDisk(n) || !b.slow {
		return cause{}
	}
	w, past, entry := &b.p.words, b.past.server(n.ID), b.unsavedEntry(n)
	voting := hardStateUnsaved(n) && n.Vote != 0 && n.Vote != n.ID
	switch {
	case snapshotUnsaved(n):
		return cause{text: "Discarded entries before saving the snapshot",
			brief: "Discarded too early"}
	case n.Disk.Stuck && n.Role == raft.Leader && n.Commit > savedUpTo(n):
		return cause{text: "Its disk is stuck, but it keeps leading",
			detail: "Its heartbeats prevent an election", brief: "Stuck, but leads"}
	case voting && past.voteSent:
		return cause{text: "Sent its vote before saving it", brief: "Replied too early"}
	case entry > 0 && n.Role != raft.Leader && past.acknowledged >= entry:
		return cause{text: w.pair("Replied before saving", " ", b.entryName(n, entry)),
			brief: "Replied too early"}
	case b.v.DisabledRule != "" || n.Role == raft.Leader || campaigns(n):
	case voting || entry > 0:
		return cause{text: "Saves first, and replies afterwards", brief: "Saves first"}
	}
	return cause{}
}

// secondVoteHarm describes a server that has voted for two candidates in its current term.
func (b *pen) secondVoteHarm(n *trace.NodeState) cause {
	w, past := &b.p.words, b.past.server(n.ID)
	if past.firstVote == past.vote || past.voteTerm != n.Term || !n.Alive || b.hides(HideVotes) {
		return cause{}
	}
	return cause{text: w.around("Voted twice in term ", uint64(n.Term), ""), brief: "Voted twice",
		detail: w.pair(w.pair("First for", " ", w.name(past.firstVote)), ", then for ",
			w.name(past.vote))}
}
