package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
)

// goClients is the number of clients that use the Go client library. rawClients is the number of
// clients that send plain HTTP requests to random servers and never retry.
const (
	goClients      = 12
	rawClients     = 4
	thinkTime      = 20 * time.Millisecond // mean pause between two requests of a client
	requestTimeout = 15 * time.Second
)

// load is the key-value workload whose history is checked for linearizability.
type load struct {
	cluster *cluster
	history *history
	report  *report
	seed    uint64
	ctx     context.Context
	wait    sync.WaitGroup

	mu   sync.Mutex
	once []string // keys that were written once and acknowledged
}

// caller performs a GET, PUT or DELETE of a key, through either the Go client or plain HTTP.
type caller struct {
	name string
	call func(ctx context.Context, method, key string, body []byte) ([]byte, error)
}

func (l *load) start() {
	for i := range goClients + rawClients {
		l.wait.Go(func() {
			r := rand.New(rand.NewPCG(l.seed, uint64(i)))
			if i < goClients {
				l.useClient(i, r)
			} else {
				l.run(l.ctx, i, r, l.callAnyServer(r))
			}
		})
	}
}

// useClient runs the workload through the Go client. It periodically replaces the client with a new
// one that is given only two addresses, to exercise server discovery.
func (l *load) useClient(i int, r *rand.Rand) {
	for l.ctx.Err() == nil {
		known := l.cluster.addresses()
		r.Shuffle(len(known), func(i, k int) { known[i], known[k] = known[k], known[i] })
		c, err := client.New(known[:min(2, len(known))], client.Options{Give: requestTimeout})
		if err != nil {
			panic(err) // the addresses are always valid
		}
		ctx, cancel := context.WithTimeout(l.ctx, time.Duration(5+r.IntN(60))*time.Second)
		l.run(ctx, i, r, callClient(c))
		cancel()
		c.Close()
	}
}

// callClient returns a caller that uses c.
func callClient(c *client.Client) caller {
	call := func(ctx context.Context, method, key string, body []byte) (b []byte, err error) {
		switch method {
		case http.MethodGet:
			b, _, err = c.Get(ctx, key)
		case http.MethodPut:
			_, err = c.Put(ctx, key, body)
		case http.MethodDelete:
			_, err = c.Delete(ctx, key)
		}
		return b, err
	}
	return caller{"Go client", call}
}

// callAnyServer returns a caller that sends each request to a random server, without retries.
func (l *load) callAnyServer(r *rand.Rand) caller {
	return caller{"any server", func(ctx context.Context, method, key string, body []byte) ([]byte,
		error) {
		known := l.cluster.addresses()
		return rawRequest(ctx, method, known[r.IntN(len(known))], "/v1/kv/"+key, body)
	}}
}

// run issues random requests sequentially until ctx is done. It lets a request in flight complete.
func (l *load) run(ctx context.Context, i int, r *rand.Rand, by caller) {
	for ctx.Err() == nil {
		op := livelinear.Operation{Client: uint32(i + 1), Op: "get"}
		var body []byte
		switch kind := r.IntN(100); {
		case kind < 42:
			op.Op, op.Value = "put", newValue(i, r)
			body = expandValue(op.Value)
		case kind < 47:
			op.Op = "delete"
		case kind < 55:
			l.writeOnce(i, r, by)
			continue
		}
		l.do(&op, r.IntN(keysPerEpoch), body, by)
		harness.Sleep(ctx, time.Duration(r.Int64N(int64(2*thinkTime))))
	}
}

var methods = map[string]string{"get": http.MethodGet, "put": http.MethodPut,
	"delete": http.MethodDelete}

// do performs op on the k-th key of the current epoch and records it in the history.
func (l *load) do(op *livelinear.Operation, k int, body []byte, by caller) {
	op, c := l.history.begin(*op, k)
	b, err := l.timed(by, methods[op.Op], op.Key, body)
	out := outcomeOf(err)
	if op.Op == "get" && err == nil {
		op.Got = compactValue(b)
	}
	l.history.end(c, op, out)
}

// timed performs a request and records its latency and outcome in the report.
func (l *load) timed(by caller, method, key string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	start := time.Now()
	b, err := by.call(ctx, method, key, body)
	l.report.request(by.name+" "+method, outcomeOf(err), time.Since(start), err)
	return b, err
}

// writeOnce either writes a new key that is never modified again, or reads back such a key to
// verify that the acknowledged write was not lost.
func (l *load) writeOnce(i int, r *rand.Rand, by caller) {
	l.mu.Lock()
	var old string
	if len(l.once) > 0 && r.IntN(2) == 0 {
		old = l.once[r.IntN(len(l.once))]
	}
	l.mu.Unlock()
	if old != "" {
		if b, err := l.timed(by, http.MethodGet, old, nil); outcomeOf(err) == done {
			l.verifyOnce(old, b, err)
		}
		return
	}
	key := fmt.Sprintf("once-%d-%d", i, r.Uint64())
	if _, err := l.timed(by, http.MethodPut, key, []byte(key)); err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.once = append(l.once, key)
	}
}

// verifyOnce reports whether a read of a write-once key returned the original value, and records a
// violation if it did not.
func (l *load) verifyOnce(key string, b []byte, err error) bool {
	switch {
	case errors.Is(err, client.ErrNotFound):
		l.report.violation("acknowledged writes", key+" was acknowledged, and is not there")
	case string(b) != key:
		l.report.violation("acknowledged writes", fmt.Sprintf("%s reads %.80q", key, b))
	default:
		return true
	}
	return false
}

// readBack reads all write-once keys and returns the number that have the expected value.
func (l *load) readBack(ctx context.Context) (read int) {
	var mu sync.Mutex
	var wait sync.WaitGroup
	for part := range goClients {
		wait.Go(func() {
			c, err := client.New(l.cluster.addresses(), client.Options{Give: requestTimeout})
			if err != nil {
				panic(err) // the addresses are always valid
			}
			defer c.Close()
			for k := part; k < len(l.once) && ctx.Err() == nil; k += goClients {
				b, _, err := c.Get(ctx, l.once[k])
				if outcomeOf(err) != done || !l.verifyOnce(l.once[k], b, err) {
					continue
				}
				mu.Lock()
				read++
				mu.Unlock()
			}
		})
	}
	wait.Wait()
	return read
}

// newValue returns a unique value in the compact form stored in the history. Its last number is the
// length of the padding that expandValue adds, which is usually small and occasionally up to 256
// KiB.
func newValue(i int, r *rand.Rand) string {
	size := r.IntN(200)
	if r.IntN(200) == 0 {
		size = r.IntN(256 << 10)
	}
	return fmt.Sprintf("%d-%x-%d", i, r.Uint64(), size)
}

// expandValue returns the bytes to write for a value from newValue.
func expandValue(value string) []byte {
	size, _ := strconv.Atoi(value[bytes.LastIndexByte([]byte(value), '-')+1:])
	return append([]byte(value+" "), bytes.Repeat([]byte{'.'}, size)...)
}

// compactValue is the inverse of expandValue. For corrupt bytes it returns a value that no client
// has written, so that the linearizability check fails.
func compactValue(b []byte) string {
	value, _, _ := bytes.Cut(b, []byte(" "))
	if s := string(value); len(s) < 80 && bytes.Equal(expandValue(s), b) {
		return s
	}
	return fmt.Sprintf("%d damaged bytes: %.80q", len(b), b)
}
