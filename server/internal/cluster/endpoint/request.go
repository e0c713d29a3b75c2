package endpoint

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/transport/tlscheck"
	"github.com/raftarium/raftarium/server/wire"
)

// Request is an HTTP request to the API.
type Request struct {
	Method string
	Path   string      // with the query, but without the address's prefix and the pool's group
	Header http.Header // in addition to Pool.Header; may be nil
	Body   []byte
}

// UnsentError reports that a request certainly had no effect, because it was not sent or because it
// reached a different cluster that rejected it.
type UnsentError struct{ error }

// Unwrap returns the reason.
func (e *UnsentError) Unwrap() error { return e.error }

// Header returns the headers for a request: the bearer token and the pinned cluster UUID.
func (p *Pool) Header() http.Header { return p.header(true) }

func (p *Pool) header(pinned bool) http.Header {
	h := http.Header{}
	if token := p.Token(); token != "" {
		h.Set("Authorization", "Bearer "+token)
	}
	if id := p.Cluster(); pinned && id != "" {
		h.Set(wire.HeaderCluster, id)
	}
	return h
}

// Send sends one request to a server of the pool's cluster, and returns the response regardless of
// its status. The caller must close the body. Unless an error is an *UnsentError, the server may
// have executed the request.
func (p *Pool) Send(ctx context.Context, addr string, r *Request) (*http.Response, error) {
	// Each group has its own UUID, so the pinned one applies only to the paths of the pool's group.
	if !strings.HasPrefix(r.Path, "/v1/") || strings.HasPrefix(r.Path, "/v1/groups/") {
		return p.roundTrip(ctx, addr, r, false)
	}

	// Behind a proxy that drops wire.HeaderCluster, a server would execute a write that is meant
	// for another cluster. If the server needs a probe (see needsProbe), the probe must therefore
	// come before a write is sent. A read has no side effects, so the probe can wait until the
	// response has arrived.
	reads := r.Method == http.MethodGet
	if !reads && p.needsProbe(addr) {
		if err := p.Check(ctx, addr); err != nil {
			return nil, err
		}
	}

	resp, err := p.roundTrip(ctx, addr, r, true)
	if err != nil {
		return nil, err
	}

	reported := resp.Header.Get(wire.HeaderCluster)
	if reads {
		err = p.Verify(ctx, addr, reported)
	} else if err = p.observe(addr, reported); err != nil &&
		resp.StatusCode == http.StatusConflict {
		// A server of another cluster rejects the request with this status. Any other status means
		// that a proxy removed wire.HeaderCluster, so the server may have executed the request.
		err = p.unusable(err)
	}
	if err != nil {
		_ = resp.Body.Close()
		return nil, err
	}
	return resp, nil
}

// roundTrip sends one request, with or without the pinned cluster UUID.
func (p *Pool) roundTrip(ctx context.Context, addr string, r *Request,
	pinned bool) (*http.Response, error) {
	sent := false // a request that never got a connection was certainly not sent
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent = true }})
	req, err := http.NewRequestWithContext(ctx, r.Method, p.URL(addr, r.Path),
		bytes.NewReader(r.Body))
	if err != nil {
		return nil, &UnsentError{err}
	}
	req.Header = p.header(pinned)
	maps.Copy(req.Header, r.Header)
	resp, err := p.HTTP.Do(req)
	if err != nil && !sent {
		return nil, &UnsentError{err}
	}
	return resp, err
}

// Open is like Send, but returns only the body. Any status other than 200 is a *StatusError.
func (p *Pool) Open(ctx context.Context, addr string, r *Request) (io.ReadCloser, error) {
	resp, err := p.Send(ctx, addr, r)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	body, err := ReadBody(resp.Body)
	if err != nil {
		return nil, err
	}
	return nil, ResponseError(addr, resp.StatusCode, resp.Header, body)
}

// maxResponseBytes limits how much of a response body is read into memory.
const maxResponseBytes = 4 << 20

// ReadBody reads a response body and closes it. A body over maxResponseBytes is an error.
func ReadBody(body io.ReadCloser) ([]byte, error) {
	defer func() { _ = body.Close() }() // a close error does not affect the result
	b, err := io.ReadAll(io.LimitReader(body, maxResponseBytes+1))
	if len(b) > maxResponseBytes {
		return nil, fmt.Errorf("the response is longer than the %d bytes that a client accepts",
			maxResponseBytes)
	}
	return b, err
}

// DecodeJSON decodes a JSON value of up to maxResponseBytes.
func DecodeJSON(body io.Reader, to any) error {
	return json.NewDecoder(io.LimitReader(body, maxResponseBytes)).Decode(to)
}

// StatusError is an error response.
type StatusError struct {
	wire.ErrorBody
	Status   int
	Raw      bool // the body was not an error of the API, so ErrorBody has only a description
	WantsTLS bool // the request used plain HTTP on a TLS port
}

// Error implements error.
func (e *StatusError) Error() string { return e.ErrorBody.Error }

// UnknownGroup reports whether the request named a Raft group that does not exist.
func (e *StatusError) UnknownGroup() bool {
	return e.Why == errcode.UnknownGroup
}

// fromProxy reports whether the response did not come from a Raftarium server, but for example from
// a proxy that forwards only some paths.
func (e *StatusError) fromProxy() bool { return e.Outcome == "" && e.Status < 500 }

// plainToTLS matches what net/http, nginx and Apache respond to plain HTTP on a TLS port.
var plainToTLS = regexp.MustCompile(`HTTPS server|HTTPS port|SSL-enabled server port`)

// ResponseError converts an unsuccessful response from an address into an error. header may be nil.
func ResponseError(addr string, status int, header http.Header, body []byte) *StatusError {
	e := &StatusError{Status: status}
	if json.Unmarshal(body, &e.ErrorBody) == nil && e.Error() != "" {
		if HasPrefix(addr) && e.Why == errcode.UnknownPath {
			e.ErrorBody.Error += "; check the path in the address " + addr
		}
		return e
	}
	text := fmt.Sprintf("%s answered %d %s", addr, status, http.StatusText(status))
	notFound := status == http.StatusNotFound || status == http.StatusMethodNotAllowed
	switch location := header.Get("Location"); {
	case notFound && HasPrefix(addr):
		text += ", so no Raftarium cluster is published under that path"
	case notFound:
		text += ", so it is not a server of a Raftarium cluster"
	case tlscheck.RedirectsToTLS(status, header):
		text += fmt.Sprintf(" with a redirect to %q, because it uses TLS", location)
		e.WantsTLS = true
	case location != "":
		text += fmt.Sprintf(" with a redirect to %q, which is not followed", location)
	case status == http.StatusBadRequest && plainToTLS.Match(body):
		text, e.WantsTLS = text+", because it uses TLS", true
	}
	e.ErrorBody.Error, e.Raw = text, true
	return e
}
