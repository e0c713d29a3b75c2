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

// Cluster identity. The first status that a client receives pins the cluster's UUID, and no request
// is sent until the other seed addresses have confirmed it, have failed, or have had agreeTime to
// respond. From then on every request names the UUID, and a server of another cluster refuses it.
//
// Releases up to ce07934 ignore that header. The client fetches their status instead: before each
// HTTP request, and after it has opened a pipe or a stream, which ends with the server process.

const (
	// agreeTime is how long a new client waits for the other seeds after the first one has
	// responded, in addition to twice the time that this response took.
	agreeTime = 400 * time.Millisecond
	// recentFailure is how long before the first response a seed may have failed without being
	// probed again.
	recentFailure = 100 * time.Millisecond
)

// ClusterError reports that a server belongs to another cluster than the client's: the cluster was
// restored from a backup or replaced, or the client's addresses are those of several clusters.
// Nothing was done in the other cluster. It is wrapped by a *RefusedError, or by an *UnknownError
// if an earlier attempt may have been applied in the client's own cluster.
type ClusterError struct {
	Address string // of the server
	Got     string // the UUID of its cluster
	Want    string // the UUID of the client's cluster
	Source  string // the address that first reported Want; empty if it is Options.Cluster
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

// refusal returns the error of a request that was not carried out because of e.
func (e *ClusterError) refusal() error {
	return &RefusedError{Status: http.StatusConflict, Why: wire.WhyWrongCluster, Text: e.Error(),
		cause: e}
}

// identity is the part of the metadata that says which cluster the client belongs to.
type identity struct {
	expected []string // the UUIDs that Options.Cluster allows; nil for any
	id       string   // the pinned UUID; empty until a server has reported one
	source   string   // see ClusterError.Source

	firstAnswer time.Time     // when the first status arrived
	maxWait     time.Duration // how long a request waits for the other seeds
	agreed      bool          // that wait is over

	conflict  *ClusterError // while it is set, all requests fail
	permanent bool          // the seeds disagreed from the start, so the pin is arbitrary
	changed   chan struct{} // closed and replaced when a probe ends before agreed is set
}

// expect restricts the client to the cluster that the options name, if any.
func (i *identity) expect(opt *Options) error {
	if opt.Cluster == "" {
		return nil
	}
	id, err := uuid.Parse(opt.Cluster)
	if err != nil {
		return fmt.Errorf("client: Options.Cluster %q is not a UUID: %w", opt.Cluster, err)
	}
	// For a group, both the cluster's UUID and the group's own are accepted.
	i.expected = []string{id.String(), catalog.ID(id, opt.Group).String()}
	return nil
}

// foreign reports whether a UUID is that of another cluster.
func (i *identity) foreign(cluster string) bool {
	if i.id != "" {
		return cluster != "" && cluster != i.id
	}
	return cluster != "" && i.expected != nil && !slices.Contains(i.expected, cluster)
}

// errForeign is the error of a single server that belongs to another cluster.
var errForeign = errors.New("it belongs to another cluster")

// pin records the cluster that a status names. It returns an error if the status must be ignored.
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
	if m.firstAnswer.IsZero() {
		m.firstAnswer = time.Now()
		m.maxWait = agreeTime + 2*took
		if slices.ContainsFunc(m.seeds, m.failedEarlier) {
			m.stir()
		}
	}
	return m.record(addr, cluster)
}

// setOpaque records that the cluster of a server cannot be determined: it has an older version and
// is behind a proxy that hides its status. Requests go to it unchecked, unless the options name a
// cluster.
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

// observe records the cluster in the header of a response. It returns errForeign for another one.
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

// record stores the cluster of a server. The caller holds the lock.
func (m *metadata) record(addr, cluster string) error {
	s := m.servers[addr]
	if s != nil && (!m.agreed || s.cluster != cluster || !s.failed.IsZero()) {
		s.cluster, s.opaque, s.failed = cluster, false, time.Time{}
		m.reconsider()
	}
	if !m.foreign(cluster) {
		return nil
	}
	if m.leader == addr {
		m.leader, m.leaderID, m.term = "", 0, 0
	}
	return fmt.Errorf("asking %s: %w", addr, errForeign)
}

// probeFailed records that a server returned no status. reached is true if it responded with an
// error; otherwise another server may be at its address the next time.
func (m *metadata) probeFailed(addr string, reached bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s != nil {
		if s.failed = time.Now(); !reached {
			s.cluster, s.enforces, s.opaque = "", false, false
		} else if time.Since(m.begun) < firstTime { // await need not wait for a hidden status
			close(m.news)
			m.news = make(chan struct{})
		}
		m.reconsider()
	}
}

// reconsider updates the conflict. A seed in another cluster is one. An address that the client
// only learned from the member list may mean something else on the client's network, so it is just
// avoided, unless no server of the client's own cluster responds. The caller holds the lock.
func (m *metadata) reconsider() {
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

// failedEarlier reports whether a seed last failed so long before the first status that it may have
// started since. The caller holds the lock.
func (m *metadata) failedEarlier(seed string) bool {
	failed := m.servers[seed].failed
	return !failed.IsZero() && failed.Before(m.firstAnswer.Add(-recentFailure))
}

// agreement returns the conflict, if any. While seeds are awaited, changed is not nil. waited is
// how long the caller has waited for them.
func (m *metadata) agreement(waited time.Duration) (changed <-chan struct{}, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conflict != nil {
		return nil, m.conflict.refusal()
	}
	if m.agreed || m.firstAnswer.IsZero() {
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

// awaitAgreement waits until the seeds have had their time to report their cluster. The error is a
// refusal: it wraps a *ClusterError, or says that the context has ended.
//
// It counts ticks instead of reading the clock, so that a process that was paused meanwhile still
// reads the responses that have arrived.
func (m *metadata) awaitAgreement(ctx context.Context) error {
	changed, err := m.agreement(0)
	if changed == nil {
		return err
	}
	const step = agreeTime / 8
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

// pinned returns the UUID of the client's cluster. known is false while the server at addr may yet
// provide one.
func (m *metadata) pinned(addr string) (id string, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return m.id, m.id != "" || s != nil && (s.opaque || !s.answered.IsZero())
}

// needsProbe reports whether a server might carry out a request that names another cluster.
func (m *metadata) needsProbe(addr string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return m.id != "" && (s == nil || !s.enforces && !s.opaque)
}
