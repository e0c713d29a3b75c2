package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// ErrNotFound is returned if a key has no value, or an index of the ledger no body. It is wrapped
// if a server is not a member. It is an answer of the cluster, not a failure.
var ErrNotFound = errors.New("client: no such key or entry")

// RefusedError reports that a request did not happen and never will.
type RefusedError struct {
	Status int    // of HTTP; 0 when no server could be reached, or none answered a read
	Why    string // the name of the core's reason, as notLeader; may be empty
	Text   string // a sentence for people

	cause    error
	response *endpoint.StatusError // the error response, if there was one
}

// Error implements error.
func (e *RefusedError) Error() string { return "client: refused: " + e.Text }

// Unwrap returns ErrClosed, a *ClusterError, the error of the caller's context or the network error
// of a read, if one of them is the reason, and otherwise nil.
func (e *RefusedError) Unwrap() error { return e.cause }

// UnknownError reports that a request may have happened, or may still happen. A read changes
// nothing, so an unanswered read fails with a *RefusedError instead. A call that has several steps,
// such as AddMember, also fails with an UnknownError if only the first ones took effect.
type UnknownError struct{ Err error }

// Error implements error.
func (e *UnknownError) Error() string {
	if errors.As(e.Err, new(incompleteError)) {
		return "client: the change is incomplete: " + e.Err.Error()
	}
	return "client: " + unknownPrefix + e.Err.Error()
}

// unknownPrefix also begins most of the texts with which a server reports an unknown outcome.
const unknownPrefix = "the outcome is unknown: "

// asReason returns err without the prefix that states its outcome, for use in another error.
func asReason(err error) error {
	text := strings.TrimPrefix(err.Error(), "client: ")
	text = strings.TrimPrefix(strings.TrimPrefix(text, "refused: "), unknownPrefix)
	return explainedError{text, err}
}

// Unwrap returns the reason.
func (e *UnknownError) Unwrap() error { return e.Err }

// repeat says when a request may be made again.
type repeat uint8

const (
	always    repeat = iota // it is harmless
	ifRefused               // only when it surely did not happen
	ifNotSent               // only when it did not reach a server
)

// request is what is asked, however often.
type request struct {
	method, path string
	body         []byte
	session      string
	seq          uint64
	again        repeat
	// The same for a pipe; kind is 0 if only HTTP can carry it.
	kind    multiplex.Kind
	command []byte
	encoded bool // HTTP carries command, too, and the machine's answer as it is
	page    bool // the answer is a machine.Page, not a machine.Result
	stale   bool // any server can answer

	write   bool       // it is a write of keys, with a session
	guarded bool       // since is set
	since   raft.Index // see guard
}

// isRead reports whether the request changes nothing, so that its outcome is never in doubt.
func (q *request) isRead() bool { return q.again == always && !q.write }

// complete fills in what HTTP needs of a request for a key, which is made for a pipe.
func (q *request) complete() {
	if q.path != "" {
		return
	}
	if q.encoded {
		q.path, q.body = "/v1/kv", q.command
		if q.stale {
			q.path += "?stale"
		}
		return
	}
	cmd, _ := machine.DecodeCommand(q.command) // this client has encoded it
	q.path, q.body = keyPath(cmd.Key), []byte(cmd.Value)
	if q.seq = cmd.Seq; q.seq != 0 {
		q.session = uuid.UUID(cmd.Session).String()
	}
}

// response is what a server answered.
type response struct {
	status int
	at     Place
	body   []byte
	result machine.Result // of the machine, where it is known
	none   bool           // the key has no value
}

// mostPiped is the longest command that goes over a pipe, in bytes.
const mostPiped = 64 << 10

// do makes a request, and repeats it where that is safe, until it has an outcome or time is up.
func (c *Client) do(ctx context.Context, q *request) (r response, err error) {
	if err := c.ready(ctx); err != nil {
		return r, err
	}
	q.write = q.kind == multiplex.Command
	if len(q.command) > mostPiped {
		q.kind = 0 // requests behind it on the pipe would have to wait
	}
	if first := c.tryFastPath(ctx, q); first.finished() {
		r, err = first.wait(ctx, q)
	} else {
		r, err = c.retry(ctx, q, first)
	}
	if err == nil {
		c.pool.SawCommitted(r.at.Index)
	}
	return r, err
}

// retry makes attempts until one has an outcome. first is an attempt that was already sent, or nil.
// Once an attempt was unknown, only an answer of the state machine can end the doubt.
func (c *Client) retry(caller context.Context, q *request, first *call) (response, error) {
	bound, unbind := c.bind(caller)
	defer unbind()
	ctx, cancel := context.WithTimeout(bound, c.opt.Give)
	defer cancel()
	c.pool.AwaitLeader(ctx)
	var doubt error
	var rejected rejections
	for pause, refreshed := pauseFirst, false; ; pause = min(2*pause, pauseMost) {
		addr, led := c.pool.Target(q.stale)
		if first != nil {
			addr = first.addr
		}
		r, err := c.attempt(ctx, q, addr, first)
		first, err = nil, rejected.failOver(ctx, c, addr, err)
		if lost, ok := errors.AsType[*UnknownError](err); ok && q.isRead() {
			err = &RefusedError{Text: "the read was not answered: " + lost.Err.Error(),
				cause: lost.Err}
		}
		var refused *RefusedError
		var unknown *UnknownError
		var expired expiredError
		var other *ClusterError
		switch {
		case err == nil || errors.Is(err, ErrNotFound):
			return r, err
		case errors.As(err, &expired) && doubt == nil:
			// No attempt was applied, so it is safe to retry with a new guard that has the more
			// recent commit index from this response.
			c.pool.SawCommitted(r.at.Index)
			q.guarded = false
			err = &RefusedError{Status: r.status, Why: wire.WhySessionExpired,
				Text: string(expired)}
			if !refreshed {
				refreshed = true
				continue
			}
		case errors.As(err, &expired):
			return response{}, err
		case errors.As(err, &other) && doubt != nil && q.write:
			return response{}, &UnknownError{other}
		case other != nil:
			return response{}, err
		case errors.As(err, &unknown):
			doubt = err
			if q.again != always {
				return response{}, c.interrupted(caller, err)
			}
		case errors.As(err, &refused):
			if isFinal(err) || refused.Status != 0 && q.again == ifNotSent {
				return r, orDoubt(doubt, err)
			}
		}
		c.pool.Failed(addr)
		if !c.pool.Backoff(ctx, pause, led) {
			return response{}, c.interrupted(caller, orDoubt(doubt, err))
		}
	}
}

// guard returns the committed index that every attempt of a write carries: the highest that the
// client knew before the first attempt. With it the cluster can tell whether it has forgotten an
// earlier attempt. guarded is false for other requests.
func (c *Client) guard(q *request) (since raft.Index, guarded bool) {
	if q.write && !q.guarded {
		q.since, q.guarded = c.pool.Committed(), true
	}
	return q.since, q.guarded
}

// expiredError is the text of a response with wire.WhySessionExpired.
type expiredError string

// Error implements error.
func (e expiredError) Error() string { return string(e) }

// orDoubt gives the error that must be told when an attempt before may yet have an effect.
func orDoubt(doubt, err error) error {
	if doubt != nil {
		return doubt
	}
	return err
}

// attempt asks one server once, or waits for the answer where that was done already. The error is
// ErrNotFound, a *RefusedError or an *UnknownError.
func (c *Client) attempt(ctx context.Context, q *request, addr string, done *call) (response,
	error) {
	timed, cancel := context.WithTimeout(ctx, c.opt.Attempt)
	defer cancel()
	return c.attemptUntimed(timed, q, addr, done)
}

// attemptUntimed is like attempt, but is not limited by Options.Attempt.
func (c *Client) attemptUntimed(ctx context.Context, q *request, addr string, done *call) (response,
	error) {
	watched, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	overdue := c.pool.Monitor(watched, endpoint.Attempt{Address: addr,
		Idempotent: q.again == always, AnyServer: q.stale}, giveUp)
	defer overdue.Stop()
	if done != nil {
		return done.wait(watched, q)
	}
	if err := c.pool.Identify(watched, addr); err != nil {
		return response{}, notDelivered(watched, addr, err)
	}
	var conn *multiplex.Conn
	var err error
	if q.kind != 0 {
		conn, err = c.pipe(watched, addr)
	}
	switch {
	case err != nil:
		return response{}, err
	case conn == nil:
		return c.overHTTP(watched, q, addr)
	}
	if done, err = c.send(watched, q, addr, conn); err != nil {
		return response{}, unreached(watched, addr, err)
	}
	return done.wait(watched, q)
}

// adrift is the error of a request of which nobody knows what became.
func adrift(addr string, err error) error {
	return &UnknownError{fmt.Errorf("asking %s: %w", addr, err)}
}

// err says what an answer of the server at addr means.
func (r *response) err(q *request, addr string) error {
	if r.none {
		return ErrNotFound
	}
	if r.status >= 200 && r.status < 300 {
		return nil
	}
	return outcomeOf(endpoint.ResponseError(addr, r.status, nil, r.body), q, addr)
}

// outcomeOf converts the error response to q into ErrNotFound, a *RefusedError or an *UnknownError.
func outcomeOf(e *endpoint.StatusError, q *request, addr string) error {
	b, status := e.ErrorBody, e.Status
	reason := strings.ReplaceAll(b.Error, unknownPrefix, "") // a handler may have wrapped the text
	switch {
	case e.Raw && (status == http.StatusNotFound || status == http.StatusMethodNotAllowed):
	case b.Why == wire.WhySessionExpired && q.write:
		return &UnknownError{expiredError(reason)}
	case b.Outcome == raft.OutcomeUnknown.String() || status == http.StatusGatewayTimeout,
		status >= 500 && b.Outcome == "":
		return &UnknownError{explainedError{reason, e}}
	case e.UnknownGroup():
	case b.Outcome == "" || b.Why == errcode.UnknownPath:
		// The response comes from a proxy, or is about the route, so it says nothing of the key.
	case status == http.StatusNotFound && q.method != http.MethodPost && !q.encoded:
		return ErrNotFound
	}
	return &RefusedError{Status: status, Why: b.Why, Text: b.Error, response: e}
}
