package main

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/viz/player"
)

const (
	frame = 20 * raft.Millisecond // playback time per frame
	// maxStepTime is the longest playback time of one step. The page skips the middle of a longer
	// step.
	maxStepTime = 16 * raft.Second
	// stepTimeout is the playback time after which a step is considered endless.
	stepTimeout = 30 * 60 * raft.Second
)

// excerpt is how much of the start and the end of a step is played if it exceeds maxStepTime.
type excerpt struct{ head, tail raft.Time }

var (
	lessonExcerpt = excerpt{10 * raft.Second, 6 * raft.Second}
	// A step of an exhibit must finish within 20 seconds, including the time that a slow machine
	// needs to simulate the skipped part.
	exhibitExcerpt = excerpt{6 * raft.Second, 4 * raft.Second}
)

// playbackSeconds plays the steps of a link at the page's automatic speed and returns the total
// playback time. It sets Skip on the steps that are too long.
func playbackSeconds(uri string, steps []caption, keep excerpt) (seconds int, err error) {
	p, err := openAtFirstStep(uri, steps)
	if err != nil {
		return 0, err
	}
	total := raft.Time(0)
	for i, next := range steps[1:] {
		if err := p.PlayTo(raft.Time(next.At)); err != nil {
			return 0, err
		}
		seen, err := playUntilPaused(p)
		if err != nil {
			return 0, err
		}
		if len(seen) > int(maxStepTime/frame) {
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
	_, err = playUntilPaused(p)
	return p, err
}

// playUntilPaused ticks the player until it pauses, and returns its position after each frame.
func playUntilPaused(p *player.Player) (seen []raft.Time, err error) {
	for c := p.Clock(); c.Playing || c.Seeking; c = p.Clock() {
		if len(seen) > int(stepTimeout/frame) {
			return nil, fmt.Errorf("a step that begins at %v does not end", seen[0])
		}
		p.Tick(frame)
		seen = append(seen, p.At())
	}
	return seen, p.Err()
}
