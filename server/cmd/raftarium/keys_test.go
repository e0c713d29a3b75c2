package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// TestEverydayTasks runs its subtests against one shared cluster, because starting a cluster is
// slow.
func TestEverydayTasks(t *testing.T) {
	testenv.SkipIfShort(t)
	s := serveThree(t)
	s.put(1, "x", "1")
	on := func(check func(*testing.T, *served)) func(*testing.T) {
		return func(t *testing.T) {
			own := *s
			own.t = t
			check(t, &own)
		}
	}
	t.Run("JSON and value files are binary-safe", on(checkBinaryValues))
	t.Run("prefixes are listed and deleted in pages", on(checkPrefixes))
	t.Run("keys are listed, completed and compared", on(checkListAndCAS)) // after del --all
	t.Run("values come back byte for byte", on(checkRoundTrips))
	t.Run("only piped values keep their control characters", on(checkEscapedValues))
	t.Run("del --if-value deletes only that value", on(checkConditionalDelete))
	t.Run("a backup is not taken for a recording", on(checkBackupHint))
	t.Run("keys expire unless they are renewed", on(checkExpiry))
	t.Run("JSON shows the TTL of a key", on(checkTTLsInJSON))
	t.Run("events need no status, as at raftarium attach", on(checkEventsWithoutStatus))
	t.Run("status 1 means only no", on(checkStatuses))
	t.Run("an unknown group is named", on(checkUnknownGroup))
	t.Run("commands move on from a frozen server", on(checkFrozenServer))
}

// decoded runs a command with --json and decodes its output.
func decoded[T any](s *served, args ...string) (v T) {
	s.t.Helper()
	out := s.must(append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), &v); err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return v
}

func checkBinaryValues(t *testing.T, s *served) {
	const key, value = "bin/\xff", "\xef\xbb\xbf a\r\n\x00\xfe\n"
	file := filepath.Join(t.TempDir(), "value")
	write(t, file, []byte(value))
	if at := decoded[client.Place](s, "put", key, "--value-file", file); at.Index == 0 {
		t.Errorf("put prints %+v", at)
	}
	s.must("cas", "--absent", "bin/copy", "--value-file", file)
	if got := s.must("get", "bin/copy"); got != value {
		t.Errorf("the file came back as %q", got)
	}
	s.must("put", "bin/text", "old")
	s.must("cas", "bin/text", "old", "-")
	if _, _, err := s.operate("", "cas", "bin/text", "-", "--value-file", "-"); err != nil {
		t.Error(err)
	}
	if got := decoded[wire.KeyValue](s, "get", "bin/text"); got.Value == nil || *got.Value != "" {
		t.Errorf("the empty value is %+v", got)
	}
	page := decoded[wire.KeyPage](s, "list", "bin/", "--values")
	if len(page.Keys) != 3 {
		t.Fatalf("the list is %+v", page)
	}
	for _, got := range []wire.KeyValue{decoded[wire.KeyValue](s, "get", key), page.Keys[2]} {
		if string(got.KeyBase64) != key || string(got.ValueBase64) != value || got.Value != nil {
			t.Errorf("the binary key and value are %+v", got)
		}
	}
	members := decoded[[]listedMember](s, "members", "list")
	if len(members) != 3 || members[1] != (listedMember{2, "voter", s.addrs[1]}) {
		t.Errorf("the members are %+v", members)
	}
}

func checkPrefixes(t *testing.T, s *served) {
	c, err := client.New(s.addrs, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	writes := make([]machine.Write, machine.MaxBatch+10)
	for i := range writes {
		writes[i].Key = fmt.Sprintf("p/%04d", i)
	}
	writes = append(writes, machine.Write{Key: "p"}, machine.Write{Key: "p0"})
	var written client.Place
	for batch := range slices.Chunk(writes, machine.MaxBatch) {
		if written, err = c.Write(t.Context(), batch...); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.must("list", "p/", "--limit", "2"); got != "p/0000\np/0001\n" {
		t.Errorf("two keys: %q", got)
	}
	for limit, want := range map[int]int{1000: 1000, 1001: 1001, 1034: 1034, 5000: 1034, 0: 1034} {
		got := decoded[struct {
			Keys  []wire.KeyValue
			More  bool
			Index raft.Index
		}](s, "list", "p/", "--limit", fmt.Sprint(limit))
		if len(got.Keys) != want || got.More != (want < 1034) || got.Index < written.Index {
			t.Errorf("--limit %d: %d keys at index %d, more: %v", limit, len(got.Keys), got.Index,
				got.More)
		}
	}
	t.Setenv("RAFTARIUM_PREFIX", "true")
	t.Setenv("RAFTARIUM_ALL", "true")
	if got := s.must("del", "p"); !strings.HasPrefix(got, "committed") {
		t.Errorf("the environment has changed what del means: %q", got)
	}
	for _, want := range []string{"deleted 1034 keys\n", "deleted 0 keys\n"} {
		if got := s.must("del", "--prefix", "p/"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := s.must("list", "p"); got != "p0\n" {
		t.Errorf("these keys are left: %q", got)
	}
	keys := strings.Count(s.must("list"), "\n")
	if got := decoded[struct{ Deleted int }](s, "del", "--all"); got.Deleted != keys ||
		s.must("list") != "" {
		t.Errorf("--all deleted %d of %d keys", got.Deleted, keys)
	}
}

func checkConditionalDelete(t *testing.T, s *served) {
	s.must("put", "owned", "second")
	for _, value := range []string{"first", ""} {
		if _, status, err := s.operate("", "del", "owned", "--if-value", value); status != exit.Failed ||
			!strings.HasSuffix(err.Error(), `nothing was changed: the value is "second"`) {
			t.Errorf("with the value %q: status %d, %v", value, status, err)
		}
	}
	s.must("del", "owned", "--if-value", "second")
	if _, _, err := s.operate("", "del", "owned", "--if-value", ""); err == nil ||
		!strings.HasSuffix(err.Error(), "the key has no value") {
		t.Errorf("after the delete: %v", err)
	}
}

func checkBackupHint(t *testing.T, s *served) {
	file := filepath.Join(t.TempDir(), "monday.backup")
	s.must("backup", file)
	for _, name := range []string{"check", "export"} {
		_, _, err := call(name, file)
		refusedWith(t, err, exit.Failed, "raftarium backup --verify")
		refusedWith(t, err, exit.Failed, "raftarium restore")
	}
}

func checkExpiry(t *testing.T, s *served) {
	s.must("put", "ttl/kept", "v", "--ttl", "7d")
	s.must("renew", "ttl/kept")
	s.must("put", "ttl/put", "v", "--ttl", "50ms")
	s.must("cas", "--absent", "ttl/created", "v", "--ttl", "50ms")
	for _, key := range []string{"ttl/swapped", "ttl/renewed"} {
		s.must("put", key, "v")
	}
	_, _, err := s.operate("", "renew", "ttl/renewed")
	refusedWith(t, err, exit.NotDone, "--ttl")
	s.must("cas", "ttl/swapped", "v", "w", "--ttl", "50ms")
	s.must("renew", "ttl/renewed", "--ttl", "50ms")
	until(t, "the keys have expired", func() bool { return s.must("list", "ttl/") == "ttl/kept\n" })
	_, _, err = s.operate("", "renew", "ttl/put")
	refusedWith(t, err, exit.Failed, "has expired")
}

func checkEventsWithoutStatus(t *testing.T, s *served) {
	mux := http.NewServeMux()
	mux.Handle("/v1/watch",
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.addrs[0]}))
	page := httptest.NewServer(mux)
	defer page.Close()
	viewer := *s
	viewer.addrs = []string{page.Listener.Addr().String()}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	said, ended := &lines{}, make(chan error, 1)
	go func() { ended <- viewer.command(ctx, said, nil, "events") }()
	// An idle cluster prints nothing, and a server replays its past only while that is short. The
	// command does not report when it has subscribed, so write until it prints a new event.
	newEvent := regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d\.\d{3} +S\d `)
	until(t, "a new event is printed", func() bool {
		s.must("put", "x", "1")
		return newEvent.MatchString(said.String()) || len(ended) > 0
	})
	cancel()
	if err := <-ended; err != nil || !newEvent.MatchString(said.String()) {
		t.Errorf("events prints %q, and ends with %v", said.String(), err)
	}
}

// checkFrozenServer sends SIGSTOP to the leader, which is also the first endpoint and the server
// that 'events' is streaming from.
func checkFrozenServer(t *testing.T, s *served) {
	s.put(1, "x", "1")
	leader := int(decoded[survey.Survey](s, "status").Leader) - 1
	s.addrs = append(slices.Clone(s.addrs[leader:]), s.addrs[:leader]...)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	said, ended := &lines{}, make(chan error, 1)
	go func() { ended <- s.command(ctx, said, nil, "events", "--json") }()
	until(t, "events are printed", func() bool {
		s.must("put", "x", "1") // generate events: only the first subscriber gets the history
		return said.String() != ""
	})
	if err := childproc.Suspend(s.procs[leader].Process, true); err != nil {
		t.Fatal(err)
	}
	defer s.procs[leader].Process.Kill() //nolint:errcheck // the cleanup waits for its end
	s.must("put", "after-the-freeze", "v")
	concurrently([]string{"get x", "list --stale", "del --prefix none", "status", "members list",
		"groups list", "backup FILE", "bench --for 50ms --clients 1"},
		func(line string) {
			if err := execute(t, io.Discard, line, "--endpoints", strings.Join(s.addrs, " "),
				"--token-file", s.secret); err != nil {
				t.Errorf("%s: %v", line, err)
			}
		})
	seen := len(said.String())
	until(t, "events arrive from another server", func() bool {
		s.must("put", "x", "2")
		return len(said.String()) > seen
	})
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("events ends with %v", err)
	}
	for line := range strings.Lines(said.String()) {
		var ev eventLine
		if err := json.Unmarshal([]byte(line), &ev); err != nil || ev.Kind == "" || ev.Text == "" {
			t.Errorf("events prints %q: %v", line, err)
		}
	}
}

// checkRoundTrips puts values as arguments and from standard input.
func checkRoundTrips(t *testing.T, s *served) {
	every := make([]byte, 256)
	for i := range every {
		every[i] = byte(i)
	}
	for i, value := range []string{string(every), "", "\n", "a\r\n", " x ", "-5"} {
		key := fmt.Sprintf("a/key %d ü", i)
		if _, _, err := s.operate(value, "put", key); err != nil {
			t.Fatal(err)
		}
		if got := s.must("get", key); got != value {
			t.Errorf("%q came back as %q", value, got)
		}
		s.must("put", "--", key, value)
		if got := s.must("get", key); got != value {
			t.Errorf("%q, as an argument, came back as %q", value, got)
		}
		s.must("del", key)
		if out, status, err := s.operate("", "get", key); status != exit.Failed || out != "" {
			t.Errorf("a deleted key: %q, %d, %v", out, status, err)
		}
	}
	if _, status, err := s.operate("", "del", "none"); status != exit.Failed {
		t.Errorf("deleting what there is not: %d, %v", status, err)
	}
	if _, status, err := s.operate("", "append", "x"); status != exit.NotDone ||
		!strings.Contains(fmt.Sprint(err), "ledger") {
		t.Errorf("appending without a ledger: %d, %v", status, err)
	}
}

// checkListAndCAS covers list, shell completion and cas. It needs an empty store.
func checkListAndCAS(t *testing.T, s *served) {
	s.put(1, "a%2F1", "one")
	s.must("put", "a/2", "two\n")
	s.must("put", "b", "")
	if got := s.must("list"); got != "a/1\na/2\nb\n" {
		t.Errorf("all keys: %q", got)
	}
	if got := s.must("list", "a/", "--values"); got != "a/1\tone\na/2\t\"two\\n\"\n" {
		t.Errorf("keys with a prefix: %q", got)
	}
	t.Setenv("RAFTARIUM_ENDPOINTS", s.addrs[0])
	if got, _, err := call("__complete", "get", "a/"); !strings.HasPrefix(got, "a/1\na/2\n:4\n") {
		t.Errorf("a shell completes %q, %v", got, err)
	}
	if got, _, err := call("__complete", "transfer", ""); !strings.Contains(got, "2\tvoter at") {
		t.Errorf("a shell completes %q, %v", got, err)
	}
	s.must("cas", "b", "", "x")
	s.must("cas", "--absent", "c", "y")
	for _, args := range [][]string{{"cas", "b", "", "z"}, {"cas", "--absent", "b", "z"}} {
		_, status, err := s.operate("", args...)
		if status != exit.Failed || !strings.Contains(fmt.Sprint(err), `the value is "x"`) {
			t.Errorf("%v: %d, %v", args, status, err)
		}
	}
	if got := s.must("get", "b") + s.must("get", "c"); got != "xy" {
		t.Errorf("the values are %q", got)
	}
}

// checkUnknownGroup runs each command with a --group that does not exist.
func checkUnknownGroup(t *testing.T, s *served) {
	file := filepath.Join(s.dir, "file")
	for _, args := range [][]string{{"get", "x"}, {"put", "x", "1"}, {"del", "x"}, {"list"},
		{"cas", "x", "1", "2"}, {"status"}, {"transfer"}, {"members", "list"}, {"backup", file},
		{"bench", "--for", "1s"}, {"events"}, {"record", file, "--for", "1s"}} {
		_, _, err := s.operate("", append(args, "--group", "none")...)
		refusedWith(t, err, failureStatus(args[0]), `there is no group "none"; there are: first`)
		if err != nil && strings.Contains(err.Error(), "does not answer") {
			t.Errorf("%v: %v", args, err)
		}
	}
}
