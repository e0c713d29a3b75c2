package unitcheck

// This file has the examples of level 9: a server crashes after every short sequence of events.

import "slices"

// restartCase holds a server under test and its state before the restart.
type restartCase struct {
	*server
	log               log
	committed         int
	votedFor, votedIn int
}

type restartStep = func(*restartCase)

func restartExamples() (list []Example) {
	events := []restartStep{(*restartCase).vote, (*restartCase).timeout, (*restartCase).store,
		(*restartCase).replace, (*restartCase).commit}
	sequences := slices.Concat(tuples(1, events...), tuples(2, events...), [][]restartStep{
		{(*restartCase).store, (*restartCase).refuse, (*restartCase).voteInSameTerm},
		{(*restartCase).store, (*restartCase).vote, (*restartCase).crash},
		{(*restartCase).store, (*restartCase).crash, (*restartCase).store},
	})
	for _, steps := range sequences {
		for _, check := range []restartStep{(*restartCase).checkVote, (*restartCase).checkLog} {
			list = append(list, Example{9, len(steps), func(w *world) {
				w.restartAfter(steps, check)
			}})
		}
	}
	return append(list, Example{9, 2, leaderRestarts})
}

// restartAfter restarts a server after some events, and then checks it.
func (w *world) restartAfter(events []restartStep, check restartStep) {
	c := &restartCase{server: w.start(1, 5)}
	for _, step := range append(slices.Clone(events), (*restartCase).crash, check) {
		c.pause()
		step(c)
	}
}

func (c *restartCase) vote()           { c.voteIn(c.Term() + 1) }
func (c *restartCase) voteInSameTerm() { c.voteIn(c.Term()) }

func (c *restartCase) voteIn(term int) {
	skipIf(!c.receiveVoteRequest(2, term, c.log).VoteGranted)
	c.votedFor, c.votedIn = 2, term
	c.show()
	c.world.given[len(c.world.given)-1].Note = "It grants the vote."
}

// refuse lets the server learn a new term from a candidate whose log is too short.
func (c *restartCase) refuse() {
	term := c.Term() + 1
	skipIf(c.receiveVoteRequest(4, term, nil).VoteGranted || c.Term() != term)
	c.show()
	c.world.given[len(c.world.given)-1].Note = "It refuses."
}

func (c *restartCase) timeout() {
	c.campaignAndShow()
	c.votedFor, c.votedIn = c.id, c.Term()
}

// store appends an entry in the server's current term.
func (c *restartCase) store() { c.storeAfter(len(c.log), max(c.Term(), 1)) }

// replace replaces the uncommitted entries with one from a new term.
func (c *restartCase) replace() { c.storeAfter(c.committed, c.Term()+1) }

func (c *restartCase) commit() {
	c.committed = len(c.log) + 1
	c.storeAfter(len(c.log), c.Term()+1)
}

func (c *restartCase) storeAfter(previous, term int) {
	c.log = slices.Concat(c.log[:previous], log{term})
	skipIf(!c.receiveAppend(term, c.log, previous, c.committed).Success)
	c.show()
}

// storeLog replicates a whole log to a server that has none.
func (c *restartCase) storeLog(l log) {
	c.log = l
	c.seedLog(l)
	c.world.addRows(l.row("Its log was"))
}

func (c *restartCase) crash() {
	term := c.Term()
	c.server = c.restart()
	c.show()
	if c.Term() < term {
		c.world.require(persists, "Your server forgot its term in a restart",
			fields("currentTerm", term), fields("currentTerm", c.Term()))
	}
}

func (c *restartCase) checkVote() {
	if c.votedIn > 0 && c.receiveVoteRequest(3, c.votedIn, c.log).VoteGranted {
		c.show()
		c.world.failVote(persists, "Your server forgot its vote in a restart", false,
			voteNote(c.votedFor, c.votedIn))
	}
}

const lostEntries = "Your server lost entries in a restart"

func (c *restartCase) checkLog() {
	w, entries := c.world, c.readLog()
	if actual := comparedRow(0, c.log.entries(), entries); len(entries) < len(c.log) ||
		firstWrong(actual) >= 0 {
		w.fail(persists, lostEntries, c.log.row(""), withLabel("Your log is", actual))
	}
	skipIf(w.thorough) // it has become leader in readLog
	skipIf(!c.receiveAppend(c.Term()+1, c.log, len(c.log), len(c.log)).Success)
	c.show()
	term := c.Term()
	c.wait(maxWait, func() bool {
		return len(c.applied) >= len(c.log) || c.Term() > term+len(c.log)
	})
	if len(c.applied) < len(c.log) {
		w.fail(appliesAgain, "Your server did not apply its entries again after a restart",
			c.log.row(""), withLabel("Your server applies", entryRow(0, c.appliedEntries())))
	}
	c.checkApplied(c.log)
}

// leaderRestarts checks that a leader has saved an entry for which it counted its own copy.
func leaderRestarts(w *world) {
	c, peer := &restartCase{server: w.start(1, 3)}, w.start(2, 3)
	c.elect()
	w.addRows(withLabel("It was", c.state()))
	index := c.command(firstCommand)
	c.show()
	for i := 0; c.lastApplied() < index; i++ {
		skipIf(i == maxExchanges)
		c.deliver(c.exchange(peer))
	}
	w.addRows(row{Label: "Then", Note: "It commits the entry."})
	c.crash()
	if c.Role() == leader {
		c.command(firstCommand + 1) // it is safe to go on leading, if the server is able to
		return
	}
	if length := len(c.readLog()); length < index {
		w.require(persists, lostEntries, fields("lastLogIndex", index),
			fields("lastLogIndex", length))
	}
}
