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
// Package ruleoff removes from the sentence about an event a reason that a bug has made untrue.
// Package latencytext removes a cause that a real server cannot know.
// Package history stores a live cluster's important events, and groups them into episodes.
// Package sequence arranges events as a sequence diagram, and package mermaid writes one as text.
// Package internal/testenv/statustest checks the statements against the simulator.
//
// # Invariants
//
// These packages are deterministic, like those under raft/. The property checks (raft/check) and
// the lab's judge do not use them, so that a bug here cannot hide a violation.
package explain
