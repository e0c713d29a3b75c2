package narration

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Entry identifies a log entry on one server.
type Entry struct {
	Index  raft.Index
	Term   raft.Term
	Holder *trace.NodeState // the server that stores or sends the entry
}

// labelKey is the cache key for the text of an entry. It includes the address of the data, because
// entries with the same index and term can differ when a Raft rule is switched off.
type labelKey struct {
	index     raft.Index
	Term      raft.Term
	data      *byte
	described bool // a description can arrive after the body
	serials   bool // the label includes the serial number
}

// EntryLabel holds the texts that can be written on an entry.
type EntryLabel struct {
	text   string // such as "x = 5"; empty if the entry's body is not known
	serial string
	Wraps  bool // text is a description of several words, which may take two lines
	// Forms has the labels of a configuration, from the longest to the shortest. Each has two
	// lines, of which the second may be empty. It is nil for other entries.
	Forms [][2]string
}

// unknownLabel is the label of all entries whose bodies are not known. It is never written.
var unknownLabel EntryLabel

// EntryText returns a short description of an entry's command, or the entry's index if its body is
// not known.
func (t *Narrator) EntryText(c Entry) string {
	if text := t.Label(c).text; text != "" {
		return text
	}
	return t.Number(indexOf, uint64(c.Index))
}

// Label returns the texts of an entry. The caller must not modify them.
func (t *Narrator) Label(c Entry) *EntryLabel {
	e, ok := t.replay.rivals.body(t.Bodies, c.Holder, c.Index, c.Term)
	if !ok || t.TermsOnly {
		return &unknownLabel
	}

	description := t.Bodies.Description(c.Index, c.Term)
	key := labelKey{index: c.Index, Term: c.Term, described: len(description) > 0,
		serials: t.Subjects&SubjectSerials != 0}
	if len(e.Data) > 0 {
		key.data = &e.Data[0]
	}
	if l, ok := t.labels[key]; ok {
		return l
	}

	if t.labels == nil || len(t.labels) >= maxLabels {
		t.labels = map[labelKey]*EntryLabel{}
	}

	l := &EntryLabel{text: t.describe(&e, c.Holder.Machine)}
	if key.described {
		l.text = t.Data(descriptionText(description))
		l.Wraps = strings.Contains(l.text, " ")
	}
	if key.serials { // a new session requires a scan of all entries
		l.serial = t.serialOf(&e)
	}
	if e.Kind == raft.EntryConfig {
		*l = t.configLabel(&e)
	}

	t.labels[key] = l
	return l
}

// maxLabels limits the size of the cell text cache, whose keys prevent entry bodies from being
// garbage collected.
const maxLabels = 512

// Body returns an entry if its contents are known. Servers leave large and secret commands out of
// their events.
func Body(bodies *trace.Bodies, i raft.Index, t raft.Term) (raft.Entry, bool) {
	if bodies == nil {
		return raft.Entry{}, false
	}
	e, ok := bodies.Get(i, t)
	return e, ok && (e.Kind != raft.EntryCommand || len(e.Data) > 0)
}

// isKV reports whether a state machine's name is that of the key-value store, the default.
func isKV(name string) bool { return name == "kv" || name == "" }

// EmptyText is the text of the empty entry (no-op) with which a leader starts its term.
const EmptyText = "empty"

// IsEmpty reports whether entry i of a server's log is known to be a leader's empty entry.
func (t *Narrator) IsEmpty(n *trace.NodeState, i raft.Index) bool {
	term, _ := n.Log.TermAt(i)
	e, ok := Body(t.Bodies, i, term)
	return ok && e.Kind == raft.EntryNoop
}

// describe returns the text of a cell, such as "x = 5".
func (w *Words) describe(e *raft.Entry, stateMachine string) string {
	if e.Kind == raft.EntryNoop {
		return EmptyText
	}

	if c, err := machine.DecodeCommand(e.Data); err == nil && isKV(stateMachine) {
		switch c.Op {
		case machine.OpGet:
			return "get " + w.key(c.Key)
		case machine.OpDelete:
			return "del " + w.key(c.Key)
		case machine.OpCAS, machine.OpCreate:
			// The question mark denotes a conditional write.
			return w.assignment(c.Key, c.Value) + "?"
		}
		return w.assignment(c.Key, c.Value)
	}

	if batch, err := machine.DecodeBatch(e.Data); err == nil && isKV(stateMachine) {
		if all := batch.Writes; len(all) == 1 && !all[0].Delete && all[0].If == machine.IfAny {
			return w.assignment(all[0].Key, all[0].Value)
		}
		return "batch"
	}

	if text := string(e.Data[:min(len(e.Data), 64)]); legible(Truncate(text, maxExcerpt)) {
		return w.excerpt(text)
	}
	return "#" + strconv.FormatUint(uint64(e.Index), 10)
}

// descriptionText returns the text of a cell whose command a server has described.
func descriptionText(description []byte) string {
	text := Truncate(string(description), 64)
	if text == EmptyText || !legible(text) { // it must not look like a no-op
		return strconv.Quote(text)
	}
	return text
}

// EntryName returns the name of an entry in a sentence: the write if it is known, or its index.
func (t *Narrator) EntryName(n *trace.NodeState, i raft.Index) string {
	term, _ := n.Log.TermAt(i)
	return t.nameOf(Entry{Index: i, Term: term, Holder: n})
}

func (t *Narrator) nameOf(c Entry) string {
	if text := t.EntryText(c); strings.Contains(text, " = ") {
		return text
	}
	return t.Entries(c.Index, c.Index)
}

// EntryTerm returns a text such as "term 2", or "" if the term is hidden or unknown.
func (t *Narrator) EntryTerm(c Entry) string {
	if t.hides(HideTerms) || c.Term == 0 {
		return ""
	}
	return t.Number(TermOf, uint64(c.Term))
}

// EntryDetail returns the second line of an entry's label, in a long and a brief form. It holds the
// term, and says whether the entry is a retry. skipped marks a retry that had no effect.
func (t *Narrator) EntryDetail(c Entry, skipped bool) (long, brief string) {
	term := t.EntryTerm(c)
	if _, own := t.WriteAt(c); (own.Retry || skipped) && t.Annotated {
		return t.Join("retry", term), "retry"
	}
	return term, term
}

// FindWrite returns the index of the newest entry with a given text, such as "x = 5", among a
// server's last maxScannedEntries entries. It returns 0 if there is none.
func (t *Narrator) FindWrite(n *trace.NodeState, text string) raft.Index {
	last := n.Log.Last().Index
	for i := last; i > n.Log.Base.Index && last-i < maxScannedEntries; i-- {
		if t.EntryName(n, i) == text {
			return i
		}
	}
	return 0
}
