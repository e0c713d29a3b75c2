package unitcheck

// This file builds the rows of an example's picture.

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

type row = verdict.Row

func nameOf(id int) string { return "S" + strconv.Itoa(id) }

func note(text string) row { return row{Note: text} }

func withLabel(label string, r row) row {
	r.Label = label
	return r
}

func withNote(r row, text string) row {
	r.Note = text
	return r
}

// fields returns a row from alternating names and values.
func fields(pairs ...any) (r row) {
	for pair := range slices.Chunk(pairs, 2) {
		r.Fields = append(r.Fields, verdict.Field{Name: fmt.Sprint(pair[0]),
			Value: fmt.Sprint(pair[1])})
	}
	return r
}

// markDifferences returns actual, with a mark on each field that differs from required.
func markDifferences(required, actual row) row {
	for i, f := range actual.Fields {
		actual.Fields[i].Wrong = slices.ContainsFunc(required.Fields, func(r verdict.Field) bool {
			return r.Name == f.Name && r.Value != f.Value
		})
	}
	return actual
}

// require fails unless the fields of required have the same values in actual.
func (w *world) require(broken rule, title string, required, actual row) {
	actual = markDifferences(required, actual)
	if slices.ContainsFunc(actual.Fields, func(f verdict.Field) bool { return f.Wrong }) {
		w.fail(broken, title, required, actual)
	}
}

// replyRow returns a row with fields of the server's reply.
func replyRow(pairs ...any) row { return withLabel("Your server replies", fields(pairs...)) }

// entryRow returns a row with entries that follow the index previous.
func entryRow(previous int, entries []entry) row {
	r := row{Entries: make([]verdict.Entry, len(entries))}
	for i, e := range entries {
		r.Entries[i] = verdict.Entry{Index: previous + i + 1, Term: e.Term}
		if e.Command != 0 {
			r.Entries[i].Command = strconv.Itoa(e.Command)
		}
	}
	return r
}

func (l log) row(label string) row { return withLabel(label, entryRow(0, l.entries())) }

// comparedRow is like entryRow for actual, and marks the entries that differ from required.
func comparedRow(previous int, required, actual []entry) row {
	r := entryRow(previous, actual)
	for i, e := range actual {
		r.Entries[i].Wrong = i >= len(required) || contradicts(e, required[i])
	}
	return r
}

// contradicts reports whether the entry e has another term or command than the required entry. A
// field of e that is 0 is not compared, because 0 can mean that the value was not observed.
func contradicts(e, required entry) bool {
	hasWrongTerm := e.Term != 0 && e.Term != required.Term
	hasWrongCommand := e.Command != 0 && e.Command != required.Command
	return hasWrongTerm || hasWrongCommand
}

func (m *message) voteRow() row {
	r := fields("term", m.Term, "lastLogIndex", m.LastLogIndex, "lastLogTerm", m.LastLogTerm)
	r.Message = true
	return r
}

func (m *message) appendRow() row {
	r := fields("term", m.Term, "prevLogIndex", m.PrevLogIndex, "prevLogTerm", m.PrevLogTerm,
		"leaderCommit", m.LeaderCommit)
	r.Entries, r.Message = entryRow(m.PrevLogIndex, m.Entries).Entries, true
	return r
}

var (
	commandField = regexp.MustCompile(`\bcommand(:| =) \d{3,}\b( → \d{3,}\b)?`)
	digits       = regexp.MustCompile(`\d+`)
)

// nameCommands replaces the commands with letters, which cannot be mistaken for terms or indexes.
func nameCommands(e *verdict.Example) {
	letters := map[string]string{"": ""}
	letter := func(command string) string {
		if _, ok := letters[command]; !ok {
			letters[command] = string(rune('a' + (len(letters)-1)%26))
		}
		return letters[command]
	}
	inText := func(text *string) {
		*text = commandField.ReplaceAllStringFunc(*text, func(field string) string {
			return digits.ReplaceAllStringFunc(field, letter)
		})
	}

	rows := append(slices.Clone(e.Given), e.Required, e.Actual)
	for i := range rows {
		r := &rows[i]
		r.Entries = slices.Clone(r.Entries)
		for k, shown := range r.Entries {
			r.Entries[k].Command = letter(shown.Command)
		}
		for k := range r.Fields {
			inText(&r.Fields[k].Value)
		}
	}
	n := len(e.Given)
	e.Given, e.Required, e.Actual = rows[:n:n], rows[n], rows[n+1]

	for _, c := range e.Calls {
		for i := range c.Lines {
			inText(&c.Lines[i].Values)
		}
	}
}

var jsonKey = regexp.MustCompile(`"(\w+)":`)

// formatValue formats the start of a JSON value like a JavaScript literal.
func formatValue(value string) string {
	const maxLength = 160
	if len(value) > maxLength {
		// Drop trailing digits, because a truncated number would look like a different number.
		value = strings.TrimRight(strings.ToValidUTF8(value[:maxLength], ""), "0123456789") + "…"
	}
	return strings.ReplaceAll(jsonKey.ReplaceAllString(value, "$1: "), ",", ", ")
}
