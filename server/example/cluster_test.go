//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/example/boltkv"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// programVariable makes the test binary run as the example program.
	programVariable = "EXAMPLE_RUN_MAIN"
	resumed         = "resumes from its stored position"
	snapshotEvery   = 100
)

func TestMain(m *testing.M) {
	if os.Getenv(programVariable) == "" {
		os.Exit(m.Run())
	}
	go func() { // stdin is closed if the test process dies
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	main()
}

// cluster runs each server as a process. Server N has the files raftN, N.db and N.log.
type cluster struct {
	t         *testing.T
	dir       string
	uuid      uuid.UUID
	addresses []string
	running   map[int]*exec.Cmd
	client    *client.Client
}

func startCluster(t *testing.T, size int) *cluster {
	c := &cluster{t: t, dir: t.TempDir(), uuid: uuid.New(), addresses: ports.MustReserve(t, size),
		running: map[int]*exec.Cmd{}}
	must(t, os.WriteFile(c.path("secret"), []byte(uuid.NewString()), 0o600))
	t.Cleanup(func() {
		for id := range c.running {
			c.kill(id)
			if t.Failed() {
				t.Logf("the log of server %d:\n%s", id, c.log(id))
			}
		}
	})
	for id := 1; id <= size; id++ {
		c.start(id)
	}
	var err error
	c.client, err = client.New(c.addresses, client.Options{Cluster: c.uuid.String()})
	must(t, err)
	t.Cleanup(c.client.Close)
	return c
}

func (c *cluster) path(name ...any) string { return filepath.Join(c.dir, fmt.Sprint(name...)) }

// start starts a server with an empty log file. The flags override the usual ones.
func (c *cluster) start(id int, flags ...string) {
	program, err := os.Executable()
	must(c.t, err)
	cmd := exec.Command(program, "-members", strings.Join(c.addresses, ","), "-id", fmt.Sprint(id),
		"-cluster", c.uuid.String(), "-dir", c.path("raft", id), "-db", c.path(id, ".db"),
		"-snapshot-every", fmt.Sprint(snapshotEvery))
	cmd.Args = append(append(cmd.Args, flags...), "serve")
	log, err := os.Create(c.path(id, ".log"))
	must(c.t, err)
	defer log.Close()
	cmd.Dir, cmd.Stderr, cmd.Env = c.dir, log, append(os.Environ(), programVariable+"=1")
	_, err = cmd.StdinPipe()
	must(c.t, err)
	must(c.t, cmd.Start())
	c.running[id] = cmd
}

// kill sends SIGKILL to the servers, and waits until they have exited.
func (c *cluster) kill(ids ...int) {
	for _, id := range ids {
		_ = c.running[id].Process.Kill()
	}
	for _, id := range ids {
		_ = c.running[id].Wait()
		delete(c.running, id)
		if log := c.log(id); strings.Contains(log, "DATA RACE") {
			c.t.Errorf("server %d has a data race:\n%s", id, log)
		}
	}
}

func (c *cluster) log(id int) string {
	log, err := os.ReadFile(c.path(id, ".log"))
	must(c.t, err)
	return string(log)
}

func (c *cluster) wantLog(id int, text string) {
	c.t.Helper()
	if !strings.Contains(c.log(id), text) {
		c.t.Fatalf("server %d has not logged %q", id, text)
	}
}

// get waits until a server can serve a linearizable read from its database, and returns the value.
func (c *cluster) get(id int, key string) string {
	c.t.Helper()
	var value []byte
	waitFor(c.t, fmt.Sprint("a read on server ", id), func() bool {
		response, err := http.Post("http://"+c.addresses[id-1]+"/v1/call/get",
			"application/octet-stream", strings.NewReader(key))
		if err != nil {
			return false
		}
		defer response.Body.Close()
		value, err = io.ReadAll(response.Body)
		return err == nil && response.StatusCode == http.StatusOK
	})
	return string(value)
}

func (c *cluster) wantValue(id int, key string, want any) {
	c.t.Helper()
	if got := c.get(id, key); got != fmt.Sprint(want) {
		c.t.Fatalf("%s is %q on server %d, want %v", key, got, id, want)
	}
}

// increment is for a cluster of one server, in which no election can make an outcome unknown.
func (c *cluster) increment(key string, times int) {
	c.t.Helper()
	for range times {
		_, err := c.client.Call(c.t.Context(), "write", boltkv.Increment([]byte(key)))
		must(c.t, err)
	}
}

// status returns a running server's own status.
func (c *cluster) status(id int) wire.NodeStatus {
	c.t.Helper()
	response, err := http.Get("http://" + c.addresses[id-1] + "/v1/status")
	must(c.t, err)
	defer response.Body.Close()
	var metadata wire.Metadata
	must(c.t, json.NewDecoder(response.Body).Decode(&metadata))
	return metadata.Nodes[0]
}

func waitFor(t *testing.T, what string, reached func() bool) {
	t.Helper()
	for start := time.Now(); !reached(); time.Sleep(5 * time.Millisecond) {
		if time.Since(start) > time.Minute {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
