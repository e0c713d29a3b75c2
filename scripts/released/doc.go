// Package released tests the three guarantees of docs/compatibility.md:
//
//   - What any release has stored opens without loss, and its links show the same run.
//   - A cluster of the last release upgrades and downgrades one server at a time, under writes.
//   - The Go programs in the last release's manual build and run in a module of their own, and so
//     do the tests that its 'export --as gotest' writes. The other names that the manual shows
//     still exist: testdata/names lists routes, headers, JSON fields, metrics and the web UI's API,
//     and testdata/programs uses the Go names that occur only in the manual's text.
//
// Any other name may be added, changed or removed.
//
// The tests run the raftarium binary as users do. They take the last release's source from the git
// history, and are skipped without it. No older release is built. With -short, they open all
// samples and check all names, but run only some of the upgrades, and none of the programs.
//
// # Samples
//
// FORMATS.md lists the release and the commit that introduced each format.
//
// testdata/VERSION.tar.gz contains files that the binary of that release wrote. Data directories
// are stored without the files named reserve, LOCK and addresses. Each archive contains one
// recording in two formats, run.raftrace and run.ndjson, and also:
//
//   - 0.1: kv/1 to kv/4, a cluster of three servers that a fourth has joined, after 10,100 writes
//     and a snapshot; ledger/1, a single server with 60 ledger entries.
//   - 0.2: groups/1 to groups/3, a cluster with three Raft groups. The first group has conditional
//     writes and a batch, "orders" has 10,100 writes and a snapshot, and "log" is a ledger with 20
//     entries. first.backup and log.backup are backups of two of these groups.
//   - 0.3: ttl/1 to ttl/3, a cluster with the same three groups. The log of the first group has
//     writes with TTLs, a renewal and an expiry, and watch.ndjson is the watch stream of that log.
//     "orders" has a kv2 snapshot with two TTLs and 3,801 sessions, and after it renewals and a
//     write with a retry guard. all.backup.gz is a backup of all groups in format 2, and
//     orders.backup is one in format 1. lab.raftrace and lab.ndjson are a recording of the lab,
//     with printed lines and one violation.
//   - 0.4: level.backup, whose snapshot records feature level 3 though no key has a TTL. The key k
//     has a long value, which is omitted from the session of a failed conditional write.
//     groups/1 to groups/3 are a cluster like that of 0.2, with a TTL in the log of the first
//     group, and a TTL and a session in the snapshot of "orders"; all.backup.gz is its backup.
//     Samples of work in the levels are in static/testdata/work.
//   - 0.5: its run is a recording of three real servers, with state checksums. attach.raftrace and
//     attach.ndjson are a recording of 'raftarium attach' with a newHistory event. The hashes of
//     its links are in stored_test.go.
//   - 0.6: its run is a simulation with the commands snapshot and set, whose leaders append no
//     entry of their own. described.raftrace and described.ndjson are a recording of a custom state
//     machine that describes its command. tls.backup has the key colour, and is from a cluster that
//     requires client certificates.
//   - 0.7: its run is a simulation with reach 11 and the note retentionEnded. ledger/1 to ledger/4
//     are a ledger with 20 entries and the file ages. S4 listed itself in --peers, and adopted the
//     cluster's record in founders when it was added. Samples of script links are in
//     internal/learn/script/testdata.
//   - 0.8: its run is a simulation with reach 14. holders/1 to holders/3 are a cluster with one key
//     in the first group and one in "orders". S3 lost its data and then met only S1, so its file
//     founders has the lines holders, best and unconfirmed. settings/s1 and settings/client have
//     the settings files of 'raftarium init', with relative-to, but no secrets or certificates.
//   - 0.9: its run is a simulation with reach 15. inventory/1 to inventory/3 are a ledger cluster
//     with one entry in "orders". S3 does not run that group, but has it in its inventory.
//     database/1 is a single server of the example on bbolt, and database/position is the position
//     that it stored for entry 4. names.txt is from a certificate authority's folder.
//   - 0.10: its run is a simulation with setting 73 and the reason logMismatch, and run.link is its
//     link. stranded/2 is a learner with the key colour, and stranded/1 is the only voter after it
//     lost its data. stranded.json is the status of that learner, and memory.json is the status of
//     a server with the memory store.
//   - 0.11: its run is a recording of three real servers, with the fact Observations and their
//     event history. S1 was killed before it starts. S2 and S3 wait for disk space, and S3 is then
//     paused for 2 s. The file past of S3 is in server/internal/node/historyfile/testdata, and
//     samples of the places that a tab saves are in scripts/e2e/testdata.
//   - 0.12: its run is a complete recording of three healthy servers, and ledger.raftrace and
//     ledger.ndjson are one of their group "log", a ledger with 20 entries. init is their folder
//     from 'raftarium init', with the data directories, but no secrets or certificates.
//     all.backup.gz is their backup while the lock jobs/report was held, and 'raftarium restore'
//     wrote restored/1 to restored/3 from it. shared.link is a share link in which S2 gets an empty
//     disk, and shared.raftrace and shared.ndjson are its recording. The recording symptoms has
//     slow writes, a lost quorum, busy connections, a deleted log, and a gap where the recorder
//     reconnected. symptoms.json and deleted.json are statuses from that run. The recording etcd
//     has a NOSPACE alarm and a killed member. The recording controlled is from 'raftarium attach
//     --allow-control', and starts while the link between S2 and S3 is cut. torn/1 to torn/3 are a
//     cluster whose S3 has recovered from a torn write of the key last, and has not caught up yet.
//     The files past and alive are in server/internal/node/historyfile/testdata, and a hello is
//     in server/internal/node/peers/testdata.
//
// # Adding a release
//
//  1. Set its version and commit in last_release_test.go.
//  2. Run the released binary to write a recording and a sample of each new format. Save them as
//     testdata/VERSION.tar.gz, describe them above, add the version to samples_test.go, and add a
//     test that opens them.
//  3. Add the release to docs/compatibility.md, and name it in the rows of FORMATS.md that are
//     marked "unreleased".
//  4. Add the new programs of its manual to programs_test.go, and remove the upgrade steps that the
//     tests apply there. Add the manual's new names to testdata/names and testdata/programs.
//  5. Record its commands and flags:
//     go test ./server/cmd/raftarium -run TestCommandsFlagsAndStatusesStay -args -rewrite
package released
