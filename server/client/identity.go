package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// This file prevents a client from sending requests to the wrong cluster. The first status response
// pins the cluster's UUID. The client then sends no request until each of the other seeds (the
// addresses passed to New) has confirmed the UUID, has failed, or has timed out (agreeTimeout).
// From then on every request carries the UUID in a header, and a server of another cluster rejects
// the request.
//
// Servers of releases 0.1 and 0.2 ignore that header, so the client checks the UUID in their
// status response instead. It does so before each plain HTTP request, and once after opening a
// multiplexed connection or a stream. One check per connection is enough, because a connection
// cannot outlive the server process.

const (
	// agreeTimeout is how long a new client waits for its other seed addresses to report their
	// cluster, after the first one has responded. The client adds twice the round-trip time of that
	// first response.
	agreeTimeout = 400 * time.Millisecond
	// recentFailure decides which unreachable seed addresses a new client probes again when the
	// first status response arrives. A seed whose failure is older than recentFailure is probed
	// again, because its server may have started in the meantime.
	recentFailure = 100 * time.Millisecond
)

// ClusterError reports that a server belongs to a different cluster than the client. Either the
// cluster was restored from a backup or replaced, or the client's addresses belong to several
// clusters. The request had no effect on the other cluster.
//
// A ClusterError is wrapped in a *RefusedError, or in an *UnknownError if an earlier attempt may
// have been applied in the client's own cluster.
type ClusterError struct {
	Address string // the server's address
	Got     string // the UUID of the server's cluster
	Want    string // the UUID of the client's cluster
	Source  string // the address that first reported Want; empty if Want is Options.Cluster
}

// Error implements error.
func (e *ClusterError) Error() string {
	switch e.Source {
	case "":
		return fmt.Sprintf("%s belongs to the cluster %s, not to the expected cluster %s; check "+
			"the addresses", e.Address, e.Got, e.Want)
	case e.Address:
		return fmt.Sprintf("the cluster at %s has changed from %s to %s, as after a restore from "+
			"a backup; its data and indexes may differ, so start again with a new client",
			e.Address, e.Want, e.Got)
	}
	return fmt.Sprintf("the endpoints belong to different clusters: %s was found in %s, but %s is "+
		"in %s; if a backup was restored, start again with the addresses of only one cluster",
		e.Source, e.Want, e.Address, e.Got)
}

// refusal wraps e in a *RefusedError with status 409.
func (e *ClusterError) refusal() error {
	return &RefusedError{Status: http.StatusConflict, Why: wire.WhyWrongCluster, Text: e.Error(),
		cause: e}
}

// identity records which cluster the client belongs to. It is guarded by metadata.mu.
type identity struct {
	expected []string // the UUIDs that Options.Cluster allows; nil allows any UUID
	id       string   // the pinned UUID; empty until a server has reported one
	source   string   // see ClusterError.Source

	firstResponse time.Time     // when the first status response arrived
	maxWait       time.Duration // how long a request waits for all seed addresses to respond
	agreed        bool          // whether the wait for the seed addresses has ended

	conflict *ClusterError // while conflict is set, all requests fail
	// permanent is set if the seed addresses led to different clusters at startup. The conflict is
	// then never cleared.
	permanent bool
	changed   chan struct{} // closed and replaced after each probe, until agreed is set
}

// expect restricts the client to the cluster in Options.Cluster, if that is set.
func (i *identity) expect(opt *Options) error {
	if opt.Cluster == "" {
		return nil
	}
	id, err := uuid.Parse(opt.Cluster)
	if err != nil {
		return fmt.Errorf("client: Options.Cluster %q is not a UUID: %w", opt.Cluster, err)
	}
	// A client of an additional group accepts either the cluster's UUID or the group's UUID.
	i.expected = []string{id.String(), catalog.ID(id, opt.Group).String()}
	return nil
}

// foreign reports whether the UUID belongs to a cluster other than the client's.
func (i *identity) foreign(cluster string) bool {
	if i.id != "" {
		return cluster != "" && cluster != i.id
	}
	return cluster != "" && i.expected != nil && !slices.Contains(i.expected, cluster)
}

// errForeign reports that one server belongs to a different cluster.
var errForeign = errors.New("it belongs to another cluster")

// pin records the cluster UUID from a server's status response. The first UUID that Options.Cluster
// allows becomes the UUID of the client's cluster. pin returns an error if the caller must ignore
// the response.
func (m *metadata) pin(addr, cluster string, took time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if cluster == "" && (m.id != "" || m.expected != nil) {
		return fmt.Errorf("the status of %s names no cluster, so it is not a server of Raftarium",
			addr)
	}
	if cluster == "" {
		return nil
	}
	if m.id == "" && !m.foreign(cluster) {
		if m.id = cluster; m.expected == nil {
			m.source = addr
		}
	}
	if m.firstResponse.IsZero() {
		m.firstResponse = time.Now()
		m.maxWait = agreeTimeout + 2*took
		if slices.ContainsFunc(m.seeds, m.failedEarlier) {
			m.stir()
		}
	}
	return m.record(addr, cluster)
}

// setOpaque records that the client cannot determine which cluster the server at addr belongs to,
// because the server runs an older release and a proxy hides its status endpoint. The client then
// sends requests to that server without checking its cluster. If Options.Cluster is set, setOpaque
// returns an error instead.
func (m *metadata) setOpaque(addr string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.expected != nil {
		return fmt.Errorf("%s does not report its cluster, so it cannot be verified", addr)
	}
	if s := m.servers[addr]; s != nil {
		s.opaque = true
	}
	return nil
}

// observe records the value of wire.HeaderCluster in a response. It returns errForeign if the value
// names a different cluster.
func (m *metadata) observe(addr, cluster string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s != nil {
		s.enforces = cluster != ""
	}
	if cluster == "" {
		return nil
	}
	return m.record(addr, cluster)
}

// record stores the cluster UUID that a server has reported, and returns errForeign if it is not
// the client's. The caller must hold m.mu.
func (m *metadata) record(addr, cluster string) error {
	s := m.servers[addr]
	if s != nil && (!m.agreed || s.cluster != cluster || !s.failed.IsZero()) {
		s.cluster, s.opaque, s.failed = cluster, false, time.Time{}
		m.updateConflict()
	}
	if !m.foreign(cluster) {
		return nil
	}
	if m.leader == addr {
		m.leader, m.leaderID, m.term = "", 0, 0
	}
	return fmt.Errorf("asking %s: %w", addr, errForeign)
}

// probeFailed records that a status request failed. reached is true if the server sent an error
// response. If the server was unreachable, the client forgets the server's cluster UUID, because a
// different server may start at the same address.
func (m *metadata) probeFailed(addr string, reached bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s != nil {
		if s.failed = time.Now(); !reached {
			s.cluster, s.enforces, s.opaque = "", false, false
			// If the server sent an error response, a proxy may be hiding the status endpoint. Wake
			// awaitLeader, which would otherwise keep waiting for this server's status.
		} else if time.Since(m.begun) < startupWait {
			close(m.news)
			m.news = make(chan struct{})
		}
		m.updateConflict()
	}
}

// updateConflict recomputes m.conflict, the error that fails all requests when the client's
// addresses lead to another cluster. The caller must hold m.mu.
//
// A seed address (one passed to New) that belongs to another cluster always causes a conflict. An
// address from the cluster's member list causes a conflict only if no server of the client's own
// cluster responds. Otherwise the client just avoids that address, which may lead to an unrelated
// server when dialed from the client's network.
func (m *metadata) updateConflict() {
	if !m.permanent {
		m.conflict = nil
		ownResponds := slices.ContainsFunc(m.known, func(addr string) bool {
			s := m.servers[addr]
			return s.failed.IsZero() && !m.foreign(s.cluster)
		})
		for _, addr := range m.known {
			got := m.servers[addr].cluster
			if !m.foreign(got) || ownResponds && !slices.Contains(m.seeds, addr) {
				continue
			}
			if m.conflict == nil || addr == m.source {
				m.conflict = &ClusterError{Address: addr, Got: got, Want: m.id, Source: m.source}
			}
		}
		if m.conflict != nil && m.id == "" {
			m.conflict.Want = m.expected[0]
		}
		m.permanent = m.conflict != nil && !m.agreed && m.expected == nil
	}
	if !m.agreed {
		close(m.changed)
		m.changed = make(chan struct{})
	}
}

// failedEarlier reports whether the last probe of a seed address failed more than recentFailure
// before the client received its first status response. Such a failure is outdated, because the
// server may have started since. The caller must hold m.mu.
func (m *metadata) failedEarlier(seed string) bool {
	failed := m.servers[seed].failed
	return !failed.IsZero() && failed.Before(m.firstResponse.Add(-recentFailure))
}

// agreement returns an error if the servers disagree about the cluster's UUID. If the caller should
// keep waiting for seed addresses to respond, agreement returns a channel that is closed after the
// next probe. waited is how long the caller has already waited.
func (m *metadata) agreement(waited time.Duration) (changed <-chan struct{}, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conflict != nil {
		return nil, m.conflict.refusal()
	}
	if m.agreed || m.firstResponse.IsZero() {
		return nil, nil
	}
	awaited := func(seed string) bool {
		s := m.servers[seed]
		return s.cluster == "" && (s.failed.IsZero() || m.failedEarlier(seed))
	}
	if waited < m.maxWait && slices.ContainsFunc(m.seeds, awaited) {
		return m.changed, nil
	}
	m.agreed = true
	close(m.changed)
	return nil, nil
}

// awaitAgreement waits until every seed address has reported its cluster, failed or timed out. It
// returns a *RefusedError if the seeds disagree or ctx is cancelled.
//
// The timeout counts ticks instead of reading the clock, so time during which the process is
// suspended does not count. After resuming, the client can still read the responses that arrived
// meanwhile.
func (m *metadata) awaitAgreement(ctx context.Context) error {
	changed, err := m.agreement(0)
	if changed == nil {
		return err
	}
	const step = agreeTimeout / 8
	ticks := time.NewTicker(step)
	defer ticks.Stop()
	for waited := time.Duration(0); changed != nil; changed, err = m.agreement(waited) {
		select {
		case <-changed:
		case <-ticks.C:
			waited += step
		case <-ctx.Done():
			return notSent(ctx)
		}
	}
	return err
}

// pinned returns the UUID of the client's cluster, or "" if there is none yet. known is false if
// probing the server at addr could still provide the UUID.
func (m *metadata) pinned(addr string) (id string, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return m.id, m.id != "" || s != nil && (s.opaque || !s.answered.IsZero())
}

// needsProbe reports whether the client must check the status of the server at addr before sending
// a request, because the server is not known to enforce wire.HeaderCluster.
func (m *metadata) needsProbe(addr string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return m.id != "" && (s == nil || !s.enforces && !s.opaque)
}
