package server_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// The stream delivers entries that were appended before and after the request, and ends when the
// server shuts down.
func TestTheLedgerIsFollowed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Machine = "ledger" })
	c.leader()
	lines := `{"body":"one"}` + "\n" + `{"bodyBase64":"/w=="}` + "\n" + `{"body":"<three>"}`
	a := c.ask(1, "POST", "/v1/ledger/batch", lines)
	var places wire.LedgerEntries
	if err := json.Unmarshal([]byte(a.body), &places); err != nil || len(places.Entries) != 3 {
		t.Fatalf("%d %s", a.status, a.body)
	}
	for i, e := range places.Entries {
		if e.Index != places.Entries[0].Index+raft.Index(i) ||
			e.Pos != []uint64{0, 3, 4}[i] {
			t.Errorf("body %d is at %+v", i+1, e)
		}
	}
	resp, err := http.Get("http://" + c.members[1] + "/v1/ledger/from/0")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	stream := bufio.NewScanner(resp.Body)
	next := func() (line string) {
		for line == "" && stream.Scan() { // skip empty lines, which are keepalives
			line = stream.Text()
		}
		return line
	}
	for _, want := range []string{`"pos":"0","body":"one"}`, `"pos":"3","bodyBase64":"/w=="}`,
		`"pos":"4","body":"<three>"}`} {
		if line := next(); !strings.HasSuffix(line, want) {
			t.Errorf("%s instead of %s", line, want)
		}
	}
	c.must(1, "POST", "/v1/ledger", "four")
	if line := next(); !strings.HasSuffix(line, `"pos":"11","body":"four"}`) {
		t.Errorf("what was appended meanwhile is %s", line)
	}
	c.shutdown(1)
	if line := next(); line != "" {
		t.Errorf("after the shutdown came %s", line)
	}
}

func TestBadLedgerRequestsAreRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Machine = "ledger" })
	c.leader()
	for _, test := range []struct{ method, path, body, says string }{
		{"POST", "/v1/ledger/batch", "", "no body"},
		{"POST", "/v1/ledger/batch", `{"body":"1"}{"body":""}`, "line 2: the body is empty"},
		{"POST", "/v1/ledger/batch", `{"body":"1"} x`, "line 2"},
		{"POST", "/v1/ledger/batch", `{"body":"1","bodyBase64":"MQ=="}`, "both"},
		{"GET", "/v1/ledger/from/x", "", "not a number"},
	} {
		a := c.ask(1, test.method, test.path, test.body)
		if a.status != http.StatusBadRequest || !strings.Contains(a.body, test.says) {
			t.Errorf("%s %s: %d %s", test.path, test.body, a.status, a.body)
		}
	}
}
