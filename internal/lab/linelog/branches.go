package linelog

import (
	"context"
	"errors"

	"github.com/raftarium/raftarium/raft/trace"
)

// Source is a trace.Source that knows the executed lines of its run.
type Source interface {
	Lines(context.Context, Query) (Answer, error)
}

// ErrNoBranch is returned for a query about a branch that is closed, or has never existed.
var ErrNoBranch = errors.New("the lab no longer has this run")

// Branches answers queries about a run and its forks. They are numbered from 0 in the order of
// their creation, which is also their order in the page. Like the sources, it must be used by one
// goroutine at a time.
type Branches struct {
	sources []Source // nil if the source is closed or has no lines
}

// Add adds a source as the next branch. Use the result in its place, so that forks are added too.
func (b *Branches) Add(src trace.Source) trace.Source {
	lines, _ := src.(Source)
	b.sources = append(b.sources, lines)
	return &branch{src, b, len(b.sources) - 1}
}

// Lines answers a query about a branch.
func (b *Branches) Lines(ctx context.Context, number int, q Query) (Answer, error) {
	if number < 0 || number >= len(b.sources) || b.sources[number] == nil {
		return Answer{}, ErrNoBranch
	}
	return b.sources[number].Lines(ctx, q)
}

type branch struct {
	trace.Source
	family *Branches
	number int
}

var _ trace.Forker = (*branch)(nil)

// Unwrap lets a framing.Session find the source's other interfaces.
func (b *branch) Unwrap() trace.Source { return b.Source }

// Fork implements trace.Forker.
func (b *branch) Fork(at trace.Position) (trace.Source, error) {
	forker, ok := b.Source.(trace.Forker)
	if !ok {
		return nil, errors.New("this run cannot be replayed, so it has no branches")
	}
	fork, err := forker.Fork(at)
	if err != nil {
		return nil, err
	}
	return b.family.Add(fork), nil
}

// Close implements trace.Source.
func (b *branch) Close() error {
	b.family.sources[b.number] = nil
	return b.Source.Close()
}
