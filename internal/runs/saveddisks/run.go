package saveddisks

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Files are the two files, 0 and 1, that hold the disks of one cluster.
type Files interface {
	// Read gives all that a file holds.
	Read(file int) []byte
	// Write writes at a place of a file. The error is a sentence for people, and nothing is written
	// any more.
	Write(file, at int, b []byte) error
	// Empty takes all that a file holds away.
	Empty(file int)
}

// Run is a simulated run whose disks are kept. With its branches it has one place to keep them: who
// runs on has it.
type Run struct {
	*branch.Run
	store *store
	// first has the newest entries on the initial disks. It is nil after Next has sent it.
	first *trace.Event
}

var (
	_ trace.Source = (*Run)(nil)
	_ trace.Forker = (*Run)(nil)
	_ trace.Sharer = (*Run)(nil)
	_ trace.Placed = (*Run)(nil)
)

// Open opens the run of an address with the disks that are kept for it, or empty ones. find gives
// the files for a cluster's name. tell is told, in sentences, what is not kept or was lost.
func Open(address string, find func(name string) Files, tell func(string)) (*Run, error) {
	s := &store{tell: tell}
	var stored []raft.Entry
	r, err := branch.Revive(address, func(cfg *sim.Config) ([]sim.Disk, error) {
		s.files = find(fmt.Sprintf("%d-%d-%s-%s", cfg.Nodes, cfg.Seed, cfg.Machine, cfg.Scenario))
		disks, err := s.open()
		stored = newestEntries(disks)
		return disks, err
	})
	if err != nil {
		return nil, err
	}

	run := &Run{Run: r, store: s}
	if len(stored) > 0 {
		run.first = new(FirstEvent(stored))
	}
	return run, nil
}

// Header implements trace.Source.
func (r *Run) Header() trace.Header {
	h := r.Run.Header()
	h.Origin = "disks"
	return h
}

// Next implements trace.Source. What is durable by the last event is kept when it returns.
func (r *Run) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	if r.first != nil {
		dst = append(dst, *r.first)
		r.first = nil
	}

	before := len(dst)
	got, reached, err := r.Run.Next(until, dst)
	if len(got) > before {
		r.store.save(r, r.Disks())
	}
	return got, reached, err
}

// Fork implements trace.Forker.
func (r *Run) Fork(at trace.Position) (trace.Source, error) {
	b, err := r.Run.Fork(at)
	if err != nil {
		return nil, err
	}
	return &Run{Run: b.(*branch.Run), store: r.store}, nil
}

// Link implements trace.Sharer: it refuses.
func (r *Run) Link(trace.Position) (string, error) {
	return "", fmt.Errorf("this run goes on with disks that only this browser has, so a link " +
		"would lead others to another run: save it as a file, or choose the file store")
}
