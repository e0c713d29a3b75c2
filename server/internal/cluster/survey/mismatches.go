package survey

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
)

// refusal is a pair of servers that refuse each other.
type refusal struct {
	a, b    raft.NodeID
	text    string
	problem string // the Server.Problem of whichever of the two is excluded
}

// readMismatches collects what the servers report about peers whose records differ from their own,
// or whose release is too old. If the server with the newest report and a member refuse each other,
// that member does not count towards a quorum.
func (s *Survey) readMismatches(c *collector, newest *report) {
	s.Reporter, s.Record = newest.ID, newest.Record
	for i := range c.reports {
		if from := &c.reports[i]; from.Err == nil {
			s.readRecordMismatches(c, from)
			s.readOutdatedPeers(from)
		}
	}

	for i := range s.Servers {
		r := &s.Servers[i]
		for _, f := range s.refusals {
			if (f.a == newest.ID && f.b == r.ID) || (f.b == newest.ID && f.a == r.ID) {
				r.excluded, r.Problem = true, f.problem
			}
		}
	}
}

func (s *Survey) readRecordMismatches(c *collector, from *report) {
	for _, m := range from.Mismatches {
		if slices.Contains(s.Mismatches, m.Text) {
			continue
		}
		s.Mismatches = append(s.Mismatches, m.Text)
		if m.Refused && (c.heard(m.Peer) || slices.Contains(s.ids, m.Peer)) {
			s.refusals = append(s.refusals, refusal{from.ID, m.Peer, m.Text,
				"it has a different state machine or different initial voters"})
		}
	}
}

// readOutdatedPeers collects the members that a server refuses because of their release. Such a
// member responds to status requests, and its own status does not show the refusal.
func (s *Survey) readOutdatedPeers(from *report) {
	for _, m := range from.Members {
		if m.Unreachable != errcode.PeerOutdated {
			continue
		}

		text := fmt.Sprintf("%v %s", m.ID, errcode.OutdatedRelease)
		s.refusals = append(s.refusals, refusal{from.ID, m.ID, text,
			"its release is incompatible with that of " + s.Reporter.String()})
		if !slices.Contains(s.Mismatches, text) {
			s.Mismatches = append(s.Mismatches, text)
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
