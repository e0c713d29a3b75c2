package machine

import (
	"encoding/binary"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Keys that expire. The machine has no clock: it stores each key's TTL and the index at which the
// key was last written or renewed. The host measures the time (raft/host/expiry.go), and the leader
// proposes an OpExpire command that names this index, so a renewal that reaches the log first
// always wins.

// MaxTTL is the longest TTL, about ten years.
const MaxTTL = 10 * 366 * 24 * 3600 * raft.Second

// Expiry describes a key that expires.
type Expiry struct {
	Key     string
	TTL     raft.Time
	Renewed raft.Index // index of the entry that last wrote or renewed the key
}

func decodeExpiry(key, b []byte) Expiry {
	r := reader{rest: b}
	return Expiry{Key: string(key), TTL: raft.Time(r.number()), Renewed: raft.Index(r.number())}
}

func appendExpiry(b []byte, ttl raft.Time, renewed raft.Index) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(ttl)), uint64(renewed))
}

// Expiry returns the expiry of a key. ok is false if the key does not exist or does not expire.
func (kv *KV) Expiry(key string) (e Expiry, ok bool) {
	b, ok := kv.expiries.get([]byte(key))
	if !ok {
		return e, false
	}
	return decodeExpiry([]byte(key), b), true
}

// ttl returns the TTL of a key, or 0 if the key does not exist or does not expire.
func (kv *KV) ttl(key []byte) raft.Time {
	b, _ := kv.expiries.get(key)
	ttl, _ := binary.Uvarint(b)
	return raft.Time(ttl)
}

// HasExpiries reports whether any key has a TTL.
func (kv *KV) HasExpiries() bool { return kv.expiries.len() > 0 }

// Expiries returns up to limit keys that have a TTL, in key order, starting at the key from.
func (kv *KV) Expiries(from string, limit int) []Expiry {
	var page []Expiry
	kv.expiries.ascend([]byte(from), func(key, b []byte) bool {
		page = append(page, decodeExpiry(key, b))
		return len(page) < limit
	})
	return page
}

// Rescheduled returns the keys whose expiry was set, renewed or removed by the last call of Apply.
// The result is valid until the next call.
func (kv *KV) Rescheduled() []string { return kv.rescheduled }

// setExpiry starts a key's TTL at the current entry. With ttl 0 the key no longer expires.
func (kv *KV) setExpiry(key []byte, ttl raft.Time) {
	if ttl != 0 {
		kv.expiries.set(key, appendExpiry(nil, ttl, kv.applied))
	} else if !kv.expiries.delete(key) {
		return
	}
	kv.rescheduled = append(kv.rescheduled, string(key))
}

// renew applies an OpRenew command. r holds the key's current value.
func (kv *KV) renew(c *command, r Result) Result {
	ttl := c.ttl
	if e, expires := kv.Expiry(string(c.key)); expires && ttl == 0 {
		ttl = e.TTL
	}
	r.Done = r.Found && ttl != 0 && (len(c.expect) == 0 || r.Value == string(c.expect))
	if r.Done {
		kv.setExpiry(c.key, ttl)
		r.Value = "" // avoid storing a copy of the value in the session table
	}
	return r
}

// ExpireCommand returns the command that deletes each of the keys unless it was written or renewed
// after its Renewed index. Only a leader proposes it; a server must not accept it from a client.
func ExpireCommand(due []Expiry) []byte {
	b := []byte{byte(OpExpire)}
	for i := range due {
		b = binary.AppendUvarint(appendText(b, due[i].Key), uint64(due[i].Renewed))
	}
	return b
}

// decodeExpire decodes an ExpireCommand.
func decodeExpire(b []byte) (due []Expiry, err error) {
	for r := (reader{rest: b[1:]}); len(r.rest) > 0; {
		due = append(due, Expiry{Key: string(r.text()), Renewed: raft.Index(r.number())})
		if r.err != nil {
			return nil, fmt.Errorf("reading expired key %d: %w", len(due), r.err)
		}
	}
	return due, nil
}

// expire applies an encoded ExpireCommand. A malformed command changes nothing.
func (kv *KV) expire(b []byte) error {
	due, err := decodeExpire(b)
	if err != nil {
		return err
	}
	for _, d := range due {
		if e, ok := kv.Expiry(d.Key); ok && e.Renewed == d.Renewed {
			kv.remove([]byte(d.Key), ChangeExpire)
		}
	}
	return nil
}
