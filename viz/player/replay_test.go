package player

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// realTime is a simulated cluster that runs by itself, as a live one does. Its links are as fast as
// loopback, and its disks are a hundred times slower.
type realTime struct {
	*sim.Cluster
	now raft.Time
	// late makes all events of a frame arrive with the time of its end, as from a starved hub.
	late bool
}

func (r *realTime) Header() trace.Header {
	h := r.Cluster.Header()
	h.Kind, h.Clock, h.Lag = trace.Live, trace.Running, 400*ms
	return h
}

func (r *realTime) Next(_ raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	events, reached, err := r.Cluster.Next(r.now, dst)
	for i := 0; r.late && i < len(events); i++ {
		events[i].At = r.now
	}
	return events, reached, err
}

const replayFrame = 20 * ms

func (r *realTime) frames(p *Player, d raft.Time) {
	for range d / replayFrame {
		r.now += replayFrame
		p.Tick(replayFrame)
	}
}

// afterFailover returns a player of three servers whose first leader has been killed and replaced.
func afterFailover(t *testing.T) (*Player, *realTime) {
	t.Helper()
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Clients, cfg.Link, cfg.Fsync = 3, 0, trace.Link{Delay: 50}, 5*ms
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	source := &realTime{Cluster: cluster}
	p := New(source, &Desk{})
	if p.Tick(0); p.Replay() == nil {
		t.Fatal("a replay started before any election")
	}
	source.frames(p, 2*raft.Second)
	old := p.Clock().Election.Winner
	p.Do(trace.Command{Kind: trace.CommandKill, Node: old})
	source.frames(p, 2*raft.Second)
	if e := p.Clock().Election; e.Winner == old || e.Took <= 0 || e.Took > 30*ms {
		t.Fatalf("after %v was killed, the last election is %+v", old, e)
	}
	return p, source
}

func TestAReplayShowsEveryStepOfAnElectionAndReturnsToLive(t *testing.T) {
	p, source := afterFailover(t)
	winner := p.Clock().Election.Winner
	if err := p.Replay(); err != nil {
		t.Fatal(err)
	}
	var roles []raft.Role
	inFlight := map[trace.Class]raft.Time{}
	var wall raft.Time
	for ; p.Clock().Replaying && wall < 60*raft.Second; wall += replayFrame {
		source.frames(p, replayFrame)
		roles = slices.Compact(append(roles, p.State().Node(winner).Role))
		for _, f := range p.State().Flights {
			if f.Fate == trace.Flying && p.State().Node(f.Message.To).Alive {
				inFlight[trace.ClassOf(&f.Message)] += replayFrame
			}
		}
	}
	want := []raft.Role{raft.Follower, raft.PreCandidate, raft.Candidate, raft.Leader}
	if !slices.Equal(roles, want) {
		t.Errorf("the winner's roles are %v, want %v", roles, want)
	}
	for _, class := range []trace.Class{trace.ClassPreVote, trace.ClassPreVoteReply, trace.ClassVote,
		trace.ClassVoteReply} {
		if inFlight[class] < raft.Second {
			t.Errorf("a %v is in flight for only %d us of wall time", class, inFlight[class])
		}
	}
	if c := p.Clock(); wall > 20*raft.Second || !c.Live || c.Speed != 1 || c.Lag > 450*ms {
		t.Errorf("after %d us the clock is %+v, want live playback", wall, c)
	}
}

func TestAnEarlierElectionCanBeReplayedEvenIfItsEventsCameLate(t *testing.T) {
	p, source := afterFailover(t)
	elect := func() (raft.NodeID, raft.Term) {
		leader := p.Clock().Election.Winner
		other := slices.IndexFunc(p.State().Nodes, func(n trace.NodeState) bool { return n.Alive && n.ID != leader })
		p.Do(trace.Command{Kind: trace.CommandTransfer, Node: p.State().Nodes[other].ID})
		source.now += raft.Second
		p.Tick(replayFrame)
		source.frames(p, 2*raft.Second)
		n := p.State().Node(p.Clock().Election.Winner)
		if n.ID == leader {
			t.Fatalf("%v is still the last winner", leader)
		}
		return n.ID, n.Term
	}
	source.late = true
	winner, term := elect()
	elect()
	if err := p.ReplayElection(term); err != nil {
		t.Fatal(err)
	}
	if r := p.Replaying(); r == nil || r.Node != winner {
		t.Errorf("the replay is %+v, want the election of %v", r, winner)
	}
	if _, ok := p.ElectionOf(term + 5); ok {
		t.Error("an election that has not happened can be replayed")
	}
}

func TestTheSnapshotIsTheSubjectOfItsReplay(t *testing.T) {
	p, source := afterFailover(t)
	behind := p.State().Nodes[slices.IndexFunc(p.State().Nodes, func(n trace.NodeState) bool { return !n.Alive })].ID
	for _, c := range []trace.Command{{Kind: trace.CommandPropose, Key: "a", Value: "1"},
		{Kind: trace.CommandSnapshot}, {Kind: trace.CommandRestart, Node: behind}} {
		p.Do(c)
		source.frames(p, raft.Second)
	}
	if e, _ := p.Episode(); e.Kind != EpisodeSnapshot || p.Replay() != nil {
		t.Fatalf("the episode is %+v, want a snapshot install", e)
	}
	var travel raft.Time
	for p.Clock().Replaying {
		for _, f := range p.State().Flights {
			if f.Fate != trace.Flying {
				continue
			}
			isSnapshot, incidental := trace.ClassOf(&f.Message) == trace.ClassSnapshot, p.Replaying().Incidental(f.Msg)
			if isSnapshot {
				travel += replayFrame
			}
			if isSnapshot && incidental || f.Message.From != behind && f.Message.To != behind && !incidental {
				t.Fatalf("%+v is incidental: %t", f.Message, incidental)
			}
		}
		source.frames(p, replayFrame)
	}
	if travel < 3*raft.Second {
		t.Errorf("the snapshot travels for %d us of wall time", travel)
	}
}

func TestThePlaybackControlsEndAReplay(t *testing.T) {
	p, source := afterFailover(t)
	for name, control := range map[string]func(){"Now": p.Now, "Hold": p.Hold,
		"SetSpeed": func() { p.SetSpeed(1) }, "SeekTime": func() { _ = p.SeekTime(raft.Second) }} {
		if err := p.Replay(); err != nil {
			t.Fatal(err)
		}
		source.frames(p, raft.Second)
		if control(); p.Clock().Replaying {
			t.Errorf("%s does not end the replay", name)
		}
	}
}

func TestTheFailoverTimeStartsAtTheFaultThatStoppedTheLeader(t *testing.T) {
	p, source := afterFailover(t)
	if e := p.Clock().Election; e.At-e.Failover != 2*raft.Second {
		t.Errorf("the leader was killed at 2 s, but the election is %+v", e)
	}
	do := func(c trace.Command) Election {
		p.Do(c)
		source.frames(p, 2*raft.Second)
		return p.Clock().Election
	}
	for id := raft.NodeID(1); id <= 3; id++ {
		do(trace.Command{Kind: trace.CommandRestart, Node: id})
	}

	// The leader survives the loss of one link, but not of both.
	old := p.Clock().Election.Winner
	do(trace.Command{Kind: trace.CommandCut, From: old, To: old%3 + 1, Both: true})
	isolatedAt := source.now
	e := do(trace.Command{Kind: trace.CommandCut, From: old, To: (old+1)%3 + 1, Both: true})
	if e.Winner == old || e.At-e.Failover != isolatedAt {
		t.Errorf("%v was isolated at %d, but the election is %+v", old, isolatedAt, e)
	}

	do(trace.Command{Kind: trace.CommandHealAll})
	e = do(trace.Command{Kind: trace.CommandTransfer, Node: old})
	if e.Winner != old || e.Failover != 0 {
		t.Errorf("after a transfer to %v the election is %+v, want no failover", old, e)
	}
}

// The panels count down from the time of the state, and the stage from that of the clock.
func TestTheStateHasTheTimeOfTheClockDuringAReplay(t *testing.T) {
	p, source := afterFailover(t)
	if err := p.Replay(); err != nil {
		t.Fatal(err)
	}
	for wall := raft.Time(0); p.Clock().Replaying && wall < 60*raft.Second; wall += replayFrame {
		source.frames(p, replayFrame)
		if state, clock := p.State().At, p.Clock().At; state != clock {
			t.Fatalf("the state is at %d us, and the clock at %d us", state, clock)
		}
	}
}
