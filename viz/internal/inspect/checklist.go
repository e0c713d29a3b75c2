package inspect

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// condition is a comparison of values from the state before a decision.
type condition struct {
	text  string // it shows the relation that the values really have; "" if they are unknown
	holds bool
}

// negations maps each relation to the one that is shown if it does not hold.
var negations = map[string]string{"=": "≠", "≠": "=", "≥": "<", "≤": ">", ">": "≤", "<": "≥"}

// compare returns the condition that two named values have a relation, such as "≥".
func compare[T unsigned](left string, a T, relation, right string, b T) condition {
	var holds bool
	switch relation {
	case "=", "≠":
		holds = a == b == (relation == "=")
	case "≥", "<":
		holds = a >= b == (relation == "≥")
	default:
		holds = a <= b == (relation == "≤")
	}
	if !holds {
		relation = negations[relation]
	}
	text := left + " " + decimal(a) + " " + relation + " " + right + " " + decimal(b)
	return condition{text, holds}
}

// termAt returns the paper's name for the term of the entry at an index.
func termAt(i raft.Index) string { return "log[" + decimal(i) + "].term" }

// checklist builds the checks of one decision in their order.
type checklist struct {
	checks       []Check
	valuesKnown  bool   // the source supplies the state
	resultsKnown bool   // the source supplies the notes
	bug          string // with which the cluster runs; "" for none
	ended        bool   // a check has failed, and the remaining ones were not reached
}

// add appends a check with its recorded result, and returns it until the next call.
func (l *checklist) add(text string, c condition, result Result) *Check {
	check := Check{Text: text, Result: result}
	if l.valuesKnown {
		check.Values = c.text
	}
	positive := result == Passed || result == Done
	switch {
	case !l.resultsKnown:
		check.Result = Unknown
	case l.ended:
		check = Check{Text: text, Result: NotReached}
	case check.Values == "" || result == Skipped || positive == c.holds:
	case l.bug != "":
		check.Remark = "With the rule off, the decision does not follow from these values."
	default:
		check.Remark = "The recorded decision does not follow from these values alone."
	}
	l.checks = append(l.checks, check)
	return &l.checks[len(l.checks)-1]
}

// ask appends a question whose answer selects what follows.
func (l *checklist) ask(text string, c condition, yes bool) *Check {
	if yes {
		return l.add(text, c, Passed)
	}
	return l.add(text, c, Failed)
}

// require appends a question that ends the handling if it fails.
func (l *checklist) require(text string, c condition, failed bool) *Check {
	check := l.ask(text, c, !failed)
	if check.Result == Failed {
		check.Deciding, l.ended = true, true
	}
	return check
}

// act appends an action. The condition is the one under which it is needed.
func (l *checklist) act(text string, c condition, done bool) *Check {
	if done {
		return l.add(text, c, Done)
	}
	return l.add(text, c, Unneeded)
}

// skip appends a check that our core omits, with the values that make it unnecessary.
func (l *checklist) skip(text string, c condition, why string) {
	if check := l.add(text, c, Skipped); check.Result == Skipped {
		check.Remark = why
	}
}

// omitUnder marks a passed check as skipped if the cluster runs with one of the bugs that remove
// it. A check whose values contradict the decision keeps its remark.
func (l *checklist) omitUnder(check *Check, bugs ...string) {
	if check.Result == Passed && check.Remark == "" && slices.Contains(bugs, l.bug) {
		check.Result, check.Remark = Skipped, "Skipped: this rule is switched off."
	}
}

// finish marks the deciding check if none has ended the handling: the first action that was taken,
// or else the last question that was answered.
func (l *checklist) finish() {
	if l.ended {
		return
	}
	deciding := -1
	for i, check := range l.checks {
		if check.Result == Passed || check.Result == Failed || check.Result == Done {
			deciding = i
		}
		if check.Result == Done {
			break
		}
	}
	if deciding >= 0 {
		l.checks[deciding].Deciding = true
	}
}

// handling is the checklist of a delivery.
type handling struct {
	checklist
	*delivery
	ownCore  bool             // see Input.ownCore
	state    *trace.State     // before the message was handled
	receiver *trace.NodeState // in that state

	figure   int // of the paper
	notices  []string
	outcome  []Line
	decision *located // the note that stands for the outcome

	compared Comparison
	terms    [2]raft.Term // at compared.A and compared.B; 0 for a missing entry
}

func noteOf(l *located) *raft.Note {
	note := l.Body.(trace.Decided).Note
	return &note
}

// event returns the delivery's first note of a kind, or nil. If reasons are given, the note must
// have one of them.
func (h *handling) event(kind raft.NoteKind, reasons ...raft.Reason) *located {
	for i := range h.notes {
		note := noteOf(&h.notes[i])
		if note.Kind == kind && (len(reasons) == 0 || slices.Contains(reasons, note.Why)) {
			return &h.notes[i]
		}
	}
	return nil
}

func (h *handling) noted(kind raft.NoteKind, reasons ...raft.Reason) bool {
	return h.event(kind, reasons...) != nil
}

// extension appends a failed check for a refusal that the figure does not have, if a note of the
// given kind records one. The reasons in except are left to other checks.
func (h *handling) extension(kind raft.NoteKind, except ...raft.Reason) {
	ev := h.event(kind)
	if ev == nil || h.ended || !h.resultsKnown || slices.Contains(except, noteOf(ev).Why) {
		return
	}
	why := noteOf(ev).Why
	text := "Extension: may I handle this message?"
	if kind == raft.NoteVoteRefused {
		text = "Extension: may I vote now?"
	}
	switch why {
	case raft.WhyLeaderAlive:
		text = "Section 6 (leader stickiness): is an election needed?"
	case raft.WhyHigherTerm:
		text = "Do I adopt the later term?" // only a disabled rule prevents it
	}
	remark := why.String()
	if why == raft.WhyLeaderAlive {
		remark = "it knew of an active leader" // which may be the receiver itself
	}
	h.require(text, condition{}, true).Remark = remark
}

// admission appends the check with which our core discards messages that are not meant for it.
func (h *handling) admission() {
	if h.noted(raft.NoteMessageIgnored, raft.WhyWrongGroup, raft.WhyUnknownMember) {
		h.extension(raft.NoteMessageIgnored)
	}
}

// senderTerm appends the first check of every request.
func (h *handling) senderTerm(term raft.Term, stale bool) {
	h.admission()
	h.require("Is the sender’s term current?",
		compare("term", term, "≥", "currentTerm", h.receiver.Term), stale)
}

// ownTerm appends the first check of every reply.
func (h *handling) ownTerm() {
	h.admission()
	later := h.event(raft.NoteTermAdvanced)
	h.require("Is my term still current?",
		compare("term", h.message.Term, "≤", "currentTerm", h.receiver.Term), later != nil)
	h.decision = cmp.Or(h.decision, later)
}

// mark records the entries that were compared. A term of 0 stands for a missing entry.
func (h *handling) mark(sender, receiver facts.Entry, text string) {
	if h.valuesKnown && sender.Index > 0 && receiver.Index > 0 {
		h.compared = Comparison{Position{h.message.From, sender.Index},
			Position{h.message.To, receiver.Index}, text}
		h.terms = [2]raft.Term{sender.Term, receiver.Term}
	}
}

// stillShown reports whether both logs in a state still have what was compared. Otherwise the marks
// would contradict the entries under them.
func (h *handling) stillShown(s *trace.State) bool {
	for i, at := range [...]Position{h.compared.A, h.compared.B} {
		n := facts.Node(s, at.Node)
		if n == nil || !n.Known || at.Index <= n.Log.Base.Index {
			return false
		}
		if term, _ := n.Log.TermAt(at.Index); term != h.terms[i] {
			return false
		}
	}
	return true
}

// relation returns the sign that compares two numbers.
func relation[T unsigned](a, b T) string { return [...]string{"<", "=", ">"}[cmp.Compare(a, b)+1] }
