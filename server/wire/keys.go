package wire

import (
	"encoding/base64"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
)

// Base64 is bytes that JSON has as text in base64.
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

// Text returns bytes as the two fields that JSON has for them: as text if they are valid UTF-8, and
// otherwise in base64.
func Text(s string) (*string, Base64) {
	if utf8.ValidString(s) {
		return &s, nil
	}
	return nil, Base64(s)
}

// KeyValue is the JSON of a key and its value. Bytes that are no valid UTF-8 are in the fields in
// base64. A key without a value has neither Value nor ValueBase64.
type KeyValue struct {
	Key         *string `json:"key,omitempty"`
	KeyBase64   Base64  `json:"keyBase64,omitempty"`
	Value       *string `json:"value,omitempty"`
	ValueBase64 Base64  `json:"valueBase64,omitempty"`
}

// KeyPage is the JSON answer to GET /v1/kv.
type KeyPage struct {
	Keys []KeyValue `json:"keys"`
	// Next is the path of the next page; empty if there are no more keys.
	Next string `json:"next,omitempty"`
}

// KeyWrites is the JSON of POST /v1/kv: writes that all take effect, or none.
type KeyWrites struct {
	Writes []KeyWrite `json:"writes"`
	// TTL is a duration such as "10s", after which each key that is set expires.
	TTL *string `json:"ttl,omitempty"`
}

// KeyWrite is one of these writes. With IfAbsent, the key must have no value, and with IfValue or
// IfValueBase64 it must have that one.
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

// LedgerEntry is the JSON of an entry of the ledger: one line of GET /v1/ledger/from/{index}. In
// the lines of POST /v1/ledger/batch only the body counts, and the answer has only the places.
type LedgerEntry struct {
	Index      raft.Index `json:"index,omitempty"`
	Term       raft.Term  `json:"term,omitempty"`
	Pos        uint64     `json:"pos,string"`
	Body       *string    `json:"body,omitempty"`
	BodyBase64 Base64     `json:"bodyBase64,omitempty"`
}

// LedgerEntries is the JSON answer to POST /v1/ledger/batch.
type LedgerEntries struct {
	Entries []LedgerEntry `json:"entries"`
}
