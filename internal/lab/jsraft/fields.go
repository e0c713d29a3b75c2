package jsraft

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/text/spelling"
)

// missing is a read of a field that a value does not have. That is often correct, for example if a
// field is optional or is created later.
type missing struct {
	line int // of the statement
	name string
	// kind is server, saved, request, reply, entry, array, Set, Map, or a result of typeof.
	kind  string
	known []string // the names that the value has
}

func newMissing(line int, fields []string) *missing {
	return &missing{line, fields[0], fields[1], strings.Fields(fields[2])}
}

// findRead returns the token that made a read, or -1. The parameters of a function are read before
// its first statement, so a pattern anywhere is the second choice.
func (c *code) findRead(m *missing) int {
	reads := c.reads[m.name]
	k := slices.IndexFunc(reads, func(i int) bool { return c.inStatement(i, m.line) })
	if k < 0 {
		k = slices.IndexFunc(reads, func(i int) bool { return c.chainStart(i) == i })
	}
	if k < 0 {
		return -1
	}
	return reads[k]
}

// checkMissing returns a problem if the read is certainly a mistake. The call of a missing method
// throws an exception, which explainException then explains.
func (c *code) checkMissing(m *missing) *problem {
	i := c.findRead(m)
	switch {
	case i < 0 || c.token(i+1).Is(js.OpenParenToken):
		return nil
	case c.isMistake(m, i):
		return c.explainMissing(m, i)
	case m.kind == "saved":
		return c.checkSavedName(m, i)
	}
	return nil
}

// checkSavedName returns a problem if the field that is read at i was saved under a similar name,
// which nothing reads back. A field that is saved as undefined is missing too, but is no mistake.
func (c *code) checkSavedName(m *missing, i int) *problem {
	if _, isKey := c.keys[m.name]; isKey {
		return nil
	}
	unread := slices.DeleteFunc(slices.Clone(m.known), func(name string) bool {
		_, isKey := c.keys[name]
		return !isKey || slices.ContainsFunc(c.reads[name], func(k int) bool {
			return c.chainStart(k) == k || c.token(k-2).Text == c.token(i-2).Text
		})
	})
	meant := similar(m.name, unread)
	if meant == "" || (misspelled(m.name, unread) == "" &&
		!c.savesOnlyKeys(c.parents[c.keys[meant]])) {
		return nil
	}
	mistake := misspelledSave.problem(codeOf(meant), c.token(i).Line, codeOf(m.name))
	mistake.line = c.token(c.keys[meant]).Line
	return mistake
}

// savesOnlyKeys reports whether the object literal at open is the argument of save, and spreads no
// other object.
func (c *code) savesOnlyKeys(open int) bool {
	for i := open; i < c.token(open).Last; i++ {
		if c.parents[i] == open && c.token(i).Is(js.EllipsisToken) {
			return false
		}
	}
	return c.token(open-2).Text == "save"
}

func (c *code) isMistake(m *missing, i int) bool {
	caution, isCreated := c.cautionAt(i), c.created[m.name]
	if !isCreated && !c.onServer[m.name] && misspelled(m.name, m.known) != "" {
		return true
	}
	switch m.kind {
	case "server":
		return caution == careless && !c.onServer[m.name] && !c.hasDynamicFields
	case "request", "reply":
		// Another kind of message may have the field, but a handler gets only its own kind.
		isMixedUp := isMessageField(m.name, m.kind == "request") &&
			slices.Contains(handlerNames(), c.methodAround(i))
		return caution != deliberate && (!isCreated || isMixedUp)
	case "entry":
		return caution != deliberate && !isCreated
	case "array", "Set", "Map", "number":
		return caution == careless || (caution == asCondition && c.signatureFor(m, i) != "")
	}
	return false
}

// signatureFor returns the signature of the handler around the read at i, if the read shows that
// the handler takes the sender's number for the message. Otherwise it returns "".
func (c *code) signatureFor(m *missing, i int) string {
	handler := c.methodAround(i)
	name, isReply := strings.CutSuffix(strings.TrimPrefix(handler, "on"), "Reply")
	if m.kind != "number" || findRPC(name) == nil || !isMessageField(m.name, !isReply) {
		return ""
	}
	first := c.chainStart(i)
	parameter := c.members[c.memberAround(i)] + 2
	switch {
	case first == i && c.parents[i] != parameter,
		first != i && (first != i-2 || c.token(first).Text != c.token(parameter).Text):
		return ""
	case isReply:
		return handler + "(from, reply, request)"
	}
	return handler + "(from, request)"
}

// equivalents lists the names that are easily confused although they are spelled differently.
var equivalents = [][]string{{"length", "size", "count"}, {"push", "add", "append"},
	{"includes", "has", "contains"}, {"role", "state", "status"}, {"currentTerm", "term"},
	{"success", "voteGranted", "ok"}, {"leaderCommit", "commitIndex"}, {"id", "me"},
	{"lastLogIndex", "prevLogIndex"}, {"lastLogTerm", "prevLogTerm"}, {"command", "cmd"}}

func (c *code) explainMissing(m *missing, i int) *problem {
	owner := map[string]string{"server": "this", "request": "request", "reply": "reply",
		"entry": "entry"}[m.kind]
	owner = codeOf(cmp.Or(owner, m.kind))
	if first := c.chainStart(i); first < i {
		owner = c.sourceOf(first, i-2)
	}

	meant, retyped := similar(m.name, m.known), c.explainRetyped(m, i)
	var mistake *problem
	switch name := codeOf(m.name); {
	case c.signatureFor(m, i) != "":
		mistake = senderFirst.problem(codeOf(c.methodAround(i)), codeOf(c.signatureFor(m, i)))
	case retyped != nil:
		mistake = retyped
	case m.kind == "number":
		mistake = fieldOfNumber.problem(owner, name)
	case c.token(i+1).Is(js.OpenParenToken) && meant != "":
		mistake = misspelledMethod.problem(owner, name, codeOf(meant))
	case c.token(i + 1).Is(js.OpenParenToken):
		mistake = noMethod.problem(owner, name)
	case meant != "":
		mistake = misspelledField.problem(owner, name, codeOf(meant))
	case m.kind == "server":
		mistake = neverSet.problem(codeOf("this." + m.name))
	case m.kind == "array" || m.kind == "Set" || m.kind == "Map":
		mistake = fieldOfCollection.problem(owner, name)
	default:
		mistake = noField.problem(owner, name, codeOf(strings.Join(m.known, ", ")))
	}

	mistake.line = c.token(i).Line
	return mistake
}

func normalize(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// misspelled returns the known name that differs from name only by a typing error, or "".
func misspelled(name string, known []string) (meant string) {
	const maxLength = 64
	if name == "" || len(name) > maxLength {
		return ""
	}
	best := 1 + min(len(name)/4, 1) + min(len(name)/12, 1)
	for _, k := range known {
		if k == name || len(k) > maxLength ||
			strings.HasPrefix(k, "_") != strings.HasPrefix(name, "_") {
			continue
		}
		// Names that differ only in the last character, such as voted and votes, are not typos.
		if last := len(name) - 1; len(k) == len(name) && k[:last] == name[:last] {
			continue
		}
		if d := spelling.Distance(normalize(name), normalize(k)); d < best {
			meant, best = k, d
		}
	}
	return meant
}

// similar returns the known name that was probably meant, or "". It is less strict than
// misspelled, so it only makes the suggestion for what is known to be a mistake.
func similar(name string, known []string) string {
	if meant := misspelled(name, known); meant != "" {
		return meant
	}

	for _, group := range equivalents {
		for _, other := range group {
			if other != name && slices.Contains(group, name) && slices.Contains(known, other) {
				return other
			}
		}
	}

	meant, best := "", 0
	for _, k := range known {
		short, long := normalize(name), normalize(k)
		if len(short) > len(long) {
			short, long = long, short
		}
		if len(short) < 3 || len(long) > 2*len(short) || k == name {
			continue
		}

		// One name abbreviates the other, as prevIndex does prevLogIndex.
		extra := len(long) - len(short)
		if d := spelling.Distance(short, long); d <= max(extra, len(short)/4, 1) &&
			(meant == "" || d < best) {
			meant, best = k, d
		}
	}
	return meant
}
