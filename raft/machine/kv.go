package machine

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// KV is a map of keys to values, with sessions that make a repeated command harmless.
type KV struct {
	replicated
	*local // a pointer, so that KV stays comparable
}

// local is the part of a KV that may differ between servers.
type local struct {
	eviction     eviction
	changes      recorder
	firstApplied raft.Index // see FirstApplied
	rescheduled  []string   // see Rescheduled

	mayHaveLongValues bool // some session may have a value that is longer than MaxCachedValue
}

// replicated is the part of a KV that is the same on every server, and that snapshots contain.
type replicated struct {
	values   *sorted
	sessions *sorted    // by the bytes of their ids
	expiries *sorted    // by key: the TTL and the index of the last renewal
	applied  raft.Index // orders sessions by their last use

	level        uint32 // see Level
	recordsLevel bool   // see RecordLevel
}

// NewKV returns an empty map.
func NewKV() *KV {
	return &KV{replicated: replicated{values: newSummed(hashValues), sessions: newSorted(),
		expiries: newSummed(hashTTLs)}, local: newLocal()}
}

func newLocal() *local { return &local{eviction: eviction{limit: maxSessions}} }

// Name implements StateMachine.
func (*KV) Name() string { return "kv" }

// Len returns the number of keys.
func (kv *KV) Len() int { return kv.values.len() }

// Size returns the approximate size of a snapshot in bytes, in constant time.
func (kv *KV) Size() uint64 {
	return uint64(kv.values.bytes + kv.sessions.bytes + kv.expiries.bytes)
}

// Get reads a key as this server has it, which may be behind the others.
func (kv *KV) Get(key string) (value string, found bool) {
	v, found := kv.values.get([]byte(key))
	return string(v), found
}

// Clone implements StateMachine.
func (kv *KV) Clone() StateMachine {
	c := kv.copy()
	c.local = &local{eviction: kv.eviction.clone(), changes: kv.changes.clone(),
		mayHaveLongValues: kv.mayHaveLongValues}
	return c
}

// copy returns a copy of the replicated state.
func (kv *KV) copy() *KV {
	c := &KV{replicated: kv.replicated}
	c.values, c.sessions, c.expiries = kv.values.copy(), kv.sessions.copy(), kv.expiries.copy()
	return c
}

// Apply implements StateMachine. All versions must return the same text for a command that cannot
// be read, because results are compared between servers.
func (kv *KV) Apply(e raft.Entry) []byte {
	kv.applied, kv.firstApplied, kv.rescheduled = e.Index, 0, kv.rescheduled[:0]
	if kv.mayHaveLongValues {
		kv.dropLongValues()
	}
	if e.Kind != raft.EntryCommand {
		return nil
	}
	kv.level = max(kv.level, LevelOf(e.Data))
	result, err := kv.apply(e.Data)
	if err != nil {
		return Result{Err: fmt.Sprintf("entry %d: %v", e.Index, err)}.Encode()
	}
	return result
}

func (kv *KV) apply(data []byte) ([]byte, error) {
	e, err := openEnvelope(data)
	switch {
	case err != nil:
		return nil, err
	case e.is(OpExpire):
		return Result{Done: true}.Encode(), kv.expire(e.write)
	case e.is(OpBatch):
		b, err := DecodeBatch(data)
		if err != nil {
			return nil, err
		}
		return kv.applyOnce(&e, b.Session, b.Seq, func() Result { return kv.writeAll(&b) }), nil
	}
	c, err := readCommand(data)
	if err != nil {
		return nil, err
	}
	return kv.applyOnce(&e, c.session, c.seq, func() Result { return kv.do(&c) }), nil
}

// Frees implements Freer. It is true for a delete, an expiry, and a batch that only deletes. It is
// also true for a renewal, because a full disk would otherwise expire keys that are still in use.
func (*KV) Frees(command []byte) bool {
	if op := OpOf(command); op != OpBatch {
		return op == OpDelete || op == OpExpire || op == OpRenew
	}
	b, err := DecodeBatch(command)
	return err == nil && b.frees()
}

// Read implements StateMachine. The query is a Command of OpGet or a List.
func (kv *KV) Read(query []byte) []byte {
	if len(query) > 0 && Op(query[0]) == OpList {
		l, err := DecodeList(query)
		if err != nil {
			return unreadable(err)
		}
		return kv.list(&l).encode()
	}
	c, err := readCommand(query)
	switch {
	case err != nil:
		return unreadable(err)
	case c.op != OpGet:
		return Result{Err: fmt.Sprintf("a %s is not a read", c.op.String())}.Encode()
	}
	value, found := kv.values.get(c.key)
	return encodeResult(Result{Done: true, Found: found, TTL: kv.ttl(c.key)}, value)
}

func unreadable(query error) []byte {
	return Result{Err: fmt.Sprintf("the query cannot be read: %v", query)}.Encode()
}

func (kv *KV) do(c *command) Result {
	r := Result{Done: true}
	switch c.op {
	case OpPut:
		r.Found = kv.put(c.key, c.value, c.ttl)
		return r
	case OpDelete:
		r.Found = kv.remove(c.key, ChangeDelete)
		return r
	}
	value, found := kv.values.get(c.key)
	r.Value, r.Found = string(value), found
	switch c.op {
	case OpGet:
		return r
	case OpRenew:
		return kv.renew(c, r)
	case OpCAS:
		r.Done = r.Found && r.Value == string(c.expect)
	case OpCreate:
		r.Done = !r.Found
	}
	if r.Done {
		kv.put(c.key, c.value, c.ttl)
	}
	return r
}

// put sets a key, and reports whether it had a value.
func (kv *KV) put(key, value []byte, ttl raft.Time) (found bool) {
	kv.setExpiry(key, ttl)
	kv.changes.add(kv.applied, ChangePut, key, value)
	return kv.values.set(key, value)
}

// remove deletes a key, and reports whether it had a value.
func (kv *KV) remove(key []byte, why ChangeKind) (found bool) {
	if found = kv.values.delete(key); found {
		kv.setExpiry(key, 0)
		kv.changes.add(kv.applied, why, key, nil)
	}
	return found
}
