package judge

// This file checks the answers that a Maelstrom program sends to its clients. A wrong answer does
// not show its cause: the log, the commit index, or the code that answers clients may be wrong.

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// TrueSuccess is the rule that a server acknowledges only committed writes.
var TrueSuccess = safety("writesKept", "5.3", "",
	"A server tells a client that its write is done only after that write is committed.")

// UnknownCause is appended to the step in which a client gets a wrong answer.
const UnknownCause = " The cause is not known: the messages between the servers do not show it."

// Acknowledged checks a server that acknowledges the write of the named client. A compare-and-set
// is checked only if its new value has been seen in a log entry, because the program may store that
// value in a field that the lab does not recognise.
func (j *Judge) Acknowledged(id raft.NodeID, client string, value int64, cas bool) {
	j.done(id, value, 0)
	e, isSent := j.likeliestPlace(value)
	if !j.tracksValues() || (cas && !isSent) {
		return
	}
	if isSent && !j.isReplaced(e) && j.acceptCommit(j.servers[id], e) {
		return
	}
	if !j.IgnoresAnswers {
		j.reportFalseSuccess(id, client, value)
	}
}

// isReplaced reports whether a different entry has been committed at the index of e.
func (j *Judge) isReplaced(e dialect.Mark) bool {
	other, known := j.History.At(j.committed, e.Index)
	return known && other != e && !j.isCommitted(e)
}

// reportFalseSuccess reports a server that has acknowledged a write that is not committed.
func (j *Judge) reportFalseSuccess(id raft.NodeID, client string, value int64) {
	story := j.Leaderships(id)
	answers := j.at(id, "%v tells the client that %d is written.", id, value)
	e, isSent := j.likeliestPlace(value)
	switch {
	case !isSent:
		answers.Text += " But that write has not been sent to any follower."
	case j.isReplaced(e):
		other, _ := j.History.At(j.committed, e.Index)
		story = append(story, j.creation(e))
		answers.Text += textf(" But %s is committed in its place.", j.entry(other))
	default:
		story = append(story, j.creation(e))
		answers.Text += " But that entry is not committed."
	}
	answers.Text += UnknownCause
	title := textf("%v acknowledged a write that is not committed", id)
	f := j.violation(&TrueSuccess, id, title, append(story, wrong(answers))...)
	f.Client = client
}
