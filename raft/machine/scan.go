package machine

import (
	"fmt"
	"io"
)

// ScanKV reads a snapshot of a KV in constant memory. It accepts exactly the snapshots that
// KV.Restore accepts. It calls visit for each key in order, with a slice that is valid only during
// the call, and returns the number of client sessions and of keys that have a TTL.
func ScanKV(snapshot io.Reader, visit func(key []byte)) (sessions, expiring uint64, err error) {
	r := &reader{from: snapshot}
	format := r.format()
	r.number() // the applied index
	r.scan(r.text, func(key []byte) {
		visit(key)
		r.text()
	})
	sessions = r.scan(func() []byte { return r.raw(16) }, func([]byte) {
		r.number() // the sequence number
		r.number() // the index of the last use
		r.text()   // the result
	})
	if format == formatExpiries {
		expiring = r.scan(r.text, func([]byte) { r.expiry() })
		if expiring == 0 {
			r.fail(errKind)
		}
	}
	if err := r.end(); err != nil {
		return 0, 0, fmt.Errorf("reading the snapshot of the kv machine: %w", err)
	}
	return sessions, expiring, nil
}

// scan reads an encoded map, checks that its keys are sorted, and returns the number of entries. It
// calls value after each key, and value must consume that key's value.
func (r *reader) scan(key func() []byte, value func(key []byte)) uint64 {
	var last, next []byte
	n := r.number()
	for i := uint64(0); i < n && r.err == nil; i++ {
		last, next = next, append(last[:0], key()...)
		if i > 0 && string(next) <= string(last) {
			r.fail(errOrder)
		}
		value(next)
	}
	return n
}
