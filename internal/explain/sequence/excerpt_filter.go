package sequence

// This file decides which of the recorded messages and notes an excerpt draws.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The names that cues accept. The class "auto" selects the messages that any diagram would draw.
const (
	arrowClasses = "none auto client heartbeat heartbeatReply append appendReply preVote " +
		"preVoteReply vote voteReply snapshot snapshotReply transfer read readReply"
	noteTopics = "none role term vote log fsync commit progress snapshot read config transfer " +
		"violation"
	labelFields = "none term entries prevLogIndex prevLogTerm leaderCommit lastLogIndex " +
		"lastLogTerm round match delay"
)

// filter is the effect of all cues up to a place in the run.
type filter struct {
	arrows, notes, fields []string
	client                string
	folded                bool
}

func defaultFilter() filter {
	return filter{arrows: []string{"auto"}, fields: []string{"term", "entries"},
		notes: strings.Fields("role log commit snapshot config violation")}
}

// after returns the filter that is in effect after a cue.
func (f filter) after(c *Cue) (filter, error) {
	known, names := "", c.Names
	switch c.Kind {
	case CueArrows:
		f.arrows, known = names, arrowClasses
	case CueNotes:
		f.notes, known = names, noteTopics
	case CueFields:
		f.fields, known = names, labelFields
	case CueClient:
		f.client, known, names = c.Text, "A B", []string{c.Text}
	case CueFold, CueEndFold:
		f.folded = c.Kind == CueFold
	}
	for _, name := range names {
		name, _, _ = strings.Cut(name, ":")
		if known != "" && !slices.Contains(strings.Fields(known), name) {
			return f, fmt.Errorf("unknown name %q; use one of these: %s", name, known)
		}
	}
	return f, nil
}

// filterAt returns the filter that applies to the event with the given ordinal.
func (x *excerpt) filterAt(ordinal uint64) filter {
	f := defaultFilter()
	for i := 0; i < len(x.cues) && x.cues[i].Ordinal <= ordinal; i++ {
		f = x.cues[i].filter
	}
	return f
}

// selects reports whether a list has a name. An item such as "name:S2" or "name:S2:S3" counts only
// if every server after its colons is in servers.
func selects(list []string, name string, servers ...raft.NodeID) bool {
	isMissing := func(server string) bool {
		return !slices.ContainsFunc(servers, func(id raft.NodeID) bool {
			return id.String() == server
		})
	}
	return slices.ContainsFunc(list, func(item string) bool {
		parts := strings.Split(item, ":")
		return parts[0] == name && !slices.ContainsFunc(parts[1:], isMissing)
	})
}

// assignClients moves the requests of client B to the second client lifeline, and reports whether
// there are any. A retry stays on the lifeline of its first attempt.
func (x *excerpt) assignClients() (found bool) {
	for ordinal := range x.events.To {
		q := x.requests[x.run[ordinal].ID]
		if q == nil || q.call == nil || q.client != You {
			continue
		}
		isRetry := q.previous != nil
		if (isRetry && q.previous.client == Clients) ||
			(!isRetry && x.filterAt(ordinal).client == "B") {
			found, q.client, q.call.from = true, Clients, Clients
			if q.response != nil {
				q.response.to = Clients
			}
		}
	}
	return found
}

// classOf returns the name by which CueArrows selects a message.
func classOf(m *message) string {
	switch {
	case m.payload == nil:
		return "client"
	case m.kind == Reply && m.category == categoryHeartbeat:
		return "heartbeatReply"
	}
	return trace.ClassOf(m.payload).String()
}

// selectMessages decides for each message whether it is drawn, by the filter at its arrival. It
// returns the number of messages that are left out.
func (x *excerpt) selectMessages() (omitted int) {
	seen, end := map[*message]bool{}, x.cues[len(x.cues)-1].At
	for i := range x.steps {
		m := x.steps[i].message
		if x.steps[i].details != nil || seen[m] {
			continue
		}
		seen[m] = true
		f := x.filterAt(m.head)
		if m.head == never {
			f = x.filterAt(m.tail)
		}
		isWhole := m.tail != never && m.head != never
		isSelected := selects(f.arrows, classOf(m), m.from, m.to) ||
			(selects(f.arrows, "auto", m.from, m.to) && m.isDrawn() && isWhole)
		if f.folded || !isSelected || (m.head == never && isSameMoment(m.sentAt, end)) {
			m.drawnFrom, omitted = never, omitted+1
			continue
		}
		label := x.labelWith(m, f.fields)
		m.drawnFrom, m.label = 0, &label
	}
	return omitted
}

// selectSteps replaces the recorded steps with those that are drawn, and adds those of the cues.
func (x *excerpt) selectSteps() {
	recorded, sectionStart := x.steps[x.initialSteps:], x.initialSteps
	x.steps = slices.Clone(x.steps[:x.initialSteps])
	for i := range x.cues {
		cue := &x.cues[i]
		for ; len(recorded) > 0 && recorded[0].ordinal < cue.Ordinal; recorded = recorded[1:] {
			if s := recorded[0]; x.keep(&s) {
				x.steps = append(x.steps, s)
			}
		}
		cue.position = len(x.steps)
		for _, s := range cue.added {
			if s.kind == stepNote {
				x.insertNote(s, sectionStart)
			} else {
				x.steps = append(x.steps, s)
			}
		}
		if cue.Kind == CueSection {
			sectionStart = cue.position
		}
	}
}

// keep reports whether a recorded step is needed, and adapts it. A note that is left out is still
// needed for the status of its lifeline.
func (x *excerpt) keep(s *step) bool {
	f := x.filterAt(s.ordinal)
	switch s.kind {
	case stepSend, stepEnd:
		return s.message.isDrawn()
	case stepViolation:
		return selects(f.notes, "violation")
	case stepNote, stepStatus:
	default:
		return !f.folded
	}

	hasArrow := s.message != nil && s.message.isDrawn()
	if !hasArrow { // an election whose votes are left out is only the setting of the answer
		s.emphasis = 0
	}

	topic := topicOf(&x.run[s.ordinal])
	needsNoSelection := topic == "" && !s.routine
	isSelectable := !s.routine || hasArrow || topic == "role"
	isSelected := needsNoSelection || (selects(f.notes, topic, s.lifeline) && isSelectable)
	if s.kind == stepStatus || f.folded || !isSelected {
		s.kind, s.inCurrentRow = stepStatus, f.folded || hasArrow
		return true
	}

	if s.message != nil && !hasArrow && s.origin == reaction {
		s.origin = spontaneous // beside another arrow, it would look like that arrow's effect
	}
	if q := s.ends; q != nil {
		s.lifeline = q.client
		if q.result.Outcome == raft.OutcomeUnknown && q.result.Why == raft.WhyNone {
			s.text = "timeout: outcome unknown"
		}
	}

	// Scripts force an election only to pick the candidate, so the note omits "forced election".
	if s.prelude == forcedElection {
		s.prelude = ""
	}
	if s.origin == fault { // an author who needs the restored state adds it with CueState
		s.text = cmp.Or(s.summary, s.text)
	}

	s.drawnFrom = 0
	return true
}

// topicOf returns the name by which CueNotes selects the note of an event. It returns "" for a note
// that is always drawn, such as a crash.
func topicOf(ev *trace.Event) string {
	if _, ok := ev.Body.(trace.Saved); ok {
		return "fsync"
	}
	decided, _ := ev.Body.(trace.Decided)
	switch decided.Note.Kind {
	case raft.NoteBecameFollower, raft.NoteBecameLearner, raft.NoteBecamePreCand,
		raft.NoteBecameCandidate, raft.NoteBecameLeader, raft.NoteQuorumLost:
		return "role"
	case raft.NoteTermAdvanced, raft.NoteMessageIgnored:
		return "term"
	case raft.NoteVoteGranted:
		return "vote"
	case raft.NoteCreated, raft.NoteAppended, raft.NoteTruncated, raft.NoteAppendRefused:
		return "log"
	case raft.NoteCommitAdvanced:
		return "commit"
	case raft.NoteProgress:
		return "progress"
	case raft.NoteSnapshotTaken, raft.NoteCompacted, raft.NoteSnapshotOffered,
		raft.NoteSnapshotInstalled:
		return "snapshot"
	case raft.NoteReadBegun, raft.NoteReadConfirmed:
		return "read"
	case raft.NoteConfigured:
		return "config"
	case raft.NoteTransferBegun, raft.NoteTransferEnded:
		return "transfer"
	}
	return ""
}
