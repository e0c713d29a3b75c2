// Package opsearch searches the sequences of an operator's actions for one that breaks a cluster.
// It is used only by its tests.
//
// A simulated server runs the real core, host, founders.Gate and groupsync (members.go). Its disk
// and its connections are modelled (replica.go, cluster.go). Some runs begin with the directories
// of earlier releases (old_directories.go). A run applies a Sequence of moves (moves.go), starts
// and connects all members (finish.go), and follows the advice in the servers' messages
// (remedy.go). These properties must hold:
//
//   - Safe: no server leads without the committed entries, and all members end with the same log
//     and the same configuration.
//     A quorum has each acknowledged write in files that exist (deletion.go), and a server with a
//     data marker elects no empty log (volumes.go). No server starts on a restore that was
//     interrupted (interrupted_restore.go).
//   - No stale decision: the second group follows only committed configurations of the first group,
//     and never an older one than it has followed before.
//   - Success is true: a membership change succeeds only when every group has committed it.
//   - No false refusal: servers with one history never refuse each other.
//   - No dead end: every group commits, if necessary after a remedy that a message or the manual
//     names. After log files were deleted, a backup is possible.
//   - Honest: 'raftarium status' reports a second cluster, which does not disturb a healthy one.
//   - Restartable: a server starts on its directory with unchanged flags.
//
// A run that leaves the failure model ends with the name of the model's entry (history.go).
//
// # Running the search
//
// A move starts, stops, isolates, wipes, adds or removes a server, deletes its files while it runs,
// or unmounts all volumes. After a change to founders, groupsync or elections, run all sequences of
// three moves from each initial state, and random sequences of up to 20 moves:
//
//	go test ./server/internal/testenv/opsearch -v -timeout 1h -run Short -depth 3
//	go test ./server/internal/testenv/opsearch -v -timeout 1h -run Random -duration 20m
//
// A failure prints a minimal sequence of moves. With -v, the search counts the runs that each entry
// of the failure model excludes.
//
// The search does not cover the memory store, copied directories, quiescent groups, or servers with
// different releases or kinds of state machine.
package opsearch
