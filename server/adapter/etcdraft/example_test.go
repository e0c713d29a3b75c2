package etcdraft_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"

	"go.etcd.io/raft/v3"

	"github.com/raftarium/raftarium/server/adapter"
	"github.com/raftarium/raftarium/server/adapter/etcdraft"
)

// This example wraps a node and serves its events over HTTP.
func Example() {
	config := &raft.Config{ID: 1, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20,
		MaxInflightMsgs: 256,
		Storage:         raft.NewMemoryStorage(),
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	peers := []raft.Peer{{ID: 1}, {ID: 2}, {ID: 3}}

	node := etcdraft.Watch(raft.StartNode(config, peers), config)
	http.Handle(adapter.Path, etcdraft.Handler(node))

	node.Show(func(data []byte) string { return string(data) })
	defer node.Stop()

	server := httptest.NewServer(nil)
	defer server.Close()
	res, err := http.Get(server.URL + adapter.Path)
	if err != nil {
		log.Fatal(err)
	}
	defer res.Body.Close()
	var status adapter.Status
	if err := json.NewDecoder(res.Body).Decode(&status); err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.Engine, status.Nodes, len(status.Members))
	// Output: go.etcd.io/raft [{1 S1}] 3
}
