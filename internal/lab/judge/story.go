package judge

// Each story has one marked step, which depends on the violation:
//
//   - A second vote in a term: the second vote, or the leader's message after which the first was
//     forgotten.
//   - A leader without a majority: the reply that it counted, or the message that raised a leader's
//     term without making it step down.
//   - A commit without a majority, or of an old entry: the reply that the leader counted.
//   - A follower applies an uncommitted entry: the append whose commit index it adopted, or whose
//     conflicting entry it ignored.
//   - Deleted entries: the request that shortened the log.
//   - A vote, term or entry is lost in a restart: the step at which it had to be saved; or the
//     restart, if the server saved later, so that restoring is the likelier cause.
//   - Entries are skipped after a restart: the snapshot that was not saved, or the save that
//     overwrote it; or the restart, if no snapshot covers the entries.
//   - Entries are skipped after a snapshot moved the state machine backwards: that snapshot.
//   - A snapshot does not match its index: the message that made a server save an older snapshot
//     over a newer one; otherwise the loading.
//   - A deadlock: the step in which the lock was taken.
//   - A stale read, or a wrong result of a write: the server's response to the client.
//   - No progress: the first step at which a server left out a necessary action, if the lab has its
//     lines; otherwise an early round of the exchange that repeats: "S1 sends the same append
//     (after entry 4 of term 2) 140 times, and S2 rejects each".
//
// If the messages do not show an earlier decision, the mark is on the step that revealed the
// violation. A lack of progress always has a neutral mark.
//
// A story does not list every fault of the run. It has at most three faults of the network, in at
// most two steps, and only those that lost or delayed a message between the servers of the story
// before the decision.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

type step = verdict.Step

func textf(format string, args ...any) string { return fmt.Sprintf(format, args...) }

func stepAt(at raft.Time, id raft.NodeID, format string, args ...any) step {
	return step{At: int64(at), Server: uint32(id), Text: textf(format, args...)}
}

// at returns an explanation step at the current time.
func (j *Judge) at(id raft.NodeID, format string, args ...any) step {
	return stepAt(j.now, id, format, args...)
}

// arrival returns an explanation step at the time and place of a message's delivery. If a pause
// has delayed the reply to a request, the step has the time of the reply.
func (j *Judge) arrival(d *Delivery, format string, args ...any) step {
	s := stepAt(d.decidedAt(), d.To, format, args...)
	s.From, s.SentAt = uint32(d.From), int64(d.SentAt)
	return s
}

func wrong(s step) step {
	s.Wrong = true
	return s
}

// neutral highlights a story step without claiming that it violates Raft.
func neutral(s step) step {
	s.Wrong, s.Neutral = true, true
	return s
}

// trigger marks the arrival of a message that preceded a violation. It is the wrong decision only
// if the server showed the violation while it handled that message.
func (j *Judge) trigger(s step) step {
	s.Wrong, s.Neutral = true, s.At != int64(j.now)
	return s
}

// sending returns an explanation step at the time and place at which a request was sent.
func sending(d *Delivery, format string, args ...any) step {
	s := stepAt(d.SentAt, d.From, format, args...)
	s.To = uint32(d.To)
	return s
}

// addReceiver sets the receiver of the step that sends the request m, if m has caused a finding.
// The argument before is the finding from before m was checked.
func (j *Judge) addReceiver(m *Message, before *Finding) {
	if j.finding == before || m.Reply {
		return
	}
	for i, s := range j.finding.Story {
		if s.At == int64(j.now) && s.Server == uint32(m.From) && s.From == 0 {
			j.finding.Story[i].To = uint32(m.To)
		}
	}
}

// inferred marks a step as the wrong decision, which only the server's later behaviour reveals.
func inferred(s step) step {
	s.Wrong, s.Inferred = true, true
	return s
}

// violation records a finding and returns it. The argument story is the step-by-step explanation,
// in which one step must have Wrong set.
func (j *Judge) violation(rule *Rule, id raft.NodeID, title string, story ...step) *Finding {
	slices.SortStableFunc(story, func(a, b step) int { return cmp.Compare(a.At, b.At) })
	k := slices.IndexFunc(story, func(s step) bool { return s.Wrong })
	f := &Finding{Rule: rule, Server: id, Title: title, At: raft.Time(story[k].At), Story: story}
	j.Report(f)
	return f
}

// prefixStep returns the explanation step that shows why s must keep its log up to p.last.
func (j *Judge) prefixStep(s *server, p requiredPrefix) step {
	if p.counted {
		return stepAt(p.at, s.id, "%v, the leader of term %d, commits %s. The majority includes "+
			"its own copy.", s.id, p.term, j.entry(p.last))
	}
	if p.by == nil {
		return stepAt(p.at, s.id, "%v, the leader of term %d, sends %s.", s.id, p.term,
			j.entry(p.last))
	}
	return j.arrival(p.by,
		"%v gets %s from %v, and acknowledges it. So it has entry %d of term %d.",
		s.id, j.describe(p.by.Message), p.by.From, p.last.Index, p.last.Term)
}

// claimStep returns the step in which s acknowledged p, for a story in which it may not have stored
// the entries.
func (j *Judge) claimStep(s *server, p requiredPrefix) step {
	return j.arrival(p.by,
		"%v gets %s from %v, and acknowledges it. So it claims to have entry %d of term %d.",
		s.id, j.describe(p.by.Message), p.by.From, p.last.Index, p.last.Term)
}

// describe returns a noun phrase for a request, such as "an append with entries 2 to 4". A term
// must not follow it, because that would be read as the term of the entry; see describeWithTerm.
func (j *Judge) describe(m *Message) string {
	switch n := len(m.Entries); {
	case m.Kind == dialect.Snapshot && m.HasLast:
		return textf("a snapshot up to entry %d", m.Last.Index)
	case m.Kind == dialect.Snapshot:
		return "a snapshot"
	case m.Kind == dialect.PreVote:
		return "a pre-vote request"
	case m.Kind != dialect.Append:
		return "a vote request"
	case m.Opaque:
		return "an append"
	case n == 0 && m.Prev.Index == 0:
		return "a heartbeat"
	case n == 0:
		return textf("a heartbeat after entry %d", m.Prev.Index)
	case n == 1:
		return textf("an append with entry %d", m.End().Index)
	}
	return textf("an append with entries %d to %d", m.Entries[0].Index, m.End().Index)
}

// describeWithTerm is like describe, but also states the request's own term: "an append of term 3
// (with entries 2 to 4)".
func (j *Judge) describeWithTerm(m *Message) string {
	switch n := len(m.Entries); {
	case m.Kind == dialect.Snapshot && m.HasLast:
		return textf("a snapshot request of term %d (up to entry %d)", m.Term, m.Last.Index)
	case m.Kind == dialect.Snapshot:
		return textf("a snapshot request of term %d", m.Term)
	case m.Kind == dialect.PreVote:
		return textf("a pre-vote request of term %d", m.Term)
	case m.Kind != dialect.Append:
		return textf("a vote request of term %d", m.Term)
	case m.Opaque:
		return textf("an append of term %d", m.Term)
	case n == 0 && m.Prev.Index == 0:
		return textf("a heartbeat of term %d", m.Term)
	case n == 0:
		return textf("a heartbeat of term %d (after entry %d)", m.Term, m.Prev.Index)
	case n == 1:
		return textf("an append of term %d (with entry %d)", m.Term, m.End().Index)
	}
	return textf("an append of term %d (with entries %d to %d)", m.Term, m.Entries[0].Index,
		m.End().Index)
}

// entry returns a noun phrase for a log entry, such as "entry 3 (103) of term 1".
func (j *Judge) entry(e dialect.Mark) string {
	if v := j.History.Value(e); v != 0 {
		return textf("entry %d (%d) of term %d", e.Index, v, e.Term)
	}
	return textf("entry %d of term %d", e.Index, e.Term)
}

// endsAt returns a verb phrase for where a log ends, such as "ends at entry 3 of term 1".
func endsAt(last dialect.Mark) string {
	switch last.Index {
	case 0:
		return "is empty"
	case unlimited:
		return textf("ends with an entry of term %d", last.Term)
	}
	return textf("ends at entry %d of term %d", last.Index, last.Term)
}

func capitalize(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

func seconds(t raft.Time) string { return textf("%.1f s", float64(t)/float64(raft.Second)) }

// Names formats a list of servers, such as "S1, S2 and S3".
func Names(ids []raft.NodeID) string {
	if last := len(ids) - 1; last > 0 {
		return humanize.List(ids[:last]) + " and " + ids[last].String()
	}
	return humanize.List(ids)
}

// Arrival returns an explanation step that describes the delivery of a message.
func (j *Judge) Arrival(d *Delivery) verdict.Step {
	switch {
	case d.Kind == dialect.Other:
		return j.arrival(d, "%v gets the message %q from %v.", d.To, d.Name, d.From)
	case d.Reply && d.Request != nil:
		return j.arrival(d, "%v gets %v's reply to %s.", d.To, d.From,
			j.describeWithTerm(d.Request.Message))
	case d.Reply:
		return j.arrival(d, "%v gets a reply from %v.", d.To, d.From)
	}
	return j.arrival(d, "%v gets %s from %v.", d.To, j.describeWithTerm(d.Message), d.From)
}

// ArrivalAt returns the step for the message that a server handled at a time, if there was one.
func (j *Judge) ArrivalAt(id raft.NodeID, at raft.Time) (verdict.Step, bool) {
	if d := j.handledAt(id, at); d != nil {
		return j.Arrival(d), true
	}
	return step{}, false
}

// handledAt returns the message that a server handled at a time, or nil.
func (j *Judge) handledAt(id raft.NodeID, at raft.Time) *Delivery {
	for _, all := range [][]*Delivery{j.servers[id].requests, j.servers[id].replies} {
		k := slices.IndexFunc(all, func(d *Delivery) bool { return d.decidedAt() == at })
		if k >= 0 {
			return all[k]
		}
	}
	return nil
}
