module github.com/raftarium/raftarium/internal/example

go 1.26.0

replace github.com/raftarium/raftarium => ../..

require (
	github.com/raftarium/raftarium v0.0.0-20261225055621-ce079340d2cc
	go.etcd.io/bbolt v1.5.0
)

require golang.org/x/sys v0.49.0 // indirect
