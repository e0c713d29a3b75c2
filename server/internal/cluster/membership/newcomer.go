package membership

// This file checks a server before it is added.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// probeGrace is how long checkNewcomer waits for a response. The new server need not run yet.
const probeGrace = time.Second

// checkNewcomer returns an error if the server that runs at an address cannot be added as id. It
// asks the address itself, because one server can have many names. The address of a member that is
// down may be reused, for example by its replacement.
func (m *Changer) checkNewcomer(ctx context.Context, s *survey.Survey, id raft.NodeID,
	address string) error {
	if v := m.probe(ctx, s, address); v.HasStatus() {
		err := compareNewcomer(s, id, address, &v.Metadata)
		if (v.Cluster == s.Cluster && v.ID == id) || m.inNetwork(ctx, s) {
			return err
		}
	}
	for _, r := range s.Servers {
		running := r.Role != "" || r.Connected || r.NotVisible != ""
		if running && r.ID != id && strings.EqualFold(r.Address, address) {
			return occupied(id, address, r.ID.String())
		}
	}
	return nil
}

// compareNewcomer compares the status of the server at an address with the cluster. It returns an
// error that names the difference if that server cannot be added as id.
func compareNewcomer(s *survey.Survey, id raft.NodeID, address string,
	newcomer *wire.Metadata) error {
	switch {
	case newcomer.Cluster != s.Cluster:
		return occupied(id, address, "a server of another cluster ("+newcomer.Cluster+")")
	case newcomer.ID != id:
		return occupied(id, address, newcomer.ID.String())
	}
	ours := mismatch.Server{ID: s.Reporter, Record: recordOf(s.Record, s.Machine)}
	theirs := mismatch.Server{ID: id, Record: recordOf(newcomer.Record, newcomer.Machine)}
	ours.HasData = true
	if m := mismatch.Compare(ours, theirs); m != nil && m.Refused {
		return fmt.Errorf("nothing was changed: %s", m.Text)
	}
	// The initial voters may be unknown, but a server that is not a member never leads.
	if newcomer.Leader != nil && *newcomer.Leader == id {
		return fmt.Errorf("nothing was changed: %v leads a cluster of its own with the same UUID "+
			"and the voters %s, while this cluster has %s. If its data is not needed, %s", id,
			humanize.List(newcomer.Configuration.Voters), humanize.List(s.Members.Voters),
			mismatch.RejoinAdvice(id.String()))
	}
	return nil
}

// recordOf returns the record in a status. 'raftarium run' reports only the machine.
func recordOf(reported *wire.Record, machine string) wire.Record {
	if reported == nil {
		return wire.Record{Machine: machine}
	}
	return *reported
}

// occupied returns the error for an address at which another server than id runs.
func occupied(id raft.NodeID, address, occupant string) error {
	return fmt.Errorf("%s is already the address of %s, which is running; nothing was changed; "+
		"give %v an address of its own, or stop that server first", address, occupant, id)
}

// inNetwork reports whether some member responds at its own address. Otherwise the caller runs
// behind a tunnel, where an address may lead to a different machine than it does for the members.
func (m *Changer) inNetwork(ctx context.Context, s *survey.Survey) bool {
	return slices.ContainsFunc(s.Servers, func(r survey.Server) bool {
		if r.Address == "" {
			return false
		}
		v := m.probe(ctx, s, r.Address)
		return v.Cluster == s.Cluster && v.ID == r.ID
	})
}

// probe requests the status at an address that may not belong to a member.
func (m *Changer) probe(ctx context.Context, s *survey.Survey, address string) endpoint.View {
	ctx, cancel := context.WithTimeout(ctx, m.Cluster.Round(probeGrace).Grace)
	defer cancel()
	return s.Pool.Peek(ctx, address)
}
