package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

// BenchmarkBuild measures the waits of "Build your own Raft", from the call of LabWorker.test to its
// updates. It tests each level's starter and then its solution, as a visitor would, in a browser with
// an empty profile. The first test includes the start of the worker. Each wait is also reported as the
// CPU time of the page's process, which depends less on the machine's load.
func BenchmarkBuild(b *testing.B) {
	a := start(b, "--nodes", "1")
	for range b.N {
		tab := openLab(b, a)
		waits := map[string][]float64{}
		var cpuAtStart time.Duration
		begin := func(level levels.Level, request string) {
			fmt.Printf("\n%-14s", level.ID)
			cpuAtStart = pageCPU()
			tab.runNow(`window.ended = runTest(` + request + `); 1`)
		}
		await := func(wait, promise, state string) {
			u := eval[labUpdate](tab, "%s", promise)
			cpu := float64((pageCPU() - cpuAtStart).Milliseconds())
			if u.State != state {
				b.Fatalf("want the state %s, got %+v", state, u)
			}
			fmt.Printf("  %s %.0f ms (CPU %.0f ms)", wait, u.Millis, cpu)
			waits[wait], waits[wait+"-cpu"] = append(waits[wait], u.Millis), append(waits[wait+"-cpu"], cpu)
		}
		for _, level := range levels.All() {
			begin(level, clusterRequest(level, level.Starter()))
			await("failure", "firstResult", "failed")
			await("shrunk", "ended", "failed")
			if !level.Optional {
				begin(level, testRequest(level, level.Starter()))
				await("example", "firstResult", "failed")
			}
			begin(level, testRequest(level, level.Solution()))
			await("pass", "ended", "passed")
		}
		tab.runNow(`window.longestTask = 0; new PerformanceObserver(list => {
			longestTask = Math.max(longestTask, ...list.getEntries().map(e => e.duration));
		}).observe({ type: "longtask" })`)
		begin(levels.Final(), testRequest(levels.Final(), levels.Final().Solution()))
		await("last-test", "ended", "passed")
		fmt.Println()
		for wait, millis := range waits {
			b.ReportMetric(median(millis), wait+"-median-ms")
			b.ReportMetric(slices.Max(millis), wait+"-max-ms")
		}
		b.ReportMetric(eval[float64](tab, `longestTask`), "longest-main-thread-task-ms")
		tab.close()
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkBuildMemory measures the memory of the page's process while code that throws is tested again and
// again, and each failing run is put on the stage.
func BenchmarkBuildMemory(b *testing.B) {
	a := start(b, "--nodes", "1")
	level := levels.Final()
	code := strings.Replace(level.Solution(), "onElectionTimeout() {", "onElectionTimeout() { null.x;", 1)
	for range b.N {
		tab := openLab(b, a)
		for tests := 1; tests <= 60; tests++ {
			eval[any](tab, `runTest(%s).then(({uri}) => ask({type: "open", uri}))`,
				clusterRequest(level, code))
			if tests%20 == 0 {
				b.ReportMetric(memory(b), fmt.Sprintf("MB-after-%d-tests", tests))
			}
		}
		tab.close()
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkBuildBranch measures how long a command in the past takes after 20 simulated seconds of
// the finished Raft. The branch replays the run from its start, and records the executed lines.
func BenchmarkBuildBranch(b *testing.B) {
	a := start(b, "--nodes", "1")
	for range b.N {
		tab := openLab(b, a)
		eval[any](tab, `lab.play(%s).then(({uri}) => ask({type: "open", uri}))`,
			testRequest(levels.Final(), levels.Final().Solution()))
		await := func(holds func(state) bool) {
			for !holds(tab.state()) {
				time.Sleep(100 * time.Millisecond)
			}
		}
		tab.act(`{type: "hold"}`)
		for _, micros := range []int64{20_000_000, 19_000_000} {
			tab.act(fmt.Sprintf(`{type: "seek", time: %d}`, micros))
			await(func(s state) bool { return s.Time == micros })
		}
		began, cpu := time.Now(), pageCPU()
		tab.act(`{type: "kill", node: 1}`)
		await(func(s state) bool { return !s.Nodes[0].Alive })
		b.ReportMetric(float64(time.Since(began).Milliseconds()), "branch-ms")
		b.ReportMetric(float64((pageCPU() - cpu).Milliseconds()), "branch-cpu-ms")
		tab.close()
	}
	b.ReportMetric(0, "ns/op")
}

// openLab opens a paused simulation, with labHelpers.
func openLab(b *testing.B, a *aquarium) *browser {
	tab := open(b, "about:blank", 1280, 720)
	tab.beforePage(noDraws) // without a GPU, painting would compete with the worker
	tab.run(chromedp.Navigate(a.url + "/?nodes=3"))
	eval[any](tab, labHelpers)
	eval[any](tab, `ask({type: "hold"})`)
	return tab
}

// pageCPU returns the CPU time of all processes that hold a page, including their workers.
func pageCPU() (total time.Duration) {
	for _, span := range busy() {
		total += span
	}
	return total
}
