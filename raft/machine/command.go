package machine

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Op is the operation of a key-value command. The values must not change, because they are stored
// in logs.
type Op uint8

// The operations.
const (
	OpGet    Op = 1 // read a key; a get that goes through the log is linearizable by itself
	OpPut    Op = 2
	OpDelete Op = 3
	OpCAS    Op = 4 // put if the value is Expect
	OpCreate Op = 5 // put if the key has no value
	OpBatch  Op = 6 // several writes, see Batch
	OpList   Op = 7 // read keys in order, see List

	OpGuard  Op = 8  // a prefix of a write, see Guard
	OpTTL    Op = 9  // a prefix of a write, see Command.TTL
	OpRenew  Op = 10 // restart the key's TTL; unless Expect is empty, only if the value is Expect
	OpExpire Op = 11 // see ExpireCommand
)

var opNames = [...]string{"", "get", "put", "delete", "cas", "create", "batch", "list",
	"guard", "ttl", "renew", "expire"}

// String returns the operation's name.
func (o Op) String() string {
	if int(o) < len(opNames) {
		return opNames[o]
	}
	return "unknown"
}

// hasKey reports whether o is a single-key operation, which is represented by a Command.
func (o Op) hasKey() bool { return (o >= OpGet && o <= OpCreate) || o == OpRenew }

// Command is a request to the key-value machine for a single key.
type Command struct {
	Op     Op
	Key    string
	Value  string
	Expect string // the expected value, for OpCAS and OpRenew
	// Session and Seq make a request idempotent (section 8 of the Raft paper). The machine caches
	// the result for the highest Seq of each session, and returns it if the request is retried.
	// Leave both zero for a request without a session.
	Session [16]byte
	Seq     uint64
	// TTL is the time after this write at which the key expires, up to MaxTTL. If it is 0, a put,
	// cas or create makes the key permanent, and a renewal reuses the key's existing TTL.
	TTL raft.Time
}

// Result is the response of the key-value machine to a Command or a Batch.
type Result struct {
	Found bool   // the key existed before the command
	Done  bool   // the command took effect; false if its condition did not hold
	Value string // the value that a get, cas or create found
	Err   string // set if the command was malformed or rejected
	// Failed is the position, starting at 1, of the first write in a batch whose condition failed,
	// or 0 if none did. Found and Value then describe the key of that write.
	Failed int
	// SessionExpired is set, together with Err, if this attempt was not applied because its session
	// may have been evicted. Whether an earlier attempt was applied is unknown. See Guard.
	SessionExpired bool
	// TTL is the time to live with which the key was last written or renewed, or 0 if the key does
	// not expire. It is not the remaining time. Only KV.Read sets it.
	TTL raft.Time
	// ValueOmitted is set if this is the result of a retry, and the first attempt found a value
	// that was longer than MaxCachedValue. Value is then empty, although the key's value was not.
	ValueOmitted bool
}

// The maximum sizes of keys and values in bytes, and the maximum number of client sessions. Beyond
// maxSessions, the least recently used sessions are evicted.
const (
	MaxKey      = 1 << 10
	MaxValue    = 1 << 20
	maxSessions = 4096
)

var (
	errShort = errors.New("it is cut short")
	errKind  = errors.New("this is not a snapshot of it")
	errOrder = errors.New("its keys or sessions are not in order")
)

// Encode returns the command in the form in which it is stored in the log.
func (c Command) Encode() []byte {
	b := make([]byte, 0, 32+len(c.Key)+len(c.Value)+len(c.Expect))
	b = append(appendTTL(b, c.TTL), byte(c.Op))
	b = appendText(b, c.Key)
	b = appendText(b, c.Value)
	if c.Op == OpCAS || c.Op == OpRenew {
		b = appendText(b, c.Expect)
	}
	return appendSession(b, c.Session, c.Seq)
}

// DecodeCommand decodes an encoded command. It ignores the retry-protection prefix that Guard adds.
func DecodeCommand(b []byte) (Command, error) {
	c, err := readCommand(b)
	return Command{Op: c.op, Key: string(c.key), Value: string(c.value), Expect: string(c.expect),
		Session: c.session, Seq: c.seq, TTL: c.ttl}, err
}

// command is a decoded Command whose byte slices point into the encoded input, to avoid copies.
type command struct {
	op                 Op
	key, value, expect []byte
	session            [16]byte
	seq                uint64
	ttl                raft.Time
}

func readCommand(b []byte) (c command, err error) {
	e, err := openEnvelope(b)
	if err != nil {
		return c, err
	}

	b = e.write
	if len(b) == 0 {
		return c, errShort
	}
	c.op, c.ttl = Op(b[0]), e.ttl
	if !c.op.hasKey() {
		return c, fmt.Errorf("operation %d is unknown", b[0])
	}

	if c.key, b, err = cutText(b[1:]); err != nil {
		return c, fmt.Errorf("reading the key: %w", err)
	}
	if c.value, b, err = cutText(b); err != nil {
		return c, fmt.Errorf("reading the value: %w", err)
	}
	if c.op == OpCAS || c.op == OpRenew {
		if c.expect, b, err = cutText(b); err != nil {
			return c, fmt.Errorf("reading the expected value: %w", err)
		}
	}

	c.session, c.seq, err = takeSession(b)
	return c, err
}

// appendSession appends the session ID and sequence number to b. It appends nothing if seq is 0.
func appendSession(b []byte, id [16]byte, seq uint64) []byte {
	if seq == 0 {
		return b
	}
	return binary.AppendUvarint(append(b, id[:]...), seq)
}

// takeSession decodes the optional session ID and sequence number at the end of a request.
func takeSession(b []byte) (id [16]byte, seq uint64, err error) {
	if len(b) == 0 {
		return id, 0, nil
	}
	if len(b) < 17 {
		return id, 0, fmt.Errorf("reading the session: %w", errShort)
	}
	copy(id[:], b)
	seq, n := binary.Uvarint(b[16:])
	if n <= 0 || 16+n != len(b) {
		return id, 0, errors.New("the session's number is malformed")
	}
	return id, seq, nil
}

func appendText[T string | []byte](b []byte, s T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func takeText(b []byte) (s string, rest []byte, err error) {
	text, rest, err := cutText(b)
	return string(text), rest, err
}

// cutText splits a length-prefixed byte string off the start of b, without copying it.
func cutText(b []byte) (text, rest []byte, err error) {
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(len(b)-n) {
		return nil, nil, errShort
	}
	return b[n : n+int(size)], b[n+int(size):], nil
}

// The bits for SessionExpired and ValueOmitted in the first byte of an encoded result.
const (
	flagExpired = 4
	flagOmitted = 8
)

// Encode returns the binary encoding of the result.
func (r Result) Encode() []byte { return encodeResult(r, r.Value) }

// encodeResult encodes r with value in place of r.Value, so that a read need not copy it first.
func encodeResult[T string | []byte](r Result, value T) []byte {
	var flags byte
	if r.Found {
		flags |= 1
	}
	if r.Done {
		flags |= 2
	}
	if r.SessionExpired {
		flags |= flagExpired
	}
	if r.ValueOmitted {
		flags |= flagOmitted
	}
	b := append(make([]byte, 0, 16+len(value)+len(r.Err)), flags)
	b = appendText(appendText(b, value), r.Err)
	// Trailing fields are omitted if they are 0, so that the encoding matches that of older
	// versions. Those versions ignore the fields that they do not know.
	if r.Failed > 0 || r.TTL > 0 {
		b = binary.AppendUvarint(b, uint64(r.Failed))
	}
	if r.TTL > 0 {
		b = binary.AppendUvarint(b, uint64(r.TTL))
	}
	return b
}

// Succeeded reports whether an encoded result is well formed and has no Err. Unlike DecodeResult,
// it does not copy the value.
func Succeeded(result []byte) bool {
	if len(result) == 0 {
		return false
	}
	_, rest, err := cutText(result[1:])
	return err == nil && len(rest) > 0 && rest[0] == 0
}

// DecodeResult decodes the output of Result.Encode.
func DecodeResult(b []byte) (r Result, err error) {
	if len(b) == 0 {
		return r, errShort
	}
	r.Found = b[0]&1 != 0
	r.Done = b[0]&2 != 0
	r.SessionExpired = IsSessionExpired(b)
	r.ValueOmitted = b[0]&flagOmitted != 0
	if r.Value, b, err = takeText(b[1:]); err != nil {
		return r, err
	}
	if r.Err, b, err = takeText(b); err != nil {
		return r, err
	}
	failed, n := binary.Uvarint(b)
	ttl, _ := binary.Uvarint(b[max(n, 0):])
	r.Failed, r.TTL = int(min(failed, 1<<31-1)), raft.Time(min(ttl, uint64(MaxTTL)))
	return r, nil
}
