package judge

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

func claim(term raft.Term, last dialect.Mark) dialect.Meaning {
	return dialect.Meaning{Kind: dialect.Vote, Term: term, Last: last, HasLast: true}
}

// Each case calls pause with a server, and with what happens while one of its threads waits. The
// messages prove a violation only if no thread was really paused.
func TestAPauseExplainsMessagesThatAreOtherwiseViolations(t *testing.T) {
	type pause func(id raft.NodeID, meanwhile func())
	for name, play := range map[string]func(script, pause){
		"a vote request with an adopted term": func(s script, pause pause) {
			pause(1, func() { s.elect(2, 2, 1) })
			s.request(1, 3, voteRequest(2), dialect.No)
		},
		"a vote after such a request": func(s script, pause pause) {
			pause(1, func() { s.request(3, 1, voteRequest(2), dialect.No) })
			s.request(1, 3, voteRequest(2), dialect.No)
			s.elect(2, 2, 1)
		},
		"a vote request with an earlier log": func(s script, pause pause) {
			pause(2, s.commitThree)
			s.request(2, 3, claim(2, dialect.Mark{}), dialect.No)
		},
		"an entry of a leader that sent nothing": func(s script, pause pause) {
			s.commitThree()
			pause(2, func() { s.deliver(s.request(2, 3, voteRequest(2), dialect.Yes)) })
			s.pass(100)
			s.Sent(&Message{From: 1, To: 3, Meaning: appendOf(1, 101, 102, 103, 104)})
			s.request(2, 1, claim(3, dialect.Mark{Index: 4, Term: 2}), dialect.Yes)
		},
		"an acknowledgement with a later term": func(s script, pause pause) {
			s.elect(1, 1, 2)
			m := &Message{From: 1, To: 2, Meaning: appendOf(1, 101)}
			s.Sent(m)
			d := s.Delivered(m)
			pause(2, func() { s.deliver(&Message{From: 3, To: 2, Meaning: voteRequest(2)}) })
			s.Sent(&Message{From: 2, To: 1, Request: d,
				Kind: dialect.Append, Reply: true, Term: 2, Answer: dialect.Yes})
			s.apply(1, 1, 101)
		},
	} {
		for _, paused := range []bool{false, true} {
			s := newScript(3)
			play(s, func(id raft.NodeID, meanwhile func()) {
				if s.pass(1); paused {
					s.ThreadPaused(id)
					defer s.ThreadResumed(id)
				}
				meanwhile()
			})
			if f := s.Finding(); (f == nil) != paused {
				t.Errorf("%s, paused: %t: %+v", name, paused, f)
			}
		}
	}
}

func TestAServerThatCountsItsOwnVoteAfterAPauseHasVotedTwice(t *testing.T) {
	s := newScript(3)
	s.ThreadPaused(1)
	s.request(2, 1, voteRequest(1), dialect.Yes)
	s.ThreadResumed(1)
	s.elect(1, 1, 3)
	if f := s.Finding(); f == nil || !strings.HasPrefix(f.Title, "S1 voted for two candidates") {
		t.Errorf("%+v", f)
	}
}
