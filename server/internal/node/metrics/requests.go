package metrics

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/server/wire"
)

// newRequests registers the histogram of client request latency.
func (m *Meter) newRequests() *prometheus.HistogramVec {
	v := prometheus.NewHistogramVec(prometheus.HistogramOpts{Namespace: namespace,
		Name: "request_duration_seconds", Help: "Duration of a client's request at the server " +
			"that received it, from its headers to the end of the response, by kind (such as put " +
			"or get), size (large is over 64 KiB) and result (refused is status 503, unknown is " +
			"504).",
		Buckets: prometheus.ExponentialBuckets(0.5e-3, 2, 15)}, []string{"kind", "size", "result"})
	m.reg.MustRegister(v)
	return v
}

// Instrument wraps a client handler to record request latency. If kind is empty, it is derived from
// the HTTP method. Forwarded requests are skipped, because the server that first received them
// records them.
func (m *Meter) Instrument(kind string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(wire.HeaderForwarded) != "" {
			next(w, r)
			return
		}
		began, recorder := time.Now(), &responseRecorder{ResponseWriter: w, status: http.StatusOK}
		body := &countedBody{ReadCloser: r.Body}
		if r.Body != nil {
			r.Body = body
		}
		next(recorder, r)
		m.ObserveRequest(&Request{Kind: kindOf(kind, r.Method),
			Size: max(body.bytes, recorder.bytes), Status: recorder.status,
			Response: recorder.errorBody, Took: time.Since(began),
			Canceled: r.Context().Err() != nil})
	}
}

// Request describes a client's request that has been completed.
type Request struct {
	Kind string
	// Size is the size of the request body or the response body in bytes, whichever is larger.
	Size     int64
	Status   int
	Response []byte // the body of an error response
	Took     time.Duration
	Canceled bool // the client has stopped waiting
}

// ObserveRequest records the latency and the result of one client request.
func (m *Meter) ObserveRequest(r *Request) {
	m.countRequest(r)

	class := "small"
	if r.Size > SmallBody {
		class = "large"
	}
	is := series{r.Kind, class, resultOf(r.Status)}
	h, known := m.series.Load(is)
	if !known {
		h, _ = m.series.LoadOrStore(is, m.requests.WithLabelValues(is.kind, is.class, is.result))
	}
	h.(prometheus.Observer).Observe(r.Took.Seconds())
}

// series holds the labels of a request histogram. A map lookup with this key is faster than
// WithLabelValues.
type series struct{ kind, class, result string }

// kindOf returns the "kind" label for a request. All unsupported methods map to "other", so that
// clients cannot create unbounded label values.
func kindOf(kind, method string) string {
	switch {
	case kind != "":
		return kind
	case method == http.MethodHead:
		return "get"
	case method == http.MethodPatch:
		return "renew"
	case method == http.MethodGet, method == http.MethodPut, method == http.MethodDelete:
		return strings.ToLower(method)
	}
	return "other"
}

// resultOf maps an HTTP status to the "result" label.
func resultOf(status int) string {
	switch {
	case status < http.StatusBadRequest:
		return "ok"
	case status == http.StatusNotFound, status == http.StatusGone:
		return "missing"
	case status < http.StatusInternalServerError:
		return "invalid"
	case status == http.StatusServiceUnavailable:
		return "refused"
	case status == http.StatusGatewayTimeout:
		return "unknown"
	}
	return "failed"
}

// responseRecorder records the status and size of a response.
type responseRecorder struct {
	http.ResponseWriter
	status    int
	bytes     int64
	errorBody []byte // the first write of a response with a server error
}

// WriteHeader implements http.ResponseWriter.
func (a *responseRecorder) WriteHeader(status int) {
	a.status = status
	a.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (a *responseRecorder) Write(b []byte) (int, error) {
	if a.status >= http.StatusInternalServerError && a.errorBody == nil {
		a.errorBody = bytes.Clone(b)
	}

	n, err := a.ResponseWriter.Write(b)
	a.bytes += int64(n)
	return n, err
}

// Unwrap returns the underlying ResponseWriter, for http.ResponseController.
func (a *responseRecorder) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// countedBody counts the bytes read from a request body.
type countedBody struct {
	io.ReadCloser
	bytes int64
}

// Read implements io.Reader.
func (b *countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.bytes += int64(n)
	return n, err
}

// SmallBody is the size in bytes above which a body counts as large, for metrics and for admission
// control.
const SmallBody = 64 << 10
