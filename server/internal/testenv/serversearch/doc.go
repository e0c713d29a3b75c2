// Package serversearch tests whole servers under random faults and an operator's actions, in
// virtual time. It runs the code that users run: server.New, the HTTP API, the Go client and the
// command line. Only the network (memnet), the disks (crashfs) and the clock (testing/synctest)
// are replaced. TestSearch in server/cmd/raftarium starts it, because the commands are there.
//
// A seed chooses the cluster (plan.go), the clients' requests (workload.go) and the operator's
// moves (moves.go). The operator believes the product: once a removal reports success, the removed
// server's disk is erased. Each run checks five properties:
//
//   - Safe (history.go, lock.go). Every group's history is linearizable, no acknowledged write is
//     lost, no refused one is applied, watches miss nothing, and a lock has one holder at a time.
//     A machine that keeps its state gets each entry once, and resumes if and only if that state is
//     valid. Its snapshots and backups match their index (kept_machine.go, resume.go).
//   - Success is true (change.go). When a membership change reports success, every group has
//     committed it. A change that waits for a group names that group, and can be repeated. A
//     backup has every group that a reachable server knows to have had data (backup.go).
//   - No stale decision (monitor.go). A group never returns to older members, and is never founded
//     a second time.
//   - Honest (audit.go, journal.go, endings.go). After 10 s without a new fault, 'status' says "can
//     commit" exactly if writes succeed in all groups, and names a group in which they fail. It
//     fails for a split cluster, and exits with 4 if it cannot see enough. No message names a cause
//     that the run does not contain.
//   - Recovers (recovery.go). With all members running and connected, every group commits within
//     20 s, or a message names a remedy, which the operator carries out.
//
// Sometimes a server starts without its volume. The operator then mounts it or sets it aside, as
// the messages advise (volume.go), and all properties must still hold. If the servers have data
// markers, all of them may start without their volumes at once (markers.go).
//
// The directories of running servers are deleted too (deletion.go). A write must then succeed only
// if a quorum has its files. If a majority has lost them, a backup must have every acknowledged
// write.
//
// A restore may be interrupted at any call to the file system, also when it is repeated
// (restore.go). Unless it has finished, the commands and servers must refuse what it leaves. A
// restored key-value group must continue above all indexes of the old one.
//
// The operator wipes a disk only if the failure model allows it. If a run leaves the model anyway,
// it is counted as excluded, and later violations are ignored (failuremodel.go).
//
// With Options.FullDisks, a seed instead limits the disks' capacity (space.go). Clients grow,
// overwrite and delete data, while servers are slow or down, and other programs fill their disks.
// "The limit" is the formula in docs/disk-space.md, and these properties must hold
// (space_checks.go):
//
//   - Safe. No acknowledged write is lost, and no server stops.
//   - Writes go on. While a majority is within the limit, no write is refused for space, and only a
//     server beyond the limit transfers its leadership.
//   - Locks are kept (space_lock.go). While a majority is within the limit, a client keeps its
//     lock, even if other writes wait for a snapshot that takes longer than the lock's TTL.
//   - Followers catch up, if they are within the limit and the log of the meantime fits.
//   - Deletes recover. A full key-value group accepts deletes, and afterwards writes.
//   - Honest. A server calls its disk full only beyond the limit, and names the remedy. It does not
//     stay behind without doing so.
//
// A seed does not determine the order of goroutines, select statements or map iteration, so a
// failure may not repeat. The search replays a failed seed, and reports how often it failed again.
//
// Virtual time stops while a goroutine waits for a sync.Mutex. A mutex that is held across network
// I/O or an fsync of the store must therefore be a chanlock.Mutex.
//
// # Running the search
//
// Clients write, read, watch and lock, while the operator injects faults, unmounts volumes, takes
// backups and changes the members. .ci/run runs 12 seeds of TestSearch, and 40 of
// TestSearchWithFullDisks. Both tests take the -search flags. The first command below searches for
// longer, on one processor. The second plants 16 bugs, one at a time, which the search must find
// within 200 seeds.
//
//	go test ./server/cmd/raftarium -v -timeout 0 -run '^TestSearch$' \
//		-search.seed 1000 -search.duration 1h
//	go test ./server/internal/testenv/serversearch -v -timeout 0 -run Planted -planted
//
// The search does not cover older releases, corrupted disks, clock faults, lease reads, or the
// flags and signals of 'raftarium serve'.
package serversearch
