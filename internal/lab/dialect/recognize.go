package dialect

import (
	"slices"
	"strings"
	"unicode"
)

// stems is a list of lower-case substrings by which type and field names are recognised.
type stems []string

var (
	termStems  = stems{"term", "trem", "epoch"}
	indexStems = stems{"index", "idx", "length", "len", "size", "indx"}
	// entryStems occur in the names of fields that hold a log entry's term, such as prevLogTerm, as
	// opposed to the sender's current term.
	entryStems = stems{"prev", "prel", "pret", "last", "before", "prefix", "log", "includ", "snap",
		"conflict", "xterm", "first", "hint", "commit", "match", "entry", "next", "args", "req"}
	prevStems    = stems{"prev", "pre", "before", "last"}
	entriesStems = stems{"entr", "log", "suffix", "command", "cmd"}
	replyStems   = stems{"reply", "resp", "result", "answer", "grant", "denied", "reject", "refus",
		"fail", "succe", "confirm"}
	replyEndings = stems{"res", "ok", "ack", "rsp", "ret", "accept", "accepted"}
	// pullStems occur in the names of requests that a follower sends to its leader.
	pullStems = stems{"get", "fetch", "pull", "forward", "missing", "catchup"}
	yesStems  = stems{"grant", "succ", "sucess", "vote", "accept", "agree", "ok"}
	noStems   = stems{"reject", "refus", "denied"}
)

// match reports whether name contains one of the stems, ignoring case and punctuation.
func (s stems) match(name string) bool {
	name = normalize(name)
	return slices.ContainsFunc(s, func(stem string) bool { return strings.Contains(name, stem) })
}

// ends reports whether name ends with one of the stems, ignoring case and punctuation.
func (s stems) ends(name string) bool {
	name = normalize(name)
	return slices.ContainsFunc(s, func(stem string) bool { return strings.HasSuffix(name, stem) })
}

func normalize(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// isClientType reports whether a message type belongs to Maelstrom's key-value workload, lin-kv.
// Such messages occur between servers when a follower forwards a client's request.
func isClientType(name string) bool {
	return slices.Contains([]string{"read", "write", "cas", "error"},
		strings.TrimSuffix(name, "_ok"))
}

// isReplyName reports whether a type is named like a reply.
func isReplyName(name string) bool {
	return replyStems.match(name) || replyEndings.ends(name)
}

// kindByName returns the kind of request that a type's name suggests.
func kindByName(name string) Kind {
	switch {
	case isClientType(name), pullStems.match(name):
		return Other
	case stems{"prevot", "preelect", "prerequest", "precand", "votepre"}.match(name):
		return PreVote
	case stems{"vote", "elect", "ballot", "campaign"}.match(name):
		return Vote
	case stems{"snap"}.match(name):
		return Snapshot
	case stems{"append", "entr", "replic", "heart", "beat", "log"}.match(name):
		return Append
	}
	return Other
}

// firstField returns the shortest path whose value has type T and for which ok returns true, or "".
func firstField[T any](f fields, ok func(path string) bool) string {
	for _, p := range f.paths() {
		if _, is := f[p].(T); is && ok(p) {
			return p
		}
	}
	return ""
}

func lastPart(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

func isTerm(path string) bool { return termStems.match(lastPart(path)) }

// senderTerm returns the path of the field that holds the sender's current term.
func senderTerm(f fields) string {
	return firstField[float64](f, func(p string) bool {
		if !isTerm(p) {
			return false
		}
		if !entryStems.match(p) {
			return true
		}
		// Some programs name the term in a pre-vote request "nextTerm".
		return normalize(p) == "nextterm" &&
			firstField[float64](f, func(p string) bool { return normalize(p) == "term" }) == ""
	})
}

// entryFields returns the paths of the index and term with which a request refers to a log entry,
// such as prevLogIndex and prevLogTerm. Paths that contain a preferred stem are tried first.
func entryFields(f fields, term string, preferred stems) (index, entryTerm string) {
	pick := func(kind stems) string {
		fits := func(p string) bool {
			return p != term && kind.match(lastPart(p)) && !stems{"commit", "applied"}.match(p)
		}
		for _, stem := range preferred {
			ok := func(p string) bool { return fits(p) && stems{stem}.match(p) }
			if p := firstField[float64](f, ok); p != "" {
				return p
			}
		}
		return firstField[float64](f, fits)
	}
	return pick(indexStems), pick(termStems)
}

// kindByFields returns Append or Snapshot if a type has all the typical fields of that kind, and
// otherwise Other. It requires a leader's ID or a list, which a reply that repeats the request's
// numbers would not have.
func kindByFields(f fields) Kind {
	has := func(s stems) bool { return slices.ContainsFunc(f.paths(), s.match) }
	s := &Shape{Term: senderTerm(f)}
	s.recognizeAppend(f)
	namesLeader := slices.ContainsFunc(f.paths(), func(p string) bool {
		return stems{"leader"}.match(p) && !stems{"commit"}.match(p) && !isTerm(p)
	})
	switch {
	case firstField[bool](f, yesStems.match) != "" || (!namesLeader && !has(stems{"entries"})):
		return Other
	case stems{"prev"}.match(s.PrevIndex) && stems{"prev"}.match(s.PrevTerm) && s.Commit != "":
		return Append
	case has(stems{"includedindex"}) && has(stems{"includedterm"}) && has(stems{"data", "snap"}):
		return Snapshot
	}
	return Other
}

// hasVoteFields reports whether a type has a term and describes the sender's last entry, and has
// nothing that belongs to a leader's request or to a reply.
func hasVoteFields(f fields) bool {
	term := senderTerm(f)
	index, entryTerm := entryFields(f, term, stems{"last"})
	return term != "" && stems{"last"}.match(index) && stems{"last"}.match(entryTerm) &&
		firstField[bool](f, yesStems.match) == "" &&
		!slices.ContainsFunc(f.paths(), stems{"leader", "commit", "includ", "snap",
			"entries"}.match)
}

// recognizeRequest guesses the Shape of a request type from its name and from example messages.
func recognizeRequest(name string, examples []*Raw) *Shape {
	f, kind := fieldsOf(examples), kindByName(name)
	if kind == Other && !pullStems.match(name) && !isReplyName(name) {
		kind = kindByFields(f)
	}
	return recognizeAs(kind, name, f)
}

// recognizeAs locates the fields of a request of the given kind. It returns a Shape of kind Other
// if the request lacks the necessary fields.
func recognizeAs(kind Kind, name string, f fields) *Shape {
	s := &Shape{Is: kind, Term: senderTerm(f)}
	if s.Term == "" || isClientType(name) {
		return &Shape{Is: Other}
	}

	switch s.Is {
	case Vote, PreVote:
		s.LastIndex, s.LastTerm = entryFields(f, s.Term, stems{"last", "log"})
		s.Pre = firstField[bool](f, func(p string) bool { return stems{"pre"}.match(p) })
	case Snapshot:
		s.LastIndex, s.LastTerm = entryFields(f, s.Term, stems{"includ", "snap", "last"})
	case Append:
		s.recognizeAppend(f)
	}

	// The judge treats the sender of an append or a snapshot as a leader, and the sender of a vote
	// request as a candidate. To avoid false reports, a type with an ambiguous name must also have
	// the typical fields.
	vague := !stems{"append", "heart", "beat", "install", "vote"}.match(name)
	if s.Is == Other || (vague && s.lacksTypicalFields(f)) {
		return &Shape{Is: Other}
	}
	return s
}

// lacksTypicalFields reports whether a request that seems to be an append, a snapshot or a vote
// request lacks the fields that would confirm this guess. It returns false for other kinds.
func (s *Shape) lacksTypicalFields(f fields) bool {
	switch s.Is {
	case Append:
		return s.PrevTerm == "" || s.Commit == ""
	case Snapshot:
		return s.LastTerm == ""
	case Vote:
		return s.LastTerm == "" && !slices.ContainsFunc(f.paths(), stems{"cand"}.match)
	}
	return false
}

func (s *Shape) recognizeAppend(f fields) {
	s.PrevIndex, s.PrevTerm = entryFields(f, s.Term, prevStems)
	s.Commit = firstField[float64](f, func(p string) bool {
		return stems{"commit", "comit"}.match(p) && !termStems.match(p)
	})
	s.Entries = firstField[[]any](f, entriesStems.match)
	if s.Entries == "" {
		s.Entries = firstField[[]any](f, func(string) bool { return true })
	}
	entries, _ := f[s.Entries].([]any)
	inner := fields{}
	for _, e := range entries {
		inner.add("", e)
	}
	s.EntryTerm = firstField[float64](inner, isTerm)
}

// recognizeReply guesses the shape of a reply from examples. It sets OK only if a boolean field has
// an unambiguous name, such as voteGranted.
func recognizeReply(examples []*Raw) ReplyShape {
	f := fieldsOf(examples)
	r := ReplyShape{Term: senderTerm(f)}
	for _, stem := range yesStems {
		meansYes := func(p string) bool { return stems{stem}.match(p) && !noStems.match(p) }
		if r.OK = firstField[bool](f, meansYes); r.OK != "" {
			return r
		}
	}
	if r.OK = firstField[bool](f, noStems.match); r.OK != "" {
		r.Yes = false
	}
	return r
}

// mayCarryEntries reports whether a message contains a non-empty array or a long string, either of
// which could encode log entries.
func mayCarryEntries(v any) bool {
	switch value := v.(type) {
	case map[string]any:
		for _, child := range value {
			if mayCarryEntries(child) {
				return true
			}
		}
	case []any:
		return len(value) > 0
	case string:
		return len(value) > 40
	}
	return false
}
