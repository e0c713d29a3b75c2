// Package released tests compatibility with earlier releases: data that they stored opens without
// loss, their links and recordings show the same run, and servers of neighbouring versions work in
// one cluster. The tests run the raftarium binary as users do.
//
// testdata/COMMIT.tar.gz contains files that the release at that commit wrote. Data directories are
// stored without the files named reserve, LOCK and addresses. Each archive contains one recording
// in two formats, run.raftrace and run.ndjson, and also:
//
//   - aa2e095: kv/1 to kv/4, a cluster of three servers that a fourth has joined, after 10,100
//     writes and a snapshot; ledger/1, a single server with 60 ledger entries.
//   - ce07934: groups/1 to groups/3, a cluster with three Raft groups. The first group has
//     conditional writes and a batch, "orders" has 10,100 writes and a snapshot, and "log" is a
//     ledger with 20 entries. first.backup and log.backup are backups of two of these groups.
package released
