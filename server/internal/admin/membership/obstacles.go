package membership

// This file finds the servers that are in the way of a change.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/survey"
	"github.com/raftarium/raftarium/server/internal/transport/endpoint"
)

// probeGrace is how long checkAddress waits for a response. The new server need not run yet.
const probeGrace = time.Second

// checkAddress returns an error if a server other than id is running at an address. The address of
// a member that is down may be reused, for example by its replacement.
func (m *Changer) checkAddress(ctx context.Context, s *survey.Survey, id raft.NodeID,
	address string) error {
	occupant := m.occupant(ctx, s, id, address)
	if occupant == "" {
		return nil
	}
	return fmt.Errorf("adding %v: %s is already the address of %s, which is running; nothing was "+
		"changed; give %[1]v an address of its own, or stop that server first", id, address,
		occupant)
}

// occupant names the server other than id that runs at an address, or returns "". It asks the
// address itself, because one server can have many names.
func (m *Changer) occupant(ctx context.Context, s *survey.Survey, id raft.NodeID,
	address string) string {
	v := m.probe(ctx, address)
	switch {
	case v.HasStatus() && v.Cluster == s.Cluster && v.ID == id:
		return ""
	case !v.HasStatus() || !m.inNetwork(ctx, s):
	case v.Cluster != s.Cluster:
		return "a server of another cluster (" + v.Cluster + ")"
	default:
		return v.ID.String()
	}
	for _, r := range s.Servers {
		running := r.Role != "" || r.Connected || r.NotVisible != ""
		if running && r.ID != id && strings.EqualFold(r.Address, address) {
			return r.ID.String()
		}
	}
	return ""
}

// inNetwork reports whether some member responds at its own address. Otherwise this command runs
// behind a tunnel, where an address may lead to a different machine than it does for the members.
func (m *Changer) inNetwork(ctx context.Context, s *survey.Survey) bool {
	return slices.ContainsFunc(s.Servers, func(r survey.Server) bool {
		if r.Address == "" {
			return false
		}
		v := m.probe(ctx, r.Address)
		return v.Cluster == s.Cluster && v.ID == r.ID
	})
}

func (m *Changer) probe(ctx context.Context, address string) endpoint.View {
	p, _ := m.Cluster.Pool() // the caller's survey has checked the error
	round := m.Cluster.Round(probeGrace)
	round.Decisive = nil // the cluster has responded already
	return p.ProbeAll(ctx, []string{address}, round)[0]
}

// explainLostQuorum adds the unavailable voters to the error of a change that was refused because
// it would leave no quorum.
func (m *Changer) explainLostQuorum(refusal error) error {
	ctx, cancel := m.Cluster.DiagnosisContext()
	defer cancel()
	var down []string
	if s, err := survey.Inspect(ctx, m.Cluster); err == nil {
		voters := apply(s.Members, &m.changed).Voters
		for _, r := range s.Servers {
			if r.Problem != "" && slices.Contains(voters, r.ID) {
				down = append(down, fmt.Sprintf("%v at %s is unavailable (%s)", r.ID, r.Address,
					r.Problem))
			}
		}
	}
	if len(down) == 0 {
		return fmt.Errorf("%w; 'raftarium status' shows the servers", refusal)
	}
	return fmt.Errorf("%w; %s; first restart or remove each server that is down", refusal,
		strings.Join(down, ", "))
}
