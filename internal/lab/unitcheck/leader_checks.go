package unitcheck

// This file checks what a leader sends and commits.

import (
	"fmt"
	"slices"
)

// replicaCount returns the number of servers that are known to have an entry, including the leader.
func (l *leading) replicaCount(index int) int {
	n := 1
	for _, confirmed := range l.confirmed {
		if confirmed >= index {
			n++
		}
	}
	return n
}

// maxCommitIndex returns the highest index that is safe to commit. An entry of an earlier term is
// also safe if every server has it, or if no term lies between its term and the leader's. Before
// level 10, any entry on a majority may be committed.
func (l *leading) maxCommitIndex() int {
	for index := len(l.log); index > 0; index-- {
		n := l.replicaCount(index)
		majoritySuffices := l.level < 10 || l.log[index-1].Term >= l.term-1
		if n == l.size || (n > l.size/2 && majoritySuffices) {
			return index
		}
	}
	return 0
}

// minCommitIndex returns the index of the last command of the leader's term that a majority has.
func (l *leading) minCommitIndex() int {
	for index := len(l.log); index > len(l.own); index-- {
		if l.replicaCount(index) > l.size/2 && l.log[index-1].Command != 0 {
			return index
		}
	}
	return 0
}

// check checks the leader's latest call.
func (l *leading) check() {
	skipIf(l.Role() != leader || l.Term() != l.term)
	if limit, index := l.maxCommitIndex(), l.lastApplied(); index > limit {
		broken, title := majority, "Your leader committed an entry that no majority has"
		reason := l.replicasNote(index)
		if l.replicaCount(index) > l.size/2 {
			broken = ownTerm
			title = "Your leader committed an entry of an earlier term by counting copies"
			reason = fmt.Sprintf("Entry %d is not from term %d, so a later leader can still "+
				"replace it.", index, l.term)
		}
		l.failCommit(broken, title, l.last, limit, reason)
	}
	for _, r := range l.appends {
		if !r.checked {
			r.checked = true
			l.checkRequest(r)
		}
	}
}

func (l *leading) replicasNote(index int) string {
	return fmt.Sprintf("Entry %d is on %d of %d servers, including the leader.", index,
		l.replicaCount(index), l.size)
}

func (l *leading) failCommit(broken rule, title string, c *call, required int, reason string) {
	committed := func(index int) row {
		r := entryRow(0, l.log)
		for i := range r.Entries {
			r.Entries[i].Committed, r.Entries[i].Wrong = i < index, (i < index) != (i < required)
		}
		r.Fields = fields("commitIndex", index).Fields
		return r
	}
	l.world.show(c)
	l.world.require(broken, title, withNote(committed(required), reason),
		committed(l.lastApplied()))
}

// checkProgress checks that the leader commits what it must, and announces it. It may wait for its
// next heartbeats to do so.
func (l *leading) checkProgress() {
	const heartbeats = 3
	required := l.minCommitIndex()
	if l.world.large {
		l.exchangeWhileCommitting(required)
	}

	for idle := 0; l.lastApplied() < required; idle++ {
		if idle == heartbeats+min(required, maxNoOps) { // it may apply only one entry at a time
			if l.level == 5 {
				return // committing is the subject of level 7
			}
			l.failCommit(commits, "Your leader did not commit an entry that a majority has",
				l.lastReply, required, l.replicasNote(required))
		}

		before := l.lastApplied()
		l.appends = nil
		l.nextAppend(2)
		if l.lastApplied() > before {
			idle = -1
		}
	}

	if l.level != 5 {
		return
	}
	for i := 0; ; i++ {
		l.appends = nil
		r := l.nextAppend(2)
		if l.announced[2] >= min(required, l.confirmed[2]) {
			return
		} else if i == heartbeats {
			l.failField(replicates, "Your leader does not announce what is committed", r,
				"leaderCommit",
				withNote(fields("leaderCommit", required), l.replicasNote(required)))
		}
	}
}

// exchangeWhileCommitting lets a peer that has the whole log reply to further heartbeats, until the
// leader has applied the required index or stops making progress. A leader may commit only a
// limited number of entries for each reply.
func (l *leading) exchangeWhileCommitting(required int) {
	peer := slices.Index(l.progress, l.commands) + 2
	for i, before := 0, -1; peer >= 2 && before < l.lastApplied(); i++ {
		before = l.lastApplied()
		if before >= required {
			return
		}
		skipIf(i == maxExchanges)
		l.confirm(l.exchange(l.peer(peer)))
	}
}

func (l *leading) termAt(index int) int {
	if index < 1 || index > len(l.log) {
		return 0
	}
	return l.log[index-1].Term
}

// hasEntriesAfter reports whether the leader's log has the entries directly after an index.
func (l *leading) hasEntriesAfter(index int, entries []entry) bool {
	return index >= 0 && index <= len(l.log) &&
		commonPrefixLen(l.log[index:], entries) == len(entries)
}

// expectedPrevious returns the prevLogIndex of Figure 2 for a peer that has refused nothing. Others
// are allowed. It only helps to find the wrong field of an inconsistent request.
func (l *leading) expectedPrevious(peer int) int {
	if index, ok := l.confirmed[peer]; ok {
		return index
	}
	return len(l.own)
}

// learnNoOps adds the no-ops that a request reveals to the leader's known log.
func (l *leading) learnNoOps(m *message) {
	noOp := entry{Term: l.term}
	if len(l.log) == len(l.own) && m.PrevLogIndex == len(l.log)+1 && m.PrevLogTerm == l.term {
		l.log = append(l.log, noOp)
	}
	for i, e := range m.Entries {
		if e == noOp && m.PrevLogIndex+i == len(l.log) {
			l.log = append(l.log, noOp)
		}
	}
}

func (l *leading) checkRequest(r *request) {
	m := r.message()
	l.learnNoOps(m)
	l.announced[r.To] = max(l.announced[r.To], m.LeaderCommit)

	previous, expected := m.PrevLogIndex, l.expectedPrevious(r.To)
	termFits := previous == 0 || m.PrevLogTerm == l.termAt(previous)
	entriesFit := l.hasEntriesAfter(previous, m.Entries)
	switch {
	case m.Term != l.term:
		l.failField(terms, "Your request does not have the leader's term", r, "term",
			fields("term", l.term))
	case previous > len(l.log):
		l.failField(describesLog, "Your request names an entry that the leader does not have", r,
			"prevLogIndex", fields("prevLogIndex", expected))
	case termFits && entriesFit:
	case l.hasEntriesAfter(expected, m.Entries) && max(m.PrevLogTerm, 0) == l.termAt(expected):
		l.failField(describesLog, misplaced, r, "prevLogIndex", fields("prevLogIndex", expected))
	case !termFits:
		l.failPreviousTerm(r)
	case slices.ContainsFunc(m.Entries, func(e entry) bool { return !slices.Contains(l.log, e) }):
		l.failEntries(describesLog, "An entry in your request differs from the leader's log", r)
	default:
		l.failEntries(describesLog, misplaced, r)
	}

	if limit := l.maxCommitIndex(); m.LeaderCommit > limit {
		l.failField(majority, "Your leader announces an entry as committed too early", r,
			"leaderCommit", fields("leaderCommit", limit))
	}
}

const misplaced = "The entries in your request do not follow the entry that it names"

func (l *leading) failPreviousTerm(r *request) {
	index := r.message().PrevLogIndex
	l.failField(describesLog, "Your request has the wrong term for the entry that it names", r,
		"prevLogTerm", fields("prevLogIndex", index, "prevLogTerm", l.termAt(index)))
}

func (l *leading) failEntries(broken rule, title string, r *request) {
	index := r.message().PrevLogIndex
	required := fields("prevLogIndex", index)
	required.Entries = entryRow(index, l.log[index:]).Entries
	l.failField(broken, title, r, "entries", required)
}

// failToReplicate fails with an exchange that the leader repeats without making progress.
func (l *leading) failToReplicate(x exchange) {
	const title = "Your leader's entries never reach a follower"
	r, w := x.request, l.world
	if m := r.message(); x.confirmed >= 0 {
		l.failEntries(replicates, title, r)
	} else if m.PrevLogIndex == 0 && m.PrevLogTerm != w.style.noPreviousTerm {
		l.failPreviousTerm(r)
	}
	w.show(r.call)
	w.shown = append(w.shown, x.handled)
	w.fail(replicates, title, note("After a refusal, it tries again from an earlier entry."),
		withNote(sentRow(r), nameOf(r.To)+" refuses this request again and again."))
}

func sentRow(r *request) row {
	return withLabel("Your request to "+nameOf(r.To), r.message().appendRow())
}

// failField fails because of one field of a request. The right prevLogTerm and entries depend on
// prevLogIndex, so their lines are marked only if that field has the usual value.
func (l *leading) failField(broken rule, title string, r *request, name string, required row) {
	m, actual := r.message(), markDifferences(required, sentRow(r))
	if name == "entries" {
		actual.Entries = comparedRow(m.PrevLogIndex, l.log[m.PrevLogIndex:], m.Entries).Entries
	}
	if !slices.Contains([]string{"prevLogTerm", "entries"}, name) ||
		m.PrevLogIndex == l.expectedPrevious(r.To) {
		r.call.wrongLine = r.FieldLines[name]
	}
	required.Message = true
	l.world.show(r.call)
	l.world.fail(broken, title, required, actual)
}
