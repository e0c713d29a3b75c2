package endpoint

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// maxStatusBytes limits the size of a status response.
const maxStatusBytes = 1 << 20

// View is the cluster's status as reported at one address, or the error from requesting it. If Err
// is ErrForeign, Metadata is the status of the other cluster.
type View struct {
	wire.Metadata
	Address string
	Err     error

	verifiedByRead bool // a proxy hides the status, but a read has confirmed the cluster
}

// IsLeader reports whether the view is authoritative: it comes from the leader itself, or from
// 'raftarium run' while its cluster has a leader.
func (v *View) IsLeader() bool { return v.Leader != nil && (v.ID == 0 || *v.Leader == v.ID) }

// HasStatus reports whether a server has sent its status, whichever cluster it belongs to.
func (v *View) HasStatus() bool { return v.Err == nil || v.Err == ErrForeign }

// Newest returns the successful view with the highest term, or nil if there is none. Within a term
// it prefers the leader's own view, and then one that names a leader.
func Newest(views []View) (best *View) {
	for i := range views {
		switch v := &views[i]; {
		case v.Err != nil:
		case best == nil, v.Term > best.Term:
			best = v
		case v.Term < best.Term:
		case v.IsLeader() && !best.IsLeader(), v.Leader != nil && best.Leader == nil:
			best = v
		}
	}
	return best
}

// ClustersOf returns the distinct cluster UUIDs in the views, in order of appearance.
func ClustersOf(views []View) (clusters []string) {
	for i := range views {
		if v := &views[i]; v.HasStatus() && !slices.Contains(clusters, v.Cluster) {
			clusters = append(clusters, v.Cluster)
		}
	}
	return clusters
}

// Probe requests the status at one address, and records the result in the pool.
func (p *Pool) Probe(ctx context.Context, addr string) View {
	v, begun := View{Address: addr}, time.Now()
	p.update(addr, func(s *server) { s.silent = cmp.Or(s.silent, begun) })
	var rejected *StatusError
	switch v.Err = p.fetchStatus(ctx, &v); {
	case v.Err == nil:
		p.markListedSeeds(addr, &v.Metadata)
		v.Err = p.pin(addr, v.Cluster, time.Since(begun))
	case errors.As(v.Err, &rejected) && rejected.fromProxy() && !rejected.WantsTLS:
		err := p.pinByRead(ctx, &v, rejected)
		v.Err, v.verifiedByRead = cmp.Or(err, v.Err), err == nil
	}
	switch {
	case v.Err == nil:
		p.learn(addr, &v.Metadata, time.Since(begun))
	case v.Err != ErrForeign && !errors.Is(ctx.Err(), context.Canceled):
		p.probeFailed(addr, v.Err, time.Since(begun))
	}
	if v.Err != nil {
		p.rejected(addr, v.Err)
	}
	return v
}

// Peek requests the status at an address that need not belong to a member. Unlike Probe, it does
// not take the leader, the members or the commit index from the response, because a server that has
// the cluster's UUID may still lead a cluster of its own.
func (p *Pool) Peek(ctx context.Context, addr string) View {
	v := View{Address: addr}
	if v.Err = p.fetchStatus(ctx, &v); v.Err == nil && v.Cluster == "" {
		v.Err = fmt.Errorf("the status of %s names no cluster", addr)
	}
	return v
}

// fetchStatus sends one status request, and decodes the response into v.
func (p *Pool) fetchStatus(ctx context.Context, v *View) error {
	resp, body, err := p.fetch(ctx, v.Address, "/v1/status")
	switch {
	case err != nil:
		return err
	case resp.StatusCode != http.StatusOK:
		return ResponseError(v.Address, resp.StatusCode, resp.Header, body)
	case json.Unmarshal(body, &v.Metadata) != nil:
		return &StatusError{Status: resp.StatusCode, Raw: true, ErrorBody: wire.ErrorBody{
			Error: v.Address + " answered, but not as a server of a Raftarium cluster does"}}
	}
	return nil
}

// pinByRead determines the cluster of a server whose status endpoint is hidden by a proxy. It sends
// a stale read, and takes the UUID from the response headers. hidden is the proxy's response to the
// status request.
func (p *Pool) pinByRead(ctx context.Context, v *View, hidden *StatusError) error {
	begun := time.Now()
	resp, body, err := p.fetch(ctx, v.Address, "/v1/kv?keys-only&limit=1&stale")
	if err != nil {
		return err
	}
	v.Cluster = resp.Header.Get(wire.HeaderCluster)
	if v.Cluster == "" {
		return unidentifiedError(v.Address, hidden, resp, body)
	}
	if err = p.pin(v.Address, v.Cluster, time.Since(begun)); err == nil {
		index, _ := strconv.ParseUint(resp.Header.Get(wire.HeaderIndex), 10, 64) // 0 if missing
		p.SawCommitted(raft.Index(index))
	}
	return err
}

// unidentifiedError returns the error for an address whose status is hidden, and whose response to
// the read of pinByRead names no cluster.
func unidentifiedError(addr string, hidden *StatusError, read *http.Response, body []byte) error {
	// A cluster with another state machine than the key-value store responds with 409.
	if read.StatusCode != http.StatusOK && read.StatusCode != http.StatusConflict {
		return ResponseError(addr, read.StatusCode, read.Header, body)
	}
	return &StatusError{Status: hidden.Status, Raw: true, ErrorBody: wire.ErrorBody{
		Error: fmt.Sprintf("%s does not report its cluster, so it cannot be verified; a proxy "+
			"must forward /v1/status or the header %s", addr, wire.HeaderCluster)}}
}

// fetch sends a GET request without wire.HeaderCluster, which a server of any cluster answers.
func (p *Pool) fetch(ctx context.Context, addr, path string) (*http.Response, []byte, error) {
	resp, err := p.roundTrip(ctx, addr, &Request{Method: http.MethodGet, Path: path}, false)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxStatusBytes))
	if err != nil {
		return nil, nil, fmt.Errorf("asking %s: %w", addr, err)
	}
	_ = p.observe(addr, resp.Header.Get(wire.HeaderCluster)) // the caller's pin reports a mismatch
	return resp, body, nil
}

// Check probes an address before a request is sent there. It returns an *UnsentError if the server
// is unreachable, rejects the probe, or does not confirm that it belongs to the pool's cluster.
func (p *Pool) Check(ctx context.Context, addr string) error {
	v := p.Probe(ctx, addr)
	if v.Err == nil || v.verifiedByRead {
		return nil
	}
	return p.unusable(v.Err)
}
