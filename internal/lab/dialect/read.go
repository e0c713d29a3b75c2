package dialect

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// Dialect describes the message format of one program. It is immutable after Calibrate returns.
type Dialect struct {
	Mapping Mapping
	// The Unsure field holds one warning for the user about each message field that could not be
	// recognised or verified.
	Unsure []string

	// These flags record what the lab can extract from the program's messages, as verified in the
	// trial run.
	Votes     bool // vote requests, as distinct from pre-votes
	Logs      bool // the indexes and terms in appends
	LastEntry bool // lastLogIndex and lastLogTerm in vote requests
	Values    bool // the values that clients wrote, in log entries
	// HidesLeader is true if no append was recognised, but other messages may be a leader's.
	HidesLeader bool

	guards    map[string][]guard // by request type
	hasCommit bool
	payload   string // a prefix of all paths that the program does not see
	// The offsets are subtracted from the program's numbers, so that terms and indexes start at 1.
	termOffset, indexOffset, lastOffset, commitOffset int64
}

// Mark identifies a log entry by index and term. By the Log Matching property it also identifies
// the log up to that entry. The zero Mark is the empty log.
type Mark struct {
	Index raft.Index
	Term  raft.Term
}

// Entry is a log entry in an AppendEntries request.
type Entry struct {
	Mark
	Value int64 // the value that a client wrote; 0 if there is none or it is unknown
}

// Answer is the outcome that a reply reports: accepted, rejected or unknown.
type Answer uint8

// The values of Answer.
const (
	Unknown Answer = iota
	Yes
	No
)

// Meaning is a message translated into the canonical form, in which terms and indexes start at 1.
type Meaning struct {
	Name  string // the program's name for the message type
	Kind  Kind   // for a reply, the kind of its request
	Reply bool
	Term  raft.Term

	Last    Mark // last entry of a candidate's log or of a snapshot
	HasLast bool

	// Prev is the entry before Entries. If its Index is positive, a Term of 0 means that the term
	// is unknown.
	Prev    Mark
	HasPrev bool
	Entries []Entry
	Commit  raft.Index // the leader's commit index; 0 if unknown

	Answer Answer
	// Match is the highest index that a reply acknowledges. It is valid only if HasMatch is set.
	Match    raft.Index
	HasMatch bool

	// Opaque is set if the message may carry entries that could not be read.
	Opaque bool
	// Forwarded is set for a client request, or its response, that one server forwards to another.
	Forwarded bool
}

// End returns the last entry of an append, or Prev if the append has no entries.
func (m *Meaning) End() Mark {
	if len(m.Entries) > 0 {
		return m.Entries[len(m.Entries)-1].Mark
	}
	return m.Prev
}

// Reader translates the messages of one run. Message types that did not occur in the trial run are
// recognised by name when they first appear.
type Reader struct {
	*Dialect
	shapes Mapping
	// The examined field holds the request types that first appeared after the trial run, and whose
	// reply shape has since been recognised.
	examined map[string]bool
}

// NewReader returns a Reader for one run.
func (d *Dialect) NewReader() *Reader {
	r := &Reader{Dialect: d, shapes: Mapping{}, examined: map[string]bool{}}
	maps.Copy(r.shapes, d.Mapping)
	return r
}

// RequestType uses the type name of m, a message without in_reply_to, to determine whether m is a
// reply. It returns the type of the request that m answers, or "" if m is not a reply.
func (r *Reader) RequestType(m *Raw) string {
	name := m.Type()
	if r.shapes[name] != nil {
		return ""
	}

	best := ""
	for _, request := range slices.Sorted(maps.Keys(r.shapes)) {
		s := r.shapes[request]
		if s.Reply.Type == name {
			return request
		}

		extends := strings.HasPrefix(normalize(name), normalize(request))
		if s.Is == Other || !isReplyName(name) {
			continue
		}
		hasSameKind := kindByName(name) == s.Is
		fitsByPrefix := extends && (hasSameKind || kindByName(name) == Other)
		if fitsByPrefix || (hasSameKind && best == "") {
			best = request
		}
	}
	return best
}

// Term converts a term from the program's numbering to the canonical numbering.
func (d *Dialect) Term(term int64) raft.Term { return raft.Term(max(term-d.termOffset, 0)) }

func (r *Reader) term(body any, path string) raft.Term {
	if path == "" {
		return 0
	}
	return r.Term(number(body, path))
}

func (r *Reader) mark(body any, index, term string, offset int64) Mark {
	if i := number(body, index) - offset; i > 0 {
		return Mark{raft.Index(i), r.term(body, term)}
	}
	return Mark{}
}

// Request translates a message that is not a reply.
func (r *Reader) Request(m *Raw) Meaning {
	name := m.Type()
	s := r.shapes[name]
	if s == nil {
		s = recognizeRequest(name, []*Raw{m})
		r.shapes[name] = s
	}

	out := Meaning{Name: name, Kind: s.Is, Term: r.term(m.Body, s.Term)}
	switch s.Is {
	case Vote, PreVote:
		if lookup(m.Body, s.Pre) == true {
			out.Kind = PreVote
		}
		out.Last = r.mark(m.Body, s.LastIndex, s.LastTerm, r.lastOffset)
		out.HasLast = r.LastEntry && s.LastIndex != "" && s.LastTerm != ""
		if out.Last.Term == 0 && out.Last.Index <= 1 { // the log holds only a dummy entry
			out.Last = Mark{}
		}
	case Snapshot:
		out.Last = r.mark(m.Body, s.LastIndex, s.LastTerm, r.indexOffset)
		out.HasLast = r.Logs && out.Last.Term != 0
	case Append:
		r.readAppend(m, s, &out)
	default:
		out.Forwarded = isClientType(name)
		out.Opaque = !out.Forwarded && mayCarryEntries(m.Body)
	}
	return out
}

func (r *Reader) readAppend(m *Raw, s *Shape, out *Meaning) {
	if r.hasCommit && s.Commit != "" {
		out.Commit = raft.Index(max(number(m.Body, s.Commit)-r.commitOffset, 0))
	}

	entries, _ := lookup(m.Body, s.Entries).([]any)
	canReadPrev := r.Logs && s.PrevIndex != "" && s.PrevTerm != ""
	if !canReadPrev || (s.EntryTerm == "" && mayCarryEntries(m.Body)) {
		out.Opaque = mayCarryEntries(m.Body)
		return
	}

	out.Prev, out.HasPrev = r.mark(m.Body, s.PrevIndex, s.PrevTerm, r.indexOffset), true
	index := number(m.Body, s.PrevIndex) - r.indexOffset
	for _, e := range entries {
		index++
		if index > 0 { // skip dummy entries
			out.Entries = append(out.Entries, Entry{
				Mark{raft.Index(index), r.term(e, s.EntryTerm)}, s.valueOf(e)})
		}
	}
}

// valueOf returns the value that a client wrote in an entry, or 0. For a compare-and-set (cas)
// operation the value is in the field "to".
func (s *Shape) valueOf(entry any) int64 {
	if v := number(entry, s.entryValue); v > 0 {
		return v
	}
	if parent, ok := strings.CutSuffix(s.entryValue, "value"); ok {
		return max(number(entry, parent+"to"), 0)
	}
	return 0
}

// Reply translates the reply to a request of the given type.
func (r *Reader) Reply(m *Raw, requestType string) Meaning {
	out := Meaning{Name: m.Type(), Kind: Other, Reply: true, Forwarded: isClientType(requestType)}
	s := r.shapes[requestType]
	if s == nil || s.Is == Other || out.Name == "error" {
		out.Opaque = !out.Forwarded && mayCarryEntries(m.Body) && out.Name != "error"
		return out
	}

	if r.Mapping[requestType] == nil && !r.examined[requestType] {
		s.Reply, r.examined[requestType] = recognizeReply([]*Raw{m}), true
		if firstField[bool](fieldsOf([]*Raw{m}),
			func(p string) bool { return p != s.Reply.OK }) != "" {
			s.Reply.OK = "" // without the trial run, the meaning of a second boolean is unknown
		}
	}

	out.Kind, out.Term = s.Is, r.term(m.Body, s.Reply.Term)
	if s.Reply.OK != "" {
		out.Answer = No
		if s.Reply.accepts(m) {
			out.Answer = answer(m, r.guards[requestType])
		}
	}

	if s.match != "" {
		out.Match = raft.Index(max(number(m.Body, s.match)-s.matchOffset-r.indexOffset, 0))
		out.HasMatch = true
	}
	return out
}

// accepts reports whether the reply's OK field equals Yes. A missing field counts as the zero
// value.
func (r *ReplyShape) accepts(m *Raw) bool {
	switch v := lookup(m.Body, r.OK).(type) {
	case nil:
		return r.yes() == false || r.yes() == 0.0 || r.yes() == ""
	case bool, float64, string:
		return v == r.yes()
	}
	return false
}
