package logqueue

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// output is the reader of a log. The tests run in virtual time.
type output struct {
	gate  chan struct{} // if not nil, writes block until it is closed
	delay time.Duration // of each write

	mu    sync.Mutex
	full  bool // a write fails after space bytes
	space int
	text  strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	if o.gate != nil {
		<-o.gate
	}
	time.Sleep(o.delay)

	o.mu.Lock()
	defer o.mu.Unlock()
	if o.full {
		n, _ := o.text.Write(p[:o.space])
		o.space = 0
		return n, syscall.ENOSPC
	}
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

func line(i int) string { return fmt.Sprintf("line %094d\n", i) }

// overflow is a number of lines that the queue cannot hold.
const overflow = 3 * maxQueuedBytes / 100

func writeLines(w *Writer, count int) {
	for i := range count {
		fmt.Fprint(w, line(i))
	}
}

var reportPattern = regexp.MustCompile(`^time=.* level=WARN msg="dropped .*" lines=(\d+) `)

// checkLines checks that each of count lines is either in text or reported at its place, and that
// the last one is in text. It returns the number of dropped lines.
func checkLines(t *testing.T, text string, count int) (dropped int) {
	t.Helper()
	next := 0
	for got := range strings.Lines(text) {
		if match := reportPattern.FindStringSubmatch(got); match != nil {
			gap, _ := strconv.Atoi(match[1])
			next, dropped = next+gap, dropped+gap
			continue
		}
		if got != line(next) {
			t.Fatalf("got %q, want line %d", got, next)
		}
		next++
	}
	if !strings.HasSuffix(text, line(count-1)) {
		t.Errorf("the output ends at line %d of %d", next, count)
	}
	return dropped
}

func TestAReaderThatKeepsUpHasEachLineBeforeWriteReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &output{}
		w := New(out)
		for i := range overflow {
			fmt.Fprint(w, line(i))
			if !strings.HasSuffix(out.String(), line(i)) {
				t.Fatalf("line %d would be lost in a panic", i)
			}
		}
		if dropped := checkLines(t, out.String(), overflow); dropped != 0 {
			t.Errorf("%d lines were dropped", dropped)
		}
	})
}

func TestABlockedOutputDropsTheOldestLinesAndReportsThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &output{gate: make(chan struct{})}
		w, before, begun := New(out), Dropped(), time.Now()
		writeLines(w, overflow)
		w.Flush()
		if took := time.Since(begun); took != maxWait+blockedAfter {
			t.Errorf("writing and flushing took %v", took)
		}

		close(out.gate)
		synctest.Wait()
		dropped := checkLines(t, out.String(), overflow)
		if dropped < overflow*2/3 || uint64(dropped) != Dropped()-before {
			t.Errorf("%d lines were reported, and %d counted", dropped, Dropped()-before)
		}
	})
}

func TestASlowReaderLosesNothingThatFitsInTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &output{delay: maxWait / 4}
		w, begun := New(out), time.Now()
		writeLines(w, 1000)
		if took := time.Since(begun); took > maxWait {
			t.Errorf("the reader has delayed the writer by %v", took)
		}

		w.Flush()
		if dropped := checkLines(t, out.String(), 1000); dropped != 0 {
			t.Errorf("%d lines were dropped", dropped)
		}
	})
}

func TestFlushSkipsToTheLastLinesForASlowReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &output{delay: 20 * time.Millisecond}
		w := New(out)
		writeLines(w, 1000)
		w.Flush()
		if dropped := checkLines(t, out.String(), 1000); dropped == 0 {
			t.Error("Flush has waited for all lines")
		}
	})
}

func TestFailedWritesAreReportedOnALineOfTheirOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &output{full: true, space: 4}
		w := New(out)
		writeLines(w, 3)
		out.full = false
		fmt.Fprint(w, line(3))

		rest, found := strings.CutPrefix(out.String(), "line\n")
		if !found || checkLines(t, rest, 4) != 3 {
			t.Errorf("got %q", out)
		}
	})
}
