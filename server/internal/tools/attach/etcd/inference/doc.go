// Package inference infers what is wrong with an etcd cluster from polls and metrics. It produces
// the same reports and findings that Raftarium's own servers produce about themselves, so that the
// web UI explains both in the same way.
//
// The caller passes a Round every two seconds. The rules compare each member's counters with those
// of the previous round, and most report a condition only after several rounds. The package uses no
// clock and does no I/O, so its tests replay rounds that were recorded from real clusters.
//
//   - metrics.go: the metrics that the rules read
//   - round.go: the input, and the growth of the counters between two rounds
//   - observer.go: the state between rounds, and the result
//   - disk.go: slow and stuck disks
//   - process.go: members that restart, do not respond or respond slowly
//   - maintenance.go: alarms, defragmentation, snapshots and transfers of leadership
//   - link.go, keepalive.go: dead links
//   - roundtrip.go: slow links
//
// Some signals that look useful are not used:
//
//   - The leader's progress and etcd_network_active_peers do not change if packets are dropped.
//   - A follower with a stuck disk still names its leader, and its commit index grows.
//   - etcd_server_heartbeat_send_failures_total also grows in healthy clusters.
package inference
