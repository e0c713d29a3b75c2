package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/client"
)

// benchOptions is what the command line says of a load.
type benchOptions struct {
	access
	clients int
	size    int
	reads   int
	span    time.Duration
	append  bool
	json    bool
}

func benchCommand() *cobra.Command {
	var o benchOptions
	cmd := &cobra.Command{
		Use:        "bench",
		SuggestFor: []string{"benchmark", "perf"},
		Short:      "Measure how many requests a running cluster answers, and how fast",
		Long: paragraphs("Measure how many requests a running cluster answers, and how fast. Each "+
			"client waits for an answer before its next request. The result has percentiles and a "+
			"histogram of the times.",
			"It writes to keys that begin with raftarium-bench/ and deletes them at the end. What "+
				"it appends to a ledger stays there, so a ledger needs --append."),
		Example: `  raftarium bench
  raftarium bench --clients 256 --size 1000 --reads 90 --for 30s
  raftarium bench --json > result.json`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.run(cmd)
		},
	}
	o.longFlags(cmd, defaultTimeout, "how long to wait for each request, as 500ms or 1m")
	f := cmd.Flags()
	f.IntVar(&o.clients, "clients", 64, "`number` of clients, 1 to 10000")
	f.IntVar(&o.size, "size", 100, "`bytes` of a value, 1 to 1000000")
	f.IntVar(&o.reads, "reads", 0, "`percent` of the requests that read")
	f.DurationVar(&o.span, "for", 10*time.Second, "how long to go on, as 30s or 5m")
	f.BoolVar(&o.append, "append", false, "append to the ledger of the cluster, for good")
	jsonFlag(cmd, &o.json)
	return cmd
}

func (o *benchOptions) check() error {
	switch {
	case o.clients < 1 || o.clients > 10_000:
		return usagef("--clients %d: must be between 1 and 10000", o.clients)
	case o.size < 1 || o.size > 1_000_000:
		return usagef("--size %d: must be between 1 and 1000000", o.size)
	case o.reads < 0 || o.reads > 100:
		return usagef("--reads %d: must be between 0 and 100", o.reads)
	case o.span <= 0:
		return usagef("--for %v: must be more than 0", o.span)
	case o.append && o.reads > 0:
		return usage(errors.New("--reads cannot be used with --append"))
	}
	return nil
}

func (o *benchOptions) run(cmd *cobra.Command) error {
	if err := o.check(); err != nil {
		return err
	}
	c, err := o.connect(cmd.Context())
	if err != nil {
		return err
	}
	defer c.Close()
	st, err := c.Status(cmd.Context())
	switch {
	case err != nil:
		return firstError(o.unreachable(), o.failure("measuring", err))
	case st.Machine == "ledger" && !o.append:
		return errors.New("this cluster has a ledger, and what is appended stays there; use " +
			"--append if that does no harm")
	case st.Machine != "ledger" && o.append:
		return errors.New("--append needs a cluster with --machine ledger")
	}
	b := bench{benchOptions: o, client: c, value: make([]byte, o.size)}
	for i := range b.value {
		b.value[i] = byte('a' + rand.IntN(26)) // does not compress well
	}
	ctx, abort := context.WithCancelCause(cmd.Context())
	defer abort(nil)
	b.abort = abort
	r := b.measure(ctx, cmd.ErrOrStderr())
	if err := context.Cause(ctx); isClusterError(err) {
		return o.failure("measuring", err)
	}
	if o.json {
		err = printJSON(cmd.OutOrStdout(), r)
	} else {
		r.print(cmd.OutOrStdout())
	}
	switch {
	case err != nil || r.Writes.Count+r.Reads.Count > 0:
		return err
	case b.first == nil || ctx.Err() != nil:
		return errors.New("no request succeeded before the measurement ended")
	}
	return fmt.Errorf("no request succeeded: %w", o.failure("the first one", b.first))
}

// bench is a load under way.
type bench struct {
	*benchOptions
	client *client.Client
	abort  context.CancelCauseFunc // ends the load early
	value  []byte
	done   atomic.Uint64
	failed atomic.Uint64
	once   sync.Once
	first  error
}

// measure lets all clients work, and returns what they measured.
func (b *bench) measure(ctx context.Context, remarks io.Writer) *benchResult {
	all := make([]benchClient, b.clients)
	timed, stop := context.WithTimeout(ctx, b.span)
	defer stop()
	begun := time.Now()
	var wait sync.WaitGroup
	for i := range all {
		wait.Go(func() { all[i].work(ctx, timed, b, fmt.Sprintf("raftarium-bench/%d", i)) })
	}
	b.show(timed, begun, remarks)
	wait.Wait()
	took := time.Since(begun)
	if !b.append {
		b.deleteKeys(ctx)
	}
	r := &benchResult{Clients: b.clients, ValueBytes: b.size, Seconds: took.Seconds(),
		Errors: b.failed.Load()}
	if b.first != nil {
		r.FirstError = b.first.Error()
	}
	writes, reads := &latencies{}, &latencies{}
	for i := range all {
		writes.merge(&all[i].writes)
		reads.merge(&all[i].reads)
	}
	r.Writes, r.Reads = resultOf(writes, took), resultOf(reads, took)
	return r
}

// deleteTime is how long the keys are still being deleted after the command was interrupted.
const deleteTime = 700 * time.Millisecond

// deleteKeys deletes the keys of all clients, also if ctx has ended.
func (b *bench) deleteKeys(ctx context.Context) {
	deleting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { rest(deleting, deleteTime); cancel() })()
	var wait sync.WaitGroup
	for i := range b.clients {
		wait.Go(func() { _, _ = b.client.Delete(deleting, fmt.Sprintf("raftarium-bench/%d", i)) })
	}
	wait.Wait()
}

// show shows the rate of each second on a terminal.
func (b *bench) show(ctx context.Context, begun time.Time, remarks io.Writer) {
	p := progress{out: remarks}
	defer p.clear()
	for last := uint64(0); rest(ctx, time.Second); {
		now := b.done.Load()
		p.now("%v of %v: %d requests per second, %d errors",
			time.Since(begun).Round(time.Second), b.span, now-last, b.failed.Load())
		last = now
	}
}

// benchClient is one client of a load.
type benchClient struct{ writes, reads latencies }

// work makes one request after the other until timed ends, and at least one. The last one is
// finished, unless ctx ends too.
func (w *benchClient) work(ctx, timed context.Context, b *bench, key string) {
	ctx, cancel := context.WithCancel(ctx) // clients would contend for a shared Done channel
	defer cancel()
	written := false
	for first := true; first || timed.Err() == nil; first = false {
		begun := time.Now()
		to := &w.writes
		var err error
		switch {
		case b.append:
			_, err = b.client.Append(ctx, b.value)
		case written && rand.IntN(100) < b.reads:
			_, _, err = b.client.Get(ctx, key)
			to = &w.reads
		default:
			_, err = b.client.Put(ctx, key, b.value)
			written = written || err == nil
		}
		if isClusterError(err) {
			b.abort(err)
		}
		if err != nil && ctx.Err() != nil {
			return
		}
		if err != nil {
			b.failed.Add(1)
			b.once.Do(func() { b.first = err })
			rest(timed, 10*time.Millisecond) // a refusal may come at once
			continue
		}
		to.add(time.Since(begun))
		b.done.Add(1)
	}
}
