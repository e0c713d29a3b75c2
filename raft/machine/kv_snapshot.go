package machine

import (
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
)

var (
	_ Viewer   = (*KV)(nil)
	_ Streamer = (*KV)(nil)
	_ Preparer = (*KV)(nil)
)

// The snapshot formats. formatExpiries adds a table of key TTLs after the sessions. It is used only
// while some key has a TTL, because releases 0.1 and 0.2 cannot read it.
const (
	formatPlain    = "kv1"
	formatExpiries = "kv2"
)

// Snapshot implements StateMachine. Keys and sessions are written in sorted order, so that equal
// states produce identical bytes.
func (kv *KV) Snapshot() []byte {
	var p snapshotWriter
	kv.write(&p, false)
	return p.buf
}

// View implements Viewer.
func (kv *KV) View() func() []byte { return kv.copy().Snapshot }

// Stream implements Streamer.
func (kv *KV) Stream() func(to io.Writer) error {
	now := kv.copy()
	return func(to io.Writer) error {
		p := snapshotWriter{to: to}
		now.write(&p, true)
		p.flush()
		return p.err
	}
}

// write encodes a snapshot to p. If consume is true, it releases the machine's memory as it goes,
// and kv must not be used afterwards.
func (kv *KV) write(p *snapshotWriter, consume bool) {
	format, level := formatPlain, uint32(0)
	if kv.expiries.len() > 0 {
		format = formatExpiries
	} else if kv.recordsLevel {
		level = kv.level
	}
	p.buf = append(p.buf, format...)
	p.number(uint64(kv.applied))

	p.number(uint64(kv.values.len()))
	kv.values.each(consume, func(entries []byte) bool {
		p.buf = append(p.buf, entries...)
		return p.flushIfFull()
	})

	// If the feature level is recorded, it is encoded as the number of padding bytes in this
	// varint, so that older releases can still read the snapshot (see level.go). A snapshot in
	// formatExpiries needs no padding, because its table of TTLs implies LevelExpiry.
	p.paddedNumber(uint64(kv.sessions.len()), level)
	kv.sessions.ascend(nil, func(id, session []byte) bool {
		p.buf = append(append(p.buf, id...), session...)
		return p.flushIfFull()
	})

	if format == formatExpiries {
		p.number(uint64(kv.expiries.len()))
		kv.expiries.each(consume, func(entries []byte) bool {
			p.buf = append(p.buf, entries...)
			return p.flushIfFull()
		})
	}
}

// Restore implements StateMachine.
func (kv *KV) Restore(snapshot []byte) error {
	return kv.restore(&reader{rest: snapshot})
}

// RestoreFrom implements Streamer.
func (kv *KV) RestoreFrom(snapshot io.Reader) error {
	return kv.restore(&reader{from: snapshot})
}

func (kv *KV) restore(r *reader) error {
	fresh, err := readKV(r)
	if err == nil {
		kv.replace(fresh)
	}
	return err
}

// Prepare implements Preparer.
func (kv *KV) Prepare(snapshot io.Reader) (restore func(), err error) {
	fresh, err := readKV(&reader{from: snapshot})
	if err != nil {
		return nil, err
	}
	return func() { kv.replace(fresh) }, nil
}

// replace switches to the state that was read from a snapshot. It keeps the tombstones of evicted
// sessions and the level, because they are still valid.
func (kv *KV) replace(fresh *replicated) {
	if kv.local == nil { // a zero KV can be restored
		kv.local = newLocal()
	}
	fresh.level, fresh.recordsLevel = max(fresh.level, kv.level), kv.recordsLevel
	kv.replicated, kv.eviction.oldest, kv.mayHaveLongValues = *fresh, 0, true
	kv.changes.restart(kv.applied)
}

// readKV decodes a snapshot.
func readKV(r *reader) (*replicated, error) {
	format := r.format()
	kv := &replicated{expiries: newSummed(hashTTLs), applied: raft.Index(r.number())}
	kv.values = r.sorted(hashValues, r.text, r.text)
	kv.level = min(r.padding(), MaxLevel)
	kv.sessions = r.sorted(hashNothing, func() []byte { return r.raw(16) }, func() []byte {
		s := session{seq: r.number(), used: raft.Index(r.number()), result: r.text()}
		return s.append(nil)
	})
	if format == formatExpiries {
		kv.level = LevelExpiry
		kv.expiries = r.sorted(hashTTLs, r.text, r.expiry)
		if kv.expiries.len() == 0 {
			r.fail(errKind)
		}
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("restoring the kv machine: %w", err)
	}
	return kv, nil
}

// format reads the name of the format that a snapshot starts with.
func (r *reader) format() string {
	format := formatPlain
	if r.fill(3) && string(r.rest[:3]) == formatExpiries {
		format = formatExpiries
	}
	r.kind(format)
	return format
}

// expiry reads the encoded TTL and renewal index of a key, and validates them.
func (r *reader) expiry() []byte {
	b := r.text()
	if ttl := decodeExpiry(nil, b).TTL; ttl <= 0 || ttl > MaxTTL {
		r.fail(errTTL)
	}
	return b
}

// sorted decodes a map, which is stored as the number of entries followed by each key and value.
func (r *reader) sorted(h hashing, key, value func() []byte) *sorted {
	b := builder{s: newSummed(h)}
	r.scan(key, func(k []byte) { b.add(k, value()) })
	return b.done()
}
