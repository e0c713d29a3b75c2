package panel

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// commandTexts describes entries by their commands, in the same words as the log panel.
type commandTexts struct {
	bodies  *trace.Bodies
	machine string
}

// of returns the command of an entry, or "" if it is unknown.
func (c commandTexts) of(e facts.Entry) string {
	return cell(&trace.NodeState{Machine: c.machine}, e.Index, e.Term, c.bodies).Text
}

// writeInspect writes the contents of the Inspect tab.
func writeInspect(w *writer, r *inspect.Report, commands commandTexts) {
	w.key("inspect")
	if r == nil {
		w.null()
		return
	}

	w.open('{')
	writeStrings(w, "key", r.Key, "kind", r.Kind, "title", r.Title, "subtitle", r.Subtitle,
		"heading", r.Heading)
	numberAt(w, "at", r.At)
	w.texts("notices", r.Notices)

	writeObjects(w, "groups", r.Groups, func(g inspect.Group) {
		w.textAt("title", g.Title)
		writeObjects(w, "fields", g.Fields, func(f inspect.Field) { writeField(w, f, commands) })
	})
	writeObjects(w, "checks", r.Checks, func(c inspect.Check) {
		writeStrings(w, "text", c.Text, "values", c.Values, "result", string(c.Result),
			"remark", c.Remark)
		w.boolAt("deciding", c.Deciding)
	})

	line := func(l inspect.Line) { writeStrings(w, "key", l.Key, "name", l.Name, "text", l.Text) }
	writeObjects(w, "outcome", r.Outcome, line)
	writeObjects(w, "causes", r.Causes, line)
	writeObjects(w, "links", r.Links, func(l inspect.Link) {
		writeStrings(w, "rel", l.Rel, "key", l.Key)
		numberAt(w, "at", l.At)
	})

	if c := r.Code; c != (inspect.Code{}) {
		w.object("code")
		writeStrings(w, "note", c.Note, "reason", c.Reason, "message", c.Message, "rule", c.Rule)
		w.close('}')
	}
	w.close('}')
}

func writeField(w *writer, f inspect.Field, commands commandTexts) {
	writeStrings(w, "name", f.Name, "value", f.Value)
	writeObjects(w, "entries", f.Entries, func(e facts.Entry) {
		writeStrings(w, "key", inspect.Selection{Entry: e}.Key(), "text", commands.of(e))
		numberAt(w, "index", e.Index)
		numberAt(w, "term", e.Term)
	})
}

// writeStrings writes alternating keys and values.
func writeStrings(w *writer, pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		w.textAt(pairs[i], pairs[i+1])
	}
}

// writeObjects writes a list with one object for each item.
func writeObjects[T any](w *writer, key string, items []T, write func(T)) {
	w.list(key)
	for _, item := range items {
		w.open('{')
		write(item)
		w.close('}')
	}
	w.close(']')
}
