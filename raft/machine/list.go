package machine

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// The limits of one page of a listing.
const (
	MaxPageKeys = 1000
	// MaxPageBytes limits the total size of keys and values. A larger entry is returned on a page
	// of its own.
	MaxPageBytes = 1 << 20
)

// List is a paginated query for keys, in byte order. The zero List requests the first page of all
// keys.
type List struct {
	Prefix   string // list only keys with this prefix
	From     string // inclusive lower bound
	To       string // exclusive upper bound; empty for none
	Keys     int    // maximum number of keys, up to MaxPageKeys; 0 means MaxPageKeys
	Bytes    int    // maximum size of keys and values, up to MaxPageBytes; 0 means MaxPageBytes
	NoValues bool   // return keys without their values
	TTLs     bool   // set Page.TTLs
}

// Page is the response to a List.
type Page struct {
	Entries []KeyValue
	Next    string // the value of List.From for the next page; empty on the last page
	Err     string // set if the query was malformed
	// TTLs is nil unless List.TTLs was set. It then has one element for each of Entries: the key's
	// time to live as in Result.TTL, or 0 if the key does not expire.
	TTLs []raft.Time
}

// KeyValue is a key and its value.
type KeyValue struct{ Key, Value string }

// pageMark is the first byte of an encoded Page. A malformed query returns an encoded Result
// instead, whose first byte is at most 3, so this byte distinguishes the two.
// A page that includes TTLs starts with pageMarkTTLs instead.
const (
	pageMark     = 4
	pageMarkTTLs = 5
)

// The flags of an encoded List.
const (
	listNoValues = 1
	listTTLs     = 2
)

// Encode returns the binary encoding of the query.
func (l List) Encode() []byte {
	b := make([]byte, 0, 32+len(l.Prefix)+len(l.From)+len(l.To))
	b = append(b, byte(OpList), 0)
	if l.NoValues {
		b[1] |= listNoValues
	}
	if l.TTLs {
		b[1] |= listTTLs
	}
	b = appendText(appendText(appendText(b, l.Prefix), l.From), l.To)
	b = binary.AppendUvarint(b, uint64(max(l.Keys, 0)))
	return binary.AppendUvarint(b, uint64(max(l.Bytes, 0)))
}

// DecodeList decodes the output of List.Encode.
func DecodeList(b []byte) (l List, err error) {
	switch {
	case len(b) < 2:
		return l, errShort
	case Op(b[0]) != OpList:
		return l, fmt.Errorf("operation %d is not a list", b[0])
	case b[1] > listNoValues|listTTLs:
		return l, fmt.Errorf("its flags, %d, are unknown", b[1])
	}

	l.NoValues, l.TTLs = b[1]&listNoValues != 0, b[1]&listTTLs != 0
	b = b[2:]

	for _, text := range []*string{&l.Prefix, &l.From, &l.To} {
		if *text, b, err = takeText(b); err != nil {
			return l, err
		}
	}

	for _, number := range []*int{&l.Keys, &l.Bytes} {
		v, n := binary.Uvarint(b)
		if n <= 0 {
			return l, errShort
		}
		*number, b = int(min(v, MaxPageBytes)), b[n:]
	}

	if len(b) > 0 {
		return l, fmt.Errorf("%d extra bytes after its end", len(b))
	}
	return l, nil
}

// encode returns the binary encoding of the page.
func (p Page) encode() []byte {
	if p.Err != "" {
		return Result{Err: p.Err}.Encode()
	}
	size := 32 + len(p.Next)
	for i := range p.Entries {
		size += 6 + len(p.Entries[i].Key) + len(p.Entries[i].Value)
	}
	b := appendText(append(make([]byte, 0, size), pageMark), p.Next)
	for i := range p.Entries {
		b = appendText(appendText(b, p.Entries[i].Key), p.Entries[i].Value)
		if len(p.TTLs) == len(p.Entries) {
			b[0] = pageMarkTTLs
			b = binary.AppendUvarint(b, uint64(p.TTLs[i]))
		}
	}
	return b
}

// DecodePage decodes a KV's answer to a List.
func DecodePage(b []byte) (p Page, err error) {
	if len(b) == 0 {
		return p, errShort
	}

	hasTTLs := b[0] == pageMarkTTLs
	if b[0] != pageMark && !hasTTLs {
		// Page.encode encodes an error as a Result.
		r, err := DecodeResult(b)
		if err == nil && r.Err == "" {
			err = fmt.Errorf("the answer to a list begins with %d", b[0])
		}
		return Page{Err: r.Err}, err
	}

	if p.Next, b, err = takeText(b[1:]); err != nil {
		return p, err
	}

	for len(b) > 0 {
		var e KeyValue
		if e.Key, b, err = takeText(b); err != nil {
			return p, err
		}
		if e.Value, b, err = takeText(b); err != nil {
			return p, err
		}
		if hasTTLs {
			ttl, n := binary.Uvarint(b)
			if n <= 0 {
				return p, errShort
			}
			p.TTLs, b = append(p.TTLs, raft.Time(ttl)), b[n:]
		}
		p.Entries = append(p.Entries, e)
	}
	return p, nil
}

// list returns the page of keys that l requests.
func (kv *KV) list(l *List) (p Page) {
	keys, left := MaxPageKeys, MaxPageBytes
	if l.Keys > 0 {
		keys = min(keys, l.Keys)
	}
	if l.Bytes > 0 {
		left = min(left, l.Bytes)
	}

	kv.values.ascend([]byte(max(l.From, l.Prefix)), func(k, value []byte) bool {
		key := string(k)
		if !strings.HasPrefix(key, l.Prefix) || (l.To != "" && key >= l.To) {
			return false
		}

		if l.NoValues {
			value = nil
		}
		left -= len(key) + len(value)
		if n := len(p.Entries); n == keys || (n > 0 && left < 0) {
			p.Next = key
			return false
		}

		p.Entries = append(p.Entries, KeyValue{Key: key, Value: string(value)})
		if l.TTLs {
			p.TTLs = append(p.TTLs, kv.ttl(k))
		}
		return true
	})
	return p
}
