package jsraft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// envelope is a message between two servers. Only the payload comes from the program, so it can
// choose neither the sender, nor the kind, nor the request that a reply answers.
type envelope struct {
	from, to int    // from 1
	kind     string // such as RequestVote or RequestVoteReply
	isReply  bool
	id       int64 // of the request
	payload  []byte
}

func (m *envelope) encode() []byte {
	idField := "msg_id"
	if m.isReply {
		idField = "in_reply_to"
	}
	return fmt.Appendf(make([]byte, 0, 128+len(m.payload)),
		`{"src":"n%d","dest":"n%d","body":{"type":"%s","%s":%d,"%s":%s}}`,
		m.from-1, m.to-1, m.kind, idField, m.id, dialect.HandlersPayload, m.payload)
}

// parseEnvelope reverses encode, except for the receiver. It reports whether the line is a message
// from a server.
func parseEnvelope(line []byte) (m envelope, ok bool) {
	if line, ok = bytes.CutPrefix(line, []byte(`{"src":"n`)); !ok {
		return m, false
	}
	between := func(before, after string) (part []byte) {
		_, line, _ = bytes.Cut(line, []byte(before))
		part, line, _ = bytes.Cut(line, []byte(after))
		return part
	}
	from, _ := strconv.Atoi(string(between("", `"`)))
	m.from, m.kind = from+1, string(between(`"type":"`, `"`))
	m.isReply = bytes.HasPrefix(line, []byte(`,"in_reply_to"`))
	m.id, _ = strconv.ParseInt(string(between(":", ",")), 10, 64)
	_, line, _ = bytes.Cut(line, []byte(":"))
	m.payload, ok = bytes.CutSuffix(line, []byte("}}"))
	return m, ok
}

// send handles a call such as sendRequestVote.
func (p *process) send(r *record) *problem {
	kind := findRPC(r.fields[0])
	if kind == nil {
		return unreadable.problem()
	}
	to, isServer := wholeNumber(r.fields[1], 1, int64(p.servers))
	if text, err := strconv.Unquote(r.fields[1]); err == nil {
		// The keys of an object such as nextIndex are strings.
		to, isServer = wholeNumber(text, 1, int64(p.servers))
	}
	switch method := "send" + kind.name; {
	case r.fields[1] == `"0"`:
		return positionAsReceiver.problem(codeOf(r.fields[1]))
	case !isServer:
		return badReceiver.problem(codeOf(method), codeOf(r.fields[1]))
	case int(to) == p.id:
		return sendToSelf.problem()
	case r.fields[2] == "":
		return badRequest.problem(codeOf(method), codeOf(r.fields[4]), example(kind.request))
	}
	p.lastID++
	m := &envelope{to: int(to), kind: kind.name, id: p.lastID, payload: []byte(r.fields[2])}
	p.pending[m.id] = m.payload
	delete(p.pending, m.id-maxPending)
	return p.transmit(m, kind.request, r.fields[3], r.fields[4], r)
}

// reply handles the result of a handler such as onRequestVote.
func (p *process) reply(c *call, r *record) *problem {
	kind := findRPC(c.request.kind)
	switch {
	case r.fields[0] == "" && r.fields[2] == "undefined":
		return noReply.problem(codeOf(c.handler), example(kind.reply))
	case r.fields[0] == "":
		return badReply.problem(codeOf(c.handler), codeOf(r.fields[2]), example(kind.reply))
	}
	m := &envelope{to: c.request.from, kind: kind.name + "Reply", isReply: true, id: c.request.id,
		payload: []byte(r.fields[0])}
	c.request = nil // a request has one reply
	return p.transmit(m, kind.reply, r.fields[1], r.fields[2], r)
}

// transmit checks a message and sends it. lostValue is a part of it that JSON has lost, or "".
func (p *process) transmit(m *envelope, fields []field, lostKey, lostValue string,
	r *record) *problem {
	if p.now >= p.rateSince+rateWindow {
		p.rateSince, p.rate = p.now, 0
	}
	p.rate++

	switch {
	case len(m.payload) > maxMessageBytes:
		return messageTooLarge.limit(step.Output, maxMessageBytes>>10)
	case p.rate > maxMessageRate || !p.bytes.spend(p.now, len(m.payload)):
		return flood.limit(step.Output)
	case lostValue != "":
		mistake := lost(lostKey, lostValue)
		mistake.line = p.code.lineOfKey(r.line, lostKey)
		return mistake
	}

	m.from = p.id
	line := m.encode()
	raw := dialect.Parse(line)
	if raw == nil || !json.Valid(m.payload) {
		return unreadable.problem()
	}

	object, _ := raw.Body[dialect.HandlersPayload].(map[string]any)
	for _, f := range fields {
		if mistake, key := p.checkField(object, f); mistake != nil {
			mistake.line = p.code.lineOfKey(r.line, key)
			return mistake
		}
	}

	p.emit(line, r.origin)
	return nil
}

// lost explains a value that JSON cannot represent. The key is "" if it is not in a named field.
func lost(key, value string) *problem {
	switch isNumber := value == "NaN" || value == "Infinity" || value == "-Infinity"; {
	case isNumber && key != "":
		return notANumber.problem(codeOf(key), codeOf(value))
	case isNumber:
		return notANumberInList.problem(codeOf(value))
	}
	return notJSON.problem(codeOf(value), codeOf("[...value]"))
}

// checkField checks one field of a message. With a problem, it also returns the key to blame.
func (p *process) checkField(object map[string]any, f field) (*problem, string) {
	value, exists := object[f.name]
	if !exists {
		return missingField(object, f.name, messageLacks)
	}

	low, high := 0.0, float64(maxTerm)
	switch f.kind {
	case entriesField:
		return checkEntries(value), f.name
	case snapshotField:
		if text, _ := value.(string); snapshotIndex(text) < 0 {
			return notSnapshotData.problem(jsonOf(value)), f.name
		}
		return nil, ""
	case flagField:
		if _, ok := value.(bool); !ok {
			return notAFlag.problem(codeOf(f.name), jsonOf(value)), f.name
		}
		return nil, ""
	case senderField:
		if value != float64(p.id) {
			return notTheSender.problem(codeOf(f.name), jsonOf(value)), f.name
		}
	case logTermField:
		low = -1
	case indexField:
		high = maxIndex
	}

	switch n, ok := value.(float64); {
	case !ok || n != math.Trunc(n):
		return notWhole.problem(codeOf(f.name), jsonOf(value)), f.name
	case n < low:
		return negative.problem(codeOf(f.name), jsonOf(value)), f.name
	case n > high:
		return tooHigh.problem(codeOf(f.name), jsonOf(value), int(high)), f.name
	}
	return nil, ""
}

// missingField returns the error for a field that an object lacks. The second result is the key
// that is probably a misspelling of the field, or else the field's name.
func missingField(object map[string]any, name string, otherwise template) (*problem, string) {
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(object)), func(key string) bool {
		return isMessageField(key, true) || isMessageField(key, false)
	})
	if key := similar(name, others); key != "" {
		return misspelledKey.problem(codeOf(key), codeOf(name)), key
	}
	return otherwise.problem(codeOf(name)), name
}

func checkEntries(value any) *problem {
	entries, ok := value.([]any)
	if !ok {
		return notAList.problem(jsonOf(value))
	}

	for _, e := range entries {
		entry, ok := e.(map[string]any)
		if !ok {
			return notAnEntry.problem(jsonOf(e), codeOf("{ term, command }"))
		}
		for _, name := range [...]string{"term", "command"} {
			if _, exists := entry[name]; !exists {
				mistake, _ := missingField(entry, name, entryLacks)
				return mistake
			}
		}

		if term, _ := entry["term"].(float64); term < 1 || term > maxTerm ||
			term != math.Trunc(term) {
			return badEntryTerm.problem(jsonOf(entry["term"]))
		}
		// Cap the command at 1<<40, so that a huge positive number does not overflow the conversion
		// to int64. A capped command is still too large for isCommand.
		if command, _ := entry["command"].(float64); entry["command"] != nil &&
			(command != math.Trunc(command) || !isCommand(int64(min(command, 1<<40)))) {
			return badEntryCommand.problem(jsonOf(entry["command"]))
		}
	}
	return nil
}

// jsonOf formats a decoded value for a text.
func jsonOf(value any) string {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was decoded from JSON
	return codeOf(text.String())
}

// example formats the fields of a message as an object literal.
func example(fields []field) string {
	text := ""
	for _, f := range fields {
		text += ", " + f.name
	}
	return "`{" + text[1:] + " }`"
}
