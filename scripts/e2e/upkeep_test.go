package e2e

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// BenchmarkRest measures a page in which nothing moves: the frames that it draws, and the part of a
// core that it takes.
func BenchmarkRest(b *testing.B) {
	a := start(b, "--nodes", "1")
	tab := open(b, a.url+"/?nodes=5&seed=7", 1280, 720)
	eval[any](tab, `raftarium.ready.then(() => 1)`)
	tab.act(`{type: "hold"}`)
	drawn := func() int { return eval[int](tab, `raftariumStage.frames()`) }
	last := -1
	tab.eventually("no frame is drawn any more", func() bool {
		was := last
		last = drawn()
		time.Sleep(3 * time.Second) // what is fetched ahead has come by then
		return last == was
	})
	const long = 10 * time.Second
	before := busy()
	for range b.N {
		time.Sleep(long)
	}
	took := time.Duration(0) // of the page's process: a browser has another one in reserve
	for pid, now := range busy() {
		took = max(took, now-before[pid])
	}
	b.ReportMetric(float64(drawn()-last), "frames")
	b.ReportMetric(100*took.Seconds()/(long.Seconds()*float64(b.N)), "%-of-a-core")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkHour measures the memory of the page's process, engine and stage in one, behind an hour of
// a run of five nodes under load. What is kept of a run has a bound.
func BenchmarkHour(b *testing.B) {
	a := start(b, "--nodes", "1")
	for range b.N {
		tab := open(b, "about:blank", 1280, 720)
		tab.beforePage(noDraws)
		tab.run(chromedp.Navigate(a.url + "/?nodes=5&seed=7"))
		eval[any](tab, `raftarium.ready.then(() => 1)`)
		b.ReportMetric(memory(b), "MB-at-first")
		for _, minutes := range []int64{10, 30, 60} {
			end := minutes * 60_000_000
			tab.act(fmt.Sprintf(`{type: "seek", time: %d}`, end))
			for tab.state().Time < end {
				time.Sleep(time.Second)
			}
			b.ReportMetric(memory(b), fmt.Sprintf("MB-after-%dmin", minutes))
		}
		tab.close()
	}
	b.ReportMetric(0, "ns/op")
}

// browsers lists the processes of Chromium that this one has begun, with their command lines.
func browsers() map[int]string {
	parents, lines := map[int]int{}, map[int]string{}
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, name := range stats {
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(name)))
		if fields := stat(pid); len(fields) > 1 {
			parents[pid], _ = strconv.Atoi(fields[1])
		}
	}
	for pid := range parents {
		up := pid
		for up > 1 && up != os.Getpid() {
			up = parents[up]
		}
		line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		if up == os.Getpid() && bytes.Contains(line, []byte("chrom")) {
			lines[pid] = string(line)
		}
	}
	return lines
}

// stat gives what the system says of a process, from its state on.
func stat(pid int) []string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
}

// busy is for how long processors have worked so far for each process that holds a page.
func busy() map[int]time.Duration {
	spans := map[int]time.Duration{}
	for pid, line := range browsers() {
		if fields := stat(pid); len(fields) > 12 && strings.Contains(line, "--type=renderer") {
			user, _ := strconv.Atoi(fields[11])
			system, _ := strconv.Atoi(fields[12])
			spans[pid] = time.Duration(user+system) * 10 * time.Millisecond
		}
	}
	return spans
}

// memory is what the page's process holds of its own, in MB: the largest of those that render.
func memory(b *testing.B) (most float64) {
	b.Helper()
	for pid, line := range browsers() {
		if !strings.Contains(line, "--type=renderer") {
			continue
		}
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
		if err != nil {
			b.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			if rest, ok := strings.CutPrefix(line, "Anonymous:"); ok {
				kb, _ := strconv.Atoi(strings.Fields(rest)[0])
				most = max(most, float64(kb)/1024)
			}
		}
	}
	return most
}
