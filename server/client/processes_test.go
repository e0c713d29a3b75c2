package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
)

// asServer names an environment variable that holds a server configuration. If it is set, the test
// binary runs that server instead of the tests, which lets the examples kill a real process.
const asServer = "RAFTARIUM_TEST_SERVER"

// serve runs the server configured by asServer until its standard input is closed.
func serve() error {
	var cfg server.Config
	if err := json.Unmarshal([]byte(os.Getenv(asServer)), &cfg); err != nil {
		return err
	}
	l, err := net.FileListener(os.NewFile(3, "listener"))
	if err != nil {
		return err
	}
	cfg.Listener, cfg.Log = l, slog.New(slog.NewTextHandler(io.Discard, nil))
	s, err := server.New(cfg)
	if err == nil {
		err = s.Start(context.Background())
	}
	if err == nil {
		_, err = io.Copy(io.Discard, os.Stdin)
	}
	return err
}

// threeServers starts a cluster of three server processes. killLeader kills the leader's process,
// and stop kills the remaining ones.
func threeServers() (addresses []string, killLeader, stop func()) {
	members, listeners := map[raft.NodeID]string{}, map[raft.NodeID]*os.File{}
	processes := map[raft.NodeID]*exec.Cmd{}
	for _, id := range []raft.NodeID{1, 2, 3} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(err)
		file, err := l.(*net.TCPListener).File()
		must(errors.Join(err, l.Close()))
		members[id], listeners[id] = l.Addr().String(), file
		addresses = append(addresses, l.Addr().String())
	}
	cluster := uuid.New()
	for id, file := range listeners {
		cfg, err := json.Marshal(map[string]any{"ID": id, "Members": members, "Cluster": cluster,
			"Secret": "known to all members", "Store": "memory", "New": true})
		must(err)
		p := exec.Command(os.Args[0])
		p.Env = append(os.Environ(), asServer+"="+string(cfg))
		p.ExtraFiles = []*os.File{file}
		_, err = p.StdinPipe() // the pipe is closed when this process exits or crashes
		must(errors.Join(err, p.Start(), file.Close()))
		processes[id] = p
	}
	kill := func(id raft.NodeID) {
		_ = processes[id].Process.Kill()
		_ = processes[id].Wait() // the error only reports the kill
		delete(processes, id)
	}
	killLeader = func() {
		c, err := client.New(addresses, client.Options{})
		must(err)
		defer c.Close()
		for {
			status, err := c.Status(context.Background())
			must(err)
			if status.Leader != nil {
				kill(*status.Leader)
				return
			}
		}
	}
	stop = func() {
		for id := range processes {
			kill(id)
		}
	}
	return addresses, killLeader, stop
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
