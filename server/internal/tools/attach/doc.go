// Package attach shows a running cluster in Raftarium's web UI ('raftarium attach'). Open detects
// the product and starts polling it. Samples are converted to trace events, which a hub.Hub streams
// to browser clients. Nothing is installed on the members, and the cluster is only modified if
// Config enables commands.
//
// The files are grouped by the kind of cluster:
//
//	etcd_*.go     etcd: polling, metrics, conditions, relayed messages and commands
//	product*.go   Consul, Nomad, Vault and rqlite, polled through their HTTP APIs
//	adapter*.go   user programs that embed package adapter and stream their own events
//
// The other files are shared. model.go, diff.go and log.go turn samples into events. addresses.go
// decides which URLs may be polled, and visibility.go tracks the members that cannot be. page.go
// and ondemand.go serve the UI. continuity.go detects that a cluster was restored or replaced.
//
// The packages below this one have the clients of the products, and relay and upstream have the
// support for Raftarium's own servers. ARCHITECTURE.md lists them. docs/attaching.md and
// docs/etcd.md list the data that each product provides, and the versions that were tested.
//
// etcd is polled through gRPC, without its client library. The JSON gateway is not enough: k3s,
// RKE2, Talos and OpenShift serve only gRPC, and the gateway rejects ordinary client certificates
// once authentication is enabled. The official client (3.7.4) would add 3.7 MB and 14 modules. It
// also balances and retries, whereas we must control each connection to distinguish the members
// behind a load balancer. The cost is that we maintain the field numbers of etcd's rpc.proto.
//
// # Adding a product
//
//  1. Create a package in this directory, with a Recognise function and a client that implements
//     probe.Program. Package rqlite is a short example.
//  2. Record responses of a real cluster in its testdata directory, and test the client against
//     them with package probetest.
//  3. Add the product to recognise and newProductClient in product.go.
//  4. Add the product to the help text of 'raftarium attach' and to the manual.
//
// A Go program whose source can be changed needs no client here. It can embed server/adapter
// instead, which also shows its Raft messages.
package attach
