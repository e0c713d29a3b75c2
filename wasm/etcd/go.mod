module github.com/raftarium/raftarium/wasm/etcd

go 1.27.0

replace (
	github.com/raftarium/raftarium => ../..
	github.com/raftarium/raftarium/internal/runs/etcdengine => ../../internal/runs/etcdengine
)

// These stubs keep protobuf's reflection out of the program, which would triple its size.
replace (
	github.com/gogo/protobuf => ./lean/gogo
	github.com/golang/protobuf => ./lean/golang
)

require (
	github.com/raftarium/raftarium v0.0.0-20270108114707-7cd2dae633f9
	github.com/raftarium/raftarium/internal/runs/etcdengine v0.0.0-00010101000000-000000000000
)

require (
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	go.etcd.io/raft/v3 v3.6.0 // indirect
)
