// Package etcd is a small client for the status and the membership of an etcd cluster, version 3.4
// or later.
//
// It uses etcd's gRPC API, as etcdctl does, so it works with the same endpoints and credentials.
// All calls are unary and use net/http's HTTP/2 support, so neither etcd's nor gRPC's libraries
// are needed. If gRPC is unavailable, for example through an HTTP/1 proxy, the client falls back to
// etcd's JSON gateway. /debug/vars and /metrics add detail on ports that serve them.
//
// # All etcd-related code
//
// For real etcd clusters:
//
//	this package                 the client
//	./etcdctl                    parses etcdctl's flags and ETCDCTL_* variables
//	./inference                  infers what is wrong from polls and metrics
//	./tap                        a proxy that decodes Raft messages and cuts links
//	../etcd_*.go                 polls a cluster and converts its state to events for the web UI
//	../../supervisor/etcdrunner  starts and controls local etcd processes
//
// For etcd's Raft library, go.etcd.io/raft. Each of these is a separate module, so that the root
// module does not depend on the library:
//
//	server/adapter/etcdraft   shows a user's program that is built on the library
//	internal/runs/etcdengine  runs the library in the simulator and compares it with package raft
//	wasm/etcd                 the WebAssembly program that runs that simulation in the browser
//
// scripts/bench-live benchmarks Raftarium against real etcd servers.
package etcd
