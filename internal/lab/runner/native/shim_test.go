package native

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// exchange is a message to a test program, and the output expected within two simulated hours.
type exchange struct {
	message string
	want    []string
}

func checkExchanges(t *testing.T, p step.Program, exchanges []exchange) {
	for _, e := range exchanges {
		t.Run(e.message, func(t *testing.T) {
			boot(t, p, step.Boot{}).send(e.message).run(7200 * raft.Second).wantSent(e.want...)
		})
	}
}

var clocks = exchange{"clocks", []string{"3600000 elapsed [3600 3600 3600 3600 3600 3600 3600]",
	"3600000 distinct true", "3600000 instance true"}}

func TestPythonWaitsInVirtualTime(t *testing.T) {
	checkExchanges(t, sharedCases(t, "cases.py"), []exchange{
		clocks,
		{"timer", []string{"250 fired"}},
		{"locks", []string{"3 timeout false", "10 a", "20 b", "23 timeout false", "30 a", "40 b",
			"43 timeout false", "50 a", "60 b"}},
		{"signals", []string{"10 condition true", "20 event true", "30 queue 7", "40 lock true",
			"540 timeout false"}},
		{"futures", []string{"10 done 1", "30 done 2", "50 done 5"}},
		{"asyncio", []string{"100 timeout", "200 executor"}},
		{"count_sleeps", []string{"200 counted"}},
		{"thread_raises", []string{"0 alive"}},
	})
}

func TestNodeWaitsInVirtualTime(t *testing.T) {
	testenv.Slow(t)
	checkExchanges(t, sharedCases(t, "cases.cjs"), []exchange{
		clocks,
		{"timer", []string{"10 tick", "20 tick", "90 refreshed", "140 AbortError", "150 iterated"}},
		{"order", []string{"5 file", "5 tick", "5 microtask", "5 immediate"}},
		{"handled", []string{"10 alive"}},
	})
}

func TestPollingLoopsLetTimePassInFewSteps(t *testing.T) {
	for file, loops := range map[string][]string{
		"cases.py":  {"poll_clock", "poll_lock", "poll_select", "poll_sleep"},
		"cases.cjs": {"poll_immediate"},
	} {
		p := sharedCases(t, file)
		for _, loop := range loops {
			s := boot(t, p, step.Boot{}).send(loop).run(995 * raft.Millisecond)
			s.wantSent()
			if s.run(45 * raft.Millisecond); len(s.sent) != 1 || s.steps > 250 {
				t.Errorf("%s: sent %q in %d steps, failure %+v", loop, s.sent, s.steps, s.failure)
			}
		}
	}
}

func TestALoopThatResendsUntilItGetsAResponseIsNoFailure(t *testing.T) {
	for _, file := range []string{"cases.py", "cases.cjs"} {
		s := boot(t, sharedCases(t, file), step.Boot{})
		s.send("resend").run(100 * raft.Millisecond).send("ping").run(raft.Second)
		n := len(s.sent)
		if s.failure != nil || n < 20 || n > 500 || !strings.HasSuffix(s.sent[n-1], "pong") {
			t.Errorf("%s: %d messages, failure %+v", file, n, s.failure)
		}
	}
}

func TestShimsSupportTheUsualWaysToReadInput(t *testing.T) {
	testenv.Slow(t)
	for file, ways := range map[string][]string{
		"cases.py": {"input", "buffer", "wrapper", "open", "fileinput", "select", "selector",
			"nonblocking", "thread", "executor", "pipe"},
		"cases.cjs": {"data", "chunks", "device", "sync"},
	} {
		for _, way := range testenv.Sample(ways, 4) {
			t.Run(file+"/"+way, func(t *testing.T) {
				t.Parallel()
				s := boot(t, openShimmed(t, script(t, file, way), defaultLimits), step.Boot{})
				s.run(raft.Second).send("ping", "ping").run(raft.Second).send("ping")
				s.wantSent("1000 pong", "1000 pong", "2000 pong")
			})
		}
	}
}

func TestTheSeedDeterminesARun(t *testing.T) {
	for _, file := range []string{"cases.py", "cases.cjs"} {
		first := sharedCases(t, file)
		second := openShimmed(t, script(t, file, "iterate"), defaultLimits)
		run := func(p step.Program, seed uint64) []string {
			return boot(t, p, step.Boot{Seed: seed}).send("random", "order").run(raft.Second).sent
		}
		a, again, other := run(first, 5), run(second, 5), run(first, 6)
		if len(a) < 9 || !slices.Equal(a, again) {
			t.Fatalf("%s: one seed gave\n%q and\n%q", file, a, again)
		}
		for i, text := range a {
			if strings.Contains(text, "random") && text == other[i] {
				t.Errorf("%s: value %d does not depend on the seed: %s", file, i, text)
			}
		}
	}
}

func TestShimsKeepPrintsAndFilesApart(t *testing.T) {
	for _, file := range []string{"cases.py", "cases.cjs"} {
		p := sharedCases(t, file)
		s := boot(t, p, step.Boot{}).send("prints", "file")
		s.wantSent("0 exists false")
		got := strings.ReplaceAll(strings.Join(s.prints, "|"), " ", "")
		want := `plain|{"dest":"n1","body":{}}|{"wake":1}|WARNING:root:logged|raw|é|` +
			strings.Repeat("x", step.MaxPrint)
		if got != want {
			t.Errorf("%s printed %.200s", file, got)
		}
		boot(t, p, step.Boot{}).send("file", "file").wantSent("0 exists false", "0 exists true")
	}
}

func TestShimsReportFailuresWithTheUsersLine(t *testing.T) {
	testenv.Slow(t)
	type failure struct {
		message    string
		kind       step.FailureKind
		text, mark string
	}
	common := []failure{
		{"exit", step.Exited, "exit status 3", "exit"},
		{"busy", step.BusyLoop, "without waiting", "busy"},
		{"flood", step.Output, "more than 1 MiB", "flood"},
		{"memory", step.Memory, "more than 64 MiB", "memory"},
	}
	for file, failures := range map[string][]failure{
		"cases.py": {
			{"raises", step.Panicked, "JSONDecodeError: Expecting", "raises"},
			{"relock", step.Deadlock, "already holds", "relock"},
			{"cycle", step.Deadlock, "2 threads", "cycle"},
			{"stuck", step.Deadlock, "every thread waits", "stuck"},
			{"killed", step.Exited, "signal: terminated", ""},
			{"spin", step.Protocol, "only in real time", "busy"},
			{"socket", step.Protocol, "uses a socket", "socket"},
		},
		"cases.cjs": {
			{"raises", step.Panicked, "SyntaxError", "raises"},
			{"rejects", step.Panicked, "RangeError: rejected", "rejects"},
			{"end", step.Exited, "exit status 0", ""},
			{"socket", step.Protocol, "uses a socket", ""},
		},
	} {
		p := openShimmed(t, script(t, file, "iterate"), defaultLimits)
		for _, f := range testenv.Sample(append(failures, common...), 4) {
			t.Run(file+"/"+f.message, func(t *testing.T) {
				p.limits = tight()
				if f.kind != step.BusyLoop && f.message != "spin" {
					p.limits.busy = defaultLimits.busy
				}
				s := boot(t, p, step.Boot{}).send(f.message).run(raft.Second)
				s.wantFailure(f.kind, f.text, file, f.mark)
			})
		}
	}
}

func TestAnESModuleRunsInVirtualTime(t *testing.T) {
	testenv.Slow(t)
	p := openShimmed(t, script(t, "module.mjs"), defaultLimits)
	a := boot(t, p, step.Boot{}).send("ping").run(raft.Second)
	b := boot(t, p, step.Boot{}).send("ping").run(raft.Second)
	if len(a.sent) != 1 || !strings.HasPrefix(a.sent[0], "500 pong ") {
		t.Fatalf("sent %q, failure %+v", a.sent, a.failure)
	}
	b.wantSent(a.sent...)
	a.send("raises").wantFailure(step.Panicked, "TypeError: thrown", "module.mjs", "raises")
}

// The fork server acquires the standard library's locks at each fork, and the shim counts lock
// calls to detect polling loops. The fork server's calls must not be counted against later runs.
func TestARunDoesNotDependOnTheRunsBeforeIt(t *testing.T) {
	testenv.SkipIfShort(t)
	p := sharedCases(t, "cases.py")
	first := boot(t, p, step.Boot{}).send("readings").run(raft.Second).sent
	if len(first) != 1 {
		t.Fatalf("the first run sent %q", first)
	}
	for i := range 300 { // more forks than the scheduler's POLL_BUDGET
		process, err := p.Start(step.Boot{})
		if err != nil {
			t.Fatal(err)
		}
		if process.Close(); i%30 == 29 {
			boot(t, p, step.Boot{}).send("readings").run(raft.Second).wantSent(first...)
		}
	}
}

// Windows has no fork, so the Python shim must also work without the fork server.
func TestPythonRunsWithoutTheForkServer(t *testing.T) {
	testenv.Slow(t)
	p := openShimmed(t, script(t, "cases.py", "iterate"), defaultLimits)
	forked := boot(t, p, step.Boot{}).send("random", "futures").run(raft.Second)
	p.shim.server = nil
	boot(t, p, step.Boot{}).send("random", "futures").run(raft.Second).wantSent(forked.sent...)
}

const pythonEcho = `import json, sys
for line in sys.stdin:
    print(json.dumps({"src": "n0", "dest": "c0", "body": {"type": "init_ok"}}), flush=True)
`

func TestAPackageRunsWithItsImportsAsSources(t *testing.T) {
	testenv.Slow(t)
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	interpreter := testenv.Python(t)
	t.Chdir(dir)
	main, echo := filepath.Join(dir, "pkg", "__main__.py"), filepath.Join(dir, "pkg", "echo.py")
	if os.Mkdir("pkg", 0o700) != nil || os.WriteFile(echo, []byte(pythonEcho), 0o600) != nil ||
		os.WriteFile(main, []byte("from . import echo\n"), 0o600) != nil {
		t.Fatal("could not write the package")
	}
	p := openShimmed(t, []string{interpreter, "-u", "-m", "pkg"}, defaultLimits)
	got := slices.Sorted(slices.Values(p.Info().Sources))
	if !slices.Equal(got, []string{main, echo}) {
		t.Errorf("sources %q", got)
	}
	// Editing a file during a search must not change the program under test.
	if err := os.WriteFile(echo, []byte("half a line ("), 0o600); err != nil {
		t.Fatal(err)
	}
	boot(t, p, step.Boot{})
	if entries, _ := os.ReadDir("pkg"); len(entries) != 2 {
		t.Errorf("the user's directory has changed: %v", entries)
	}
}

func TestAThreadThatSpinsOnAVariableIsPreempted(t *testing.T) {
	testenv.SkipIfShort(t)
	path := writeFile(t, "spin.py", `import json, sys, threading
due = False
def wait():
    while not due:
        pass
    print(json.dumps({"src": "n0", "dest": "c0", "body": {"type": "seen"}}))
threading.Thread(target=wait).start()
threading.Timer(0.1, lambda: globals().update(due=True)).start()
`+pythonEcho, 0o600)
	s := boot(t, openShimmed(t, []string{testenv.Python(t), path}, tight()), step.Boot{})
	s.run(99 * raft.Millisecond).wantSent()
	if s.run(15 * raft.Millisecond); len(s.sent) != 1 {
		t.Errorf("sent %q, failure %+v", s.sent, s.failure)
	}
}

func TestSkeletonsAnswerInVirtualAndRealTime(t *testing.T) {
	testenv.SkipIfShort(t)
	interpreters := map[string]string{"python": testenv.Python(t), "javascript": testenv.Node(t)}
	for language, interpreter := range interpreters {
		name, content, ok := Skeleton(language)
		if !ok {
			t.Fatalf("no skeleton for %s", language)
		}
		command := []string{interpreter, writeFile(t, name, string(content), 0o600)}
		s := boot(t, openShimmed(t, command, defaultLimits), step.Boot{})
		s.send("request_vote", "append_entries", "read", "unknown").run(raft.Second)
		s.wantSent("0 error", "0 error")
		boot(t, mustOpen(t, command, Options{RealTime: true}, defaultLimits), step.Boot{})
	}
	if _, _, ok := Skeleton("cobol"); ok {
		t.Error("there is a skeleton for COBOL")
	}
}

func TestSkeletonsHaveWorkingTimersCallsAndSaves(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.Python(t)
	testenv.Node(t)
	for language, code := range map[string]string{
		"python": `node.after(0.02, lambda: node.save([saved])); node.after(0.01, node.log).cancel()
        node._last_id = 0
        node.rpc("n1", {"type": "ask"}, lambda a, b: node.send("n1", {"type": a["type"] + "ed"}))
        # TODO: the state`,
		"javascript": `setTimeout(() => node.save([saved]), 20);
		node.rpc("n1", {type: "ask"}, (a) => node.send("n1", {type: a.type + "ed"}));
		// TODO: the state`,
	} {
		name, content, _ := Skeleton(language)
		text := strings.NewReplacer("# TODO: the state", code, "// TODO: the state", code,
			"Math.random() *", "0 *").Replace(string(content))
		p := openShimmed(t, []string{writeFile(t, name, text, 0o600)}, defaultLimits)
		s := boot(t, p, step.Boot{})
		response := message(`"type":"answer","in_reply_to":1`)
		s.step(response, response)
		s.run(raft.Second).wantSent("0 ask", "0 asked", "20 save")
		if len(s.prints) > 0 {
			t.Errorf("%s printed %q", language, s.prints)
		}
	}
}

// BenchmarkStart measures the start of a process up to its answer to init.
func BenchmarkStart(b *testing.B) {
	for _, name := range []string{"cases.py", "cases.py without fork", "cases.cjs"} {
		b.Run(name, func(b *testing.B) {
			file, cold := strings.CutSuffix(name, " without fork")
			p := openShimmed(b, script(b, file, "iterate"), defaultLimits)
			if cold {
				p.shim.server = nil
			}
			for b.Loop() {
				boot(b, p, step.Boot{}).process.Close()
			}
		})
	}
}

// BenchmarkStep measures a step with one message in each direction.
func BenchmarkStep(b *testing.B) {
	for _, file := range []string{"cases.py", "cases.cjs"} {
		b.Run(file, func(b *testing.B) {
			s := boot(b, openShimmed(b, script(b, file, "iterate"), defaultLimits), step.Boot{})
			for b.Loop() {
				s.send("ping")
			}
		})
	}
}
