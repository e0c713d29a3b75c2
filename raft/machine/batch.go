package machine

import (
	"encoding/binary"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// The limits of a batch. The machine does not enforce them, so the server must check them before it
// accepts a request.
const (
	MaxBatch      = 1024    // maximum number of writes
	MaxBatchBytes = 2 << 20 // maximum total size of the keys, values and expected values
)

// Batch is a command with several writes that are applied atomically.
type Batch struct {
	Writes  []Write
	Session [16]byte // as in Command
	Seq     uint64
	TTL     raft.Time // as in Command; it applies to every key that the batch sets
}

// Write is one write of a Batch. The conditions of all writes are checked before any write is
// applied.
type Write struct {
	Key    string
	Value  string
	Delete bool // remove the key; Value is ignored
	If     Condition
	Expect string // the expected value, for IfEquals
}

// Condition is the precondition of a Write. The values must not change, because they are stored in
// logs.
type Condition uint8

// The conditions.
const (
	IfAny    Condition = 0 // no condition
	IfAbsent Condition = 1 // the key must not exist
	IfEquals Condition = 2 // the key's value must equal Expect
)

// The first byte of an encoded write has the Condition in its lowest two bits, and the delete flag
// in the third.
const (
	conditionBits = 3
	deleteBit     = 4
)

// Encode returns the batch in the form in which it is stored in the log.
func (b Batch) Encode() []byte {
	size := 32
	for i := range b.Writes {
		w := &b.Writes[i]
		size += 10 + len(w.Key) + len(w.Value) + len(w.Expect)
	}
	to := append(appendTTL(make([]byte, 0, size), b.TTL), byte(OpBatch))
	to = binary.AppendUvarint(to, uint64(len(b.Writes)))
	for i := range b.Writes {
		to = b.Writes[i].append(to)
	}
	return appendSession(to, b.Session, b.Seq)
}

func (w *Write) append(b []byte) []byte {
	head := byte(w.If) & conditionBits
	if w.Delete {
		head |= deleteBit
	}
	b = appendText(append(b, head), w.Key)
	if !w.Delete {
		b = appendText(b, w.Value)
	}
	if w.If == IfEquals {
		b = appendText(b, w.Expect)
	}
	return b
}

// DecodeBatch decodes an encoded batch. It ignores the retry-protection prefix that Guard adds.
func DecodeBatch(from []byte) (b Batch, err error) {
	e, err := openEnvelope(from)
	if err != nil {
		return b, err
	}
	from, b.TTL = e.write, e.ttl
	if len(from) == 0 {
		return b, errShort
	}
	if Op(from[0]) != OpBatch {
		return b, fmt.Errorf("operation %d is not a batch", from[0])
	}
	count, n := binary.Uvarint(from[1:])
	if n <= 0 || count > uint64(len(from)-1-n)/2 { // an encoded write has at least two bytes
		return b, fmt.Errorf("reading the number of writes: %w", errShort)
	}
	from = from[1+n:]
	b.Writes = make([]Write, count)
	for i := range b.Writes {
		if from, err = b.Writes[i].decode(from); err != nil {
			return b, fmt.Errorf("reading write %d: %w", i+1, err)
		}
	}
	b.Session, b.Seq, err = takeSession(from)
	return b, err
}

// decode decodes one write from the start of b, and returns the remaining bytes.
func (w *Write) decode(b []byte) (rest []byte, err error) {
	if len(b) == 0 {
		return nil, errShort
	}
	head := b[0]
	w.If, w.Delete = Condition(head&conditionBits), head&deleteBit != 0
	if w.If > IfEquals || head > conditionBits|deleteBit {
		return nil, fmt.Errorf("its kind, %d, is unknown", head)
	}
	if w.Key, b, err = takeText(b[1:]); err != nil {
		return nil, err
	}
	if !w.Delete {
		if w.Value, b, err = takeText(b); err != nil {
			return nil, err
		}
	}
	if w.If == IfEquals {
		w.Expect, b, err = takeText(b)
	}
	return b, err
}

// holds reports whether the write's condition is met, given the current value of its key and
// whether the key exists.
func (w *Write) holds(value []byte, found bool) bool {
	switch w.If {
	case IfAbsent:
		return !found
	case IfEquals:
		return found && string(value) == w.Expect
	}
	return true
}

// writeAll applies all writes of a batch, or none of them if any condition fails.
func (kv *KV) writeAll(b *Batch) Result {
	for i := range b.Writes {
		w := &b.Writes[i]
		if value, found := kv.values.get([]byte(w.Key)); !w.holds(value, found) {
			return Result{Found: found, Value: string(value), Failed: i + 1}
		}
	}
	for i := range b.Writes {
		if w := &b.Writes[i]; w.Delete {
			kv.remove([]byte(w.Key), ChangeDelete)
		} else {
			kv.put([]byte(w.Key), []byte(w.Value), b.TTL)
		}
	}
	return Result{Done: true}
}

// frees reports whether the batch consists only of deletes, so that it makes the state smaller.
func (b *Batch) frees() bool {
	for i := range b.Writes {
		if !b.Writes[i].Delete {
			return false
		}
	}
	return len(b.Writes) > 0
}
