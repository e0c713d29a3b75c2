package scene

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// beats is a leader's link and the way back on a running cluster: a heartbeat each 30 ms, that
// arrives after a fifth of one, and is answered at once.
func beats(count int) *trace.State {
	s := &trace.State{Nodes: []trace.NodeState{{ID: 1, Known: true, Alive: true},
		{ID: 2, Known: true, Alive: true}}}
	add := func(at raft.Time, from, to raft.NodeID, body raft.Body) {
		s.Flights = append(s.Flights, trace.Flight{SentAt: at, Fate: trace.Arrived,
			FateAt: at + ms/5, Msg: trace.EventID{Node: from, Boot: 1, N: uint64(at)},
			Message: raft.Message{From: from, To: to, Body: body}})
	}
	for i := range count {
		at := raft.Time(i) * 30 * ms
		add(at, 1, 2, &raft.AppendEntries{})
		add(at+ms/5, 2, 1, &raft.AppendEntriesReply{Success: true})
	}
	return s
}

// seen gives who sent the messages that the picture shows.
func seen(s *trace.State, now raft.Time, speed float64) (from []raft.NodeID) {
	var p Picture
	Build(&p, s, View{Width: 800, Height: 600, Scale: 1, Now: now, Speed: speed})
	for _, sp := range p.Spots {
		if sp.Target.Kind == TargetFlight {
			from = append(from, sp.Target.Event.Node)
		}
	}
	return from
}

func TestOnARunningClusterTheAnswerFollowsWhatItAnswers(t *testing.T) {
	one := beats(1)
	for _, c := range []struct {
		now  raft.Time
		from raft.NodeID // 0 for nothing in sight
	}{{100 * ms, 1}, {250 * ms, 1}, {270 * ms, 2}, {500 * ms, 2}, {530 * ms, 0}} {
		got := seen(one, c.now, 1)
		if len(got) > 1 || (len(got) == 1) != (c.from != 0) || len(got) == 1 && got[0] != c.from {
			t.Errorf("after %v it shows messages of %v, not of %v alone", c.now, got, c.from)
		}
	}
}

// At the speed of people one heartbeat stands for some; slowed down all are there, one at a time.
func TestOfManyAlikeOneIsShownUnlessTimeIsSlow(t *testing.T) {
	many := beats(60)
	for at, want := range map[raft.Time]int{200 * ms: 1, 700 * ms: 0, 1200 * ms: 0, 1500 * ms: 1} {
		if got := seen(many, at, 1); len(got) != want {
			t.Errorf("at %v, %d messages are shown, want %d", at, len(got), want)
		}
	}
	for i := range 20 {
		at := raft.Time(i) * 30 * ms
		if got := seen(many, at+ms/10, 0.001); len(got) != 1 || got[0] != 1 {
			t.Errorf("slowly, the %dth heartbeat is shown as messages of %v", i, got)
		}
	}
}

func TestALiveMessageIsNotDrawnInFlightAfterItsEffect(t *testing.T) {
	for _, body := range []raft.Body{&raft.RequestVote{}, &raft.RequestVoteReply{Granted: true},
		&raft.AppendEntries{Entries: make([]raft.Entry, 1)}, &raft.AppendEntriesReply{},
		&raft.InstallSnapshot{}} {
		f := trace.Flight{Fate: trace.Arrived, FateAt: ms, Message: raft.Message{Body: body}}
		if g, shown := progress(&f, &View{Now: 2 * ms}); !shown || g.fate != trace.Arrived {
			t.Errorf("a %T that has arrived is drawn as %+v", body, g)
		}
	}
	s := beats(1)
	s.Nodes[1].Role = raft.Candidate
	if got := seen(s, 200*ms, 1); len(got) > 0 {
		t.Error("an old heartbeat is still on its way to a server that has timed out")
	}
}

func TestLiveMessagesQueueInFrontOfAPausedServer(t *testing.T) {
	s := beats(0)
	s.Nodes[1].Paused = true
	for i := range 8 {
		s.Flights = append(s.Flights, trace.Flight{SentAt: raft.Time(i) * 130 * ms, Fate: trace.Flying,
			Msg:     trace.EventID{Node: 1, Boot: 1, N: uint64(i + 1)},
			Message: raft.Message{From: 1, To: 2, Body: &raft.RequestVote{}}})
	}
	if got := len(seen(s, 950*ms, 1)); got != maxQueueIcons {
		t.Errorf("%d messages are drawn, want a queue of %d", got, maxQueueIcons)
	}
}

func TestAPausedPictureShowsNoLiveMessageThatHasArrived(t *testing.T) {
	s := beats(1)
	s.Flights = s.Flights[:1]
	s.Flights[0].Message.Body = &raft.RequestVote{}
	for _, playing := range []bool{true, false} {
		var p Picture
		Build(&p, s, View{Width: 800, Height: 600, Now: 10 * ms, Speed: 1, Playing: playing})
		shown := slices.ContainsFunc(p.Spots, func(s Spot) bool { return s.Target.Kind == TargetFlight })
		if shown != playing {
			t.Errorf("playing: %t, the request is shown: %t", playing, shown)
		}
	}
}
