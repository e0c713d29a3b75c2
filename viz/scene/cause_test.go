//go:build !js

package scene_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// timerOf returns the arc of a server's election timer.
func timerOf(p *playback, id raft.NodeID) scene.Shape {
	x, y := scene.BadgeAt(p.draw(), id)
	arcs := find(&p.picture, func(s *scene.Shape) bool {
		return s.Kind == scene.Arc && s.X == x && s.Y == y && s.A0 == 0
	})
	return arcs[len(arcs)-1]
}

func TestAHeartbeatRefillsATimerThatRunsDownWithoutIt(t *testing.T) {
	p := lesson(t, "leader-killed", scene.LayoutRing).slowly()
	p.untilFlying(trace.ClassHeartbeat)
	heartbeat := p.state.Flights[len(p.state.Flights)-1].Message
	n := p.state.Node(heartbeat.To)
	set := n.DeadlineFrom
	p.until("it arrives", func() bool { return n.DeadlineFrom > set })
	before := timerOf(p, n.ID)
	p.view.Now += 5 * raft.Millisecond
	if after := timerOf(p, n.ID); after.A1 <= before.A1 || after.A1 < 0.95*2*math.Pi {
		t.Errorf("the timer goes from %v to %v", before.A1, after.A1)
	}
	p.view.Now = n.Deadline - 10*raft.Millisecond
	if late := timerOf(p, n.ID); late.Color != p.view.Theme.Solid[n.Term-1] || late.A1 > 1 {
		t.Errorf("10 ms before the timeout, the timer is %+v", late)
	}
}

func TestAnElectionShowsItsCauses(t *testing.T) {
	p := lesson(t, "leader-killed", scene.LayoutRing).slowly()
	p.view.Hidden = scene.HideValues
	p.until("a leader is killed", func() bool { return p.says("Down") })
	first := raft.Time(1 << 62)
	for _, n := range p.state.Nodes {
		if n.Alive {
			first = min(first, n.Deadline)
		}
	}
	p.view.Now = first - raft.Millisecond/2
	p.expect("No heartbeat: timer runs down", "Timeout within 1 ms")
	for _, text := range []string{"Election", "Elected", "3 of 5 are enough"} {
		p.until(text, func() bool { return p.says(text) })
	}

	p = script(t, 3, behind, scene.LayoutRing).slowly()
	p.untilFlying(trace.ClassVote)
	p.view.Width, p.view.Height = 900, 140 // too low for seats, so the caption is in the lane
	p.view.Layout = scene.LayoutRows
	p.expect("Its first vote is its own", "not Timed out, and votes for itself")
}

func TestALateVoteIsExplained(t *testing.T) {
	for roundTrip, want := range map[string]bool{"20ms": false, "500ms": true} {
		p := script(t, 3, "set roundTrip "+roundTrip+"\nset electionTimeout 150ms 300ms\nrun 10s\n",
			scene.LayoutRing).slowly()
		shown := false
		for !shown && p.step() {
			shown = p.says("Timed out too early") && p.says("A vote is still on its way")
		}
		if shown != want {
			t.Errorf("round trip %s: a late vote is explained: %v", roundTrip, shown)
		}
	}
}

func TestAReplicatedWriteWaitsForReplies(t *testing.T) {
	p := script(t, 3, behind, scene.LayoutRing).slowly()
	p.view.Width, p.view.Height = 440, 600 // too narrow for seats
	p.until("the write is sent", func() bool { return p.says("No majority yet") })
	p.until("a follower replies", func() bool { return p.says("Saved x = 5") })
	p.expect("x = 5 waits for replies", "not No majority yet")
}

// midway is a replay in which every message has travelled half of its way.
type midway struct{}

func (midway) Incidental(trace.EventID) bool                { return false }
func (midway) Progress(trace.EventID, bool) (float32, bool) { return 0.5, true }
func (midway) Since(raft.Time) raft.Time                    { return 0 }

// aside is a replay to which no message belongs.
type aside struct{ midway }

func (aside) Incidental(trace.EventID) bool { return true }

func TestAMessageThatIsNotPartOfAReplayHasNoWords(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 300ms\n", scene.LayoutRing).slowly()
	p.view.SlowMotion = midway{}
	p.until("a heartbeat has words", func() bool { return p.says("entry 1 is committed") })
	p.view.SlowMotion = aside{}
	p.expect("not entry 1 is committed")
}

func TestDeliveredMessagesDoNotHideAReplayedInstall(t *testing.T) {
	const text = "Has discarded what S3 lacks"
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 900ms\nsnapshot\n"+
		"run 100ms\nrestart S3\nrun 900ms\n", scene.LayoutRing).slowly()
	p.until("the snapshot is sent", func() bool { return p.says(text) })
	delivered := trace.Flight{Fate: trace.Arrived,
		Message: raft.Message{From: 1, To: 2, Body: &raft.AppendEntries{}}}
	p.state.Flights = append(slices.Repeat([]trace.Flight{delivered}, 200), p.state.Flights...)
	p.view.SlowMotion = midway{}
	p.expect(text)
}

func TestAnOldCommitIsNotAnnouncedAgain(t *testing.T) {
	const text = "x = 5 committed"
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 300ms\nrestart S3\nrun 300ms\n", scene.LayoutRing).slowly()
	p.until("the commit is announced", func() bool { return p.says(text) })
	p.until("the announcement ends", func() bool { return !p.says(text) })
	for p.view.Speed = 1.0 / 8; p.step(); {
		p.expect("not " + text)
	}
}

func TestARequestedSnapshotIsExplainedUntilItIsInstalled(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 900ms\nsnapshot\n"+
		"run 100ms\nrestart S3\nrun 900ms\npropose y=1\nrun 100ms\n", scene.LayoutRing).slowly()
	for _, text := range []string{"A snapshot replaces old entries", "Has discarded what S3 lacks",
		"Installed the leader's snapshot"} {
		p.until("the picture says: "+text, func() bool { return p.says(text) })
	}
	for p.step() {
		p.expect("not Restarted: must relearn what is committed", "not Relearns what is committed")
	}
}

func TestTheCrownFallsUnlessMotionIsReduced(t *testing.T) {
	for _, reduced := range []bool{false, true} {
		p := script(t, 3, behind, scene.LayoutRing)
		p.view.ReducedMotion, p.view.Playing = reduced, false
		crowns := func(after raft.Time) []scene.Shape {
			p.view.Wall += after
			return find(p.draw(), func(s *scene.Shape) bool { return s.Kind == scene.Poly && s.Count == 7 })
		}
		p.untilRole(1, raft.Leader)
		worn := crowns(raft.Second)
		p.until("S1 is killed", func() bool { return !p.state.Node(1).Alive })
		crowns(raft.Second)
		if falling := crowns(theme.EaseTime); (len(falling) == 0) != reduced || !reduced && falling[0].Y <= worn[0].Y {
			t.Errorf("reduced motion %v: the crown goes from %v to %v", reduced, worn, falling)
		}
		if len(crowns(2*raft.Second)) > 0 || p.picture.Animating() {
			t.Error("the animation does not end")
		}
	}
}

func TestASplitVoteIsATieOnlyWhenNoVoteIsLeft(t *testing.T) {
	p := lesson(t, "split-vote", scene.LayoutRing).slowly()
	p.untilFlying(trace.ClassVoteReply)
	p.expect("not A tie: nobody has a majority")
	p.until("all have answered", func() bool {
		return len(p.state.Node(1).Tally) == 4 && len(p.state.Node(2).Tally) == 4
	})
	if n := len(saying(p.draw(), "A tie: nobody has a majority")); n != 2 {
		t.Errorf("%d candidates show the tie", n)
	}
}

func TestASnapshotShowsItsCauseAndArrivesInPieces(t *testing.T) {
	p := lesson(t, "snapshot", scene.LayoutRows).slowly()
	p.view.Hidden = scene.HideValues
	for _, piece := range []string{"1", "2", "3", "4"} {
		p.untilFlying(trace.ClassSnapshot)
		f := flight(p, func(*trace.Flight, *raft.InstallSnapshot) bool { return true })
		p.view.Now = (f.SentAt + f.Due) / 2
		p.expect("Has discarded what S3 lacks", "piece "+piece+" of 4")
		if piece == "1" { // the pieces have no places until the first has arrived
			p.expect("not piece 1")
			p.untilFlying(trace.ClassSnapshotReply)
			continue
		}
		_, y := scene.BadgeAt(&p.picture, 3)
		target := find(&p.picture, func(s *scene.Shape) bool {
			return strings.TrimPrefix(s.Text, "piece ") == piece && s.Y == y
		})[0]
		p.view.Now = f.Due
		if got := scene.Hit(p.draw(), target.X, target.Y); got.Event != f.Msg {
			t.Errorf("piece %s does not land in its place, where there is %+v", piece, got)
		}
		if piece != "4" {
			p.untilFlying(trace.ClassSnapshotReply)
		}
	}
	p.until("it is installed", func() bool { return p.state.Node(3).Log.Base.Index == 5 })
	if got := cellTexts(p.draw(), 3); !strings.HasPrefix(got[0], "b = 2") {
		t.Errorf("the installed snapshot shows %q", got)
	}
	p.expect("not Has discarded what S3 lacks")
}

func TestOnlyASavedEntryLooksCommitted(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 3, "campaign S1\nrun until commit = 1 on all\ndisk S3 slow=300ms\n"+
			"propose x=5\nrun 600ms\n", layout)
		p.view.Hidden |= scene.HideCaptions // a slow disk would otherwise be drawn apart from the memory
		p.until("S3 learns of the commit", func() bool {
			return p.state.Node(3) != nil && p.state.Node(3).Commit == 2
		})
		if got := []string{lookOf(p, 1, 2), lookOf(p, 3, 2), lookOf(p.finish(), 3, 2)}; !slices.Equal(got, []string{"solid", "hollow", "solid"}) {
			t.Errorf("entry 2 on S1, on S3, and on S3 once it is saved: %q", got)
		}
	})
}

func TestACountStandsAtItsOwnColumn(t *testing.T) {
	for _, size := range stages[2:] {
		bothLayouts(t, func(t *testing.T, layout scene.Layout) {
			p := figure8c(t, layout)
			p.view.Width, p.view.Height = size[0], size[1]
			pic := p.spotlight("count:e2@2")
			x, _ := scene.SlotAt(pic, 1, 2)
			if tag := saying(pic, "saved on 3 of 5")[0]; layout == scene.LayoutRows && tag.X != x {
				t.Errorf("on %v, the label is at %v and the column at %v", size, tag.X, x)
			}
		})
	}
}

func TestAnEarlierMajorityIsNotShownOnceTheLeaderIsCutOff(t *testing.T) {
	for caption, steps := range map[string]string{
		"Elected":                             "",
		"x = 1 committed":                     "run 300ms\npropose x=1 at S1\n",
		"A majority says that it still leads": "run 300ms\nread x at S1\n",
	} {
		p, _ := visited(t, "campaign S1\n"+steps+"run 100ms\n")
		p.until(caption, func() bool { return p.says(caption) })
		cut := trace.Link{Cut: true}
		p.state.Links = []trace.LinkState{{From: 2, To: 1, Link: cut}, {From: 3, To: 1, Link: cut}}
		p.expect("not " + caption)
	}
}

func TestALeaderIsNotSaidToHaveInstalledTheLeadersSnapshot(t *testing.T) {
	const text = "Installed the leader's snapshot"
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 900ms\nsnapshot\n"+
		"run 100ms\nrestart S3\nrun 900ms\n", scene.LayoutRing).slowly()
	p.until("the snapshot is installed", func() bool { return p.says(text) })
	n := p.state.Node(3)
	n.Term, n.Leader = n.Term+1, 2
	p.expect("not " + text)
	n.Role, n.Leader = raft.Leader, 3
	p.expect("not " + text)
}
