package narration

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// A write is identified by its client's session and a sequence number. The stage shows both as a
// serial number such as A2: the second request of the first session that wrote to the log.

// maxSessions is the number of sessions that get a letter.
const maxSessions = 26

// serialOf returns the serial number of an entry, or "" if it has none.
func (t *Narrator) serialOf(e *raft.Entry) string {
	c, err := machine.DecodeCommand(e.Data)
	if err != nil || e.Kind != raft.EntryCommand || c.Seq == 0 {
		return ""
	}
	if !slices.Contains(t.sessions, c.Session) && len(t.sessions) < maxSessions {
		// Assign letters in the order of the run, so that they do not depend on what was drawn.
		for _, older := range slices.Backward(t.Bodies.Newest(trace.BodiesLimit)) {
			if o, err := machine.DecodeCommand(older.Data); err == nil && o.Seq > 0 &&
				len(t.sessions) < maxSessions && !slices.Contains(t.sessions, o.Session) {
				t.sessions = append(t.sessions, o.Session)
			}
		}
	}
	letter := slices.Index(t.sessions, c.Session)
	if letter < 0 {
		return ""
	}
	return string(rune('A'+letter)) + strconv.FormatUint(c.Seq, 10)
}

// Serial returns the client's serial number in an entry. It returns "" unless a lesson is about
// serial numbers, or the rule that checks them is off. Elsewhere, the web UI does not explain them.
func (t *Narrator) Serial(c Entry) string {
	if t.Subjects&t.requestedSubjects()&SubjectSerials == 0 {
		return ""
	}
	return t.Label(c).serial
}

// ReceiptText is like RequestText, but adds the serial number of a write that is in a log.
func (t *Narrator) ReceiptText(r *receipts.Receipt) string {
	if !r.IsWrite() || len(t.nodes) == 0 {
		return t.RequestText(r)
	}
	holder := t.nodes[0]
	if l := t.Assessment.Leader; l != nil {
		holder = t.State.Node(l.ID)
	}
	serial := t.Serial(Entry{Index: r.Index, Term: r.Term, Holder: holder})
	if serial != "" && t.LongSerials {
		serial = t.Pair("serial", " ", serial)
	}
	return t.Join(t.RequestText(r), serial)
}

// Skipped reports whether a server has recognized entry i as a retry, and did not apply it again.
func (t *Narrator) Skipped(n *trace.NodeState, i raft.Index) bool {
	if t.Subjects&SubjectSerials == 0 {
		return false
	}
	v := t.appliedValues(n)
	return v != nil && slices.Contains(v.skipped, i)
}
