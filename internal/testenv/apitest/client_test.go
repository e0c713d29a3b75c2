package apitest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

const unknown = `{"error":"e","outcome":"unknown","why":"lostLeadership"}`

// serve starts a server that handles one request at a time, and returns its URL.
func serve(t *testing.T, handle http.HandlerFunc) string {
	var mu sync.Mutex
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		handle(w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestOnlyErrorsOfAnElectionAreRetried(t *testing.T) {
	refused := func(why string) string { return `{"error":"e","outcome":"refused","why":"` + why + `"}` }
	for _, test := range []struct {
		method, path string
		status       int
		body         string
		retried      bool
	}{
		{"PUT", "/v1/kv/x", 503, refused("notLeader"), true},
		{"POST", "/v1/call/f", 503, refused("noLeader"), true},
		{"PUT", "/v1/kv/x", 503, refused("abandoned"), true},
		{"PUT", "/v1/kv/x", 503, refused("diskFull"), false},
		{"PUT", "/v1/kv/x", 503, refused("tooMany"), false},
		{"PUT", "/v1/kv/x", 503, "no JSON", false},
		{"PUT", "/v1/kv/x", 500, refused(""), false},
		{"GET", "/v1/kv/x", 404, refused(""), false},
		{"PUT", "/v1/kv/x", 504, unknown, true},
		{"POST", "/v1/groups/g/kv", 504, unknown, true},
		{"POST", "/v1/call/f", 504, unknown, false},
		{"POST", "/v1/ledger/batch", 504, unknown, false},
	} {
		first := ""
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			id := r.Header.Get(wire.HeaderSession) + "/" + r.Header.Get(wire.HeaderSeq)
			if first == "" {
				first = id
				http.Error(w, test.body, test.status)
			} else if id != first || test.body == unknown && id == "/" {
				t.Errorf("%+v: sent with session %q, and again with %q", test, first, id)
			}
		})
		if r := New(t).Do(test.method, url+test.path, ""); (r.Status == 200) != test.retried {
			t.Errorf("%+v: the status is %d", test, r.Status)
		}
	}
}

func TestAnAppendWithAnUnknownOutcomeIsAppliedOnce(t *testing.T) {
	for _, applied := range []bool{false, true} {
		log, appends := []string{""}, 0 // the empty body stands for the leader's no-op entry
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				i, _ := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/v1/ledger/"))
				w.Header().Set(wire.HeaderIndex, fmt.Sprint(min(i, len(log))))
				if i > len(log) || log[i-1] == "" {
					w.WriteHeader(http.StatusNotFound)
					return
				}
				fmt.Fprint(w, log[i-1])
				return
			}
			if appends++; appends != 2 || applied {
				log = append(log, "body")
			}
			if appends == 2 {
				log = append(log, "")
				http.Error(w, unknown, http.StatusGatewayTimeout)
				return
			}
			w.Header().Set(wire.HeaderIndex, fmt.Sprint(len(log)))
		})
		c := New(t)
		c.Must("POST", url+"/v1/ledger", "body")
		i := c.Must("POST", url+"/v1/ledger", "body").index()
		if strings.Join(log, "") != "bodybody" || i < 3 || log[i-1] != "body" {
			t.Errorf("applied %v: the log is %q, and the second append is at %d", applied, log, i)
		}
	}
}
