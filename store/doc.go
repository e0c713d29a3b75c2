// Package store defines what a Raft server must persist: its term and vote, its log, and the
// snapshots that replace the start of the log (Figure 2 and section 7 of the Raft paper).
//
// [Store] is the contract. To give a server a log store of your own, implement it, test it with
// package storetest, and set server.Config.CustomStore. If the store is also a [Streamer] and a
// [Receiver], the server need not hold its snapshots in memory.
//
// A server has two stores built in. [File] is a write-ahead log and snapshots in a directory of an
// [FS], such as [OS]. [Memory] loses its contents with the process. internal/logstore/doc.go
// specifies the on-disk format.
//
// A program that drives a raft.Node itself can also use two helpers that the server uses.
// [Committer] groups the waiting writes into one batch with one fsync. [Bodies] reads the bodies of
// old entries, which a node no longer keeps in memory.
package store
