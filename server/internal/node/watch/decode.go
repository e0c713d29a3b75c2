package watch

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/wire"
)

// Line is a decoded wire.WatchLine.
type Line struct {
	Index   raft.Index
	Changes []machine.Change // their keys and values belong to the caller

	Error      string
	Status     int
	FirstIndex raft.Index
}

// Decode parses one line of a watch stream into l, reusing l.Changes. It has a fast path for the
// exact output of an Encoder, and falls back to encoding/json for anything else, such as progress
// lines.
func (l *Line) Decode(text []byte) error {
	*l = Line{Changes: l.Changes[:0]}
	if l.decodeChanges(text) {
		return nil
	}
	var w wire.WatchLine
	if err := json.Unmarshal(text, &w); err != nil {
		return err
	}
	*l = Line{w.Index, l.Changes[:0], w.Error, w.Status, w.FirstIndex}
	for _, c := range w.Changes {
		kind := slices.Index(typeNames[:], c.Type)
		if kind <= 0 {
			return fmt.Errorf("the type %q of a change is not known", c.Type)
		}
		l.Changes = append(l.Changes, machine.Change{Index: w.Index, Kind: machine.ChangeKind(kind),
			Key: either(c.Key, c.KeyBase64), Value: either(c.Value, c.ValueBase64)})
	}
	return nil
}

func either(text *string, binary []byte) []byte {
	if text != nil {
		return []byte(*text)
	}
	return binary
}

// decodeChanges decodes the output of an Encoder, and reports false for any other text.
func (l *Line) decodeChanges(s scanner) bool {
	if !s.skip(`{"index":`) {
		return false
	}
	digits, rest, found := bytes.Cut(s, []byte(`,"changes":[`))
	index, err := strconv.ParseUint(string(digits), 10, 64)
	if !found || err != nil {
		return false
	}
	l.Index, s = raft.Index(index), rest
	for more := true; more; more = s.skip(",") {
		c, ok := s.change()
		if !ok {
			return false
		}
		c.Index = l.Index
		l.Changes = append(l.Changes, c)
	}
	return string(s) == "]}"
}

// scanner is the part of a line that has not been decoded yet.
type scanner []byte

// skip consumes a prefix, if it is there.
func (s *scanner) skip(prefix string) bool {
	if len(*s) < len(prefix) || string((*s)[:len(prefix)]) != prefix {
		return false
	}
	*s = (*s)[len(prefix):]
	return true
}

func (s *scanner) change() (c machine.Change, ok bool) {
	if !s.skip(`{"type":"`) {
		return c, false
	}
	for c.Kind = machine.ChangePut; !s.skip(typeNames[c.Kind]); {
		c.Kind++
		if int(c.Kind) == len(typeNames) {
			return c, false
		}
	}
	if !s.skip(`","key`) {
		return c, false
	}
	if c.Key, ok = s.text(); ok && s.skip(`,"value`) {
		c.Value, ok = s.text()
	}
	return c, ok && s.skip("}")
}

// text is the inverse of appendText.
func (s *scanner) text() ([]byte, bool) {
	binary := s.skip("Base64")
	if !s.skip(`":`) {
		return nil, false
	}
	quoted := *s
	if !s.skip(`"`) {
		return nil, false
	}

	raw, rest, found := bytes.Cut(*s, []byte(`"`))
	switch {
	case !found:
		return nil, false
	case binary:
		b, err := base64.StdEncoding.AppendDecode(nil, raw)
		*s = rest
		return b, err == nil
	case bytes.IndexByte(raw, '\\') < 0:
		*s = rest
		return bytes.Clone(raw), true
	}

	// The string has escapes, so the quote that Cut found may be an escaped one.
	end := 1
	for ; end < len(quoted) && quoted[end] != '"'; end++ {
		if quoted[end] == '\\' {
			end++
		}
	}
	if end >= len(quoted) {
		return nil, false
	}

	// strconv.Unquote is safe for this JSON string. Escapes that exist in both Go and JSON have the
	// same meaning. Unquote rejects the JSON-only escapes, and Decode then falls back to
	// encoding/json.
	text, err := strconv.Unquote(string(quoted[:end+1]))
	*s = quoted[end+1:]
	return []byte(text), err == nil
}
