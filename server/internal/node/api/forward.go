package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// These constants set how long a forwarded request keeps waiting for a response after the leader
// has been deposed. Administrative requests wait longer, because in a leadership transfer the old
// leader steps down before it responds.
const (
	deposedGrace      = 200 * time.Millisecond
	deposedGraceAdmin = 2 * time.Second
)

// serveOrForward runs do, which writes the response if it succeeds. If do fails, serveOrForward
// relays the leader's response or writes the error.
func (s *Service) serveOrForward(w http.ResponseWriter, r *http.Request, body []byte,
	do func(context.Context) error) {
	ctx, cancel := context.WithTimeout(r.Context(), s.timeout(r))
	defer cancel()
	remote, err := s.doOrForward(ctx, r, body, do)
	switch {
	case err != nil:
		s.Meter.WriteError(w, err)
	case remote != nil:
		remote.write(w)
	}
}

// doOrForward calls the function do, which handles the request locally. If do fails for a reason
// that would not apply on the leader, doOrForward forwards r to the leader and returns the leader's
// response. The response is nil if do succeeded.
//
// A request is forwarded at most one hop. If the leader is replaced before it responds, the request
// is retried with the new leader, provided that the request is idempotent or was never sent.
func (s *Service) doOrForward(ctx context.Context, r *http.Request, body []byte,
	do func(context.Context) error) (*leaderResponse, error) {
	var unknownErr error // set once a forwarded write may have been applied
	for {
		err := do(ctx)
		if err == nil {
			return nil, nil
		}

		p := respond.ProblemOf(err)
		if !s.mayForward(r, p) {
			if unknownErr != nil && !reachedMachine(p.Status) {
				return nil, unknownErr
			}
			return nil, p
		}

		remote, sent, err := s.forward(ctx, r, p.Leader, body)
		switch {
		case err == nil && unknownErr != nil && !reachedMachine(remote.StatusCode):
			return nil, unknownErr
		case err == nil:
			return remote, nil
		case !leaderLost(err) || (sent && !idempotent(r)):
			return nil, cmp.Or(unknownErr, forwardError(r, sent, err, p.Leader))
		case sent && !authz.IsRead(r):
			lost := respond.ProblemOf(forwardError(r, sent, err, p.Leader))
			lost.Why, unknownErr = raft.WhyLostLeadership, lost
		}
	}
}

// mayForward reports whether the request r, which failed on this server with the error p, may be
// forwarded to the leader. It may if p names another server as the leader, r has not been forwarded
// already, and the leader might succeed. The leader might succeed if shouldForward accepts p.Why,
// or if the data was compacted on this server (status 410).
func (s *Service) mayForward(r *http.Request, p *respond.Problem) bool {
	leaderMayAccept := shouldForward(p.Why) || p.Status == http.StatusGone
	if !leaderMayAccept || p.Leader == 0 || p.Leader == s.Node.Raft.ID {
		return false
	}
	return r.Header.Get(wire.HeaderForwarded) == ""
}

// reachedMachine reports whether an HTTP status shows that a write reached the state machine. The
// state machine answers a retry with the result of the original write, so such a status is also the
// outcome of any earlier attempts. After any other status, an earlier attempt may still have been
// applied.
func reachedMachine(status int) bool {
	return status == http.StatusOK || status == http.StatusNotFound
}

// shouldForward reports whether the leader might accept a request that this server rejected for the
// given reason.
func shouldForward(why raft.Reason) bool {
	return why == raft.WhyNotLeader || why == raft.WhyDoubtful || why == raft.WhyDiskFull
}

// newProposeRequest returns a request that forwards an encoded command to the leader. from holds
// the headers of the original request.
func newProposeRequest(from http.Header) *http.Request {
	r := &http.Request{Method: http.MethodPost, URL: &url.URL{Path: proposePath},
		Header: http.Header{}}
	if forwarded := from.Get(wire.HeaderForwarded); forwarded != "" {
		r.Header.Set(wire.HeaderForwarded, forwarded)
	}
	return r
}

// maxResponse is the maximum size of a response from another member, in bytes. It allows for a page
// of keys in JSON, where escaping can expand one byte to six.
const maxResponse = 8 << 20

// leaderResponse is the response to a forwarded request, with its body already read.
type leaderResponse struct {
	*http.Response
	body []byte
}

// write relays the response to the client. It ignores write errors, which mean that the client has
// disconnected.
func (e *leaderResponse) write(w http.ResponseWriter) {
	for _, h := range []string{wire.HeaderIndex, wire.HeaderTerm, wire.HeaderPos, respond.HeaderTTL,
		"Content-Type", "Retry-After"} {
		if v := e.Header.Get(h); v != "" {
			w.Header().Set(h, v)
		}
	}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(e.StatusCode)
	_, _ = w.Write(e.body)
}

// problem converts an unsuccessful response into an error. If its body is not an error of the API,
// the response comes from a proxy or another program.
func (e *leaderResponse) problem() *respond.Problem {
	if p := respond.ReadProblem(e.Response, e.body); p != nil {
		return p
	}
	text := fmt.Sprintf("the leader's address responded with status %d", e.StatusCode)
	if e.StatusCode >= http.StatusInternalServerError {
		return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
			Text: "the outcome is unknown: " + text + "; the request may still be applied"}
	}
	return &respond.Problem{Status: http.StatusConflict,
		Text: text + "; a proxy between the servers must forward all paths under /v1/"}
}

// idempotent reports whether r is safe to retry, because it is a read or has a session that lets
// the state machine deduplicate it.
func idempotent(r *http.Request) bool {
	return authz.IsRead(r) || r.Header.Get(wire.HeaderSession) != ""
}

// isAdmin reports whether r is an administrative request, such as a membership change.
func isAdmin(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/v1/admin/") }

// timeout returns the timeout for r. Administrative requests get extra time for a new member to
// catch up.
func (s *Service) timeout(r *http.Request) time.Duration {
	if isAdmin(r) {
		return s.Timeout + s.catchUpTime()
	}
	return s.Timeout
}

// forward sends r to the leader and reads the response. sent reports whether the request may have
// reached the leader. If the leader is deposed or stops responding first, err is the cause that
// Node.LeaderContext reports.
func (s *Service) forward(ctx context.Context, r *http.Request, leader raft.NodeID,
	body []byte) (remote *leaderResponse, sent bool, err error) {
	leaderCtx := s.Node.LeaderContext(leader)
	if leaderCtx == nil {
		return nil, false, loop.ErrDeposed
	}

	ctx, cancel := context.WithTimeout(ctx, s.timeout(r))
	defer cancel()
	ctx, abandon := context.WithCancelCause(ctx)
	defer abandon(nil)
	stop := context.AfterFunc(leaderCtx, func() {
		grace := deposedGrace
		if isAdmin(r) {
			grace = deposedGraceAdmin
		}
		time.AfterFunc(grace, func() { abandon(context.Cause(leaderCtx)) })
	})
	defer stop()

	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent = true }})
	resp, err := s.sendToMember(ctx, r, leader, body)
	if err != nil {
		return nil, sent, orCause(ctx, err)
	}
	defer func() { _ = resp.Body.Close() }()

	if other := resp.Header.Get(wire.HeaderCluster); other != "" && other != s.cluster {
		return nil, false, errOtherCluster // that server has rejected the request
	}

	if r.URL.Path != proposePath { // the result of a custom machine can have any size
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxResponse)
	}
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, sent, orCause(ctx, err)
	}
	return &leaderResponse{resp, b}, sent, nil
}

// leaderLost reports whether a forwarded request was canceled because the leader was deposed or
// stopped responding.
func leaderLost(err error) bool {
	return errors.Is(err, loop.ErrDeposed) || errors.Is(err, peers.ErrPingTimeout)
}

// orCause returns the cause of ctx's cancellation if the leader was lost, and otherwise err.
func orCause(ctx context.Context, err error) error {
	if why := context.Cause(ctx); leaderLost(why) {
		return why
	}
	return err
}

// sendToMember sends a copy of a client's request to another member, marked as forwarded.
func (s *Service) sendToMember(ctx context.Context, r *http.Request, id raft.NodeID,
	body []byte) (*http.Response, error) {
	url := s.Node.Peers.TLS.URL(s.Book.Address(id), s.path(r.URL.EscapedPath()))
	if r.URL.RawQuery != "" {
		url += "?" + r.URL.RawQuery
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, url, bytes.NewReader(body))
	if err != nil {
		return nil, respond.BadRequest("forwarding the request: " + err.Error())
	}
	for _, h := range []string{wire.HeaderSession, wire.HeaderSeq, wire.HeaderSince,
		"Content-Type"} {
		if v := r.Header.Get(h); v != "" {
			req.Header.Set(h, v)
		}
	}
	req.Header.Set(wire.HeaderForwarded, strconv.FormatUint(uint64(s.Node.Raft.ID), 10))
	req.Header.Set(wire.HeaderCluster, s.cluster)
	return s.Node.Peers.Forward.Do(req)
}

// forwardError returns the error for a forwarded request that got no response. The status is 503 if
// the request certainly had no effect, and 504 if its outcome is unknown.
func forwardError(r *http.Request, sent bool, err error, leader raft.NodeID) error {
	if known, ok := errors.AsType[*respond.Problem](err); ok {
		return known
	}
	if !sent || authz.IsRead(r) {
		text := leader.String() + " leads, but cannot be reached"
		if sent {
			text = leader.String() + " was asked, but did not answer"
		}
		return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true, Leader: leader,
			Why: raft.WhyNotLeader, Text: text}
	}
	text := "the outcome is unknown: the request was passed on to " + leader.String()
	if errors.Is(err, loop.ErrDeposed) {
		text += ", which no longer leads"
	}
	return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
		Leader: leader, Text: text + ", and no answer came back; the request may still be applied"}
}
