// Command soak runs a cluster of real 'raftarium serve' processes and injects faults while clients
// read and write. It checks the clients' history for linearizability and the servers' events for
// Raft's safety properties. Additional clients check watches, key expiry and locks. It exits with
// status 1 if it finds a violation.
//
// Twelve of the 16 clients use the Go client, and four send requests to random servers without
// retrying.
//
// # Faults
//
// The faults follow one another, and half of them are aimed at the leader.
//
//   - Processes: kill -9, SIGTERM, SIGSTOP, and killing all servers at once.
//   - Network: closed links; dropping all traffic of one or all servers without closing
//     connections; a leader whose links go down every two seconds.
//   - Disks: a full disk, a deleted data directory, and one that is restored from an older copy.
//   - Delays: round trips of 80 to 600 ms; fsyncs of 100 ms to 1 s on one or all servers; a slow or
//     hung disk on the leader.
//   - Leadership: single and repeated transfers, and forced elections.
//   - Membership: servers join (half of them before they are started), are promoted and are removed
//     during the other faults.
//
// A full disk is a small file system in a private mount namespace. If the machine forbids that, the
// test skips the fault and reports this when it starts. Fsyncs are delayed with a seccomp filter,
// which needs Linux 5.19 but no privileges. Older kernels skip slow and hung disks.
//
// # Checks
//
//   - The clients' results are linearizable for each key.
//   - Every key that was written once and acknowledged still exists at the end.
//   - Three watchers see the same changes in the same order: every acknowledged write at its index,
//     and no rejected write. A watcher may miss changes only if it was notified of the gap, and
//     must catch up after the last fault.
//   - No key expires before its TTL has passed since its last acknowledged write or renewal was
//     sent. Every such key expires eventually, even if leadership is transferred more often than
//     its TTL.
//   - Once a key has expired, no write with a TTL is refused because of a member's version.
//   - Two clients never hold a lock at the same time, and fencing tokens increase.
//   - The checks of package raft/check pass on the events of all servers.
//   - While links or fsyncs are slow, the cluster has a stable leader within 30 s, meaning one that
//     commits writes for 5 s in one term.
//   - A leader with a hung disk is replaced within 10 s, which allows for a busy machine. One with
//     a slow disk is replaced within 90 s, which allows for the longest backoff.
//   - A server whose links keep going down does not keep getting leadership back, although every
//     odd seed makes S1 the preferred leader.
//   - No server exits unexpectedly, and the cluster serves requests again after the last fault.
//
// Apart from these time limits, slowness does not fail the test. The final summary shows the
// operations by outcome, their latencies, the servers' memory, and for each kind of fault the
// longest time without a successful operation.
//
// # Reproducing a failure
//
//	SEED=7 make soak-live
//
// This repeats the same faults and requests. A seed does not determine which server leads, so
// reproducing a failure may take several runs. 'bin/soak -faults "older copy,SIGTERM"' injects only
// the named faults.
//
// After a failure, or with -keep, the command keeps the directory that the first line of its output
// names, with the servers' logs and data, the non-linearizable histories, and a recording for
// 'raftarium check' or the web UI.
//
// # Embedded servers
//
// A second soak test kills, stops, partitions and replaces processes that embed the server, with a
// state machine that stalls, hangs and reuses its buffers. It checks that the states are equal,
// reads are not stale, every acknowledged command was applied once, and no refused one was. .ci/run
// injects each kind of fault once. For a longer run, with the race detector in the servers:
//
//	go test -race -v -timeout 0 -run Embedded ./scripts/soak -embedded-for 10m
package main
