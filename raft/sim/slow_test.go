package sim

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

const milli = raft.Millisecond

// production is a simulated cluster with the settings of a real server, plus statistics about its
// run.
type production struct {
	*Cluster
	t        *testing.T
	checker  *check.Checker
	elected  raft.Time // when the last leader was elected
	unstable raft.Time // when a term last began, or a leader last stepped down
	written  raft.Time // when a client's write last succeeded
	messages int
	notes    map[raft.NoteKind][]raft.Note // only the rare kinds are collected
}

func newProduction(t *testing.T, nodes int, seed uint64, adjust func(*Config)) *production {
	cfg := DefaultConfig()
	cfg.Nodes, cfg.Seed, cfg.Raft = nodes, seed, host.ServerConfig(raft.DefaultConfig())
	cfg.Batch, cfg.Patient, cfg.Link = true, 5*raft.Second, trace.Link{Delay: 200, Jitter: 200}
	if adjust != nil {
		adjust(&cfg)
	}
	c := start(t, cfg)
	return &production{Cluster: c, t: t, checker: check.New(c.Header()),
		notes: map[raft.NoteKind][]raft.Note{}}
}

// run advances the simulation by span, and fails the test on any violation.
func (p *production) run(span raft.Time) {
	p.t.Helper()
	var buf []trace.Event
	for until, reached := p.now+span, raft.Time(-1); reached < until; {
		buf, reached, _ = p.Next(until, buf[:0])
		for i := range buf {
			p.observe(&buf[i])
		}
	}
}

func (p *production) observe(ev *trace.Event) {
	for _, v := range p.checker.Observe(ev) {
		p.t.Fatalf("seed %d at %d us: %s", p.cfg.Seed, ev.At, v.Text)
	}
	switch b := ev.Body.(type) {
	case trace.Violation:
		p.t.Fatalf("seed %d at %d us: %s", p.cfg.Seed, ev.At, b.Text)
	case trace.Sent:
		p.messages++
	case trace.Returned:
		if b.Outcome == raft.OutcomeOK && b.Value == "" {
			p.written = ev.At
		}
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteBecameLeader:
			p.elected = ev.At
		case raft.NoteBecameCandidate, raft.NoteQuorumLost:
			p.unstable = ev.At
		case raft.NoteSlow, raft.NoteTimeoutChanged, raft.NoteBecamePreCand:
			p.notes[b.Note.Kind] = append(p.notes[b.Note.Kind], b.Note)
		}
	}
}

// slowDown sets the round-trip time of every link and the fsync time of every disk, each within 2
// %.
func (p *production) slowDown(roundTrip, sync raft.Time) {
	p.setAllLinks(trace.Link{Delay: roundTrip/2 + 200, Jitter: roundTrip/100 + 200})
	for i := range p.servers {
		p.setDisk(&p.servers[i], trace.Disk{Slow: sync})
	}
}

// untilElected runs until another leader is elected, and returns how long that took.
func (p *production) untilElected() raft.Time {
	began := p.now
	for p.elected <= began && p.now < began+60*raft.Second {
		p.run(50 * milli)
	}
	if p.elected <= began {
		p.t.Fatalf("seed %d: no leader was elected in a minute", p.cfg.Seed)
	}
	return p.elected - began
}

// eachCondition runs a test for slow links, slow disks and both, with three and with five servers.
func eachCondition(t *testing.T, test func(p *production, roundTrip, sync raft.Time)) {
	for _, c := range [][2]raft.Time{{0, 200}, {0, 400}, {0, 1000}, {80, 0}, {190, 0}, {300, 0},
		{600, 0}, {600, 1000}} {
		t.Run(fmt.Sprintf("round trip %d ms, fsync %d ms", c[0], c[1]), func(t *testing.T) {
			for _, seed := range seeds(t, 2) {
				test(newProduction(t, 3+2*int(seed%2), seed, nil), c[0]*milli, c[1]*milli)
			}
		})
	}
}

// staysStable requires that the leader is stable within 30 s and then commits for another 30 s.
func (p *production) staysStable() {
	p.t.Helper()
	began := p.now
	p.run(60 * raft.Second)
	if p.unstable > began+30*raft.Second || p.written < p.now-10*raft.Second {
		p.t.Errorf("seed %d: the last election was after %d ms, the last write after %d ms",
			p.cfg.Seed, (p.unstable-began)/milli, (p.written-began)/milli)
	}
}

func TestASlowClusterElectsALeaderAndKeepsIt(t *testing.T) {
	testenv.Slow(t)
	eachCondition(t, func(p *production, roundTrip, sync raft.Time) {
		p.slowDown(roundTrip, sync)
		p.staysStable()
	})
}

func TestAClusterThatBecomesSlowRecoversAndTimeoutsShrinkAfterwards(t *testing.T) {
	testenv.Slow(t)
	eachCondition(t, func(p *production, roundTrip, sync raft.Time) {
		p.run(2 * raft.Second)
		p.slowDown(roundTrip, sync)
		p.staysStable()
		st, _ := p.Status(p.bestLeader())
		if st.ElectionTimeout < roundTrip+sync {
			p.t.Errorf("the leader's election timeout is only %d us", st.ElectionTimeout)
		}
		p.slowDown(0, 0)
		p.run(15 * raft.Second)
		for _, id := range p.members {
			if st, _ := p.Status(id); st.ElectionTimeout != 150*milli ||
				st.HeartbeatTimeout != 150*milli {
				p.t.Errorf("seed %d: after the recovery %v has the timeouts %d and %d us",
					p.cfg.Seed, id, st.HeartbeatTimeout, st.ElectionTimeout)
			}
		}
	})
}

// Failover may take the heartbeat timeout plus two round trips and two fsyncs, and each fsync may
// have to wait for an earlier one. A split vote would exceed that time.
func TestFailoverOnASlowClusterTakesOneElection(t *testing.T) {
	testenv.Slow(t)
	eachCondition(t, func(p *production, roundTrip, sync raft.Time) {
		p.slowDown(roundTrip, sync)
		p.run(30 * raft.Second)
		p.isolate(p.bestLeader())
		if took, limit := p.untilElected(), 350*milli+4*roundTrip+4*sync; took > limit {
			p.t.Errorf("seed %d: failover took %d ms, not at most %d", p.cfg.Seed, took/milli,
				limit/milli)
		}
		p.staysStable()
	})
}

func TestALeaderWhoseDiskHangsIsReplacedWithinFiveSeconds(t *testing.T) {
	testenv.Slow(t)
	eachCondition(t, func(p *production, roundTrip, sync raft.Time) {
		if roundTrip > 0 && sync > 0 {
			// If both the links and the disks are at their slowest, the election alone takes 3 s.
			return
		}
		p.slowDown(roundTrip, sync)
		p.run(30 * raft.Second)
		leader := p.server(p.bestLeader())
		for len(leader.disk.pending) == 0 {
			p.run(100)
		}
		p.setDisk(leader, trace.Disk{Stuck: true})
		if took := p.untilElected(); took > 5*raft.Second {
			p.t.Errorf("seed %d: it was replaced after %d ms", p.cfg.Seed, took/milli)
		}
	})
}

// Round trips of more than 2 s are not used as measurements, so only the backoff can help.
func TestBackoffAloneEndsEndlessElections(t *testing.T) {
	for _, adaptive := range []bool{false, true} {
		p := newProduction(t, 3, 1, func(c *Config) { c.Raft.Adaptive = adaptive })
		p.slowDown(2100*milli, 0)
		p.run(60 * raft.Second)
		if (p.written > 0) != adaptive {
			t.Errorf("with adaptive timeouts %v, the last write was at %d us", adaptive, p.written)
		}
	}
}

func TestTheCauseOfSlownessIsNamed(t *testing.T) {
	p := newProduction(t, 3, 1, nil)
	p.run(5 * raft.Second)
	if len(p.notes[raft.NoteSlow])+len(p.notes[raft.NoteTimeoutChanged]) > 0 {
		t.Fatalf("a healthy cluster reports %+v", p.notes)
	}
	follower := p.bestLeader()%3 + 1
	p.setDisk(p.server(follower), trace.Disk{Slow: 409 * milli})
	p.run(5 * raft.Second)
	slow := p.notes[raft.NoteSlow]
	if len(slow) != 1 || slow[0].Why != raft.WhySlowDisk || slow[0].Left/(10*milli) != 41 {
		t.Fatalf("a disk of 410 ms is reported as %+v", slow)
	}
	p.setDisk(p.server(follower), trace.Disk{})
	p.setLink(p.bestLeader(), follower, trace.Link{Delay: 300 * milli})
	p.run(5 * raft.Second)
	slow = p.notes[raft.NoteSlow][1:]
	if len(slow) != 2 || slow[0].Left != 0 || slow[1].Why != raft.WhySlowLink ||
		slow[1].Peer != follower || slow[1].Left < 270*milli || slow[1].Left > 310*milli {
		t.Errorf("the recovered disk and a link of 300 ms are reported as %+v", slow)
	}
}

func TestAStalledMachineCausesNoElection(t *testing.T) {
	for _, seed := range seeds(t, 20) {
		p := newProduction(t, 3, seed, nil)
		p.run(2 * raft.Second)
		clear(p.notes)
		for _, stalled := range [][]raft.NodeID{p.members, {p.bestLeader()%3 + 1}} {
			for _, id := range stalled {
				p.pause(p.server(id))
			}
			p.run(3 * raft.Second)
			for _, id := range stalled {
				p.resume(p.server(id))
				p.do(p.server(id)) // the server runs its timers before it reads its sockets
			}
			p.run(raft.Second)
		}
		if asked := p.notes[raft.NoteBecamePreCand]; len(asked) > 0 || p.unstable > 2*raft.Second {
			t.Errorf("seed %d: %d pre-votes, and an election at %d us", seed, len(asked), p.unstable)
		}
	}
}

func TestUnequalTimeoutsCauseNoElection(t *testing.T) {
	for _, seed := range seeds(t, 10) {
		p := newProduction(t, 3, seed, func(c *Config) { c.TimeoutFactor = 20 })
		p.inflictAt(trace.CommandCampaign, raft.NodeID(seed%3+1))
		p.run(20 * raft.Second)
		if asked := p.notes[raft.NoteBecamePreCand]; len(asked) > 0 || p.written == 0 {
			t.Errorf("seed %d: %d pre-votes, and the last write at %d us", seed, len(asked), p.written)
		}
	}
}
