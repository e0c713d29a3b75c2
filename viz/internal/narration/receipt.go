package narration

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// LostText is the longest status that must fit into the card in full.
const LostText = "confirmed, lost"

// The statuses of a request that was sent again because its outcome was unknown.
const (
	RetryText   = "unknown: retrying"
	RetriedText = "confirmed on retry"
)

// request returns the assessment of one of t.Receipts.
func (t *Narrator) request(r *receipts.Receipt) *assessment.Request {
	for i := range t.Receipts {
		if &t.Receipts[i] == r {
			return &t.Assessment.Requests[i]
		}
	}
	panic("narration: the receipt is not one of the moment")
}

// ReceiptStatus returns the status of a receipt, in a detailed form, which may be "", and a brief
// one.
func (t *Narrator) ReceiptStatus(r *receipts.Receipt) (detailed, brief string) {
	s := status.Outcome(t.Assessment, t.request(r))
	w := t.word(s)
	switch note, refusal := status.Notes(t.Assessment, t.request(r)); {
	case note.Kind == status.AnsweredElsewhere && !t.IsHarmed(r):
		if s.Kind == status.Answered {
			detailed = t.Pair(w.Detail, " from ", t.Name(note.Server))
		} else if s.Kind == status.FoundNothing {
			detailed = t.Pair(w.Detail, " on ", t.Name(note.Server))
		}
		return detailed, t.Pair(w.Short, " by ", t.Name(note.Server))
	case r.Status != receipts.Waiting, !t.Annotated && !r.IsAdmin(): // a lesson explains the wait
	case t.Spotlight.question: // the reason for the wait may answer it
	case t.word(note).Short != "":
		return t.word(note).Short, w.Short
	case refusal.Kind != nil && !r.Refusal.Redirects():
		return reason(r.Refusal.Why), w.Short
	}
	// A lesson explains a retry itself, and a serial number already shows one.
	if (s.Kind == status.RetryingBlind && !t.Annotated) ||
		(s.Kind == status.ConfirmedOnRetry && t.ReceiptText(r) != t.RequestText(r)) {
		return "", w.Short
	}
	return w.Detail, w.Short
}

// IsHarmed reports whether a request is in danger, lost, outdated or applied twice.
func (t *Narrator) IsHarmed(r *receipts.Receipt) bool { return t.request(r).Outcome.Harmed() }

// lastIsRead reports whether the visitor's newest request is a read.
func (t *Narrator) lastIsRead() bool {
	return len(t.Receipts) > 0 && t.Receipts[len(t.Receipts)-1].IsRead()
}

// Omitted returns the label for the receipts whose indexes are not in shown, or "" if there are
// none. If some are waiting, it counts only those. Otherwise it shows no number above 9, because
// Moment.Receipts may hold only the most recent of the finished requests.
func (t *Narrator) Omitted(shown []int) string {
	omitted, waiting := len(t.Receipts)-len(shown), 0
	for i := range t.Receipts {
		if t.Receipts[i].Status == receipts.Waiting && !slices.Contains(shown, i) {
			waiting++
		}
	}
	switch {
	case omitted == 0:
		return ""
	case waiting > 0:
		return t.Around("+", uint64(waiting), " waiting")
	case omitted > 9:
		return "…"
	}
	return t.Around("+", uint64(omitted), " more")
}

// PickReceipts returns the indexes of at most n receipts, in order. It prefers those that the
// spotlight selects, then waiting requests, the newest request (if n > 1), lost, stale and retried
// requests, and finally the others, newest first.
func (t *Narrator) PickReceipts(n int) []int {
	picked, all := t.picked[:0], t.Receipts
	preferences := [...]func(i int) bool{
		func(i int) bool { return t.Spotlight.HasReceipt(&all[i]) },
		func(i int) bool { return all[i].Status == receipts.Waiting },
		func(i int) bool { return i == len(all)-1 && n > 1 }, // the visitor has just asked for it
		func(i int) bool {
			return t.IsHarmed(&all[i]) || (all[i].MayRepeat() && !all[i].IsAdmin() && n > 1)
		},
		func(int) bool { return true },
	}
	for _, wanted := range preferences {
		for i := len(all) - 1; i >= 0 && len(picked) < n; i-- {
			if wanted(i) && !slices.Contains(picked, i) {
				picked = append(picked, i)
			}
		}
	}
	slices.Sort(picked)
	t.picked = picked
	return picked
}

// RequestText returns a text such as "x = 5", "read x" or "S6 as voter".
func (t *Narrator) RequestText(r *receipts.Receipt) string {
	added, removed, _ := strings.Cut(r.Value, " -")
	isReplacement := strings.HasPrefix(added, "+") && removed != "" &&
		strings.Count(r.Value, " ") == 1
	switch {
	case r.IsRead():
		return t.Pair("read", " ", t.key(r.Key))
	case r.Op == "change" && isReplacement:
		return t.Pair("replace", " ", removed)
	case r.Op == "change" && strings.Contains(r.Value, " "):
		return "change members"
	case r.IsAdmin():
		return cached(&t.pairs, pairKey{r.Op, r.Key, r.Value}, func() string {
			return status.Wish(r.Op, r.Key, r.Value)
		})
	}
	return t.assignment(r.Key, r.Value)
}

// writeWithin returns the visitor's newest write that has a copy in a run of entries, or nil.
func (t *Narrator) writeWithin(run trace.Run) (*receipts.Receipt, receipts.Copy) {
	for i := len(t.Receipts) - 1; i >= 0; i-- {
		if entry, ok := t.Receipts[i].CopyIn(run); ok {
			return &t.Receipts[i], entry
		}
	}
	return nil, receipts.Copy{}
}

// WriteAt is like writeWithin, for one entry.
func (t *Narrator) WriteAt(c Entry) (*receipts.Receipt, receipts.Copy) {
	return t.writeWithin(trace.Run{From: c.Index, To: c.Index, Term: c.Term})
}

// CopiesAt returns the index of the first copy of a write in a server's log, which is the one that
// takes effect, and the number of copies there.
func CopiesAt(n *trace.NodeState, r *receipts.Receipt) (first raft.Index, count int) {
	for _, c := range r.Copies() {
		if c.Index > n.Log.Base.Index && Holds(n, c.Index, c.Term) {
			count++
			if first == 0 || c.Index < first {
				first = c.Index
			}
		}
	}
	return first, count
}
