// Package observation turns a server's measurements of its process, disk and links into a Report,
// which the server streams as a trace.Measured fact. Package assessment derives a cluster's
// conditions from the reports of all servers.
//
// A report has no effect on Raft. The core's own measurements (raft/latency.go) set its timeouts,
// and must include every delay, whatever its cause. Those here exist to tell the causes apart.
//
// The thresholds and their hysteresis are all in this package. A viewer therefore needs only the
// latest report, and shows the same whether it has watched from the start or has just connected.
//
//   - report.go, encoding.go: the report and its encoding
//   - process.go, stalls.go, link.go: what all Raft groups of a server share
//   - group.go, leadership.go: what each group measures for itself
//   - slowness.go, disk.go, distance.go: when round trips or writes to disk count as slow
//   - problems.go, blockage.go: the symptoms that clients experience, whatever their cause
//   - finding.go: the exact times of a report's findings, for package history
//
// The package is deterministic and is not safe for concurrent use. All times come from one
// monotonic clock of the caller.
//
// # Thresholds
//
// docs/observing.md has the evidence for each condition. These rules complete it:
//
//   - A ping is slow if it takes at least 100 ms, and at least twice the link's usual round-trip
//     time plus 50 ms. After ten minutes of consistently slow pings, their time becomes the usual
//     one. A ping of a second or more is always slow. With a fixed election timeout, so is a ping
//     that takes half of that timeout.
//   - Failed requests are reported only if they span at least a second. Invalid requests, failed
//     preconditions, missing keys and wrong tokens do not count. The first group also reports the
//     failures of the other groups.
//   - A slow disk or link is cleared after 5 s of fast samples, and a stall after 10 s. The
//     condition about restarts is cleared after the server has stayed up for 10 s, or down for a
//     minute.
//   - For 'raftarium status', the logs and the metrics, a disk is slow after two slow writes in a
//     row. It is cleared after two writes in a row under 50 ms, or after 32 s without writes. Those
//     32 s do not include time in which a group is quiescent or has no leader, unless another group
//     has since found the disk fast.
package observation
