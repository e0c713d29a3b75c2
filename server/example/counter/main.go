// Command counter is a replicated counter. It is both the server and its client. It is meant to be
// copied, and docs/embedding.md explains it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/hub"
)

const usage = `usage: counter serve ID | counter add JSON | counter total
Set RAFTARIUM_ENDPOINTS to the servers' addresses, in the order of their IDs, separated by commas`

func main() {
	if err := run(os.Args[1:], os.Getenv("RAFTARIUM_ENDPOINTS")); err != nil {
		log.Fatal(err)
	}
}

func run(args []string, endpoints string) error {
	if len(args) == 0 || endpoints == "" {
		return errors.New(usage)
	}

	addresses := strings.Split(endpoints, ",")
	switch {
	case args[0] == "serve" && len(args) == 2:
		return serve(addresses, args[1])
	case args[0] == "add" || args[0] == "total":
		return call(addresses, args[0], strings.Join(args[1:], " "))
	}
	return errors.New(usage)
}

// serve runs one server until it fails or the process receives a signal.
func serve(addresses []string, name string) error {
	id, err := strconv.ParseUint(name, 10, 32)
	if err != nil {
		return fmt.Errorf("reading the server ID: %w", err)
	}
	members := map[raft.NodeID]string{}
	for i, address := range addresses {
		members[raft.NodeID(i+1)] = address
	}

	s, err := server.New(server.Config{ID: raft.NodeID(id), Members: members, Dir: "data" + name,
		Cluster: uuid.MustParse("5d0c7b1e-8f43-4a6b-9c27-3e1f6a90d4b8"), SecretFile: "secret"})
	if err != nil {
		return err
	}
	err = errors.Join(s.RegisterStateMachine(newCounter()), hub.Mount(s),
		s.Handle("add", func(ctx context.Context, body []byte) ([]byte, error) {
			_, result, err := s.Propose(ctx, body)
			return result, err
		}),
		s.Handle("total", func(ctx context.Context, _ []byte) ([]byte, error) {
			_, result, err := s.Read(ctx, nil)
			return result, err
		}))
	if err != nil {
		return err
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := s.Start(ctx); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-s.Failed():
	}

	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return errors.Join(s.Err(), s.Shutdown(ctx))
}

// call retries a request for up to 30 seconds. That is safe because Apply detects duplicates.
func call(addresses []string, handler, body string) error {
	c, err := client.New(addresses, client.Options{})
	if err != nil {
		return err
	}
	defer c.Close()

	for start := time.Now(); time.Since(start) < 30*time.Second; time.Sleep(time.Second / 10) {
		var result []byte
		result, err = c.Call(context.Background(), handler, []byte(body))
		if err == nil {
			fmt.Println(string(result))
			return nil
		}
	}
	return fmt.Errorf("giving up, but an attempt may have been applied; the last error: %w", err)
}
