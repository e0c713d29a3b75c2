// Package attach shows a running cluster of another Raft implementation in Raftarium's web UI
// ('raftarium attach'). Open detects the product and starts polling it. Samples are converted to
// trace events, which a hub.Hub streams to browser clients. Nothing is installed on the members,
// and the cluster is only modified if Config enables commands.
//
// The files are grouped by the kind of cluster:
//
//	etcd_*.go     etcd: polling, relayed messages and commands
//	product*.go   Consul, Nomad, Vault and rqlite, polled through their HTTP APIs
//	adapter*.go   user programs that embed package adapter and stream their own events
//
// The other files are shared. model.go, diff.go and log.go turn samples into events. addresses.go
// decides which URLs may be polled, and visibility.go tracks the members that cannot be. page.go
// and ondemand.go serve the UI. continuity.go detects that a cluster was restored or replaced.
//
// The HTTP clients for these products are in server/internal/foreign.
package attach
