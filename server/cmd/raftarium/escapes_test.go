package main

import (
	"encoding/json"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/wire"
)

// controlText sets a colour and the window title, clears the screen with a C1 control, and reverses
// the direction of the text.
const controlText = "evil\x1b[31m\x1b]0;title\a\u009b2J\u202e"

// runProgram runs the program in a new process in dir, with additional environment variables.
func runProgram(t *testing.T, dir string, env []string, args ...string) (out string, status int) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, args...)
	// By default the race detector delays the exit by a second.
	cmd.Dir, cmd.Env = dir, slices.Concat(os.Environ(), env,
		[]string{asProgram + "=1", "GORACE=atexit_sleep_ms=0"})
	text, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(text), cmd.ProcessState.ExitCode()
}

func wantEscaped(t *testing.T, what any, out string) {
	t.Helper()
	if !strings.Contains(out, "evil") || !utf8.ValidString(out) ||
		strings.ContainsAny(out, "\x1b\a\u009b\u202e") {
		t.Errorf("%q does not print the text in escaped form: %q", what, out)
	}
}

func TestTextFromOthersIsEscaped(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	scenario := "title " + controlText + "\n> " + controlText + "\nexpect no leader\n"
	if err := os.WriteFile(filepath.Join(dir, "s.txt"), []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(wire.ErrorBody{Error: controlText, Outcome: "refused"})
	}))
	defer refusing.Close()
	endpoints := "--endpoints=" + refusing.Listener.Addr().String()
	for _, args := range [][]string{
		{"scenario", "./s.txt"},
		{"check", controlText + "\x9b"},
		{"groups", "add", controlText, endpoints},
		{"get", "k", "--group", controlText, endpoints},
		{"get", "k", "--timeout", "2s", endpoints},
		{"certs", controlText, "localhost"},
	} {
		out, _ := runProgram(t, dir, nil, args...)
		wantEscaped(t, args, out)
	}
}

// checkEscapedValues uses a real process, because main installs the escaping writers.
func checkEscapedValues(t *testing.T, s *served) {
	s.must("put", "escapes/"+controlText, controlText)
	defer s.must("del", "escapes/"+controlText)
	run := func(args ...string) string {
		out, _ := runProgram(t, s.dir, nil, append(args, "--endpoints", s.addrs[0])...)
		return out
	}
	if out := run("get", "escapes/"+controlText); out != controlText {
		t.Errorf("get has changed a piped value to %q", out)
	}
	out := run("get", "--json", "escapes/"+controlText)
	wantEscaped(t, "get --json", out)
	var got struct{ Value string }
	if err := json.Unmarshal([]byte(out), &got); err != nil || got.Value != controlText {
		t.Errorf("get --json printed %q: %v", out, err)
	}
	wantEscaped(t, "list --json", run("list", "escapes/", "--values", "--json"))
	if out := run("backup", "-"); !strings.Contains(out, "escapes/"+controlText) {
		t.Error("backup - has changed the data")
	}
}

func TestNoOutputBypassesTheEscapingWriters(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	direct := regexp.MustCompile(`.*(\bos\.Std(out|err)\b|\bfmt\.Print).*`)
	// These run as other programs, or pass the streams on to other programs. serveroutput.go opens
	// the streams that main wraps in the escaping writers.
	exempt := regexp.MustCompile(`_test\.go$|/(testdata|guest|example|write-reference)/|` +
		`/supervisor/process\.go$|/raftarium/(lock|serveroutput)\.go$`)
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || exempt.MatchString(filepath.ToSlash(path)) {
			return err
		}
		source, err := os.ReadFile(path)
		for _, line := range direct.FindAllString(string(source), -1) {
			if !strings.Contains(line, "console.NewWriter(os.Std") {
				t.Errorf("%s: print to cmd.OutOrStdout or cmd.ErrOrStderr instead:\n%s", path, line)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
