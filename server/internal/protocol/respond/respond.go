// Package respond writes the responses of the HTTP API: JSON values, raw bytes and errors. An API
// error is a Problem, which carries the HTTP status and indicates whether the request may
// have taken effect and whether to retry.
package respond

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// HeaderTTL is the response header that holds the time to live of a key that expires.
const HeaderTTL = "X-Raftarium-TTL"

// Problem is an API error, with an HTTP status and a one-sentence message.
type Problem struct {
	Status  int
	Text    string
	Outcome raft.Outcome // OutcomeUnknown if the request may still take effect
	Why     raft.Reason  // the Raft core's reason, if any
	Code    string       // if set, replaces the Why field in the JSON; see wire.WhySessionExpired
	Leader  raft.NodeID  // the leader known to this server, or 0
	Retry   bool         // the same request may succeed shortly
	// Index, Term and Pos (the byte offset in the ledger) give the log position at which a read
	// found nothing. If the requested data was compacted, they refer to the first retained entry.
	// Otherwise they are 0.
	Index raft.Index
	Term  raft.Term
	Pos   uint64
	Allow string // value of the Allow header, for status 405
	// Present is the key's current value. It is set when a conditional write fails with status 412.
	Present *wire.KeyValue

	cause error // see WithContextError
}

// Error implements error.
func (p *Problem) Error() string { return p.Text }

// Unwrap returns the error of the request's context, if that had ended when the request failed.
func (p *Problem) Unwrap() error { return p.cause }

// WithContextError returns err, which is a *Problem or nil. If ctx has ended, the result also
// unwraps to the context's error.
func WithContextError(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	p := *ProblemOf(err)
	p.cause = ctx.Err()
	return &p
}

// BadRequest returns a status 400 error for a malformed request.
func BadRequest(text string) *Problem { return &Problem{Status: http.StatusBadRequest, Text: text} }

// NotAllowed returns a status 405 error. The parameter what names the resource, and allowed lists
// the methods that the resource supports.
func NotAllowed(r *http.Request, what, allowed string) *Problem {
	return &Problem{Status: http.StatusMethodNotAllowed, Allow: allowed, Text: Quote(r.Method) +
		" is not allowed for " + what + "; use " + allowed}
}

// ProblemOf returns the Problem that err wraps. Other errors become status 500, or status 413 if
// the request body was too large.
func ProblemOf(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return &Problem{Status: http.StatusRequestEntityTooLarge,
			Text: "the body is longer than the " + strconv.FormatInt(large.Limit, 10) +
				" bytes allowed"}
	}
	return &Problem{Status: http.StatusInternalServerError, Text: err.Error()}
}

// ErrorBody returns the JSON body of the error response for p.
func ErrorBody(p *Problem) wire.ErrorBody {
	b := wire.ErrorBody{Error: p.Text, Outcome: raft.OutcomeRefused.String(), Why: p.Why.Name(),
		Leader: p.Leader, Present: p.Present}
	if p.Code != "" {
		b.Why = p.Code
	}
	if p.Outcome == raft.OutcomeUnknown {
		b.Outcome = p.Outcome.String()
	}
	return b
}

// WriteProblem writes p as an HTTP error response.
func WriteProblem(w http.ResponseWriter, p *Problem) {
	if p.Retry {
		w.Header().Set("Retry-After", "1")
	}
	if p.Allow != "" {
		w.Header().Set("Allow", p.Allow)
	}
	if p.Index != 0 {
		SetIndexHeaders(w, p.Index, p.Term)
	}
	if p.Pos != 0 {
		w.Header().Set(wire.HeaderPos, strconv.FormatUint(p.Pos, 10))
	}
	WriteJSON(w, p.Status, ErrorBody(p))
}

// Refused returns a retryable status 503 error for a request that the Raft core rejected.
func Refused(why raft.Reason, leader raft.NodeID) *Problem {
	text := why.String()
	switch {
	case why == raft.WhyNotLeader && leader == 0:
		text += ", and it knows of no leader"
	case why == raft.WhyNotLeader:
		text += "; " + leader.String() + " is"
	case why == raft.WhyDoubtful && leader != 0:
		text += "; " + leader.String() + " leads"
	case why == raft.WhyAbandoned:
		text = "the request was canceled or timed out while it was queued, for example for disk " +
			"space; it was not applied, and can be repeated"
	case why == raft.WhyDiskFull:
		text += "; delete data, or enlarge the disks that 'raftarium status' shows as full, " +
			"unless it gives other advice"
	case why == raft.WhyLogDeleted:
		text += ", and the voters that still have their files do not form a reachable quorum; " +
			"run 'raftarium backup FILE' before you stop or restart any server, and then see " +
			"'raftarium status'"
	}
	return &Problem{Status: http.StatusServiceUnavailable, Outcome: raft.OutcomeRefused, Why: why,
		Leader: leader, Retry: true, Text: text}
}

// Stopping returns the error for a request that arrives while the server is shutting down.
func Stopping() *Problem { return Refused(raft.WhyStopping, 0) }

// TooLarge returns a status 413 error for a key, value or body whose size exceeds limit bytes.
func TooLarge(what string, size, limit int) *Problem {
	return &Problem{Status: http.StatusRequestEntityTooLarge, Why: raft.WhyTooLarge,
		Text: what + " has " + strconv.Itoa(size) + " bytes; at most " + strconv.Itoa(limit) +
			" are allowed"}
}

// Quote truncates untrusted text and quotes it as in Go, for use in an error message.
func Quote(s string) string { return strconv.Quote(Truncate(s)) }

// Truncate returns at most the first 100 bytes of s, as valid UTF-8.
func Truncate(s string) string {
	const maxLength = 100
	return strings.ToValidUTF8(s[:min(len(s), maxLength)], "")
}

// SetContentType sets the Content-Type of a response, and disables MIME sniffing and caching.
func SetContentType(w http.ResponseWriter, contentType string) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
}

// SetStreamType is SetContentType for a response that is sent over a long time. It also asks
// reverse proxies to forward the data immediately, because nginx buffers responses by default.
func SetStreamType(w http.ResponseWriter, contentType string) {
	SetContentType(w, contentType)
	w.Header().Set("X-Accel-Buffering", "no")
}

// WriteJSON writes v as a JSON response. It ignores write errors, which mean that the client has
// disconnected.
func WriteJSON(w http.ResponseWriter, status int, v any) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // safe with nosniff, and easier to read
	if e.Encode(v) != nil {
		status = http.StatusInternalServerError
		b.Reset()
		b.WriteString(`{"error":"the answer has no JSON"}` + "\n")
	}
	SetContentType(w, "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(b.Bytes())
}

// SetIndexHeaders sets the response headers that carry the index and term of a log entry.
func SetIndexHeaders(w http.ResponseWriter, i raft.Index, t raft.Term) {
	w.Header().Set(wire.HeaderIndex, strconv.FormatUint(uint64(i), 10))
	if t != 0 { // the term of a compacted entry is unknown
		w.Header().Set(wire.HeaderTerm, strconv.FormatUint(uint64(t), 10))
	}
}

// WriteBody writes b as a binary response, with headers that stop browsers from rendering it.
func WriteBody(w http.ResponseWriter, b []byte) {
	SetContentType(w, "application/octet-stream")
	w.Header().Set("Content-Length", strconv.Itoa(len(b)))
	w.WriteHeader(http.StatusOK)
	_, _ = w.Write(b) // an error means that the client has disconnected
}

// ReadProblem decodes another server's error response. It returns nil if body is not an API error.
func ReadProblem(r *http.Response, body []byte) *Problem {
	var b wire.ErrorBody
	if json.Unmarshal(body, &b) != nil || b.Error == "" {
		return nil
	}
	p := &Problem{Status: r.StatusCode, Text: b.Error, Leader: b.Leader,
		Retry: r.Header.Get("Retry-After") != "", Present: b.Present}
	p.Why, _ = raft.ReasonNamed(b.Why)
	if p.Why == raft.WhyNone {
		p.Code = b.Why
	}
	if b.Why == wire.WhySessionExpired {
		index, _ := strconv.ParseUint(r.Header.Get(wire.HeaderIndex), 10, 64) // 0 if it is missing
		p.Index = raft.Index(index)
	}
	if b.Outcome == raft.OutcomeUnknown.String() {
		p.Outcome = raft.OutcomeUnknown
	}
	return p
}
