package viz

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

// storyReader plays the first screen's run, and records how long each story is shown.
type storyReader struct {
	*aquarium
	stories []shownStory
}

type shownStory struct {
	text string
	wall raft.Time
}

func readStories(t *testing.T, uri string, from raft.Time) *storyReader {
	r := &storyReader{aquarium: newAquarium(t, uri)}
	r.must(input.Intent{Type: input.Spotlight, Text: "you"})
	r.stand(from)
	r.must(input.Intent{Type: input.Play})
	return r
}

// watch plays for a span of wall time.
func (r *storyReader) watch(wall raft.Time) {
	for end := r.now + wall; r.now < end; {
		before := r.now
		r.frame()
		story := &r.game.board.view.Story
		text := story.Text()
		if text != "" && !story.Example && !story.FactsHold(r.game.view.Assessment) {
			r.t.Fatalf("%q is not true at %d µs", text, r.at())
		}
		if n := len(r.stories); n == 0 || r.stories[n-1].text != text {
			r.stories = append(r.stories, shownStory{text: text})
		}
		r.stories[len(r.stories)-1].wall += r.now - before
	}
}

// expect checks that a text was shown without interruption for a span of wall time.
func (r *storyReader) expect(pattern string, wall raft.Time) {
	r.t.Helper()
	var shown raft.Time
	for _, s := range r.stories {
		if !regexp.MustCompile(pattern).MatchString(s.text) {
			shown = 0
		} else if shown += s.wall; shown >= wall {
			return
		}
	}
	r.t.Errorf("%q was not shown for %d µs; the stories were %+v", pattern, wall, r.stories)
}

func TestAVisitorWhoCutsWritesAndHealsCanReadEachReason(t *testing.T) {
	cut := at(trace.CommandPartition, 0)
	cut.Command.Groups = [][]raft.NodeID{{1, 2}, {3, 4, 5}}
	for _, wait := range []raft.Time{0, 5, 10, 15, 20} { // in seconds, from the cut to the write
		t.Run(strconv.Itoa(int(wait)), func(t *testing.T) {
			r := readStories(t, opening.Explore, (500+7*wait)*raft.Millisecond)
			r.must(cut)
			r.watch(wait * raft.Second)
			r.must(propose("a", "1"))
			r.watch(25 * raft.Second)
			a := r.game.view.Assessment
			for a.Leader == nil || a.Server(1).Term <= a.Leader.Term || len(a.Requests) == 0 ||
				!a.Requests[0].Succeeded {
				if r.watch(raft.Second); r.now > 300*raft.Second {
					t.Fatalf("the smaller side does not overtake the leader: %+v", r.stories)
				}
			}
			r.watch(10 * raft.Second)
			r.expect(`a = 1 is committed: a majority`, storyTime)
			r.expect(`S1 stepped down: it no longer heard from a majority`, storyTime)
			r.expect(`each attempt raises its term`, storyTime)
			if last := r.stories[len(r.stories)-1]; !strings.Contains(last.text, "attempt") {
				t.Errorf("while the terms rise, the story is %q", last.text)
			}
			r.must(at(trace.CommandHealAll, 0))
			r.watch(30 * raft.Second)
			r.expect(`S[12] campaigned and reached a higher term. That made S[345] step down`,
				10*raft.Second)
		})
	}
}

// opened is the link of the first screen, whose leader is copying y = 7.
var opened = strings.Replace(opening.Explore, "at=500000", "at=384000", 1)

func TestTheOpeningWriteAndTheVisitorsOwnCanBeRead(t *testing.T) {
	r := readStories(t, opened, 384*raft.Millisecond)
	held := false
	for end := r.now + 8*raft.Second; r.now < end; {
		before := r.at()
		r.watch(1)
		held = held || r.at() == before && r.game.state().Node(1).Commit == 3
	}
	if !held {
		t.Error("playback does not hold when y = 7 is committed")
	}
	r.must(propose("a", "1"))
	r.watch(15 * raft.Second)
	r.expect("a = 1 is on its way", 1500*raft.Millisecond)
	for _, write := range []string{"y = 7", "a = 1"} {
		r.expect("The leader copies "+write, 3500*raft.Millisecond)
		r.expect(write+" is committed, but", 2*raft.Second)
	}
}

func TestOnlyTheFirstScreenSlowsDownForAWrite(t *testing.T) {
	r := readStories(t, opening.Explore, 500*raft.Millisecond)
	r.must(input.Intent{Type: input.Spotlight})
	r.must(propose("a", "1"))
	r.watch(6 * raft.Second)
	r.expect("a = 1 is committed: a majority", raft.Second)
}

func TestARunOpensWithASettledPicture(t *testing.T) {
	a := newAquarium(t, opened)
	a.game.Intend(input.Intent{Type: input.Spotlight, Text: "you"})
	for a.at() < 384*raft.Millisecond {
		a.frame()
	}
	if a.game.picture.Animating() {
		t.Error("the events before the opening moment are still being animated")
	}
	if speed := a.game.player.Clock().Speed; speed > 1.0/200 {
		t.Errorf("the first frame would play at a speed of %g", speed)
	}
}
