//go:build linux

// Command bench-live benchmarks Raftarium against etcd. It builds both, runs three processes of
// each on loopback with fsync enabled, and drives them through their own Go clients. Some cases
// inject network or fsync latency. The results are printed as Markdown. It runs only on Linux.
//
// It needs no privileges. The first run downloads etcd through the Go module proxy.
//
//	make bench-live                          # all but stability: about 11 minutes
//	make bench-live ARGS="-cases stability"  # 10 minutes; -for 1m is shorter
//	make bench-live ARGS="-cases failover@rtt600ms,writes64@sync50ms"
//	make bench-live ARGS="-cases writes64 -rounds 1 -seconds 5 -profile prof"
//	make bench-live ARGS="-json"             # the figures of each round
//
// # Other comparisons
//
// With -against PATH, another raftarium binary takes the place of etcd. Both clusters are driven
// through this checkout's client.
//
// With -against raft-wal or -against hashicorp, the peer is the library hashicorp/raft, with its
// log in raft-wal or raft-boltdb. See "Embedded libraries" below.
//
// # Cases
//
//   - writesN, readsN: N clients, each with one request in flight, on 10,000 random keys with
//     random 256-byte values. Reads are linearizable.
//   - failover: the longest gap between successful writes after the leader is killed. A write
//     starts every 5 ms, without waiting for earlier ones, and may go to any server.
//   - slow-failover: failover with round trips of 80, 190 and 300 ms, and with fsyncs of 200 and
//     400 ms. A write starts every 25 ms.
//   - elections: the number of elections while nothing fails, at five writes per second.
//   - stability: elections on loopback, with a 2 ms round trip, and in the five conditions of
//     slow-failover.
//   - watchN, fanoutN: writesN with 100 watchers, each on its own client. Each watches 1 % of the
//     keys in watchN, and all keys in fanoutN.
//   - expiry: 100,000 keys that expire together, for Raftarium only.
//   - million: loading and overwriting a million keys, for Raftarium only. Memory is the process
//     size that the operating system reports.
//   - size: one sample of a server's memory and disk use after 50,000 writes to a new cluster,
//     including preallocated log space.
//   - rest: the CPU use of the three idle servers.
//
// # Slow networks and disks
//
// A suffix on a read, write, failover or elections case applies from the moment the servers start.
// The servers are unmodified and use their default timeouts. The case fails if a write completes
// faster than the condition allows.
//
//   - @rtt80ms sends all traffic between servers, including forwarded requests, through TCP proxies
//     that delay it by half the round trip in each direction. A new connection costs one extra
//     round trip. Clients are not delayed, and no packets are lost. The leader fails by SIGSTOP
//     instead of kill -9, so its connections stay open.
//   - @sync200ms delays each fsync and fdatasync with a seccomp filter, which needs Linux 5.19.
//
// # Method
//
// Each workload runs for 15 one-second rounds, because the speed of a shared machine varies from
// second to second. Both clusters stay up, and one is idle while the other is measured. The case
// failover runs 15 rounds, or 9 with a suffix.
//
// The clusters of slow-failover and stability mostly wait, so they run concurrently. Measurement
// starts once one leader has committed writes for 5 s. The ratio of slow-failover is computed from
// the two medians.
//
// A round fails if there is no first leader within a minute, or no stable leader within 30 s.
// Failed rounds are listed. One of etcd is excluded from etcd's median; one of Raftarium makes the
// command exit with status 1.
//
// The client process shares the servers' CPUs, and its CPU time includes the TCP proxies. All
// requests share one client per system, unless -etcd-connections is set. etcd's client spreads
// requests over its endpoints instead of finding the leader. For reads and writes it gets only the
// leader's address, which is faster here, unless -etcd-everywhere is set. For failover it always
// has all endpoints.
//
// # Embedded libraries
//
// This program embeds the same state machine in Raftarium and in hashicorp/raft, and starts itself
// three times for each. Both apply batches. The N callers of a case run in the leader's process,
// and each has one call in flight. By default, -against raft-wal runs all of the following with 1
// and 64 writers and 64 readers, and -against hashicorp runs writes1 and writes64.
//
//   - writesN: Server.Propose or Raft.Apply with 256-byte commands, for a table of 1,024 balances
//     in memory.
//   - writesN@disk1ms: the same, but each fsync of a log file is replaced by a sleep of 1 ms in a
//     system call, as if each server had its own disk. It needs -against raft-wal.
//   - db-writesN: 256-byte commands that overwrite one of 10,000 keys at random, in the
//     machine of server/example/boltkv. Each batch is one bbolt transaction with fsync.
//   - db-readsN: Server.Barrier or Raft.VerifyLeader, then a sleep of 1 ms that stands for a slow
//     query, then a read of one key from the database. Nothing is written meanwhile.
//   - db-restart: the time from starting three killed processes until all have started and a write
//     has succeeded. Each has 200 MB of pairs in its database and in a snapshot, and 150 commands
//     after the snapshot, plus one for each earlier restart. The page cache is warm.
//
// In db-restart, hashicorp/raft keeps its database (NoSnapshotRestoreOnStart), and uses Raftarium's
// election timeout of 150 to 300 ms. Because that timeout is random, there are three restarts per
// round. The other figures are means over the servers: the time until Server.Start or NewRaft
// returns, and the CPU time and bytes read until the write. The bytes exclude bbolt's memory map.
// Otherwise both libraries keep their default timeouts, batch limits and snapshot intervals.
//
// Raftarium therefore takes snapshots. The only tuning of hashicorp/raft is BatchApplyCh and, as in
// Consul, a log cache of 512 entries. raft-wal uses its defaults, and raft-boltdb uses
// NoFreelistSync.
//
// After each round, the counts of writes in every replica's state are checked against the
// acknowledged calls. Each read is compared with the written value, and so is a sample of the
// 200 MB after each restart.
//
// The CPU time of the leader includes its callers. For each case but db-restart, -profile writes
// CASE-SYSTEM.pprof for the leader, and CASE-SYSTEM-follower.pprof.
package main
