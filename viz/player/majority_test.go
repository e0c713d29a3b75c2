package player

import (
	"bytes"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

var visitorWrite = trace.Command{Kind: trace.CommandPropose, Key: "z", Value: "9"}

// settled returns a player of five idle servers.
func settled(t *testing.T, settings string) *Player {
	p := watched(t, "sim:?nodes=5&seed=7&clients=0"+settings)
	play(t, p, 8*raft.Second)
	return p
}

// withoutJitter is like settled, but all replies of a round arrive at the same time.
func withoutJitter(t *testing.T) *Player {
	cfg := sim.DefaultConfig()
	cfg.Clients, cfg.Link.Jitter, cfg.Fsync = 0, 0, 0
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	p := New(cluster, NewDesk(0))
	play(t, p, 10*raft.Second)
	return p
}

// standstill is a run of frames that show the same time.
type standstill struct{ at, wall raft.Time }

func standstillsIn(times []raft.Time, frame raft.Time) (found []standstill) {
	for _, at := range slices.Compact(slices.Clone(times)) {
		if end, _ := slices.BinarySearch(times, at+1); end-slices.Index(times, at) > 1 {
			found = append(found, standstill{at, raft.Time(end-slices.Index(times, at)) * frame})
		}
	}
	return found
}

// standstills plays for 15 s, or until playback pauses.
func standstills(p *Player, frame raft.Time) []standstill {
	var times []raft.Time
	for wall := raft.Time(0); wall < 15*raft.Second && p.Clock().Playing; wall += frame {
		p.Tick(frame)
		times = append(times, p.At())
	}
	return standstillsIn(times, frame)
}

func playToHold(t *testing.T, p *Player, frame raft.Time) {
	t.Helper()
	for i := 0; p.hold.left == 0; i++ {
		if p.Tick(frame); i == 1000 {
			t.Fatal("playback does not hold")
		}
	}
}

// knownCopies counts the copies of the leader's last entry that it knows of.
func knownCopies(p *Player) (count int) {
	n := p.State().Node(leader(p))
	for _, peer := range p.State().Nodes {
		if facts.Acknowledged(n, peer.ID, n.Log.Last().Index) {
			count++
		}
	}
	return count
}

func TestAnElectionIsHeldOnceInEachPlaybackAndFilm(t *testing.T) {
	for _, frame := range []raft.Time{20 * ms, 100 * ms, 300 * ms} {
		p := settled(t, "")
		from := p.At()
		p.Do(trace.Command{Kind: trace.CommandKill, Node: leader(p)})
		got := map[string][]standstill{"at the edge": standstills(p, frame)}
		want := []standstill{{p.State().Node(leader(p)).Since, 600 * ms}}
		var film []raft.Time
		for _, m := range p.Retrace(from, p.At(), frame, 3000) {
			film = append(film, m.At)
			if (m.Ordinal > 0) != (m.At == want[0].at) {
				t.Errorf("the film has the frame %+v", m)
			}
		}
		got["in a film"] = standstillsIn(film, frame)
		p.SeekTime(from)
		got["after rewinding"] = standstills(p, frame)
		for name, holds := range got {
			if !slices.Equal(holds, want) {
				t.Errorf("%s, with frames of %v: holds %v, want %v", name, frame, holds, want)
			}
		}
		p.SeekTime(from)
		p.Tick(frame)
		p.SeekTime(want[0].at + ms)
		if holds := standstills(p, frame); holds != nil {
			t.Errorf("a seek past the election holds at %v", holds)
		}
		p.SeekTime(from)
		p.PlayTo(want[0].at + 1)
		if holds := standstills(p, frame); !slices.Equal(holds, want) || p.At() != want[0].at+1 {
			t.Errorf("PlayTo holds at %v and ends at %v", holds, p.At())
		}
	}
}

func TestAWriteIsHeldBeforeItsLateRepliesArrive(t *testing.T) {
	for name, p := range map[string]*Player{"jitter": settled(t, ""), "no jitter": withoutJitter(t)} {
		p.Do(visitorWrite)
		playToHold(t, p, 100*ms)
		c, commit := p.Clock(), p.State().Node(leader(p)).Commit
		if knownCopies(p) != 3 || commit != 2 || !c.Playing || !c.Live || !p.Moving() {
			t.Errorf("%q: %d copies, commit index %d, clock %+v", name, knownCopies(p), commit, c)
		}
		if play(t, p, 600*ms); name == "jitter" && p.Clock().Speed != minLateSpeed {
			t.Errorf("the late replies arrive at the speed %v", p.Clock().Speed)
		}
	}
}

func TestWhichCommitsAreHeld(t *testing.T) {
	for name, c := range map[string]struct {
		act  func(*Player)
		want int
	}{
		"a write":       {func(p *Player) { p.Do(visitorWrite) }, 1},
		"a burst":       {func(p *Player) { p.Do(visitorWrite); p.Do(visitorWrite); p.Do(visitorWrite) }, 1},
		"a read":        {func(p *Player) { p.Do(trace.Command{Kind: trace.CommandRead, Key: "z"}) }, 0},
		"a fixed speed": {func(p *Player) { p.SetSpeed(SimulationSpeed); p.Do(visitorWrite) }, 0},
		"background clients": {func(p *Player) {
			p.Do(trace.Command{Kind: trace.CommandSet, Setting: trace.SettingClients, Settings: trace.Settings{Clients: 4}})
		}, 0},
	} {
		p := settled(t, "")
		c.act(p)
		if got := standstills(p, frame); len(got) != c.want {
			t.Errorf("%s: holds %v, want %d", name, got, c.want)
		}
	}
}

func TestAVisitorCanPauseStepAndActDuringAHold(t *testing.T) {
	p := withoutJitter(t)
	p.Do(visitorWrite)
	playToHold(t, p, 100*ms)
	at := p.At()
	p.Hold()
	if p.Tick(raft.Second); p.At() != at || knownCopies(p) != 3 {
		t.Errorf("pausing moved from %v to %v, with %d copies", at, p.At(), knownCopies(p))
	}
	p.Step(ByMessage, 1)
	if p.Tick(frame); p.At() != at || p.InPast() {
		t.Errorf("after a step the clock is %+v", p.Clock())
	}
	p.Do(trace.Command{Kind: trace.CommandKill, Node: leader(p)})
	if p.Tick(frame); leader(p) != 0 {
		t.Error("the next frame does not show the effect of a command")
	}
}

func TestARecordingSavedDuringAHoldEndsAtTheDecision(t *testing.T) {
	p := withoutJitter(t)
	p.Do(visitorWrite)
	playToHold(t, p, 100*ms)
	var file bytes.Buffer
	if err := p.Record(&file, ""); err != nil {
		t.Fatal(err)
	}
	recording, err := trace.OpenRecording(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	events, _, _ := recording.Next(p.Edge().At, make([]trace.Event, 0, p.line.Len()+1))
	if got := uint64(len(events)); got != p.Ordinal() || got == p.line.Len() {
		t.Errorf("the recording has %d of %d events, want %d", got, p.line.Len(), p.Ordinal())
	}
}

func TestAReplayHoldsAtTheDecision(t *testing.T) {
	p, source := afterFailover(t)
	for _, want := range []string{"won", "committed"} {
		if err := p.Replay(); err != nil {
			t.Fatal(err)
		}
		held := replayFrame
		for r := p.Replaying(); p.Replaying() != nil; {
			before := r.Played()
			if source.frames(p, replayFrame); r.Played() == before && r.Steps()[len(r.Steps())-1].What == want {
				held += replayFrame
			}
		}
		if held != 600*ms {
			t.Errorf("the replay holds for %v at %q, want 600 ms", held, want)
		}
		p.Do(visitorWrite)
		source.frames(p, raft.Second)
	}
}

func TestRepliesArriveOneByOneInAReplay(t *testing.T) {
	p := planner{Replay: &Replay{cues: []cue{{}}, flights: map[leg]*flight{}}, ready: map[raft.NodeID]raft.Time{}}
	for _, want := range []raft.Time{1200 * ms, 1450 * ms, 1700 * ms} {
		p.flights[leg{}] = &flight{travel: replayFlight}
		if p.arrive(&trace.Event{}, leg{}); p.wall != want {
			t.Errorf("a reply arrives at %v, want %v", p.wall, want)
		}
	}
}

func TestASnapshotIsVisibleOnAFastNetwork(t *testing.T) {
	p, visible := settled(t, "&roundTrip=2"), raft.Time(0)
	follower := leader(p)%5 + 1
	for _, c := range []trace.Command{{Kind: trace.CommandKill, Node: follower}, visitorWrite,
		{Kind: trace.CommandSnapshot}, {Kind: trace.CommandRestart, Node: follower}} {
		p.Do(c)
		visible = 0
		for range 1000 {
			if p.Tick(frame); flightSpeed(p.State(), func(c trace.Class) bool { return c == trace.ClassSnapshot }) > 0 {
				visible += frame
			}
		}
	}
	if visible < 250*ms {
		t.Errorf("the snapshot is in flight for %v", visible)
	}
}
