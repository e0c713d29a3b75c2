package server_test

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/testhook"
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

// knowsLevelOfS3 reports whether S1 and S2 have both learned that S3 has the given level.
func (c *cluster) knowsLevelOfS3(level string) bool {
	line := `feature_level{peer="S3"} ` + level
	return strings.Contains(c.must(1, "GET", "/metrics", "").body, line) &&
		strings.Contains(c.must(2, "GET", "/metrics", "").body, line)
}

func TestAMemberThatNeverStartedBlocksNoWrite(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(context.Context, *client.Client) error{
		"lock": func(ctx context.Context, cl *client.Client) error {
			lock, err := cl.Lock(ctx, "k", time.Hour)
			if err != nil {
				return err
			}
			return lock.Unlock(ctx)
		},
		"TTL": func(ctx context.Context, cl *client.Client) error {
			_, err := cl.PutTTL(ctx, "k", nil, time.Hour)
			return err
		},
		"batch": func(ctx context.Context, cl *client.Client) error {
			_, err := cl.Write(ctx, machine.Write{Key: "k"}, machine.Write{Key: "l"})
			return err
		},
		"put if absent": func(ctx context.Context, cl *client.Client) error {
			_, err := cl.Create(ctx, "k", nil)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 0, nil)
			c.listenFor(1, 2, 3)
			_ = c.listen[3].Close()
			c.start(1)
			c.start(2)
			cl, err := client.New([]string{c.members[c.follower()]}, client.Options{})
			if err != nil {
				t.Fatal(err)
			}
			defer cl.Close()

			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			if err := write(ctx, cl); err != nil {
				t.Error(err)
			}
		})
	}
}

// No command has a level above that of every release. S3 therefore announces level 2, which stands
// to a write with a TTL as level 4 will stand to the next new kind of write.
func TestOnlyTheFirstNewWriteNeedsAllVersions(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.SnapshotEvery = 5 })
	c.must(1, "PUT", "/v1/kv/x", "1")
	c.restartWithoutS3()
	hello := c.hello()
	hello.From, hello.Level = 3, 2
	text, _ := json.Marshal(hello)
	for id := range c.servers {
		conn := c.dial(t.Context(), id, "/v1/peer?from=3")
		if err := conn.Write(t.Context(), websocket.MessageText, text); err != nil {
			t.Fatal(err)
		}
	}
	c.until("S3 has announced its old version", func() bool { return c.knowsLevelOfS3("2") })
	var a answer
	c.until("the write is refused", func() bool {
		a = c.ask(2, "PUT", "/v1/kv/lease?ttl=1h", "mine")
		return a.problem(t).Why == "oldMember"
	})
	const advice = "upgrade it, or remove it with 'raftarium members remove 3'"
	if a.status != http.StatusConflict || !strings.Contains(a.body, advice) {
		t.Errorf("%d %s", a.status, a.body)
	}
	c.must(2, "PUT", "/v1/kv/y?if-absent", "a write that S3 knows")

	c.start(3)
	c.until("S3 has announced its new version", func() bool {
		return c.knowsLevelOfS3("4") &&
			c.request(2, "PUT", "/v1/kv/lease?ttl=1h", "mine").status == http.StatusOK
	})
	// Only the snapshots preserve the level once the key is deleted and the log is compacted.
	deleted, _ := strconv.Atoi(c.must(1, "DELETE", "/v1/kv/lease", "").header.Get("X-Raftarium-Index"))
	c.until("the log is compacted", func() bool {
		c.must(1, "PUT", "/v1/kv/x", "1")
		return min(c.servers[1].Status().Snapshot.Index, c.servers[2].Status().Snapshot.Index) > raft.Index(deleted)+5
	})
	c.restartWithoutS3()
	c.until("the level is restored", func() bool {
		return c.metric(1, "feature_level") == "3" && c.metric(2, "feature_level") == "3"
	})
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
		*cfg.Observer() = func(s testhook.Step) {
			if s != testhook.StepStepDown {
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
