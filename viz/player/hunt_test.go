package player

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// fresh opens a simulated cluster that nobody has watched yet.
func fresh(t *testing.T, uri string) *Player {
	t.Helper()
	cfg, err := sim.ParseURI(uri)
	if err != nil {
		t.Fatal(err)
	}
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	p := New(c, NewDesk(0))
	p.Tick(0)
	return p
}

// runs has the play-head run until something, and gives the event behind which it then stands, and
// why it does not.
func runs(t *testing.T, p *Player, u Until) (*trace.Event, string) {
	t.Helper()
	ticket := p.desk.Ticket()
	if err := p.RunUntil(u, ticket); err != nil {
		return nil, err.Error()
	}
	for range 5000 {
		if !p.Clock().Playing {
			t.Fatalf("until %+v: it does not run, and has no answer", u)
		}
		p.Tick(frame)
		for _, a := range p.desk.Fetch(nil) {
			if a.Ticket != ticket {
				continue
			}
			if c := p.Clock(); c.Playing || c.Until != "" {
				t.Fatalf("until %+v: it has an answer and goes on: %+v", u, c)
			}
			ev, _ := p.Event(p.Ordinal() - 1)
			return &ev, a.Why
		}
	}
	t.Fatalf("until %+v: no answer comes", u)
	return nil, ""
}

func note(ev *trace.Event) raft.Note {
	d, _ := ev.Body.(trace.Decided)
	return d.Note
}

// A simulation runs until something is so, and holds behind the very event.
func TestRunUntil(t *testing.T) {
	p := fresh(t, "sim:?nodes=5&seed=7&scenario=quiet")
	old := raft.NodeID(0)
	kill := func() { p.Do(trace.Command{Kind: trace.CommandKill, Node: old}) }
	write := func() { p.Do(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "9"}) }
	pause := func() { p.Do(trace.Command{Kind: trace.CommandPause, Node: old%5 + 1}) }
	for _, c := range []struct {
		first func()
		until Until
		ends  func(ev *trace.Event) bool
	}{
		{nil, Until{What: "leader"}, func(ev *trace.Event) bool {
			old = ev.ID.Node
			return note(ev).Kind == raft.NoteBecameLeader
		}},
		{nil, Until{What: "commit"}, func(ev *trace.Event) bool {
			return note(ev).Kind == raft.NoteCommitAdvanced && ev.ID.Node == old
		}},
		{write, Until{What: "commit", Value: 2, Node: 3}, func(ev *trace.Event) bool {
			return note(ev).Kind == raft.NoteCommitAdvanced && ev.ID.Node == 3
		}},
		{pause, Until{What: "fault"}, func(ev *trace.Event) bool {
			return ev.Body.Kind() == trace.KindPaused
		}},
		{kill, Until{What: "noLeader"}, func(ev *trace.Event) bool {
			return ev.Body.Kind() == trace.KindCrashed
		}},
		{nil, Until{What: "term", Value: 2}, func(ev *trace.Event) bool {
			return note(ev).Kind == raft.NoteBecameCandidate
		}},
	} {
		if c.first != nil {
			p.Now()
			c.first()
		}
		from := p.At()
		ev, why := runs(t, p, c.until)
		if why != "" || !c.ends(ev) || p.At() != ev.At || ev.At < from {
			t.Errorf("until %+v from %d on: it stands at %d behind %+v: %s", c.until, from, p.At(),
				ev, why)
		}
	}
	if _, why := runs(t, p, Until{What: "commit", Value: 2}); why != "nothing would change" {
		t.Errorf("an index that is committed: %q", why)
	}
	if _, why := runs(t, p, Until{What: "rain"}); !strings.Contains(why, "is unknown") {
		t.Errorf("until what nobody knows: %q", why)
	}
}

// From moment to moment one comes to the same places forwards and back.
func TestMomentsBothWays(t *testing.T) {
	p := fresh(t, "sim:?nodes=5&seed=7&scenario=quiet")
	for _, c := range []trace.Command{
		{Kind: trace.CommandKill, Node: 1}, {Kind: trace.CommandPropose, Key: "x", Value: "9"},
		{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{2, 3}, {4, 5}}},
		{Kind: trace.CommandRestart, Node: 1}, {Kind: trace.CommandHealAll},
		{Kind: trace.CommandChange, Change: raft.Change{Remove: []raft.NodeID{1}}},
	} {
		_ = p.SeekTime(p.At() + 1200*ms)
		for p.Clock().Seeking {
			p.Tick(frame)
		}
		p.Do(c)
		p.Tick(frame)
	}
	_ = p.SeekTime(0)
	p.Hold()
	var on []uint64
	for range 9 {
		ev, why := runs(t, p, Until{What: "moment"})
		if why != "" {
			t.Fatal(why)
		}
		t.Logf("%d: %v %v", ev.At, ev.Body.Kind(), note(ev).Kind)
		on = append(on, p.Ordinal())
	}
	var back []uint64
	for range len(on) - 1 {
		if _, why := runs(t, p, Until{What: "moment", Back: true}); why != "" {
			t.Fatal(why)
		}
		back = append(back, p.Ordinal())
	}
	slices.Reverse(back)
	if !slices.Equal(on[:len(on)-1], back) {
		t.Errorf("forwards it stands behind %v events, and back behind %v", on, back)
	}
	_, why := runs(t, p, Until{What: "moment", Back: true})
	if why != "There is no earlier one." {
		t.Errorf("before the first one: %q", why)
	}
}

// What does not come has an answer: after an hour, at a recording's end, when somebody holds.
func TestWhatDoesNotCome(t *testing.T) {
	for _, c := range []struct {
		name string
		end  raft.Time
		act  func(*Player)
		want string
	}{
		{"an hour", 0, nil, "It has not happened by 1:00:00."},
		{"a recording", 2 * raft.Second, nil, "It does not happen before this recording ends."},
		{"held", 0, (*Player).Hold, putOff},
		{"played", 0, (*Player).Play, putOff},
		{"closed", 0, func(p *Player) { _ = p.Close() }, putOff},
	} {
		src := newFake(trace.Driven, true)
		src.end = c.end
		p := New(src, NewDesk(0))
		p.Tick(0)
		ticket := p.desk.Ticket()
		if err := p.RunUntil(Until{What: "violation"}, ticket); err != nil {
			t.Fatal(err)
		}
		ticks(p, 3, frame)
		if c.act != nil {
			c.act(p)
		}
		var got []Answer
		for n := 0; len(got) == 0 && n < 5000; n++ {
			got = p.desk.Fetch(nil)
			p.Tick(frame)
		}
		want := Answer{Ticket: ticket, Why: c.want, Interrupted: c.act != nil}
		if len(got) == 0 || got[0] != want {
			t.Errorf("%s: the answer is %+v", c.name, got)
		}
	}
}

// What is done while it runs is done there, and may be what it runs to.
func TestActingOnTheWay(t *testing.T) {
	both(t, func(t *testing.T, src *fake) {
		p := New(src, NewDesk(0))
		p.Tick(0)
		ticket := p.desk.Ticket()
		if err := p.RunUntil(Until{What: "fault"}, ticket); err != nil {
			t.Fatal(err)
		}
		ticks(p, 5, frame)
		kill := p.Do(trace.Command{Kind: trace.CommandKill, Node: 2})
		ticks(p, 5, frame)
		got := p.desk.Fetch(nil)
		want := []Answer{{Ticket: kill, Accepted: true}, {Ticket: ticket, Accepted: true}}
		if !slices.Equal(got, want) || p.Clock().Playing {
			t.Errorf("the answers are %+v, and the clock %+v", got, p.Clock())
		}
	})
}

// At the edge of a running source the play-head waits for what comes, and then stays there.
func TestRunUntilOfARunningSource(t *testing.T) {
	src := newFake(trace.Running, false)
	p := New(src, NewDesk(0))
	src.emit(raft.Second, trace.Applied{})
	ticks(p, 2, frame)
	ticket := p.desk.Ticket()
	if err := p.RunUntil(Until{What: "fault"}, ticket); err != nil {
		t.Fatal(err)
	}
	src.now = 2 * raft.Second
	ticks(p, 50, frame)
	if c := p.Clock(); c.Until != "fault" || !c.Playing || !c.Live {
		t.Errorf("while it waits the clock is %+v", c)
	}
	src.emit(3*raft.Second, trace.Crashed{Node: 2})
	src.now = 9 * raft.Second
	ticks(p, 50, frame)
	if c := p.Clock(); c.At != 3*raft.Second || c.Playing || c.Live {
		t.Errorf("when it has come the clock is %+v", c)
	}
	got := p.desk.Fetch(nil)
	if len(got) != 1 || got[0] != (Answer{Ticket: ticket, Accepted: true}) {
		t.Errorf("the answer is %+v", got)
	}
}
