package main

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/wire"
)

// changeTimeout limits a membership change, which other faults may delay.
const changeTimeout = 45 * time.Second

// members repeatedly replaces a server with a new one, concurrently with the other faults.
type members struct {
	cluster *cluster
	report  *report
	rand    *rand.Rand
	ctx     context.Context
}

func (m *members) run() {
	for {
		harness.Sleep(m.ctx, time.Duration(4+m.rand.IntN(12))*time.Second)
		if m.ctx.Err() != nil {
			return
		}
		m.replace()
	}
}

// replace adds a new server as a learner, promotes it to voter, and removes an old server. Half
// of the new servers are started only after they have been learners for longer than a lock's TTL.
func (m *members) replace() {
	s, err := m.cluster.add()
	if err != nil {
		m.report.violation("the soak itself", err.Error())
		return
	}
	s.busy = true
	defer m.cluster.release(s)

	late := m.rand.IntN(2) == 0
	if !late && !m.start(s) {
		return
	}

	is := func(list func(*wire.Configuration) []raft.NodeID) func(*wire.Configuration) bool {
		return func(c *wire.Configuration) bool { return slices.Contains(list(c), s.ID) }
	}
	learns := is(func(c *wire.Configuration) []raft.NodeID { return c.Learners })
	votes := is(func(c *wire.Configuration) []raft.NodeID { return c.Voters })
	known := func(c *wire.Configuration) bool { return learns(c) || votes(c) }

	added := m.change("learn", s, wire.ChangeRequest{Learn: []raft.NodeID{s.ID},
		Addresses: map[raft.NodeID]string{s.ID: s.Address}}, known)
	if late {
		harness.Sleep(m.ctx, 3*lockTTL)
		if !m.start(s) {
			return
		}
	}

	if !added || !m.change("promote", s, wire.ChangeRequest{Vote: []raft.NodeID{s.ID}}, votes) {
		m.remove(s)
		return
	}

	old := m.cluster.claim(m.rand, m.rand.IntN(2) == 0, anyServer)
	if old == nil {
		old = m.cluster.claim(m.rand, false, anyServer)
	}
	if old == nil {
		old = s // all other servers are busy
	}
	m.remove(old)
}

// start starts a new server, and reports whether that succeeded.
func (m *members) start(s *server) bool {
	if err := m.cluster.start(s); err != nil {
		m.report.violation("the soak itself", err.Error())
		return false
	}
	m.cluster.observer.join(s)
	return true
}

// remove removes a server from the configuration and, if that succeeds, stops and deletes it.
func (m *members) remove(s *server) {
	if m.change("remove", s, wire.ChangeRequest{Remove: []raft.NodeID{s.ID}},
		func(c *wire.Configuration) bool {
			return !slices.Contains(slices.Concat(c.Voters, c.Outgoing, c.Learners), s.ID)
		}) {
		m.cluster.remove(s)
		return
	}
	m.cluster.release(s)
}

// change retries a membership change until the leader's configuration satisfies holds. It returns
// false on timeout.
func (m *members) change(kind string, s *server, c wire.ChangeRequest,
	holds func(*wire.Configuration) bool) bool {
	defer m.report.fault(kind, s.ID.String())()
	body, err := json.Marshal(c)
	if err != nil {
		panic(err) // wire types always marshal
	}
	ctx, cancel := context.WithTimeout(context.Background(), changeTimeout)
	defer cancel()
	for ctx.Err() == nil {
		leader := m.cluster.leader()
		for _, st := range m.cluster.statuses() {
			if st.ID == leader && holds(&st.Configuration) {
				return true
			}
		}
		for _, o := range m.cluster.all() {
			if o.ID == leader {
				_, err = rawRequest(ctx, "POST", o.Listen, "/v1/admin/change", body)
			}
		}
		harness.Sleep(ctx, 200*time.Millisecond)
	}
	m.report.note("%s %v: not done after %v; the last answer was: %v", kind, s.ID,
		changeTimeout, err)
	return false
}
