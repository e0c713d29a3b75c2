package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

// BenchmarkBuild measures the waits of "Build your own Raft" in real time, from the call of
// LabWorker.test to its updates. It tests each level's starter and then its solution, as a visitor
// would, in a browser with an empty profile. The first test includes the download from loopback.
func BenchmarkBuild(b *testing.B) {
	a := start(b, "--nodes", "1")
	for range b.N {
		tab := openLab(b, a)
		var failures, stories, passes []float64
		for _, level := range levels.All() {
			shrunk := tab.testCode(level, level.Starter())
			failure := eval[float64](tab, `updates.find(u => u.state === "failed")?.millis`)
			passed := tab.testCode(level, level.Solution())
			if shrunk.State != "failed" || passed.State != "passed" {
				b.Fatalf("%s: the starter gives %+v, and the solution %+v", level.ID, shrunk, passed)
			}
			fmt.Printf("%-14s failure %5.0f ms, shrunk %5.0f ms, pass of %3d runs %5.0f ms\n",
				level.ID, failure, shrunk.Millis, passed.Runs, passed.Millis)
			failures, stories = append(failures, failure), append(stories, shrunk.Millis)
			passes = append(passes, passed.Millis)
		}
		for name, millis := range map[string][]float64{"failure": failures, "shrunk": stories,
			"pass": passes} {
			b.ReportMetric(median(millis), name+"-median-ms")
			b.ReportMetric(slices.Max(millis), name+"-max-ms")
		}
		eval[any](tab, `window.longestTask = 0; new PerformanceObserver(list => {
			longestTask = Math.max(longestTask, ...list.getEntries().map(e => e.duration));
		}).observe({ type: "longtask" })`)
		before := pageCPU()
		final := tab.testCode(levels.Final(), levels.Final().Solution())
		if final.State != "passed" {
			b.Fatalf("the last test gives %+v", final)
		}
		b.ReportMetric(final.Millis, "last-test-ms")
		b.ReportMetric(float64((pageCPU() - before).Milliseconds()), "last-test-cpu-ms")
		b.ReportMetric(eval[float64](tab, `longestTask`), "last-test-longest-task-ms")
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
		for tests := 1; tests <= 120; tests++ {
			eval[any](tab, `ask({type: "open", uri: %q})`, tab.testCode(level, code).URI)
			if tests%40 == 0 {
				b.ReportMetric(memory(b), fmt.Sprintf("MB-after-%03d-tests", tests))
			}
		}
		tab.close()
	}
	b.ReportMetric(0, "ns/op")
}

// openLab opens a paused simulation, with labHelpers.
func openLab(b *testing.B, a *aquarium) *browser {
	tab := open(b, a.url+"/?nodes=3", 1280, 720)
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
