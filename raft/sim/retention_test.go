package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

const retainAge = 80 * raft.Second

// newLedger returns a quiescent cluster that runs the ledger (append-only log) state machine, and
// the index of an entry that was just appended.
func newLedger(t *testing.T) (*production, raft.Index) {
	p := newQuiescent(t, 1, func(c *Config) { c.Machine, c.RetainAge = "ledger", retainAge })
	p.put("x")
	p.run(raft.Second)
	st, _ := p.Status(p.bestLeader())
	return p, st.Applied
}

// mustHold requires that every server still has an entry, or that none has it.
func (p *production) mustHold(index raft.Index, want bool) {
	p.t.Helper()
	for _, id := range p.members {
		if st, _ := p.Status(id); (st.Base.Index < index) != want {
			p.t.Errorf("after %d s the log of %v starts after entry %d; entry %d should be kept: %v",
				p.now/raft.Second, id, st.Base.Index, index, want)
		}
	}
}

func (p *production) restartAll() {
	for _, id := range p.members {
		p.inflictAt(trace.CommandKill, id)
		p.inflictAt(trace.CommandRestart, id)
	}
}

func TestAQuiescentLedgerRemovesOldEntries(t *testing.T) {
	p, index := newLedger(t)
	p.run(retainAge - 2*raft.Second)
	p.mustHold(index, true)
	before := p.messages
	p.run(retainAge/8 + 2*raft.Second)
	p.mustHold(index, false)
	if p.messages != before {
		t.Errorf("trimming woke the group, which sent %d messages", p.messages-before)
	}
}

func TestAgesSurviveRestarts(t *testing.T) {
	p, index := newLedger(t)
	for range 13 {
		p.restartAll()
		p.run(6 * raft.Second)
	}
	p.mustHold(index, true)
	for range 3 {
		p.restartAll()
		p.run(6 * raft.Second)
	}
	p.mustHold(index, false)
}

func TestEntriesOfUnknownAgeCountFromTheStart(t *testing.T) {
	for name, ages := range map[string]func(raft.Index) []host.Age{
		"no ages": func(raft.Index) []host.Age { return nil },
		"the ages of another log": func(i raft.Index) []host.Age {
			return []host.Age{{At: 1, Mark: raft.Mark{Index: i, Term: 1, Digest: 7}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			p, index := newLedger(t)
			p.run(retainAge / 2)
			for i := range p.servers {
				p.servers[i].disk.ages = ages(index)
			}
			p.restartAll()
			p.run(retainAge - raft.Second)
			p.mustHold(index, true)
			p.run(retainAge/8 + 3*raft.Second)
			p.mustHold(index, false)
		})
	}
}

func TestALedgerKeepsAtLeastRetainBytes(t *testing.T) {
	p := newProduction(t, 3, 1, func(c *Config) {
		c.Machine, c.RetainBytes, c.Rest = "ledger", 100, 20*raft.Second
	})
	p.run(25 * raft.Second)
	for _, id := range p.members {
		st, _ := p.Status(id)
		if kept := st.Last.Pos - st.Base.Pos; st.Base.Index == 0 || kept < 100 || kept > 112 {
			t.Errorf("%v keeps %d of %d bytes", id, kept, st.Last.Pos)
		}
	}
}
