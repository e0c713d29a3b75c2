package main

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, errors.New("no space left on device") }

// checkStatuses needs a cluster with the key-value machine.
func checkStatuses(t *testing.T, s *served) {
	s.must("put", "outcome", "v")
	missing := filepath.Join(t.TempDir(), "missing")
	for line, want := range map[string]int{
		"get none":                         exit.Failed,
		"get none --json":                  exit.Failed,
		"get none --stale":                 exit.Failed,
		"del none":                         exit.Failed,
		"del outcome --if-value w":         exit.Failed,
		"cas outcome w x":                  exit.Failed,
		"cas --absent outcome x":           exit.Failed,
		"renew none":                       exit.Failed,
		"watch outcome --from 99999999":    exit.Failed,
		"renew outcome":                    exit.NotDone, // it has no TTL
		"read 1":                           exit.NotDone, // this is no ledger
		"get outcome --group none":         exit.NotDone,
		"get " + strings.Repeat("k", 2000): exit.NotDone,
		"cas --absent outcome --value-file " + missing:                   exit.NotDone,
		"cas outcome v w --cluster 7c1f0a52-6d3e-4b89-a410-95e2c8d7f361": exit.NotDone,
	} {
		if _, status, err := s.operate("", strings.Fields(line)...); status != want {
			t.Errorf("%.60s: status %d, want %d: %v", line, status, want, err)
		}
	}

	for _, c := range []struct {
		line string
		want int
	}{
		{"get outcome", exit.NotDone},
		{"put outcome w", exit.Unreported},
		{"cas outcome w x --json", exit.Unreported},
		{"renew outcome --ttl 1h", exit.Unreported},
		{"del outcome --if-value x", exit.Unreported},
		{"del --prefix outcome", exit.Unreported},
		{"get outcome", exit.Failed},
		{"backup " + filepath.Join(t.TempDir(), "backup"), exit.Unreported},
	} {
		err := s.command(t.Context(), fullDisk{}, nil, strings.Fields(c.line)...)
		if exit.Status(err) != c.want {
			t.Errorf("%s without output: status %d, want %d: %v", c.line, exit.Status(err), c.want,
				err)
		}
	}
}

// silentAddress returns an address that accepts connections, and never responds.
func silentAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l.Addr().String()
}

func TestNoAnswerIsNotANo(t *testing.T) {
	flags := []string{"--endpoints", silentAddress(t), "--timeout", "20ms"}
	for _, line := range []string{"get k", "put k v", "cas k a b", "del k", "del --all", "renew k",
		"append x", "read 1", "read 1 --follow", "lock k --wait 0 -- go", "watch k", "list"} {
		name, rest, _ := strings.Cut(line, " ")
		_, status, err := call(append(append([]string{name}, flags...), strings.Fields(rest)...)...)
		if status != exit.NotDone {
			t.Errorf("%s: status %d: %v", line, status, err)
		}
	}
}

func TestARecordingWithoutItsSummaryIsNotCalledAFailure(t *testing.T) {
	path := filepath.Join(t.TempDir(), "run.raftrace")
	root := command()
	root.SetOut(fullDisk{})
	root.SetArgs([]string{"sim", "--for", "1s", "--out", path})
	if err := root.Execute(); exit.Status(err) != exit.Unreported {
		t.Errorf("status %d: %v", exit.Status(err), err)
	}
}

// mockServer returns the address of a server that has a status, and passes other requests to next.
func mockServer(t *testing.T, next http.HandlerFunc) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/status" {
			next(w, r)
			return
		}
		_, _ = w.Write([]byte(`{"cluster":"7c1f0a52-6d3e-4b89-a410-95e2c8d7f361","id":1,` +
			`"leader":1,"term":1,"members":[{"id":1,"address":"` + r.Host + `"}]}`))
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestAMissingRouteIsNotAMissingKey(t *testing.T) {
	for _, body := range []string{"not found", `{"error":"no route"}`,
		`{"error":"no such path","outcome":"refused","why":"unknownPath"}`} {
		address := mockServer(t, func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, body, http.StatusNotFound)
		})
		for _, name := range []string{"get", "read", "del"} {
			_, status, err := call(name, "1", "--endpoints", address, "--timeout", "1s")
			if status != exit.NotDone {
				t.Errorf("%s after %s: status %d: %v", name, body, status, err)
			}
		}
	}
}

func TestNoCommandUsesAnotherClusterWhileItsOwnIsSilent(t *testing.T) {
	other := mockServer(t, func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the other cluster got %s %s", r.Method, r.URL)
	})
	flags := []string{"--endpoints", other + "," + silentAddress(t), "--timeout", "200ms"}
	file := filepath.Join(t.TempDir(), "file")

	for _, line := range []string{"put k v", "get k --stale", "list", "watch k", "read 0 --follow",
		"lock k -- go", "status", "events", "record " + file, "backup " + file, "members list",
		"members remove 1", "groups list", "groups add g", "transfer", "bench"} {
		words := strings.Fields(line)
		_, _, err := call(append(append(words[:1:1], flags...), words[1:]...)...)

		// On a busy machine, the other cluster may not answer in time either.
		if err == nil || !strings.Contains(err.Error(), "no answer in time") {
			t.Errorf("%s: %v", line, err)
		}
	}
}
