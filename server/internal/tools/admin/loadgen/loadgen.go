// Package loadgen is the closed-loop load generator of 'raftarium bench': each client waits for a
// response before it sends its next request. Latencies are recorded in HDR histograms.
package loadgen

import (
	"context"
	"fmt"
	"io"
	"math/bits"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// Config describes a load.
type Config struct {
	Clients     int
	ValueBytes  int
	ReadPercent int
	Duration    time.Duration
	Append      bool // append to a ledger instead of writing keys
}

// Result is the outcome of a run. It is also the output of 'raftarium bench --json'.
type Result struct {
	Clients    int     `json:"clients"`
	ValueBytes int     `json:"valueBytes"`
	Seconds    float64 `json:"seconds"`
	Errors     uint64  `json:"errors"`
	FirstError string  `json:"firstError,omitempty"`
	Writes     Stats   `json:"writes"`
	Reads      Stats   `json:"reads"`
	Err        error   `json:"-"` // the error whose text is FirstError
}

// Stats summarizes the successful requests of one kind. Latencies are accurate to 0.1 %.
type Stats struct {
	Count     int64    `json:"count"`
	PerSecond float64  `json:"perSecond"`
	Mean      int64    `json:"meanMicros"`
	P50       int64    `json:"p50Micros"`
	P90       int64    `json:"p90Micros"`
	P99       int64    `json:"p99Micros"`
	P999      int64    `json:"p999Micros"`
	Max       int64    `json:"maxMicros"`
	Histogram []Bucket `json:"histogram"` // from the first to the last bucket that is not empty
}

// Bucket counts the latencies from UpToMicros/2 to just under UpToMicros, a power of two.
type Bucket struct {
	UpToMicros int64 `json:"upToMicros"`
	Count      int64 `json:"count"`
}

// maxMicros, about 12 days, is the largest latency that a histogram can record.
const maxMicros = 1 << 40

func newHistogram() *hdrhistogram.Histogram { return hdrhistogram.New(1, maxMicros, 3) }

func summarize(h *hdrhistogram.Histogram, took time.Duration) Stats {
	s := Stats{Count: h.TotalCount(), PerSecond: float64(h.TotalCount()) / took.Seconds(),
		Mean: int64(h.Mean()), P50: h.ValueAtPercentile(50), P90: h.ValueAtPercentile(90),
		P99: h.ValueAtPercentile(99), P999: h.ValueAtPercentile(99.9), Max: h.Max(),
		Histogram: []Bucket{}}
	for _, bar := range h.Distribution() {
		upTo := int64(1) << bits.Len64(uint64(bar.To))
		if last := len(s.Histogram) - 1; last >= 0 && s.Histogram[last].UpToMicros == upTo {
			s.Histogram[last].Count += bar.Count
		} else if bar.Count > 0 || last >= 0 {
			s.Histogram = append(s.Histogram, Bucket{upTo, bar.Count})
		}
	}
	return s
}

// run is the state that the clients of one Run share.
type run struct {
	Config
	client *client.Client
	abort  context.CancelCauseFunc
	value  []byte

	mu            sync.Mutex // guards the fields below
	writes, reads *hdrhistogram.Histogram
	result        Result
}

// Run generates the load, and then deletes the keys that it wrote. If log is a terminal, it shows
// the current rate there. Failed requests are counted in the result; Run itself fails only if a
// server turns out to belong to a different cluster.
func (cfg Config) Run(ctx context.Context, c *client.Client, log io.Writer) (*Result, error) {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)

	r := &run{Config: cfg, client: c, abort: abort, value: make([]byte, cfg.ValueBytes),
		writes: newHistogram(), reads: newHistogram()}
	for i := range r.value {
		r.value[i] = byte('a' + rand.IntN(26)) // random, so that it compresses poorly
	}

	timed, stop := context.WithTimeout(ctx, cfg.Duration)
	defer stop()

	begun := time.Now()
	var wait sync.WaitGroup
	for i := range cfg.Clients {
		wait.Go(func() { r.work(ctx, timed, keyOf(i)) })
	}
	r.showRate(timed, begun, log)
	wait.Wait()
	took, result := time.Since(begun), &r.result

	if !cfg.Append {
		r.deleteKeys(ctx)
	}
	if err := context.Cause(ctx); remote.IsClusterError(err) {
		return nil, err
	}

	result.Clients, result.ValueBytes, result.Seconds = cfg.Clients, cfg.ValueBytes, took.Seconds()
	result.Writes, result.Reads = summarize(r.writes, took), summarize(r.reads, took)
	return result, nil
}

func keyOf(client int) string { return fmt.Sprintf("raftarium-bench/%d", client) }

// work is one client. It sends requests one after another, at least one, until timed is done. The
// last request is allowed to finish unless ctx is done too.
func (r *run) work(ctx, timed context.Context, key string) {
	ctx, cancel := context.WithCancel(ctx) // avoids contention on a shared Done channel
	defer cancel()

	written := false
	for first := true; first || timed.Err() == nil; first = false {
		begun, histogram := time.Now(), r.writes
		var err error
		switch {
		case r.Append:
			_, err = r.client.Append(ctx, r.value)
		case written && rand.IntN(100) < r.ReadPercent:
			_, _, err = r.client.Get(ctx, key)
			histogram = r.reads
		default:
			_, err = r.client.Put(ctx, key, r.value)
			written = written || err == nil
		}

		if remote.IsClusterError(err) {
			r.abort(err)
		}
		if err != nil && ctx.Err() != nil {
			return
		}

		r.record(histogram, time.Since(begun), err)
		if err != nil {
			timeutil.Sleep(timed, 10*time.Millisecond) // back off: a rejection can be immediate
		}
	}
}

// record adds the latency of a successful request to h, or counts a failed request.
func (r *run) record(h *hdrhistogram.Histogram, took time.Duration, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		_ = h.RecordValue(min(took.Microseconds(), maxMicros)) // fails only above maxMicros
	} else {
		r.result.Errors++
		if r.result.Err == nil {
			r.result.Err, r.result.FirstError = err, err.Error()
		}
	}
}

// showRate updates a terminal's status line once a second until ctx is done.
func (r *run) showRate(ctx context.Context, begun time.Time, log io.Writer) {
	p := console.Progress{Out: log}
	defer p.Clear()
	for last := int64(0); timeutil.Sleep(ctx, time.Second); {
		r.mu.Lock()
		done, failed := r.writes.TotalCount()+r.reads.TotalCount(), r.result.Errors
		r.mu.Unlock()
		p.Update("%v of %v: %d requests per second, %d errors",
			time.Since(begun).Round(time.Second), r.Duration, done-last, failed)
		last = done
	}
}

// deleteGrace is how long deleteKeys continues after the run was interrupted.
const deleteGrace = 700 * time.Millisecond

// deleteKeys deletes the keys of all clients. It ignores errors, and tries even if ctx is done.
func (r *run) deleteKeys(ctx context.Context) {
	deleting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { timeutil.Sleep(deleting, deleteGrace); cancel() })()
	var wait sync.WaitGroup
	for i := range r.Clients {
		wait.Go(func() { _, _ = r.client.Delete(deleting, keyOf(i)) })
	}
	wait.Wait()
}
