package statereader

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Config describes the run whose events an Overlay rewrites.
type Config struct {
	Fields  Fields
	Servers int
	HasLast bool // see NewTrial
	// Applies is set if the servers report the entries that they apply. Otherwise an entry is shown
	// as applied as soon as it is committed.
	Applies bool
	// Entry returns the entry to draw. value is the value that a client wrote in it, or 0.
	Entry func(index raft.Index, term raft.Term, value int64) raft.Entry
	// Emit receives the rewritten events.
	Emit func(*trace.Event)
}

// Overlay replaces the simulator's events about the state of servers. It keeps the state that the
// engine has inferred, and the state that its own events have shown. After each step of a server it
// emits the events that change the shown state into the real one, or into the inferred one for
// whatever it cannot read. The first kind is marked trace.Sampled, and the second trace.Inferred.
type Overlay struct {
	Config
	inferred, shown trace.State
	servers         []server // by ID, minus 1
	now             raft.Time
	lastID          uint64
	entries         map[mark]raft.Entry      // those that have been shown
	committed       map[raft.Index]raft.Mark // for the snapshots that end with these entries
}

// firstID is the number of the overlay's first event. The simulator numbers a server's events from
// 1, and messages are identified by those numbers, so they must not change.
const firstID = 1 << 40

type server struct {
	id      raft.NodeID
	process *process
	// marks describes the shown log. marks[0] is the last entry of the snapshot, or zero.
	marks []raft.Mark
	cause trace.EventID // the input of the current step
	// changed is set from a server's step until its effects have been shown.
	changed bool
	notes   []raft.Note // inferred notes that are passed on
	writes  raft.WriteID
	// answersAppend is set if the current step replies to an append.
	answersAppend bool
}

// NewOverlay returns an overlay for a run that has not started yet.
func NewOverlay(cfg Config) *Overlay {
	o := &Overlay{Config: cfg, lastID: firstID, entries: map[mark]raft.Entry{},
		committed: map[raft.Index]raft.Mark{}}
	for id := range cfg.Servers {
		o.servers = append(o.servers, server{id: raft.NodeID(id + 1), marks: []raft.Mark{{}}})
	}
	return o
}

// Executed takes the trace of a server's step, before the events of that step.
func (o *Overlay) Executed(id raft.NodeID, boot uint32, t *step.Trace) {
	s := &o.servers[id-1]
	o.processOf(s, boot).execute(t)
	s.changed = true
}

func (o *Overlay) processOf(s *server, boot uint32) *process {
	if s.process == nil || s.process.boot < boot {
		s.process = &process{fields: &o.Fields, servers: o.Servers, boot: boot,
			heldEntries: map[mark]bool{}}
	}
	return s.process
}

// Observe takes the simulator's next event.
func (o *Overlay) Observe(ev *trace.Event) {
	o.now = ev.At
	id := ev.ID.Node
	if crash, ok := ev.Body.(trace.Crashed); ok {
		id = crash.Node
	}
	if id < 1 || int(id) > len(o.servers) {
		o.Emit(ev)
		return
	}

	s := &o.servers[id-1]
	switch b := ev.Body.(type) {
	case trace.Decided, trace.Saved, trace.Applied:
		world.Apply(&o.inferred, nil, ev)
		if d, ok := b.(trace.Decided); ok &&
			(d.Note.Kind == raft.NoteVoteCounted || d.Note.Kind == raft.NoteProgress) {
			s.notes = append(s.notes, d.Note)
		}
		s.changed = true
		return
	case trace.Started:
		world.Apply(&o.inferred, nil, ev)
		o.start(s, *ev, b)
		return
	case trace.Crashed:
		o.show(s)
		world.Apply(&o.inferred, nil, ev)
		world.Apply(&o.shown, nil, ev)
	case trace.Delivered, trace.Requested:
		s.cause = ev.ID
	case trace.Sent:
		o.processOf(s, ev.ID.Boot).check(claimOf(&b.Message, o.HasLast))
		_, s.answersAppend = b.Message.Body.(*raft.AppendEntriesReply)
		s.changed = true
		o.show(s)
	case trace.Answered:
		o.show(s)
	}

	o.Emit(ev)
}

// EndStep must be called after the events of each step of the simulator, even if there were none.
func (o *Overlay) EndStep(now raft.Time) {
	o.now = now
	for i := range o.servers {
		o.show(&o.servers[i])
		o.servers[i].cause, o.servers[i].answersAppend = trace.EventID{}, false
	}
}

// start emits a server's start with the state that was shown before its crash. The events of its
// first step then show what it has failed to restore.
func (o *Overlay) start(s *server, ev trace.Event, b trace.Started) {
	if n := o.shown.Node(s.id); n != nil {
		b.Term, b.Vote, b.Snapshot = n.Term, n.Vote, n.Snapshot
		b.Base, b.Runs = n.Log.Base, slices.Clone(n.Log.Runs)
	}
	o.processOf(s, ev.ID.Boot)
	ev.Body, s.cause, s.notes = b, ev.ID, nil
	world.Apply(&o.shown, nil, &ev)
	o.Emit(&ev)
}

// emit adds an event of a server, and applies it to the shown state.
func (o *Overlay) emit(s *server, how trace.How, body trace.Body) {
	o.lastID++
	ev := trace.Event{ID: trace.EventID{Node: s.id, Boot: o.shown.Node(s.id).Boot, N: o.lastID},
		Cause: s.cause, At: o.now, How: how, Body: body}
	world.Apply(&o.shown, nil, &ev)
	o.Emit(&ev)
}

func (o *Overlay) note(s *server, how trace.How, n raft.Note) {
	o.emit(s, how, trace.Decided{Note: n})
}
