package replica

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// Replica is one Raft server. After calling any method that takes the current time, the caller must
// execute the effects that Next returns, and call Advance at the time that Wake returns. A Replica
// is not safe for concurrent use.
type Replica struct {
	variant Variant
	me      int
	node    *raft.Node
	out     raft.Output
	now     raft.Time
	wake    raft.Time // next timer of raft.Node
	lastRef raft.Ref
	effects []any

	queue        []func()         // incoming requests and replies that are not handled yet
	open         []openRequest    // requests that raft.Node has received but not answered
	reads        map[raft.Ref]any // the tokens of ReadIndex requests that are not yet answered
	candidateLog raft.Mark        // last entry in the RequestVote that is being handled
	installing   bool             // a snapshot from the leader is being saved
	skipEntry    bool             // bugSkipsEntry: the next entry is not applied

	disk
	calls
}

// Call is an effect that asks the caller to send a request, and to pass its result to Replied.
type Call struct {
	To      int
	Request *RPC
	body    raft.Body // the original message body from raft.Node
}

// Response is an effect that asks the caller to answer the request identified by Token.
type Response struct {
	Token any
	Reply *RPC // nil if raft.Node ignored the request, which requires a planted bug
}

// Apply is a committed entry that the caller must apply to its state machine.
type Apply struct {
	Index   int
	Command []byte // empty for a leader's no-op
}

// Install is an effect that asks the caller to load the leader's snapshot into its state machine.
type Install struct {
	Index, Term int
	Data        []byte
}

// Print is an effect that asks the caller to print a line of debug output.
type Print string

// Node returns the wrapped core, which the caller must not modify.
func (r *Replica) Node() *raft.Node { return r.node }

// New returns the server with number me, restored from its last Save. Pass the zero Save for the
// first start. The caller must load the saved snapshot into its state machine.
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
	r.persist() // save the incremented boot number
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

// blocked reports whether incoming RPCs must be queued. They are queued while raft.Node installs a
// snapshot, because it would ignore them and every RPC needs a reply. Unless Variant.Overlap is
// set, they are also queued while an earlier request is unanswered.
func (r *Replica) blocked() bool { return r.installing || (len(r.open) > 0 && !r.variant.Overlap) }

// State implements the MIT lab's GetState. A leader returns its current term. Any other server
// returns the last term that it has persisted.
func (r *Replica) State() (term int, leader bool) {
	if status := r.node.Status(); status.Role == raft.Leader {
		return int(status.Term), true
	}
	return int(r.state.Image.Term), false
}

// Leader returns the number of the server that leads the current term, or -1 if it is not known.
func (r *Replica) Leader() int { return int(r.node.Status().Leader) - 1 }

// Start implements the MIT lab's Start. The command must be valid JSON.
func (r *Replica) Start(now raft.Time, command []byte) (index, term int, leader bool) {
	if r.variant.Stage == ElectionsOnly {
		return -1, -1, true // as the course's skeleton does
	}
	term, leader = r.State()
	if !leader {
		return -1, term, false
	}
	before := r.node.Status().Last.Index
	r.Propose(now, command)
	if last := r.node.Status().Last; last.Index > before {
		return int(last.Index), int(last.Term), true
	}
	return -1, term, false
}

// Propose proposes a command. The result is a later raft.Answer effect with the returned Ref.
func (r *Replica) Propose(now raft.Time, command []byte) raft.Ref {
	ref := r.newRef()
	r.now = now
	r.step(raft.Propose(ref, command))
	return ref
}

// Read requests a linearizable read. The result is a later raft.Answer effect with the returned
// Ref. If that answer is OK, the caller may read its state machine at that moment.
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

// step passes exactly one input to raft.Node, so that the node never merges replies to several
// requests.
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

	// A recursive call of r.step would reset r.out. So collect the new inputs in next, and pass
	// them to the node only after all of r.out has been handled.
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
