package e2e

// These tests drive static/features/build/lab-worker.js directly, on a page that shows a simulation.

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// labHelpers defines the global lab, and runTest, which resolves to the last update of a test. The
// global updates has all of them, each with the milliseconds since the start, and firstResult resolves
// to the first that is not about progress.
const labHelpers = `(async () => {
	const { LabWorker } = await import("./features/build/lab-worker.js");
	window.ask = (await import("./page/page.js")).ask;
	window.lab = new LabWorker();
	window.runTest = what => new Promise(done => {
		const all = window.updates = [], start = performance.now();
		window.firstResult = new Promise(first => lab.test(what, update => {
			all.push({ ...update, millis: performance.now() - start });
			if (["loading", "running"].includes(update.state)) return;
			first(all.at(-1));
			if (update.state !== "failed" || update.shrunk) done(all.at(-1));
		}));
	});
	return raftarium.ready.then(() => 1);
})()`

// labUpdate is an update of LabWorker.test. It also fits the report of 'raftarium lab --json'.
type labUpdate struct {
	State, Text, Hash, URI string
	Runs, Line             int
	Verdict                *verdict.Verdict
	Millis                 float64
}

func testRequest(level levels.Level, code string) string {
	request, _ := json.Marshal(map[string]string{"level": level.ID, "code": code})
	return string(request)
}

// clusterRequest is like testRequest, for a test that skips the examples.
func clusterRequest(level levels.Level, code string) string {
	return `{...` + testRequest(level, code) + `, skipExamples: true}`
}

// testCode tests code in the page. The page's time stands still meanwhile.
func (b *browser) testCode(level levels.Level, code string) labUpdate {
	b.t.Helper()
	u, err := evaluate[labUpdate](b, `runTest(`+testRequest(level, code)+`)`)
	if err != nil {
		b.t.Fatal(err)
	}
	return u
}

// runNow runs a script and awaits its promise, while the page's time stands still.
func (b *browser) runNow(script string) {
	b.t.Helper()
	if _, err := evaluate[any](b, script); err != nil {
		b.t.Fatal(err)
	}
}

// testFile tests code with 'raftarium lab'.
func testFile(t *testing.T, level levels.Level, code string, flags ...string) (report labUpdate) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "raft.js"), []byte(code), 0o644); err != nil {
		t.Fatal(err)
	}
	path, _ := filepath.Abs(program)
	cmd := exec.Command(path, "lab", "--json", "--level", level.ID)
	cmd.Args = append(append(cmd.Args, flags...), "raft.js")
	cmd.Dir = dir
	out, status := cmd.Output() // the status is not 0 if a rule is broken
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatalf("raftarium lab: %v, %v: %s", status, err, out)
	}
	return report
}

func TestThePageAndTheCommandMakeTheSameRuns(t *testing.T) {
	b := open(t, served(t).url+"/?nodes=3", 1280, 800)
	eval[any](b, labHelpers)
	level, _ := levels.Find("grant-votes")
	example := b.testCode(level, level.Starter())
	if want := testFile(t, level, level.Starter()).Verdict; want == nil || want.Example == nil ||
		!reflect.DeepEqual(example.Verdict, want) {
		t.Fatalf("the page has the example\n%+v, and the command\n%+v", example.Verdict, want)
	}
	failed, err := evaluate[labUpdate](b, `runTest(`+clusterRequest(level, level.Starter())+`)`)
	if err != nil || failed.Verdict == nil {
		t.Fatalf("the starter has the result %+v in a cluster: %v", failed, err)
	}
	seed := fmt.Sprint("--seed=", failed.Verdict.Seed)
	if want := testFile(t, level, level.Starter(), seed).Verdict; want == nil ||
		!reflect.DeepEqual(failed.Verdict, want) {
		t.Fatalf("the page has %+v with the verdict\n%+v, and the command\n%+v", failed,
			failed.Verdict, want)
	}
	if !eval[bool](b, `updates.at(-2).state === "failed" && !updates.at(-2).shrunk`) {
		t.Error("the failure was not reported before it was shrunk")
	}
	b.branchFailedRun(failed)

	passed, want := b.testCode(level, level.Solution()), testFile(t, level, level.Solution())
	if passed.State != "passed" || passed.Runs != level.Runs || passed.Hash != want.Hash {
		t.Errorf("the page has %+v, and the command %+v", passed, want)
	}
	silent := strings.Replace(level.Solution(), "300 + Math.random() * 300", "null", 1) // runs quickly
	b.runNow(`Promise.all(Array.from({ length: 8 }, () => lab.play(` + testRequest(level, silent) +
		`))).then(() => 1)`)
	if eval[bool](b, `ask({type: "open", uri: %q})`, passed.URI) {
		t.Error("a run is retained after eight newer ones")
	}
	if !eval[bool](b, `ask({type: "open", uri: %q})`, failed.URI) {
		t.Error("the run on the stage was released")
	}
	b.quiet()
}

// branchFailedRun puts the latest failure on the stage, and kills a server before the violation.
func (b *browser) branchFailedRun(failed labUpdate) {
	b.t.Helper()
	eval[any](b, `ask({type: "open", uri: %q})`, failed.URI)
	b.until("the stage is at the violation", func(s state) bool { return s.Time == failed.Verdict.At })
	b.standAt(failed.Verdict.At - 1000)
	b.act(`{type: "kill", node: 1}`)
	b.until("S1 is down in a branch", func(s state) bool { return !s.Nodes[0].Alive })
	for branch, want := range []bool{true, true, false} {
		if got := eval[bool](b, `updates.at(-1).program.lines({find: "latest", server: 2, atMicros: %d}, %d)
			.then(answer => answer.execution?.lines.length > 0)`, failed.Verdict.At-1000, branch); got != want {
			b.t.Errorf("branch %d has lines: %v, want %v", branch, got, want)
		}
	}
	if got := eval[string](b, `location.search`); got != "?nodes=3" {
		b.t.Errorf("the page's address has changed to %s", got)
	}
}

// faultyWorkers makes the newest worker seem stuck while its property muted is set. While the global
// missing is set, workers fail to download their program.
const faultyWorkers = `window.Worker = class extends Worker {
	constructor(...args) {
		super(...args);
		window.worker = this;
		this.addEventListener("message", e => this.muted && e.stopImmediatePropagation());
	}
	postMessage(message, ...rest) {
		super.postMessage(window.missing && message.engine ? { engine: "missing.wasm" } : message, ...rest);
	}
}; 1`

func TestTheLabRecoversFromAFailedDownloadAndFromASilentWorker(t *testing.T) {
	b := open(t, served(t).url+"/?nodes=3", 1280, 800)
	eval[any](b, labHelpers)
	eval[any](b, faultyWorkers)
	level := levels.All()[0]
	const invalid = "// raftarium api 1\n\nclass Raft extends Server { ) }"
	works := func(after string) {
		t.Helper()
		if u := b.testCode(level, invalid); u.State != "invalid" || u.Line != 3 {
			t.Fatalf("after %s, a syntax error in line 3 gives %+v", after, u)
		}
	}
	eval[any](b, `window.missing = true`)
	if u := b.testCode(level, invalid); u.State != "stopped" || !strings.Contains(u.Text, "download") {
		t.Errorf("a failed download gives %+v", u)
	}
	eval[any](b, `window.missing = false`)
	works("a failed download")

	// Long work is not silence.
	final := levels.Final()
	startFinal := `window.seen = []; new Promise(started => lab.test(` +
		testRequest(final, final.Solution()) + `, u => { seen.push(u.state); if (u.state === "running") started(1); }))`
	stopped := func() bool { return eval[bool](b, `seen.includes("stopped")`) }
	b.runNow(`ask({type: "hold"}); 1`)
	b.runNow(startFinal)
	if b.runNow(`testClock.runTimers(20_000)`); stopped() {
		t.Fatal("the watchdog ended a worker that responds")
	}

	// The worker sends a heartbeat before each call, so it is muted right after one.
	const mute = `new Promise(muted => worker.addEventListener("message", e => {
		if (e.data.response?.includes("heartbeat")) muted(worker.muted = true);
	}))`
	b.runNow(startFinal + `.then(() => ` + mute + `)`)
	if b.runNow(`testClock.runTimers(14_000)`); stopped() {
		t.Fatal("the watchdog fired too early")
	}
	if b.runNow(`testClock.runTimers(3_000)`); !stopped() {
		t.Fatal("the watchdog did not fire")
	}
	works("the watchdog has fired")

	// A new test does not wait for the watchdog, and is not blamed for the old code.
	b.runNow(startFinal + `.then(() => ` + mute + `)`)
	b.runNow(`runTest(` + testRequest(level, invalid) + `); testClock.runTimers(2_000)`)
	if got := eval[int](b, `worker.muted ? -1 : seen.filter(s => s === "stopped").length`); got != 0 {
		t.Errorf("the stuck worker was not replaced silently: %d", got)
	}
	b.eventually("the new test has its own result", func() bool {
		return eval[bool](b, `updates.at(-1)?.state === "invalid"`)
	})
}
