package main

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// report collects request statistics, faults and violations for the final summary.
type report struct {
	start time.Time
	out   io.Writer

	mu         sync.Mutex
	outcomes   [3]int
	took       map[string][]uint32 // latencies of successful requests in µs, by kind
	errors     map[string]int
	last       time.Time // time of the latest successful request
	faults     []*faultRecord
	violations []string
	broken     chan struct{} // closed at the first violation
}

// faultRecord records one injected fault or membership change.
type faultRecord struct {
	kind       string
	what       string
	change     bool          // a membership change, not a fault
	start, end time.Time     // end is zero while the fault is active
	outage     time.Duration // longest interval without a successful request, blamed on this fault
	after      time.Duration // part of the outage that came after the fault ended
}

func newReport(out io.Writer) *report {
	return &report{start: time.Now(), out: out, took: map[string][]uint32{},
		errors: map[string]int{}, broken: make(chan struct{})}
}

var numbers = regexp.MustCompile(`[0-9]+`)

// request records the outcome and latency of a request. A success ends the current outage, which is
// attributed to a fault.
func (r *report) request(kind string, out outcome, took time.Duration, err error) {
	now := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.outcomes[out]++
	if out != done {
		r.errors[numbers.ReplaceAllString(err.Error(), "#")]++
		return
	}
	r.took[kind] = append(r.took[kind], uint32(min(took.Microseconds(), 1<<32-1)))
	if f := r.cause(); f != nil && !r.last.IsZero() && now.Sub(r.last) > f.outage {
		f.outage = now.Sub(r.last)
		f.after = 0
		if f.end.After(r.last) {
			f.after = now.Sub(f.end)
		}
	}
	r.last = now
}

// cause returns the fault most likely to explain the outage since the last successful request. That
// is the latest fault that had started when the outage began, or else the first fault that started
// later. Membership changes run concurrently with faults and rarely cause outages, so cause returns
// a membership change only if no fault qualifies.
func (r *report) cause() *faultRecord {
	var fault, change *faultRecord
	for i := len(r.faults) - 1; i >= 0 && i >= len(r.faults)-10; i-- {
		f := r.faults[i]
		found := &fault
		if f.change {
			found = &change
		}
		over := !f.end.IsZero() && f.end.Before(r.last.Add(-time.Second))
		if !over && (*found == nil || (*found).start.After(r.last.Add(attributionSlack))) {
			*found = f
		}
	}
	if fault == nil {
		return change
	}
	return fault
}

// attributionSlack is how long after the last successful request a fault may start and still count
// as having been active when the outage began.
const attributionSlack = 200 * time.Millisecond

// fault records and logs the start of a fault. The caller calls end when the fault is over.
func (r *report) fault(kind, what string) (end func()) {
	change := kind == "learn" || kind == "promote" || kind == "remove"
	f := &faultRecord{kind: kind, what: what, change: change, start: time.Now()}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.faults = append(r.faults, f)
	fmt.Fprintf(r.out, "%7.1f s  %s: %s\n", f.start.Sub(r.start).Seconds(), kind, what)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		f.end = time.Now()
	}
}

// note logs a timestamped message.
func (r *report) note(format string, a ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.out, "%7.1f s  %s\n", time.Since(r.start).Seconds(), fmt.Sprintf(format, a...))
}

// violation records a failed check. The first violation ends the run.
func (r *report) violation(what, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.violations) == 0 {
		close(r.broken)
	}
	if len(r.violations) < 20 {
		r.violations = append(r.violations, what+": "+text)
		fmt.Fprintf(r.out, "%7.1f s  VIOLATION of %s: %s\n", time.Since(r.start).Seconds(), what,
			text)
	}
}

// isBroken reports whether a violation has been recorded.
func (r *report) isBroken() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.violations) > 0
}

// summary prints the request counts, latency percentiles, outages and most frequent errors.
func (r *report) summary() {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.outcomes[done] + r.outcomes[refused] + r.outcomes[unknown]
	fmt.Fprintf(r.out, "operations: %d; %d ok, %d refused, %d unknown\n", all, r.outcomes[done],
		r.outcomes[refused], r.outcomes[unknown])
	for _, kind := range slices.Sorted(maps.Keys(r.took)) {
		t := slices.Sorted(slices.Values(r.took[kind]))
		at := func(share float64) float64 { return float64(harness.Percentile(t, share)) / 1000 }
		fmt.Fprintf(r.out, "  %-18s ms: p50 %.1f, p99 %.1f, p99.9 %.1f, longest %.0f\n", kind,
			at(0.5), at(0.99), at(0.999), at(1))
	}
	r.summaryOfFaults()
	byCount := slices.SortedFunc(maps.Keys(r.errors), func(a, b string) int {
		return r.errors[b] - r.errors[a]
	})
	for _, text := range byCount[:min(len(byCount), 8)] {
		fmt.Fprintf(r.out, "  %6d times %.150s\n", r.errors[text], text)
	}
}

// summaryOfFaults prints the count and the longest outage for each kind of fault.
func (r *report) summaryOfFaults() {
	kinds := map[string][]*faultRecord{}
	var worst *faultRecord
	for _, f := range r.faults {
		kinds[f.kind] = append(kinds[f.kind], f)
		if worst == nil || f.outage > worst.outage {
			worst = f
		}
	}
	fmt.Fprintf(r.out, "faults: %d; the longest time without a success after each kind\n",
		len(r.faults))
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		longest := slices.MaxFunc(kinds[kind], func(a, b *faultRecord) int {
			return int(a.outage - b.outage)
		})
		fmt.Fprintf(r.out, "  %-18s %3d times, %6.2f s, of that %.2f s after its end\n", kind,
			len(kinds[kind]), longest.outage.Seconds(), longest.after.Seconds())
	}
	if worst != nil {
		fmt.Fprintf(r.out, "longest time without a success: %.2f s, with '%s: %s' at %.1f s\n",
			worst.outage.Seconds(), worst.kind, worst.what, worst.start.Sub(r.start).Seconds())
	}
}
