package inspect

import (
	"github.com/raftarium/raftarium/raft"
)

// snapshotFigure is the figure of the paper that specifies InstallSnapshot.
const snapshotFigure = 13

// installSnapshot lists the checks of Node.snapshotReceived.
func (h *handling) installSnapshot(s *raft.InstallSnapshot) {
	n, ignored, last := h.receiver, raft.NoteMessageIgnored, s.Snapshot.Mark
	h.figure = snapshotFigure
	h.senderTerm(h.message.Term, h.noted(ignored, raft.WhyStaleTerm))
	h.extension(ignored, raft.WhySnapshotOld)
	h.require("Extension: is the snapshot ahead of my commitIndex?",
		compare("lastIncludedIndex", last.Index, ">", "commitIndex", n.Commit), h.noted(ignored))

	// Figure 13 writes every chunk at its offset, but our core accepts only the next one. It
	// records no note if it asks for another offset, but its reply names that offset.
	saved := h.noted(raft.NoteSnapshotProgress)
	var expected condition
	reply, ok := h.replyBody().(*raft.InstallSnapshotReply)
	if ok && !saved && reply.Next != s.Offset {
		expected = compare("offset", s.Offset, "=", "nextOffset", reply.Next)
	}
	h.require("Extension: can I save this chunk at its offset?", expected, !saved)

	installed := h.event(raft.NoteSnapshotInstalled)
	done := flag("done", s.Done)
	h.require("Is it the last chunk?", condition{done.Name + " " + done.Value, s.Done},
		installed == nil)

	term, held := n.Log.TermAt(last.Index)
	matches := compare(termAt(last.Index), term, "=", "lastIncludedTerm", last.Term)
	if !held {
		matches = compare("len(log)", n.Log.Last().Index, "≥", "lastIncludedIndex", last.Index)
	}
	keeps := h.noted(raft.NoteSnapshotInstalled, raft.WhySnapshotKeepsLog)
	check := h.ask("Do I have the snapshot’s last entry?", matches, keeps)
	check.Deciding = check.Result == Passed || check.Result == Failed
	if keeps {
		h.act("Keep the entries after it", condition{}, true)
		load := h.act("Extension: load the snapshot into the state machine", condition{}, true)
		if load.Result == Done {
			load.Remark = "Figure 13 replies without loading it."
		}
	} else {
		h.act("Discard the whole log", condition{}, true)
		h.act("Load the snapshot into the state machine", condition{}, true)
	}
	h.ended = true // the deciding check is marked
}

// installSnapshotReply lists the checks of Node.snapshotAnswered.
func (h *handling) installSnapshotReply(r *raft.InstallSnapshotReply) {
	h.figure = snapshotFigure
	h.leaderChecks()
	// In Figure 13, the reply has only a term.
	const text = "Extension: has the follower installed the snapshot?"
	sending := !h.valuesKnown || h.noted(raft.NoteProgress)
	for _, p := range h.receiver.Progress {
		sending = sending ||
			(p.Peer == h.message.From && p.State == raft.Snapshot && p.Index == r.Snapshot.Index)
	}
	if !sending {
		h.skip(text, condition{}, "Skipped: I am no longer sending this snapshot.")
		return
	}
	installed := flag("installed", r.Installed)
	h.require(text, condition{installed.Name + " " + installed.Value, r.Installed}, !r.Installed)
	h.advanceMatch("lastIncludedIndex", r.Snapshot.Index)
}
