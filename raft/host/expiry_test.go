package host_test

import (
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// write proposes an encoded command and returns its answer.
func (g *group) write(o *outside, command []byte) answer {
	o.h.Request(g.now, trace.EventID{}, "put", "", "", command)
	o.h.Do(g.now)
	g.settle()
	return o.answers[len(o.answers)-1]
}

// whenEmpty runs a leader's timers until its machine has no keys, and returns the time.
func (g *group) whenEmpty(leader *outside) raft.Time {
	for leader.h.KV().Len() > 0 && g.now < 60*raft.Second {
		g.now = leader.h.Wake()
		leader.h.Do(g.now)
		g.settle()
	}
	return g.now
}

func TestAKeyExpiresAfterItsTTLAndTheAllowedDrift(t *testing.T) {
	g := &group{t: t}
	for id := range raft.NodeID(3) {
		cfg := config(id+1, 3)
		cfg.QuiesceAfter = 100 * raft.Millisecond
		g.add(cfg, host.Options{})
	}
	leader := g.elect()
	g.write(leader, machine.Command{Op: machine.OpPut, Key: "k", TTL: 10 * raft.Second}.Encode())
	for !leader.h.Status().Quiescent {
		g.beat(1)
	}
	if at := g.whenEmpty(leader); at/raft.Millisecond != 10_100 {
		t.Errorf("the key expired after %d ms, want 10100", at/raft.Millisecond)
	}
}

func TestANewLeaderRestartsTheTTLOfEveryKey(t *testing.T) {
	testenv.Slow(t)
	g := newGroup(t, 3, host.Options{})
	first, second := g.elect(), g.out[1]
	for i := range 10 { // more keys than a leader schedules in one step
		b := machine.Batch{TTL: raft.Second}
		for k := range 1000 {
			b.Writes = append(b.Writes, machine.Write{Key: strconv.Itoa(1000*i + k)})
		}
		g.write(first, b.Encode())
	}
	for g.now < 800*raft.Millisecond {
		g.beat(1)
	}
	first.h.Transfer(g.now, trace.EventID{}, 2)
	first.h.Do(g.now)
	g.settle()
	elected := g.now
	for g.now < elected+900*raft.Millisecond {
		g.now = second.h.Wake()
		second.h.Do(g.now)
		g.settle()
	}
	if n := second.h.KV().Len(); n != 10_000 {
		t.Errorf("only %d keys are left before the TTL has passed again", n)
	}
	if took := g.whenEmpty(second) - elected; took > 1020*raft.Millisecond {
		t.Errorf("the last key expired %d ms after the election", took/raft.Millisecond)
	}
}

func TestARetryGetsTheFirstAnswerOrUnknown(t *testing.T) {
	g := newGroup(t, 1, host.Options{FirstAnswers: true})
	leader := g.elect()
	leader.h.KV().LimitSessions(2)
	put := func(session byte) []byte {
		return machine.Command{Op: machine.OpPut, Key: "k", Value: strconv.Itoa(int(session)),
			Session: [16]byte{session}, Seq: 1}.Encode()
	}
	first := g.write(leader, put(1))
	g.write(leader, put(2))
	if again := g.write(leader, put(1)); again.body.Index != first.body.Index ||
		again.body.Term != first.body.Term || again.result != first.result {
		t.Errorf("the retry was answered with %+v, and the first attempt with %+v", again, first)
	}
	last := g.write(leader, put(3))
	for _, retry := range [][]byte{put(1), machine.Guard(1, put(1))} {
		a := g.write(leader, retry)
		if a.body.Outcome != raft.OutcomeUnknown || !a.result.SessionExpired ||
			a.body.Index != last.body.Index {
			t.Errorf("the retry after the eviction was answered with %+v", a)
		}
	}
	if value, _ := leader.h.KV().Get("k"); value != "3" {
		t.Errorf("the value is %q", value)
	}
}
