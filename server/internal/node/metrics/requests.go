package metrics

import (
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/server/wire"
)

// newRequests makes the histogram of what clients ask for.
func (m *Meter) newRequests() *prometheus.HistogramVec {
	v := prometheus.NewHistogramVec(prometheus.HistogramOpts{Namespace: namespace,
		Name: "request_duration_seconds", Help: "Duration of clients' requests at the server " +
			"that they asked, from the request's head to the end of the answer, by kind, size " +
			"(large is over 64 KiB) and result (refused is 503, unknown 504).",
		Buckets: prometheus.ExponentialBuckets(0.5e-3, 2, 15)}, []string{"kind", "size", "result"})
	m.to.MustRegister(v)
	return v
}

// Measured wraps a handler of clients' requests so that each is measured; the kind is that of the
// method when it is empty. One that another server passed on is measured there.
func (m *Meter) Measured(kind string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(wire.HeaderForwarded) != "" {
			next(w, r)
			return
		}
		began, answer := time.Now(), &countedAnswer{ResponseWriter: w, status: http.StatusOK}
		body := &countedBody{ReadCloser: r.Body}
		if r.Body != nil {
			r.Body = body
		}
		next(answer, r)
		m.Requested(kindOf(kind, r.Method), max(body.bytes, answer.bytes), answer.status,
			time.Since(began))
	}
}

// Requested measures a client's request that was answered with a status of HTTP. The size is that
// of the longer body, in bytes.
func (m *Meter) Requested(kind string, size int64, status int, took time.Duration) {
	class := "small"
	if size > SmallBody {
		class = "large"
	}
	is := series{kind, class, resultOf(status)}
	h, known := m.series.Load(is)
	if !known {
		h, _ = m.series.LoadOrStore(is, m.requests.WithLabelValues(is.kind, is.class, is.result))
	}
	h.(prometheus.Observer).Observe(took.Seconds())
}

// series are the labels of a histogram. Looking it up by them is quicker than WithLabelValues.
type series struct{ kind, class, result string }

// kindOf gives a request's kind. Methods that are not served are one kind, for a client may invent
// any number of them.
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

// resultOf sorts the statuses of answers by what they mean to whoever operates the server.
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

// countedAnswer remembers an answer's status and size.
type countedAnswer struct {
	http.ResponseWriter
	status int
	bytes  int64
}

// WriteHeader implements http.ResponseWriter.
func (a *countedAnswer) WriteHeader(status int) {
	a.status = status
	a.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (a *countedAnswer) Write(b []byte) (int, error) {
	n, err := a.ResponseWriter.Write(b)
	a.bytes += int64(n)
	return n, err
}

// Unwrap lets http.ResponseController find what is beneath.
func (a *countedAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// countedBody counts what has come of a body.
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

// SmallBody is the longest body that counts as small, in bytes.
const SmallBody = 64 << 10
