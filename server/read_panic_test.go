package server_test

import (
	"bytes"
	"errors"
	"net/http"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// panickingKV is a key-value machine whose Read panics for the key or prefix "boom".
type panickingKV struct{ *machine.KV }

func (p panickingKV) Read(query []byte) []byte {
	if bytes.Contains(query, []byte("boom")) {
		panic("a bug")
	}
	return p.KV.Read(query)
}

func TestEveryKindOfReadReportsAPanic(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, fixedLeader)
	c.listenFor(1, 2)
	for id := range c.members {
		c.startWith(id, panickingKV{machine.NewKV()})
	}
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	c.wantEverywhere("/v1/kv/x", "1")
	for id := range c.members {
		for _, path := range []string{"/boom", "/boom?stale", "?prefix=boom", "?prefix=boom&stale"} {
			a := c.request(id, "GET", "/v1/kv"+path, "")
			if p := a.problem(t); a.status != http.StatusInternalServerError ||
				p.Why != "machineFailed" || p.Outcome != "refused" {
				t.Errorf("%s at %v: %d %s", path, id, a.status, a.body)
			}
		}
	}
	cl, err := client.New([]string{c.members[1]}, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	errs := map[string]error{}
	_, _, errs["Get"] = cl.Get(t.Context(), "boom")
	_, _, errs["GetStale"] = cl.GetStale(t.Context(), "boom")
	_, _, errs["List"] = cl.List(t.Context(), machine.List{Prefix: "boom"})
	_, _, errs["ListStale"] = cl.ListStale(t.Context(), machine.List{Prefix: "boom"})
	for method, err := range errs {
		r, ok := errors.AsType[*client.RefusedError](err)
		if !ok || r.Why != "machineFailed" || r.Status != http.StatusInternalServerError {
			t.Errorf("%s returned %#v", method, err)
		}
	}
}
