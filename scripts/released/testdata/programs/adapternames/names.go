// Package adapternames uses the Go names of the adapters that the last release's manual mentions
// outside its programs.
package adapternames

import (
	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/server/adapter/etcdraft"
	"github.com/raftarium/raftarium/server/adapter/hashicorpraft"
)

var _ = etcdraft.WatchRaw

func underlying(node *hashicorpraft.Node) *raft.Raft { return node.Raft }
