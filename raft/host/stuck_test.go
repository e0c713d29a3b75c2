package host_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestALeaderWhoseMachineHangsHandsOverToOneThatWorks(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, func(c *raft.Config) { c.MaxPending = 3 })
	hung := g.servers[0]
	hung.apply, g.servers[1].apply = forever, forever
	waiting := g.write(hung, "a")
	g.run(1900*milli, g.writeOnce)
	g.wantLeader(1, 1)
	g.run(400*milli, nil)
	g.wantLeader(3, 2)
	if a, _ := hung.answerTo(waiting); a.Outcome != raft.OutcomeUnknown ||
		a.Why != raft.WhySlowMachine {
		t.Errorf("the client of the former leader got %+v", a)
	}
	late, served := g.write(hung, "b"), g.write(g.leader(), "c")
	g.run(100*milli, nil)
	if a, _ := hung.answerTo(late); a.Why != raft.WhyNotLeader || a.Leader != 3 {
		t.Errorf("a later write at the former leader got %+v", a)
	}
	if a, ok := g.leader().answerTo(served); !ok || a.Outcome != raft.OutcomeOK {
		t.Errorf("a write at the new leader got %+v", a)
	}
}

func TestAHandoverThatSucceedsAfterItsTimeoutReleasesTheClients(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, nil)
	hung := g.servers[0]
	hung.apply = forever
	var delayed []raft.Message
	g.drop = func(m raft.Message) bool {
		_, is := m.Body.(*raft.TimeoutNow)
		if is {
			delayed = append(delayed, m)
		}
		return is
	}
	waiting := g.write(hung, "a")
	for end := g.now + 5*second; len(hung.notes(raft.NoteTransferEnded)) == 0 && g.now < end; {
		g.run(5*milli, nil)
	}
	g.wantLeader(1, 1)
	g.drop, hung.mail = nil, append(hung.mail, delayed...)
	g.run(100*milli, nil)
	g.wantLeader(delayed[0].To, 2)
	if a, _ := hung.answerTo(waiting); a.Outcome != raft.OutcomeUnknown ||
		a.Why != raft.WhySlowMachine {
		t.Errorf("the client of the former leader got %+v", a)
	}
}

func TestALeaderWhoseMachineIsMuchSlowerHandsOver(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, nil)
	g.servers[0].apply = 500 * milli
	g.run(5*second, g.writeOnce)
	g.wantLeader(2, 2)
}

func TestAFormerLeaderWithAFullBacklogNamesTheNewLeader(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, func(c *raft.Config) { c.MaxPending = 3 })
	hung := g.servers[0]
	hung.apply = forever
	g.run(100*milli, g.writeOnce)
	hung.h.Transfer(g.now, trace.EventID{}, 2)
	g.run(100*milli, nil)
	ref := g.write(hung, "a")
	g.run(10*milli, nil)
	if a, _ := hung.answerTo(ref); a.Why != raft.WhyNotLeader || a.Leader != 2 {
		t.Errorf("got %+v", a)
	}
}

func TestALeaderStaysIfAllMachinesAreAboutEquallySlow(t *testing.T) {
	testenv.Slow(t)
	for name, test := range map[string]func(*timedGroup){
		"one entry takes 10 s, and 13 s on the leader": func(g *timedGroup) {
			g.servers[0].apply, g.servers[1].apply, g.servers[2].apply = 13*second, 10*second, 10*second
			g.writeOnce()
			g.run(20*second, nil)
		},
		"all hang": func(g *timedGroup) {
			g.servers[0].apply, g.servers[1].apply, g.servers[2].apply = forever, forever, forever
			g.run(20*second, g.writeOnce)
		},
		"writes arrive faster than any machine applies them": func(g *timedGroup) {
			g.servers[0].apply, g.servers[1].apply, g.servers[2].apply = 20*milli, 15*milli, 15*milli
			g.run(20*second, g.writeOnce)
		},
		"the leader's machine is busy with reads": func(g *timedGroup) {
			g.servers[0].read = 20 * milli
			g.run(10*second, func() { g.writeOnce(); g.read(g.servers[0]) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTimedGroup(t, host.Options{}, nil)
			test(g)
			g.wantLeader(1, 1)
		})
	}
}

// longCalls start a call of the given duration on the machine of S1.
var longCalls = map[string]func(*timedGroup, raft.Time){
	"read": func(g *timedGroup, takes raft.Time) {
		g.servers[0].read = takes
		g.read(g.servers[0])
	},
	"backup": func(g *timedGroup, takes raft.Time) {
		g.servers[0].snapshot = takes
		g.servers[0].h.Inspect(func(m machine.StateMachine, _ raft.Mark) { m.Snapshot() })
	},
	"snapshot": func(g *timedGroup, takes raft.Time) {
		g.servers[0].snapshot = takes
		if err := g.servers[0].h.Compact(); err != nil {
			g.t.Fatal(err)
		}
	},
}

// writeEvery makes one write per interval during span.
func (g *timedGroup) writeEvery(interval, span raft.Time) {
	for range span / interval {
		g.writeOnce()
		g.run(interval, nil)
	}
}

func (g *timedGroup) setApply(takes raft.Time) {
	for _, s := range g.servers {
		s.apply = takes
	}
}

func TestABusyMachineIsNotTakenForAStuckOne(t *testing.T) {
	testenv.Slow(t)
	for name, test := range map[string]struct {
		takes     raft.Time
		meanwhile func(*timedGroup)
		leader    raft.NodeID
	}{
		"hangs on an idle leader": {forever, func(g *timedGroup) {
			g.run(15*second, nil)
			g.wantLeader(1, 1)
			g.run(3*second, nil)
		}, 2},
		"hangs under writes": {forever, func(g *timedGroup) {
			g.writeEvery(second, 15*second)
			g.wantLeader(1, 1)
			g.writeEvery(second, 3*second)
		}, 2},
		"is followed by long reads without a pause": {4 * second, func(g *timedGroup) {
			for range 10 {
				longCalls["read"](g, 4*second)
			}
			g.writeEvery(second, 50*second)
		}, 1},
		"leaves a long backlog": {14 * second, func(g *timedGroup) {
			g.setApply(70 * milli)
			g.writeEvery(100*milli, 60*second)
		}, 1},
		"delays entries that are slow everywhere": {8 * second, func(g *timedGroup) {
			g.setApply(3 * second)
			g.writeEvery(second, 2*second)
			g.run(15*second, nil)
		}, 1},
		"is followed by a hung Apply": {10 * second, func(g *timedGroup) {
			g.servers[0].apply = forever
			g.writeEvery(second, 10*second)
			g.wantLeader(1, 1)
			g.run(2500*milli, nil)
		}, 2},
		"does not excuse a slow Apply after catching up": {10 * second, func(g *timedGroup) {
			g.writeEvery(second, 11*second)
			g.wantLeader(1, 1)
			g.servers[0].apply = 500 * milli
			g.writeEvery(50*milli, 5*second)
		}, 2},
	} {
		for kind, begin := range longCalls {
			t.Run("a "+kind+" "+name, func(t *testing.T) {
				g := newTimedGroup(t, host.Options{SnapshotEvery: 1 << 20}, nil)
				begin(g, test.takes)
				g.run(50*milli, nil)
				test.meanwhile(g)
				g.wantLeader(test.leader, raft.Term(test.leader))
			})
		}
	}
}

func TestApplyAndSnapshotInOneJobHaveTheirOwnLimits(t *testing.T) {
	g := newTimedGroup(t, host.Options{SnapshotEvery: 1}, nil)
	g.servers[0].snapshot = 4 * second
	g.writeEvery(5*second, 5*second)
	g.wantLeader(1, 1)
	g.servers[0].apply = forever
	g.writeEvery(second, 3*second)
	g.wantLeader(2, 2)
}

func TestALeaderStaysIfItsFollowersDoNotReportTheirMachines(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, func(c *raft.Config) { c.TrackMachines = c.ID == 1 })
	g.servers[0].apply = forever
	g.run(5*second, g.writeOnce)
	g.wantLeader(1, 1)
	g.servers[0].h.StepDown()
	g.run(100*milli, nil)
	g.wantLeader(2, 2)
}

func TestAPreferredServerLeadsAgainOnlyWhenItsMachineWorks(t *testing.T) {
	g := newTimedGroup(t, host.Options{}, func(c *raft.Config) { c.Preferred = []raft.NodeID{1} })
	hung := g.servers[0]
	hung.apply = forever
	g.writeOnce()
	g.run(30*second, nil)
	g.wantLeader(2, 2)
	if n := g.leader().notes(raft.NoteTransferRefused); len(n) != 1 ||
		n[0].Why != raft.WhySuccessorBehind {
		t.Errorf("the leader's reasons: %+v", n)
	}
	hung.apply, hung.busy = 0, 0
	g.run(4*second, nil)
	g.wantLeader(1, 3)
}

func TestAHandoverWithoutATargetAvoidsAMachineThatIsBehind(t *testing.T) {
	for name, handOver := range map[string]func(*host.Host, raft.Time){
		"shutdown":  func(h *host.Host, _ raft.Time) { h.StepDown() },
		"transfer":  func(h *host.Host, now raft.Time) { h.Transfer(now, trace.EventID{}, 0) },
		"full disk": func(h *host.Host, now raft.Time) { h.Room(now, false) },
		"disk error": func(h *host.Host, now raft.Time) {
			h.SaveFailed(now, 1, "input/output error")
		},
		"removal": func(h *host.Host, now raft.Time) {
			h.Change(now, trace.EventID{}, raft.Change{Remove: []raft.NodeID{1}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTimedGroup(t, host.Options{}, func(c *raft.Config) {
				c.Preferred = []raft.NodeID{1, 2}
			})
			g.servers[1].apply = 50 * milli
			g.run(second, g.writeOnce)
			handOver(g.servers[0].h, g.now)
			g.run(100*milli, nil)
			g.wantLeader(3, 2)
		})
	}
}
