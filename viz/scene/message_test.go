//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// behind is a script in which S3 misses x = 5, and then asks S2 for its vote.
const behind = "campaign S1\nrun until commit = 1 on all\ncut S1 S3\npropose x=5\n" +
	"run until commit = 2 on S2\nkill S1\nrun 50ms\ncampaign S3\nrun 300ms\n"

// slowly makes a playback as slow as the page's, and lets the picture see past events.
func (p *playback) slowly() *playback {
	p.view.Speed, p.view.Past = 1.0/60, &scene.Past{}
	return p
}

func (p *playback) says(text string) bool { return len(saying(p.draw(), text)) > 0 }

func (p *playback) expect(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		if text, absent := strings.CutPrefix(text, "not "); p.says(text) == absent {
			p.t.Errorf("at %v, %q is shown: %v", p.view.Now, text, absent)
		}
	}
}

func (p *playback) untilRole(id raft.NodeID, role raft.Role) {
	p.t.Helper()
	p.until("the role changes", func() bool {
		return p.state.Node(id) != nil && p.state.Node(id).Role == role
	})
}

func (p *playback) untilFlying(class trace.Class) {
	p.t.Helper()
	p.until("a message is sent", func() bool {
		return slices.ContainsFunc(p.state.Flights, func(f trace.Flight) bool {
			return f.Fate == trace.Flying && trace.ClassOf(&f.Message) == class
		})
	})
}

func TestMessagesSayWhatTheyContain(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p, seen := script(t, 3, behind, layout).slowly(), map[string]bool{}
		for p.step() {
			p.view.Now += 3 * raft.Millisecond
			for _, s := range p.draw().Shapes {
				seen[s.Text] = true
			}
		}
		for _, want := range []string{"Vote for me in term 1?", "You have my vote",
			"Saved x = 5", "1 counted, needs 2", "x = 5 committed", "2 of 3 are enough",
			"x = 5 is committed", "Vote for me in term 2?", "No: your log is shorter"} {
			if !seen[want] {
				t.Errorf("no frame says %q", want)
			}
		}
	})
}

func TestLabelsNeedSlowOrPausedPlayback(t *testing.T) {
	const request = "Vote for me in term 1?"
	p := script(t, 3, behind, scene.LayoutRing).slowly()
	p.untilFlying(trace.ClassVote)
	p.expect(request)
	p.view.Speed = 1
	p.expect("not " + request)
	p.view.Playing = false
	p.expect(request)
	for _, hidden := range []string{"labels", "vote", "terms"} {
		p.view.Hidden = scene.ParseHidden(hidden)
		p.expect("not " + request)
	}
	p.expect("Vote for me?")
}

func TestALabelOutlastsItsMessageAndDoesNotReturn(t *testing.T) {
	const answer = "Saved x = 5"
	p := script(t, 3, behind, scene.LayoutRing).slowly()
	p.view.Width, p.view.Height = 440, 600 // too narrow for tokens, which stay in their seats
	p.until("entry 2 is committed", func() bool {
		return p.state.Node(1) != nil && p.state.Node(1).Commit == 2
	})
	p.expect(answer)
	p.view.Now += theme.LabelTime/60 + 1
	p.expect("not " + answer)
	p.view.Speed = 1.0 / 8
	p.expect("not " + answer)
}

func TestARefusalStaysAndGivesOnlyAKnownReason(t *testing.T) {
	p := script(t, 3, behind, scene.LayoutRing).finish()
	p.view.Playing = false
	p.expect("No: your log is shorter", "It lacks x = 5", "missing")
	for i := range p.state.Node(3).Tally {
		p.state.Node(3).Tally[i].Why = raft.WhyNone // as other engines report it
	}
	p.expect("No", "not No: your log is shorter", "not missing")
}

func TestTheSpotlightKeepsAnExchange(t *testing.T) {
	const request, reply = "Vote for me in term 1?", "You have my vote"
	for _, size := range stages {
		bothLayouts(t, func(t *testing.T, layout scene.Layout) {
			p, line := script(t, 3, behind, layout), world.NewTimeline(trace.Header{})
			for i := range p.events {
				line.Append(&p.events[i])
			}
			p.finish()
			p.view.Width, p.view.Height, p.view.Past = size[0], size[1], &scene.Past{}
			p.view.Hidden = scene.ParseHidden("vote,voteReply,labels,votes")
			p.view.Past.Follow(line, line.Len())
			shows := func(token, text string) bool {
				return strings.Contains(scene.Dump(p.spotlight(token)), text)
			}
			if !shows("say:S1<>S2:vote", request) || !shows("say:S1<>S2:vote", reply) ||
				shows("say:S1>S2:vote", reply) || !shows("say:S2>S3", "No: your log is shorter") ||
				!shows("say:S3<>S2", "Vote for me in term 2?") {
				t.Errorf("on %v, the wrong messages are kept", size)
			}
			if !shows("say:S1>S2:heartbeat", "is committed") {
				t.Errorf("on %v, the heartbeat is not kept", size)
			}
			if p.view.Past.Follow(line, 3); shows("say:S1<>S2:vote", request) {
				t.Error("after a seek, a message from the future is kept")
			}
		})
	}
}

func TestLabelsCoverNothingInAPausedPicture(t *testing.T) {
	testenv.Slow(t)
	for _, name := range []string{"split-vote", "figure8", "snapshot", "leader-killed"} {
		bothLayouts(t, func(t *testing.T, layout scene.Layout) {
			p, labels := lesson(t, name, layout).slowly(), 0
			p.view.Playing = false
			for i := 0; i < 1500 && p.step(); i++ {
				size := stages[i%len(stages)]
				p.view.Width, p.view.Height = size[0], size[1]
				p.view.Now += 3 * raft.Millisecond
				n, covered := scene.LabelsCovering(p.draw())
				if labels += n; len(covered) > 0 {
					t.Fatalf("%s on %v at %v: %q", name, size, p.view.Now, covered)
				}
			}
			if labels < 100 {
				t.Errorf("%s has only %d labels", name, labels)
			}
		})
	}
}

func TestFramesWithLabelsAllocateNothing(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "split-vote", layout).slowly()
		p.untilFlying(trace.ClassVoteReply)
		p.view.Wall = raft.Second
		p.spotlight("say:S1<>S3")
		for _, p.view.Playing = range []bool{true, false} {
			if n := testing.AllocsPerRun(20, func() { p.draw() }); n > 0 {
				t.Errorf("a frame allocates %v times", n)
			}
		}
	})
}

func TestARequestForAVoteDoesNotOutliveTheElection(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 3, "link S1 > S3 delay=40ms\ncampaign S1\nrun 100ms\n", layout).slowly()
		for p.untilRole(1, raft.Leader); p.step(); {
			p.expect("not Vote for me in term 1?")
		}
	})
}

func TestWordsTravelTowardsTheirReceiver(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 2, "campaign S1\nrun 100ms\n", layout).slowly()
		p.untilFlying(trace.ClassVote)
		f := p.state.Flights[0]
		start := saying(p.draw(), "Vote for me in term 1?")[0]
		p.view.Now = f.Due
		if end := saying(p.draw(), start.Text)[0]; end.X+end.Y < start.X+start.Y+50 {
			t.Errorf("the request moves from %v, %v to %v, %v", start.X, start.Y, end.X, end.Y)
		}
	})
}

func TestACutLinkIsNamedOnce(t *testing.T) {
	p, dropped := script(t, 3, behind, scene.LayoutRing).slowly(), false
	p.view.Playing = false
	p.until("the link is cut", func() bool { return p.state.Link(1, 3).Cut })
	for p.step() && p.state.Node(1).Alive {
		if n := strings.Count(scene.Dump(p.draw()), "S1–S3 cut"); n != 1 {
			t.Fatalf("at %v, the cut is named %d times", p.view.Now, n)
		}
		dropped = dropped || p.says("dropped message")
	}
	if !dropped {
		t.Error("no message is shown as dropped")
	}
}

func TestARefusalGoesWithItsReason(t *testing.T) {
	for _, c := range []struct {
		why  raft.Reason
		text string
		end  func(voter *trace.NodeState)
	}{
		{raft.WhyLeaderAlive, "No: I have a leader",
			func(n *trace.NodeState) { n.Role, n.Leader = raft.PreCandidate, 0 }},
		{raft.WhyAlreadyVoted, "No: I already voted", func(n *trace.NodeState) { n.Vote = 0 }},
		{raft.WhyLogBehindIndex, "No: your log is shorter",
			func(n *trace.NodeState) { n.Log = trace.Log{} }},
	} {
		p := script(t, 3, behind, scene.LayoutRing).finish()
		p.view.Playing = false
		p.state.Node(2).Leader, p.state.Node(2).Vote = 1, 1
		for i := range p.state.Node(3).Tally {
			p.state.Node(3).Tally[i].Why = c.why
		}
		p.expect(c.text)
		c.end(p.state.Node(2))
		p.expect("not " + c.text)
	}
}

func TestALearnerIsNotAskedToConfirmARead(t *testing.T) {
	const question = "Am I still the leader?"
	p := pausedAfter(t, deposedRead)
	p.expect(question)
	p.state.Node(2).Role, p.state.Node(3).Role = raft.Learner, raft.Learner
	p.expect("not " + question)
}

func TestAHeartbeatThatRaisesTheCommitIndexSaysSo(t *testing.T) {
	const elected = "heartbeat 200ms\ncampaign S1\nrun until commit = 1 on all\n"
	const written = elected + "propose x=5\nrun until commit = 2 on S1\nrun 20ms\n"
	for name, c := range map[string]struct {
		steps  string
		commit raft.Index
	}{
		"a no-op":                  {elected, 1},
		"a write":                  {written, 2},
		"after a missed heartbeat": {written + "kill S2\nrun 300ms\nrestart S2\n", 2},
	} {
		t.Run(name, func(t *testing.T) {
			p := script(t, 3, c.steps+"run 900ms\n", scene.LayoutRing).slowly()
			p.view.Hidden = scene.ParseHidden("labels,captions")
			expect := func(text string) {
				t.Helper()
				if got := scene.Dump(p.spotlight("say:S1>S2:heartbeat")); !strings.Contains(got, text) {
					t.Errorf("at %v, the heartbeat does not say %q", p.view.Now, text)
				}
			}
			p.until("the commit index is on its way", func() bool {
				return flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
					return f.Message.To == 2 && m.Commit == c.commit && p.state.Node(2).Alive
				}) != nil
			})
			expect("is committed")
			p.until("S2 commits", func() bool { return p.state.Node(2).Commit == c.commit })
			expect("is committed")
			p.finish()
			expect("Still here")
		})
	}
}
