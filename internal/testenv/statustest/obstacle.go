package statustest

// This file checks the statements about a waiting request: the reason for its refusal, and its
// position in the headline.

import (
	"errors"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// isLatestRefusal reports whether the statement describes the latest refusal of a request. Later
// refusals by servers that were not the leader do not count.
func isLatestRefusal(c claim, r request) bool {
	if strings.Contains(c.Long(), "the last attempt") {
		r = r[len(r)-1:]
	}
	for i, a := range slices.Backward(r) {
		switch {
		case a.answer == nil || a.answer.Outcome != raft.OutcomeRefused:
		case a.Node == c.Server && a.refusedWith(c.Text):
			// A change must not be said to be refused because of itself.
			return i == 0 || a.answer.Why != raft.WhyChanging || !r[:i].heldBy(c.s)
		case a.answer.Why != raft.WhyNotLeader && a.answer.Why != raft.WhyNoLeader:
			return false
		}
	}
	return false
}

// refusedWith reports whether a text is the reason for which an attempt was refused.
func (a *attempt) refusedWith(text string) bool {
	switch why := a.answer.Why; {
	case a.Op == "change" && why == raft.WhyCannotBe:
		return strings.Contains(text, "is empty")
	case a.Op == "transfer" && (why == raft.WhyNotVoter || why == raft.WhyUnreachable):
		return text == strings.Replace(why.String(), "it", "the chosen successor", 1)
	case a.Op == "transfer" && why == raft.WhyInstalling:
		return strings.Contains(text, "successor is installing")
	case a.Op == "transfer" && why == raft.WhyDiskFull:
		return strings.Contains(text, "successor is full")
	case a.Op == "change" && why == raft.WhyTooSlow:
		return text == strings.Replace(why.String(), "it", "a new voter", 1)
	}
	return a.answer.Why.String() == text
}

// confirmedBy reports whether the statement's server has recorded that a peer has an entry.
func (c claim) confirmedBy(peer *server, i raft.Index) bool {
	for _, progress := range c.s.core.FieldByName("peers").Seq2() {
		if raft.NodeID(progress.FieldByName("id").Uint()) == peer.ID {
			return raft.Index(progress.FieldByName("match").Uint()) >= i
		}
	}
	return false
}

// checkOrder checks that a waiting request is the title of the headline only while the cluster has
// a working leader, which was elected before the request was made.
func (r reason) checkOrder() error {
	title := r.statements[0]
	switch {
	case r.question != Headline || title.Kind != status.Waiting:
	case !r.some(r.workingLeader):
		return errors.New("a request comes first, although the cluster cannot commit")
	case r.leader().changed(func(before, after change) bool {
		return before.Role != raft.Leader && after.Role == raft.Leader
	}) > title.At && r.lawful():
		return errors.New("a request comes first, although the leader has changed")
	}
	return nil
}

// checkCutOff checks that no server which is down is described as cut off.
func (r reason) checkCutOff() error {
	isDown := func(id raft.NodeID) bool { return !r.server(id).alive }
	for _, f := range faultsIn(r.statements) {
		if f.peers != nil && slices.ContainsFunc(slices.Concat(f.servers, f.peers), isDown) {
			return errors.New("it describes a server that is down as cut off")
		}
	}
	return nil
}
