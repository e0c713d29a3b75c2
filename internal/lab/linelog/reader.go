package linelog

import (
	"context"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Reader answers queries about a run, including the part that its Log has evicted. It is not safe
// for concurrent use, and must not be used while the run advances.
type Reader struct {
	Log *Log
	// Replay runs the same run again from its start, and records it in a new log. It stops when
	// done returns true for the replay's current time, or when it has caught up with the run.
	Replay func(into *Log, done func(now raft.Time) bool) error

	earlier    *Log      // the result of the last replay, or nil
	earlierEnd raft.Time // earlier has all executions and events before this time
}

// Answer answers a query. The error is that of a failed or cancelled replay.
func (r *Reader) Answer(ctx context.Context, q Query) (a Answer, err error) {
	var p Position
	err = r.search(ctx, q.At, func(l *Log) (ok bool) {
		p, ok = l.find(&q)
		// The line after the end of a replay may exist in the run.
		return ok && (l == r.Log || q.Find != Next || p.Server != 0)
	})
	if err != nil || p.Server == 0 {
		return Answer{}, err
	}
	if p.Server == q.Server && p.Execution == q.Known {
		return Answer{Position: &p}, nil
	}
	err = r.search(ctx, p.At, func(l *Log) bool {
		s := l.server(p.Server)
		i, ok := s.index(p.Execution)
		if ok && p.Index >= 0 && p.Index < len(s.records[i].Lines) {
			a = Answer{&p, s.execution(i)}
		}
		return ok || (l == r.Log && i >= 0)
	})
	return a, err
}

// search calls try with the run's log, and then with logs of the part around the given time, until
// it returns true. It replays the run at most once.
func (r *Reader) search(ctx context.Context, at raft.Time, try func(*Log) bool) error {
	if try(r.Log) || (r.earlier != nil && at < r.earlierEnd && try(r.earlier)) {
		return nil
	}
	if err := r.replayAround(ctx, at); err != nil {
		return err
	}
	try(r.earlier)
	return nil
}

// replayAround replays the run until half of some server's budget holds executions after the given
// time. The user can then step in both directions without another replay.
func (r *Reader) replayAround(ctx context.Context, at raft.Time) error {
	r.earlier = nil
	l := New(len(r.Log.servers), r.Log.budget*len(r.Log.servers))
	limits := slices.Repeat([]int{l.budget / 2}, len(l.servers))
	err := r.Replay(l, func(now raft.Time) bool {
		r.earlierEnd = now
		full := false
		for i := range l.servers {
			s := &l.servers[i]
			if n := len(s.records); n > 0 && s.records[n-1].At <= at {
				limits[i] = s.total + l.budget/2
			}
			full = full || (now > at && s.total > limits[i])
		}
		return full || ctx.Err() != nil
	})
	if err == nil {
		err = ctx.Err()
	}
	if err == nil {
		r.earlier = l
	}
	return err
}
