package serversearch

// This file samples the state of every replica, independently of what the servers report to users.

import (
	"context"
	"fmt"
	"hash/crc32"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

const sampleInterval = 25 * time.Millisecond

// monitor is safe for concurrent use.
type monitor struct {
	journal *journal

	mu        sync.Mutex
	groups    map[string]*groupState
	leaving   [maxID + 1]bool // the operator has asked to remove the server
	returning [maxID + 1]bool // the operator has taken that back, as a remedy
	// beyondModel is set by an ending that leaves the failure model on purpose.
	beyondModel bool
}

// groupState is what the monitor knows of one group.
type groupState struct {
	name     string
	replicas [maxID + 1]replica
	marks    map[raft.Index]raft.Mark // the committed log prefixes that were sampled
	// captures maps the CRC of each snapshot of a keptMachine to the index of the state in it.
	captures map[uint32]raft.Index

	// members is the latest committed configuration. It has no voters until the group commits.
	members      raft.Configuration
	membersIndex raft.Index
	membersSince time.Time
	departed     [maxID + 1]bool // the server was a member, and no longer is
}

// replica is one server's part of a group.
type replica struct {
	read   func() raft.Status // nil unless it is running
	status raft.Status        // the latest sample; zero after the disk was erased
	config raft.Configuration // status.Config
	lost   bool               // it has lost data, and has not caught up since
}

func newMonitor(j *journal) *monitor {
	m := &monitor{journal: j, groups: map[string]*groupState{}}
	for _, name := range groupNames {
		m.groups[name] = &groupState{name: name, marks: map[raft.Index]raft.Mark{},
			captures: map[uint32]raft.Index{}}
	}
	return m
}

func (m *monitor) run(ctx context.Context) {
	for timeutil.Sleep(ctx, sampleInterval) {
		m.update(func() {})
	}
}

// update samples all replicas, and then calls f with the mutex held.
func (m *monitor) update(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, name := range groupNames {
		g := m.groups[name]
		for id := range g.replicas {
			if r := &g.replicas[id]; r.read != nil {
				m.sample(g, r)
			}
		}
	}
	f()
}

func (m *monitor) attach(group string, read func() raft.Status) {
	m.update(func() { m.groups[group].replicas[read().ID].read = read })
}

func (m *monitor) detach(id raft.NodeID) {
	m.update(func() {
		for _, g := range m.groups {
			g.replicas[id].read = nil
		}
	})
}

func (m *monitor) expectRemoval(id raft.NodeID) { m.update(func() { m.leaving[id] = true }) }

func (m *monitor) isLeaving(id raft.NodeID) (leaving bool) {
	m.update(func() { leaving = m.leaving[id] })
	return leaving
}

// group returns a copy of a group's current state, without its maps.
func (m *monitor) group(name string) *groupState {
	var g groupState
	m.update(func() { g = *m.groups[name] })
	g.marks, g.captures = nil, nil
	return &g
}

func (m *monitor) sample(g *groupState, r *replica) {
	st := r.read()
	if st == r.status {
		return
	}

	if len(g.captures) > 0 && st.Snapshot != r.status.Snapshot {
		m.checkSnapshot(g, &st)
	}
	r.status = st
	r.config, _ = st.Config.Unpack() // the core has validated it
	if m.beyondModel {
		return
	}

	m.checkModel(g)
	if st.Commit == 0 {
		return
	}

	r.lost = r.lost && st.Doubtful
	if st.Commit == st.Last.Index {
		m.checkMark(g, &st)
	}

	// Until the first change, a follower may take its configuration from its own settings.
	if (st.ConfigIndex > g.membersIndex && st.ConfigIndex <= st.Commit) ||
		(!g.exists() && st.Role == raft.Leader) {
		m.commitMembers(g, r)
	}
}

func (m *monitor) recordCapture(index raft.Index, snapshot []byte) {
	crc := crc32.Checksum(snapshot, crc32.MakeTable(crc32.Castagnoli))
	m.update(func() { m.groups[wire.FirstGroup].captures[crc] = index })
}

// checkSnapshot checks that a stored snapshot has the state of its index.
func (m *monitor) checkSnapshot(g *groupState, st *raft.Status) {
	m.journal.count("snapshots", 1)
	if index := g.captures[st.Snapshot.CRC]; index != st.Snapshot.Index {
		m.journal.failf(safe, "the snapshot of %v at index %d has the state of index %d", st.ID,
			st.Snapshot.Index, index)
	}
}

// checkMark checks that all servers commit the same log.
func (m *monitor) checkMark(g *groupState, st *raft.Status) {
	if earlier, ok := g.marks[st.Commit]; ok && earlier != st.Last {
		m.journal.allow(causeTwoHistories)
		m.journal.failf(noStaleDecision, "the group %s has a second history: %v has committed "+
			"another log up to index %d, in term %d", g.name, st.ID, st.Commit, st.Term)
	}
	g.marks[st.Commit] = st.Last
}

// commitMembers records a newly committed configuration. A removal, demotion or return of a server
// that the operator has not asked for can only come from an outdated view.
func (m *monitor) commitMembers(g *groupState, r *replica) {
	before, after := g.members, r.config
	g.members, g.membersIndex = after, r.status.ConfigIndex
	if fmt.Sprint(before) == fmt.Sprint(after) {
		return
	}

	g.membersSince = time.Now()
	m.journal.logf("the group %s has committed %+v", g.name, after)

	for id := range raft.NodeID(maxID + 1) {
		removed := before.Member(id) && !after.Member(id)
		demoted := before.Voter(id) && !after.Voter(id)
		returned := g.departed[id] && after.Member(id)
		leftUnasked := (removed || demoted) && !m.leaving[id]
		returnedUnasked := returned && !m.returning[id]
		if leftUnasked || returnedUnasked {
			m.journal.failf(noStaleDecision, "the group %s went from %+v to %+v, which undoes a "+
				"change of %v", g.name, before, after, id)
		}
		g.departed[id] = g.departed[id] || removed
	}
}

// exists reports whether the group has ever committed an entry.
func (g *groupState) exists() bool { return len(g.members.Voters) > 0 }

// runners returns the servers that are running the group.
func (g *groupState) runners() (ids []raft.NodeID) {
	for id := range g.replicas {
		if g.replicas[id].read != nil {
			ids = append(ids, raft.NodeID(id))
		}
	}
	return ids
}

// leader returns the running leader with the highest term, or 0.
func (g *groupState) leader() (leader raft.NodeID, term raft.Term) {
	for _, id := range g.runners() {
		if st := &g.replicas[id].status; st.Role == raft.Leader && st.Term > term {
			leader, term = id, st.Term
		}
	}
	return leader, term
}
