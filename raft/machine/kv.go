package machine

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
)

// KV is a map of keys to values, with sessions that make a repeated command harmless.
type KV struct {
	values   *sorted
	sessions *sorted    // by the bytes of their ids
	applied  raft.Index // orders sessions by their last use
}

// NewKV returns an empty map.
func NewKV() *KV {
	return &KV{values: newSorted(), sessions: newSorted()}
}

// Name implements StateMachine.
func (*KV) Name() string { return "kv" }

// Len returns the number of keys.
func (kv *KV) Len() int { return kv.values.len() }

// Get reads a key as this server has it, which may be behind the others.
func (kv *KV) Get(key string) (value string, found bool) {
	v, found := kv.values.get([]byte(key))
	return string(v), found
}

// Clone implements StateMachine.
func (kv *KV) Clone() StateMachine { return kv.copy() }

func (kv *KV) copy() *KV {
	return &KV{values: kv.values.copy(), sessions: kv.sessions.copy(), applied: kv.applied}
}

// Apply implements StateMachine. All versions must return the same text for a command that cannot
// be read, because results are compared between servers.
func (kv *KV) Apply(e raft.Entry) []byte {
	kv.applied = e.Index
	if e.Kind != raft.EntryCommand {
		return nil
	}
	if len(e.Data) > 0 && Op(e.Data[0]) == OpBatch {
		b, err := DecodeBatch(e.Data)
		if err != nil {
			return Result{Err: say.Textf("entry %d: %v", e.Index, err)}.Encode()
		}
		return kv.once(b.Session, b.Seq, func() Result { return kv.writeAll(&b) })
	}
	c, err := readCommand(e.Data)
	if err != nil {
		return Result{Err: say.Textf("entry %d: %v", e.Index, err)}.Encode()
	}
	return kv.once(c.session, c.seq, func() Result { return kv.do(&c) })
}

// Frees implements Freer: a delete does, and a batch that only deletes.
func (*KV) Frees(command []byte) bool {
	if len(command) == 0 || Op(command[0]) != OpBatch {
		return len(command) > 0 && Op(command[0]) == OpDelete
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
		return kv.list(&l).Encode()
	}
	c, err := readCommand(query)
	switch {
	case err != nil:
		return unreadable(err)
	case c.op != OpGet:
		return Result{Err: say.Textf("a %s is not a read", c.op.String())}.Encode()
	}
	value, found := kv.values.get(c.key)
	return encodeResult(Result{Done: true, Found: found}, value)
}

func unreadable(query error) []byte {
	return Result{Err: say.Textf("the query cannot be read: %v", query)}.Encode()
}

func (kv *KV) do(c *command) Result {
	r := Result{Done: true}
	switch c.op {
	case OpPut:
		r.Found = kv.values.set(c.key, c.value)
		return r
	case OpDelete:
		r.Found = kv.values.delete(c.key)
		return r
	}
	value, found := kv.values.get(c.key)
	r.Value, r.Found = string(value), found
	switch c.op {
	case OpGet:
		return r
	case OpCAS:
		r.Done = r.Found && r.Value == string(c.expect)
	case OpCreate:
		r.Done = !r.Found
	}
	if r.Done {
		kv.values.set(c.key, c.value)
	}
	return r
}
