module github.com/raftarium/raftarium/internal/runs/etcdengine

go 1.27.0

replace github.com/raftarium/raftarium => ../../..

require (
	github.com/raftarium/raftarium v0.0.0-20270108114707-7cd2dae633f9
	go.etcd.io/raft/v3 v3.6.0
)

require (
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	golang.org/x/text v0.45.0 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)
