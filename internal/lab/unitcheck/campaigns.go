package unitcheck

// This file makes a server campaign, and has the examples of level 2.

import (
	"fmt"
	"slices"
)

func campaignExamples() (list []Example) {
	for _, size := range []int{3, 5} {
		for _, granted := range tuples(size-1, true, false) {
			list = append(list, Example{2, size, func(w *world) {
				s := w.start(1, size)
				s.deliverVotes(s.campaignAndShow(), granted)
			}}, Example{2, size + 1, func(w *world) {
				// The first election ends one vote short of a majority.
				s := w.start(1, size)
				s.deliverVotes(s.campaignAndShow()[size-2:], []bool{size == 5})
				s.deliverVotes(s.campaignAndShow(), granted)
			}})
		}
		list = append(list, Example{2, size, func(w *world) {
			w.voteSequence(size, []voteEvent{{}, {from: 2}})
		}})
	}
	return list
}

// deliverVotes delivers replies to vote requests, and checks that the server leads once it has a
// majority.
func (s *server) deliverVotes(requests []*request, granted []bool) {
	votes, term := 1, s.Term()
	for i, r := range requests {
		s.reply(r, term, granted[i])
		s.show()
		if granted[i] {
			votes++
		}
		s.checkVotes(votes, term)
		if s.Role() != candidate || s.Term() != term {
			return
		}
	}
}

// checkVotes checks the role of a candidate that has a number of votes, including its own.
func (s *server) checkVotes(votes, term int) {
	if votes > s.size/2 {
		reply, before := s.last, s.Role()
		// It may count the votes when a timer fires.
		s.wait(maxWait, func() bool { return s.Role() != candidate || s.Term() != term })
		if s.Role() == leader {
			return
		}
		s.world.show(reply)
		s.world.require(campaigns, "Your server has a majority, but does not lead",
			s.tallyRow(leader, votes, term), fields("role", before))
	} else if s.Role() == leader {
		s.show()
		s.world.require(elected, "Your server became leader without a majority",
			s.tallyRow(candidate, votes, term), fields("role", leader))
	}
}

func (s *server) tallyRow(role string, votes, term int) row {
	return withNote(fields("role", role),
		fmt.Sprintf("With its own vote, it has %d of %d votes in term %d.", votes, s.size, term))
}

// campaignAndShow is like campaign, and adds the timeout to the picture.
func (s *server) campaignAndShow() []*request {
	w := s.world
	if len(w.given) == 0 {
		w.addRows(withLabel("It was", s.state()))
	}
	requests := s.campaign()
	w.show(requests[0].call)
	w.given[len(w.given)-1].Note = fmt.Sprintf("It becomes a candidate in term %d.", s.Term())
	return requests
}

// campaign lets S1 time out, and returns its vote request to each peer.
func (s *server) campaign() []*request {
	w := s.world
	s.startTerm()
	term, timeout := s.Term(), s.last
	s.electionTerm = term
	s.checkVotes(1, term)

	if s.Role() != candidate {
		s.show()
		w.require(campaigns, "Your server did not become a candidate", fields("role", candidate),
			s.state())
	}

	s.votes = slices.DeleteFunc(s.votes, func(r *request) bool { return r.call != timeout })
	var requests []*request
	for peer := 2; peer <= s.size; peer++ {
		s.wait(maxWait, func() bool { return latestTo(s.votes, peer) != nil || s.Term() > term })
		r := latestTo(s.votes, peer)
		if r == nil || s.Term() > term {
			w.show(timeout)
			w.fail(campaigns, "Your server did not ask every peer for its vote",
				note(fmt.Sprintf("It asks all %d peers.", s.size-1)),
				note(fmt.Sprintf("It sends nothing to %s.", nameOf(peer))))
		}
		requests = append(requests, r)
	}

	if m := requests[0].message(); m.Term != term {
		w.show(requests[0].call)
		w.require(campaigns, "Your vote request does not have the new term", fields("term", term),
			withLabel("Your server sends", m.voteRow()))
	}
	return requests
}

// checkLastEntry checks that a vote request describes the end of the candidate's log.
func (s *server) checkLastEntry(r *request, l log) {
	if len(l) > 0 { // a program may choose the term of an empty log
		s.world.require(describesEnd, "Your vote request does not describe your last entry",
			fields("lastLogIndex", len(l), "lastLogTerm", l.lastTerm()),
			withLabel("Your server sends", r.message().voteRow()))
	}
}

// startTerm waits until the server has raised its term. It grants a pre-vote on the way.
func (s *server) startTerm() {
	term, resent := s.Term(), 0
	skipIf(s.Role() == leader)
	s.votes = nil
	s.pause()

	if !s.wait(maxWait, func() bool {
		if s.Term() > term || s.Role() == leader {
			return true
		}
		if len(s.votes) > 0 && term > 0 && term == s.electionTerm && s.Role() == candidate &&
			s.votes[0].message().Term == term {
			s.votes = nil // it repeats the requests of its current election
			resent++
			skipIf(resent > maxExchanges)
		}
		return len(s.votes) > 0
	}) {
		s.failToCampaign()
	}

	timeout := s.last
	for _, r := range s.votes {
		if s.Term() == term && s.Role() != leader {
			s.reply(r, term, true)
		}
	}
	if s.Term() > term {
		return
	}

	skipIf(s.Role() != leader) // its pre-vote needs replies of another form
	s.world.show(timeout)
	s.world.require(campaigns, "Your server held an election without starting a new term",
		fields("currentTerm", term+1), fields("currentTerm", s.Term()))
}

// elect makes S1 the leader of a new term.
func (s *server) elect() { s.grantVotes(s.campaign()) }

// grantVotes grants a candidate the votes that it needs.
func (s *server) grantVotes(requests []*request) {
	term := s.Term()
	s.appends = nil
	for _, r := range requests[:s.size/2] {
		s.reply(r, term, true)
	}
	s.checkVotes(s.size/2+1, term)
}
