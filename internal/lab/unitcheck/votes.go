package unitcheck

// This file has the examples about granting votes, which are those of levels 3 and 8.

import (
	"cmp"
	"fmt"
)

// voteEvent is a vote request, or the server's own election timeout if from is 0.
type voteEvent struct {
	from int
	jump int // the request's term minus the server's
	log  log // the candidate's
}

func voteExamples() (list []Example) {
	for length := 1; length <= 3; length++ {
		for _, events := range tuples(length, voteEvent{from: 2}, voteEvent{from: 3},
			voteEvent{from: 2, jump: 1}, voteEvent{from: 3, jump: 1}, voteEvent{}) {
			if events[0].jump == 0 && events[length-1].from != 0 {
				list = append(list, Example{3, length, func(w *world) {
					w.voteSequence(3, events)
				}})
			}
		}
	}
	return append(list, Example{3, 4, voteBeforeTimeout}, Example{3, 4, repeatedRefusals},
		Example{3, 4, voteAfterHeartbeat})
}

// voteSequence checks each reply in a sequence of events. A server may refuse to repeat a vote.
func (w *world) voteSequence(size int, events []voteEvent) {
	s, votedFor := w.start(1, size), map[int]int{}
	w.addRows(withLabel("It was", s.state()))

	for _, e := range events {
		if e.from == 0 {
			s.campaignAndShow()
			votedFor[s.Term()] = s.id
			continue
		}

		term := max(s.Term()+e.jump, 1)
		s.pause()
		reply := s.receiveVoteRequest(e.from, term, e.log)
		s.show()

		switch earlier := votedFor[term]; {
		case earlier == 0 && !reply.VoteGranted:
			skipIf(s.Term() < term && s.grantsAfterTimeout(term, e.log))
			w.failVote(grants, "Your server refused a vote that it had not yet given", true,
				fmt.Sprintf("It has not voted in term %d.", term))
		case earlier != 0 && earlier != e.from && reply.VoteGranted:
			w.failVote(oneVote, "Your server voted twice in one term", false,
				voteNote(earlier, term))
		case reply.VoteGranted:
			votedFor[term], w.given[len(w.given)-1].Note = e.from, "It grants the vote."
		default:
			w.given[len(w.given)-1].Note = "It refuses."
		}
	}
}

// voteAfterHeartbeat checks that a leader's heartbeat does not free the vote of its term.
func voteAfterHeartbeat(w *world) {
	s := w.start(1, 3)
	s.pause()
	skipIf(!s.receiveVoteRequest(3, 1, nil).VoteGranted)
	s.show()
	s.receiveAppend(1, nil, 0, 0)
	s.show()
	s.pause()
	if s.receiveVoteRequest(2, 1, nil).VoteGranted {
		s.show()
		w.failVote(oneVote, "Your server voted twice in one term", false, voteNote(3, 1))
	}
}

func voteNote(id, term int) string {
	if id == 1 {
		return fmt.Sprintf("As a candidate, it has voted for itself in term %d.", term)
	}
	return fmt.Sprintf("It has voted for %s in term %d.", nameOf(id), term)
}

func (w *world) failVote(broken rule, title string, required bool, reason string) {
	w.require(broken, title, withNote(fields("voteGranted", required), reason),
		replyRow("voteGranted", !required))
}

// grantsAfterTimeout reports whether a server that refused a candidate votes for it once its own
// election timeout has passed. Until then it may stay with its leader (section 6 of the paper).
func (s *server) grantsAfterTimeout(term int, l log) bool {
	s.campaign()
	s.pause()
	return s.receiveVoteRequest(2, max(term, s.Term())+1, l).VoteGranted
}

func upToDateExamples() (list []Example) {
	add := func(own, theirs log) {
		list = append(list, Example{8, len(own) + len(theirs), func(w *world) {
			w.compareLogs(own, theirs)
		}})
	}
	for _, own := range logs(3, 3) {
		seen := map[[2]int]bool{} // a request describes only the end of a log
		for _, theirs := range logs(3, 3) {
			end := [2]int{len(theirs), theirs.lastTerm()}
			if canCoexist(own, theirs) && !seen[end] {
				seen[end] = true
				add(own, theirs)
			}
		}
	}
	return list
}

func (w *world) compareLogs(own, theirs log) {
	s := w.start(1, 5)
	s.seedLog(own)
	s.pause()
	if w.traced { // the candidate's log can be too long to list in every attempt
		w.addRows(own.row("Its log was"), theirs.row("The candidate's log"))
	}

	term := max(own.lastTerm(), theirs.lastTerm()) + 1 + len(own)%2
	granted := s.receiveVoteRequest(2, term, theirs).VoteGranted
	s.show()

	byTerm, byLength := theirs.lastTerm()-own.lastTerm(), len(theirs)-len(own)
	reason := "The logs are equally up to date."
	switch {
	case byTerm > 0:
		reason = "The candidate's log ends in a later term."
	case byTerm < 0:
		reason = "The candidate's log ends in an earlier term."
	case byLength > 0:
		reason = "The last terms are equal, and the candidate's log is longer."
	case byLength < 0:
		reason = "The last terms are equal, and the candidate's log is shorter."
	}

	switch required := cmp.Or(byTerm, byLength) >= 0; {
	case granted && !required:
		w.failVote(restriction, "Your server voted for a candidate whose log is behind its own",
			false, reason)
	case required && !granted && !s.grantsAfterTimeout(term, theirs):
		w.failVote(grants, "Your server refused a candidate whose log is up to date", true, reason)
	}
}
