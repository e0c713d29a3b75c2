package inspect

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// requestVote lists the checks of Node.voteRequested.
func (h *handling) requestVote(r *raft.RequestVote) {
	n, refused := h.receiver, raft.NoteVoteRefused
	h.senderTerm(r.ForTerm, h.noted(refused, raft.WhyStaleTerm))
	h.extension(raft.NoteMessageIgnored)
	h.extension(refused, raft.WhyAlreadyVoted, raft.WhyLeaderKnown, raft.WhyLogBehindTerm,
		raft.WhyLogBehindIndex)

	const voteFree = "Can I still vote in this term?"
	later := compare("term", r.ForTerm, ">", "currentTerm", n.Term)
	switch voted := h.noted(refused, raft.WhyAlreadyVoted); {
	case h.noted(raft.NoteTermAdvanced) && !voted:
		if check := h.require(voteFree, later, false); check.Result == Passed {
			check.Remark = "A new term clears votedFor."
		}
	case later.holds && h.valuesKnown && !voted:
		h.skip(voteFree, later, "Skipped: I have not entered that term.")
	default:
		check := h.require(voteFree, condition{"votedFor " + serverOrNull(n.Vote),
			n.Vote == 0 || n.Vote == h.message.From}, voted)
		h.omitUnder(check, "votes-for-everyone", "votes-unconditionally")
	}
	h.extension(refused, raft.WhyLogBehindTerm, raft.WhyLogBehindIndex)

	last := n.Log.Last()
	upToDate := compare("lastLogTerm", r.LastTerm, ">", termAt(last.Index), last.Term)
	label := fmt.Sprintf("term %d %s term %d",
		r.LastTerm, relation(r.LastTerm, last.Term), last.Term)
	if r.LastTerm == last.Term {
		length := compare("lastLogIndex", r.LastIndex, "≥", "len(log)", last.Index)
		upToDate = compare("lastLogTerm", r.LastTerm, "=", termAt(last.Index), last.Term)
		upToDate = condition{upToDate.text + ", " + length.text, length.holds}
		label = fmt.Sprintf("entry %d %s entry %d", r.LastIndex, relation(r.LastIndex, last.Index),
			last.Index)
	} else if !upToDate.holds {
		upToDate = compare("lastLogTerm", r.LastTerm, "≥", termAt(last.Index), last.Term)
	}
	if !h.ended {
		h.mark(facts.Entry{Index: r.LastIndex, Term: r.LastTerm},
			facts.Entry{Index: last.Index, Term: last.Term}, label)
	}
	check := h.require("Is the candidate’s log at least as up to date as mine?", upToDate,
		h.noted(refused))
	h.omitUnder(check, "log-not-compared", "votes-unconditionally")
	if check.Result == Failed && upToDate.holds && n.Doubtful {
		check.Remark = "Extension: I have lost data, so I also compare with other servers’ logs."
	}
}

// requestVoteReply lists the checks of Node.voteAnswered.
func (h *handling) requestVoteReply(r *raft.RequestVoteReply) {
	n := h.receiver
	if r.Granted && h.message.Term > n.Term && h.valuesKnown && !h.noted(raft.NoteTermAdvanced) {
		h.admission()
		h.skip("Is my term still current?",
			compare("term", h.message.Term, "≤", "currentTerm", n.Term),
			"Skipped: a granted vote does not change my term.")
	} else {
		h.ownTerm()
	}
	h.extension(raft.NoteMessageIgnored, raft.WhyNoCampaign)

	role, term, name := raft.Candidate, n.Term, "currentTerm"
	if r.Pre {
		role, term, name = raft.PreCandidate, n.Term+1, "currentTerm+1"
	}
	running := compare("electionTerm", r.ForTerm, "=", name, term)
	if n.Role != role {
		running = condition{"state " + n.Role.String(), false}
	}
	check := h.require("Is that election still running?", running, h.noted(raft.NoteMessageIgnored))
	h.omitUnder(check, "any-vote-counts")
	granted := flag("voteGranted", r.Granted)
	h.require("Was the vote granted?", condition{granted.Name + " " + granted.Value, r.Granted},
		h.noted(raft.NoteVoteDenied))

	const majority = "Do I have a majority?"
	if !h.noted(raft.NoteVoteCounted) {
		h.skip(majority, condition{}, "Skipped: this vote was counted before.")
		return
	}
	votes := facts.Count(facts.ConfigFor(h.state, n), func(id raft.NodeID) bool {
		return id == h.message.From || facts.VotedFor(n, id)
	})
	won := cmp.Or(h.event(raft.NoteBecameLeader), h.event(raft.NoteBecameCandidate))
	h.decision = cmp.Or(h.decision, won)
	h.ask(majority, enough("votes", votes), won != nil)
}

// enough returns the condition that a tally is a majority, in both halves if it is joint.
func enough(name string, t facts.Tally) condition {
	c := compare(name, uint64(t.New.Yes), "≥", "majority", uint64(t.New.Needs()))
	if t.Joint() {
		old := compare(name+"(Cold)", uint64(t.Old.Yes), "≥", "majority", uint64(t.Old.Needs()))
		c = condition{c.text + ", " + old.text, c.holds && old.holds}
	}
	return c
}
