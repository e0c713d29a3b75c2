// Package apitest sends HTTP requests to the servers of a test.
//
// An election may happen at any time on a busy machine, so tests must tolerate one. They must not
// tolerate anything else. Client therefore retries only the errors that a change of leader causes,
// and only where package client would retry them too. Every other response reaches the test.
package apitest

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// retryTime is how long a request is retried. Package client uses the same duration.
const retryTime = 30 * time.Second

// Client sends the requests of one test to one cluster. It is safe for concurrent use, except that
// appends to the same ledger (the append-only state machine) must be sequential.
type Client struct {
	// HTTP has its own connection pool, so that one test cannot close the connections of another.
	HTTP *http.Client

	t        testing.TB
	mu       sync.Mutex
	idle     []*session
	appended map[string]uint64 // log index of the last acknowledged append, by ledger path
}

// session identifies writes, so that a server applies a retried write only once.
type session struct {
	id  string
	seq uint64
}

// New returns a client whose connections are closed when the test ends.
func New(t testing.TB) *Client {
	c := &Client{t: t, HTTP: &http.Client{Transport: &http.Transport{}},
		appended: map[string]uint64{}}
	t.Cleanup(c.HTTP.CloseIdleConnections)
	return c
}

// Response is the result of a request. If there was no HTTP response, Status is 0 and Body is the
// text of the error.
type Response struct {
	Status int
	Body   string
	Header http.Header

	unsent bool // no connection could be opened
	reused bool // the request was sent on a connection that had been idle
}

// Once sends a request without retrying it. header lists names and values alternately.
func (c *Client) Once(method, url, body string, header ...string) (r Response) {
	c.t.Helper()
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		// Package http sends req.Host, and ignores a Host in req.Header.
		if header[i] == "Host" {
			req.Host = header[i+1]
		} else {
			req.Header.Add(header[i], header[i+1])
		}
	}

	resp, err := c.HTTP.Do(req.WithContext(httptrace.WithClientTrace(req.Context(),
		&httptrace.ClientTrace{GotConn: func(i httptrace.GotConnInfo) { r.reused = i.Reused }})))
	if err != nil {
		var op *net.OpError
		r.Body, r.unsent = err.Error(), errors.As(err, &op) && op.Op == "dial"
		return r
	}
	defer func() { _ = resp.Body.Close() }()

	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return Response{Body: err.Error()}
	}
	return Response{Status: resp.StatusCode, Body: string(b), Header: resp.Header}
}

// Do sends a request and retries it while it fails because of an election. It returns the first
// response that is a success or a failure of another kind.
//
// A refused attempt is always safe to retry. A request whose outcome is unknown is retried only if
// it is idempotent: a read, a membership change, or a key-value write, to which Do adds a session.
// For a ledger append, Do reads the ledger to find out whether the append was applied.
//
// Do returns the last attempt's response. Even if that is a refusal, an earlier attempt may have
// timed out but been applied. A test that may repeat a write must therefore pass the same session
// and sequence headers to every call, including the first.
func (c *Client) Do(method, url, body string, header ...string) Response {
	c.t.Helper()
	path := pathOf(url)
	safe := method == http.MethodGet || method == http.MethodHead ||
		strings.HasSuffix(path, "/admin/change") || slices.Contains(header, wire.HeaderSession)
	if !safe && strings.Contains(path+"/", "/kv/") {
		s := c.takeSession()
		defer c.releaseSession(s)
		safe, header = true, slices.Concat(header, []string{wire.HeaderSession, s.id,
			wire.HeaderSeq, strconv.FormatUint(s.seq, 10)})
	}
	isAppend := !safe && method == http.MethodPost && strings.HasSuffix(path, "/ledger")

	start, last := time.Now(), ""
	for pause := 2 * time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		r := c.Once(method, url, body, header...)
		retry := r.Refused() || (safe && r.Unknown())
		if isAppend && r.Unknown() {
			if entry, found := c.findAppend(url, body, header); found {
				r = entry
			} else {
				retry = true
			}
		}
		if isAppend && r.Status == http.StatusOK {
			c.setAppended(path, r.index())
		}

		if !retry {
			return r
		}

		if time.Since(start) > retryTime {
			c.t.Fatalf("%s %s keeps failing: %d %s", method, url, r.Status, r.Body)
		}
		if r.Body != last {
			c.t.Logf("retrying %s %s after %d %s", method, url, r.Status, r.Body)
		}
		last = r.Body
		time.Sleep(pause)
	}
}

// Must is like Do, but fails the test unless the status is 200.
func (c *Client) Must(method, url, body string, header ...string) Response {
	c.t.Helper()
	r := c.Do(method, url, body, header...)
	if r.Status != http.StatusOK {
		c.t.Fatalf("%s %s: %d %s", method, url, r.Status, r.Body)
	}
	return r
}

// electionReasons are the reasons for which a server refuses a request while leadership or
// membership changes. A full disk, overload and a failed disk are deliberately not listed.
var electionReasons = []raft.Reason{raft.WhyNotLeader, raft.WhyNoLeader, raft.WhyLostLeadership,
	raft.WhyTransferring, raft.WhyChanging, raft.WhyOwnTermFirst, raft.WhyDoubtful,
	raft.WhyInstalling, raft.WhyStopping, raft.WhyTimeout,
	raft.WhyAbandoned, // a timeout like that of Unknown, but before the write was appended
	raft.WhyNone,      // a group is starting, or 'raftarium run' cannot reach a server
}

// Refused reports whether the request was not applied because the server is not listening yet, or
// because there was no leader to apply it in time.
func (r Response) Refused() bool {
	b := r.errorBody()
	given := func(why raft.Reason) bool { return why.Name() == b.Why }
	return r.unsent || (r.Status == http.StatusServiceUnavailable &&
		b.Outcome == raft.OutcomeRefused.String() && slices.ContainsFunc(electionReasons, given))
}

// Unknown reports whether the server responded that the outcome is unknown, or the request was
// sent on an idle connection that a restart has closed.
func (r Response) Unknown() bool {
	return (r.Status == 0 && r.reused) || (r.Status == http.StatusGatewayTimeout &&
		r.errorBody().Outcome == raft.OutcomeUnknown.String())
}

func (r Response) errorBody() (b wire.ErrorBody) {
	if r.Status >= http.StatusBadRequest {
		// A body that is not JSON has no outcome, so the request is not retried.
		_ = json.Unmarshal([]byte(r.Body), &b)
	}
	return b
}

// index returns the log index in the header of a response, or 0.
func (r Response) index() uint64 {
	i, _ := strconv.ParseUint(r.Header.Get(wire.HeaderIndex), 10, 64)
	return i
}

// findAppend finds out whether an append with an unknown outcome was applied to the ledger
// (append-only log) at url. If so, entry is the response to a GET of the appended entry. Appends
// are sequential, so the only candidate is the newest entry after the last acknowledged append.
// Only the length of the body is compared, because a server may modify a body (raft.Config.Patch).
func (c *Client) findAppend(url, body string, header []string) (entry Response, found bool) {
	c.t.Helper()
	read := func(i uint64) Response {
		return c.Do(http.MethodGet, url+"/"+strconv.FormatUint(i, 10), "", header...)
	}
	// Read an index far beyond the end of the log. The server handles that as a linearizable read,
	// and includes the commit index in its 404 response.
	end := read(1 << 40)
	if end.Status != http.StatusNotFound || end.index() == 0 {
		c.t.Fatalf("reading the end of %s: %d %s", url, end.Status, end.Body)
	}
	c.mu.Lock()
	acknowledged := c.appended[pathOf(url)]
	c.mu.Unlock()
	for i := end.index(); i > acknowledged; i-- {
		entry = read(i)
		if entry.Status != http.StatusNotFound {
			break
		}
	}
	return entry, entry.Status == http.StatusOK && len(entry.Body) == len(body)
}

func (c *Client) setAppended(path string, index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.appended[path] = index
}

// takeSession reserves an idle or new client session, and increments its sequence number.
func (c *Client) takeSession() *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.idle) == 0 {
		return &session{id: uuid.NewString(), seq: 1}
	}
	s := c.idle[len(c.idle)-1]
	c.idle = c.idle[:len(c.idle)-1]
	s.seq++
	return s
}

func (c *Client) releaseSession(s *session) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, s)
}

// pathOf returns the part of a URL between /v1 and the query.
func pathOf(url string) string {
	_, path, _ := strings.Cut(url, "/v1")
	path, _, _ = strings.Cut(path, "?")
	return path
}
