//go:build wasip1 && go1.21

// Package raftapi replaces the package raftapi of the MIT course if a checkout does not include it.
package raftapi

// Raft is the interface that the student's Raft offers to the replicated service.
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
