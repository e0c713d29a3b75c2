package server_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// Conditional writes behave the same on a follower, which forwards them, and on the leader.
func TestWritesHaveConditions(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	for name, id := range map[string]raft.NodeID{"follower": c.follower(), "leader": c.leader()} {
		key := "/v1/kv/" + name
		for i, test := range []struct {
			method, query, body string
			want                int
			// the JSON of the key's current value, if the condition fails
			present string
		}{
			{"PUT", "?if-value=1", "2", 412, `{"key":"` + name + `"}`},
			{"PUT", "?if-absent", "1", 200, ""},
			{"PUT", "?if-absent", "2", 412, `{"key":"` + name + `","value":"1"}`},
			{"PUT", "?if-value=1", "\xff", 200, ""},
			{"PUT", "?if-value=1", "3", 412, `{"key":"` + name + `","valueBase64":"/w=="}`},
			{"PUT", "?if-value=%FF", "4", 200, ""},
			{"DELETE", "?if-value=3", "", 412, `{"key":"` + name + `","value":"4"}`},
			{"DELETE", "?if-value=4", "", 200, ""},
			{"DELETE", "?if-value=4", "", 412, `{"key":"` + name + `"}`},
			{"PUT", "?if-absnt", "5", 400, ""},
			{"PUT", "?if-absent&if-value=1", "5", 400, ""},
			{"PUT", "?if-value=%zz", "5", 400, ""},
			{"GET", "", "", 404, ""},
		} {
			a := c.request(id, test.method, key+test.query, test.body)
			if a.status != test.want {
				t.Fatalf("%s, request %d: %d instead of %d: %s", name, i+1, a.status, test.want, a.body)
			}
			if present, _ := json.Marshal(a.present(t)); test.present != "" &&
				string(present) != test.present {
				t.Errorf("%s, request %d: the key has %s, not %s", name, i+1, present, test.present)
			}
		}
	}
}

// present returns the key and its current value from the response to a failed conditional write.
func (a answer) present(t *testing.T) *wire.KeyValue {
	if a.status < http.StatusBadRequest {
		return nil
	}
	return a.problem(t).Present
}

// A retry of a successful conditional write returns the original result, although the condition no
// longer holds.
func TestAConditionalWriteIsRepeatedSafely(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	session := []string{wire.HeaderSession, "0b8f6f0e-5b0f-4c43-9d8f-1f1f3f2a7c11", wire.HeaderSeq, "1"}
	for range 2 {
		if a := c.ask(1, "PUT", "/v1/kv/x?if-absent", "1", session...); a.status != http.StatusOK {
			t.Fatalf("%d %s", a.status, a.body)
		}
	}
	if a := c.ask(1, "PUT", "/v1/kv/x?if-absent", "1"); a.status != http.StatusPreconditionFailed {
		t.Errorf("without a session: %d %s", a.status, a.body)
	}
}

func TestBatchWritesAreAtomic(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	id := c.follower()
	for _, test := range []struct {
		body string
		want int
		says string
	}{
		{`{"writes":[{"key":"a","value":"1"},{"key":"b","valueBase64":"/w==","ifAbsent":true}]}`, 200, ""},
		{`{"writes":[{"key":"a","delete":true},{"key":"b","value":"2","ifAbsent":true}]}`, 412,
			`"present":{"key":"b","valueBase64":"/w=="}`},
		{`{"writes":[{"key":"a","delete":true,"ifValue":"1"},{"keyBase64":"/w==","value":""}]}`, 200, ""},
		{`{"writes":[]}`, 400, "no writes"},
		{`{"writes":[{"key":"a"}]}`, 400, "either a value or delete"},
		{`{"writes":[{"value":"1"}]}`, 400, "write 1: it has no key"},
		{`{"writes":[{"key":"","value":"1"}]}`, 400, "write 1: the key is empty"},
		{`{"writes":[{"key":"a","value":"1","ifabsnt":true}]}`, 400, "unknown field"},
		{`{"writes":[{"key":"a","value":"` + "\xff" + `"}]}`, 400, "UTF-8"},
		{``, 400, "empty"},
	} {
		a := c.request(id, "POST", "/v1/kv", test.body)
		if a.status != test.want || !strings.Contains(a.body, test.says) {
			t.Errorf("%s: %d %s", test.body, a.status, a.body)
		}
	}
	if a := c.must(id, "GET", "/v1/kv", ""); a.body != `{"keys":[{"key":"b","valueBase64":"/w=="},`+
		`{"keyBase64":"/w==","value":""}]}`+"\n" {
		t.Errorf("the keys are %s", a.body)
	}
}

func TestKeysAreListedInPages(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	for _, key := range []string{"a", "b/1", "b/2 &", "b/\xff", "c"} {
		c.must(1, "PUT", "/v1/kv/"+url.PathEscape(key), "v")
	}
	for query, want := range map[string]string{
		"":                          "a b/1 b/2_& b/\xff c",
		"?limit=1":                  "a b/1 b/2_& b/\xff c",
		"?prefix=b/&limit=2":        "b/1 b/2_& b/\xff",
		"?from=b&to=b/2&keys-only":  "b/1",
		"?prefix=b/&from=b/2&stale": "b/2_& b/\xff",
		"?prefix=d":                 "",
	} {
		var got []string
		for next := "/v1/kv" + query; next != ""; {
			var page wire.KeyPage
			a := c.ask(1, "GET", next, "")
			if err := json.Unmarshal([]byte(a.body), &page); err != nil || a.status != http.StatusOK {
				t.Fatalf("%s: %d %s", next, a.status, a.body)
			}
			for _, k := range page.Keys {
				key := string(k.KeyBase64)
				if k.Key != nil {
					key = *k.Key
				}
				got = append(got, strings.ReplaceAll(key, " ", "_"))
				if (k.Value == nil) != strings.Contains(query, "keys-only") {
					t.Errorf("%s: %q has the value %v", next, key, k.Value)
				}
			}
			next = page.Next
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: the keys are %q, not %q", query, got, want)
		}
	}
	for _, query := range []string{"?limit=0", "?limit=x", "?prefx=a", "?keys-only=no", "?from=%zz"} {
		if a := c.ask(1, "GET", "/v1/kv"+query, ""); a.status != http.StatusBadRequest {
			t.Errorf("%s: %d %s", query, a.status, a.body)
		}
	}
}

// A server serves stale reads while the other two servers are down.
func TestStaleReadsNeedNoLeader(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	id := c.follower()
	written := c.must(id, "PUT", "/v1/kv/x", "1")
	c.until("the follower has it", func() bool { return applied(c.servers[id], written) })
	for other := range c.members {
		if other != id {
			c.shutdown(other)
		}
	}
	c.until("there is no leader", func() bool { return c.servers[id].Status().Leader == 0 })
	if a := c.ask(id, "GET", "/v1/kv/x", ""); a.status != http.StatusServiceUnavailable {
		t.Errorf("a linearizable read: %d %s", a.status, a.body)
	}
	for path, want := range map[string]string{"/v1/kv/x?stale": "1",
		"/v1/kv?stale": `{"keys":[{"key":"x","value":"1"}]}` + "\n"} {
		a := c.ask(id, "GET", path, "")
		if a.status != http.StatusOK || a.body != want ||
			!applied(c.servers[id], written) || a.header.Get(wire.HeaderIndex) == "" {
			t.Errorf("%s: %d %s %v", path, a.status, a.body, a.header)
		}
	}
}

// The spellings are tested in package writeparams. This test checks that every write route uses it.
func TestNoWriteRouteIgnoresWhatItDoesNotUnderstand(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) { fixedLeader(cfg); cfg.AllowFaults = true })
	c.leader()
	token := []string{"Authorization", "Bearer a token"}
	c.must(1, "POST", "/v1/groups", `{"name":"log","machine":"ledger"}`, token...)
	c.must(2, "POST", "/v1/groups/log/ledger/batch", `{"index":9,"term":1,"pos":"5","body":"first"}`)
	c.must(2, "PUT", "/v1/kv/lock?if-absent=true&ttl=1h", "first", "X-Trace-Id", "7")
	refused := func(target, body, says string, header ...string) {
		t.Helper()
		method, path, _ := strings.Cut(target, " ")
		a := c.ask(2, method, path, body, append(header, token...)...)
		if a.status != http.StatusBadRequest || !strings.Contains(a.body, says) {
			t.Errorf("%s %v %s: %d %s", target, header, body, a.status, a.body)
		}
	}
	for target, body := range map[string]string{
		"PUT /v1/kv/lock": "second", "PATCH /v1/kv/lock": "", "DELETE /v1/kv/lock": "",
		"PUT /v1/groups/first/kv/lock":     "second",
		"POST /v1/kv":                      `{"writes":[{"key":"lock","value":"second"}]}`,
		"POST /v1/groups/log/ledger":       "second",
		"POST /v1/groups/log/ledger/batch": `{"body":"second"}`,
		"POST /v1/groups":                  `{"name":"other"}`,
		"POST /v1/call/echo":               "second",
		"POST /v1/admin/transfer":          `{"node":1}`,
		"POST /v1/admin/change":            `{"vote":[1]}`,
		"POST /v1/admin/cut":               `{"from":[]}`, "POST /v1/admin/expiring-cut": `{"cut":[]}`,
		"POST /v1/admin/campaign": "", "POST /v1/admin/snapshot": "", "GET /v1/pipe": "",
	} {
		refused(target+"?dry-run", body, "is not supported here")
		refused(target+"?a=1;b=2", body, "malformed")
		if strings.HasPrefix(body, "{") {
			refused(target, `{"dryRun":true,`+body[1:], "unknown field")
			refused(target, body+"}", "JSON")
		}
		refused(target+"?ifValue=second", body, "is not supported here")
		refused(target, body, "is not supported here", "If-None-Match", "*")
	}
	refused("PUT /v1/kv/lock?if-absent=false", "second", "leave it out")
	refused("POST /v1/kv", `{"writes":[{"key":"lock","value":"2","ifValue":null}]}`, "is null")
	refused("POST /v1/kv?stale", `{"writes":[{"key":"lock","value":"2"}]}`, "not supported")
	refused("POST /v1/admin/campaign", `{"node":1}`, "takes no body")
	refused("POST /v1/admin/snapshot", `{"node":1}`, "takes no body")
	refused("POST /v1/admin/change", `{"learn":[3],"addresses":{"3":"<b>\"x:7001"}}`, "not a host")
	refused("DELETE /v1/kv/lock", "prevValue=second", "?if-value=VALUE")
	refused("POST /v1/kv", `{"writes":[{"key":"lock","value":"2","if-absent":true}]}`, "ifAbsent")
	refused("POST /v1/groups/log/ledger/batch", `{"body":"2"} {"note":1,"body":"3","ttl":"1s"}`,
		"line 2")
	tooLarge := `{"body":"` + strings.Repeat("x", 1<<20+1) + `"}`
	if a := c.request(2, "POST", "/v1/groups/log/ledger/batch", tooLarge); a.status != 413 {
		t.Errorf("an entry over 1 MiB in a batch: %d %s", a.status, a.body)
	}
	if a := c.request(2, "PUT", "/v1/kv/lock?if-absent=true", "second"); a.status != 412 {
		t.Errorf("if-absent=true: %d %s", a.status, a.body)
	}
	if a := c.must(2, "GET", "/v1/kv/lock", ""); a.body != "first" {
		t.Errorf("the lock has the value %q", a.body)
	}
	if a := c.must(2, "GET", "/v1/groups/log/ledger/at/0/100", ""); a.body != "first" {
		t.Errorf("the ledger has %q", a.body)
	}
}
