package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// newQuiescent returns an idle group of three that has quiesced.
func newQuiescent(t *testing.T, seed uint64, adjust func(*Config)) *production {
	p := newProduction(t, 3, seed, func(c *Config) {
		c.Clients, c.Raft.QuiesceAfter = 0, host.QuiesceAfter
		if adjust != nil {
			adjust(c)
		}
	})
	p.mustQuiesce()
	return p
}

// mustQuiesce requires that the group stops sending messages within ten seconds, and sends none
// afterwards.
func (p *production) mustQuiesce() {
	p.t.Helper()
	p.run(10 * raft.Second)
	before := p.messages
	p.run(60 * raft.Second)
	if p.messages != before {
		p.t.Fatalf("seed %d: an idle group sent %d messages in a minute", p.cfg.Seed,
			p.messages-before)
	}
}

func (p *production) put(key string) {
	p.inflict(trace.Command{Kind: trace.CommandPropose, Key: key, Value: "1"})
}

// With jitter of several heartbeat intervals, older heartbeats overtake the request to quiesce.
func TestQuiescenceSurvivesReorderedHeartbeats(t *testing.T) {
	for _, seed := range seeds(t, 20) {
		p := newQuiescent(t, seed, func(c *Config) {
			c.Link = trace.Link{Delay: 5 * milli, Jitter: 20 * milli, Reorder: 500_000,
				Duplicate: 200_000}
			c.Raft.LeaseReads = seed%2 == 0
		})
		elected := p.elected
		clear(p.notes)
		for range 3 {
			p.put("x")
			p.mustQuiesce()
		}
		if asked := p.notes[raft.NoteBecamePreCand]; len(asked) > 0 || p.elected != elected ||
			p.written == 0 {
			t.Errorf("seed %d: %d pre-votes, and the last write at %d us", seed, len(asked), p.written)
		}
	}
}

func TestAQuiescentGroupReplacesALeaderWhoseConnectionEnds(t *testing.T) {
	for name, fault := range map[string]func(p *production, leader raft.NodeID){
		"killed":  func(p *production, id raft.NodeID) { p.inflictAt(trace.CommandKill, id) },
		"paused":  func(p *production, id raft.NodeID) { p.inflictAt(trace.CommandPause, id) },
		"cut off": func(p *production, id raft.NodeID) { p.isolate(id) },
	} {
		p := newQuiescent(t, 1, nil)
		fault(p, p.bestLeader())
		if took := p.untilElected(); took > probeInterval+320*milli {
			t.Errorf("a leader that was %s was replaced after %d ms", name, took/milli)
		}
	}
}

// A request wakes one follower. The other is still quiescent, and must grant its pre-vote.
func TestARequestReplacesAHungLeaderWithinOneTimeout(t *testing.T) {
	for _, seed := range seeds(t, 10) {
		p := newQuiescent(t, seed, nil)
		p.run(probeInterval - p.now%probeInterval + milli) // the next probe is a second away
		leader := p.bestLeader()
		p.pause(p.server(leader))
		follower := p.server(leader%3 + 1)
		follower.host.Unquiesce()
		p.do(follower)
		if took := p.untilElected(); took > 320*milli {
			t.Errorf("seed %d: the leader was replaced after %d ms", seed, took/milli)
		}
	}
}

func TestAFollowerThatWakesRepeatsItsNotification(t *testing.T) {
	p := newQuiescent(t, 1, nil)
	leader := p.bestLeader()
	follower, link := p.server(leader%3+1), p.cfg.Link
	link.Loss = million
	p.setLink(follower.id, leader, link)
	clear(p.notes)
	follower.host.Unquiesce()
	p.do(follower)
	p.run(70 * milli)
	p.setLink(follower.id, leader, p.cfg.Link)
	p.mustQuiesce()
	if asked := p.notes[raft.NoteBecamePreCand]; len(asked) > 0 {
		t.Errorf("the follower timed out %d times", len(asked))
	}
}

func TestAGroupStaysAwakeWhileAMemberIsDown(t *testing.T) {
	p := newQuiescent(t, 1, nil)
	follower := p.bestLeader()%3 + 1
	p.inflictAt(trace.CommandKill, follower)
	p.run(10 * raft.Second)
	for _, id := range p.members {
		if st, up := p.Status(id); up && st.Quiescent {
			t.Errorf("%v is quiescent", id)
		}
	}
	p.inflictAt(trace.CommandRestart, follower)
	p.mustQuiesce()
}
