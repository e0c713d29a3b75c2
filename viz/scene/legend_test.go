//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

const emptyEntry = "empty entry"

func TestAMarkIsNamedUnderThePointerAndOnFocus(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "entry", layout).finish()
		p.view.Hidden = scene.HideLabels // no legend
		p.view.Pointer.X, p.view.Pointer.Y = scene.SlotAt(p.draw(), 2, 2)
		p.expect("entry 2 · term 1 · x = 5", "committed", "not "+emptyEntry)
		p.view.Pointer, p.view.Focus = scene.Point{}, scene.Target{Kind: scene.TargetNode, Node: 2}
		p.expect("committed", emptyEntry, "election timer", "not leader")
	})
}

func TestALiveServerShowsItsProcess(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRing).finish()
	p.view.Hidden = scene.HideValues | scene.HideLabels
	n := p.state.Node(1)
	n.Store, n.Facts = "file", []trace.Fact{{Name: "Process", Value: "4821"}, {Name: "Address", Value: "[::1]:7001"}}
	for _, size := range [][2]float32{{1000, 577}, {360, 360}, {504, 350}} {
		for _, p.view.Layout = range []scene.Layout{scene.LayoutAuto, scene.LayoutRows} {
			p.view.Width, p.view.Height = size[0], size[1]
			if !strings.Contains(scene.Dump(p.draw()), "pid 4821 · port 7001") {
				t.Errorf("%v on %v has no process and port", p.view.Layout, size)
			}
		}
	}
	n.Alive = false
	p.expect("port 7001 · file store")
}

func TestAPreVoteDoesNotHaveTheMarkOfAVote(t *testing.T) {
	s, err := scenario.Parse("test", "title Test\nnodes 5\npreVote on\nrun 400ms\n")
	if err != nil {
		t.Fatal(err)
	}
	p := play(t, s, scene.LayoutRing)
	p.view.Width, p.view.Speed = 1400, 1
	for _, pre := range []bool{true, false} {
		p.until("a request is in flight", func() bool {
			return flight(p, func(_ *trace.Flight, r *raft.RequestVote) bool { return r.Pre == pre }) != nil
		})
		p.view.Now += 2 * raft.Millisecond
		p.draw()
		if pre && !p.says("pre-vote") || p.says("votes or saved copies") == pre || p.says("vote request") == pre {
			t.Errorf("with pre-vote %t, the picture is\n%s", pre, scene.Dump(&p.picture))
		}
	}
}

func TestOnlyAMemberHasTheMarkOfALearner(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\nchange remove S1\nrun 200ms", scene.LayoutRing).finish()
	p.view.Playing = false
	if role := p.state.Node(1).Role; role != raft.Learner {
		t.Fatalf("the removed server is a %v", role)
	}
	p.expect("Not a member", "not learner")
	p = script(t, 3, "campaign S1\nrun 100ms\nchange learn S3\nrun 200ms", scene.LayoutRing).finish()
	p.view.Playing = false
	p.expect("Learner", "learner")
}

func TestTheVisitorsMembershipChangeHasAReceipt(t *testing.T) {
	p := pausedAfter(t, firstWrite+"kill S2\nkill S3\nchange remove S3\nrun 50ms")
	p.view.Width = 1400
	p.expect("remove S3", "not a client’s request")
}

func TestOnlyTheFirstEmptyEntryOfATermIsCalledANewLeaders(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\npropose x=1 at S1\nrun 100ms\npropose y=1 at S1\nrun 100ms\n",
		scene.LayoutRows).finish()
	p.view.Playing = false
	p.expect(emptyEntry)
	p.view.Bodies = &trace.Bodies{}
	for index := range raft.Index(3) {
		p.view.Bodies.Put(raft.Entry{Index: index + 1, Term: 1, Kind: raft.EntryNoop})
	}
	if p.expect("entry without a write"); p.says(emptyEntry) {
		t.Errorf("three empty entries of one term are called %q", emptyEntry)
	}
}

func TestTheLegendNeverChanges(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, writeAndElection)
	var first []scene.Shape
	for i := 0; p.step(); i++ {
		p.view.Wall, p.view.Playing = p.view.Wall+raft.Second, i%7 > 0
		legend := find(p.draw(), func(s *scene.Shape) bool {
			return s.Kind == scene.Text && s.Y > p.view.Height-20
		})
		if len(p.state.Nodes) < 5 {
			continue
		} else if first == nil {
			first = legend
		}
		if len(legend) < 10 || !slices.Equal(legend, first) {
			t.Fatalf("at %v, the legend is\n%v\nbut it was\n%v", p.view.Now, legend, first)
		}
	}
}

func TestTheLegendLeadsToTheKey(t *testing.T) {
	for button, size := range map[string][2]float32{"full legend": {1000, 479}, "legend": {390, 332}} {
		p := fiveServers(t, scene.LayoutAuto, writeAndElection).finish()
		p.view.Width, p.view.Height, p.view.Wall = size[0], size[1], 1
		p.expect(button, "not your write")
		at := saying(p.draw(), button)[0]
		p.view.Pointer = scene.Point{X: at.X, Y: at.Y}
		p.expect("your write", "vote request", "one colour per term")
	}
}

func TestAStepOfTheCourseNamesItsOwnMarksAndKeepsThemWhileItPlays(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, writeAndElection)
	p.view.Hidden, p.view.Wall, p.view.Playing = scene.HideCaptions, 1, false
	p.until("an entry is committed", func() bool { return p.view.Now > 200*raft.Millisecond })
	p.expect(emptyEntry, "committed", "saved", "not pre-vote")
	p.view.Playing = true
	p.finish().expect(emptyEntry, "not one colour per term")
	p.view.Playing = false
	p.expect("one colour per term")
}

func TestTheLegendHasPreVoteUnlessItIsOff(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, elected).finish()
	p.view.Wall = 1
	p.expect("vote request", "not pre-vote")
	p.header.Settings = trace.Settings{} // as on a live cluster
	p.expect("pre-vote")

	p = pausedAfter(t, "preVote on\n"+firstWrite) // three servers are drawn larger
	p.view.Wall, p.view.Height = 1, 690
	p.expect("pre-vote", "vote request", "vote")
}
