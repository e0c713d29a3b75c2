package main

// This file applies what exhibits state about their pictures.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/museum/bugstories"
)

// optionalElements are hidden in an exhibit unless its story shows them. The runs were found by
// random search, and contain much that has nothing to do with their bug.
var optionalElements = []string{"sides", "client", "you", "values", "logs", "append", "appendReply",
	"heartbeat", "vote", "voteReply", "preVote", "preVoteReply", "timers"}

// display sets what an exhibit hides, and what each of its two steps highlights.
func (x *exhibit) display(d bugstories.Display) error {
	x.Layout, x.Promise, x.Hidden = d.Layout, d.Promise, slices.Clone(optionalElements)
	for _, name := range d.Shown {
		i := slices.Index(x.Hidden, name)
		if i < 0 {
			return fmt.Errorf("cannot show %q: choose from %q", name, x.Hidden)
		}
		x.Hidden = slices.Delete(x.Hidden, i, i+1)
	}
	first, last := &x.Steps[0], &x.Steps[1]
	first.Named, first.Playing, last.Named = d.Before, d.During, d.After
	// The votes and refusals of earlier elections are not part of the story.
	first.Hidden, last.Hidden = slices.Concat(playback.MessageClasses, []string{"votes"}),
		playback.MessageClasses
	return nil
}
