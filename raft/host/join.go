package host

// This file passes on what a server has learned about its cluster from its connections. The caller
// must call Do after each of these methods.

import "github.com/raftarium/raftarium/raft"

// Abstain keeps an empty server from voting and campaigning; see raft.Abstain.
func (h *Host) Abstain() { h.queue = append(h.queue, raft.Abstain()) }

// Suspend keeps the server from campaigning until Join; see raft.Suspend.
func (h *Host) Suspend(voters []raft.NodeID) { h.queue = append(h.queue, raft.Suspend(voters)) }

// Found sets initial voters that the first entry will record; see raft.Found.
func (h *Host) Found(voters []raft.NodeID) { h.queue = append(h.queue, raft.Found(voters)) }

// StandIn lets a learner campaign; see raft.StandIn.
func (h *Host) StandIn() { h.queue = append(h.queue, raft.StandIn()) }

// Join ends Abstain or Suspend, and sets the initial voters; see raft.Join.
func (h *Host) Join(voters []raft.NodeID) { h.queue = append(h.queue, raft.Join(voters)) }

// PeerEmpty reports that another server has an empty log; see raft.PeerEmpty.
func (h *Host) PeerEmpty(peer raft.NodeID) { h.queue = append(h.queue, raft.PeerEmpty(peer)) }
