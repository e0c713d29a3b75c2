package panel

import (
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

const (
	columns    = 24 // of the log's window
	ahead      = 8  // columns that are kept free behind the commit index
	labelLimit = 3  // characters of common width in a cell
	textLimit  = 10 // and of a key or a value that is written out
)

func (l *Logs) build(in *Input, a *assessment.Assessment, s *trace.State) {
	s = present(a, s)
	rows := l.Rows[:0]
	l.Last, l.Commit = 0, 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		l.Last, l.Commit = max(l.Last, n.Log.Last().Index), max(l.Commit, n.Commit)
	}
	l.window(in.LogFrom)
	for i := range s.Nodes {
		if len(rows) < cap(rows) {
			rows = rows[:len(rows)+1] // keep the cells' memory
		} else {
			rows = append(rows, LogRow{})
		}
		rows[i].build(&s.Nodes[i], l.From, l.To, in.Bodies)
		rows[i].Leader = a.Crowned(a.Server(s.Nodes[i].ID))
	}
	l.Rows = rows
	for i := range rows {
		if rows[i].Cuts = rows[i].Cuts[:0]; in.Book != nil {
			rows[i].Cuts = in.Book.cutsOf(rows[i].Cuts, in, rows[i].ID)
		}
	}
}

// window puts the commit index well inside, or begins at the index that was asked for.
func (l *Logs) window(from raft.Index) {
	l.Fixed = from > 0
	end := max(l.Commit+ahead, columns)
	if end > l.Last {
		end = max(l.Last, columns)
	}
	l.From = end - columns + 1
	if l.Fixed {
		l.From = min(from, max(l.Last, 1))
	}
	l.To = l.From + columns - 1
}

func (r *LogRow) build(n *trace.NodeState, from, to raft.Index, bodies *trace.Bodies) {
	*r = LogRow{ID: n.ID, Base: n.Log.Base.Index, Snapshot: n.Snapshot.Index,
		SnapshotTerm: n.Snapshot.Term, Cells: r.Cells[:0], Cuts: r.Cuts}
	for _, run := range n.Log.Runs {
		for i := max(run.From, from); i <= run.To && i <= to; i++ {
			r.Cells = append(r.Cells, cell(n, i, run.Term, bodies))
		}
	}
}

func cell(n *trace.NodeState, i raft.Index, t raft.Term, bodies *trace.Bodies) Cell {
	c := Cell{Index: i, Term: t, Label: "·"}
	if i <= n.Commit {
		c.Marks |= Committed
	}
	if i <= n.Applied {
		c.Marks |= Applied
	}
	if i <= n.SavedLast.Index {
		c.Marks |= Saved
	}
	if bodies == nil {
		return c
	}
	e, ok := bodies.Get(i, t)
	if !ok {
		return c
	}
	if e.Kind == raft.EntryNoop {
		c.Marks |= Noop
	}
	c.Label, c.Text = label(&e, n.Machine), entryText(&e, n.Machine)
	if text := string(bodies.Description(i, t)); text != "" {
		if c.Label, c.Text = fit(text, ""), cut(text, 2*textLimit); c.Text != text {
			c.Text += "…"
		}
		c.Text = verbatim.Mark(c.Text)
	}
	return c
}

// entryText describes an entry in words: x = 7, no-op. It is empty if the content is not known.
func entryText(e *raft.Entry, kind string) string {
	switch {
	case e.Kind == raft.EntryNoop:
		return "no-op"
	case e.Kind == raft.EntryConfig:
		return "config"
	case len(e.Data) == 0:
		return ""
	}
	if kind == "kv" || kind == "" {
		if c, err := machine.DecodeCommand(e.Data); err == nil {
			return commandText(c)
		}
		if b, err := machine.DecodeBatch(e.Data); err == nil && len(b.Writes) > 1 {
			return count(len(b.Writes), "write")
		} else if err == nil && len(b.Writes) == 1 {
			return commandText(commandOf(b.Writes[0]))
		}
	}
	return shorten(printable(e.Data))
}

func commandText(c machine.Command) string {
	switch c.Op {
	case machine.OpGet:
		return "read " + shortenKey(c.Key)
	case machine.OpDelete:
		return "delete " + shortenKey(c.Key)
	}
	return shortenKey(c.Key) + " = " + shorten(c.Value)
}

// shortenKey is like shorten, but keeps the end of a long key, because keys often share a prefix.
func shortenKey(key string) string {
	if tail := narration.KeyTail(key, textLimit); tail != "" {
		return verbatim.Mark("…" + tail)
	}
	return shorten(key)
}

// shorten limits a key or a value to textLimit characters, and marks it as data.
func shorten(s string) string {
	if cut(s, textLimit) != s {
		s = cut(s, textLimit-1) + "…"
	}
	return verbatim.Mark(s)
}

func commandOf(w machine.Write) machine.Command {
	if w.Delete {
		return machine.Command{Op: machine.OpDelete, Key: w.Key}
	}
	return machine.Command{Op: machine.OpPut, Key: w.Key, Value: w.Value}
}

// label shortens an entry to what fits into a cell: x7 for the put of 7 at x.
func label(e *raft.Entry, kind string) string {
	switch {
	case e.Kind == raft.EntryNoop:
		return "∅"
	case e.Kind == raft.EntryConfig:
		return "C"
	case len(e.Data) == 0:
		return "·"
	}
	if kind == "kv" || kind == "" {
		if c, err := machine.DecodeCommand(e.Data); err == nil {
			return commandLabel(c)
		}
		if b, err := machine.DecodeBatch(e.Data); err == nil && len(b.Writes) > 0 {
			return batchLabel(b.Writes)
		}
	}
	return fit(printable(e.Data), "")
}

func commandLabel(c machine.Command) string {
	switch c.Op {
	case machine.OpGet:
		return cut(c.Key, labelLimit-1) + "?"
	case machine.OpDelete:
		return cut(c.Key, labelLimit-1) + "×"
	}
	return fit(c.Key, c.Value)
}

// batchLabel shows the first of several writes, and a plus for the others.
func batchLabel(all []machine.Write) string {
	first := commandLabel(commandOf(all[0]))
	if len(all) == 1 {
		return first
	}
	return cut(first, labelLimit-1) + "+"
}

// fit joins a key and a value if there is room for both; else it gives the beginning of the key
// and says that there is more.
func fit(key, value string) string {
	if both := key + value; cut(both, labelLimit) == both {
		return both
	}
	return cut(key, labelLimit-1) + "…"
}

// cut gives as much of s as is n wide. Signs and scripts from far up are twice as wide as letters.
func cut(s string, n int) string {
	for i, r := range s {
		if n--; r > 0x2e80 {
			n--
		}
		if n < 0 {
			return s[:i]
		}
	}
	return s
}

// printable keeps what can be read of an entry's bytes.
func printable(b []byte) string {
	var out []byte
	for len(b) > 0 && len(out) < 4*labelLimit {
		r, size := utf8.DecodeRune(b)
		if r > ' ' && r != utf8.RuneError && r != 0x7f {
			out = utf8.AppendRune(out, r)
		}
		b = b[size:]
	}
	if len(out) == 0 {
		return "·"
	}
	return string(out)
}
