package statustest

// This file reads the faults that an answer names, and repairs all others in a copy of the cluster.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// fault is a stopped server, a server's disk, or the links between two groups of servers.
type fault struct {
	servers, peers []raft.NodeID // peers is nil unless it is a fault of links
	disk           bool
	// inbound is set if the links from the peers to the servers are blocked, and outbound if the
	// reverse links are.
	inbound, outbound bool
	// mentioned is set if the answer names the fault for another purpose than to blame it.
	mentioned bool
}

type faults []fault

// faultsIn returns the faults that some statements list.
func faultsIn(statements []status.Statement) (named faults) {
	for _, s := range statements {
		switch servers := s.Servers.IDs(); s.Kind {
		case status.VotersDown, status.VotersGone, status.VotersPaused:
			for _, id := range servers {
				named = append(named, fault{servers: []raft.NodeID{id}})
			}
		case status.DiskFault:
			named = append(named, fault{servers: []raft.NodeID{s.Server}, disk: true})
		case status.CutOff, status.MessagesCut, status.RepliesCut:
			named = append(named, fault{servers: servers, peers: s.Peers.IDs(),
				inbound: s.Kind != status.RepliesCut, outbound: s.Kind != status.MessagesCut})
		}
	}
	// A sentence about the leader or a request may already have said that a server is stopped.
	for _, s := range statements {
		if (s.Kind == status.LeaderStopped || s.Kind == status.SentToStopped) &&
			!named.stops(s.Server) {
			named = append(named, fault{servers: []raft.NodeID{s.Server}, mentioned: true})
		}
	}
	return named
}

// allFaults returns the faults of the cluster.
func (m *moment) allFaults() (all faults) {
	for _, s := range m.servers[1:] {
		id := []raft.NodeID{s.ID}
		if !s.running || s.diskBlocks() {
			all = append(all, fault{servers: id, disk: s.running})
		}
		for _, peer := range m.servers[1:] {
			if !m.delivers(peer, s) {
				all = append(all, fault{servers: id, peers: []raft.NodeID{peer.ID}, inbound: true})
			}
		}
	}
	return all
}

func (all faults) onlyServers() bool {
	return !slices.ContainsFunc(all, func(f fault) bool { return f.peers != nil })
}

func (all faults) stops(id raft.NodeID) bool {
	return slices.ContainsFunc(all, func(f fault) bool {
		return f.peers == nil && !f.disk && f.servers[0] == id
	})
}

func (all faults) blocksDisk(id raft.NodeID) bool {
	return slices.ContainsFunc(all, func(f fault) bool { return f.disk && f.servers[0] == id })
}

func (all faults) cuts(from, to raft.NodeID) bool {
	return slices.ContainsFunc(all, func(f fault) bool {
		if f.inbound && slices.Contains(f.peers, from) && slices.Contains(f.servers, to) {
			return true
		}
		return f.outbound && slices.Contains(f.peers, to) && slices.Contains(f.servers, from)
	})
}

// keepsMajority reports whether a server would get replies from a majority with working disks, if
// the given faults were the only ones.
func (m *moment) keepsMajority(s *server, kept faults) bool {
	return !kept.stops(s.ID) && enough(m.count(s.config, func(v *server) bool {
		return !kept.stops(v.ID) && !kept.blocksDisk(v.ID) && !kept.cuts(s.ID, v.ID) &&
			!kept.cuts(v.ID, s.ID)
	}))
}

// withOnly returns the future in which the given faults are the only ones, and the settings are
// those with which the run began.
func (m *moment) withOnly(kept faults) *future {
	var commands []trace.Command
	for _, setting := range []trace.Setting{trace.SettingLoss, trace.SettingElections,
		trace.SettingElectionTimeout, trace.SettingRoundTrip} {
		if m.lastAction(0, trace.CommandSet) >= 0 {
			commands = append(commands, trace.Command{Kind: trace.CommandSet, Setting: setting,
				Settings: m.Cluster.Header().Settings})
		}
	}
	for _, s := range m.servers[1:] {
		if s.diskBlocks() && !kept.blocksDisk(s.ID) {
			commands = append(commands, trace.Command{Kind: trace.CommandDisk, Node: s.ID})
		}
		if !s.running && !kept.stops(s.ID) {
			commands = append(commands, trace.Command{Kind: trace.CommandRestart, Node: s.ID},
				trace.Command{Kind: trace.CommandResume, Node: s.ID})
		}
		for _, peer := range m.servers[1:] {
			link := m.Cluster.Config().Link
			if kept.cuts(s.ID, peer.ID) { // a clogged link must keep the messages that it holds
				link.Clog = m.link(s, peer).FieldByName("Clog").Bool()
				link.Cut = !link.Clog
			}
			commands = append(commands, trace.Command{Kind: trace.CommandLink, From: s.ID,
				To: peer.ID, Link: link})
		}
	}
	return m.after(fmt.Sprint("only ", kept), commands...)
}
