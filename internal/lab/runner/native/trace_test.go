package native

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// recording wraps a process, and checks and collects its traces.
type recording struct {
	step.Process
	t         *testing.T
	variables variables.Set
	changes   []string       // "FILE:LINE NAME OLD>NEW", with # after the name of a length
	senders   []string       // "FILE:LINE" for each message
	threads   map[string]int // by "FILE:LINE"
	omitted   int
}

func record(t *testing.T, p step.Program) (*recording, *server) {
	r := &recording{t: t, threads: map[string]int{}}
	s := boot(t, recordingProgram{p, r}, step.Boot{Trace: true})
	return r, s
}

type recordingProgram struct {
	step.Program
	r *recording
}

func (p recordingProgram) Start(b step.Boot) (_ step.Process, err error) {
	p.r.Process, err = p.Program.Start(b)
	return p.r, err
}

func (r *recording) Step(now raft.Time, messages [][]byte) step.Result {
	result := r.Process.Step(now, messages)
	trace := result.Trace
	if len(trace.Lines) > step.MaxLines || len(trace.SentBy) != len(result.Messages) {
		r.t.Fatalf("%d lines, and %d senders of %d messages", len(trace.Lines), len(trace.SentBy),
			len(result.Messages))
	}
	r.omitted += trace.Omitted
	place := func(i int) string {
		if i < 0 {
			return "unknown"
		}
		return fmt.Sprintf("%s:%d", trace.Lines[i].File, trace.Lines[i].Number)
	}
	for i, line := range trace.Lines {
		r.threads[place(i)] = line.Thread
		for _, c := range line.Changes {
			name, old := c.Name, r.variables.Value(c.Name)
			if n, ok := r.variables.Length(c.Name); c.Length {
				if name, old = name+"#", ""; ok {
					old = fmt.Sprint(n)
				}
			}
			if old != c.Old {
				r.t.Errorf("%s: %s was %q, but the change says %q", place(i), name, old, c.Old)
			}
			r.variables.Apply([]step.Change{c})
			r.changes = append(r.changes, fmt.Sprintf("%s %s %s>%s", place(i), name, c.Old, c.New))
		}
	}
	for _, i := range trace.SentBy {
		r.senders = append(r.senders, place(i))
	}
	return result
}

// wantChanges checks and clears the recorded changes. Each wanted change starts with a line's mark.
func (r *recording) wantChanges(file string, want ...string) {
	r.t.Helper()
	for i, w := range want {
		mark, rest, _ := strings.Cut(w, " ")
		want[i] = marked(r.t, file, mark) + " " + rest
	}
	if !slices.Equal(r.changes, want) {
		r.t.Errorf("got the changes\n%s\nwant\n%s", strings.Join(r.changes, "\n"),
			strings.Join(want, "\n"))
	}
	r.changes = nil
}

func TestPythonRecordsWhatEachStatementChanged(t *testing.T) {
	checkTraces(t, "traced.py", "traced.py", `role "FOLLOWER">"LEADER"`, `voted_for None>"n1"`)
}

func TestNodeRecordsWhatEachStatementChanged(t *testing.T) {
	testenv.Slow(t)
	f := checkTraces(t, "traced.mjs", "traced.cjs", `#role "follower">"leader"`, `votedFor null>"n1"`)
	if strings.Contains(f.Text+f.Detail, "$raftarium") {
		t.Errorf("the markers are visible in the failure %+v", f)
	}
}

// checkTraces runs traced.py or traced.mjs, and returns the failure with which it ends. The
// arguments after file are what differs between the two programs.
func checkTraces(t *testing.T, file, sharedFile, role, vote string) *step.Failure {
	r, s := record(t, sharedCases(t, file))
	if want := marked(t, file, "init") + " term >0"; !slices.Contains(r.changes, want) {
		t.Errorf("%q is not among %q", want, r.changes)
	}
	r.changes = nil
	s.send("change")
	r.wantChanges(file, "term term 0>1",
		"append log# 0>1", "append log[0].term >1", `append log[0].value >"é"`,
		`match match["n1"] 0>1`, "role "+role,
		"cut log# 1>0", "cut log[0].term 1>", `cut log[0].value "é">`)
	s.send("count")
	if want := []string{marked(t, file, "global") + " handled 0>1",
		marked(t, sharedFile, "shared") + " shared 0>1"}; !slices.Equal(r.changes, want) {
		t.Errorf("got the changes %q, want %q", r.changes, want)
	}
	r.changes = nil
	if send := marked(t, file, "send"); !slices.Equal(r.senders, []string{send, send}) {
		t.Errorf("the messages were sent by %q, want %s", r.senders, send)
	}

	s.send("concurrent").run(raft.Second)
	r.wantChanges(file, "other "+vote, "late term 1>7", `task match["n1"] 1>8`)
	threads := map[int]bool{}
	for _, mark := range []string{"term", "late", "task", "other"} {
		threads[r.threads[marked(t, file, mark)]] = true
	}
	if len(threads) < 3 || threads[0] {
		t.Errorf("the threads and tasks have the numbers %v", threads)
	}

	s.send("long")
	if term := r.variables.Value("term"); term != "300007" || r.omitted == 0 {
		t.Errorf("after a long loop the term is %s, and %d lines were omitted", term, r.omitted)
	}
	r.changes = nil
	s.send("crash")
	r.wantChanges(file, "crash term 300007>9")
	if s.failure == nil || slices.Contains(s.prints, "touched") {
		t.Fatalf("failure %+v, prints %q", s.failure, s.prints)
	}
	return s.failure
}

func TestRecordingDoesNotChangeARun(t *testing.T) {
	testenv.SkipIfShort(t)
	for file, messages := range map[string][]string{
		"traced.py": {"change", "garbage"},
		"cases.py":  {"locks", "asyncio", "poll_clock"},
		"cases.cjs": {"timer", "order", "poll_immediate"},
	} {
		p := sharedCases(t, file)
		_, traced := record(t, p)
		plain := boot(t, p, step.Boot{})
		for _, m := range messages {
			traced.send(m).run(2 * raft.Second)
			plain.send(m).run(2 * raft.Second)
		}
		traced.wantSent(plain.sent...)
		if traced.steps != plain.steps || !slices.Equal(traced.prints, plain.prints) {
			t.Errorf("%s: %d steps and the prints %q, but without recording %d and %q", file,
				traced.steps, traced.prints, plain.steps, plain.prints)
		}
	}
}

func TestPythonSourcesAreDecodedAndKeptAsTheyWereBuilt(t *testing.T) {
	testenv.Slow(t)
	script := writeFile(t, "main.py", "\ufeff#!/usr/bin/env python3\r\nimport sys, lib.state\r\n"+
		"for _ in sys.stdin:\r\n  print('{\"dest\":\"c1\",\"body\":{\"type\":\"init_ok\"}}')\r\n", 0o600)
	module := filepath.Join(filepath.Dir(script), "lib", "state.py")
	if err := os.Mkdir(filepath.Dir(module), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(module, []byte("# coding: latin-1\nname = '\xe9'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p := openShimmed(t, []string{testenv.Python(t), script}, defaultLimits)
	if canFork {
		_ = os.WriteFile(module, []byte("edited = True\n"), 0o600)
	}
	r, _ := record(t, p)
	if want := `lib/state.py:2 lib.state.name >"é"`; !slices.Equal(r.changes, []string{want}) ||
		r.senders[0] != "main.py:4" {
		t.Errorf("changes %q, senders %q", r.changes, r.senders)
	}
	if text, _ := p.Info().Source("lib/state.py"); text != "# coding: latin-1\nname = 'é'\n" {
		t.Errorf("the module's source is %q", text)
	}
	if text, _ := p.Info().Source("main.py"); !strings.HasPrefix(text, "#!/usr/bin/env python3\ni") {
		t.Errorf("the script's source is %q", text)
	}
}

func TestAModuleWithAByteOrderMarkIsMarked(t *testing.T) {
	testenv.Slow(t)
	script := writeFile(t, "main.mjs", "\ufeff#!/usr/bin/env node\r\nprocess.stdin.on('data', () =>\r\n"+
		`console.log('{"dest":"c1","body":{"type":"init_ok"}}'))`, 0o600)
	p := openShimmed(t, []string{testenv.Node(t), script}, defaultLimits)
	if r, _ := record(t, p); r.senders[0] != "main.mjs:3" {
		t.Errorf("the senders are %q", r.senders)
	}
}

func TestAJavaScriptFileThatCannotBeMarkedRunsAsItIs(t *testing.T) {
	testenv.Slow(t)
	script := writeFile(t, "main.js", "#!/usr/bin/env node\r\n// \xe9\r\nconst send = require('./send.js')"+
		"\r\nprocess.stdin.on('data', () =>\r\n  send())\r\n", 0o600)
	err := os.WriteFile(filepath.Join(filepath.Dir(script), "send.js"), []byte("\ufeff// $raftarium\n"+
		`module.exports = () => console.log('{"dest":"c1","body":{"type":"init_ok"}}')`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	p := openShimmed(t, []string{testenv.Node(t), script}, defaultLimits)
	if !strings.Contains(p.Info().Mode, "without line markers in send.js (it uses the name") {
		t.Errorf("the mode is %q", p.Info().Mode)
	}
	if r, _ := record(t, p); r.senders[0] != "main.js:5" {
		t.Errorf("the senders are %q", r.senders)
	}
	if text, _ := p.Info().Source("main.js"); !strings.HasSuffix(text, "=>\n  send())\n") {
		t.Errorf("the script's source is %q", text)
	}
}
