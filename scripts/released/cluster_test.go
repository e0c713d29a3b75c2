package released

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/apitest"
)

// waitTimeout is the timeout of each wait. It is long because the machine may be busy.
const waitTimeout = 40 * time.Second

// pollInterval is the interval between two requests while waiting. Without it, the polling loop would take
// CPU time away from the servers.
const pollInterval = 5 * time.Millisecond

// secret is the shared secret with which the members of a test cluster authenticate to each other.
const secret = "0123456789abcdefXYZ"

// cluster is a set of local server processes, which may run different releases.
type cluster struct {
	t         *testing.T
	dir       string // contains one data directory per server, named by its ID
	machine   string
	addresses []string // indexed by server ID - 1
	flags     []string // extra flags for 'raftarium serve'; they override the defaults
	founders  int      // number of servers in the initial configuration
	processes []*exec.Cmd
	logs      []*bytes.Buffer
	token     string // bearer token that request sends
	api       *apitest.Client
}

// newCluster allocates addresses for a cluster whose data directories are in dir. It starts no
// server.
func newCluster(t *testing.T, dir, machine string, servers, founders int) *cluster {
	c := &cluster{t: t, dir: dir, machine: machine, founders: founders, token: secret,
		api:       apitest.New(t),
		processes: make([]*exec.Cmd, servers), logs: make([]*bytes.Buffer, servers)}
	for i := range servers {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close() // hold every port until all are allocated, so that they differ
		c.addresses = append(c.addresses, l.Addr().String())
		c.logs[i] = &bytes.Buffer{}
	}
	if err := os.WriteFile(filepath.Join(dir, "secret"), []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.stopAll)
	return c
}

// start starts the server id with the given raftarium binary.
func (c *cluster) start(program string, id int) {
	c.t.Helper()
	var began, joined []string
	for i, a := range c.addresses {
		if i < c.founders {
			began = append(began, fmt.Sprintf("%d=%s", i+1, a))
		} else {
			joined = append(joined, fmt.Sprintf("%d=%s", i+1, a))
		}
	}
	args := []string{"serve", "--id", fmt.Sprint(id), "--peers", strings.Join(began, ","),
		"--cluster", "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11", "--machine", c.machine,
		"--secret-file", filepath.Join(c.dir, "secret"),
		"--data", filepath.Join(c.dir, fmt.Sprint(id))}
	if len(joined) > 0 {
		args = append(args, "--joined", strings.Join(joined, ","))
	}
	cmd := exec.Command(program, append(args, c.flags...)...)
	cmd.Stdout, cmd.Stderr = c.logs[id-1], c.logs[id-1]
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.processes[id-1] = cmd
}

// stop sends SIGTERM to a server and waits until it has exited.
func (c *cluster) stop(id int) {
	if p := c.processes[id-1]; p != nil {
		_ = p.Process.Signal(syscall.SIGTERM) // the process may already have exited
		_ = p.Wait()
		c.processes[id-1] = nil
	}
}

func (c *cluster) stopAll() {
	for i := range c.processes {
		c.stop(i + 1)
	}
	if c.t.Failed() {
		for i, l := range c.logs {
			c.t.Logf("the log of S%d:\n%s", i+1, l)
		}
	}
}

// do sends a request that must succeed, also across an election, and returns the response body.
func (c *cluster) do(id int, method, path, body string) string {
	c.t.Helper()
	return c.api.Must(method, "http://"+c.addresses[id-1]+path, body, "Authorization",
		"Bearer "+c.token).Body
}

// awaitGroup waits until a server has started a Raft group. Until then, earlier releases respond
// with 404.
func (c *cluster) awaitGroup(id int, name string) {
	c.t.Helper()
	for end := time.Now().Add(waitTimeout); ; time.Sleep(pollInterval) {
		groups := c.do(id, "GET", "/v1/groups", "")
		if strings.Contains(groups, `"name":"`+name+`"`) {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("S%d does not start the group %s: %s", id, name, groups)
		}
	}
}

// request sends a single request to the first server, without retries, and returns the response.
func (c *cluster) request(method, path, body string) (status int, header http.Header, answer string) {
	c.t.Helper()
	req, err := http.NewRequest(method, "http://"+c.addresses[0]+path, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatalf("%s %s: %v", method, path, err)
	}
	return resp.StatusCode, resp.Header, string(b)
}
