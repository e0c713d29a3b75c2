package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/tools/admin/recording"
	"github.com/raftarium/raftarium/server/wire"
)

// lines is an output buffer that is safe for concurrent reads and writes.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// operate runs a command against the test cluster, with in as its standard input.
func (s *served) operate(in string, args ...string) (out string, status int, err error) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	var b bytes.Buffer
	err = s.command(ctx, &b, strings.NewReader(in), args...)
	return b.String(), exit.Status(err), err
}

// command runs a command against the test cluster until it finishes or ctx is cancelled.
func (s *served) command(ctx context.Context, out io.Writer, in io.Reader, args ...string) error {
	access := []string{"--endpoints", strings.Join(s.addrs, ","), "--token-file", s.secret}
	flags := len(args)
	if i := slices.Index(args, "--"); i >= 0 {
		flags = i
	}
	root := command()
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(io.Discard)
	root.SetArgs(slices.Insert(slices.Clone(args), flags, access...))
	return root.ExecuteContext(ctx)
}

// must runs a command and returns its output. It fails the test if the command fails.
func (s *served) must(args ...string) string {
	s.t.Helper()
	out, _, err := s.operate("", args...)
	if err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

// TestALedgerIsFollowed reads ledger entries both by index and with --follow.
func TestALedgerIsFollowed(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t, "--machine", "ledger")
	until(t, "there is a leader", func() bool {
		_, _, err := s.operate("", "status")
		return err == nil
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	said, ended := &lines{}, make(chan error, 1)
	go func() { ended <- s.command(ctx, said, nil, "read", "0", "--follow") }()
	want := ""
	for _, body := range []string{"first", "two\nlines", "\x00\xff"} {
		index, _, err := s.operate(body, "append")
		if err != nil {
			t.Fatal(err)
		}
		if got := s.must("read", strings.TrimSpace(index)); got != body {
			t.Errorf("%q came back as %q", body, got)
		}
		entry := decoded[wire.LedgerEntry](s, "read", strings.TrimSpace(index))
		if text, binary := wire.Text(body); !cmp.Equal(entry.Body, text) ||
			!bytes.Equal(entry.BodyBase64, binary) || fmt.Sprintln(entry.Index) != index {
			t.Errorf("%q came back in JSON as %+v", body, entry)
		}
		want += body + "\n"
	}
	until(t, "all bodies are printed", func() bool { return said.String() == want })
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("it ends with %v", err)
	}
}

// TestMembersComeAndGo adds a server that is started later, replaces one, and transfers leadership.
func TestMembersComeAndGo(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	more := freeAddresses(t)
	added := make(chan error, 1)
	said := &lines{}
	go func() {
		added <- s.command(t.Context(), said, nil, "members", "add", "4="+more[0])
	}()
	until(t, "the server is a learner", func() bool {
		return strings.Contains(s.must("members", "list"), "S4  learner")
	})
	s.start(4, 4, "--joined", "4="+more[0])
	if err := <-added; err != nil {
		t.Fatal(err)
	}
	if got := said.String(); got != "4 voters: S1, S2, S3, S4\n" {
		t.Errorf("it says %q", got)
	}
	if _, _, err := s.operate("", "members", "replace", "3", "4="+more[0]); !strings.Contains(
		fmt.Sprint(err), "only 'raftarium members remove 3' is left to do") {
		t.Errorf("replacing S3 with a voter: %v", err)
	}
	s.start(5, 5, "--joined", "4="+more[0]+",5="+more[1])
	if got := s.must("members", "replace", "3", "5="+more[1]); got != "4 voters: S1, S2, S4, S5\n" {
		t.Errorf("after the replacement: %q", got)
	}
	if got := s.must("members", "remove", "S4"); got != "3 voters: S1, S2, S5\n" {
		t.Errorf("after the removal: %q", got)
	}
	s.must("members", "replace", "4", "5="+more[1]) // looks like the repetition of a replacement
	_, _, mistyped := s.operate("", "members", "replace", "40", "5="+more[1])
	refusedWith(t, mistyped, exit.Failed, "S40 is not a member")
	if got := s.must("transfer", "5"); !strings.HasPrefix(got, "S5 leads in term ") {
		t.Errorf("after the transfer: %q", got)
	}
	if _, status, err := s.operate("", "members", "remove", "9"); status != exit.Failed ||
		err.Error() != "S9 is not a member; the members are S1, S2, S5" {
		t.Errorf("removing a stranger: %v", err)
	}
}

// TestStatusTellsWhetherTheClusterCommits checks status with all servers up, with one down, and
// without a quorum.
func TestStatusTellsWhetherTheClusterCommits(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	var got survey.Survey
	until(t, "all servers are there", func() bool {
		if err := json.Unmarshal([]byte(s.must("status", "--json")), &got); err != nil {
			t.Fatal(err)
		}
		n := 0
		for i := range got.Servers {
			if r := &got.Servers[i]; r.Role != "" && r.Lag != nil && r.DiskFreeBytes != nil {
				n++
			}
		}
		return n == 3 && got.CanCommit && got.Leader != 0
	})
	s.must("status", "--wait", "1m")
	kill := func(nth int) { // nth counts processes in the order they were started
		if err := s.procs[nth-1].Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_, _ = s.procs[nth-1].Process.Wait() // ensures that its port is closed
	}
	kill(3)
	until(t, "S3 is reported as not ready", func() bool { // if it led, an election comes first
		_, status, err := s.operate("", "status", "--wait", "1ms")
		if status != exit.Failed {
			t.Fatalf("without S3: %d, %v", status, err)
		}
		return strings.HasPrefix(err.Error(), "S3 is not ready: ")
	})
	s.start(3, 3)
	s.must("status", "--wait", "1m")
	kill(2)
	kill(4) // S3
	out, status, err := s.operate("", "status")
	if status != exit.Failed || !strings.Contains(fmt.Sprint(err), "S2, S3") ||
		!strings.Contains(out, "The cluster cannot commit.") {
		t.Errorf("without a majority: %d, %v\n%s", status, err, out)
	}
}

// TestEventsAreExplained transfers leadership until the events command reports an election.
func TestEventsAreExplained(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	said, ended := &lines{}, make(chan error, 1)
	go func() { ended <- s.command(ctx, said, nil, "events") }()
	until(t, "a new leader is told of", func() bool {
		s.must("transfer")
		return strings.Contains(said.String(), "leader")
	})
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("it ends with %v", err)
	}
	if text := said.String(); !strings.Contains(text, "starts without") || strings.HasPrefix(text, "earlier ") {
		t.Errorf("the replayed events are missing, or have no time:\n%.300s", said.String())
	}
}

// until polls ok until it returns true, and fails the test on timeout.
func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("it did not come to this: %s", what)
		}
	}
}

// TestARecordingKeepsTheNewestEvents checks that record --last rotates its file, and that both
// files can be read on their own.
func TestARecordingKeepsTheNewestEvents(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	path := filepath.Join(t.TempDir(), "cluster.raftrace")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	// Rotation waits for the next full-state event (key frame), which takes seconds. To save time,
	// a second recording runs concurrently and tests a rotation that fails.
	other, blocked := filepath.Join(t.TempDir(), "x.raftrace"), make(chan error, 1)
	if err := os.Mkdir(recording.RotatedPath(other), 0o755); err != nil {
		t.Fatal(err)
	}
	go func() {
		_, _, err := s.operate("", "record", "--last", "10ms", "--force", other)
		blocked <- err
	}()
	ended := make(chan error, 1)
	go func() { ended <- s.command(ctx, io.Discard, nil, "record", "--last", "10ms", path) }()
	until(t, "there is an older file", func() bool {
		_, err := os.Stat(recording.RotatedPath(path))
		return err == nil
	})
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("it ends with %v", err)
	}
	for _, file := range []string{path, recording.RotatedPath(path)} {
		rec, err := recording.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		if first, err := rec.Next(); err != nil || first.Body.Kind() != trace.KindKeyFrame {
			t.Errorf("%s begins with %v, %v", file, first.Body, err)
		}
		if !rec.Complete || len(rec.Header.Members) != 3 {
			t.Errorf("%s is whole: %v, with %d members", file, rec.Complete, len(rec.Header.Members))
		}
	}
	if _, _, err := s.operate("", "record", path); err == nil ||
		!strings.Contains(err.Error(), "--force") {
		t.Errorf("a second recording into the same file ends with %v", err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, _, err := s.operate("", "record", "--last", "10ms", path); err == nil ||
		!strings.Contains(err.Error(), recording.RotatedPath(path)+" exists") {
		t.Errorf("with an older file in the way it ends with %v", err)
	}
	if err := <-blocked; !errors.Is(err, recording.ErrWrite) {
		t.Errorf("when the older file cannot be replaced it ends with %v", err)
	}
}
