package watch

import (
	"encoding/base64"
	"encoding/json/jsontext"
	"strconv"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/wire"
)

// A server encodes each change once per watcher, and json.Marshal takes at least five times as long
// as Encoder. This file therefore appends the JSON of wire.WatchLine directly.

// typeNames maps each machine.ChangeKind to its JSON name.
var typeNames = [...]string{machine.ChangePut: wire.ChangePut,
	machine.ChangeDelete: wire.ChangeDelete,
	machine.ChangeExpire: wire.ChangeExpire}

// Encoder encodes changes as NDJSON, with one line for each index. The zero value is empty.
type Encoder struct {
	lines []byte     // always ends with a complete line
	index raft.Index // log index of the last line
}

const lineEnd = "]}\n"

// Add appends a change. It copies the key and the value.
func (e *Encoder) Add(c machine.Change) {
	b := e.lines
	if len(b) > 0 && c.Index == e.index {
		b = append(b[:len(b)-len(lineEnd)], ',')
	} else {
		b = strconv.AppendUint(append(b, `{"index":`...), uint64(c.Index), 10)
		b = append(b, `,"changes":[`...)
	}
	b = append(append(b, `{"type":"`...), typeNames[c.Kind]...)
	b = appendText(append(b, `","key`...), c.Key)
	if c.Kind == machine.ChangePut {
		b = appendText(append(b, `,"value`...), c.Value)
	}
	e.lines, e.index = append(b, "}"+lineEnd...), c.Index
}

// Lines returns the encoded lines, which are valid until the next call of Add or Reset.
func (e *Encoder) Lines() []byte { return e.lines }

// Reset discards the lines and keeps their memory.
func (e *Encoder) Reset() { e.lines = e.lines[:0] }

// appendText completes a JSON field. b must end with the field's name, without the closing quote.
// Like wire.Text, appendText writes a valid UTF-8 value as a string. It writes any other value as
// base64, and adds "Base64" to the field name.
func appendText(b, text []byte) []byte {
	if !utf8.Valid(text) {
		return append(base64.StdEncoding.AppendEncode(append(b, `Base64":"`...), text), '"')
	}
	b, _ = jsontext.AppendQuote(append(b, `":`...), text) // fails only for invalid UTF-8
	return b
}
