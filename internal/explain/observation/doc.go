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
// docs/observing.md#conditions has the evidence for each condition, and says when it is cleared.
package observation
