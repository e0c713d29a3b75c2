package unitcheck

// This file has the examples of level 4: in each role, a server gets each kind of message from an
// earlier term, from its own term and from a later one.

// termCase is a server that is about to get a message.
type termCase struct {
	*server
	role      string
	own, term int      // the terms of the server and of the message
	old, open *request // unanswered requests of an earlier term and of its own; open may be nil
}

func termExamples() (list []Example) {
	for size, role := range []string{follower, candidate, leader} {
		for offset := -1; offset <= 1; offset++ {
			add := func(deliver func(*termCase)) {
				list = append(list, Example{4, size, func(w *world) {
					deliver(newTermCase(w, role, 0, offset))
				}})
			}
			if role != leader || offset != 0 { // a term has only one leader
				add((*termCase).heartbeat)
			}
			add((*termCase).voteRequest)
			if offset < 0 || (offset > 0 && role != follower) {
				add((*termCase).lateReply)
			}
		}
	}
	return list
}

// newTermCase prepares a server that starts in the term start, for a message whose term differs
// from its own by offset.
func newTermCase(w *world, role string, start, offset int) *termCase {
	s := w.start(1, 3)
	s.enterTerm(start, nil)
	c := &termCase{server: s, role: role, old: s.campaign()[0]}
	s.enterTerm(s.Term()-offset-1, nil) // only for a message that is several terms old
	switch role {
	case follower:
		first := termCase{server: s, role: candidate, own: s.Term(), term: s.Term() + 1}
		w.addRows(withLabel("It was", s.state()))
		first.checkHeartbeat()
		w.given, w.shown = nil, nil
	case candidate:
		c.open = s.campaign()[0]
	case leader:
		s.elect()
		c.open = s.nextAppend(2)
	}
	c.own, c.term = s.Term(), s.Term()+offset
	if offset < 0 {
		c.term = c.old.message().Term
	}
	w.addRows(withLabel("It was", s.state()))
	return c
}

func (c *termCase) heartbeat() {
	c.checkHeartbeat()
	c.checkTimer()
}

func (c *termCase) checkHeartbeat() {
	reply := c.receiveAppend(c.term, nil, 0, 0)
	c.checkState()
	actual := replyRow("term", reply.Term, "success", reply.Success)
	if c.term < c.own {
		c.world.require(terms, notRejected, fields("term", c.own, "success", false), actual)
		return
	}
	const title = "Your server did not follow the current leader"
	c.world.require(follows, title, fields("success", true), actual)
	c.world.require(follows, title, fields("role", follower), c.state())
}

const notRejected = "Your server did not reject a message from an earlier term"

func (c *termCase) voteRequest() {
	reply := c.receiveVoteRequest(2, c.term, nil)
	if c.term > c.own && c.Term() == c.own && !reply.VoteGranted {
		return // it may stay with its leader (section 6 of the paper)
	}
	c.checkState()
	if c.term < c.own {
		c.world.require(terms, notRejected, fields("term", c.own, "voteGranted", false),
			replyRow("term", reply.Term, "voteGranted", reply.VoteGranted))
	} else if c.term == c.own && c.role != follower && reply.VoteGranted {
		c.world.failVote(oneVote, "Your server voted twice in one term", false, voteNote(1, c.own))
	}
	c.checkTimer()
}

// lateReply delivers an old vote, or a refusal with a later term. The refusal answers a request of
// the server's own term, because the server may ignore replies to older requests without checking
// their term.
func (c *termCase) lateReply() {
	if c.term < c.own {
		c.reply(c.old, c.term, true)
	} else {
		c.reply(c.open, c.term, false)
	}
	c.checkState()
	c.checkTimer()
}

func (c *termCase) checkState() {
	c.show()
	if c.term < c.own {
		c.world.require(terms, notRejected, fields("role", c.role, "currentTerm", c.own), c.state())
	} else if c.term > c.own {
		c.world.require(terms, "Your server did not become a follower of the later term",
			fields("role", follower, "currentTerm", c.term), c.state())
	}
}

func (c *termCase) checkTimer() {
	if c.Role() == follower {
		c.mustTimeOut()
	}
}
