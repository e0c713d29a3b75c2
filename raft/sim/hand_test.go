package sim

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

const ms = raft.Millisecond

// byHand gives the command that does something to one message.
func byHand(act trace.HandAct, msg trace.EventID) trace.Command {
	return trace.Command{Kind: trace.CommandMessage, Hand: trace.Handling{Act: act, Message: msg}}
}

// flying runs a settled cluster until a message has left whose Sent is what is wanted.
func flying(t *testing.T, c *Cluster, is func(*raft.Message) bool) (trace.EventID, trace.Sent) {
	t.Helper()
	for range 100_000 {
		evs, _ := c.Step(c.Now()+raft.Second, nil)
		for i := range evs {
			if s, ok := evs[i].Body.(trace.Sent); ok && is(&s.Message) {
				return evs[i].ID, s
			}
		}
	}
	t.Fatal("no such message was sent")
	return trace.EventID{}, trace.Sent{}
}

func heartbeatTo(to raft.NodeID) func(*raft.Message) bool {
	return func(m *raft.Message) bool { return m.To == to && trace.ClassOf(m) == trace.ClassHeartbeat }
}

// fates gives when each copy of a message was delivered, and why it was dropped.
func fates(evs []trace.Event, msg trace.EventID) (delivered []raft.Time, dropped []trace.DropWhy) {
	for i := range evs {
		switch b := evs[i].Body.(type) {
		case trace.Delivered:
			if b.Msg == msg {
				delivered = append(delivered, evs[i].At)
			}
		case trace.Dropped:
			if b.Msg == msg {
				dropped = append(dropped, b.Why)
			}
		}
	}
	return delivered, dropped
}

// plans gives the times of arrival that a message was given, by copy.
func plans(evs []trace.Event, msg trace.EventID) (dues []raft.Time) {
	for i := range evs {
		switch b := evs[i].Body.(type) {
		case trace.Rescheduled:
			if b.Msg == msg {
				dues = append(dues, b.Due)
			}
		case trace.Duplicated:
			if b.Msg == msg {
				dues = append(dues, b.Due)
			}
		}
	}
	return dues
}

func TestADroppedMessageDiesByHand(t *testing.T) {
	c, _, follower := settled(t)
	msg, sent := flying(t, c, heartbeatTo(follower))
	evs := taken(t, c, byHand(trace.HandDrop, msg), 100*ms)
	if got, why := fates(evs, msg); len(got) != 0 || !slices.Equal(why, []trace.DropWhy{trace.DropPerson}) {
		t.Errorf("%+v: delivered %v, dropped %v", sent.Message, got, why)
	}
	refused(t, c, byHand(trace.HandDrop, msg), "has arrived, it was lost, or it was never sent")
}

func TestAHeldMessageStaysAndGoesOnWithTheRestOfItsWay(t *testing.T) {
	c, _, follower := settled(t)
	msg, sent := flying(t, c, heartbeatTo(follower))
	runTo(t, c, c.Now()+2*ms)
	rest := sent.Due - c.Now()
	evs := taken(t, c, byHand(trace.HandHold, msg), 3*raft.Second)
	if got, why := fates(evs, msg); len(got)+len(why) != 0 ||
		!slices.Equal(plans(evs, msg), []raft.Time{0}) {
		t.Fatalf("held: delivered %v, dropped %v, plans %v", got, why, plans(evs, msg))
	}
	refused(t, c, byHand(trace.HandHold, msg), "already held")
	refused(t, c, trace.Command{Kind: trace.CommandMessage, Hand: trace.Handling{
		Act: trace.HandDelay, Message: msg, By: ms}}, "release it first")
	at := c.Now()
	evs = taken(t, c, byHand(trace.HandRelease, msg), raft.Second)
	if got, _ := fates(evs, msg); !slices.Equal(got, []raft.Time{at + rest}) ||
		!slices.Equal(plans(evs, msg), []raft.Time{at + rest}) {
		t.Errorf("released at %d with %d to go: delivered at %v, planned for %v", at, rest, got,
			plans(evs, msg))
	}
	refused(t, c, byHand(trace.HandRelease, msg), "not on its way")
}

func TestADelayedMessageIsOvertaken(t *testing.T) {
	c, _, follower := settled(t)
	msg, sent := flying(t, c, heartbeatTo(follower))
	late := byHand(trace.HandDelay, msg)
	late.Hand.By = 200 * ms
	evs := taken(t, c, late, raft.Second)
	if got, _ := fates(evs, msg); !slices.Equal(got, []raft.Time{sent.Due + 200*ms}) {
		t.Errorf("planned for %d and delayed by 200 ms, it came at %v", sent.Due, got)
	}
	if n := count(evs, func(ev *trace.Event, b trace.Delivered) bool {
		return b.Msg.Node == msg.Node && b.Msg.N > msg.N && ev.ID.Node == follower &&
			ev.At < sent.Due+200*ms
	}); n == 0 {
		t.Error("no later message of the leader overtook it")
	}
	refused(t, c, trace.Command{Kind: trace.CommandMessage, Hand: trace.Handling{
		Act: trace.HandDelay, Message: msg, By: 0}}, "by more than 0 and at most 3600 s")
}

func TestADuplicatedMessageComesTwice(t *testing.T) {
	c, _, follower := settled(t)
	msg, sent := flying(t, c, heartbeatTo(follower))
	taken(t, c, byHand(trace.HandHold, msg), 0)
	evs := taken(t, c, byHand(trace.HandDuplicate, msg), raft.Second)
	if got, _ := fates(evs, msg); len(got) != 1 {
		t.Fatalf("the copy of a held message: delivered %v, want once", got)
	}
	evs = taken(t, c, byHand(trace.HandDuplicate, msg), 0)
	evs = append(evs, taken(t, c, byHand(trace.HandRelease, msg), raft.Second)...)
	copies := map[uint32]bool{}
	count(evs, func(_ *trace.Event, b trace.Delivered) bool {
		if b.Msg == msg {
			copies[b.Copy] = true
		}
		return false
	})
	if !copies[0] || !copies[3] || len(copies) != 2 {
		t.Errorf("the message sent at %d and its second copy: came as %v", sent.Due, copies)
	}
}

// Whoever is delivered now passes through whatever its link does.
func TestDeliveredNow(t *testing.T) {
	c, leader, follower := settled(t)
	msg, _ := flying(t, c, heartbeatTo(follower))
	clog := trace.Command{Kind: trace.CommandLink, From: leader, To: follower,
		Link: trace.Link{Delay: 8 * ms, Clog: true}}
	evs := taken(t, c, clog, 100*ms)
	if got, _ := fates(evs, msg); len(got) != 0 {
		t.Fatalf("it came through a clogged link: %v", got)
	}
	at := c.Now()
	evs = taken(t, c, byHand(trace.HandDeliver, msg), 50*ms)
	if got, _ := fates(evs, msg); !slices.Equal(got, []raft.Time{at + 1}) {
		t.Errorf("asked for at %d, delivered at %v", at, got)
	}
	other, _ := flying(t, c, heartbeatTo(follower)) // one by one, and in any order
	evs = taken(t, c, byHand(trace.HandHold, other), 50*ms)
	evs = append(evs, taken(t, c, byHand(trace.HandRelease, other), 50*ms)...)
	if got, _ := fates(evs, other); len(got) != 1 {
		t.Errorf("released by hand on a clogged link it came %d times", len(got))
	}
	taken(t, c, trace.Command{Kind: trace.CommandKill, Node: follower}, 0)
	last, _ := flying(t, c, heartbeatTo(follower))
	refused(t, c, byHand(trace.HandDeliver, last), "is down and receives nothing")
}

// A held message outlives its sender, waits for its addressee, and dies at a door that is closed
// or on a link that is cut.
func TestHeldWhileServersComeAndGo(t *testing.T) {
	c, leader, follower := settled(t)
	msg, _ := flying(t, c, heartbeatTo(follower))
	taken(t, c, byHand(trace.HandHold, msg), 0)
	copied := byHand(trace.HandDuplicate, msg)
	taken(t, c, copied, 0)
	second := byHand(trace.HandHold, msg)
	second.Hand.Copy = 2
	taken(t, c, second, 0)
	taken(t, c, trace.Command{Kind: trace.CommandKill, Node: leader}, 0)
	taken(t, c, trace.Command{Kind: trace.CommandKill, Node: follower}, raft.Second)
	evs := taken(t, c, byHand(trace.HandRelease, msg), 100*ms)
	if got, why := fates(evs, msg); len(got) != 0 ||
		!slices.Equal(why, []trace.DropWhy{trace.DropDown}) {
		t.Errorf("released to who is down: delivered %v, dropped %v", got, why)
	}
	taken(t, c, trace.Command{Kind: trace.CommandRestart, Node: follower}, 10*ms)
	taken(t, c, trace.Command{Kind: trace.CommandPause, Node: follower}, 0)
	second.Hand.Act = trace.HandRelease
	evs = taken(t, c, second, 100*ms)
	if got, why := fates(evs, msg); len(got)+len(why) != 0 {
		t.Errorf("a paused server has taken it: %v %v", got, why)
	}
	refused(t, c, second, "is paused and will receive it later")
	evs = taken(t, c, trace.Command{Kind: trace.CommandResume, Node: follower}, 0)
	if got, _ := fates(evs, msg); len(got) != 1 {
		t.Errorf("it went on and took %d", len(got))
	}
	cut, _ := flying(t, c, func(m *raft.Message) bool { return m.From == follower })
	taken(t, c, byHand(trace.HandHold, cut), 0)
	taken(t, c, trace.Command{Kind: trace.CommandPartition,
		Groups: [][]raft.NodeID{{follower}}}, 50*ms)
	evs = taken(t, c, byHand(trace.HandRelease, cut), 100*ms)
	if _, why := fates(evs, cut); !slices.Equal(why, []trace.DropWhy{trace.DropCut}) {
		t.Errorf("released on a cut link: dropped %v", why)
	}
}

// All that a class and a link leave is meant, and nothing else.
func TestMessagesByWhatTheyAre(t *testing.T) {
	c, leader, follower := settled(t)
	flying(t, c, heartbeatTo(follower))
	all := trace.Command{Kind: trace.CommandMessage, From: leader, To: follower,
		Hand: trace.Handling{Act: trace.HandHold, Classes: trace.ClassesOf(trace.ClassVote)}}
	refused(t, c, all, "no such message is on its way")
	all.Hand.Classes, all.To = trace.ClassesOf(trace.ClassHeartbeat), 0
	evs := taken(t, c, all, 20*ms)
	if n := count(evs, func(_ *trace.Event, b trace.Rescheduled) bool {
		return b.Due == 0 && b.Msg.Node == leader
	}); n != 2 {
		t.Errorf("%d heartbeats are held, want one to each of two followers", n)
	}
	all.Hand.Act, all.Hand.Classes, all.From = trace.HandRelease, 0, 0
	evs = taken(t, c, all, 0)
	if n := count(evs, func(_ *trace.Event, b trace.Rescheduled) bool { return b.Due > 0 }); n != 2 {
		t.Errorf("%d messages were released, want 2", n)
	}
}

func TestWhatNoMessageIs(t *testing.T) {
	c, leader, follower := settled(t)
	msg, _ := flying(t, c, heartbeatTo(follower))
	for _, bad := range []struct {
		change func(*trace.Command)
		why    string
	}{
		{func(k *trace.Command) { k.Hand.Message.Node = 9 },
			"there is no server 9; the servers are S1 to S3"},
		{func(k *trace.Command) { k.Hand.Message.N += 99 }, "is not on its way"},
		{func(k *trace.Command) { k.Hand.Message.Boot = 7 }, "is not on its way"},
		{func(k *trace.Command) { k.Hand.Copy = 1 }, "is not on its way"},
		{func(k *trace.Command) { k.Hand.Act = 0 }, "does not know how to do 0"},
		{func(k *trace.Command) { k.Hand.Act = trace.HandActs }, "does not know how to do 7"},
		{func(k *trace.Command) { k.Hand.Classes = 1 << 31 }, "does not know these classes"},
		{func(k *trace.Command) { k.Hand.Message, k.To = trace.EventID{}, 4 },
			"there is no server 4"},
		{func(k *trace.Command) {
			k.Hand.Message, k.From, k.To = trace.EventID{}, leader, leader
		}, "no such message"},
		{func(k *trace.Command) { k.Hand.Act = trace.HandRelease }, "it is not held"},
		{func(k *trace.Command) { k.Hand.Act, k.Hand.By = trace.HandDelay, -1 }, "delayed by more"},
		{func(k *trace.Command) {
			k.Hand.Act, k.Hand.By = trace.HandDelay, maxDelay+1
		}, "delayed by more"},
	} {
		cmd := byHand(trace.HandDrop, msg)
		bad.change(&cmd)
		refused(t, c, cmd, bad.why)
	}
}

// Whoever doubles all that flies, again and again, comes to an end.
func TestCopiesByHandAreBounded(t *testing.T) {
	testenv.Slow(t)
	c, _, follower := settled(t)
	flying(t, c, heartbeatTo(follower))
	all := trace.Command{Kind: trace.CommandMessage, Hand: trace.Handling{Act: trace.HandHold}}
	taken(t, c, all, 0)
	all.Hand.Act = trace.HandDuplicate
	for range 40 {
		hold := all
		hold.Hand.Act = trace.HandHold
		do(t, c, all)
		do(t, c, hold)
	}
	if len(c.held) > mostCopies+100 || c.copies != mostCopies {
		t.Errorf("%d messages are held, %d copies were made", len(c.held), c.copies)
	}
	refused(t, c, all, "4096 messages were copied by hand")
}

// The same acts at the same places make the same run, in a clone and in a Redo as well.
func TestHandsAreDeterministic(t *testing.T) {
	for _, seed := range seeds(t, 6) {
		cfg := DefaultConfig()
		cfg.Nodes, cfg.Seed, cfg.Clients = 3, seed, 2
		c := start(t, cfg)
		c.KeepActions()
		k := check.New(c.Header())
		see := func(evs []trace.Event) {
			for i := range evs {
				for _, v := range k.Observe(&evs[i]) {
					t.Errorf("seed %d: %s", seed, v.Text)
				}
			}
		}
		var middle *Cluster
		var rungs []Rung
		for i := range 60 {
			see(runTo(t, c, raft.Time(i+20)*20*ms))
			cmd := trace.Command{Kind: trace.CommandMessage, From: raft.NodeID(i % 4),
				Hand: trace.Handling{Act: trace.HandAct(i%6 + 1), By: 30 * ms}}
			see(do(t, c, cmd))
			if i == 30 {
				n, h := c.Run()
				middle, rungs = c.Clone(), []Rung{{n, h}}
			}
		}
		see(runTo(t, c, 3*raft.Second))
		events, hash := c.Run()
		rungs = append(rungs, Rung{events, hash})
		again := start(t, c.Config())
		again.Redo(Redo{Actions: c.Actions(), Rungs: rungs})
		runTo(t, again, 3*raft.Second)
		if n, h := again.Run(); n != events || h != hash {
			t.Errorf("seed %d: done again %d %x, want %d %x", seed, n, h, events, hash)
		}
		var later []Action
		for _, a := range c.Actions() {
			if a.Events >= rungs[0].Events {
				later = append(later, a)
			}
		}
		middle.Redo(Redo{Actions: later, Rungs: rungs})
		runTo(t, middle, 3*raft.Second)
		if n, h := middle.Run(); n != events || h != hash {
			t.Errorf("seed %d: from a copy on %d %x, want %d %x", seed, n, h, events, hash)
		}
	}
}
