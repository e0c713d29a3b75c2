package sim

import (
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	testShrinkAfter = 10 * raft.Second
	testKeys        = 10
)

var (
	putLong   = machine.Command{Op: machine.OpPut, Value: strings.Repeat("v", 10_000)}
	putShort  = machine.Command{Op: machine.OpPut, Value: "v"}
	deleteKey = machine.Command{Op: machine.OpDelete}
)

// newShrinking returns a quiescent cluster that takes snapshots only when its data has shrunk.
func newShrinking(t *testing.T) *production {
	return newQuiescent(t, 1, func(c *Config) {
		c.ShrinkAfter, c.ShrinkBytes, c.SnapshotEvery = testShrinkAfter, 25_000, 0
		c.ContinueTTL = true
	})
}

// writeKeys applies a command to each of the first count keys.
func (p *production) writeKeys(count int, cmd machine.Command) {
	for i := range count {
		cmd.Key = strconv.Itoa(i)
		p.submit(cmd)
		p.run(100 * raft.Millisecond)
	}
}

// snapshotAll makes every server take a snapshot that leaves the trailing entries in the log.
func (p *production) snapshotAll() {
	for _, id := range p.members {
		p.server(id).host.SnapshotNow()
	}
	p.run(100 * raft.Millisecond)
}

// mustBeSmall requires that no running server has a long value in its snapshot or its log.
func (p *production) mustBeSmall() {
	p.t.Helper()
	for _, id := range p.members {
		st, up := p.Status(id)
		if size := st.Snapshot.Size + st.Last.Pos - st.Base.Pos; up && (size > 2000 || size == 0) {
			p.t.Errorf("%v stores %d bytes", id, size)
		}
	}
}

func TestShrunkDataIsCompactedWithoutWakingTheGroup(t *testing.T) {
	expiring := putLong
	expiring.TTL = 2 * raft.Second
	for name, cmd := range map[string]machine.Command{"deleted": deleteKey, "overwritten": putShort,
		"expired": expiring} {
		t.Run(name, func(t *testing.T) {
			p := newShrinking(t)
			p.writeKeys(testKeys, putLong)
			p.snapshotAll()
			p.writeKeys(testKeys, cmd)
			p.run(8 * raft.Second)
			before := p.messages
			p.run(testShrinkAfter)
			p.mustBeSmall()
			if p.messages != before {
				t.Errorf("the group woke up and sent %d messages", p.messages-before)
			}
		})
	}
}

func TestShrunkDataIsCompactedSoonAfterARestart(t *testing.T) {
	for _, hasSnapshot := range []bool{false, true} {
		p := newShrinking(t)
		p.writeKeys(testKeys, putLong)
		p.writeKeys(testKeys, deleteKey)
		if hasSnapshot { // the replayed log then does not show that the data was larger
			p.snapshotAll()
		}
		p.restartAll()
		p.run(testShrinkAfter / 2)
		p.mustBeSmall()
	}
}

func TestShrunkDataIsCompactedWhileAMemberIsDown(t *testing.T) {
	p := newShrinking(t)
	p.writeKeys(testKeys, putLong)
	follower := p.bestLeader()%3 + 1
	p.inflictAt(trace.CommandKill, follower)
	p.writeKeys(testKeys, deleteKey)
	p.run(2 * testShrinkAfter)
	p.mustBeSmall()
	p.inflictAt(trace.CommandRestart, follower)
	p.run(2 * testShrinkAfter)
	p.mustBeSmall()
}

func TestAFewWritesDoNotDelayShrinking(t *testing.T) {
	p := newShrinking(t)
	p.writeKeys(testKeys, putLong)
	p.writeKeys(testKeys, deleteKey)
	for range 25 {
		p.writeKeys(1, putShort)
		p.run(raft.Second / 2)
	}
	p.mustBeSmall()
}

func TestSteadyWorkloadsTakeNoExtraSnapshots(t *testing.T) {
	testenv.Slow(t)
	for name, round := range map[string]func(*production){
		"overwrites with pauses": func(p *production) {
			p.writeKeys(testKeys, putLong)
			p.run(2 * testShrinkAfter)
		},
		"a queue that fills and drains": func(p *production) {
			p.writeKeys(testKeys, putLong)
			p.writeKeys(testKeys, deleteKey)
			p.run(testShrinkAfter / 2)
		},
		"less than half is deleted": func(p *production) {
			p.writeKeys(testKeys, putLong)
			p.writeKeys(4, deleteKey)
			p.run(2 * testShrinkAfter)
		},
		"less than ShrinkBytes is deleted": func(p *production) {
			p.writeKeys(2, putLong)
			p.writeKeys(2, deleteKey)
			p.run(2 * testShrinkAfter)
		},
		"a busy log after the deletes": func(p *production) {
			p.writeKeys(testKeys, putLong)
			p.writeKeys(testKeys, deleteKey)
			for range 15 {
				p.writeKeys(1, putLong)
				p.run(raft.Second)
			}
		},
	} {
		p := newShrinking(t)
		for range 4 {
			round(p)
		}
		for _, id := range p.members {
			if st, _ := p.Status(id); st.Snapshot.Index != 0 || st.Applied < 16 {
				t.Errorf("%s: %v has applied %d entries, and has a snapshot at %d", name, id,
					st.Applied, st.Snapshot.Index)
			}
		}
	}
}

func TestTheSwarmShrinksData(t *testing.T) {
	runs, shrunk := 0, 0
	for seed := uint64(1); runs < 10; seed++ {
		cfg := Swarm(seed, SwarmSpan)
		if cfg.ShrinkAfter == 0 || cfg.SnapshotEvery != 0 { // there must be no other snapshots
			continue
		}
		runs++
		for _, ev := range runTo(t, start(t, cfg), SwarmSpan) {
			if d, ok := ev.Body.(trace.Decided); ok && d.Note.Kind == raft.NoteCompacted {
				shrunk++
				break
			}
		}
	}
	if shrunk < 3 {
		t.Errorf("only %d of %d runs compacted a log after the data had shrunk", shrunk, runs)
	}
}
