package main

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/viz/player"
)

const (
	frame = 20 * raft.Millisecond // of watching
	// stepMost is how long people watch one step. A longer step has a part in the middle that the
	// page passes over.
	stepMost = 16 * raft.Second
	// waitMost is how long a step may take at all.
	waitMost = 30 * 60 * raft.Second
)

// kept is what people see of a step that is longer than stepMost: its beginning and its end.
type kept struct{ head, tail raft.Time }

var (
	ofLessons = kept{10 * raft.Second, 6 * raft.Second}
	// A run of the museum lasts at most 20 seconds, even if a slow machine needs some of them to
	// simulate the part that is passed over.
	ofExhibits = kept{6 * raft.Second, 4 * raft.Second}
)

// watched plays the steps of a link as the page does, at the speed that goes by what happens. It
// returns how many seconds people watch, and marks what the page passes over.
func watched(uri string, steps []caption, keep kept) (seconds int, err error) {
	p, err := openAtFirstStep(uri, steps)
	if err != nil {
		return 0, err
	}
	total := raft.Time(0)
	for i, next := range steps[1:] {
		if err := p.PlayTo(raft.Time(next.At)); err != nil {
			return 0, err
		}
		seen, err := arrive(p)
		if err != nil {
			return 0, err
		}
		if len(seen) > int(stepMost/frame) {
			head, tail := int(keep.head/frame), int(keep.tail/frame)
			steps[i].Skip = []int64{int64(seen[head-1]), int64(seen[len(seen)-tail])}
			seen = seen[:head+tail]
		}
		total += raft.Time(len(seen)) * frame
	}
	return int((total + raft.Second - 1) / raft.Second), nil
}

// openAtFirstStep opens a lesson's link like the page does, and pauses at its first caption.
func openAtFirstStep(uri string, steps []caption) (*player.Player, error) {
	run, err := branch.OpenIn(uri, mutant.Break)
	if err != nil {
		return nil, err
	}
	times := make([]raft.Time, len(steps))
	for i := range steps {
		times[i] = raft.Time(steps[i].At)
	}
	p := player.New(run, player.NewDesk(0))
	p.SetCaptions(times)
	p.Hold()
	p.Tick(0)
	if err := p.SeekTime(times[0]); err != nil {
		return nil, err
	}
	_, err = arrive(p)
	return p, err
}

// arrive lets a player go on until it holds, and returns where it stood in each frame.
func arrive(p *player.Player) (seen []raft.Time, err error) {
	for c := p.Clock(); c.Playing || c.Seeking; c = p.Clock() {
		if len(seen) > int(waitMost/frame) {
			return nil, fmt.Errorf("a step that begins at %v does not end", seen[0])
		}
		p.Tick(frame)
		seen = append(seen, p.At())
	}
	return seen, p.Err()
}
