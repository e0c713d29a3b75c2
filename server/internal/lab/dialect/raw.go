// Package dialect works out which of a program's messages are Raft's requests and replies, and
// translates them into one form. It goes by the stems of type and field names (recognize.go), and
// then verifies the result and measures index offsets on a short trial run (calibrate.go). What
// cannot be verified stays unknown, so that no rule is judged on a guess.
package dialect

import (
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Raw is a message in Maelstrom's format.
type Raw struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

// Parse decodes a message, and returns nil if the line is not one.
func Parse(line []byte) *Raw {
	var r Raw
	if json.Unmarshal(line, &r) != nil || r.Body == nil {
		return nil
	}
	return &r
}

// Type returns the type of the body.
func (r *Raw) Type() string {
	name, _ := r.Body["type"].(string)
	return name
}

// ID returns msg_id as text, or "" if there is none.
func (r *Raw) ID() string { return idText(r.Body["msg_id"]) }

// InReplyTo returns in_reply_to as text, or "" if there is none.
func (r *Raw) InReplyTo() string { return idText(r.Body["in_reply_to"]) }

func idText(v any) string {
	switch id := v.(type) {
	case float64:
		return strconv.FormatFloat(id, 'f', -1, 64)
	case string:
		return id
	}
	return ""
}

// lookup returns the value at a path of keys or array positions, which are separated by dots.
func lookup(v any, path string) any {
	if path == "" {
		return nil
	}
	for key := range strings.SplitSeq(path, ".") {
		switch parent := v.(type) {
		case map[string]any:
			v = parent[key]
		case []any:
			i, err := strconv.Atoi(key)
			if err != nil || i < 0 || i >= len(parent) {
				return nil
			}
			v = parent[i]
		default:
			return nil
		}
	}
	return v
}

// maxNumber bounds terms and indexes. A larger number is taken to be -1 in an unsigned type.
const maxNumber = 1 << 31

// number returns the integer at a path. A missing field counts as 0, because encoders omit zeros.
func number(v any, path string) int64 {
	f, _ := lookup(v, path).(float64)
	if math.Abs(f) >= maxNumber {
		return -1
	}
	return int64(f)
}

// fields maps the paths in one or more values to an example that is not null, if there is one.
type fields map[string]any

// add collects the paths in v. Arrays are leaves, unless v itself is one.
func (f fields) add(prefix string, v any) {
	switch parent := v.(type) {
	case map[string]any:
		for key, child := range parent {
			f.addChild(prefix+key, child)
		}
	case []any:
		for i, child := range parent {
			f.addChild(prefix+strconv.Itoa(i), child)
		}
	}
}

func (f fields) addChild(path string, v any) {
	switch child := v.(type) {
	case map[string]any:
		f.add(path+".", child)
	case []any:
		if known, _ := f[path].([]any); len(child) >= len(known) {
			f[path] = child
		}
	default:
		if f[path] == nil {
			f[path] = v
		}
	}
}

// paths returns all paths but those of the envelope, shortest first.
func (f fields) paths() []string {
	paths := slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(p string) bool {
		return p == "type" || p == "msg_id" || p == "in_reply_to"
	})
	slices.SortStableFunc(paths, func(a, b string) int { return len(a) - len(b) })
	return paths
}

func fieldsOf(messages []*Raw) fields {
	f := fields{}
	for _, m := range messages {
		f.add("", m.Body)
	}
	return f
}
