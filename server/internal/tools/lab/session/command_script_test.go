package session_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
)

func writeScript(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "my raft.js")
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// testsScript is a part of TestTheCommand.
func testsScript(t *testing.T, command func(...string) *exec.Cmd) {
	run := func(status int, args ...string) (r report.Report) {
		t.Helper()
		cmd := command(append([]string{"lab", "--json"}, args...)...)
		cmd.Env = append(cmd.Env, "PATH=") // neither Node.js nor Go is needed
		text, _ := cmd.Output()
		if err := json.Unmarshal(text, &r); err != nil || cmd.ProcessState.ExitCode() != status {
			t.Fatalf("%q: %v, %v: %s", args, err, cmd.ProcessState, text)
		}
		return r
	}
	level, _ := levels.Find("3")
	solution, starter := writeScript(t, level.Solution()), writeScript(t, level.Starter())
	// A browser test compares the hash of these runs with the page's.
	if r := run(0, "--level", "3", solution); !r.Level.Passed || r.Runs != level.Runs {
		t.Errorf("the solution: %+v", r)
	}

	junit := filepath.Join(t.TempDir(), "lab.xml")
	failed := run(3, "--level", level.ID, "--junit", junit, "--record", junit+".run", starter)
	if xml, _ := os.ReadFile(junit); failed.Level.Passed ||
		!strings.Contains(string(xml), `name="level `+level.ID) ||
		failed.Verdict.Example == nil || failed.Recording == "" ||
		!strings.Contains(failed.Repeat, "lab --level "+level.ID) {
		t.Errorf("the starter: %+v\n%s", failed, xml)
	}
	text, _ := command("lab", "--level", level.ID, starter).Output()
	for _, want := range []string{`Raft requires +voteGranted: false`,
		`> Your server replies +voteGranted: true \(wrong\)`,
		`const voteGranted = .*\s+// .*voteGranted = true`} {
		if !regexp.MustCompile(want).Match(text) {
			t.Errorf("the starter's example does not match %q:\n%s", want, text)
		}
	}
	// No example of this level needs a leader's heartbeats, so only a cluster finds this bug.
	silent := writeScript(t, strings.Replace(level.Solution(), "Timer(100)", "Timer(null)", 1))
	failed = run(3, "--level", level.ID, silent)
	seed := fmt.Sprint(failed.Verdict.Seed)
	if !strings.Contains(failed.Repeat, "--seed "+seed+" --level "+level.ID) {
		t.Errorf("a silent leader: %+v", failed)
	}
	if r := run(3, "--seed", seed, "--level", level.ID, silent); r.Level != nil ||
		r.Verdict.Title != failed.Verdict.Title || r.Verdict.At != failed.Verdict.At {
		t.Errorf("repeating %+v gave %+v", failed.Verdict, r.Verdict)
	}
	// The engine's limit ends the handler, so no line of it is recorded.
	const backtracking = `// raftarium api 1
class Raft extends Server {
  onStart() {
    this.role = "follower";
    this.currentTerm = 0;
    this.setElectionTimer(300);
  }
  onElectionTimeout() {
    /(a*)*b/.test("a".repeat(60));
  }
  onAppendEntries(from, { term }) {
    return { term, success: true };
  }
}`
	failed = run(3, writeScript(t, backtracking))
	if failed.Level.ID != levels.Final().ID {
		t.Errorf("the default level is %+v", failed.Level)
	}
	story := failed.Verdict.Story
	if lines := story[len(story)-1].Lines; len(lines) == 0 || lines[len(lines)-1].Number != 9 {
		t.Errorf("a regular expression that does not end: %+v", story)
	}
	if r := run(0, "--seeds", "2", writeScript(t, levels.Final().Solution())); r.Level != nil ||
		r.Runs != 2 {
		t.Errorf("with --seeds: %+v", r)
	}
}
