package endpoint

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
)

// This file handles responses that reject the address or the client rather than the request. When
// containers restart, a DNS name can lead to another member for a while, which does not allow that
// host name, or to an unrelated program. During a rotation, one server may not know the token yet.

// staleName replaces a server's advice to allow a host name that has worked before.
const staleName = "the host name currently resolves to a different server, probably because " +
	"of a stale DNS record"

// Elsewhere reports whether a request that addr has rejected with e may succeed at another
// address, or at the same one later. It probes addr to find out whether the rejection concerns only
// this request, and may reword e.
func (p *Pool) Elsewhere(ctx context.Context, addr string, e *StatusError) bool {
	wrongHost, wrongToken := e.Why == errcode.HostNotAllowed, e.Status == http.StatusUnauthorized
	if !wrongHost && !wrongToken && !e.Raw {
		return false
	}
	p.rejected(addr, e)
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	if p.Probe(ctx, addr).Err == nil && !wrongHost {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forgetLeader(addr)
	now := time.Now()
	return slices.ContainsFunc(p.known, func(other string) bool {
		// A name recovers by itself, but a token that all servers reject does not.
		return (other != addr && p.rank(other, now) < unresponsive) ||
			(!wrongToken && !p.servers[other].answered.IsZero())
	})
}

// rejected handles a failure at addr if that address has led to the pool's cluster before, and now
// leads to something else. It closes the idle connections, because the next probes would otherwise
// keep reusing the one to the wrong server, and never resolve the name again.
func (p *Pool) rejected(addr string, err error) {
	worked := false
	p.update(addr, func(s *server) { worked = !s.answered.IsZero() })
	e, _ := errors.AsType[*StatusError](err)
	wrongHost := e != nil && e.Why == errcode.HostNotAllowed
	if wrongHost && worked {
		e.ErrorBody.Error = addr + ": " + staleName
	}
	hasNonAPIBody := e != nil && e.Raw
	isWrongServer := err == ErrForeign || hasNonAPIBody
	if wrongHost || (worked && isWrongServer) {
		p.HTTP.CloseIdleConnections()
	}
}
