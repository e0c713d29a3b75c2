package opsearch

// This file tracks what each group has committed, and decides whether a second history is a failure
// or lies outside the failure model.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
)

// The entries of "Failures that are not tolerated" in docs/failure-model.md.
const (
	allCopiesLost = "Every server that stored a write loses it"
	noContact     = "lose their data, and no current member contacts"
	halfLost      = "Half of the voters in an uncommitted or obsolete configuration lose data"
	secondCluster = "Empty servers with a wrong list of initial voters start a second cluster"
	wrongList     = "A member's directory records the wrong initial voters"
)

// history is what one group of the original cluster has committed.
type history struct {
	marks    []raft.Mark        // of each entry, from index 1
	founders []raft.NodeID      // the voters of the first leader
	config   raft.Configuration // as of the last entry
	leader   raft.NodeID        // committed the last entry
	configs  []raft.Packed      // the committed configurations, oldest first
	followed int                // the latest of those that the second group has followed
}

func (h *history) last() raft.Index { return raft.Index(len(h.marks)) }

func (h *history) has(m raft.Mark) bool { return m.Index <= h.last() && h.marks[m.Index-1] == m }

func (c *cluster) fail(property, format string, args ...any) {
	if !c.result.ended() {
		c.result.Property, c.result.Failure = property, fmt.Sprintf(format, args...)
	}
}

func (c *cluster) exclude(entry string) {
	if !c.result.ended() {
		c.result.Excluded = entry
	}
}

func (c *cluster) isMember(id raft.NodeID) bool { return slices.Contains(c.allMembers(), id) }

// wasMember reports whether the first group has ever committed a configuration with a server.
func (c *cluster) wasMember(id raft.NodeID) bool {
	return slices.ContainsFunc(c.histories[0].configs, func(p raft.Packed) bool {
		config, _ := p.Unpack()
		return config.Member(id)
	})
}

// agreesUpTo reports whether the replica has the committed entries up to an index.
func (r *replica) agreesUpTo(index raft.Index) bool {
	mark, held := r.host.Node().MarkAt(index)
	return index == 0 || index < r.status.Base.Index || (held && r.histories[r.group].has(mark))
}

// checkElection checks Leader Completeness. The new leader has already appended its first entry.
func (r *replica) checkElection() {
	r.logf("%v leads group %d in term %d with %v", r.server.id, r.group, r.status.Term, r.config)
	h := &r.histories[r.group]
	switch {
	case r.status.Last.Index <= h.last() || !r.agreesUpTo(h.last()):
		r.forked()
	case h.last() > 0 || r.server.stray:
	case r.group == 0 && h.founders != nil && !slices.Equal(h.founders, r.config.Voters):
		r.exclude(secondCluster) // the first leader has not committed yet
	default:
		h.founders = r.config.Voters
	}
}

// checkCommit adds the entries that a leader has committed to the history.
func (r *replica) checkCommit() {
	h, commit := &r.histories[r.group], r.status.Commit
	if h.last() > 0 && r.contradictsHistory(h, commit) {
		r.forked()
	}
	if r.server.stray || r.result.ended() || commit <= h.last() {
		return
	}

	if h.last() == 0 {
		h.founders = r.config.Voters
		if r.group == 0 {
			r.founders = h.founders
		}
	}

	for h.last() < commit {
		mark, _ := r.host.Node().MarkAt(h.last() + 1)
		h.marks = append(h.marks, mark)
	}
	h.config, _ = r.host.Node().ConfigAt(commit).Unpack()
	h.leader = r.server.id
	if n := len(h.configs); n == 0 || h.configs[n-1] != h.config.Pack() {
		h.configs = append(h.configs, h.config.Pack())
	}
}

// contradictsHistory reports whether the leader r conflicts with h, which must not be empty. That
// is the case if r disagrees with h at the index min(commit, h.last()); see agreesUpTo. It is also
// the case if the last entry of h has r's current term, but another server committed that entry,
// because that term then has two leaders.
func (r *replica) contradictsHistory(h *history, commit raft.Index) bool {
	if !r.agreesUpTo(min(commit, h.last())) {
		return true
	}
	return h.marks[h.last()-1].Term == r.status.Term && h.leader != r.server.id
}

// hasWrongList reports whether the replica has data, but still takes its voters from a
// wrong list in its settings. That happens if the cluster's initial voters are unknown.
func (r *replica) hasWrongList() bool {
	h, st := &r.histories[r.group], &r.status
	hasOriginalData := !r.server.stray && st.Last.Index > 0
	if !r.upgraded || !hasOriginalData || h.founders == nil {
		return false
	}

	isBehind := st.Last.Index < h.last()
	if isBehind && r.gate.view.Holders == nil {
		return false
	}

	hasConfigInLog := st.ConfigIndex > st.Snapshot.Index
	return !hasConfigInLog && !slices.Equal(r.config.Voters, h.founders) &&
		!slices.Equal(r.config.Voters, h.config.Voters)
}

// forked handles a leader that lacks committed entries. The run continues only if that leader has
// founded a second cluster without any member of the first.
func (r *replica) forked() {
	if r.server.stray {
		return
	}
	entry := r.forkCause()
	switch {
	case entry == "":
		r.fail("safe", "%v leads group %d without its committed entries", r.server.id, r.group)
	case r.isMember(r.server.id) || r.server.dirs[0].lastIndex() > 0:
		r.exclude(entry)
	default:
		r.logf("%v has founded a second cluster", r.server.id)
		r.server.stray = true
	}
}

// forkCause returns the entry of the failure model that allows this replica to lead without the
// committed entries, or "" if there is none.
func (r *replica) forkCause() string {
	h := &r.histories[r.group]
	hasData := func(id raft.NodeID) bool {
		return r.cluster.server(id).dirs[r.group].lastIndex() > 0
	}

	contacted, knewBetter := false, false
	for _, id := range r.members {
		d := &r.cluster.server(id).dirs[r.group]
		if d.image.Term == r.status.Term && d.image.Vote == r.server.id {
			contacted = contacted || (slices.ContainsFunc(d.contacts, h.config.Member) &&
				slices.ContainsFunc(d.listed, hasData))
			if first := &r.cluster.server(id).dirs[0]; r.group > 0 && first.lastIndex() == 0 {
				contacted = contacted || slices.ContainsFunc(first.contacts, h.config.Member)
			}
			knewBetter = knewBetter || (d.shown.Index >= r.status.Last.Index &&
				r.cluster.server(d.shownBy).dirs[r.group].holds(d.shown))
		}
	}

	switch refounded := r.group > 0 && r.status.Last.Index == 1 && !r.server.stray &&
		r.server.replicas[0].status.Commit > 0 && slices.ContainsFunc(h.founders, r.wasMember); {
	case refounded && !slices.Equal(r.config.Voters, h.founders):
		return ""
	case r.lostHalf && r.status.Last.Index > 1:
		return halfLost
	case r.status.Last.Index > 1 && !r.status.Doubtful && !knewBetter &&
		r.hasLostHalf(r.group, r.config): // the leader has missed a later configuration
		return halfLost
	case contacted || r.status.Last.Index > 1:
		return ""
	case slices.Equal(r.config.Voters, h.founders):
		return noContact
	}
	return secondCluster
}

// uncommittedConfigs returns the configurations that are in some log, but not in the history.
func (c *cluster) uncommittedConfigs(group int) (all []raft.Configuration) {
	h := &c.histories[group]
	for _, s := range c.servers {
		for _, e := range s.dirs[group].image.Entries {
			if e.Kind == raft.EntryConfig && !s.stray &&
				(e.Index > h.last() || h.marks[e.Index-1].Term != e.Term) {
				config, _ := raft.Packed(e.Data).Unpack()
				all = append(all, config)
			}
		}
	}
	return all
}

// checkLosses records whether half of the voters of an uncommitted configuration have lost data.
func (c *cluster) checkLosses() {
	for group := range c.histories {
		for _, config := range c.uncommittedConfigs(group) {
			c.lostHalf = c.lostHalf || c.hasLostHalf(group, config)
		}
	}
}

func (c *cluster) hasLostHalf(group int, config raft.Configuration) bool {
	lost := 0
	for _, id := range config.Voters {
		if d := &c.server(id).dirs[group]; d.wiped && (d.image.Term == 0 || d.image.Forgot) {
			lost++
		}
	}
	return 2*lost >= len(config.Voters)
}

// noteContact records that a server with data has contacted the replica, once the replica has had
// the time to persist that.
func (r *replica) noteContact(id raft.NodeID) {
	if d := r.dir; !slices.Contains(d.contacts, id) && !r.cluster.server(id).stray {
		if peer := r.cluster.server(id).replicas[r.group]; peer != nil {
			d.listed = union(d.listed, peer.members, []raft.NodeID{id})
		}
		r.later(persistTime, func() { d.contacts = append(d.contacts, id) })
	}
}

// noteCandidate records the committed log that a candidate has shown to the replica.
func (r *replica) noteCandidate(id raft.NodeID, vote *raft.RequestVote) {
	d, h := r.dir, &r.histories[r.group]
	i := vote.LastIndex
	if i > d.shown.Index && i <= h.last() && h.marks[i-1].Term == vote.LastTerm {
		end := h.marks[i-1]
		r.later(persistTime, func() { d.shown, d.shownBy = end, id })
	}
}

// checkSender checks an admitted message, which may come from the leader of the other cluster.
func (r *replica) checkSender(m *raft.Message) {
	sender := r.cluster.server(m.From)
	if !fromLeader(m) || sender.stray == r.server.stray || sender.replicas[r.group] == nil {
		return
	}
	ours, theirs := r.gate.record(), sender.replicas[r.group].gate.record()
	leader := r.leader(r.group)
	switch empty := r.status.Last.Index == 0; {
	case empty && r.server.dirs[0].lastIndex() == 0 && !r.isMember(r.server.id):
		r.server.stray = true
	case empty:
		r.exclude(secondCluster)
	case mismatch.VotersDiffer(ours, theirs):
		r.fail("no false refusal", "%v accepts %v of another cluster", r.server.id, m.From)
	case sender.stray && leader != nil && r.follows(leader) && !r.config.Member(m.From):
		r.fail("honest", "%v has a leader, but accepts the non-member %v", r.server.id, m.From)
	default:
		r.exclude(secondCluster)
	}
}

// checkSurvivors is called after a wipe. If no data is left at all, the operator is starting again,
// and the run continues with an empty history.
func (c *cluster) checkSurvivors() {
	hasData := func(s *server) bool {
		return s.dirs[0].lastIndex()+s.dirs[1].lastIndex() > 0 ||
			(s.running() && s.replicas[0].status.Last.Index > 0)
	}
	if !slices.ContainsFunc(c.servers, hasData) && (c.added == nil || !c.Start.Catalog) {
		c.histories = [groups]history{}
		for _, s := range c.servers {
			s.dirs[0].contacts, s.dirs[1].contacts, s.stray = nil, nil, false
		}
	}
	for group, h := range c.histories {
		if h.last() > 0 && !slices.ContainsFunc(h.config.Members(), func(id raft.NodeID) bool {
			return c.server(id).dirs[group].holds(h.marks[h.last()-1])
		}) {
			c.exclude(allCopiesLost)
		}
	}
}

func (d *directory) holds(m raft.Mark) bool {
	base := d.image.Base.Index
	return m.Index <= base ||
		(m.Index <= d.lastIndex() && d.image.Entries[m.Index-base-1].Term == m.Term)
}
