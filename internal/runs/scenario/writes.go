package scenario

// This file has the conditions about the writes and reads that a script makes.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func (w write) String() string { return excerpt(w.key) + " = " + excerpt(w.value) }

// excerpt formats a key or a value for a message.
func excerpt(text string) string {
	if text == "" {
		return `""`
	} else if needsQuotes(text) || len(text) > maxShown {
		return shown(text)
	}
	return text
}

// writeOn parses "x=5 on S1 S2" or "x=5 on none". It returns a predicate that takes the sorted
// servers that have the write, and requires exactly the listed ones. After "no", it matches if any
// server listed by name has the write, so the negation means that none of them has it.
func (l *line) writeOn() (w write, matches func(have []raft.NodeID) bool, err error) {
	word, ok := l.next(), false
	if w.key, w.value, ok = parseWrite(word); !ok {
		return w, nil, l.expected("a write such as x=5", word)
	}
	if len(l.words) > 1 && l.words[0] == "on" && l.words[1] == "none" {
		l.skip().skip()
		return w, func(have []raft.NodeID) bool { return len(have) == 0 }, nil
	}
	anyOf := l.negated && len(l.words) > 1 && isServer(l.words[1])
	ids, err := l.mustOn()
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	isNamed := func(id raft.NodeID) bool { return slices.Contains(ids, id) }
	return w, func(have []raft.NodeID) bool {
		return slices.Equal(have, ids) || (anyOf && slices.ContainsFunc(have, isNamed))
	}, err
}

// servers returns the servers that pass a test.
func (v *view) servers(is func(*trace.NodeState) bool) (ids []raft.NodeID) {
	for i := range v.state.Nodes {
		if n := &v.state.Nodes[i]; is(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// holders returns the servers that have a write in their logs, or else only in their snapshots.
func (v *view) holders(w write, inSnapshot bool) []raft.NodeID {
	return v.servers(func(n *trace.NodeState) bool {
		p, _ := v.writes.prefix(n.Log.Last())
		for p != nil && p.write != w {
			if !inSnapshot && p.entry.Index <= n.Log.Base.Index {
				return false // the rest of the log is in the snapshot
			}
			p = p.previous
		}
		return p != nil && p.entry.Index <= n.Log.Base.Index == inSnapshot
	})
}

// readEntry parses the condition that exactly some servers have a write in their logs.
func readEntry(l *line, s *Scenario) (predicate, error) {
	s.checksWrites = true
	w, matches, err := l.writeOn()
	return predicate{holds: func(v *view) bool { return matches(v.holders(w, false)) },
		actual: func(v *view) string {
			text := fmt.Sprintf("%v is in no log", w)
			if ids := v.holders(w, false); ids != nil {
				text = fmt.Sprintf("%v is on %s", w, listServers(ids))
			}
			if ids := v.holders(w, true); ids != nil {
				text += ", and a snapshot has replaced the entry on " + listServers(ids)
			}
			return text
		}, undecidable: func(v *view) string {
			return unknownOn("the entries", v.servers(func(n *trace.NodeState) bool {
				_, known := v.writes.prefix(n.Log.Last())
				return !known && len(n.Log.Runs) > 0
			}))
		}}, err
}

func unknownOn(what string, ids []raft.NodeID) string {
	if ids == nil {
		return ""
	}
	return what + " on " + listServers(ids) + " are not known"
}

// readValue parses the condition that a key has a value on exactly some servers. A server that is
// down has no values.
func readValue(l *line, s *Scenario) (predicate, error) {
	s.checksWrites = true
	w, matches, err := l.writeOn()
	if err == nil && s.Config.Machine == "ledger" {
		err = l.errorf(`a ledger has no values; use "entry" instead`)
	}
	// The replicas of a writeLog are standard state machines.
	unusual := s.Config.Flaw == sim.ForgetsSessions || s.Config.Flaw == sim.SkipsEntry ||
		s.Config.MaxSessions != 0
	return predicate{holds: func(v *view) bool {
		return matches(v.servers(func(n *trace.NodeState) bool {
			value, found := v.valueOn(n, w.key)
			return found && value == w.value
		}))
	}, actual: func(v *view) string { return v.describeValues(w.key) },
		undecidable: func(v *view) string {
			if unusual {
				return "this run changes how the state machine works"
			}
			return unknownOn("the values", v.servers(func(n *trace.NodeState) bool {
				return n.Alive && v.writes.replica(n.ID).kv == nil
			}))
		}}, err
}

func (v *view) valueOn(n *trace.NodeState, key string) (value string, found bool) {
	if !n.Alive {
		return "", false
	}
	return v.writes.replica(n.ID).kv.Get(key)
}

func (v *view) describeValues(key string) string {
	var up, down []*trace.NodeState
	for i := range v.state.Nodes {
		if n := &v.state.Nodes[i]; n.Alive {
			up = append(up, n)
		} else {
			down = append(down, n)
		}
	}
	if up == nil {
		return "all servers are down"
	}
	text := excerpt(key) + " is " + valuesOn(up, func(n *trace.NodeState) string {
		if value, found := v.valueOn(n, key); found {
			return excerpt(value)
		}
		return "not set"
	})
	if down != nil {
		text += " (" + describeLiveness(down) + ")"
	}
	return text
}

func statusNames() (names []string) {
	for status := receipts.Waiting; status <= receipts.Stale; status++ {
		names = append(names, status.String())
	}
	return names
}

// lastReceipt returns the newest receipt of a write, or of a read of its key. It may return nil.
func (v *view) lastReceipt(w write, read bool) *receipts.Receipt {
	all := v.writes.receipts.At(nil, v.writes.events, v.now)
	for i := len(all) - 1; i >= 0; i-- {
		r := &all[i]
		if r.IsAdmin() || r.IsRead() != read || r.Key != w.key {
			continue
		}
		if read || r.Value == w.value {
			return r
		}
	}
	return nil
}

// readReceipt parses "x=5 confirmed" for a write, and "x confirmed 5" or "x waiting" for a read.
func readReceipt(l *line, s *Scenario) (predicate, error) {
	s.checksWrites = true
	request, status := l.next(), l.next()
	if request == "" {
		return predicate{}, l.expected("a write such as x=5, or a key", request)
	} else if !slices.Contains(statusNames(), status) {
		return predicate{}, l.choice("status", status, statusNames())
	}
	w, read := write{key: parseKey(request)}, !strings.Contains(request, "=")
	if !read {
		w.key, w.value, _ = parseWrite(request)
	} else if next := l.peek(); next != "and" && next != "within" {
		w.value = parseKey(l.next())
	}
	holds := func(v *view) bool {
		r := v.lastReceipt(w, read)
		return r != nil && r.Status.String() == status && r.Value == w.value
	}
	actual := func(v *view) string { return describeReceipt(v.lastReceipt(w, read), w, read) }
	return predicate{holds: holds, actual: actual}, nil
}

func describeReceipt(r *receipts.Receipt, w write, read bool) string {
	name := "the write " + w.String()
	if read {
		name = "the read of " + excerpt(w.key)
	}
	switch {
	case r == nil && read:
		return excerpt(w.key) + " has not been read"
	case r == nil:
		return w.String() + " has not been proposed"
	case r.Status == receipts.Unknown:
		return "the outcome of " + name + " is unknown"
	case !read || (r.Status != receipts.Confirmed && r.Status != receipts.Stale):
		return name + " is " + r.Status.String()
	case r.Value == "":
		return name + " is " + r.Status.String() + ", and returned no value"
	}
	return name + " is " + r.Status.String() + ", and returned " + excerpt(r.Value)
}
