package replica

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// Replica is one Raft server. After calling any method that takes the time, the caller carries out
// the effects that Next returns, and calls Advance at the time that Wake returns. A Replica is not
// safe for concurrent use.
type Replica struct {
	variant Variant
	me      int
	node    *raft.Node
	out     raft.Output
	now     raft.Time
	wake    raft.Time // of the core
	lastRef raft.Ref
	effects []any

	queue        []func()         // requests and replies that wait for their turn
	open         []openRequest    // requests that the core has seen and not yet answered
	reads        map[raft.Ref]any // the tokens of ReadIndex requests that are not yet answered
	candidateLog raft.Mark        // of the RequestVote that is being handled
	installing   bool             // a snapshot from the leader is being saved
	skipEntry    bool             // bugSkipsEntry: the next entry is not applied

	disk
}

// Call is the effect of sending a request. Its reply, if one arrives, is given to Replied.
type Call struct {
	To      int
	Request *RPC
	body    raft.Body // as the core formed it
}

// Response is the effect of answering the request that came with Token.
type Response struct {
	Token any
	Reply *RPC // nil if the core ignores the request, which only happens with a planted bug
}

// Apply is a committed entry that the caller must apply to its state machine.
type Apply struct {
	Index   int
	Command []byte // empty for a leader's no-op
}

// Install is the effect of loading a snapshot from the leader into the state machine.
type Install struct {
	Index, Term int
	Data        []byte
}

// Print is the effect of printing a line for debugging.
type Print string

// New returns server me of a cluster, restored from its last Save, which is the zero Save at the
// first start. The state machine must load the saved snapshot itself.
func New(v Variant, me, servers int, seed uint64, saved Save, now raft.Time) (*Replica, error) {
	if err := v.Validate(); err != nil {
		return nil, err
	}
	r := &Replica{variant: v.withDefaults(), me: me, reads: map[raft.Ref]any{}}
	r.restore(saved)
	r.rand = rng.New(seed).Split("save", uint64(me))
	image := r.state.Image
	image.Entries = slices.Clone(image.Entries)
	node, err := raft.New(r.config(servers, seed), image)
	if err != nil {
		return nil, err
	}
	r.node, r.skipEntry = node, v.Bug == bugSkipsEntry && image.Snapshot.Index > 0
	r.persist() // the boot number
	r.Advance(now)
	return r, nil
}

// Next removes and returns the oldest effect: a *Call, Response, Save, Apply, Install, Print or
// raft.Answer. It returns nil if there is none.
func (r *Replica) Next() any {
	if len(r.effects) == 0 {
		return nil
	}
	effect := r.effects[0]
	r.effects = r.effects[1:]
	return effect
}

func (r *Replica) emit(effect any) { r.effects = append(r.effects, effect) }

// Wake returns the time at which Advance must be called next.
func (r *Replica) Wake() raft.Time { return min(r.wake, r.diskWake()) }

// Advance completes the saves and fires the timers that are due.
func (r *Replica) Advance(now raft.Time) {
	r.now = now
	r.completeWrites()
	for r.closeRequests(); len(r.queue) > 0 && !r.blocked(); r.closeRequests() {
		handle := r.queue[0]
		r.queue = r.queue[1:]
		handle()
	}
	if r.wake <= now {
		r.step(raft.Wake())
	}
}

// blocked reports whether incoming RPCs must wait. The core would ignore them during the
// installation of a snapshot, but an RPC needs a reply.
func (r *Replica) blocked() bool { return r.installing || len(r.open) > 0 && !r.variant.Overlap }

// State returns what the lab's GetState does. It does not reveal a term that is not yet saved,
// unless the server acts as its leader.
func (r *Replica) State() (term int, leader bool) {
	if status := r.node.Status(); status.Role == raft.Leader {
		return int(status.Term), true
	}
	return int(r.state.Image.Term), false
}

// Leader returns the number of the server that leads the current term, or -1 if it is not known.
func (r *Replica) Leader() int { return int(r.node.Status().Leader) - 1 }

// Start does what the lab's Start does. The command must be JSON.
func (r *Replica) Start(now raft.Time, command []byte) (index, term int, leader bool) {
	if r.variant.Stage == ElectionsOnly {
		return -1, -1, true // as the course's skeleton does
	}
	if term, leader = r.State(); !leader {
		return -1, term, false
	}
	before := r.node.Status().Last.Index
	r.Propose(now, command)
	if last := r.node.Status().Last; last.Index > before {
		return int(last.Index), int(last.Term), true
	}
	return -1, term, false
}

// Propose asks for a command to be committed. A raft.Answer with the returned Ref follows.
func (r *Replica) Propose(now raft.Time, command []byte) raft.Ref {
	ref := r.newRef()
	r.now = now
	r.step(raft.Propose(ref, command))
	return ref
}

// Read asks for a linearizable read. A raft.Answer with the returned Ref follows, and if it is OK
// the state machine may be read at that moment.
func (r *Replica) Read(now raft.Time) raft.Ref {
	ref := r.newRef()
	r.now = now
	r.step(raft.Read(ref))
	return ref
}

func (r *Replica) newRef() raft.Ref {
	r.lastRef++
	return r.lastRef
}

// step gives the core a single input, so that it never merges the replies to several requests.
func (r *Replica) step(in raft.Input) {
	r.node.Step(r.now, []raft.Input{in}, &r.out)
	r.wake = r.out.Wake
	r.printNotes()
	if r.out.Save.ID != 0 {
		r.startWrite(r.out.Save)
	}
	for i := range r.out.Send {
		r.send(&r.out.Send[i])
	}
	for _, e := range r.out.Apply {
		if !r.skipEntry {
			r.emit(Apply{Index: int(e.Index), Command: e.Data})
		}
		r.skipEntry = false
	}
	for _, answer := range r.out.Answers {
		r.emit(answer)
	}
	var next []raft.Input
	if s := r.out.Install; s != nil {
		r.emit(Install{Index: int(s.Index), Term: int(s.Term), Data: r.snapshot})
		r.installing, r.skipEntry = false, r.variant.Bug == bugSkipsEntry
		next = append(next, raft.Installed(*s))
	}
	for _, ref := range r.out.Fetch {
		gone := ref.Snapshot != r.node.Status().Snapshot
		next = append(next, raft.Fetched(raft.Chunk{ChunkRef: ref, Data: r.snapshot, Gone: gone}))
	}
	for _, in := range next {
		r.step(in)
	}
}

// printNotes prints the decisions that a student would typically log.
func (r *Replica) printNotes() {
	for i := range r.out.Notes {
		switch note := &r.out.Notes[i]; note.Kind {
		case raft.NoteBecameCandidate:
			r.printf("candidate in term %d", note.Term)
		case raft.NoteBecameLeader:
			r.printf("leader of term %d", note.Term)
		case raft.NoteVoteGranted:
			if !note.Pre {
				r.printf("vote for %d in term %d", note.Peer-1, note.Term)
			}
		case raft.NoteTruncated:
			r.printf("deleting entries %d to %d", r.wireIndex(note.From), r.wireIndex(note.To))
		case raft.NoteSnapshotInstalled:
			r.printf("installing a snapshot up to %d", r.wireIndex(note.Index))
		}
	}
}

func (r *Replica) printf(format string, args ...any) {
	r.emit(Print(fmt.Sprintf("[%d] ", r.me) + fmt.Sprintf(format, args...)))
}
