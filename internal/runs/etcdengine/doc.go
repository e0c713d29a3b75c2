// Package etcdengine makes the core of go.etcd.io/raft v3.6.0 an engine of package raft/host, and
// compares it with Raftarium's. It is a module of its own, so that the server does not depend on
// another engine. The WebAssembly program that runs it in the page is wasm/etcd.
//
// # Speed
//
// Both cores run in memory and in one thread, driven by equally plain loops: saves are acknowledged
// at once, messages go through slices, batches and windows have equal limits, pre-vote and check-
// quorum are on, both cut their logs every few thousand entries. A round ends when every node has
// applied its entries. See the ratio with
//
//	go test -run '^$' -bench SpeedRatio -benchtime 9x .
//
// and everything with -bench Commit.
//
// # etcd's core in the simulator
//
// New makes raft.RawNode a core of package raft/host, so package raft/sim runs clusters of it, and
// copies them to go back in a run. Package raft/check judges them, and package
// internal/traces/livelinear what their clients were told.
//
// The swarm lets them live through accidents of machines, links, clocks and full disks. Hosts that
// break in turn what etcd relies on show that the checks can fail.
//
//	go test -run TestSwarm -seeds 3000 .
//
// # The same scenarios with both engines
//
// The scenarios of the library, with their expectations, hold for etcd's core too, but for a few
// that are named with the reason. Those in testdata and random ones run with both engines. At each
// caption the servers must stand alike: who leads, terms, votes, where logs end and which are
// equal, what was applied. Our core with one broken rule differs in some scenario, or breaks a
// check.
//
//	go test -run TestRandomScenarios -seeds 1000 .
//	go test -run TestRandomScenarios/changes -seed 7 -seeds 1 .
//
// Where servers of several terms meet, who hears whom first decides how far an old leader gets, and
// the engines do not send the same messages. The test counts random scenarios that differ after
// that.
//
// # What the host does for etcd
//
// Some of this etcd asks of its hosts, and some makes both engines do the same:
//
//   - It draws the election time-outs, as etcd draws them from no seed.
//   - It sends requests for votes when the candidate's own vote is saved. etcd sends them before,
//     and after a restart it could count an answer that was meant for a longer log.
//   - It saves the commit index. Without it a server that restarts uses an earlier configuration,
//     and two leaders of one term can be elected.
//   - It reports what became of a snapshot. One that is not acknowledged in time counts as lost.
//   - It refuses reads while the only voter has committed nothing in its term (etcd-io/raft pull
//     request 105), and asks a new leader again about reads that the last one has not answered.
//   - It drops a follower's question about a read that comes twice. etcd would take late answers to
//     the first one for a proof of later reads (etcd-io/etcd issue 20418).
//   - It answers messages of an earlier term where etcd does not.
//   - It takes a change of the configuration when ours takes it, lets newcomers learn first, and
//     hands over when the leader loses its vote.
//
// # Differences that remain
//
//   - A configuration counts for etcd from when it is applied, for ours from when it is appended
//     (section 6). So the check configInForce is not made, and while a configuration is on its way
//     the engines ask other majorities. Random scenarios change it when all servers hear each
//     other. After a change etcd may elect no leader any more (etcd-io/etcd issue 12359).
//   - etcd's leader tells of a commit at once, ours with its next append or heartbeat.
//   - To a follower that does not answer ours repeats its entries with each heartbeat, etcd waits
//     for a word first.
//   - etcd does not know of disks that lose what was saved. Those accidents are left out.
package etcdengine
