package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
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
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// How long the answer of a member that no longer leads may be on its way; longer where it has
// handed over because it was asked to.
const (
	lateTime  = 200 * time.Millisecond
	lateAdmin = 2 * time.Second
)

// answer does a request where it can be done, and answers it if that was elsewhere, or failed.
func (s *Service) answer(w http.ResponseWriter, r *http.Request, body []byte,
	do func(context.Context) error) {
	ctx, cancel := context.WithTimeout(r.Context(), s.timeout(r))
	defer cancel()
	there, err := s.anywhere(ctx, r, body, do)
	switch {
	case err != nil:
		s.Meter.Refuse(w, err)
	case there != nil:
		there.write(w)
	}
}

// anywhere does a request here, or has the member do it that is known to lead, one hop away, and
// returns its answer. A request that was passed on to this server is not passed on again. When the
// leader does not answer and another comes up, that one is asked, if asking twice is harmless.
func (s *Service) anywhere(ctx context.Context, r *http.Request, body []byte,
	do func(context.Context) error) (*elsewhere, error) {
	var doubt error // set once a forwarded write may have been applied
	for {
		err := do(ctx)
		if err == nil {
			return nil, nil
		}
		p := respond.ProblemOf(err)
		if !leaderMay(p.Why) && p.Status != http.StatusGone || p.Leader == 0 ||
			p.Leader == s.Node.Raft.ID || r.Header.Get(wire.HeaderForwarded) != "" {
			if doubt != nil && !fromMachine(p.Status) {
				return nil, doubt
			}
			return nil, p
		}
		there, sent, err := s.passOn(ctx, r, p.Leader, body)
		switch {
		case err == nil && doubt != nil && !fromMachine(there.StatusCode):
			return nil, doubt
		case err == nil:
			return there, nil
		case !givenUp(err) || sent && !repeatable(r):
			return nil, cmp.Or(doubt, passedOnBadly(r, sent, err, p.Leader))
		case sent && !authz.Reads(r):
			lost := respond.ProblemOf(passedOnBadly(r, sent, err, p.Leader))
			lost.Why, doubt = raft.WhyLostLeadership, lost
		}
	}
}

// fromMachine reports whether a status is that of a write that reached the state machine, and so
// also settles the outcome of earlier attempts. Any other error concerns only the last attempt.
func fromMachine(status int) bool {
	return status == http.StatusOK || status == http.StatusNotFound
}

// leaderMay reports whether the leader may do what this server has refused for a reason.
func leaderMay(why raft.Reason) bool {
	return why == raft.WhyNotLeader || why == raft.WhyDoubtful || why == raft.WhyDiskFull
}

// toMembers returns a request that passes an encoded command on to the leader. from is the header
// of the client's request.
func toMembers(from http.Header) *http.Request {
	r := &http.Request{Method: http.MethodPost, URL: &url.URL{Path: proposePath},
		Header: http.Header{}}
	if forwarded := from.Get(wire.HeaderForwarded); forwarded != "" {
		r.Header.Set(wire.HeaderForwarded, forwarded)
	}
	return r
}

// maxAnswer bounds the answer of another member, in bytes. JSON needs up to 6 bytes for one of a
// page of keys.
const maxAnswer = 8 << 20

// elsewhere is the answer of another member.
type elsewhere struct {
	*http.Response
	body []byte
}

// write passes the answer on. What cannot be written any more is the client's loss.
func (e *elsewhere) write(w http.ResponseWriter) {
	for _, h := range []string{wire.HeaderIndex, wire.HeaderTerm, wire.HeaderPos, "Content-Type",
		"Retry-After"} {
		if v := e.Header.Get(h); v != "" {
			w.Header().Set(h, v)
		}
	}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(e.StatusCode)
	_, _ = w.Write(e.body)
}

// repeatable reports whether a request may be made twice without harm: it changes nothing, or the
// cluster knows it again.
func repeatable(r *http.Request) bool {
	return authz.Reads(r) || r.Header.Get(wire.HeaderSession) != ""
}

// administers reports whether a request is about who leads or takes part.
func administers(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/v1/admin/") }

// timeout gives how long a request may take: a newcomer has time to catch up.
func (s *Service) timeout(r *http.Request) time.Duration {
	if administers(r) {
		return s.Timeout + time.Duration(s.Node.Raft.CatchUp)*time.Microsecond
	}
	return s.Timeout
}

// passOn asks the leader. sent says that the request may have reached it. The error is the cause of
// node.Reign if that ends first.
func (s *Service) passOn(ctx context.Context, r *http.Request, leader raft.NodeID,
	body []byte) (there *elsewhere, sent bool, err error) {
	reign := s.Node.Reign(leader)
	if reign == nil {
		return nil, false, loop.ErrDeposed
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout(r))
	defer cancel()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	stop := context.AfterFunc(reign, func() {
		late := lateTime
		if administers(r) {
			late = lateAdmin
		}
		time.AfterFunc(late, func() { giveUp(context.Cause(reign)) })
	})
	defer stop()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent = true }})
	resp, err := s.askLeader(ctx, r, leader, body)
	if err != nil {
		return nil, sent, orCause(ctx, err)
	}
	defer func() { _ = resp.Body.Close() }() // it has been read, or is given up
	if other := resp.Header.Get(wire.HeaderCluster); other != "" && other != s.cluster {
		return nil, false, errOtherCluster // which has refused the request
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return nil, sent, orCause(ctx, err)
	}
	return &elsewhere{resp, b}, sent, nil
}

// givenUp reports whether a request was given up because its answer would not come.
func givenUp(err error) bool {
	return errors.Is(err, loop.ErrDeposed) || errors.Is(err, peers.ErrSilent)
}

// orCause returns the reason for which a request was given up, if it was, and else err.
func orCause(ctx context.Context, err error) error {
	if why := context.Cause(ctx); givenUp(why) {
		return why
	}
	return err
}

// askLeader makes a client's request of the leader.
func (s *Service) askLeader(ctx context.Context, r *http.Request, leader raft.NodeID,
	body []byte) (*http.Response, error) {
	url := s.Node.Peers.TLS.URL(s.Book.Address(leader), s.path(r.URL.EscapedPath()))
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

// passedOnBadly tells a request that has changed nothing from one of which nobody knows what
// became.
func passedOnBadly(r *http.Request, sent bool, err error, leader raft.NodeID) error {
	var known *respond.Problem
	if errors.As(err, &known) {
		return known
	}
	if !sent || authz.Reads(r) {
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
