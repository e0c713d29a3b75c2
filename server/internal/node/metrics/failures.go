package metrics

// This file counts the failed requests of clients for the server's report; see package observation.

import (
	"cmp"
	"encoding/json"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// minPatience is how long a client must have waited before it cancels a request, for that request
// to count as failed. A shorter timeout is the client's own mistake.
const minPatience = 200 * time.Millisecond

// IsWrite reports whether the requests with a "kind" label are writes.
func IsWrite(kind string) bool {
	// A call is neither a write nor a read. What its handler proposes or reads is counted instead.
	return !isRead(kind) && kind != "call" && kind != "other"
}

func isRead(kind string) bool {
	switch kind {
	case "get", "list", "entry", "bytes", "read":
		return true
	}
	return false
}

// requestCounter counts the writes or the reads since the last report.
type requestCounter struct {
	all, failed atomic.Int64
	why         atomic.Pointer[string]
}

func (c *requestCounter) take() observation.Requests {
	// A request is added to all before it is added to failed.
	taken := observation.Requests{Failed: c.failed.Swap(0), All: c.all.Swap(0)}
	taken.All = max(taken.All, taken.Failed)
	if why := c.why.Load(); why != nil {
		taken.Why = *why
	}
	return taken
}

// TakeRequests returns the requests that were completed since the previous call.
func (m *Meter) TakeRequests() (writes, reads observation.Requests) {
	return m.writeCounts.take(), m.readCounts.take()
}

// countRequest adds a completed write or read to the counters that TakeRequests returns.
func (m *Meter) countRequest(r *Request) {
	counter := &m.writeCounts
	if isRead(r.Kind) {
		counter = &m.readCounts
	} else if !IsWrite(r.Kind) {
		return
	}

	counter.all.Add(1)
	if why := r.failure(); why != "" {
		counter.why.Store(&why)
		counter.failed.Add(1)
	}
}

// failure returns the error with which the server has failed a valid request, or "".
func (r *Request) failure() string {
	isClientError := r.Status < http.StatusInternalServerError ||
		r.Status == http.StatusNotImplemented
	if isClientError || (r.Canceled && r.Took < minPatience) {
		return ""
	}

	var response wire.ErrorBody
	_ = json.Unmarshal(r.Response, &response)    // the status stands in for a missing text
	if response.Why == raft.WhyStopping.Name() { // a shutdown is reported separately
		return ""
	}
	return cmp.Or(response.Error, http.StatusText(r.Status))
}
