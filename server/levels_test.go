package server_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// restartWithoutS3 stops all servers, deletes their addresses files, and starts S1 and S2.
func (c *cluster) restartWithoutS3() {
	c.t.Helper()
	for id := range c.servers {
		c.shutdown(id)
	}
	for _, id := range []raft.NodeID{1, 2} {
		if err := os.RemoveAll(filepath.Join(c.dir, id.String(), "addresses")); err != nil {
			c.t.Fatal(err)
		}
		c.start(id)
	}
}

func TestOnlyTheFirstNewWriteNeedsAllVersions(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.SnapshotEvery = 5 })
	c.must(1, "PUT", "/v1/kv/x", "1")
	c.restartWithoutS3()
	refused := func(status int, why, text string) {
		t.Helper()
		var a answer
		c.until("the write is refused with "+why, func() bool {
			a = c.ask(2, "PUT", "/v1/kv/lease?ttl=1h", "mine")
			return a.problem(t).Why == why
		})
		if a.status != status || !strings.Contains(a.body, text) {
			t.Errorf("%d %s", a.status, a.body)
		}
	}
	refused(http.StatusServiceUnavailable, "unannounced",
		"start it, or remove it with 'raftarium members remove 3'")
	hello := c.hello()
	hello.From, hello.Level = 3, 2
	text, _ := json.Marshal(hello)
	for id := range c.servers {
		conn := c.dial(t.Context(), id, "/v1/peer?from=3")
		if err := conn.Write(t.Context(), websocket.MessageText, text); err != nil {
			t.Fatal(err)
		}
	}
	refused(http.StatusConflict, "oldMember", "S3 has an older version")
	c.must(2, "PUT", "/v1/kv/y?if-absent", "a write that S3 knows")

	c.start(3)
	c.until("S3 has announced its new version", func() bool {
		for _, id := range []raft.NodeID{1, 2} {
			if !strings.Contains(c.must(id, "GET", "/metrics", "").body, `feature_level{peer="S3"} 4`) {
				return false
			}
		}
		return c.request(2, "PUT", "/v1/kv/lease?ttl=1h", "mine").status == http.StatusOK
	})
	// Only the snapshots preserve the level once the key is deleted and the log is compacted.
	deleted, _ := strconv.Atoi(c.must(1, "DELETE", "/v1/kv/lease", "").header.Get("X-Raftarium-Index"))
	c.until("the log is compacted", func() bool {
		c.must(1, "PUT", "/v1/kv/x", "1")
		return min(c.servers[1].Status().Snapshot.Index, c.servers[2].Status().Snapshot.Index) > raft.Index(deleted)+5
	})
	c.restartWithoutS3()
	c.must(2, "PUT", "/v1/kv/lease?ttl=1h&if-absent", "mine")
	c.must(1, "POST", "/v1/admin/change", `{"learn":[4],"addresses":{"4":"`+c.members[3]+`"}}`,
		"Authorization", "Bearer a token")
	c.must(2, "PATCH", "/v1/kv/lease", "")
	c.must(2, "DELETE", "/v1/kv/lease?if-value=mine", "")
}

func TestRenewalsAreAcceptedBeyondTheLimitsOfRequests(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.MaxWaiting, cfg.MaxBytes, cfg.AllowFaults, cfg.Timeout = 1, 20, true, patience
	})
	c.must(1, "PUT", "/v1/kv/lease?ttl=1h", "1")
	// The long expected value makes the renewal exceed the memory budget. It does not match the
	// key's value, so an admitted renewal fails its condition.
	large := machine.Command{Op: machine.OpRenew, Key: "lease", Expect: strings.Repeat("x", 30)}
	for id := range c.servers {
		got := c.roundTrip(c.dial(t.Context(), id, multiplex.Path),
			command(1, machine.OpPut, "x", "1"), command(2, machine.OpRenew, "lease", ""))
		if got[1].Status != http.StatusServiceUnavailable || got[2].Status != http.StatusOK {
			t.Errorf("two requests at %v, which admits one: %+v", id, got)
		}
		c.must(id, "POST", "/v1/kv", string(large.Encode()), "Content-Type", "application/octet-stream")
	}
	c.cut(1, `{"to":[2]}`) // so that requests wait
	answers := make(chan answer, 2)
	for i, method := range []string{"PUT", "PATCH"} {
		go func() { answers <- c.ask(1, method, "/v1/kv/lease?ttl=1h", "") }()
		c.until(method+" waits", func() bool { return c.servers[1].Status().Waiting > i })
	}
	c.cut(1, `{}`)
	for range 2 {
		if a := <-answers; a.status != http.StatusOK {
			t.Errorf("%d %s", a.status, a.body)
		}
	}
}

func TestALeaderAcceptsRenewalsUntilItStepsDown(t *testing.T) {
	t.Parallel()
	var c *cluster
	c = newCluster(t, 1, func(cfg *server.Config) {
		cfg.Observe = func(s server.Step) {
			if s != server.StepStepDown {
				return
			}
			if a := c.ask(1, "PATCH", "/v1/kv/lease", ""); a.status != http.StatusOK {
				t.Errorf("a renewal during the shutdown: %d %s", a.status, a.body)
			}
		}
	})
	c.must(1, "PUT", "/v1/kv/lease?ttl=1h", "1")
	c.shutdown(1)
}

func TestARetryReportsThatItLacksALongValue(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	long := strings.Repeat("v", machine.MaxCachedValue+1)
	c.must(1, "PUT", "/v1/kv/k", long)
	for i, request := range []struct {
		method, query string
		status        int
	}{
		{"PUT", "if-value=other", 412}, {"DELETE", "if-value=other", 412},
		{"PUT", "if-absent", 412}, {"PATCH", "if-value=other", 412},
		{"PATCH", "if-value=" + long, 409}, // the key has no TTL
	} {
		send := func() answer {
			return c.request(1, request.method, "/v1/kv/k?"+request.query, "", "X-Raftarium-Session",
				c.uuid.String(), "X-Raftarium-Seq", strconv.Itoa(i+1))
		}
		first, retry := send(), send()
		if first.status != request.status || first.status == 412 && !strings.Contains(first.body, long) {
			t.Errorf("request %d: %d %.200s", i, first.status, first.body)
		}
		const index = "X-Raftarium-Index"
		if p := retry.problem(t); retry.status != request.status || p.Why != "valueOmitted" ||
			p.Present != nil || retry.header.Get(index) != first.header.Get(index) {
			t.Errorf("the retry of request %d: %d %.200s", i, retry.status, retry.body)
		}
	}
}
