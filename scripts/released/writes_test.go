package released

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// Servers of release 0.1 skip operations that they do not know. The current leader must
// therefore reject such writes until the last server is upgraded, so that all servers end up with
// the same data.
func TestNewWritesWaitForTheLastUpgrade(t *testing.T) {
	old := v01.program(t)
	c := newCluster(t, t.TempDir(), 3, 3)
	c.startAll(old)
	const write = `{"writes":[{"key":"new","value":"1","ifAbsent":true}]}`
	for id := 1; id <= 2; id++ {
		c.do(id, "PUT", "/v1/kv/x", "1")
		c.stop(id)
		c.start(currentBinary, id)
		c.do(id, "PUT", "/v1/kv/x", "1")
		if status, _, answer := c.request("POST", "/v1/kv", write); status == http.StatusOK {
			t.Fatalf("with S%d upgraded the write is taken: %s", id, answer)
		}
	}
	for end := time.Now().Add(waitTimeout); ; time.Sleep(pollInterval) {
		status, _, answer := c.request("POST", "/v1/kv", write)
		if status == http.StatusConflict && strings.Contains(answer, "older version") {
			break
		}
		if status == http.StatusOK || time.Now().After(end) {
			t.Fatalf("while S3 runs 0.1: %d %s", status, answer)
		}
	}
	c.stop(3)
	c.start(currentBinary, 3)
	c.do(3, "POST", "/v1/kv", write)
	for id := 1; id <= 3; id++ {
		if got := c.do(id, "GET", "/v1/kv/new", ""); got != "1" {
			t.Errorf("S%d has %q", id, got)
		}
	}
}
