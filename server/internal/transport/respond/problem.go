// Package respond writes the answers to HTTP requests: values, and problems, which say in one
// sentence why a request did not succeed.
package respond

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Problem describes why a request did not succeed: an HTTP status and one sentence.
type Problem struct {
	Status  int
	Text    string
	Outcome raft.Outcome // OutcomeUnknown when it may yet happen; else it will never happen
	Why     raft.Reason  // the core's reason, where there is one
	Code    string       // replaces the name of Why in the JSON, such as wire.WhySessionExpired
	Leader  raft.NodeID  // who leads, as far as the server knows; 0 for nobody
	Retry   bool         // it may succeed in a moment
	// Index and Term belong to a read that found nothing, and Pos is the byte position there in the
	// ledger; otherwise they are 0. If that part is no longer kept they belong to the first entry
	// that is.
	Index raft.Index
	Term  raft.Term
	Pos   uint64
	Allow string // of 405: the methods that the path takes, as the header of that name has them
	// Present is what a key has whose condition did not hold (status 412).
	Present *wire.KeyValue
}

// Error implements error.
func (p *Problem) Error() string { return p.Text }

// BadRequest is the problem of a request that is malformed.
func BadRequest(text string) *Problem { return &Problem{Status: http.StatusBadRequest, Text: text} }

// NotAllowed is the problem of a request whose method is not among those for a path, or for keys.
func NotAllowed(r *http.Request, what, allowed string) *Problem {
	return &Problem{Status: http.StatusMethodNotAllowed, Allow: allowed, Text: Quote(r.Method) +
		" is not allowed for " + what + "; use " + allowed}
}

// ProblemOf returns the Problem that an error wraps, or a new one for any other error.
func ProblemOf(err error) *Problem {
	var p *Problem
	if errors.As(err, &p) {
		return p
	}
	var large *http.MaxBytesError
	if errors.As(err, &large) {
		return &Problem{Status: http.StatusRequestEntityTooLarge,
			Text: "the body is longer than the " + strconv.FormatInt(large.Limit, 10) +
				" bytes allowed"}
	}
	return &Problem{Status: http.StatusInternalServerError, Text: err.Error()}
}

// ErrorBody returns what an answer says of a problem.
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

// WriteProblem answers with a problem.
func WriteProblem(w http.ResponseWriter, p *Problem) {
	if p.Retry {
		w.Header().Set("Retry-After", "1")
	}
	if p.Allow != "" {
		w.Header().Set("Allow", p.Allow)
	}
	if p.Index != 0 {
		PutPlace(w, p.Index, p.Term)
	}
	if p.Pos != 0 {
		w.Header().Set(wire.HeaderPos, strconv.FormatUint(p.Pos, 10))
	}
	WriteJSON(w, p.Status, ErrorBody(p))
}

// Refused is the problem of a request that the core refused and that may be made again.
func Refused(why raft.Reason, leader raft.NodeID) *Problem {
	text := why.String()
	switch {
	case why == raft.WhyNotLeader && leader == 0:
		text += ", and it knows of no leader"
	case why == raft.WhyNotLeader:
		text += "; " + leader.String() + " is"
	case why == raft.WhyDoubtful && leader != 0:
		text += "; " + leader.String() + " leads"
	}
	return &Problem{Status: http.StatusServiceUnavailable, Outcome: raft.OutcomeRefused, Why: why,
		Leader: leader, Retry: true, Text: text}
}

// Stopping is the problem of a request to a server that is shutting down.
func Stopping() *Problem { return Refused(raft.WhyStopping, 0) }

// TooLarge is the problem of something that has more bytes than are allowed.
func TooLarge(what string, is, most int) *Problem {
	return &Problem{Status: http.StatusRequestEntityTooLarge, Why: raft.WhyTooLarge,
		Text: what + " has " + strconv.Itoa(is) + " bytes; at most " + strconv.Itoa(most) +
			" are allowed"}
}

// Quote returns a text that came from outside in quotes, with at most as many bytes as Clip leaves.
func Quote(s string) string { return `"` + Clip(s) + `"` }

// Clip returns at most the first 100 bytes of a text.
func Clip(s string) string {
	const most = 100
	return strings.ToValidUTF8(s[:min(len(s), most)], "")
}

// WriteJSON answers with a value. What cannot be written any more is the client's loss.
func WriteJSON(w http.ResponseWriter, status int, v any) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // no browser takes it for a page, and people read it
	if e.Encode(v) != nil {
		status = http.StatusInternalServerError
		b.Reset()
		b.WriteString(`{"error":"the answer has no JSON"}` + "\n")
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(b.Bytes())
}

// PutPlace sets the headers with the index and the term of an entry.
func PutPlace(w http.ResponseWriter, i raft.Index, t raft.Term) {
	w.Header().Set(wire.HeaderIndex, strconv.FormatUint(uint64(i), 10))
	if t != 0 { // of what is gone nobody knows it
		w.Header().Set(wire.HeaderTerm, strconv.FormatUint(uint64(t), 10))
	}
}

// WriteBody answers with bytes, which a browser never takes for a page.
func WriteBody(w http.ResponseWriter, b []byte) {
	h := w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", strconv.Itoa(len(b)))
	w.WriteHeader(http.StatusOK)
	_, _ = w.Write(b) // what cannot be written any more is the client's loss
}

// ReadProblem returns the problem with which another server has answered; nil if body is none.
func ReadProblem(r *http.Response, body []byte) *Problem {
	var b wire.ErrorBody
	if json.Unmarshal(body, &b) != nil || b.Error == "" {
		return nil
	}
	p := &Problem{Status: r.StatusCode, Text: b.Error, Leader: b.Leader,
		Retry: r.Header.Get("Retry-After") != "", Present: b.Present}
	p.Why, _ = raft.ReasonNamed(b.Why)
	if b.Why == wire.WhySessionExpired {
		index, _ := strconv.ParseUint(r.Header.Get(wire.HeaderIndex), 10, 64) // 0 if it is missing
		p.Code, p.Index = b.Why, raft.Index(index)
	}
	if b.Outcome == raft.OutcomeUnknown.String() {
		p.Outcome = raft.OutcomeUnknown
	}
	return p
}
