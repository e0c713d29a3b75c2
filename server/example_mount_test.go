package server_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// Mount serves a custom route on the same port as the HTTP API. This route writes to the state
// machine from the package example, and works on any server of the cluster.
func ExampleServer_Mount() {
	ctx := context.Background()
	s, err := server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:0"},
		Cluster: uuid.New(), Secret: "known to all members", Store: "memory", New: true})
	if err != nil {
		log.Fatal(err)
	}
	invite := func(w http.ResponseWriter, r *http.Request) {
		_, answer, err := s.Propose(r.Context(), []byte(r.FormValue("name")))
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintf(w, "%s", answer)
	}
	err = errors.Join(s.RegisterStateMachine(&guests{}),
		s.Mount("POST /invite", http.HandlerFunc(invite)), s.Start(ctx))
	if err != nil {
		log.Fatal(err)
	}
	defer s.Shutdown(ctx)

	answer, err := http.Post("http://"+s.Addr().String()+"/invite?name=Ada", "", nil)
	if err != nil {
		log.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	fmt.Println(string(text), err)
	// Output: 1 guests <nil>
}
