package judge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
)

// script plays a run to a judge. Each of its events takes one millisecond.
type script struct{ *Judge }

func newScript(servers int) script {
	return script{New(Config{Servers: servers, Applies: true, Timeout: 300 * raft.Millisecond,
		Dialect: &dialect.Dialect{Votes: true, Logs: true, Values: true, LastEntry: true}})}
}

func (s script) pass(millis raft.Time) { s.Advance(s.now + millis*raft.Millisecond) }

// request sends a request, delivers it, and returns the reply, which is sent but not delivered.
func (s script) request(from, to raft.NodeID, m dialect.Meaning, answer dialect.Answer) *Message {
	s.pass(1)
	sent := &Message{Meaning: m, From: from, To: to, SentAt: s.now}
	s.Sent(sent)
	s.pass(1)
	reply := &Message{From: to, To: from, SentAt: s.now, Request: s.Delivered(sent),
		Kind: m.Kind, Reply: true, Term: m.Term, Answer: answer}
	s.Sent(reply)
	return reply
}

func (s script) deliver(m *Message) {
	s.pass(1)
	s.Delivered(m)
}

func (s script) elect(id raft.NodeID, term raft.Term, voters ...raft.NodeID) {
	for _, voter := range voters {
		s.deliver(s.request(id, voter, voteRequest(term), dialect.Yes))
	}
	s.State(id, term, true)
}

func (s script) apply(id raft.NodeID, index, value int64) {
	s.pass(1)
	s.Applied(id, index, value)
}

func (s script) restart(id raft.NodeID) {
	s.pass(1)
	s.Restarted(id)
}

func voteRequest(term raft.Term) dialect.Meaning {
	return dialect.Meaning{Kind: dialect.Vote, Term: term}
}

// appendOf returns an append with the given values as the first entries of the log.
func appendOf(term raft.Term, values ...int64) dialect.Meaning {
	m := dialect.Meaning{Kind: dialect.Append, Term: term, HasPrev: true}
	for i, v := range values {
		m.Entries = append(m.Entries,
			dialect.Entry{Index: raft.Index(i + 1), Term: term, Value: v})
	}
	return m
}

// commitThree makes S1 commit three entries, of which S2 applies two.
func (s script) commitThree() {
	s.elect(1, 1, 2)
	s.deliver(s.request(1, 2, appendOf(1, 101, 102, 103), dialect.Yes))
	s.apply(2, 1, 101)
	s.apply(2, 2, 102)
}

var stories = map[string]struct {
	servers int
	play    func(script)
	want    string // the title and the exhibit, and each step with its time in milliseconds
}{
	"wrong index from Start": {3, func(s script) {
		s.Started(1, 0, 101)
		s.commitThree()
	}, `Start returned index 0 for a command that was applied at index 1 []
		> 0 S1 takes the write 101, and Start returns index 0.
		7 S2 applies the write 101 at index 1.`},
	"wrong index from a Start that returns late": {3, func(s script) {
		s.commitThree()
		s.Started(1, 2, 101)
	}, `Start returned index 2 for a command that was applied at index 1 []
		7 S2 applies the write 101 at index 1.
		> 8 S1 takes the write 101, and Start returns index 2.`},
	"wrong index on the apply channel": {3, func(s script) {
		s.Started(1, 3, 103)
		s.commitThree()
		s.apply(2, 4, 103)
	}, `Start returned index 3 for a command that was applied at index 4 []
		0 S1 takes the write 103, and Start returns index 3.
		> 9 S2 applies the write 103 at index 4.`},
	"answer for a replaced entry that every server has received": {3, func(s script) {
		s.elect(1, 1, 2)
		s.elect(2, 2, 3)
		s.request(1, 2, appendOf(1, 101), dialect.No)
		s.request(1, 3, appendOf(1, 101), dialect.No)
		s.deliver(s.request(2, 1, appendOf(2, 102), dialect.Yes))
		s.Acknowledged(2, "c2", 102, false)
		s.Acknowledged(1, "c1", 101, false)
	}, `S1 acknowledged a write that is not committed []
		3 S1 becomes the leader of term 1.
		3 S1, the leader of term 1, creates entry 1 (101) of term 1. The entry does not reach a majority in that term.
		6 S2 becomes the leader of term 2.
		> 13 S1 tells the client that 101 is written. But entry 1 (102) of term 2 is committed in its place. The cause is not known: the messages between the servers do not show it.`},
	"deposed leader": {3, func(s script) {
		s.elect(1, 1, 2)
		s.request(3, 1, voteRequest(2), dialect.No)
		s.request(1, 2, appendOf(2), dialect.Yes)
	}, `S1 went on leading after it was deposed []
		3 S1 becomes the leader of term 1.
		> 5 S1 gets a vote request of term 2 from S3. It takes over that term, but still acts as a leader.
		6 S1 acts as the leader of term 2: it sends a heartbeat to S2. It has never asked for votes in that term.`},
	"former leader that campaigns": {3, func(s script) {
		s.elect(1, 1, 2)
		s.deliver(s.request(1, 2, voteRequest(2), dialect.No))
		s.request(1, 3, appendOf(2), dialect.Yes)
	}, `S1 led term 2 without a majority []
		3 S1 becomes the leader of term 1.
		4 S1 asks for votes in term 2.
		> 7 S1 acts as the leader of term 2: it sends a heartbeat to S3. It has 1 vote of the 2 that it needs.`},
	"refusal counted as a vote": {3, func(s script) {
		s.deliver(s.request(1, 2, voteRequest(1), dialect.No))
		s.State(1, 1, true)
	}, `S1 led term 1 without a majority [any-vote-counts]
		1 S1 asks for votes in term 1.
		> 3 S1 gets S2's refusal for term 1.
		3 S1 acts as the leader of term 1: it says so in GetState. It has 1 vote of the 2 that it needs.`},
	"reply from an earlier term": {5, func(s script) {
		s.elect(1, 1, 2, 3)
		late := s.request(1, 2, appendOf(1, 101), dialect.Yes)
		s.elect(1, 3, 4, 5)
		s.deliver(s.request(1, 4, appendOf(3, 108), dialect.Yes))
		s.deliver(late)
		s.apply(1, 1, 108)
	}, `S1 committed an entry that no majority has [old-answer-counts]
		6 S1 becomes the leader of term 1.
		8 S2 accepts an append of term 1 (with entry 1) from S1. The reply is delayed.
		14 S1 becomes the leader of term 3.
		> 18 The reply to the request of term 1 arrives, and S1 counts S2 as having entry 1 (108) of term 3.
		19 S1 applies entry 1 (108). But in term 3 only S1 and S4 can have confirmed that entry, and a majority is 3.`},
	"reply from before the entry existed": {3, func(s script) {
		s.elect(1, 1, 2)
		s.deliver(s.request(1, 2, appendOf(1), dialect.Yes))
		s.pass(1)
		s.Offered(1, 101)
		s.apply(1, 1, 101)
	}, `S1 committed an entry that no majority has []
		3 S1 becomes the leader of term 1.
		> 8 S1 applies entry 1 (101). But no other server has confirmed that entry.`},
	"vote that is not saved": {3, func(s script) {
		s.request(1, 2, voteRequest(1), dialect.Yes)
		s.restart(2)
		s.request(3, 2, voteRequest(1), dialect.Yes)
	}, `S2 forgot its vote in a restart, and voted again [vote-not-saved]
		> 2 S2 votes for S1 in term 1. Its saved state does not change from here until it crashes.
		3 S2 restarts without its vote.
		5 S2 also votes for S3 in term 1.`},
	"vote that later saves leave out": {3, func(s script) {
		s.request(1, 2, voteRequest(1), dialect.Yes)
		s.pass(1)
		s.Saved(2)
		s.restart(2)
		s.request(3, 2, voteRequest(1), dialect.Yes)
	}, `S2 forgot its vote in a restart, and voted again [vote-not-saved]
		2 S2 votes for S1 in term 1.
		> 4 S2 restarts without its vote.
		6 S2 also votes for S3 in term 1.`},
	"saved lastApplied": {3, func(s script) {
		s.commitThree()
		s.restart(2)
		s.apply(2, 3, 103)
	}, `S2 did not apply entry 1 after its restart []
		8 S2 applies entry 2 (102).
		> 9 S2 restarts with an empty state machine. But it treats entry 1 as applied.
		10 S2 applies entry 3 (103). Its state machine does not have entry 1 (101).`},
	"snapshot that moves the state machine backwards": {3, func(s script) {
		s.commitThree()
		s.pass(1)
		s.Installed(2, 1, 1)
		s.pass(1)
		s.Installed(2, 1, 1)
		s.apply(2, 3, 103)
	}, `S2 skipped entry 2 [entry-not-applied]
		8 S2 applies entry 2 (102).
		> 9 S2 gives its service a snapshot up to entry 1. That moves its state machine back from entry 2.
		11 S2 applies entry 3 (103). Its state machine does not have entry 2 (102).`},
	"old snapshot after a restart": {3, func(s script) {
		s.commitThree()
		s.restart(2)
		s.Restored(2, 2)
		s.pass(1)
		s.Installed(2, 1, 1)
		s.apply(2, 3, 103)
	}, `S2 skipped entry 2 [entry-not-applied]
		9 S2 restarts from its saved snapshot, which ends at entry 2.
		> 10 S2 gives its service a snapshot up to entry 1. That moves its state machine back from entry 2.
		11 S2 applies entry 3 (103). Its state machine does not have entry 2 (102).`},
	"skip after a snapshot that changed nothing": {3, func(s script) {
		s.commitThree()
		s.apply(2, 3, 103)
		s.apply(1, 1, 101)
		s.Installed(1, 1, 1)
		s.apply(1, 3, 103)
	}, `S1 skipped entry 2 [entry-not-applied]
		10 S1 gives its service a snapshot up to entry 1.
		> 11 S1 applies entry 3 (103). Its state machine does not have entry 2 (102).`},
	"saved snapshot's last entry, without its command": {3, func(s script) {
		s.ReadsSnapshots = true
		s.commitThree()
		s.restart(2)
		s.Restored(2, 2)
		s.apply(2, 2, 0)
	}, `S2 applied entry 2, which its snapshot already covers []
		9 S2 restarts from its saved snapshot, which ends at entry 2.
		> 10 S2 applies entry 2.`},
	"first entry that an installed snapshot covers": {3, func(s script) {
		s.commitThree()
		s.Installed(1, 2, 2)
		s.apply(1, 1, 101)
	}, `S1 applied entry 1, which its snapshot already covers []
		8 S1 gives its service a snapshot up to entry 2.
		> 9 S1 applies entry 1 (101).`},
	"overwritten snapshot": {3, func(s script) {
		s.commitThree()
		s.TookSnapshot(2)
		s.SavedSnapshot(2, 2)
		s.pass(1)
		s.SavedSnapshot(2, 0)
		s.restart(2)
		s.apply(2, 3, 103)
	}, `S2 skipped entry 1 []
		8 S2 gets a snapshot up to entry 2 from its service.
		> 9 S2 saves its state without that snapshot, and so overwrites it.
		10 S2 restarts with an empty state machine.
		11 S2 applies entry 3 (103). Its state machine does not have entry 1 (101).`},
	"rejection that changes nothing": {3, func(s script) {
		s.elect(1, 1, 2)
		s.Offered(1, 101)
		probe := appendOf(1)
		probe.Prev = dialect.Mark{Index: 4, Term: 1}
		for range 140 {
			s.deliver(s.request(1, 2, probe, dialect.No))
			s.pass(98)
		}
		s.CheckProgress()
	}, `A write is never committed []
		0 All servers start. No message is lost or delayed.
		3 S1 takes the write 101.
		106 S1 sends the same append (after entry 4 of term 1) 140 times, and S2 rejects each.
		> 107 S1 gets the reply, and later sends the same request again.
		14143 No append at all has reached S3.
		14143 After 14.1 s, no server has applied it.`},
}

func TestAStoryMarksTheDecisionAndHasItsCauses(t *testing.T) {
	for name, c := range stories {
		s := newScript(c.servers)
		c.play(s)
		f := s.Finding()
		if f == nil {
			t.Errorf("%s: no finding", name)
			continue
		}
		got := fmt.Sprintf("%s [%s]", f.Title, f.Rule.Exhibit)
		for _, step := range f.Story {
			if got += "\n"; step.Wrong {
				got += "> "
			}
			got += fmt.Sprint(step.At/1000, " ", step.Text)
		}
		if want := strings.ReplaceAll(c.want, "\t", ""); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
		if _, ok := mutant.Named(f.Rule.Exhibit); !ok && f.Rule.Exhibit != "" {
			t.Errorf("%s: the museum has no %s", name, f.Rule.Exhibit)
		}
	}
}

func TestTheIndexOfAResubmittedOrLostCommandIsNotChecked(t *testing.T) {
	s := newScript(3)
	s.Started(3, 1, 104) // never applied
	s.Started(3, 2, 101)
	s.Starting(101) // this call returns only after the command is applied
	s.commitThree()
	s.Started(1, 1, 101)
	if s.finding != nil {
		t.Error(s.finding.Title)
	}
}

func TestARequestsTermIsNotTakenForAnEntrys(t *testing.T) {
	heartbeat := appendOf(3)
	heartbeat.Prev = dialect.Mark{Index: 1, Term: 2}
	snapshot := dialect.Meaning{Kind: dialect.Snapshot, Term: 3, HasLast: true,
		Last: heartbeat.Prev}
	for want, m := range map[string]dialect.Meaning{
		"a heartbeat of term 3 (after entry 1)":        heartbeat,
		"an append of term 3 (with entry 1)":           appendOf(3, 101),
		"an append of term 3 (with entries 1 to 2)":    appendOf(3, 101, 102),
		"a snapshot request of term 3 (up to entry 1)": snapshot,
	} {
		s := newScript(3)
		s.elect(1, 3, 2)
		reply := s.request(1, 2, m, dialect.No)
		s.deliver(reply)
		have := s.Arrival(reply.Request).Text
		for _, step := range s.DeliveryAt(1, s.now) {
			have += " " + step.Text
		}
		if have != fmt.Sprintf("S2 gets %[1]s from S1. S2 rejects %[1]s from S1. "+
			"S1 gets S2's reply to %[1]s.", want) {
			t.Errorf("have %q, want each sentence with %q", have, want)
		}
	}
}
