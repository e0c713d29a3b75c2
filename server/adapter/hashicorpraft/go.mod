module github.com/raftarium/raftarium/server/adapter/hashicorpraft

go 1.27.0

// Go ignores this line in programs that import the adapter. They get the version that is required
// below, so it must be a published one: see scripts/release/README.md.
replace github.com/raftarium/raftarium => ../../..

require (
	github.com/hashicorp/go-hclog v1.6.3
	github.com/hashicorp/raft v1.7.3
	github.com/raftarium/raftarium v0.0.0-20270108114707-7cd2dae633f9
)

require (
	github.com/armon/go-metrics v0.4.1 // indirect
	github.com/coder/websocket v1.8.17 // indirect
	github.com/fatih/color v1.13.0 // indirect
	github.com/hashicorp/go-immutable-radix v1.0.0 // indirect
	github.com/hashicorp/go-metrics v0.5.4 // indirect
	github.com/hashicorp/go-msgpack/v2 v2.1.2 // indirect
	github.com/hashicorp/golang-lru v0.5.0 // indirect
	github.com/mattn/go-colorable v0.1.12 // indirect
	github.com/mattn/go-isatty v0.0.14 // indirect
	golang.org/x/sys v0.51.0 // indirect
)
