package wire

import (
	"encoding/base64"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
)

// Base64 is a byte slice that is encoded in JSON as a base64 string.
type Base64 []byte

// MarshalText implements encoding.TextMarshaler.
func (b Base64) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, b), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Base64) UnmarshalText(text []byte) (err error) {
	*b, err = base64.StdEncoding.AppendDecode([]byte{}, text)
	return err
}

// Text converts s for a pair of JSON fields such as Value and ValueBase64. It returns s in the
// first result if s is valid UTF-8, and in the second result otherwise.
func Text(s string) (*string, Base64) {
	if utf8.ValidString(s) {
		return &s, nil
	}
	return nil, Base64(s)
}

// KeyValue is the JSON form of a key and its value. A key or value that is not valid UTF-8 is in
// the corresponding Base64 field. If the value is absent, Value and ValueBase64 are both nil.
type KeyValue struct {
	Key         *string `json:"key,omitempty"`
	KeyBase64   Base64  `json:"keyBase64,omitempty"`
	Value       *string `json:"value,omitempty"`
	ValueBase64 Base64  `json:"valueBase64,omitempty"`
}

// KeyPage is the response to GET /v1/kv.
type KeyPage struct {
	Keys []KeyValue `json:"keys"`
	// Next is the URL path of the next page. It is empty on the last page.
	Next string `json:"next,omitempty"`
}

// KeyWrites is the body of POST /v1/kv: a batch of writes that is applied atomically.
type KeyWrites struct {
	Writes []KeyWrite `json:"writes"`
	// TTL is a duration such as "10s". It applies to every key that the batch sets.
	TTL *string `json:"ttl,omitempty"`
}

// KeyWrite is one put or delete in KeyWrites. It can have a condition: IfAbsent requires that the
// key does not exist, and IfValue or IfValueBase64 requires that the key has the given value.
type KeyWrite struct {
	Key           *string `json:"key,omitempty"`
	KeyBase64     Base64  `json:"keyBase64,omitempty"`
	Value         *string `json:"value,omitempty"`
	ValueBase64   Base64  `json:"valueBase64,omitempty"`
	Delete        bool    `json:"delete,omitempty"`
	IfAbsent      bool    `json:"ifAbsent,omitempty"`
	IfValue       *string `json:"ifValue,omitempty"`
	IfValueBase64 Base64  `json:"ifValueBase64,omitempty"`
}

// LedgerEntry is the JSON form of a ledger entry. GET /v1/ledger/from/{index} streams one per line.
// POST /v1/ledger/batch uses only the body fields in its request, and only Index, Term and Pos in
// its response.
type LedgerEntry struct {
	Index      raft.Index `json:"index,omitempty"`
	Term       raft.Term  `json:"term,omitempty"`
	Pos        uint64     `json:"pos,string"`
	Body       *string    `json:"body,omitempty"`
	BodyBase64 Base64     `json:"bodyBase64,omitempty"`
}

// LedgerEntries is the response to POST /v1/ledger/batch.
type LedgerEntries struct {
	Entries []LedgerEntry `json:"entries"`
}

// Written is the JSON response to a successful write.
type Written struct {
	Index raft.Index `json:"index"`
	Term  raft.Term  `json:"term"`
	// Pos is the byte offset of the data in the ledger. It is set only for appends.
	Pos *uint64 `json:"pos,omitempty,string"`
}
