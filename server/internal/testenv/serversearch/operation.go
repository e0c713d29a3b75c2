package serversearch

// This file sends one read or write, through the Go client, as a plain HTTP request, or in process.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

type outcome string

const (
	done            outcome = "done"
	conditionFailed outcome = "condition failed"
	refused         outcome = "refused"
	unknown         outcome = "unknown"
)

// operation is a request and its result. Every write has a value of its own.
type operation struct {
	key     string // only for the key-value machine
	value   string // empty for a read
	expect  string // if not empty, the write is a compare-and-set
	padding int    // bytes that are appended to the value
	// index is where a write was committed, or which entry a read asks for. In the custom machine,
	// it is a position in the list.
	index raft.Index
	floor raft.Index // the highest index that was acknowledged before the start

	start, end time.Duration
	outcome    outcome
	result     string // the value that was read, or empty if there is none
	problem    string
}

func (o *operation) isWrite() bool { return o.value != "" }

func (o *operation) body() string { return o.value + strings.Repeat("_", o.padding) }

func unpadded[T string | []byte](body T) string {
	value, _, _ := strings.Cut(string(body), "_")
	return value
}

// String implements fmt.Stringer.
func (o *operation) String() string {
	text := fmt.Sprintf("read %s=%s", o.key, o.result)
	if o.isWrite() {
		text = fmt.Sprintf("write %s=%s", o.key, o.value)
	}
	if o.expect != "" {
		text += " if " + o.expect
	}
	return strings.TrimSpace(fmt.Sprintf("%s (index %d, sent at %.3f): %s %s", text, o.index,
		o.start.Seconds(), o.outcome, o.problem))
}

func (w *workload) viaClient(o *operation, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	result, place, err := w.callClient(ctx, o)
	condition, failed := errors.AsType[*client.ConditionError](err)
	switch {
	case failed:
		o.outcome, o.result = conditionFailed, unpadded(condition.Value)
	case errors.Is(err, client.ErrNotFound) && !o.isWrite():
		w.complete(o, "", place.Index)
	case err == nil:
		w.complete(o, string(result), place.Index)
	case errors.As(err, new(*client.UnknownError)):
		o.outcome, o.problem = unknown, err.Error()
	case errors.As(err, new(*client.RefusedError)):
		o.outcome, o.problem = refused, err.Error()
	default:
		o.outcome, o.problem = unknown, err.Error()
		w.cluster.failf(safe, "the client returned an error of no documented kind: %v", o)
	}
	w.record("client", o)
}

func (w *workload) callClient(ctx context.Context, o *operation) (result []byte,
	place client.Place, err error) {
	c, body := w.client.Load(), []byte(o.body())
	switch {
	case w.machine == customMachine && o.isWrite():
		result, err = c.Call(ctx, "append", body)
	case w.machine == customMachine:
		result, err = c.Call(ctx, "read", fmt.Appendf(nil, "%d", o.index))
	case w.machine == ledgerMachine && o.isWrite():
		place, err = c.Append(ctx, body)
	case w.machine == ledgerMachine:
		return c.Entry(ctx, o.index)
	case o.expect != "":
		place, err = c.CompareAndSet(ctx, o.key, []byte(o.expect), body)
	case o.isWrite():
		place, err = c.Put(ctx, o.key, body)
	default:
		return c.Get(ctx, o.key)
	}
	return result, place, err
}

// viaHTTP asks one server once, so that a follower has to forward the request.
func (w *workload) viaHTTP(o *operation, via *http.Client, to raft.NodeID, timeout time.Duration) {
	q := request{to: to, group: w.group, method: http.MethodPost, body: o.body(), timeout: timeout}
	switch {
	case w.machine == customMachine && o.isWrite():
		q.path = "/v1/call/append"
	case w.machine == customMachine:
		q.path, q.body = "/v1/call/read", fmt.Sprintf("%d", o.index)
	case w.machine == ledgerMachine && o.isWrite():
		q.path = "/v1/ledger"
	case w.machine == ledgerMachine:
		q.method, q.path = http.MethodGet, fmt.Sprintf("/v1/ledger/%d", o.index)
	case o.isWrite():
		q.method, q.path = http.MethodPut, "/v1/kv/"+o.key
	default:
		q.method, q.path = http.MethodGet, "/v1/kv/"+o.key
	}

	switch r := w.cluster.send(via, q); {
	case r.status == http.StatusOK:
		w.complete(o, r.body, r.index)
	case r.status == http.StatusNotFound && r.index != 0: // an unknown group has no index
		w.complete(o, "", r.index)
	case r.isUnknown():
		o.outcome, o.problem = unknown, r.body
	default:
		o.outcome, o.problem = refused, r.body
	}
	w.record("HTTP at "+to.String(), o)
}

// viaBarrier reads the database of a kept machine directly, as an embedding program does.
func (w *workload) viaBarrier(n *node, timeout time.Duration) {
	p := n.process.Load()
	if p == nil || !p.started.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	o := w.begin(false)
	place, err := p.server.Barrier(ctx)
	switch v := p.kept.current.Load(); {
	case n.process.Load() != p:
		return // the reader was killed with the server
	case err != nil:
		o.outcome, o.problem = refused, err.Error()
	default:
		if v.index < place.Index {
			w.cluster.failf(safe, "a barrier of %v returns index %d, but its database is at %d",
				n.id, place.Index, v.index)
		}
		w.complete(o, string(v.list.Read(fmt.Appendf(nil, "%d", o.index))), place.Index)
		w.cluster.count("barrier reads", 1)
	}
	w.record("barrier at "+n.id.String(), o)
}

// complete stores a successful response in o.
func (w *workload) complete(o *operation, body string, index raft.Index) {
	o.outcome = done
	switch {
	case !o.isWrite():
		o.result = unpadded(body)
	case w.machine == customMachine:
		o.index = parseIndex(body)
	default:
		o.index = index
	}
}
