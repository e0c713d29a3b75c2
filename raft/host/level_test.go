package host_test

import (
	"errors"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

func (o *outside) Announced(id raft.NodeID) host.Announcement {
	if a, differs := o.announced[id]; differs {
		return a
	}
	return host.Announcement{Level: machine.MaxLevel, Known: true, Current: true}
}

func (o *outside) Body(raft.Entry) ([]byte, error) { return nil, errors.New("no such entry") }

// announce sets what all servers know about the level of one of them.
func (g *group) announce(id raft.NodeID, a host.Announcement) {
	for _, o := range g.out {
		o.announced = map[raft.NodeID]host.Announcement{id: a}
	}
}

func announced(level uint32) host.Announcement {
	return host.Announcement{Level: level, Known: true, Current: true}
}

var (
	create = machine.Command{Op: machine.OpCreate, Key: "new"}.Encode()
	lease  = machine.Command{Op: machine.OpPut, Key: "lease", TTL: 3600 * raft.Second}.Encode()
	renew  = machine.Command{Op: machine.OpRenew, Key: "lease"}.Encode()
)

func TestALevelRisesWithAllMembersAndThenNeedsOnlyAQuorum(t *testing.T) {
	g := newGroup(t, 3, host.Options{CheckLevels: true})
	leader := g.elect()
	for i, step := range []struct {
		third host.Announcement
		write []byte
		why   raft.Reason
		level uint32
	}{
		{host.Announcement{}, create, raft.WhyUnannounced, 0},
		{announced(0), create, raft.WhyOldMember, 0},
		{announced(2), create, raft.WhyNone, 1},
		{announced(2), lease, raft.WhyOldMember, 1},
		{host.Announcement{}, create, raft.WhyNone, 1},
		{host.Announcement{}, lease, raft.WhyUnannounced, 1},
		{host.Announcement{Level: 2}, lease, raft.WhyUnannounced, 1},
		{host.Announcement{Level: 3, Known: true}, lease, raft.WhyNone, 3},
		{host.Announcement{}, renew, raft.WhyNone, 3},
		{announced(0), renew, raft.WhyNone, 3},
	} {
		g.announce(3, step.third)
		if a := g.write(leader, step.write); a.body.Why != step.why || leader.h.Level() != step.level {
			t.Errorf("step %d: the answer is %+v, and the level %d", i, a.body, leader.h.Level())
		}
	}
}

func TestAGuardIsRemovedWhileAMemberIsTooOldForIt(t *testing.T) {
	for third, want := range map[uint32]uint32{2: 0, 3: 3} {
		g := newGroup(t, 3, host.Options{CheckLevels: true})
		leader := g.elect()
		g.announce(3, announced(third))
		leader.h.KV().LimitSessions(1) // so that Admit keeps the guard
		put := machine.Command{Op: machine.OpPut, Key: "k", Session: [16]byte{1}, Seq: 1}
		if a := g.write(leader, machine.Guard(1, put.Encode())); !a.result.Done || leader.h.Level() != want {
			t.Errorf("a member of level %d: the answer is %+v, and the level %d", third, a,
				leader.h.Level())
		}
	}
}

func TestAMemberThatIsTooOldReceivesOnlyHeartbeats(t *testing.T) {
	for name, c := range map[string]struct {
		fourth    host.Announcement
		compacted bool
	}{
		"entries":           {announced(2), false},
		"a snapshot":        {announced(2), true},
		"never announced":   {host.Announcement{}, false},
		"may be downgraded": {host.Announcement{Level: 3, Known: true}, true},
	} {
		opt := host.Options{CheckLevels: true, SnapshotEvery: 4}
		g := newGroup(t, 3, opt)
		leader := g.elect()
		for range 4 {
			g.write(leader, lease)
		}
		if c.compacted {
			g.durable(leader)
		}
		fourth := g.add(config(4, 3), opt)
		g.announce(4, c.fourth)
		change := func(ch raft.Change) trace.Answered {
			leader.h.Change(g.now, trace.EventID{}, ch)
			g.beat(30)
			return leader.answers[len(leader.answers)-1].body
		}
		change(raft.Change{Learn: []raft.NodeID{4}})
		if st := fourth.h.Status(); st.Last.Index != 0 || st.Leader != 1 || len(fourth.coming) > 0 {
			t.Errorf("%s: the old member has %+v", name, st)
		}
		vote := raft.Change{Vote: []raft.NodeID{4}}
		if c.fourth.Current && change(vote).Why != raft.WhyOldMember {
			t.Errorf("%s: the old member's promotion was not refused", name)
		}
		g.announce(4, announced(3))
		if a := change(vote); a.Outcome != raft.OutcomeOK || !fourth.h.KV().HasExpiries() {
			t.Errorf("%s: after the upgrade, the promotion returns %+v", name, a)
		}
	}
}

// A new leader may have a write with a TTL in its log that it has not applied yet. It must neither
// send that entry to an old member, nor blame that member for refusing a renewal.
func TestANewLeaderWaitsForItsLogBeforeItRefusesAWrite(t *testing.T) {
	g := newGroup(t, 3, host.Options{CheckLevels: true})
	first, second, third := g.elect(), g.out[1], g.out[2]
	first.h.Request(g.now, trace.EventID{}, "put", "", "", lease)
	first.h.Do(g.now)
	first.mail = first.mail[:1] // only S2 receives the entry
	g.one(first)
	g.announce(3, announced(2))
	first.h.Transfer(g.now, trace.EventID{}, 2)
	for i := 0; second.h.Status().Role != raft.Leader; i++ {
		if i == 20 {
			t.Fatal("S2 is not elected")
		}
		g.one(second)
		g.one(first)
	}
	second.h.Request(g.now, trace.EventID{}, "renew", "", "", renew)
	second.h.Do(g.now)
	if a := second.answers[0].body; a.Why != raft.WhyOwnTermFirst {
		t.Errorf("before the log is applied, the answer is %+v", a)
	}
	g.settle()
	if a := g.write(second, renew); !a.result.Done || third.h.Status().Last.Index != 1 {
		t.Errorf("the renewal returns %+v, and the old member has %+v", a, third.h.Status().Last)
	}
}
