package server_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// keyWatch is an open response of GET /v1/watch.
type keyWatch struct {
	t     testing.TB
	lines *bufio.Reader
	start raft.Index // the index in the first line of the response
}

// watchKeys opens a watch, retrying until the server accepts it, and reads the first line.
func (c *cluster) watchKeys(id raft.NodeID, path string) *keyWatch {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 4*patience)
	c.t.Cleanup(cancel)
	req, err := http.NewRequestWithContext(ctx, "GET", "http://"+c.members[id]+path, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	var resp *http.Response
	c.until(id.String()+" accepts "+path, func() bool {
		if resp, err = http.DefaultClient.Do(req); err != nil {
			c.t.Fatal(err)
		}
		if resp.StatusCode == http.StatusServiceUnavailable {
			_ = resp.Body.Close()
		}
		return resp.StatusCode != http.StatusServiceUnavailable
	})
	c.t.Cleanup(func() { _ = resp.Body.Close() })
	if resp.StatusCode != http.StatusOK || resp.Header.Get("X-Accel-Buffering") != "no" {
		c.t.Fatalf("%s: %s, %v", path, resp.Status, resp.Header)
	}
	w := &keyWatch{t: c.t, lines: bufio.NewReader(resp.Body)}
	first, text := w.next()
	if w.start = first.Index; text != fmt.Sprintf(`{"index":%d}`, w.start) {
		c.t.Fatalf("the first line is %s", text)
	}
	return w
}

func (w *keyWatch) next() (line wire.WatchLine, text string) {
	w.t.Helper()
	text, err := w.lines.ReadString('\n')
	if err == nil {
		err = json.Unmarshal([]byte(text), &line)
	}
	if err != nil {
		w.t.Fatalf("reading a line, %.100q: %v", text, err)
	}
	return line, strings.TrimSpace(text)
}

// event returns the next line that is not a progress line.
func (w *keyWatch) event() (line wire.WatchLine, text string) {
	w.t.Helper()
	for len(line.Changes) == 0 && line.Error == "" {
		line, text = w.next()
	}
	return line, text
}

// expect checks that the next line has the index of write and the given changes.
func (w *keyWatch) expect(write answer, changes string) {
	w.t.Helper()
	want := `{"index":` + write.header.Get(wire.HeaderIndex) + `,"changes":[` + changes + `]}`
	if _, got := w.event(); got != want {
		w.t.Errorf("got %s, want %s", got, want)
	}
}

func (w *keyWatch) expectEnd(status int, says string) wire.WatchLine {
	w.t.Helper()
	line, text := w.event()
	if line.Status != status || !strings.Contains(line.Error, says) {
		w.t.Errorf("the stream ends with %.200s, want %d and %q", text, status, says)
	}
	if rest, err := w.lines.ReadString('\n'); err == nil {
		w.t.Errorf("after the error came %s", rest)
	}
	return line
}

func TestWatchStreamsChangesFromEveryServer(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.AllowFaults = true
	})
	c.leader()
	before := c.must(1, "PUT", "/v1/kv/a/1", "before")
	key, prefix := c.watchKeys(1, "/v1/watch?key=a/1"), c.watchKeys(2, "/v1/watch?prefix=a/")
	all := c.watchKeys(3, "/v1/watch?prefix=&from=1")
	all.expect(before, `{"type":"put","key":"a/1","value":"before"}`)

	// This write adds a group, and must not appear in the watch.
	c.must(1, "POST", "/v1/groups", `{"name":"g"}`, "Authorization", "Bearer a token")
	other := c.must(1, "PUT", "/v1/kv/a", "")
	batch := c.must(1, "POST", "/v1/kv", `{"writes":[{"key":"a/1","delete":true},`+
		`{"keyBase64":"YS//","valueBase64":"/w=="},{"key":"b","value":"<\n>"}]}`)
	deleted, binary := `{"type":"delete","key":"a/1"}`,
		`{"type":"put","keyBase64":"YS//","valueBase64":"/w=="}`
	key.expect(batch, deleted)
	prefix.expect(batch, deleted+","+binary)
	all.expect(other, `{"type":"put","key":"a","value":""}`)
	all.expect(batch, deleted+","+binary+`,{"type":"put","key":"b","value":"<\n>"}`)

	last := c.must(1, "PUT", "/v1/kv/b", "x").header.Get(wire.HeaderIndex)
	// progress lines advance the index of an idle watch
	for text := ""; text != `{"index":`+last+`}`; {
		_, text = key.next()
	}

	// S2 and S3 never campaign, so they keep reporting S1 as the leader, as learners would.
	c.cut(2, `{"from":[1,3],"to":[1,3]}`)
	prefix.expectEnd(http.StatusServiceUnavailable, "leader")
	if a := c.ask(2, "HEAD", "/v1/watch?key=a&from=1", ""); a.status != 503 {
		t.Errorf("a server that is cut off answers %d", a.status)
	}
	c.cut(2, `{}`)
	c.ready(2)
	c.changed(1, `{"remove":[3]}`)
	all.event()
	all.expectEnd(http.StatusServiceUnavailable, "removed")
}

func TestWatchLeavesAGroupQuiescent(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, quiescingSoon("a"))
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1")
	var watches []*keyWatch
	for id := range c.servers {
		watches = append(watches, c.watchKeys(id, "/v1/groups/a/watch?key=x"))
	}
	c.awaitQuiescent(1)
	// Any server that wakes up, however briefly, makes the leader send heartbeats.
	const heartbeats = `messages_sent_total{class="heartbeat",group="a"}`
	leader := *c.groups(1)[1].Leader
	before := c.metric(leader, heartbeats)
	// This is longer than the time after which a leaderless server ends a watch. Counting progress
	// lines would not ensure that, because some of them are already buffered.
	for start := time.Now(); time.Since(start) < 4*time.Second; {
		for _, w := range watches {
			if line, text := w.next(); line.Error != "" {
				t.Fatal(text)
			}
		}
	}
	if after := c.metric(leader, heartbeats); after != before {
		t.Errorf("the group woke up: the leader's heartbeats went from %s to %s", before, after)
	}
	write := c.must(1, "PUT", "/v1/groups/a/kv/x", "2")
	for _, w := range watches {
		w.expect(write, `{"type":"put","key":"x","value":"2"}`)
	}
}

// The watchers stop reading while the test writes more data than the change history and the socket
// buffers can hold.
func TestASlowWatcherGetsAnErrorAndDelaysNobody(t *testing.T) {
	testenv.SkipIfShort(t)
	// Not parallel: moving megabytes takes seconds of CPU time under the race detector.
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Groups, cfg.MaxWaiting, cfg.StreamTime = []string{"a"}, 2, time.Hour
	})
	const watchX = "/v1/groups/a/watch?key=x"
	slow, stuck := c.watchKeys(1, watchX), c.watchKeys(1, watchX)
	quiet := c.watchKeys(1, "/v1/groups/a/watch?key=y")
	for range 16 {
		c.must(1, "PUT", "/v1/groups/a/kv/x", strings.Repeat("v", 1<<20))
	}
	quiet.expect(c.must(1, "PUT", "/v1/groups/a/kv/y", "1"), `{"type":"put","key":"y","value":"1"}`)

	line, _ := slow.event()
	for want := slow.start + 1; line.Error == ""; want++ {
		if line.Index != want {
			t.Fatalf("index %d came instead of %d", line.Index, want)
		}
		line, _ = slow.event()
	}
	if line.Status != http.StatusGone || line.FirstIndex <= line.Index+1 {
		t.Errorf("the slow watcher's stream ends with %+v", line)
	}
	a := c.ask(1, "GET", fmt.Sprint(watchX, "&from=", stuck.start+1), "")
	if first := strconv.Itoa(int(line.FirstIndex)); a.status != http.StatusGone ||
		a.header.Get(wire.HeaderIndex) != first || !strings.Contains(a.body, "index "+first) {
		t.Errorf("a watch from a discarded index: %d %v %s", a.status, a.header, a.body)
	}

	c.shutdown(1)
	quiet.expectEnd(http.StatusServiceUnavailable, raft.WhyStopping.String())
}

func TestBadWatchRequestsAreRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Machine = "ledger" })
	for query, says := range map[string]string{
		"key=":                             "the key is empty",
		"from=3":                           "either key=KEY or prefix=PREFIX",
		"key=a&prefix=a":                   "either key=KEY or prefix=PREFIX",
		"key=a&key=b":                      "more than once",
		"key=a&from=0":                     "at least 1",
		"key=a&from=-1":                    "at least 1",
		"key=a&since=1":                    "is not known",
		"key=%zz":                          "invalid URL escape",
		"key=" + strings.Repeat("k", 1025): "at most 1024",
	} {
		a := c.ask(1, "GET", "/v1/watch?"+query, "")
		if a.status != http.StatusBadRequest || !strings.Contains(a.body, says) {
			t.Errorf("%.30s: %d %s", query, a.status, a.body)
		}
	}
	for _, test := range []struct {
		method string
		header []string
		status int
		says   string
	}{
		{"GET", nil, http.StatusConflict, "read 0 --follow"},
		{"POST", nil, http.StatusMethodNotAllowed, "use GET"},
		{"GET", []string{"X-Forwarded-For", "192.0.2.1"}, http.StatusUnauthorized, "token"},
	} {
		a := c.ask(1, test.method, "/v1/watch?key=a", "", test.header...)
		if a.status != test.status || !strings.Contains(a.body, test.says) {
			t.Errorf("%s with %v: %d %s", test.method, test.header, a.status, a.body)
		}
	}
}

func TestAWatchCannotStartBeyondTheLog(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	c.leader()
	last := indexOf(t, c.must(1, "PUT", "/v1/kv/x", "1"))
	for id := range c.servers {
		if w := c.watchKeys(id, fmt.Sprint("/v1/watch?key=x&from=", last+1)); uint64(w.start) != last {
			t.Errorf("a watch on %v starts after index %d, not %d", id, w.start, last)
		}
		for _, from := range []uint64{last + 100, math.MaxUint64} {
			a := c.request(id, "HEAD", fmt.Sprint("/v1/watch?key=x&from=", from), "")
			if a.status != http.StatusConflict || indexOf(t, a) < last || indexOf(t, a) >= from {
				t.Fatalf("a watch on %v from index %d: %d %v", id, from, a.status, a.header)
			}
		}
		a := c.request(id, "GET", fmt.Sprint("/v1/watch?key=x&from=", last+100), "")
		if p := a.problem(t); p.Why != "futureIndex" || !strings.Contains(p.Error, "restore") {
			t.Errorf("the error is %s", a.body)
		}
	}
}

// S3 misses a write, and the watch resumes after that write before the next heartbeat repairs it.
func TestAWatchResumesOnAFollowerThatLags(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.AllowFaults = true
	})
	c.leader()
	c.ready(3)
	c.cut(3, `{"from":[1]}`)
	missed := indexOf(t, c.must(1, "PUT", "/v1/kv/x", "missed"))
	path := fmt.Sprint("/v1/watch?key=x&from=", missed+1)
	c.cut(3, `{}`)
	w := c.watchKeys(3, path)
	if a := c.ask(3, "GET", "/v1/kv/x?stale", ""); a.body != "missed" {
		t.Errorf("S3 reports progress up to index %d, but has not applied it: %s", w.start, a.body)
	}
	w.expect(c.must(1, "PUT", "/v1/kv/x", "next"), `{"type":"put","key":"x","value":"next"}`)
}

func TestStreamsAskProxiesNotToBuffer(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Machine = "ledger" })
	c.must(1, "POST", "/v1/ledger", "x")
	for _, path := range []string{"/v1/ledger/from/0", "/v1/backup"} { // watchKeys checks watches
		resp, err := http.Get("http://" + c.members[1] + path)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.Header.Get("X-Accel-Buffering") != "no" {
			t.Errorf("%s: %s, %v", path, resp.Status, resp.Header)
		}
	}
}
