package scenario

// This file derives from a run's events what each log and each state machine contains.

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// logPrefix is a log up to and including an entry. The empty log is nil.
type logPrefix struct {
	entry    raft.Entry
	write    write // zero unless the entry is a write
	previous *logPrefix
}

type write struct{ key, value string }

// replica mirrors the state machine of a server.
type replica struct {
	kv      *machine.KV // nil if the contents are not known
	applied *logPrefix

	// restored is the state in the snapshot that the server last started from or installed, and
	// restoredAt is that snapshot's log. They outlive a restart, so that the next one need not
	// apply the whole log again. restored is nil if there is no such state.
	restored   *machine.KV
	restoredAt *logPrefix
}

// restore sets the state to that of a snapshot of the given log.
func (r *replica) restore(snapshot *logPrefix) {
	var entries []raft.Entry
	p := snapshot
	for ; p != nil && p != r.restoredAt; p = p.previous {
		entries = append(entries, p.entry)
	}

	kv := machine.NewKV()
	if p != nil {
		kv = r.restored.Clone().(*machine.KV)
	}
	for _, e := range slices.Backward(entries) {
		kv.Apply(e)
	}
	r.restored, r.restoredAt = kv, snapshot
	r.kv, r.applied = kv.Clone().(*machine.KV), snapshot
}

// writeLog records the contents of logs and state machines, and the outcomes of requests. It is nil
// unless a condition needs it.
type writeLog struct {
	// prefixes is keyed by digest, and not by index and term. A digest also identifies the entries
	// in a snapshot, and distinguishes those that two leaders of one term created under a bug.
	prefixes map[raft.Digest]*logPrefix
	replicas []replica // by server
	// diverged is set once a server has applied entries of two conflicting logs. After that, a
	// snapshot may contain something other than the log that its digest identifies.
	diverged bool
	receipts receipts.Log
	events   uint64 // the number of events observed
}

func (s *Scenario) newWriteLog() *writeLog {
	if !s.checksWrites {
		return nil
	}
	return &writeLog{prefixes: map[raft.Digest]*logPrefix{}}
}

// apply folds an event into a state, and records it unless w is nil.
func (w *writeLog) apply(s *trace.State, ev *trace.Event) {
	if n := s.Node(ev.ID.Node); w != nil && n != nil {
		if b, ok := ev.Body.(trace.Decided); ok && b.Note.Kind == raft.NoteCreated {
			w.extend(n.Log.Last(), b.Note.Entries)
		}
	}
	world.Apply(s, nil, ev)
	w.observe(ev, s)
}

// extend records the entries that a leader has appended to a log that ended at last.
func (w *writeLog) extend(last raft.Mark, entries []raft.Entry) {
	previous, known := w.prefix(last)
	digest := last.Digest
	for i := 0; known && i < len(entries); i++ {
		e := entries[i]
		digest = digest.Append(e.Term, e.Kind, e.Data)
		if w.prefixes[digest] == nil {
			p := &logPrefix{entry: e, previous: previous}
			if c, err := machine.DecodeCommand(e.Data); err == nil && e.Kind == raft.EntryCommand {
				p.write = write{c.Key, c.Value}
			}
			w.prefixes[digest] = p
		}
		previous = w.prefixes[digest]
	}
}

// prefix returns the log that ends at a mark.
func (w *writeLog) prefix(last raft.Mark) (p *logPrefix, known bool) {
	if last.Index == 0 {
		return nil, true
	}
	p = w.prefixes[last.Digest]
	return p, p != nil && p.entry.Index == last.Index
}

// observe records an event. after is the state after the event.
func (w *writeLog) observe(ev *trace.Event, after *trace.State) {
	if w == nil {
		return
	}

	w.receipts.Observe(w.events, ev, after)
	w.events++

	n := after.Node(ev.ID.Node)
	if n == nil {
		return
	}
	switch b := ev.Body.(type) {
	case trace.Started, trace.Loaded:
		r := w.replica(n.ID)
		if p, known := w.prefix(n.Snapshot.Mark); known && (p == nil || !w.diverged) {
			r.restore(p)
		} else {
			*r = replica{}
		}
	case trace.Applied:
		p, known := w.prefix(n.Log.Last())
		for known && p != nil && p.entry.Index > b.To {
			p = p.previous
		}
		if r := w.replica(n.ID); !known || p == nil || p.entry.Index != b.To {
			r.kv, w.diverged = nil, true
		} else if r.kv != nil {
			w.advance(r, p, b.From)
		}
	}
}

// advance applies the entries of a log to a replica, starting at an index.
func (w *writeLog) advance(r *replica, log *logPrefix, from raft.Index) {
	var entries []raft.Entry
	p := log
	for ; p != nil && p.entry.Index >= from; p = p.previous {
		entries = append(entries, p.entry)
	}
	for _, e := range slices.Backward(entries) {
		r.kv.Apply(e)
	}
	w.diverged, r.applied = w.diverged || p != r.applied, log
}

func (w *writeLog) replica(id raft.NodeID) *replica {
	for len(w.replicas) <= int(id) {
		w.replicas = append(w.replicas, replica{})
	}
	return &w.replicas[id]
}

func (w *writeLog) clone() *writeLog {
	if w == nil {
		return nil
	}
	c := *w
	c.prefixes, c.replicas = maps.Clone(w.prefixes), slices.Clone(w.replicas)
	c.receipts = w.receipts.Branch(w.events)
	for i, r := range c.replicas {
		if r.kv != nil {
			c.replicas[i].kv = r.kv.Clone().(*machine.KV)
		}
		if r.restored != nil {
			c.replicas[i].restored = r.restored.Clone().(*machine.KV)
		}
	}
	return &c
}
