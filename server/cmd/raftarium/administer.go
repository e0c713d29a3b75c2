package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// mostAnswer bounds what is read of an answer, in bytes.
const mostAnswer = 4 << 20

// ask sends one request to one server, and returns the body of its answer. Another status than 200
// is a *refusal.
func (a *access) ask(ctx context.Context, method, address, path string, body []byte) ([]byte,
	error) {
	token, err := a.token()
	if err != nil {
		return nil, err
	}
	l, err := a.link()
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, method, l.url(address, path), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := l.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }() // it has been read, or is given up
	b, err := io.ReadAll(io.LimitReader(resp.Body, mostAnswer))
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, refused(address, resp, b)
	}
	return b, nil
}

// refused returns the error that an answer with another status than 200 holds.
func refused(address string, resp *http.Response, b []byte) error {
	if resp.StatusCode == http.StatusBadRequest && bytes.Contains(b, []byte("HTTPS server")) {
		return errEncrypted // this is how net/http answers on such a port
	}
	r := &refusal{status: resp.StatusCode}
	if json.Unmarshal(b, &r.ErrorBody) != nil || r.ErrorBody.Error == "" {
		r.ErrorBody.Error = fmt.Sprintf("%s answered %s", address, resp.Status)
		if r.status == http.StatusNotFound {
			r.ErrorBody.Error += ", so it is not a server of a Raftarium cluster"
		}
	}
	return r
}

// refusal is an answer that is no success.
type refusal struct {
	wire.ErrorBody
	status int
}

// Error implements error.
func (r *refusal) Error() string { return r.ErrorBody.Error }

// noGroup reports whether the cluster does not have the group that --group names.
func (r *refusal) noGroup() bool {
	return r.status == http.StatusNotFound && strings.HasPrefix(r.Error(), "there is no group ")
}

// insistTime is how long a change is asked for again while there is no leader, or another change is
// under way.
const insistTime = 10 * time.Second

// insist returns how long a change that was refused is asked for again. The leader counts a new
// server as silent until it has heard from it once or twice.
func (r *refusal) insist() time.Duration {
	switch {
	case r.status == http.StatusServiceUnavailable:
		return insistTime
	case r.Why == raft.WhyWouldStall.Name():
		return insistTime / 5
	}
	return 0
}

// administer asks the cluster for a change of its members or of its leader.
func (a *access) administer(ctx context.Context, what, path string, wish any) error {
	body, err := json.Marshal(wish)
	if err != nil {
		return err
	}
	for begun := time.Now(); ; {
		addresses, err := a.leaderFirst(ctx)
		if err != nil {
			return err
		}
		sent, err := a.askAny(ctx, addresses, path, body)
		var r *refusal
		switch {
		case err == nil:
			return nil
		case isClusterError(err):
			return fmt.Errorf("%s: %w", what, reason(err))
		case !sent:
			return fmt.Errorf("%s: %w", what, err)
		case !errors.As(err, &r):
			return exitError{exitUndecided, fmt.Errorf("%s: the outcome is unknown, see "+
				"'raftarium status': %w", what, reason(err))}
		case r.status == http.StatusUnauthorized:
			return a.needsToken(what)
		case r.status == http.StatusGatewayTimeout:
			return exitError{exitUndecided, fmt.Errorf("%s: %w", what, err)}
		case time.Since(begun) > r.insist() || !rest(ctx, 200*time.Millisecond):
			if r.status == http.StatusServiceUnavailable && !interrupted(ctx) {
				err = a.stalled(err)
			}
			return fmt.Errorf("%s: %w", what, err)
		}
	}
}

// leaderFirst returns the addresses to which changes can be sent: the leader's before those of
// --endpoints, which pass a request on. 'raftarium run' takes all changes itself.
func (a *access) leaderFirst(ctx context.Context) ([]string, error) {
	addresses, err := a.addresses()
	if err != nil {
		return nil, err
	}
	s, err := a.survey(ctx)
	if err != nil {
		return nil, err
	}
	// A change cannot be retried once it is sent, so it must not go to a frozen server.
	addresses = slices.DeleteFunc(addresses, a.known.isSilent)
	if s.local {
		return addresses, nil
	}
	for i := range s.Servers {
		if r := &s.Servers[i]; r.ID == s.Leader && r.Role != "" {
			return append([]string{r.Address}, addresses...), nil
		}
	}
	return addresses, nil
}

// askAny sends a request to the first server that can be reached. sent reports whether one got it.
func (a *access) askAny(ctx context.Context, addresses []string, path string,
	body []byte) (sent bool, err error) {
	var errs endpointErrors
	var unauthorized error
	for _, address := range addresses {
		_, err := a.ask(ctx, http.MethodPost, address, path, body)
		var r *refusal
		switch {
		case errors.As(err, &r) && r.status == http.StatusUnauthorized:
			unauthorized = err // during a rotation, another server may have the token already
		case isDialError(err):
			errs.add(address, err)
		default:
			return true, err
		}
	}
	if unauthorized != nil {
		return true, unauthorized
	}
	return false, errs.err()
}

// rest waits; false if the context ends before.
func rest(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
