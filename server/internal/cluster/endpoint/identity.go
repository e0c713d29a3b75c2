package endpoint

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
)

// This file prevents a client from sending requests to the wrong cluster. The first status response
// pins the cluster's UUID. The client then sends no request until each of the other seeds (the
// addresses passed to New) has confirmed the UUID, has failed, or has timed out (agreement.go). The
// pool does not skip a silent seed that may belong to another cluster (unconfirmed.go). From then
// on every request carries the UUID in a header, and a server of another cluster rejects the
// request.
//
// A proxy may drop that header. If a server's responses lack it, the client checks the UUID in the
// server's status instead. It does so before each plain HTTP request that may write, after each
// read, and once after opening a websocket or a stream. One check per connection is enough, because
// a connection cannot outlive the server process. The client does not use a server that reports its
// cluster in neither way.

// ClusterError reports that a server belongs to a different cluster than the pool.
type ClusterError struct {
	Address string // the server's address
	Got     string // the UUID of the server's cluster
	Want    string // the UUID of the pool's cluster
	Source  string // the address that first reported Want; empty if Want is Options.Cluster
}

// Error implements error.
func (e *ClusterError) Error() string {
	return fmt.Sprintf("%s belongs to cluster %s, not to cluster %s", e.Address, e.Got, e.Want)
}

// ErrWrongCluster matches, under errors.Is, an error that has replaced a *ClusterError in order to
// explain it.
var ErrWrongCluster = errors.New("the endpoints lead to a different cluster")

// IsClusterError reports whether err means that a server belongs to a different cluster.
func IsClusterError(err error) bool {
	return errors.Is(err, ErrWrongCluster) || errors.As(err, new(*ClusterError))
}

// identity records which cluster the client belongs to. It is guarded by Pool.mu.
type identity struct {
	id     string // the pinned UUID; empty until a server has reported one
	source string // see ClusterError.Source

	firstResponse time.Time     // when the first status response arrived
	maxWait       time.Duration // how long a request waits for all seed addresses to respond
	agreed        bool          // whether the wait for the seed addresses has ended

	conflict *ClusterError // while conflict is set, all requests fail
	// permanent is set if the seed addresses led to different clusters at startup. The conflict is
	// then never cleared.
	permanent bool
	changed   chan struct{} // closed and replaced after each probe, until agreed is set
}

// foreign reports whether the UUID belongs to a cluster other than the pool's. The caller must hold
// p.mu.
func (p *Pool) foreign(cluster string) bool {
	if cluster == "" || (p.id == "" && !p.restricted()) {
		return false
	}
	if p.id != "" {
		return cluster != p.id
	}
	// Either side may have the UUID of the group where the other has that of the cluster.
	got, err := uuid.Parse(cluster)
	want, group := p.opt.Cluster, p.opt.Group
	return err != nil || (got != want && got != catalog.ID(want, group) &&
		catalog.ID(got, group) != want)
}

// restricted reports whether Options.Cluster is set.
func (p *Pool) restricted() bool { return p.opt.Cluster != uuid.Nil }

// Cluster returns the pinned UUID, or "" if no server has reported one yet.
func (p *Pool) Cluster() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.id
}

// ErrForeign reports that one server belongs to a different cluster.
var ErrForeign = errors.New("it belongs to another cluster")

// pin records the cluster UUID from a server's status response. The first UUID that Options.Cluster
// allows becomes the UUID of the client's cluster. pin returns an error if the caller must ignore
// the response.
func (p *Pool) pin(addr, cluster string, took time.Duration) error {
	if cluster == "" {
		return fmt.Errorf("the status of %s names no cluster, so it is not a server of Raftarium",
			addr)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.id == "" && !p.foreign(cluster) {
		p.id = cluster
		if !p.restricted() {
			p.source = addr
		}
	}
	if p.firstResponse.IsZero() {
		p.firstResponse = time.Now()
		p.maxWait = agreeTimeout + 2*took
		if slices.ContainsFunc(p.seeds, p.failedEarlier) {
			p.Wake()
		}
	}
	return p.record(addr, cluster)
}

// observe records the value of wire.HeaderCluster in a response. It returns ErrForeign if the value
// names a different cluster.
func (p *Pool) observe(addr, cluster string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.servers[addr]; s != nil {
		s.enforces = cluster != ""
	}
	if cluster == "" {
		return nil
	}
	return p.record(addr, cluster)
}

// record stores the cluster UUID that a server has reported, and returns ErrForeign if it is not
// the client's. The caller must hold p.mu.
func (p *Pool) record(addr, cluster string) error {
	s := p.servers[addr]
	if s != nil && (!p.agreed || s.cluster != cluster || !s.failed.IsZero()) {
		s.cluster, s.failed = cluster, time.Time{}
		p.updateConflict()
	}
	if !p.foreign(cluster) {
		return nil
	}
	p.forgetLeader(addr)
	return ErrForeign
}

// probeFailed records that a status request failed. If the server was unreachable, the client
// forgets the server's cluster UUID, because a different server may start at the same address.
func (p *Pool) probeFailed(addr string, err error, took time.Duration) {
	_, reached := errors.AsType[*StatusError](err)
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.servers[addr]; s != nil {
		s.failed, s.slow = time.Now(), isSlow(err, took)
		if !reached {
			s.cluster, s.enforces = "", false
		} else if time.Since(p.begun) < startupWait {
			// A proxy may be hiding the status endpoint. Wake AwaitLeader, which would otherwise
			// keep waiting for this server's status.
			p.announce()
		}
		p.updateConflict()
	}
}

// updateConflict recomputes p.conflict, the error that fails all requests when the client's
// addresses lead to another cluster. The caller must hold p.mu.
//
// A seed address (one passed to New) that belongs to another cluster always causes a conflict. An
// address from the cluster's member list causes a conflict only if it used to lead to the client's
// cluster, and no server of that cluster responds. Otherwise the client just avoids that address,
// which may lead to an unrelated server when dialed from the client's network.
func (p *Pool) updateConflict() {
	if !p.permanent {
		p.conflict = nil
		ownResponds := slices.ContainsFunc(p.known, func(addr string) bool {
			s := p.servers[addr]
			return s.failed.IsZero() && !p.foreign(s.cluster)
		})

		for _, addr := range p.known {
			s := p.servers[addr]
			avoided := (ownResponds || s.answered.IsZero()) && !slices.Contains(p.seeds, addr)
			if !p.foreign(s.cluster) || avoided {
				continue
			}
			if p.conflict == nil || addr == p.source {
				p.conflict = &ClusterError{Address: addr, Got: s.cluster, Want: p.id,
					Source: p.source}
			}
		}

		if p.conflict != nil && p.id == "" {
			p.conflict.Want = p.opt.Cluster.String()
		}
		p.permanent = p.conflict != nil && !p.agreed && !p.restricted()
	}

	if !p.agreed {
		close(p.changed)
		p.changed = make(chan struct{})
	}
}
