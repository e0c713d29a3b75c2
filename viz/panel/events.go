package panel

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// HiddenClients is the bit of what clients do among those of the classes of message.
const HiddenClients = 1 << 31

// HiddenPrints is the bit that hides the lines that a program prints.
const HiddenPrints = 1 << 20

// printIcon is the icon of a printed line. Package world gives those none, so that they neither
// slow the automatic speed nor end a step.
const printIcon = "print"

// classOf gives the bit of the class of message that a sign belongs to; 0 for what always shows.
func classOf(icon string) uint32 {
	switch icon {
	case eventicon.Append, eventicon.Commit:
		return 1 << trace.ClassAppend
	case eventicon.PreVote:
		return 1 << trace.ClassPreVote
	case eventicon.Vote:
		return 1 << trace.ClassVote
	case eventicon.Snapshot:
		return 1 << trace.ClassSnapshot
	case eventicon.Transfer:
		return 1 << trace.ClassTransfer
	case eventicon.Client:
		return HiddenClients
	case printIcon:
		return HiddenPrints
	}
	return 0
}

const (
	foldBack = 8                     // rows that are looked back at for one that says the same
	foldNear = 60 * raft.Millisecond // and how long ago it may be
)

// build copies the last rows before the play-head. When several nodes say the same, as all do who
// answer a candidate or who start together, it is one row.
func (e *Events) build(in *Input) {
	e.From, e.Chosen, e.Rows, e.Episodes = 0, -1, e.Rows[:0], e.Episodes[:0]
	if in.Chosen {
		e.Chosen = int64(in.Event)
	}
	if in.Book == nil {
		return
	}
	if in.Header.Epoch != 0 && in.State != nil {
		e.buildEpisodes(in)
	}
	rows := in.Book.rows[:in.Book.find(in.Ordinal)]
	for i := len(rows) - 1; i >= 0 && len(e.Rows) < rowsShown; i-- {
		if in.Hidden == 0 || classOf(rows[i].Icon)&in.Hidden == 0 {
			e.Rows = append(e.Rows, rows[i].after(in.Ordinal))
		}
	}
	slices.Reverse(e.Rows)
	if len(e.Rows) == 0 {
		return
	}
	e.From = e.Rows[0].K
	if !in.Chosen {
		e.Rows[len(e.Rows)-1].Current = true
	}
	for i := range e.Rows {
		r := &e.Rows[i]
		_, again := slices.BinarySearch(r.again, in.Event)
		r.Current = r.Current || in.Chosen && (r.K == in.Event || again)
	}
	e.fold()
}

// fold puts the rows that repeat an earlier one into it.
func (e *Events) fold() {
	also := make(map[int][]raft.NodeID)
	rows := e.Rows[:0]
	for _, r := range e.Rows {
		at := same(rows, &r)
		if at < 0 {
			rows = append(rows, r)
			continue
		}
		also[at] = append(also[at], r.Node)
		rows[at].Current = rows[at].Current || r.Current
	}
	e.Rows = rows
	for at := range rows {
		if ids := also[at]; len(ids) > 0 {
			rows[at].Also = wordlist.Servers(ids)
		}
	}
}

// same gives the place of the row that r repeats, or -1.
func same(rows []Row, r *Row) int {
	switch r.Icon {
	case "preVote", "vote", "follower", "learner", "config", "restart":
	default:
		return -1
	}
	for i := len(rows) - 1; i >= max(len(rows)-foldBack, 0); i-- {
		o := &rows[i]
		// Folding must not reorder what one server has done.
		if r.At-o.At > foldNear || o.Node == r.Node && o.Icon == r.Icon {
			return -1
		}
		if o.Text == r.Text && o.Icon == r.Icon && o.Section == r.Section && o.Node != r.Node &&
			max(o.Times, r.Times) <= 1 { // a count belongs to one server
			return i
		}
	}
	return -1
}

func (e *Events) write(w *writer) {
	w.object("events")
	numberAt(w, "from", e.From)
	numberAt(w, "chosen", e.Chosen)
	writeRows(w, e.Rows)
	if len(e.Episodes) > 0 {
		e.writeEpisodes(w)
	}
	w.close('}')
}

func writeRows(w *writer, rows []Row) {
	w.list("rows")
	for i := range rows {
		w.open('{')
		rows[i].writeFields(w)
		w.close('}')
	}
	w.close(']')
}

// writeFields writes the fields of a row into an open object. noEvent becomes -1.
func (r *Row) writeFields(w *writer) {
	numberAt(w, "k", r.K)
	numberAt(w, "at", r.At)
	w.textAt("icon", r.Icon)
	w.key("node") // the name starts the row's sentence, so it is written as in a sentence
	w.b = appendText(w.b, w.own.ServerNames().Relabel(w.names.Relabel(r.Name)))
	numberAt(w, "nodeId", r.Node)
	w.textAt("text", r.Text)
	w.textAt("section", r.Section)
	if r.Also != "" {
		w.textAt("also", r.Also)
	}
	if r.Times > 1 {
		numberAt(w, "times", int64(r.Times))
	}
	w.boolAt("current", r.Current)
}
