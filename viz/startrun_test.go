package viz

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

func TestAnActionContinuesTheStartingRun(t *testing.T) {
	a := newAquarium(t, opening.Explore)
	a.must(at(trace.CommandKill, 1))
	a.stand(raft.Second)
	if a.alive(1) || len(a.branches()) != 0 {
		t.Fatalf("S1 is alive: %v, branches: %q; want neither", a.alive(1), a.branches())
	}

	b := newAquarium(t, a.must(input.Intent{Type: input.Share})["link"].(string))
	if b.stand(raft.Second); b.hash() != a.hash() {
		t.Errorf("the shared run has hash %s, want %s", b.hash(), a.hash())
	}
	a.must(input.Intent{Type: input.Undo})
	if a.stand(raft.Second); !a.alive(1) {
		t.Error("S1 is down after undo")
	}
}

func TestTheStartingWritesAreNotTheVisitors(t *testing.T) {
	a := newAquarium(t, opening.Explore)
	a.stand(500 * raft.Millisecond)
	a.must(propose("z", "1"))
	a.stand(raft.Second)
	b := newAquarium(t, a.must(input.Intent{Type: input.Share})["link"].(string))
	b.stand(raft.Second)
	for _, page := range []*aquarium{a, b} {
		view := &page.game.board.view
		if len(view.Requests) != 1 || view.Requests[0].Key != "z" {
			t.Errorf("got receipts %v, want only that of z", view.Requests)
		}
		for _, r := range view.Events.Rows {
			yours := strings.Contains(strings.ToLower(r.Text), "you")
			if yours != strings.Contains(r.Text, "z = 1") {
				t.Errorf("wrong attribution: %q", r.Text)
			}
		}
	}
}

func TestTheStoryFollowsThePlaybackPosition(t *testing.T) {
	a := newAquarium(t, opening.Explore)
	for i, in := range []input.Intent{at(trace.CommandKill, 1), at(trace.CommandSnapshot, 0),
		at(trace.CommandRestart, 1), propose("a", "1"), at(trace.CommandKill, 1),
		at(trace.CommandRestart, 1)} {
		a.stand(raft.Time(i+1) * raft.Second)
		a.must(in)
	}
	for millis, want := range map[raft.Time]string{
		384:  "The leader copies y = 7 to the others, and answers when 3",
		408:  "y = 7 is committed, but the confirmation has not arrived",
		1010: "S1 is down. The others notice the silence",
		1900: "S1 is down. The others have elected",
		2900: "Now restart S1",
		3001: "S1 is back, but the leader has discarded",
		3900: "S1 has installed the leader's snapshot",
		4900: "a = 1 is committed: a majority has saved it",
		5900: "S1 is down. The others are still a majority",
		6900: "S1 is back, and has caught up",
	} {
		a.stand(millis * raft.Millisecond)
		if got := a.game.board.view.Story.Text(); !strings.Contains(got, want) {
			t.Errorf("at %d ms the story is %q, want %q", millis, got, want)
		}
	}
}

func TestAnActionBeforeTheStartingWritesBranches(t *testing.T) {
	a := newAquarium(t, strings.Replace(opening.Explore, "at=500000", "at=300000", 1))
	a.stand(300 * raft.Millisecond)
	if a.must(at(trace.CommandKill, 1)); len(a.branches()) != 2 {
		t.Errorf("got branches %q, want two", a.branches())
	}
}

func TestAnActionBeforeTheFirstEventOfALinkBranches(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3")
	a.stand(raft.Second)
	b := newAquarium(t, a.must(input.Intent{Type: input.Share})["link"].(string))
	b.must(at(trace.CommandKill, 1))
	if b.stand(2 * raft.Second); b.alive(1) || len(b.branches()) != 2 {
		t.Errorf("S1 is alive: %v, branches: %q; want it down in a branch", b.alive(1), b.branches())
	}
}
