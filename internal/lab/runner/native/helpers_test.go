package native

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"

	"github.com/raftarium/raftarium/internal/testenv"
)

// cacheDir is shared by all tests, so that Python compiles the shim once.
var cacheDir string

func TestMain(m *testing.M) {
	if os.Getenv(labRole) != "" {
		playLab()
	}
	dir, err := os.MkdirTemp("", "native")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	// The cache is behind a symbolic link, like every temporary directory on macOS.
	if cacheDir = filepath.Join(dir, "link"); os.Symlink(dir, cacheDir) != nil {
		cacheDir = dir // Windows needs a privilege for links
	}
	status := m.Run()
	for _, p := range sharedPrograms {
		_ = p.Close()
	}
	_ = os.RemoveAll(dir)
	os.Exit(status)
}

// script returns the command for a program in testdata.
func script(t testing.TB, name string, args ...string) []string {
	t.Helper()
	interpreter := "sh"
	switch filepath.Ext(name) {
	case ".py":
		interpreter = testenv.Python(t)
	case ".cjs", ".mjs":
		interpreter = testenv.Node(t)
	}
	return append([]string{interpreter, filepath.Join("testdata", name)}, args...)
}

func writeFile(t *testing.T, name, content string, perm os.FileMode) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), perm); err != nil {
		t.Fatal(err)
	}
	return path
}

// tight returns limits that a runaway program reaches quickly.
func tight() limits {
	l := defaultLimits
	l.busy, l.memory, l.output = 500*time.Millisecond, 64<<20, 1<<20
	return l
}

func mustOpen(t testing.TB, command []string, opt Options, l limits) *program {
	t.Helper()
	opt.CacheDir = cacheDir
	p, err := open(t.Context(), command, opt, l)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p
}

func openShimmed(t testing.TB, command []string, l limits) *program {
	t.Helper()
	p := mustOpen(t, command, Options{}, l)
	if p.Info().RealTime {
		t.Fatalf("%s runs %s", p.Info().Name, p.Info().Mode)
	}
	return p
}

// sharedPrograms holds the programs that sharedCases has opened, by file name.
var sharedPrograms = map[string]*program{}

// sharedCases returns cases.py or cases.cjs under its shim. Opening a program probes it in three
// interpreters, so the tests that neither modify nor close the program share one.
func sharedCases(t *testing.T, file string) *program {
	t.Helper()
	if sharedPrograms[file] == nil {
		opt := Options{CacheDir: cacheDir}
		p, err := open(context.Background(), script(t, file, "iterate"), opt, defaultLimits)
		if err != nil {
			t.Fatal(err)
		}
		sharedPrograms[file] = p
	}
	p := sharedPrograms[file]
	if p.Info().RealTime {
		t.Fatalf("%s runs %s", p.Info().Name, p.Info().Mode)
	}
	return p
}

// server steps one process as the simulator would, and records what it does.
type server struct {
	t       testing.TB
	process step.Process
	now     raft.Time
	wake    raft.Time
	steps   int
	sent    []string // "TIME TYPE VALUE" for each message, with the time in milliseconds
	prints  []string
	disk    []byte
	failure *step.Failure
}

// boot starts a server and sends it init. The reply to init is not recorded.
func boot(t testing.TB, p step.Program, b step.Boot) *server {
	t.Helper()
	process, err := p.Start(b)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(process.Close)
	s := &server{t: t, process: process}
	s.step(message(`"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]`))
	if len(s.sent) == 0 || s.sent[0] != "0 init_ok" {
		t.Fatalf("init: sent %q, printed %q, failure %+v", s.sent, s.prints, s.failure)
	}
	s.sent = s.sent[1:]
	return s
}

func message(fields string) []byte {
	return []byte(`{"src":"c1","dest":"n0","body":{` + fields + `}}`)
}

func (s *server) step(messages ...[]byte) {
	s.t.Helper()
	r := s.process.Step(s.now, messages)
	if r.Wake <= s.now {
		s.t.Fatalf("wake %d at time %d", r.Wake, s.now)
	}
	s.steps++
	s.wake, s.failure, s.prints = r.Wake, r.Failure, append(s.prints, r.Prints...)
	if r.Disk != nil {
		s.disk = r.Disk
	}
	for _, line := range r.Messages {
		var m struct{ Body struct{ Type, Value any } }
		if err := json.Unmarshal(line, &m); err != nil {
			s.t.Fatalf("message %s: %v", line, err)
		}
		text := fmt.Sprint(int64(s.now/raft.Millisecond), " ", m.Body.Type)
		if m.Body.Value != nil {
			text += fmt.Sprint(" ", m.Body.Value)
		}
		s.sent = append(s.sent, text)
	}
}

// send delivers messages of these types in one step.
func (s *server) send(types ...string) *server {
	s.t.Helper()
	var messages [][]byte
	for _, name := range types {
		messages = append(messages, message(`"type":"`+name+`","msg_id":2`))
	}
	s.step(messages...)
	return s
}

// run steps the server at each of its wake times, until span has elapsed or the server fails.
func (s *server) run(span raft.Time) *server {
	s.t.Helper()
	end := s.now + span
	for s.failure == nil && s.wake <= end {
		s.now = s.wake
		s.step()
	}
	s.now = end
	return s
}

// await steps a server in real time until it has sent n messages or has failed.
func (s *server) await(n int) *server {
	s.t.Helper()
	for end := s.now + 60*raft.Second; len(s.sent) < n && s.failure == nil; s.step() {
		if s.now = s.wake; s.now > end {
			s.t.Fatalf("sent only %q", s.sent)
		}
	}
	return s
}

func (s *server) wantSent(want ...string) {
	s.t.Helper()
	if got := strings.Join(s.sent, "; "); got != strings.Join(want, "; ") || s.failure != nil {
		s.t.Errorf("sent %q, want %q\nfailure %+v, prints %q", s.sent, want, s.failure, s.prints)
	}
}

// wantFailure checks the server's failure. Its location must be the line of file that ends with
// mark.
func (s *server) wantFailure(kind step.FailureKind, text, file, mark string) {
	s.t.Helper()
	f, where := s.failure, ""
	if mark != "" {
		where = marked(s.t, file, mark)
	}
	if f == nil || f.Kind != kind || !strings.Contains(f.Text, text) || f.Where != where {
		s.t.Fatalf("failure %+v, want %s with %q at %q\nprints %.1000q",
			f, kind, text, where, s.prints)
	}
	if strings.Contains(f.Detail, shimDirPrefix) {
		s.t.Errorf("the shim's frames are in the detail:\n%s", f.Detail)
	}
}

func marked(t testing.TB, file, mark string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	before, _, found := strings.Cut(string(content), " at:"+mark+"\n")
	if !found {
		t.Fatalf("%s has no mark %s", file, mark)
	}
	return fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1)
}
