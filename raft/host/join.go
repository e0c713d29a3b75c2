package host

// This file passes on what a server has learned about its cluster from its connections.

import "github.com/raftarium/raftarium/raft"

// Abstain keeps an empty server from voting and campaigning; see raft.Abstain. Do follows.
func (h *Host) Abstain() { h.queue = append(h.queue, raft.Abstain()) }

// Suspend keeps the server from campaigning until Join; see raft.Suspend. Do follows.
func (h *Host) Suspend(voters []raft.NodeID) { h.queue = append(h.queue, raft.Suspend(voters)) }

// Found sets initial voters that the first entry will record; see raft.Found. Do follows.
func (h *Host) Found(voters []raft.NodeID) { h.queue = append(h.queue, raft.Found(voters)) }

// Join ends Abstain or Suspend, and sets the initial voters; see raft.Join. Do follows.
func (h *Host) Join(voters []raft.NodeID) { h.queue = append(h.queue, raft.Join(voters)) }

// PeerEmpty reports that another server has an empty log; see raft.PeerEmpty. Do follows.
func (h *Host) PeerEmpty(peer raft.NodeID) { h.queue = append(h.queue, raft.PeerEmpty(peer)) }
