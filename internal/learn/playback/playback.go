// Package playback plays a link in the page's player without a browser. The build uses it to check
// captions, to measure steps and to draw still pictures.
package playback

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

const (
	// Frame is the playback time of one frame.
	Frame = 20 * raft.Millisecond
	// MaxStepTime is the longest playback time that one step should have.
	MaxStepTime = 16 * raft.Second
	// stepTimeout is the playback time after which a step is considered endless.
	stepTimeout = 30 * 60 * raft.Second
)

// MessageClasses lists the messages that are hidden while playback is paused at a caption. They
// would stand still in flight, and cover what the caption describes.
var MessageClasses = []string{"client", "heartbeat", "append", "appendReply", "vote", "voteReply",
	"preVote", "preVoteReply", "read", "readReply"}

// Open opens a link as the page does, and pauses at its first caption.
func Open(uri string, captions ...raft.Time) (*player.Player, error) {
	run, err := branch.OpenIn(uri, mutant.Break)
	if err != nil {
		return nil, err
	}
	p := player.New(run, player.NewDesk(0))
	p.SetCaptions(captions)
	p.Hold()
	p.Tick(0)
	if err := p.SeekTime(captions[0]); err != nil {
		return nil, err
	}
	_, err = UntilPaused(p)
	return p, err
}

// UntilPaused ticks the player until it pauses, and returns its position after each frame.
func UntilPaused(p *player.Player) (seen []raft.Time, err error) {
	for c := p.Clock(); c.Playing || c.Seeking; c = p.Clock() {
		if len(seen) > int(stepTimeout/Frame) {
			return nil, fmt.Errorf("a step that begins at %v does not end", seen[0])
		}
		p.Tick(Frame)
		seen = append(seen, p.At())
	}
	return seen, p.Err()
}

// Events returns all events up to the player's position.
func Events(p *player.Player) ([]trace.Event, error) {
	events := make([]trace.Event, p.Ordinal())
	for k := range events {
		var ok bool
		if events[k], ok = p.Event(uint64(k)); !ok {
			return nil, fmt.Errorf("the player has discarded event %d; shorten the run", k)
		}
	}
	return events, nil
}

// Verify checks conditions of the scenario language at the player's position. Those about events
// count only the events after the time since.
func Verify(p *player.Player, since raft.Time, claims []string) error {
	events, err := Events(p)
	if err != nil {
		return err
	}
	for _, claim := range claims {
		err = errors.Join(err, scenario.Verify(claim, p.Header(), events, since))
	}
	return err
}

// StillView completes v with what the stage knows at the player's position, for still.Paper.
// It leaves out the receipts of membership changes and transfers, because the picture's caption
// explains those and the servers need the room.
func StillView(p *player.Player, v still.View) still.View {
	in := p.Input(nil)
	in.Receipts = slices.DeleteFunc(in.Receipts,
		func(r receipts.Receipt) bool { return r.IsAdmin() })
	v.Header = p.Header()
	v.Bodies = p.Bodies()
	v.Receipts = in.Receipts
	v.Assessment = new(assessment.Assessor).Assess(in)
	v.Past = &scene.Past{}
	v.Past.Follow(p.Line(), p.Ordinal())
	return v
}
