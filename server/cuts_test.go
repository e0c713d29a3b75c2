package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server"
)

func TestTheTwoSetsOfCutsAreIndependent(t *testing.T) {
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.AllowFaults = cfg.ID != 3 })
	const expiring, link = "/v1/admin/expiring-cut", `[{"from":1,"to":2}]`
	token := []string{"Authorization", "Bearer a token"}
	post := func(path, body string) { c.must(1, http.MethodPost, path, body, token...) }
	want := func(permanent, expiring int) {
		t.Helper()
		counts := map[bool]int{}
		for _, cut := range c.servers[1].Metadata().Cuts {
			counts[cut.ExpiresInMillis > 0]++
		}
		if counts[false] != permanent || counts[true] != expiring {
			t.Errorf("the cuts are %+v", c.servers[1].Metadata().Cuts)
		}
	}
	post("/v1/admin/cut", `{"to":[2]}`)
	post(expiring, `{"cut":`+link+`}`)
	want(1, 1)
	post(expiring, `{"heal":`+link+`}`)
	want(1, 0)
	post(expiring, `{"cut":`+link+`}`)
	post("/v1/admin/cut", `{}`)
	want(0, 1)

	for body, text := range map[string]string{`{"cut":[{"from":1,"to":9}]}`: "9 is not the ID",
		`{"cut":[{"from":1,"to":1}]}`: "1 is not the ID", `{"to":[2]}`: "malformed"} {
		if a := c.ask(1, http.MethodPost, expiring, body, token...); !strings.Contains(a.body, text) {
			t.Errorf("%s: %s", body, a.body)
		}
	}
	if a := c.ask(3, http.MethodPost, expiring, "{}", token...); !strings.Contains(a.body, "--allow-faults") {
		t.Errorf("without faults: %s", a.body)
	}
}
