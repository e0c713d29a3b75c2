// Package store defines what a Raft server must not forget: its term and vote, its log, and the
// snapshots that stand for the log's beginning (Figure 2, "persistent state", and section 7).
//
// [Store] is the contract. To give a server a log store of your own, implement it, test it with
// package storetest, and set server.Config.CustomStore. If the store is also a [Streamer] and a
// [Receiver], the server need not hold its snapshots in memory.
//
// A server has two stores built in. [File] is a write-ahead log and snapshots in a directory of an
// [FS], such as [OS]. [Memory] loses its contents with the process. internal/logstore/doc.go
// specifies the on-disk format.
//
// A program that drives a raft.Node itself can also use the two helpers of a server. [Committer]
// groups the waiting writes into one batch with one fsync. [Bodies] reads the bodies of old
// entries, which a node leaves to its store.
package store
