package sequence

// This file builds the texts of the labels of arrows, with the field names of Figures 2 and 13.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// labelOf returns the label of a message in the diagram that is being arranged.
func (a *arranger) labelOf(m *message) Label {
	l := a.label(m, a.Until)
	if m.kind == Response && !m.request.isRead() && m.succeeds() {
		l.Outcome = Confirmed
	}
	if m.answers != nil && m.answers.hasRefusalNote && !a.isExcerpt {
		l.Detail, _, _ = strings.Cut(l.Detail, ":") // the voter's box has the reason
	}
	if a.Summary {
		l.Detail = a.summaryDetail(m, l)
	}
	if m.payload != nil && !a.isExcerpt {
		if b, ok := m.payload.Body.(*raft.AppendEntries); ok {
			l.Detail = a.explainAppend(l.Detail, m, b)
		}
	}
	return l
}

// explainAppend extends the label of an AppendEntries. It adds prevLogIndex and prevLogTerm during
// log repair, and marks entries that background clients have proposed.
func (a *arranger) explainAppend(text string, m *message, b *raft.AppendEntries) string {
	lacksFields := a.Summary || b.Heartbeat()
	if lacksFields && (a.failsCheck(m) || m.rejection() != nil) {
		text = fmt.Sprintf("%s, prevLogIndex %d, prevLogTerm %d", text, b.PrevIndex, b.PrevTerm)
	}
	if m.authors != "" {
		text = fmt.Sprintf("%s (%s)", text, m.authors)
	}
	return text
}

// succeeds reports whether a response to a client reports success.
func (m *message) succeeds() bool {
	if m.answer != nil {
		return m.answer.Outcome == raft.OutcomeOK
	}
	return m.request.result.Outcome == raft.OutcomeOK
}

// summaryDetail returns the part of a message's full label that a summary shows after its name.
func (a *arranger) summaryDetail(m *message, full Label) string {
	if full.Outcome == Confirmed {
		return "confirmed"
	} else if m.payload == nil {
		return full.Detail
	}
	switch b := m.payload.Body.(type) {
	case *raft.RequestVote:
		return fmt.Sprintf("term %d", b.ForTerm)
	case *raft.AppendEntries:
		if b.Heartbeat() {
			return fmt.Sprintf("term %d", m.payload.Term)
		}
		return indexRange(b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index)
	case *raft.AppendEntriesReply:
		if b.Success {
			return "success"
		}
		if b.Why != raft.WhyLogTooShort && b.Why != raft.WhyLogConflict {
			break
		}
		if a.isExcerpt || a.isLab() {
			return "rejected"
		}
		return fmt.Sprintf("rejected, try after entry %d", b.Hint)
	case *raft.InstallSnapshot:
		return withChunk(fmt.Sprintf("up to %d", b.Snapshot.Index), b)
	}
	return full.Detail
}

// failsCheck reports whether the consistency check has failed for an AppendEntries, or for an equal
// one in its broadcast. They get the same label, so that they stay one line.
func (a *arranger) failsCheck(m *message) bool {
	fails := func(other *message) bool {
		return other.rejectedAt < a.Until && a.requestLabel(other) == a.requestLabel(m)
	}
	return fails(m) || (m.broadcast != nil && slices.ContainsFunc(m.broadcast.messages, fails))
}

// withChunk adds to a text which part of its snapshot a message has, unless it has all of it.
func withChunk(text string, b *raft.InstallSnapshot) string {
	switch {
	case !b.Done && b.Offset == 0:
		return fmt.Sprintf("%s, first chunk", text)
	case !b.Done:
		return fmt.Sprintf("%s, offset %d", text, b.Offset)
	case b.Offset > 0:
		return fmt.Sprintf("%s, last chunk", text)
	}
	return text
}

// label returns the full label of a message in a diagram that ends before the ordinal until.
func (r *Recorder) label(m *message, until uint64) Label {
	switch q := m.request; {
	case m.label != nil:
		return *m.label
	case m.kind == Call && q.isRetry:
		l := callLabel(q, r.names)
		l.Detail = strings.TrimSpace(fmt.Sprintf("%s (retry)", l.Detail))
		return l
	case m.kind == Call:
		return callLabel(q, r.names)
	case m.kind == Response && m.head < until:
		return r.resultLabel(q)
	case m.kind == Response:
		return r.outcomeLabel(q, m.answer.Outcome, m.answer.Why, m.answer.Index)
	case m.payload == nil:
		return Label{Detail: "unreported message"}
	case m.kind == Reply:
		return r.replyLabel(m)
	}
	return r.requestLabel(m)
}

func (r *Recorder) requestLabel(m *message) Label {
	term := m.payload.Term
	switch b := m.payload.Body.(type) {
	case *raft.RequestVote:
		name := "RequestVote"
		if b.Pre {
			name = "PreVote"
		}
		return Label{Name: name, Detail: fmt.Sprintf("term %d, lastLogIndex %d, lastLogTerm %d",
			b.ForTerm, b.LastIndex, b.LastTerm)}
	case *raft.AppendEntries:
		return appendLabel(term, b, m.confirmsRead)
	case *raft.InstallSnapshot:
		text := fmt.Sprintf("term %d, lastIncludedIndex %d", term, b.Snapshot.Index)
		return Label{Name: "InstallSnapshot", Detail: withChunk(text, b)}
	case *raft.TimeoutNow:
		return Label{Name: "TimeoutNow", Detail: fmt.Sprintf("term %d", term)}
	case *raft.ReadIndex:
		return Label{Name: "ReadIndex"}
	case *raft.Foreign:
		return Label{Name: quote(b.Name), Detail: verbatim.Mark(trace.PlainText(b.Text))}
	}
	return Label{Detail: "message of an unknown kind"}
}

func appendLabel(term raft.Term, b *raft.AppendEntries, confirmsRead bool) Label {
	l := Label{Name: "Heartbeat", Detail: fmt.Sprintf("term %d, leaderCommit %d", term, b.Commit)}
	if !b.Heartbeat() {
		l.Name = "AppendEntries"
		l.Detail = fmt.Sprintf("term %d, %s, prevLogIndex %d, prevLogTerm %d", term, entriesText(b),
			b.PrevIndex, b.PrevTerm)
	}
	if confirmsRead {
		l.Detail = fmt.Sprintf("%s, round %d", l.Detail, b.Round)
	}
	return l
}

// entriesText returns "entry 4" or "entries 2–4".
func entriesText(b *raft.AppendEntries) string {
	indexes := indexRange(b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index)
	if len(b.Entries) == 1 {
		return fmt.Sprintf("entry %s", indexes)
	}
	return fmt.Sprintf("entries %s", indexes)
}

func (r *Recorder) replyLabel(m *message) Label {
	switch b := m.payload.Body.(type) {
	case *raft.RequestVoteReply:
		return voteLabel(m.payload.Term, b)
	case *raft.AppendEntriesReply:
		return r.appendReplyLabel(m, b)
	case *raft.InstallSnapshotReply:
		switch {
		case !r.isOurCore(): // in Figure 13, the reply has only a term
			return detail(fmt.Sprintf("reply, term %d", m.payload.Term))
		case b.Installed:
			return detail(fmt.Sprintf("has snapshot up to %d", b.Snapshot.Index))
		}
		return detail(fmt.Sprintf("next offset %d", b.Next))
	case *raft.ReadIndexReply:
		if b.Granted {
			return detail(fmt.Sprintf("readIndex %d", b.Index))
		}
		return withReason("refused", b.Why)
	}
	return r.requestLabel(m)
}

func voteLabel(term raft.Term, b *raft.RequestVoteReply) Label {
	granted, refused := "vote granted", "vote refused"
	if b.Pre {
		granted, refused = "pre-vote granted", "pre-vote refused"
	}
	switch {
	case b.Granted:
		return detail(granted)
	case b.Why == raft.WhyNone || b.Why == raft.WhyStaleTerm:
		return detail(fmt.Sprintf("%s, term %d", refused, term))
	}
	return withReason(refused, b.Why)
}

func (r *Recorder) appendReplyLabel(m *message, b *raft.AppendEntriesReply) Label {
	switch {
	case b.Success && m.confirmsRead:
		return detail(fmt.Sprintf("success, round %d", b.Round))
	case b.Success && b.Match > 0 && !r.isLab():
		return detail(fmt.Sprintf("success up to %d", b.Match))
	case b.Success:
		return detail("success")
	case b.Why == raft.WhyNone && m.hasTermOfRequest():
		return detail("rejected")
	case b.Why == raft.WhyNone || b.Why == raft.WhyStaleTerm || r.isLab():
		return detail(fmt.Sprintf("rejected, term %d", m.payload.Term))
	case b.Why == raft.WhyLogTooShort || b.Why == raft.WhyLogConflict:
		return detail(fmt.Sprintf("rejected prevLogIndex %d, hint %d", b.Rejected, b.Hint))
	}
	return withReason("rejected", b.Why)
}

// hasTermOfRequest reports whether a reply has the same term as its request. If so, the term does
// not explain a rejection.
func (m *message) hasTermOfRequest() bool {
	return m.answers != nil && m.answers.payload != nil && m.answers.payload.Term == m.payload.Term
}

// detail returns a label without a name.
func detail(text string) Label { return Label{Detail: text} }

// withReason returns a label that says what happened, and why if that is known.
func withReason(outcome string, why raft.Reason) Label {
	if why == raft.WhyNone {
		return detail(outcome)
	}
	return detail(fmt.Sprintf("%s: %s", outcome, reasonText(why)))
}

func reasonText(why raft.Reason) string {
	switch why {
	case raft.WhyAlreadyVoted:
		return "already voted"
	case raft.WhyLeaderAlive: // the voter itself may be that leader
		return "the leader was active recently"
	case raft.WhyLeaderKnown:
		return "knows a leader"
	case raft.WhyLogBehindTerm:
		return "lastLogTerm is too low"
	case raft.WhyLogBehindIndex:
		return "lastLogIndex is too low"
	case raft.WhyNotLeader:
		return "not the leader"
	case raft.WhyLostLeadership:
		return "lost leadership"
	}
	return why.String()
}

func callLabel(q *request, names servernames.Names) Label {
	name, arguments := quote(q.op), quote(strings.TrimSpace(q.key+" "+q.value))
	switch q.op {
	case "put":
		name, arguments = "write", quote(q.key)+" = "+quote(q.value)
	case "get", "read":
		name, arguments = "read", quote(q.key)
	case "delete", "append", "propose":
		name = q.op
	case "":
		name = "request"
	case "transfer":
		name, arguments = "transfer leadership", ""
		if q.key != raft.NodeID(0).String() {
			arguments = fmt.Sprintf("to %s", names.Relabel(printable(q.key)))
		}
	case "change":
		name, arguments = "change members", changeText(names.Relabel(printable(q.value)))
	}
	return Label{Name: name, Detail: arguments}
}

// changeText puts a membership change of one server, such as "+S4", into words.
func changeText(change string) string {
	switch {
	case change == "" || strings.ContainsAny(change, " ,"):
	case change[0] == '+':
		return fmt.Sprintf("(add voter %s)", change[1:])
	case change[0] == '~':
		return fmt.Sprintf("(%s as learner)", change[1:])
	case change[0] == '-':
		return fmt.Sprintf("(remove %s)", change[1:])
	}
	return change
}

// outcomeLabel returns the label of a response without the value that it may carry.
func (r *Recorder) outcomeLabel(q *request, outcome raft.Outcome, why raft.Reason,
	index raft.Index) Label {
	switch {
	case outcome == raft.OutcomeOK && index > 0 && !q.isRead() && !r.isLab():
		return detail(fmt.Sprintf("ok, entry %d", index))
	case outcome == raft.OutcomeOK:
		return detail("ok")
	case outcome == raft.OutcomeRefused:
		return withReason("refused", why)
	}
	return withReason("outcome unknown", why)
}

// resultLabel returns the label of a response that the client has received.
func (r *Recorder) resultLabel(q *request) Label {
	switch b := q.result; {
	case b.Outcome != raft.OutcomeOK || !q.isRead():
		return r.outcomeLabel(q, b.Outcome, b.Why, b.Index)
	case b.Value == "":
		return detail("no value")
	default:
		return detail(fmt.Sprintf("value %s", quote(b.Value)))
	}
}

// fateOf returns the text for Arrow.Fate.
func (a *arranger) fateOf(m *message) string {
	switch {
	case m.head >= a.Until:
		return a.openFate(m)
	case m.lost == 0:
		return ""
	case a.isExcerpt && m.lost == trace.DropPerson: // a script drops a message to simulate its loss
		return "lost"
	}
	return lostText(m.lost)
}

// openFate describes a message that has not ended. Only a simulation knows where it is.
func (a *arranger) openFate(m *message) string {
	switch q := m.request; {
	case q != nil && m == q.leaderResponse && q.response != nil && q.response.isForwarded &&
		q.returnedAt < a.Until:
		return "receives it" // this is not observed, but the client has received the result
	case !a.isSimulated():
		return "arrival not seen"
	case a.statuses[m.to].Health == Paused:
		return "not received: paused"
	case m.kind == Call && m.request.due < a.d.End, m.kind == Response && m.answer.Due < a.d.End:
		return "not received" // the simulator does not report the loss of a client's message
	}
	return inFlight
}

// inFlight is the fate of a message that is known to end after the diagram.
const inFlight = "in flight"

// lostText returns the reason that is written beside the cross of a lost message.
func lostText(why trace.DropWhy) string {
	switch why {
	case trace.DropCut:
		return "lost: cut"
	case trace.DropDown:
		return "lost: down"
	case trace.DropPerson:
		return "lost: dropped by hand"
	case trace.DropFull:
		return "lost: queue full"
	case trace.DropClosed:
		return "lost: no connection"
	}
	return "lost: packet loss"
}

// maxQuoted is the number of characters that a label shows of a key or a value.
const maxQuoted = 32

// quote returns a user's text for a label, marked so that the page does not translate it.
func quote(text string) string { return verbatim.Mark(printable(text)) }

// printable shortens a text, and replaces its unprintable characters with Go's escapes, such as \n.
func printable(text string) string {
	var b strings.Builder
	length := 0
	for _, c := range text {
		length++
		if length > maxQuoted {
			return b.String() + "…"
		}
		if strconv.IsGraphic(c) {
			b.WriteRune(c)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRune(c), "'"))
		}
	}
	return b.String()
}
