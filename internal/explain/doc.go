// Package explain groups the packages that decide what Raftarium may claim about a cluster or a
// request, such as "S1 cannot commit" or that a write is lost. It has no code of its own.
//
// Each moment is assessed once, and every caption, panel and hint chooses among the statements that
// follow from that assessment. They therefore cannot contradict each other.
//
// # Reading order
//
// The data flows in this order, and no package imports a later one:
//
//  1. Package observation runs on each real server, and reports on its process, disk and links.
//  2. Package facts has predicates about the servers, links and logs of a state.
//  3. Package receipts follows each of the visitor's requests over all its attempts. broken.go
//     decides whether a confirmed write was lost, or a read was stale.
//  4. Package assessment concludes which servers run, which one leads, what a request waits for,
//     which conditions a live cluster has, and whether Raft's guarantees hold.
//  5. Package status defines when each kind of statement is true, and its text.
//
// Package condition declares the kinds of problem that the first, fourth and fifth of these name.
// Package eventtext describes single events, and package eventicon names their icons.
// Package labels restores the server names and numbers that a visitor typed on the analysis board.
// Package history stores a live cluster's important events, and groups them into episodes.
// Package sequence arranges events as a sequence diagram, and package mermaid writes one as text.
// Package internal/testenv/statustest checks the statements against the simulator.
//
// # Invariants
//
// These packages are deterministic, like those under raft/. The property checks (raft/check) and
// the lab's judge do not use them, so that a bug here cannot hide a violation.
//
// # Live clusters
//
// On a live cluster, nothing announces a fault to the web UI. Instead, each server measures its own
// process, disk and links (internal/explain/observation), and streams a report of the results. The
// assessment derives conditions, such as a slow disk, from those reports. Nothing in Raft depends
// on the reports or the conditions. internal/explain/condition declares each kind of condition
// once. For etcd, attach writes the same reports from the members' metrics
// (server/internal/tools/attach/etcd/inference). Some faults match no condition. The web UI
// therefore reports that a cluster is healthy or can tolerate a fault only if it has positive
// evidence of that. It detects outages from the absence of commits.
//
// Each server also keeps a history of its important events, with its measurements of failovers and
// conditions. The hub merges these histories, and the web UI groups their events into episodes
// (internal/explain/history).
//
// # What is not a statement
//
// Sentences about a past event or episode, the checks of Inspect and the notes of the sequence
// diagram are not statements.
package explain
