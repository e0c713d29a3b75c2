//go:build wasip1 && go1.21

// Package raftapi is used if the checkout lacks the course's package of that name.
package raftapi

// Raft is what a service can call.
type Raft interface {
	GetState() (term int, isLeader bool)
	Start(command any) (index, term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
	PersistBytes() int
}

// ApplyMsg carries either a committed command or a snapshot to the service.
type ApplyMsg struct {
	CommandValid bool
	Command      any
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}
