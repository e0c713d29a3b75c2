package deploy

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// program is the path of the raftarium binary built by TestMain.
var program string

func TestMain(m *testing.M) {
	if testenv.LeftToCheck("packaging") {
		return
	}
	dir, err := os.MkdirTemp("", "deploy")
	if err == nil {
		program = filepath.Join(dir, "raftarium")
		err = harness.Build(context.Background(), "../..", program, harness.Raftarium)
	}
	status := 1
	if err == nil {
		status = m.Run()
	} else {
		fmt.Fprintln(os.Stderr, err)
	}
	_ = os.RemoveAll(dir)
	os.Exit(status)
}

// serverSpec is the command line and environment of a server, as taken from a deployment file.
type serverSpec struct {
	command []string
	env     []string
}

// cluster runs the servers of a deployment file as local processes.
type cluster struct {
	t         *testing.T
	dir       string   // holds the secrets and one data directory per server
	addresses []string // of S1, S2, ..., including spares for servers added later
	servers   []serverSpec
	processes []*harness.Process
}

// newCluster writes a cluster's secret files and picks free ports. It starts no servers.
func newCluster(t *testing.T) *cluster {
	addresses, err := ports.Reserve(5)
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, dir: t.TempDir(), addresses: addresses}
	if err := errors.Join(os.WriteFile(c.path("secret"), []byte("secret-of-the-servers"), 0o600),
		os.WriteFile(c.path("read-token"), []byte("token-for-prometheus"), 0o600),
		os.WriteFile(c.path("token"), []byte("token-for-clients"), 0o600)); err != nil {
		t.Fatal(err)
	}
	output(t, exec.Command(program, "certs", c.path("tls"), "127.0.0.1"))
	for from, to := range map[string]string{"ca.crt": "ca.crt", "127.0.0.1.crt": "tls.crt",
		"127.0.0.1.key": "tls.key"} {
		if err := os.Rename(c.path("tls", from), c.path(to)); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(c.stop)
	return c
}

func (c *cluster) path(parts ...string) string {
	return filepath.Join(append([]string{c.dir}, parts...)...)
}

// start starts the next server from its spec. The argument pairs alternates old and new strings, as
// for strings.NewReplacer. It replaces the deployment file's addresses and paths with local ones.
func (c *cluster) start(s serverSpec, pairs ...string) {
	c.t.Helper()
	here := strings.NewReplacer(pairs...)
	s.command, s.env = slices.Clone(s.command), slices.Clone(s.env)
	for _, texts := range [][]string{s.command, s.env} {
		for i := range texts {
			texts[i] = here.Replace(texts[i])
		}
	}
	c.servers = append(c.servers, s)
	log := c.path(fmt.Sprintf("S%d.log", len(c.servers)))
	c.processes = append(c.processes, &harness.Process{Log: log, Env: s.env})
	c.launch(len(c.servers))
}

func (c *cluster) launch(id int) {
	c.t.Helper()
	if err := c.processes[id-1].Start(c.servers[id-1].command); err != nil {
		c.t.Fatal(err)
	}
}

// end stops a server with SIGTERM, as systemd and Kubernetes do.
func (c *cluster) end(id int) error { return c.processes[id-1].Stop(syscall.SIGTERM) }

func (c *cluster) stop() {
	for i, p := range c.processes {
		_ = c.end(i + 1) // it may have exited already
		if c.t.Failed() {
			c.t.Logf("the log of S%d:\n%s", i+1, p.Output())
		}
	}
}

// run runs a raftarium subcommand in a server's environment, as 'kubectl exec' does.
func (c *cluster) run(id int, args ...string) string {
	c.t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Env = c.servers[id-1].env
	return output(c.t, cmd)
}

// upgrade writes a value, performs a rolling restart, and reads the value back.
func (c *cluster) upgrade() {
	c.t.Helper()
	c.run(1, "status", "--wait", "1m")
	c.run(1, "put", "colour", "blue")
	for id := range c.servers {
		if err := c.end(id + 1); err != nil {
			c.t.Errorf("S%d ended with %v", id+1, err)
		}
		c.launch(id + 1)
		c.run(id+1, "status", "--wait", "1m")
	}
	if got := c.run(3, "get", "colour"); got != "blue" {
		c.t.Errorf("after an upgrade the colour is %q", got)
	}
}

func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
	}
	return string(out)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
