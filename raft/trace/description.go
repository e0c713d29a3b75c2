package trace

import "github.com/raftarium/raftarium/raft"

// EntryDescription is the kind of an annotation among the entries of a raft.NoteCreated note or of
// KeyFrame.Bodies. It never occurs in a log. Its Data is text that describes the command with the
// same index and term. It follows that command in a note, and precedes it in a key frame, so that
// readers that do not know this kind still store the command first.
const EntryDescription raft.EntryKind = 127

// OpPropose is the Op of a request with a command for a custom state machine. The request's Value
// is the description of the command, if one is known.
const OpPropose = "propose"

// Description returns the text that describes a command of a custom state machine, or nil. The
// caller must not modify it.
func (b *Bodies) Description(i raft.Index, t raft.Term) []byte {
	e, _ := b.queue.find(bodyKey{index: i, term: t, description: true})
	return e.Data
}
