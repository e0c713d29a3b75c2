package server_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// This test stops the servers of a cluster one at a time, and checks the health endpoints of the
// remaining servers.
func TestReadyWhileClientsAreServed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	for id := range c.members {
		c.ready(id)
	}
	c.changed(1, `{"remove":[3]}`)
	c.unready(3, "removed", "removed")
	c.shutdown(2)
	c.unready(1, "noLeader", "cannot reach a majority")
	if a := c.ask(1, "GET", "/healthz", ""); a.status != 200 {
		t.Errorf("a server that waits for others would be started again: %d %s", a.status, a.body)
	}
	c.start(2)
	c.ready(1)
}

// ready waits until GET /readyz succeeds on a server.
func (c *cluster) ready(id raft.NodeID) {
	c.t.Helper()
	c.until(id.String()+" is ready", func() bool {
		a := c.ask(id, "GET", "/readyz", "")
		if a.status != http.StatusOK && a.status != http.StatusServiceUnavailable {
			c.t.Fatalf("/readyz of %v: %d %s", id, a.status, a.body)
		}
		return a.status == http.StatusOK
	})
}

// unready waits until GET /readyz fails on a server with the given reason and message.
func (c *cluster) unready(id raft.NodeID, why, says string) {
	c.t.Helper()
	var a answer
	c.until(id.String()+" is not ready: "+why, func() bool {
		a = c.ask(id, "GET", "/readyz", "")
		return a.status == http.StatusServiceUnavailable && strings.Contains(a.body, `"why":"`+why+`"`)
	})
	if !strings.Contains(a.body, says) || a.header.Get("Retry-After") == "" {
		c.t.Errorf("%v says %s, not %q", id, a.body, says)
	}
}

// A server with the memory store has lost its data after a restart, so it is not ready until it has
// caught up.
func TestNotReadyInDoubt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, inMemory)
	c.leader()
	for id := range raft.NodeID(3) {
		c.shutdown(id + 1)
	}
	c.start(1)
	c.unready(1, "doubtful", "has caught up")
}

// A follower with a full disk is not ready, because its reads would wait for entries that it cannot
// persist.
func TestNotReadyWhenTheDiskIsFullAndOthersGoOn(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 3, fixedLeader)
	id, value := c.follower(), strings.Repeat("x", 50_000)
	c.ready(id)
	disks[id].Room(disks[id].Used() + 500_000)
	for i := 0; !c.saysFull(id); i++ {
		c.must(c.leader(), "PUT", fmt.Sprintf("/v1/kv/%d", i), value)
	}
	c.must(c.leader(), "PUT", "/v1/kv/x", value)
	c.unready(id, "diskFull", "the disk is full")
	disks[id].Room(0)
	c.ready(id)
}

// Load balancers and Kubernetes send health probes with arbitrary Host headers, so the health
// endpoints must accept any host. A malicious page can then reach them too, through DNS rebinding,
// so they must reveal nothing except the server's health.
func TestProbesNeedNoNameAndNoOrigin(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.ready(1)
	for _, path := range []string{"/healthz", "/readyz"} {
		for _, request := range []string{
			"GET " + path + " HTTP/1.0\r\n\r\n",
			"HEAD " + path + " HTTP/1.0\r\n\r\n",
			"GET " + path + " HTTP/1.1\r\nHost: 10.1.2.3:7001\r\nUser-Agent: kube-probe/1.32\r\n\r\n",
			"GET " + path + " HTTP/1.1\r\nHost: any.example\r\nOrigin: http://any.example\r\n\r\n",
		} {
			if says := c.raw(1, request); !strings.Contains(says, " 200 OK\r\n") ||
				strings.HasPrefix(request, "GET") != strings.HasSuffix(says, "{\"ok\":true}\n") {
				t.Errorf("%q is answered %q", request, says)
			}
		}
		request := "POST " + path + " HTTP/1.1\r\nHost: any.example\r\n\r\n"
		if says := c.raw(1, request); !strings.Contains(says, " 403 ") {
			t.Errorf("%q is answered %q", request, says)
		}
		a := c.ask(1, "POST", path, "")
		if a.status != http.StatusMethodNotAllowed || a.header.Get("Allow") != "GET, HEAD" {
			t.Errorf("POST %s: %d %v", path, a.status, a.header)
		}
	}
}

// raw sends the text of an HTTP request verbatim, and returns the complete response.
func (c *cluster) raw(id raft.NodeID, request string) string {
	c.t.Helper()
	conn, err := net.Dial("tcp", c.members[id])
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, request); err != nil {
		c.t.Fatal(err)
	}
	method, _, _ := strings.Cut(request, " ")
	resp, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: method})
	if err != nil {
		c.t.Fatalf("%q: %v", request, err)
	}
	defer resp.Body.Close()
	var text strings.Builder
	fmt.Fprintf(&text, "%s %s\r\n", resp.Proto, resp.Status)
	if _, err := io.Copy(&text, resp.Body); err != nil {
		c.t.Fatal(err)
	}
	return text.String()
}
