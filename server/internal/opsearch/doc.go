// Package opsearch searches the sequences of an operator's actions for one that breaks a cluster.
// It is used only by its tests; docs/testing.md has the commands.
//
// A simulated server runs the real core, host, founders.Gate and groupsync (members.go). Its disk
// and its connections are modelled (replica.go, cluster.go), and so are the rules of releases 0.6
// to 0.8 (release*.go). A run applies a Sequence of moves (moves.go), starts and connects
// all members (finish.go), and follows the advice in the servers' messages (remedy.go). These
// properties must hold:
//
//   - Safe: no server leads without the committed entries, and all members end with the same log
//     and the same configuration.
//   - No stale decision: the second group follows only committed configurations of the first group,
//     and never an older one than it has followed before.
//   - Success is true: a membership change succeeds only when every group has committed it.
//   - No false refusal: servers with one history refuse each other only if release 0.7 has guessed
//     their initial voters.
//   - No dead end: every group commits, if necessary after a remedy that a message or the manual
//     names.
//   - No regression: a remedy is needed only if the earlier releases needed one too, or would
//     take a risk instead.
//   - Honest: 'raftarium status' reports a second cluster, which does not disturb a healthy one.
//   - Reversible: every release starts on the directory with unchanged flags.
//
// A run that leaves the failure model ends with the name of the model's entry (history.go).
package opsearch
