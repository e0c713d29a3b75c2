package founders

// This file decides which messages the core receives.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
)

// Verdict says what to do with a message.
type Verdict uint8

// The verdicts.
const (
	Deliver Verdict = iota
	Drop
	Deferred // the Gate keeps the message, and Saved returns it
)

// Admit passes a peer's message, and decides whether the core may receive it.
func (g *Gate) Admit(m *raft.Message) Verdict {
	if g.view.Refuses(m.From) || (g.first != nil && g.first.Refuses(m.From)) { // rules 15 and 16
		return Drop
	}
	if g.isIntruder(m) { // rule 17
		return Drop
	}
	if g.hidesVoters(m) { // rule 21
		return Drop
	}

	g.compareLogs(m)
	if g.knowsBetterLog(m) { // rule 18
		return Drop
	}
	if !fromLeader(m) {
		return Deliver
	}

	// A leader's first messages can overtake its announcement that it has data.
	if r := g.recordOf(m.From); r != nil && mismatch.VotersDiffer(&g.view.Record, r) &&
		(g.hasData() || !r.HasData) {
		return Drop
	}

	g.heardAt = g.now
	if g.hasData() {
		return Deliver
	}
	if !g.settings.FromCatalog {
		g.adoptVotersOf(m.From) // rule 7
	}
	if !g.mayStore(m) { // rule 8
		return g.disk.postpone(m)
	}
	return Deliver
}

func fromLeader(m *raft.Message) bool {
	switch m.Body.(type) {
	case *raft.AppendEntries, *raft.InstallSnapshot:
		return true
	}
	return false
}

// isIntruder reports whether a message could let a server of a second cluster depose a working
// leader. If the initial voters cannot be compared, such a server looks like a member that was
// added while this server was down. If the sender really is the new leader, this server stops
// hearing from the old one, and admits the sender after a delay.
func (g *Gate) isIntruder(m *raft.Message) bool {
	st := &g.status
	if m.From == st.Leader || g.config.Member(m.From) {
		return false
	}

	mayDeposeLeader := fromLeader(m) || m.Term > st.Term
	isEstablished := g.hasData() && !g.waiting()
	if !mayDeposeLeader || !isEstablished || st.Doubtful || !g.settings.Raft.CheckQuorum {
		return false
	}

	if r := g.recordOf(m.From); r != nil && r.Voters != nil &&
		slices.Equal(r.Voters, g.file.Voters) {
		return false
	}

	delay := g.settings.Raft.Caution + 2*g.settings.Raft.ElectionMax
	if st.Role == raft.Leader || g.now-g.heardAt < delay {
		return true
	}
	return st.Quiescent && g.first != nil && !slices.Contains(g.first.Record.Members, m.From)
}

// hidesVoters reports whether a server asks for a vote to found a group that is not in the catalog,
// before it has announced its record of that group. Its followers could not learn which initial
// voters it uses.
func (g *Gate) hidesVoters(m *raft.Message) bool {
	vote, ok := m.Body.(*raft.RequestVote)
	return ok && vote.LastIndex == 0 && g.settings.Additional && !g.settings.FromCatalog &&
		g.recordOf(m.From) == nil
}

func (g *Gate) adoptVotersOf(leader raft.NodeID) {
	var voters []raft.NodeID
	if r := g.recordOf(leader); r != nil {
		voters = r.Voters
	}
	if g.file.Unconfirmed || !slices.Equal(g.file.Voters, voters) {
		g.file.Voters, g.file.Unconfirmed = voters, false
		g.decide()
	}
}

// mayStore reports whether an empty server may store what a leader sends. After a crash, it must
// find the right initial voters, and know that it may have only a part of the log. A log of one
// entry cannot be partial, so the first start of a cluster does not wait for the disk.
func (g *Gate) mayStore(m *raft.Message) bool {
	if g.settings.Dir == "" {
		return true
	}

	a, isAppend := m.Body.(*raft.AppendEntries)
	suffices := func(f *File) bool {
		if !slices.Equal(f.Voters, g.file.Voters) {
			return false
		}
		isFirstStart := isAppend && a.Last == 1 && g.config.Member(m.From)
		return len(f.Holders) > 0 || isFirstStart
	}

	d := &g.disk
	return suffices(&d.saved) && (d.saving == nil || suffices(d.saving))
}
