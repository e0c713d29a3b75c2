package unitcheck

// This file has the examples of level 6: a follower with any small log gets any part of any log
// that a leader can have.

import (
	"fmt"
	"slices"
)

// repairCase is a follower with the log own, which gets the entries of sent after previous.
type repairCase struct {
	own, sent      log
	previous, term int
	shared         int // the number of the follower's entries that the leader has too
}

// newRepairCase returns the case in which a leader with the log theirs sends the entries from
// previous+1 to end.
func newRepairCase(own, theirs log, previous, end int) repairCase {
	term, shared := max(own.lastTerm(), theirs.lastTerm(), 1), commonPrefixLen(own, theirs)
	if own.lastTerm() == term && shared < len(own) {
		term++ // the leader of that term would have all of the follower's entries
	}
	return repairCase{own, theirs[:end], previous, term, shared}
}

func repairExamples() (list []Example) {
	// Several leaders' logs lead to the same request. The one that shares most is the strictest.
	cases := map[string]*repairCase{}
	add := func(c repairCase) {
		key := fmt.Sprint(c.own, c.previous, c.sent[max(c.previous-1, 0):])
		if known := cases[key]; known == nil {
			cases[key] = &c
			size := 10*(len(c.own)+len(c.sent)) + len(c.sent) - c.previous + 5*min(len(c.own), 1)
			list = append(list, Example{6, size, c.run})
		} else if c.shared > known.shared {
			*known = c
		}
	}
	for _, pair := range tuples(2, logs(3, 3)...) {
		own, theirs := pair[0], pair[1]
		if !canCoexist(own, theirs) {
			continue
		}
		for end := range len(theirs) + 1 {
			for previous := range end + 1 {
				add(newRepairCase(own, theirs, previous, end))
			}
		}
	}
	return list
}

// run reads the length of the resulting log from a vote request, and its entries from apply.
// Further appends would run the code that is being tested. A thorough run commits nothing, because
// applying a damaged log throws an error in correct code.
func (c *repairCase) run(w *world) {
	s := w.start(1, 3)
	equal := commonPrefixLen(c.own, c.sent)
	commit := len(c.sent)
	if w.thorough {
		commit = 0
	}

	s.seedLog(c.own)
	w.addRows(c.own.row("Its log was"))

	fits := equal >= c.previous
	accepted := s.receiveAppend(c.term, c.sent, c.previous, commit).Success
	s.show()
	if fits && !accepted && equal < min(len(c.own), len(c.sent)) {
		// It may delete the conflicting entries first, and accept the leader's next attempt.
		accepted = s.receiveAppend(c.term, c.sent, c.previous, commit).Success
	}
	if accepted != fits {
		s.failSuccess(fits)
	}

	required, minLength := c.own, len(c.own)
	switch {
	case !fits:
		minLength = c.shared
	case equal < len(c.sent):
		required, minLength = c.sent, len(c.sent)
	case equal < len(c.own) && c.own[equal] < c.term:
		// If a leader always sends its log to the end, these older entries cannot be in that log.
		minLength = equal
	case equal < len(c.own):
		w.given[1].Note = "This request was delayed, and a later one has already arrived."
	}

	actual := s.readLog()
	if shown := comparedRow(0, required.entries(), actual); len(actual) < minLength ||
		firstWrong(shown) >= 0 {
		c.fail(w, required, actual, fits)
	}
	if !w.thorough {
		s.checkApplied(c.sent)
	}
}

func (s *server) failSuccess(required bool) {
	title := "Your server accepted a request that does not fit its log"
	reason := "Its log has no entry at `prevLogIndex` with the term `prevLogTerm`."
	if required {
		title = "Your server refused a request that fits its log"
		reason = "Its log agrees with the leader's up to `prevLogIndex`."
	}
	s.world.require(matching, title, withNote(fields("success", required), reason),
		replyRow("success", !required))
}

// firstWrong returns the position of the first entry of a row that is marked as wrong, or -1.
func firstWrong(r row) int {
	for i, e := range r.Entries {
		if e.Wrong {
			return i
		}
	}
	return -1
}

func (c *repairCase) fail(w *world, required log, actual []entry, fits bool) {
	shown := withLabel("Your log is", comparedRow(0, required.entries(), actual))
	i, own := firstWrong(shown), c.own.entries()
	broken, title, format := stores, "Your server stored a wrong entry", "Entry %d is wrong."
	switch {
	case i < 0 && len(actual) < commonPrefixLen(c.own, required):
		broken, title = keeps, "Your server deleted an entry that does not conflict"
		i, format = len(actual), "Entry %d was deleted."
	case i < 0:
		title = "Your server accepted an entry, but did not store it"
		i, format = len(actual), "Entry %d is missing."
	case i < len(own) && actual[i] == own[i] && i < len(required):
		title = "Your server kept an entry that conflicts with the leader's"
		format = "Entry %d was not replaced."
	case i < len(own) && actual[i] == own[i]:
		title = "Your server kept an entry that follows a conflict"
		format = "Entry %d was not deleted."
	case i >= len(required):
		title, format = "Your server's log has too many entries", "Entry %d should not be there."
	}
	wanted := required.row("")
	wanted.Fields = fields("success", fits).Fields
	w.fail(broken, title, wanted, withNote(shown, fmt.Sprintf(format, i+1)))
}

// maxRead is the number of entries at the end of a log that readLog tries to observe.
const maxRead = 14

// readLog returns the server's log, with zeros for what cannot be observed. The server's vote
// request shows the end of the log. In a thorough run it wins, and sends its log to an empty peer.
func (s *server) readLog() []entry {
	w, requests := s.world, s.campaign()
	m := requests[0].message()
	entries := make([]entry, max(m.LastLogIndex, 0))
	if len(entries) > 0 {
		entries[len(entries)-1].Term = m.LastLogTerm
	}
	if !w.thorough {
		return entries
	}

	// The exchanges below only serve to read the log, and must not appear in the example. They may
	// add to w.given and w.shown, so both fields are restored afterwards.
	given, shown := w.given, w.shown
	try(func() {
		s.grantVotes(requests)
		peer, read := w.start(2, s.size), slices.Clone(entries)
		for range maxExchanges {
			x := s.exchange(peer)
			sent := x.request.message()
			copy(read[min(sent.PrevLogIndex, len(read)):], sent.Entries)
			tail := read[max(len(read)-maxRead, 0):]
			if !slices.ContainsFunc(tail, func(e entry) bool { return e.Command == 0 }) {
				entries = read
				return
			}
			s.deliver(x)
		}
	})

	w.given, w.shown = given, shown
	return entries
}

// appliedEntries returns the entries that a follower has applied, in that order.
func (s *server) appliedEntries() (entries []entry) {
	for _, a := range s.applied {
		entries = append(entries, entry{termOf(int(a.Command)), int(a.Command)})
	}
	return entries
}

// checkApplied checks that a follower has applied nothing but a prefix of the committed log.
func (s *server) checkApplied(committed log) {
	if actual := comparedRow(0, committed.entries(), s.appliedEntries()); firstWrong(actual) >= 0 {
		s.world.fail(applies, "Your server applied a wrong entry", committed.row(""),
			withLabel("Your server applies", actual))
	}
}
