package narration

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file has the labels of cuts, of messages that are not drawn as sentences, and of the servers
// in a large cluster.

// PartitionText is the label of the line between the sides of a partition.
const PartitionText = "network cut"

// The labels of the brackets over the entries that no future leader can erase, and over the others.
const (
	SafeText     = "safe for ever"
	ErasableText = "can still be erased"
)

// EmptyLogText returns the label of a log without entries.
func EmptyLogText(n *trace.NodeState) string {
	if !HasDisk(n) && (!n.Alive || n.Boot > 1) { // it may have had some before its crash
		return "no entries"
	}
	return "no entries yet"
}

// CutText returns the label of a single cut link: "S1–S2 cut", or "S1 → S2 cut" for one direction.
func (t *Narrator) CutText(from, to raft.NodeID) string {
	separator := "–"
	if t.State.Link(from, to).Cut != t.State.Link(to, from).Cut {
		separator = " → "
		if t.State.Link(to, from).Cut {
			from, to = to, from
		}
	}
	return t.Pair(t.Pair(t.Name(from), separator, t.Name(to)), " ", "cut")
}

// LeakText returns the label of a partition across which one direction of one link works.
func (t *Narrator) LeakText(from, to raft.NodeID) string {
	return t.Pair("cut, except", " ", t.Pair(t.Name(from), " → ", t.Name(to)))
}

// BridgeText returns the label of a partition that does not apply to some servers.
func (t *Narrator) BridgeText(ids []raft.NodeID, oneWay bool) string {
	if oneWay {
		return t.Pair("one-way cut, except for", " ", t.ServerList(ids, AsRanges))
	}
	return t.Pair("cut, except for", " ", t.ServerList(ids, AsRanges))
}

// DropText says why a message to a server was dropped. It returns "" for a cut, which has its own
// label. The word "lost" is reserved for lost writes.
func (t *Narrator) DropText(to *trace.NodeState, why trace.DropWhy) string {
	switch why {
	case trace.DropCut:
		return ""
	case trace.DropDown:
		if s := t.first(to, status.Stopped); t.IsDown(to) {
			return t.word(s).Short
		}
		return "dropped" // it has restarted since
	case trace.DropLoss:
		return "dropped"
	}
	return t.Join("dropped", why.String())
}

// NextIndexText returns the label of a leader's nextIndex for a follower, with and without the
// leader's name.
func (w *Words) NextIndexText(leader raft.NodeID, i raft.Index) (long, brief string) {
	brief = w.Around("nextIndex ", uint64(i), "")
	return w.Pair(w.Name(leader), "’s ", brief), brief
}

// MatchIndexText returns the label of a leader's matchIndex for a follower.
func (w *Words) MatchIndexText(i raft.Index) string {
	return w.Around("matchIndex ", uint64(i), "")
}

// PieceText returns the label of one of count pieces of a snapshot.
func (w *Words) PieceText(number, count uint64) string {
	return w.Pair("piece", " ", w.Share(int(number), int(count)))
}

// AttemptText returns the label of the visitor's request on its way to a server.
func (t *Narrator) AttemptText(r *receipts.Receipt) string {
	if r.MayRepeat() {
		return t.Join("retry", t.RequestText(r))
	}
	return t.RequestText(r)
}

// Summary returns the caption of a server that has no header, given the caption of its harm and
// its condition. The text is "" for a healthy follower.
func (t *Narrator) Summary(n *trace.NodeState, harm Caption, condition string) Caption {
	role, _ := t.RoleText(n)
	if c := t.Assessment.ConditionOf(t.server(n)); c != nil && harm.Text == "" {
		mark := t.ConditionCaption(c)
		return Caption{Text: t.Join(t.Name(n.ID), mark.Text), Detail: mark.Detail}
	}
	if status.Follower.Holds(t.Assessment, status.Subject{Server: t.server(n)}) &&
		!t.hides(HideRoles) && condition == "" && harm.Text == "" {
		return Caption{}
	}
	c := Caption{Text: t.Join(t.Name(n.ID), role), Tone: harm.Tone,
		Detail: cmp.Or(harm.Text, t.Status(n, false), t.TallyCaption(n).Text)}
	if t.Leads(n) {
		c.Text, c.Brief = t.Join(c.Text, t.TermText(n)), c.Text
	} else if !facts.Campaigns(n) && harm.Text == "" {
		return Caption{Text: t.Join(c.Text, condition), Tone: Quiet}
	}
	return c
}
