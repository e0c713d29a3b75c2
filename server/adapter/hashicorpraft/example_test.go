package hashicorpraft_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/server/adapter"
	"github.com/raftarium/raftarium/server/adapter/hashicorpraft"
)

// machine is the program's state machine.
type machine struct{}

func (machine) Apply(*raft.Log) any                 { return nil }
func (machine) Snapshot() (raft.FSMSnapshot, error) { return nil, io.EOF }
func (machine) Restore(io.ReadCloser) error         { return nil }

// This example wraps a node and serves its events over HTTP.
func Example() {
	conf, fsm := raft.DefaultConfig(), machine{}
	conf.LocalID, conf.Logger = "blue", hclog.NewNullLogger()
	logs, snaps := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	stable := logs
	_, trans := raft.NewInmemTransport("")

	node, err := hashicorpraft.NewRaft(conf, fsm, logs, stable, snaps, trans)
	if err != nil {
		log.Fatal(err)
	}
	http.Handle(adapter.Path, hashicorpraft.Handler(node))

	defer node.Shutdown()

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
	fmt.Println(status.Engine, status.Nodes[0].Name)
	// Output: github.com/hashicorp/raft blue
}
