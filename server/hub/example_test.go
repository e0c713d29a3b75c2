package hub_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/static"
)

// A program that embeds a server can also serve the web UI, which shows the cluster live. Package
// static provides the files, and a hub collects the events from all members.
func Example() {
	ctx := context.Background()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	address := listener.Addr().String()
	cfg := server.Config{ID: 1, Members: map[raft.NodeID]string{1: address}, Listener: listener,
		Cluster: uuid.New(), Secret: "known to all members", Store: "memory", New: true}
	s, err := server.New(cfg)
	if err != nil {
		log.Fatal(err)
	}
	events := hub.New(hub.Config{Cluster: cfg.Cluster, Secret: cfg.Secret,
		Members: []trace.Member{{ID: 1, Name: "S1", Address: address}}})
	defer events.Close()
	err = errors.Join(s.Mount("GET /v1/watch", events), s.Mount("GET /", static.Handler()),
		s.Start(ctx))
	if err != nil {
		log.Fatal(err)
	}
	defer s.Shutdown(ctx)

	// Request two of the paths that a browser uses.
	for _, path := range []string{"/start/begin.js", "/v1/watch"} {
		answer, err := http.Get("http://" + address + path)
		if err != nil {
			log.Fatal(err)
		}
		answer.Body.Close()
		fmt.Println(path, answer.Status)
	}
	// Output:
	// /start/begin.js 200 OK
	// /v1/watch 426 Upgrade Required
}
