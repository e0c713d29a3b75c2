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

// patience bounds each wait; machines may be busy.
const patience = 40 * time.Second

// poll is the pause between two requests of a wait. Without it the wait would take the processor
// from the servers that it waits for.
const poll = 5 * time.Millisecond

// secret is what the members of a cluster share.
const secret = "0123456789abcdefXYZ"

// cluster is servers on this machine, each a process of some version.
type cluster struct {
	t         *testing.T
	dir       string // holds a data directory for each server, named by its id
	machine   string
	addresses []string // of S1, S2, ...
	flags     []string // more flags of serve, which override those of start
	founders  int      // the first servers, that the cluster began with
	processes []*exec.Cmd
	logs      []*bytes.Buffer
	token     string // that ask sends
	api       *apitest.Client
}

// newCluster prepares a cluster on the data below dir. Nothing runs yet.
func newCluster(t *testing.T, dir, machine string, servers, founders int) *cluster {
	c := &cluster{t: t, dir: dir, machine: machine, founders: founders, token: secret,
		api:       apitest.New(t),
		processes: make([]*exec.Cmd, servers), logs: make([]*bytes.Buffer, servers)}
	for i := range servers {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close() // all ports are held until all are found
		c.addresses = append(c.addresses, l.Addr().String())
		c.logs[i] = &bytes.Buffer{}
	}
	if err := os.WriteFile(filepath.Join(dir, "secret"), []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.stopAll)
	return c
}

// start runs a server with a program.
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

// stop ends a server as an operator does, and waits for its end.
func (c *cluster) stop(id int) {
	if p := c.processes[id-1]; p != nil {
		_ = p.Process.Signal(syscall.SIGTERM) // it may have ended by itself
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

// awaitGroup waits until a server has started a group. Earlier releases respond with 404 until then.
func (c *cluster) awaitGroup(id int, name string) {
	c.t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(poll) {
		groups := c.do(id, "GET", "/v1/groups", "")
		if strings.Contains(groups, `"name":"`+name+`"`) {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("S%d does not start the group %s: %s", id, name, groups)
		}
	}
}

// ask makes one request of the first server, with the token, and returns the answer.
func (c *cluster) ask(method, path, body string) (status int, header http.Header, answer string) {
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
	defer func() { _ = resp.Body.Close() }() // it has been read
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatalf("%s %s: %v", method, path, err)
	}
	return resp.StatusCode, resp.Header, string(b)
}
