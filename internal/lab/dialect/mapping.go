package dialect

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Kind is the role of a request in Raft, such as a vote request or an append.
type Kind string

// The kinds of request.
const (
	Other    Kind = "other"
	Vote     Kind = "vote"
	PreVote  Kind = "preVote"
	Append   Kind = "append" // includes heartbeats
	Snapshot Kind = "snapshot"
)

// Mapping maps the name of each request type to its Shape. Its JSON encoding is the file that users
// pass with --mapping.
type Mapping map[string]*Shape

// Shape locates Raft's fields in one type of request. Each string is a dot-separated JSON path, or
// "" if the request has no such field.
type Shape struct {
	Is   Kind   `json:"is"`
	Term string `json:"term,omitempty"`
	// Pre is the path of a boolean field that marks a vote request as a pre-vote.
	Pre string `json:"pre,omitempty"`
	// LastIndex and LastTerm describe the last entry of a candidate's log, or of a snapshot.
	LastIndex string `json:"lastIndex,omitempty"`
	LastTerm  string `json:"lastTerm,omitempty"`

	PrevIndex string `json:"prevIndex,omitempty"`
	PrevTerm  string `json:"prevTerm,omitempty"`
	Entries   string `json:"entries,omitempty"`
	EntryTerm string `json:"entryTerm,omitempty"` // path within one element of Entries
	Commit    string `json:"commit,omitempty"`

	Reply ReplyShape `json:"reply,omitzero"`

	entryValue  string // path, within an entry, of the value that a client wrote
	match       string // path of the match index in the reply
	matchOffset int64
}

// ReplyShape locates Raft's fields in a reply, as dot-separated JSON paths.
type ReplyShape struct {
	// Type is the reply's message type. It is needed only for replies without in_reply_to.
	Type string `json:"type,omitempty"`
	Term string `json:"term,omitempty"`
	// OK is the path of the reply field that indicates success. That field has the value in Yes if
	// the vote is granted or the append is accepted.
	OK  string `json:"ok,omitempty"`
	Yes any    `json:"yes,omitempty"` // defaults to true
}

// placeholder marks a field in a draft mapping file that the user must fill in.
const placeholder = "?"

// ParseMapping decodes and validates a mapping file.
func ParseMapping(text []byte) (Mapping, error) {
	var m Mapping
	err := jsonv2.Unmarshal(text, &m, jsonv2.RejectUnknownMembers(true),
		jsonv2.MatchCaseInsensitiveNames(true), jsontext.AllowDuplicateNames(true))
	if err != nil {
		return nil, fmt.Errorf("not a JSON object with a shape for each message type: %w", err)
	}
	return m, m.validate()
}

func (m Mapping) validate() error {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if err := m[name].validate(); err != nil {
			return fmt.Errorf("message type %q: %w", name, err)
		}
	}
	return nil
}

func (s *Shape) validate() error {
	if s == nil || !slices.Contains([]Kind{Other, Vote, PreVote, Append, Snapshot}, s.Is) {
		return fmt.Errorf(`"is" must be vote, preVote, append, snapshot or other`)
	}
	switch s.Reply.Yes.(type) {
	case nil, bool, float64, string:
	default:
		return fmt.Errorf(`"yes" must be a boolean, a number or a string`)
	}
	for _, f := range s.required() {
		if *f.path == placeholder {
			return fmt.Errorf("%q is still %q: name the field, or delete the line", f.name,
				placeholder)
		}
	}
	if s.Is != Other && s.Term == "" {
		return fmt.Errorf(`"term" is missing: name the field that has the sender's term`)
	}
	return nil
}

type namedPath struct {
	name string
	path *string
}

// required returns the fields that the judge needs in this kind of request.
func (s *Shape) required() []namedPath {
	term, ok := namedPath{"term", &s.Term}, namedPath{"ok", &s.Reply.OK}
	switch s.Is {
	case Vote:
		return []namedPath{term, {"lastIndex", &s.LastIndex}, {"lastTerm", &s.LastTerm}, ok}
	case Append:
		return []namedPath{term, {"prevIndex", &s.PrevIndex}, {"prevTerm", &s.PrevTerm},
			{"entries", &s.Entries}, {"entryTerm", &s.EntryTerm}, {"commit", &s.Commit}, ok}
	case PreVote, Snapshot:
		return []namedPath{term}
	}
	return nil
}

// Draft returns a mapping file for the user to complete. It contains the recognised fields, and
// placeholders for the required fields that were not recognised.
func (d *Dialect) Draft() []byte {
	draft := Mapping{}
	for name, shape := range d.Mapping {
		s := *shape
		for _, f := range s.required() {
			if *f.path == "" {
				*f.path = placeholder
			}
		}
		draft[name] = &s
	}
	text, _ := json.MarshalIndent(draft, "", "  ") // it has only strings, numbers and booleans
	return append(text, '\n')
}

// Describe returns one line for each request type, naming its kind and its recognised fields.
func (d *Dialect) Describe() []string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(d.Mapping)) {
		s := d.Mapping[name]
		if isClientType(name) {
			continue
		}
		line := name + " is " + kindNames[s.Is]
		if used := joinPaths(s.Term, s.Pre, s.LastIndex, s.LastTerm, s.PrevIndex, s.PrevTerm,
			s.Entries, s.Commit); used != "" {
			line += " (" + used + ")"
		}
		if s.Reply.OK != "" {
			line += fmt.Sprintf("; its reply means yes if %s is %v", s.Reply.OK, s.Reply.yes()) +
				describeGuards(d.guards[name])
		}
		if d.payload != "" {
			line = strings.ReplaceAll(line, d.payload, "")
		}
		lines = append(lines, line)
	}
	return lines
}

var kindNames = map[Kind]string{Other: "not recognised", Vote: "a vote request",
	PreVote: "a pre-vote request", Append: "an append", Snapshot: "a snapshot"}

func joinPaths(paths ...string) string {
	return strings.Join(slices.DeleteFunc(paths, func(p string) bool { return p == "" }), ", ")
}

func (r *ReplyShape) yes() any {
	if r.Yes == nil {
		return true
	}
	return r.Yes
}
