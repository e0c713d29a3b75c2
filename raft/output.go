package raft

// Output is what a step asks of its host. Its slices belong to the node until its next step; the
// entries and bodies in them may be kept, as they are never written again.
type Output struct {
	Notes   []Note       // why, in the order of the decisions
	Save    Write        // at most one a step; ID 0 means nothing to save
	Send    []Message    // each may leave at once, in order
	Apply   []Entry      // committed and saved here, in order, each once
	Answers []Answer     // exactly one for each proposal, read, transfer and change
	Install *SnapshotRef // give this saved snapshot to the state machine, then say Installed
	Fetch   []ChunkRef   // read these, then say Chunk
	Wake    Time         // the next moment at which time alone changes something
}

// Reset empties the output and keeps its memory, but nothing that was in it: an entry that is
// forgotten there would hold all bodies that lay beside it in the log.
func (o *Output) Reset() {
	for i := range o.Notes {
		o.Notes[i].reset()
	}
	clear(o.Send)
	o.Notes, o.Send, o.Answers, o.Fetch = o.Notes[:0], o.Send[:0], o.Answers[:0], o.Fetch[:0]
	o.Apply, o.Install, o.Wake = nil, nil, 0
	if o.Save.ID != 0 { // most steps save nothing, and it is the largest field
		o.Save = Write{}
	}
}

// Placed returns the index and term of the entry that a leader has made of a proposal in this step;
// ok is false if it has made none. The entry is not committed yet: another leader may drop it. What
// became of it is in the Answer with the same Ref.
func (o *Output) Placed(ref Ref) (index Index, term Term, ok bool) {
	for i := range o.Notes {
		if n := &o.Notes[i]; n.Kind == NoteCreated && n.Why == WhyProposed && n.Cause == ref {
			return n.From, n.Term, true
		}
	}
	return 0, 0, false
}

// Write is what must become durable, all of it or nothing, in the order of its fields. When it is,
// the host says Saved with its ID; writes become durable in the order of their IDs.
type Write struct {
	ID    WriteID
	Cause Ref

	// Term and Vote are always those of the node after the step, and HardState says whether they
	// changed with this write.
	Term      Term
	Vote      NodeID
	HardState bool
	Doubtful  bool // the node's log may have lost what it acknowledged; kept with term and vote
	Forgot    bool // its term and vote may be lost, too; then Doubtful is set as well
	// Commit is the commit index of an engine that relies on it after a restart, as etcd's does.
	// Ours does not and leaves it at 0. The simulator keeps it, package store does not.
	Commit Index

	TruncateFrom Index   // drop this index and all behind it; 0 for none
	Entries      []Entry // append these, after the truncation

	Chunk  *Chunk        // keep this piece of an incoming snapshot (Chunk.To is this node)
	Finish *FinishedSave // the incoming snapshot is complete

	// CompactTo drops the log up to and including this mark; index 0 for none. A snapshot at or
	// above it is durable already.
	CompactTo Mark
}

// FinishedSave makes an incoming snapshot the newest one of the store.
type FinishedSave struct {
	Snapshot SnapshotRef
	// KeepLog says that the log holds the snapshot's last entry, so that what follows it stays
	// (section 7). Without it the whole log goes and begins anew behind the snapshot.
	KeepLog bool
}

// Empty reports whether there is nothing to save.
func (w *Write) Empty() bool {
	return !w.HardState && w.TruncateFrom == 0 && len(w.Entries) == 0 && w.Chunk == nil &&
		w.Finish == nil && w.CompactTo.Index == 0
}

// Outcome is what became of a request.
type Outcome uint8

// The outcomes. Values are frozen.
const (
	OutcomeOK      Outcome = 1 // it is done: committed and applied at the node that answered
	OutcomeRefused Outcome = 2 // it was not taken and will never happen
	OutcomeUnknown Outcome = 3 // it may or may not happen
)

var outcomeNames = [...]string{"none", "ok", "refused", "unknown"}

// String gives ok, refused or unknown.
func (o Outcome) String() string { return outcomeNames[o&3] }

// Answer is the end of a proposal, read, transfer or change.
type Answer struct {
	Ref     Ref // of the input
	Outcome Outcome
	Why     Reason // unless OK
	Leader  NodeID // who leads, as far as this node knows; 0 for nobody
	Index   Index  // where the entry stands, or what a read may rely on; 0 when refused
	Term    Term
}

// Saved state: what a store gives back at a start.

// Image is what a node had saved, and all that New needs to go on from there.
type Image struct {
	Term    Term
	Vote    NodeID
	Base    Mark    // the prefix before the first entry of Entries
	Entries []Entry // without gaps from Base.Index+1
	// Digests are those of the log behind each of Entries. They are needed where bodies are away,
	// and may else be missing.
	Digests []Digest
	// Snapshot is the newest one, at or above Base; the zero ref for none. Save sets it for one
	// that came from a leader. For one of its own machine the host sets it when that is durable,
	// before it says Snapshotted: the core then drops the log that the snapshot stands for.
	Snapshot SnapshotRef
	// Doubtful says that the store cannot tell whether acknowledged entries are missing at the end.
	Doubtful bool
	// Forgot says that the node is doubtful and that the term and the vote that it had saved may be
	// gone as well: its disk was replaced by an empty one or an older copy. A store that keeps only
	// Doubtful returns it as both. AddDamage sets the two fields from what is found at a start.
	Forgot bool
	Commit Index // of Write.Commit
}

// Last gives the mark of the whole saved log.
func (im *Image) Last() Mark {
	m := im.Base
	for k := range im.Entries {
		m = im.After(m, k)
	}
	return m
}

// After gives the mark behind entry k of Entries, from the one before it.
func (im *Image) After(m Mark, k int) Mark {
	e := im.Entries[k]
	if im.Digests == nil {
		return m.After(e)
	}
	return Mark{Index: e.Index, Term: e.Term, Pos: e.Pos + uint64(e.Size()), Digest: im.Digests[k]}
}
