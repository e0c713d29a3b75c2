//go:build !js

package scene_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	elected          = "campaign S1\nrun 300ms\n"
	writeAndElection = elected + "propose z=9 at S1\nrun 300ms\nkill S1\ncampaign S5\nrun 100ms"
)

// fiveServers returns the start of a run on the stage of a 1366x625 window. The jitter makes replies
// arrive in another order than that of their senders' IDs.
func fiveServers(t *testing.T, layout scene.Layout, steps string) *playback {
	t.Helper()
	p, _ := visitedCluster(t, "nodes 5\njitter 6ms\npreVote off\n"+steps)
	v := &p.view
	v.Now = 0
	v.Width, v.Height, v.Layout, v.Hidden, v.Speed = 1000, 479, layout, scene.HideValues, 1.0/60
	return p
}

// stepInstant applies all events of the next instant, as playback does.
func (p *playback) stepInstant() bool {
	ok := p.step()
	for ok && len(p.events) > 0 && p.events[0].At == p.view.Now {
		p.step()
	}
	return ok
}

// seatings plays until a time, and returns each state of a server's seats once.
func (p *playback) seatings(id raft.NodeID, end raft.Time) (all []string) {
	for p.view.Now < end && p.stepInstant() {
		seats := scene.Seated(p.draw(), id)
		if p.says("3 of 5 are enough") {
			seats += " enough"
		}
		all = append(all, seats)
	}
	return slices.Compact(all)
}

func TestRepliesTakeTheNextSeatAndThreeStayEnough(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, writeAndElection)
		p.seatings(1, 250*raft.Millisecond)
		want := []string{"none", "_ _ _ | _ _", "S1 _ _ | _ _", "S1 S4 _ | _ _",
			"S1 S4 S5 | _ _ enough", "S1 S4 S5 | S2 _ enough", "S1 S4 S5 | S2 S3 enough", "none"}
		if got := p.seatings(1, 550*raft.Millisecond); !slices.Equal(got, want) {
			t.Errorf("the seats of the write are %q, want %q", got, want)
		}
		want = []string{"none", "_ _ _ | _ _", "S5 _ _ | _ _", "S5 S2 _ | _ _",
			"S5 S2 S3 | _ _ enough", "S5 S2 S3 | S4 _ enough"}
		if got := p.seatings(5, raft.Second); !slices.Equal(got, want) {
			t.Errorf("the seats of the election are %q, want %q", got, want)
		}
	})
}

func TestACommitIsShownWhileALaterWriteIsInFlight(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing,
		elected+"propose x=1 at S1\nrun 15ms\npropose y=2 at S1\nrun 100ms")
	p.until("the first commit", func() bool { return len(p.state.Nodes) > 0 && p.state.Node(1).Commit == 2 })
	p.expect("x = 1 committed", "3 of 5 are enough")
	p.view.Now += 3 * raft.Millisecond
	p.expect("not x = 1 committed", "1 counted, needs 3")
}

func TestSeatsInSpecialCases(t *testing.T) {
	const minority = elected + "kill S3\nkill S4\nkill S5\n"
	const stuck = minority + "propose x=1 at S1\nrun 100ms"
	for name, c := range map[string]struct {
		steps  string
		adjust func(p *playback)
		want   string
	}{
		"no majority": {steps: stuck, want: "S1 S2 _ | _ _"},
		"a copy that the leader does not know of": {
			steps: minority + "cut S2 > S1\npropose x=1 at S1\nrun 100ms", want: "S1 _ _ | _ _"},
		"refusals": {steps: "campaign S2\nrun 100ms\nkill S1\npropose x=1 at S2\nrun 100ms\n" +
			"kill S2\nkill S3\nrun 50ms\nrestart S1\ncampaign S1\nrun 100ms", want: "S1 _ _ | x x"},
		"joint consensus":     {steps: minority + "change remove S5 S4\nrun 100ms", want: "none"},
		"a phone":             {stuck, func(p *playback) { p.view.Width, p.view.Height = 390, 332 }, "S1 S2 _ | _ _"},
		"a phone, sideways":   {stuck, func(p *playback) { p.view.Width, p.view.Height = 554, 308 }, "S1 S2 _ | _ _"},
		"narrow cards":        {stuck, func(p *playback) { p.view.Width, p.view.Layout = 500, scene.LayoutRing }, "none"},
		"hidden commits":      {stuck, func(p *playback) { p.view.Hidden |= scene.HideCommit }, "none"},
		"unreported progress": {stuck, func(p *playback) { p.header.Engine = "lab" }, "_ _ _ | _ _"},
	} {
		p := fiveServers(t, scene.LayoutAuto, c.steps).finish()
		if c.adjust != nil {
			c.adjust(p)
		}
		if got := scene.Seated(p.draw(), 1); got != c.want {
			t.Errorf("%s: the seats are %q, want %q", name, got, c.want)
		}
	}
}

func TestAHeaderShowsTheRoleInTheColourOfTheTerm(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, writeAndElection).finish()
		look := p.view.Theme
		for role, want := range map[raft.Role]any{raft.Leader: look.Solid[1],
			raft.Candidate: look.Term[1], raft.PreCandidate: look.Card, raft.Follower: look.Card} {
			p.state.Node(5).Role = role
			if got := scene.HeaderFill(p.draw(), 5); got != want {
				t.Errorf("the header of a %v is %v, want %v", role, got, want)
			}
		}
	})
}

// shapesOf returns the shapes of a message in flight that have the given kind.
func shapesOf(p *playback, f *trace.Flight, kind scene.Kind) []scene.Shape {
	picture := p.draw()
	return find(picture, func(s *scene.Shape) bool {
		return s.Kind == kind && s.Spot >= 0 && picture.Spots[s.Spot].Target.Event == f.Msg
	})
}

func TestAVoteIsRoundAnAcknowledgementIsSquareAndBothNameTheirSender(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, elected)
	for _, class := range []trace.Class{trace.ClassVoteReply, trace.ClassAppendReply} {
		p.untilFlying(class)
		f := &p.state.Flights[len(p.state.Flights)-1]
		box, name := shapesOf(p, f, scene.Box)[0], shapesOf(p, f, scene.Text)[0].Text
		if round := box.R == box.Y2; round != (class == trace.ClassVoteReply) || name != f.Message.From.String() {
			t.Errorf("the %v of %v has the name %q, and round is %t", class, f.Message.From, name, round)
		}
	}
}

func TestALeaderInAMinorityHasSeatsAtEveryPosition(t *testing.T) {
	ring := []string{"S1", "S2", "S3", "S4", "S5", "S1", "S2", "S3", "S4", "S5"}
	for first := range 5 {
		for _, c := range []struct{ size, leader int }{{1, 0}, {2, 0}, {2, 1}} {
			leader, end := ring[first+c.leader], first+c.size
			sides := strings.Join(ring[first:end], " ") + " | " + strings.Join(ring[end:first+5], " ")
			p := fiveServers(t, scene.LayoutAuto, "campaign "+leader+"\nrun 100ms\npartition "+sides+
				"\npropose x=1 at "+leader+"\nrun 100ms").finish()
			for _, size := range [][2]float32{{1000, 479}, {1000, 622}, {390, 332}} {
				p.view.Width, p.view.Height = size[0], size[1]
				if !p.says(fmt.Sprint(c.size, " counted, needs 3")) {
					t.Errorf("%s has no seats on %v with the sides %s", leader, size, sides)
				}
			}
		}
	}
}

func TestATokenMovesIntoItsSeatAfterItHasArrived(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, writeAndElection)
	p.until("S1 has saved the write", func() bool {
		return p.view.Now > 300*raft.Millisecond && scene.Seated(p.draw(), 1) == "S1 _ _ | _ _"
	})
	frame := func() string {
		p.view.Wall += 16 * raft.Millisecond
		return scene.Seated(p.draw(), 1)
	}
	for !p.says("2 counted, needs 3") && p.stepInstant() {
		frame()
	}
	if got := frame(); got != "S1 _ _ | _ _" {
		t.Errorf("just after the arrival, the seats are %q; the token should still be moving", got)
	}
	for range 30 {
		frame()
	}
	if got := frame(); got != "S1 S4 _ | _ _" {
		t.Errorf("half a second after the arrival, the seats are %q", got)
	}
}

func TestAReplyThatRepeatsADroppedAcknowledgementIsAToken(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing,
		elected+"cut S3 > S1\npropose x=1 at S1\nrun 40ms\nheal S3 S1\nrun 100ms")
	p.until("S3 replies after the heal", func() bool {
		return flight(p, func(f *trace.Flight, _ *raft.AppendEntriesReply) bool {
			return f.Message.From == 3 && f.SentAt > 340*raft.Millisecond
		}) != nil
	})
	p.view.Now, p.view.Playing = p.view.Now+3*raft.Millisecond, false
	p.expect("Saved x = 1")
}

func TestAConfirmationNamesItsWrite(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, writeAndElection)
	p.until("the commit", func() bool { return p.says("z = 9 committed") })
	p.stepInstant()
	p.view.Receipts = p.receipts.At(nil, p.ordinal, p.view.Now)
	p.expect("z = 9 · confirmed")
}

func TestALessonKeepsTheReasonForACount(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, writeAndElection)
	p.until("the first copy", func() bool { return p.view.Now > 300*raft.Millisecond && p.says("1 counted, needs 3") })
	p.expect("not z = 9 waits for a majority")
	p.spotlight("S1")
	p.expect("z = 9 waits for a majority", "1 counted, needs 3")
}

func TestTheSeatsOfACommitGoWhenACountedCopyIsLost(t *testing.T) {
	p := lesson(t, "damaged", scene.LayoutRows)
	p.view.Playing = false
	p.until("all copies are counted", func() bool {
		return len(p.state.Nodes) == 3 && scene.Seated(p.draw(), 1) == "S1 S2 | S3" && p.says("x = 1 committed")
	})
	p.until("S3 has lost the entry", func() bool { return p.state.Node(3).Log.Last().Index == 1 })
	if got := scene.Seated(p.draw(), 1); got != "none" {
		t.Errorf("the seats are still %q", got)
	}
}

// A pale token would be invisible on the pale strip of a decided count.
func TestATokenInASpareSeatHasAnOutline(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, writeAndElection)
	p.until("all five have a seat", func() bool {
		return p.view.Now > 300*raft.Millisecond && scene.Seated(p.draw(), 1) == "S1 S4 S5 | S2 S3"
	})
	_, solid := p.view.Theme.Fills(1)
	for _, name := range saying(p.draw(), "S3") {
		outlines := find(&p.picture, func(s *scene.Shape) bool {
			return s.Kind == scene.Box && s.W > 0 && s.Color == solid && s.X == name.X && s.Y == name.Y
		})
		if name.Spot < 0 && len(outlines) != 1 {
			t.Errorf("the token has %d outlines, want 1", len(outlines))
		}
	}
}
