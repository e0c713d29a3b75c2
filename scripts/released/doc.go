// Package released holds what the project promises to those who use an earlier release: what they
// stored opens whole, links and recordings show the same run, and servers of neighbouring versions
// work in one cluster. It drives the program as its users do.
//
// testdata/COMMIT.tar.gz has what the release of that commit wrote. Data directories are stored
// without their reserve, LOCK and addresses files. Each archive has run.raftrace and run.ndjson,
// the same recording in both forms, and:
//
//   - aa2e095: kv/1 to kv/4, a cluster of three servers that a fourth has joined, after 10,100
//     writes and a snapshot; ledger/1, a single server with 60 bodies.
//   - ce07934: groups/1 to groups/3, a cluster with three groups. The first group has conditional
//     writes and a batch, "orders" has 10,100 writes and a snapshot, and "log" is a ledger with 20
//     bodies. first.backup and log.backup are backups of two of these groups.
package released
