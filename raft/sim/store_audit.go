package sim

import (
	"fmt"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file checks exactly-once writes, key expiry and watches. It determines the effect of each
// entry by comparing the machine's keys before and after it, so it does not depend on any of the
// mechanisms that it checks.

// The names of the violations that the simulator reports itself.
const (
	checkBroken      = "broken"
	checkAppliedOnce = "appliedOnce"
	checkExpiry      = "expiry"
	checkWatch       = "watch"
	checkVersions    = "versions"
)

// auditedKeys are all keys that the simulated clients write.
var auditedKeys = [...]string{"x", "y", "z", expiringKey, bulkKey}

// effect is a change that a log entry made to a key.
type effect struct {
	index   raft.Index
	key     string
	value   string // empty if the key was deleted or renewed
	renewed bool
}

// audited is a key-value machine that records the effects of its entries.
type audited struct {
	machine.StateMachine
	effects []effect // effects not yet collected by auditApplied
}

// Unwrap implements host.Wrapper.
func (a *audited) Unwrap() machine.StateMachine { return a.StateMachine }

// Clone implements machine.StateMachine.
func (a *audited) Clone() machine.StateMachine {
	return &audited{a.StateMachine.Clone(), slices.Clone(a.effects)}
}

// Apply implements machine.StateMachine.
func (a *audited) Apply(e raft.Entry) []byte {
	kv := a.StateMachine.(*machine.KV)
	var before [len(auditedKeys)]string
	for i, key := range auditedKeys {
		before[i], _ = kv.Get(key)
	}
	result := kv.Apply(e)
	for i, key := range auditedKeys {
		if value, _ := kv.Get(key); value != before[i] {
			a.effects = append(a.effects, effect{index: e.Index, key: key, value: value})
		}
	}
	if r, _ := machine.DecodeResult(result); r.Done && kv.FirstApplied() == 0 &&
		machine.OpOf(e.Data) == machine.OpRenew {
		a.effects = append(a.effects, effect{index: e.Index, key: expiringKey, renewed: true})
	}
	return result
}

// storeAudit holds the state of the checks in this file for one run.
type storeAudit struct {
	upTo     raft.Index            // the highest index that any server has applied
	changes  []effect              // all changes up to upTo, excluding renewals
	written  map[string]raft.Index // the log index at which each value was written
	expiring bool                  // expiringKey exists
	// renewedAt is when the last write or renewal of expiringKey was first applied.
	renewedAt raft.Time
	firstTTL  raft.Index // the first committed write with a TTL; 0 for none
	watcher   watcher
	unguarded bool // disables machine.Guard, so that a test can show that the audit then fails
}

// watcher is a simulated client that watches all keys, and switches servers at random.
type watcher struct {
	rand   rng.Rand
	server raft.NodeID
	boot   uint32
	cursor machine.Cursor
	next   int // index in storeAudit.changes of the next change that the watcher should receive
}

func (a *storeAudit) clone() storeAudit {
	c := *a
	c.changes, c.written = slices.Clone(a.changes), maps.Clone(a.written)
	return c
}

// Expiring reports whether a key with a TTL still exists in the newest applied state.
func (c *Cluster) Expiring() bool { return c.audit.expiring }

// violation records a violation that the simulator has found at server id.
func (c *Cluster) violation(check string, id raft.NodeID, text string) {
	c.tell(trace.Checker, trace.EventID{},
		trace.Violation{Check: check, Text: text, Nodes: []raft.NodeID{id}})
}

// auditApplied checks the effects of the entries up to upTo that no other server has applied before
// s.
func (c *Cluster) auditApplied(s *server, upTo raft.Index) {
	m := s.host.Machine()
	if w, real := m.(bodyLoader); real {
		m = w.StateMachine
	}
	wrapper, ok := m.(*audited)
	if !ok {
		return
	}
	for _, e := range wrapper.effects {
		if e.index > c.audit.upTo {
			c.auditEffect(s.id, e)
		}
	}
	wrapper.effects, c.audit.upTo = wrapper.effects[:0], max(c.audit.upTo, upTo)
}

func (c *Cluster) auditEffect(id raft.NodeID, e effect) {
	a := &c.audit
	if !e.renewed {
		a.changes = append(a.changes, e)
	}

	if first, again := a.written[e.value]; again {
		c.violation(checkAppliedOnce, id, fmt.Sprintf("The write %v=%v took effect at index %d, "+
			"and again at index %d.", e.key, e.value, first, e.index))
	} else if slices.Contains([]byte(e.value), '.') {
		// Check only values that the simulated clients generated, which are unique and contain a
		// dot. Values from a user may legitimately be written twice.
		a.written[e.value] = e.index
	}

	if e.key != expiringKey || c.cfg.KeyTTL == 0 {
		return
	}
	if a.firstTTL == 0 {
		a.firstTTL = e.index
	}

	a.expiring = e.renewed || e.value != ""
	if a.expiring {
		a.renewedAt = c.now
	} else if age := c.now - a.renewedAt; age < c.cfg.KeyTTL {
		c.violation(checkExpiry, id, fmt.Sprintf("The key %v expired %d ms after its last "+
			"renewal, although its TTL is %d ms.", e.key, int64(age/raft.Millisecond),
			int64(c.cfg.KeyTTL/raft.Millisecond)))
	}
}

// auditWatch lets the watcher read from a server's history, and checks that it receives each change
// once and in order.
func (c *Cluster) auditWatch() {
	a, w := &c.audit, &c.audit.watcher
	if w.server == 0 || w.rand.Below(3) == 0 {
		w.server, w.boot = c.anybody(&w.rand), 0
	}

	s := c.server(w.server)
	if s.host == nil || s.paused || s.host.KV() == nil {
		return
	}
	if w.boot != s.boot {
		w.boot, w.cursor = s.boot, machine.Cursor{Next: max(w.cursor.Next, 1)}
	}

	history, wrong := s.host.KV().History(), raft.Index(0)
	err := history.Read(&w.cursor, func(ch machine.Change) bool {
		got := effect{index: ch.Index, key: string(ch.Key), value: string(ch.Value)}
		switch {
		case w.next < len(a.changes) && a.changes[w.next] == got:
			w.next++
		case ch.Kind != machine.ChangePut || a.written[got.value] != 0:
			wrong = ch.Index
		}
		return w.rand.Below(20) != 0
	})

	if err != nil { // the history was compacted, so the watcher resumes at the latest index
		w.cursor = machine.Cursor{Next: history.Last + 1}
	}
	for ; w.next < len(a.changes) && a.changes[w.next].index < w.cursor.Next; w.next++ {
		if err == nil {
			wrong = a.changes[w.next].index
		}
	}

	if wrong != 0 {
		c.violation(checkWatch, s.id, fmt.Sprintf("A watcher at %v missed the change at index %d, "+
			"or received it twice or out of order.", s.id, wrong))
	}
}
