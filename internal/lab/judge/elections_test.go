package judge

import (
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
)

func TestASecondVoteIsAllowedOnlyForTheWinner(t *testing.T) {
	s := newScript(5)
	s.request(4, 5, voteRequest(1), dialect.Yes)
	s.elect(1, 1, 2, 3)
	s.request(1, 5, voteRequest(1), dialect.Yes)
	s.request(1, 4, voteRequest(1), dialect.Yes) // S4 had voted for itself
	s.request(4, 5, voteRequest(1), dialect.Yes) // the first vote is repeated
	if f := s.Finding(); f != nil {
		t.Fatal(f.Title)
	}
	s.request(4, 2, voteRequest(1), dialect.Yes)
	if f := s.Finding(); f == nil || f.Server != 2 || f.Rule.Check != "votesKept" {
		t.Errorf("a second vote for the loser has the finding %+v", f)
	}
}

func TestASecondVoteThatTheLeaderNeedsIsAViolation(t *testing.T) {
	s := newScript(3)
	s.request(2, 3, voteRequest(1), dialect.Yes)
	request := &Message{Meaning: voteRequest(1), From: 1, To: 3}
	s.Sent(request)
	d := s.Delivered(request)
	s.State(1, 1, true)
	s.Sent(&Message{From: 3, To: 1, Request: d,
		Kind: dialect.Vote, Reply: true, Term: 1, Answer: dialect.Yes})
	if f := s.Finding(); f == nil || f.Rule.Check != "votesKept" {
		t.Errorf("the finding is %+v", f)
	}
}
