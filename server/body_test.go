package server_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

// upload starts a PUT request with a 1 MiB value, but sends only the headers and the start of the
// body. The parameter sent is the number of body bytes to send.
func (c *cluster) upload(key string, sent int) net.Conn {
	c.t.Helper()
	conn, err := net.Dial("tcp", c.members[1])
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	if _, err := fmt.Fprintf(conn, "PUT /v1/kv/%s HTTP/1.1\r\nHost: localhost\r\n"+
		"Content-Length: %d\r\n\r\n%s", key, machine.MaxValue, strings.Repeat("v", sent)); err != nil {
		c.t.Fatal(err)
	}
	return conn
}

// bodies returns how many bytes of memory the server uses for the bodies of requests in flight.
func (c *cluster) bodies() float64 {
	c.t.Helper()
	held, err := strconv.ParseFloat(c.metric(1, "request_body_bytes"), 64)
	if err != nil {
		c.t.Fatal(err)
	}
	return held
}

func TestSlowUploadsLeaveRoomForOthers(t *testing.T) {
	t.Parallel()
	const most = 4 << 20
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.MaxBytes = most })
	c.leader()
	for i := range 50 { // these uploads declare 50 MiB in total, but send only 250 bytes
		c.upload(fmt.Sprint("slow", i), 5)
	}
	c.until("all uploads have begun", func() bool { return c.bodies() >= 50*5 })
	large := strings.Repeat("v", machine.MaxValue)
	if a := c.ask(1, "PUT", "/v1/kv/large", large); a.status != http.StatusOK {
		t.Errorf("a large write beside slow ones: %d %s", a.status, a.body)
	}
	c.until("the large write's memory is released", func() bool { return c.bodies() < machine.MaxValue })
	// Three buffers of 1 MiB leave no room for a fourth. The uploads start one after another, because
	// concurrent ones can cause each other to be refused, which frees their memory again.
	for i := 1; i <= 3; i++ {
		c.upload(fmt.Sprint("half", i), machine.MaxValue/2+1)
		c.until("the upload has its buffer", func() bool { return c.bodies() >= float64(i*machine.MaxValue) })
	}
	if a := c.ask(1, "PUT", "/v1/kv/large", large); a.status != http.StatusServiceUnavailable ||
		!strings.Contains(a.problem(t).Error, "the bodies of other requests take") {
		t.Errorf("a large write beside three others: %d %s", a.status, a.body)
	}
	if a := c.ask(1, "PUT", "/v1/kv/small", "v"); a.status != http.StatusOK {
		t.Errorf("a small write beside all of them: %d %s", a.status, a.body)
	}
}

func TestABodyArrivesWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	for _, size := range []int{0, 1, 4095, 4096, 4097, 100_000, machine.MaxValue} {
		value := strings.Repeat("v", size)
		// send the body once with Content-Length and once without
		for _, body := range []io.Reader{strings.NewReader(value),
			io.MultiReader(strings.NewReader(value))} {
			req, err := http.NewRequest("PUT", "http://"+c.members[1]+"/v1/kv/x", body)
			if err != nil {
				t.Fatal(err)
			}
			resp, err := c.api.HTTP.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			_ = resp.Body.Close()
			if got := c.ask(1, "GET", "/v1/kv/x", ""); resp.StatusCode != 200 || got.body != value {
				t.Errorf("%d bytes: %d, and %d bytes came back", size, resp.StatusCode, len(got.body))
			}
		}
	}
	c.until("the memory is given back", func() bool { return c.bodies() == 0 })
}
