package examples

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

func note(text string) row { return row{Note: text} }

func labelled(label string, r row) row {
	r.Label = label
	return r
}

func noted(r row, text string) row {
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

// differing returns actual, in which the fields are marked that have another value in required.
func differing(required, actual row) row {
	for i, f := range actual.Fields {
		actual.Fields[i].Wrong = slices.ContainsFunc(required.Fields, func(r verdict.Field) bool {
			return r.Name == f.Name && r.Value != f.Value
		})
	}
	return actual
}

// require fails unless the fields of required have the same values in actual.
func (w *world) require(broken rule, title string, required, actual row) {
	actual = differing(required, actual)
	if slices.ContainsFunc(actual.Fields, func(f verdict.Field) bool { return f.Wrong }) {
		w.fail(broken, title, required, actual)
	}
}

// replied returns a row with fields of the server's reply.
func replied(pairs ...any) row { return labelled("Your server replies", fields(pairs...)) }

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

func (l log) row(label string) row { return labelled(label, entryRow(0, l.entries())) }

// comparedRow is like entryRow for actual, and marks the entries that differ from required.
func comparedRow(previous int, required, actual []entry) row {
	r := entryRow(previous, actual)
	for i, e := range actual {
		r.Entries[i].Wrong = i >= len(required) || e.Term != 0 && e.Term != required[i].Term ||
			e.Command != 0 && e.Command != required[i].Command
	}
	return r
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

// maxEntries is the number of entries that a row shows. Only a faulty server has more.
const maxEntries = 14

// nameCommands replaces the commands with letters, which cannot be mistaken for terms or indexes.
func nameCommands(e *verdict.Example) {
	letters := map[string]string{"": ""}
	rename := func(r *row) {
		r.Entries = slices.Clone(r.Entries[:min(len(r.Entries), maxEntries)])
		for i, shown := range r.Entries {
			if _, ok := letters[shown.Command]; !ok {
				letters[shown.Command] = string(rune('a' + (len(letters)-1)%26))
			}
			r.Entries[i].Command = letters[shown.Command]
		}
	}
	e.Given = slices.Clone(e.Given)
	for i := range e.Given {
		rename(&e.Given[i])
	}
	rename(&e.Required)
	rename(&e.Actual)
}

var jsonKey = regexp.MustCompile(`"(\w+)":`)

// readable formats the start of a JSON value like a JavaScript literal.
func readable(value string) string {
	const maxLength = 160
	if len(value) > maxLength {
		value = strings.ToValidUTF8(value[:maxLength], "") + "…"
	}
	return strings.ReplaceAll(jsonKey.ReplaceAllString(value, "$1: "), ",", ", ")
}
