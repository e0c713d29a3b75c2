package machinetest_test

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
)

type scheduler struct{ load map[string]int }

func (m *scheduler) Apply(e raft.Entry) []byte {
	switch verb, key, _ := command(e); verb {
	case "join":
		m.load[key] += 0
	case "done":
		if m.load[key] > 0 {
			m.load[key]--
		}
	case "assign":
		best := ""
		for worker, load := range m.load {
			if best == "" || load < m.load[best] {
				best = worker
			}
		}
		if best != "" {
			m.load[best]++
		}
		return []byte(best)
	}
	return nil
}

func (m *scheduler) Name() string           { return "scheduler" }
func (m *scheduler) Snapshot() []byte       { return encode(m.load) }
func (m *scheduler) Clone() sm              { return &scheduler{maps.Clone(m.load)} }
func (m *scheduler) Read(q []byte) []byte   { return encode(m.load[keyOf(q)]) }
func (m *scheduler) Restore(b []byte) error { return replace(&m.load, b) }

type leases struct{ expiry map[string]int64 }

func (m *leases) Apply(e raft.Entry) []byte {
	switch verb, key, n := command(e); verb {
	case "grant":
		now := time.Now().Unix()
		if m.expiry[key] > now {
			return []byte("held")
		}
		m.expiry[key] = now + int64(n)
	case "revoke":
		delete(m.expiry, key)
	}
	return []byte("ok")
}

func (m *leases) Name() string           { return "leases" }
func (m *leases) Snapshot() []byte       { return encode(m.expiry) }
func (m *leases) Clone() sm              { return &leases{maps.Clone(m.expiry)} }
func (m *leases) Read(q []byte) []byte   { return encode(m.expiry[keyOf(q)]) }
func (m *leases) Restore(b []byte) error { return replace(&m.expiry, b) }

type tickets struct {
	Open map[string]int
	next int
}

func (m *tickets) Apply(e raft.Entry) []byte {
	switch verb, key, _ := command(e); verb {
	case "open":
		m.next++
		m.Open[key] = m.next
	case "close":
		delete(m.Open, key)
	}
	return encode(len(m.Open))
}

func (m *tickets) Name() string           { return "tickets" }
func (m *tickets) Snapshot() []byte       { return encode(m) }
func (m *tickets) Clone() sm              { return &tickets{maps.Clone(m.Open), m.next} }
func (m *tickets) Read(q []byte) []byte   { return encode(m.Open[keyOf(q)]) }
func (m *tickets) Restore(b []byte) error { return replace(m, b) }

type settings struct{ values map[string]int }

func (m *settings) Apply(e raft.Entry) []byte {
	switch verb, key, n := command(e); verb {
	case "set":
		m.values[key] = n
	case "unset":
		delete(m.values, key)
	}
	return nil
}

func (m *settings) Name() string           { return "settings" }
func (m *settings) Snapshot() []byte       { return encode(m.values) }
func (m *settings) Clone() sm              { return &settings{maps.Clone(m.values)} }
func (m *settings) Read(q []byte) []byte   { return encode(m.values[keyOf(q)]) }
func (m *settings) Restore(b []byte) error { return json.Unmarshal(b, &m.values) }

type cache struct{ recent []string }

func (m *cache) touch(key string) bool {
	i := slices.Index(m.recent, key)
	if i >= 0 {
		m.recent = append(slices.Delete(m.recent, i, i+1), key)
	}
	return i >= 0
}
func (m *cache) Apply(e raft.Entry) []byte {
	if verb, key, _ := command(e); verb == "put" && !m.touch(key) {
		m.recent = append(m.recent[max(0, len(m.recent)-5):], key)
	}
	return nil
}

func (m *cache) Name() string           { return "cache" }
func (m *cache) Snapshot() []byte       { return encode(m.recent) }
func (m *cache) Clone() sm              { return &cache{slices.Clone(m.recent)} }
func (m *cache) Read(q []byte) []byte   { return encode(m.touch(keyOf(q))) }
func (m *cache) Restore(b []byte) error { return replace(&m.recent, b) }

type stock struct{ count map[string]int }

func (m *stock) Apply(e raft.Entry) []byte {
	verb, key, n := command(e)
	switch verb {
	case "receive":
		m.count[key] += n
	case "ship":
		m.count[key] = max(0, m.count[key]-n)
	}
	return encode(m.count[key])
}
func (m *stock) View() func() []byte {
	frozen := *m
	return frozen.Snapshot
}

func (m *stock) Name() string           { return "stock" }
func (m *stock) Snapshot() []byte       { return encode(m.count) }
func (m *stock) Clone() sm              { return &stock{maps.Clone(m.count)} }
func (m *stock) Read(q []byte) []byte   { return encode(m.count[keyOf(q)]) }
func (m *stock) Restore(b []byte) error { return replace(&m.count, b) }

type tags struct{ set map[string]bool }

func (m *tags) Apply(e raft.Entry) []byte {
	switch verb, key, _ := command(e); verb {
	case "add":
		m.set[key] = true
	case "remove":
		delete(m.set, key)
	}
	return encode(len(m.set))
}
func (m *tags) list() string { return strings.Join(slices.Collect(maps.Keys(m.set)), " ") }
func (m *tags) Restore(b []byte) error {
	m.set = map[string]bool{}
	for tag := range strings.FieldsSeq(string(b)) {
		m.set[tag] = true
	}
	return nil
}

func (m *tags) Name() string         { return "tags" }
func (m *tags) Snapshot() []byte     { return []byte(m.list()) }
func (m *tags) Clone() sm            { return &tags{maps.Clone(m.set)} }
func (m *tags) Read(q []byte) []byte { return encode(m.set[keyOf(q)]) }

type histogram struct{ buckets []byte }

func (m *histogram) Apply(e raft.Entry) []byte {
	if verb, _, n := command(e); verb == "observe" {
		m.buckets[n%10]++
	}
	return nil
}
func (m *histogram) Restore(b []byte) error {
	if len(b) != len(m.buckets) {
		return errors.New("wrong number of buckets")
	}
	copy(m.buckets, b)
	return nil
}

func (m *histogram) Name() string         { return "histogram" }
func (m *histogram) Snapshot() []byte     { return slices.Clone(m.buckets) }
func (m *histogram) Clone() sm            { return &histogram{m.buckets} }
func (m *histogram) Read(q []byte) []byte { return encode(m.buckets) }
