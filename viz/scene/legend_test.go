//go:build !js

package scene_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/scenario"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

const emptyEntry = "a new leader’s empty entry"

func TestAMarkIsNamedWhenItFirstAppearsAndWhilePaused(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRing)
	p.step()
	p.expect("not " + emptyEntry)
	p.finish().expect(emptyEntry, "committed")
	for range theme.LegendTime/raft.Second + 3 {
		p.view.Wall += raft.Second
		p.draw()
	}
	p.expect("not " + emptyEntry)
	p.view.Playing = false
	p.expect(emptyEntry, "not snapshot")
}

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
		if pre && !p.says("pre-vote") || p.says("votes or saved copies") == pre || p.says("request for a vote") == pre {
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
