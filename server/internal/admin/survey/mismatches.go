package survey

import (
	"errors"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// refusal is a pair of servers that refuse each other.
type refusal struct {
	a, b raft.NodeID
	text string
}

// readMismatches collects what the servers report about peers whose records differ from their own.
// If the server with the newest report refuses a member, that member does not count towards a
// quorum.
func (s *Survey) readMismatches(c *collector, newest *report) {
	s.Reporter, s.Record = newest.ID, newest.Record
	for i := range c.reports {
		from := &c.reports[i]
		for _, m := range from.Mismatches {
			if from.Err != nil || slices.Contains(s.Mismatches, m.Text) {
				continue
			}
			s.Mismatches = append(s.Mismatches, m.Text)
			if m.Refused && (c.heard(m.Peer) || slices.Contains(s.ids, m.Peer)) {
				s.refusals = append(s.refusals, refusal{from.ID, m.Peer, m.Text})
			}
		}
	}
	for i := range s.Servers {
		r := &s.Servers[i]
		if slices.ContainsFunc(s.refusals, func(f refusal) bool {
			return (f.a == newest.ID && f.b == r.ID) || (f.b == newest.ID && f.a == r.ID)
		}) {
			r.excluded, r.Problem = true, "it has a different state machine or different initial "+
				"voters"
		}
	}
}

// RefusalOf returns an error if the given server, or any server if id is 0, and another one refuse
// each other. It covers the members and the servers that were asked. A refusal needs an operator,
// because the refused server may be serving clients with other data.
func (s *Survey) RefusalOf(id raft.NodeID) error {
	for _, f := range s.refusals {
		if id == 0 || f.a == id || f.b == id {
			return errors.New(f.text)
		}
	}
	return nil
}
