module github.com/raftarium/raftarium/server/adapter/etcdraft

go 1.27.0

// Go ignores this line in programs that import the adapter. They get the version that is required
// below, so it must be a published one: see scripts/release/README.md.
replace github.com/raftarium/raftarium => ../../..

require (
	github.com/raftarium/raftarium v0.0.0-20270108114707-7cd2dae633f9
	go.etcd.io/raft/v3 v3.7.0
)

require (
	github.com/coder/websocket v1.8.17 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)
