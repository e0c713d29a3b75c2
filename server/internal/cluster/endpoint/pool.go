// Package endpoint is the client side of a connection to a cluster. The Go client, the
// administrative commands and backups all use it, and differ only in which requests they may retry.
//
// An address is host:port, optionally followed by the path prefix under which a reverse proxy
// publishes the API (parse.go). A Pool probes addresses for their status (probe.go, round.go),
// tracks the leader and the members (members.go), chooses where to send a request (choose.go,
// overdue.go), and keeps all requests within one cluster (identity.go, request.go). A Failover
// repeats a request at one address after another (failover.go).
package endpoint

import (
	"context"
	"crypto/tls"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Options are the settings of a Pool.
type Options struct {
	Token string // sent as Authorization: Bearer
	// TokenFile is the file that Token was read from, if any. It is read again when a server
	// rejects the token.
	TokenFile string
	// Cluster is the only cluster to accept; if it is uuid.Nil, the first one that responds.
	Cluster uuid.UUID
	// Group is the Raft group that requests go to; empty for the first group. Each group has its
	// own UUID, and Cluster may be either that or the cluster's.
	Group string
	// AllGroups sends paths as they are, instead of within Group. Cluster may still be Group's
	// UUID.
	AllGroups   bool
	TLS         *tls.Config   // nil for plain HTTP
	DialTimeout time.Duration // for TCP and for TLS; if 0, only TLS has a default limit
	// SeedHostsOnly ignores members whose advertised host is not that of a seed.
	SeedHostsOnly bool
}

// Pool holds what a client knows about the servers of one cluster. It is safe for concurrent use.
type Pool struct {
	// HTTP follows no redirects and ignores HTTP_PROXY, so the token goes only to known addresses.
	// It sends nothing but a health check to a server that expects TLS; see package tlscheck.
	HTTP *http.Client

	opt       Options
	token     rotatingToken
	seeds     []string // the addresses passed to New
	begun     time.Time
	committed atomic.Uint64 // the highest index that the cluster has reported as committed
	wake      chan struct{} // makes Run probe at once

	mu sync.Mutex
	identity
	members
	news chan struct{} // closed and replaced after each status response
}

// New returns a Pool for addresses that Parse has returned. It opens no connection.
func New(seeds []string, opt Options) *Pool {
	p := &Pool{opt: opt, seeds: slices.Clone(seeds), begun: time.Now(),
		wake: make(chan struct{}, 1), news: make(chan struct{})}
	p.token.file, p.token.current = opt.TokenFile, opt.Token
	p.HTTP = &http.Client{
		Transport: tokenTransport{token: &p.token, RoundTripper: p.newTransport()},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		},
	}
	p.changed = make(chan struct{})
	p.known, p.servers = slices.Clone(seeds), map[string]*server{}
	for _, addr := range seeds {
		p.servers[addr] = &server{}
	}
	return p
}

// Seeds returns the addresses that were passed to New.
func (p *Pool) Seeds() []string { return slices.Clone(p.seeds) }

// Options returns the settings that were passed to New.
func (p *Pool) Options() Options { return p.opt }

// group returns the Raft group that requests go to.
func (p *Pool) group() string {
	if p.opt.AllGroups {
		return ""
	}
	return p.opt.Group
}

// URL returns the URL of an API path at an address, within the pool's group.
func (p *Pool) URL(addr, path string) string {
	path = wire.GroupPath(url.PathEscape(p.group()), path)
	if p.opt.TLS != nil {
		return "https://" + addr + path
	}
	return "http://" + addr + path
}

// SawCommitted records an index that is known to be committed.
func (p *Pool) SawCommitted(index raft.Index) {
	for {
		old := p.committed.Load()
		if uint64(index) <= old || p.committed.CompareAndSwap(old, uint64(index)) {
			return
		}
	}
}

// Committed returns the highest index that is known to be committed.
func (p *Pool) Committed() raft.Index { return raft.Index(p.committed.Load()) }

const (
	// ProbeTimeout limits a probe in the background.
	ProbeTimeout = time.Second
	// roundPause is the minimum time between two rounds of probes in the background.
	roundPause = 10 * time.Millisecond
)

// Run probes all known addresses in the background: at once, at every interval, and after Wake. It
// also calls tick at every interval. It returns when ctx is done and its probes have ended.
func (p *Pool) Run(ctx context.Context, interval time.Duration, tick func(now time.Time)) {
	var probes sync.WaitGroup
	defer probes.Wait()
	t := time.NewTicker(interval)
	defer t.Stop()
	for {
		for addr, s := range p.startPolling() {
			probes.Go(func() { p.poll(ctx, addr, s) })
		}
		if !timeutil.Sleep(ctx, roundPause) {
			return
		}
		select {
		case now := <-t.C:
			tick(now)
		case <-p.wake:
		case <-ctx.Done():
			return
		}
	}
}

// startPolling marks and returns the servers that Run is not probing already.
func (p *Pool) startPolling() map[string]*server {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle := map[string]*server{}
	for addr, s := range p.servers {
		if !s.polling {
			s.polling, idle[addr] = true, s
		}
	}
	return idle
}

func (p *Pool) poll(ctx context.Context, addr string, s *server) {
	timeout := ProbeTimeout
	if p.isUnconfirmed() {
		timeout = slowProbeTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	p.Probe(ctx, addr) // records its result in the pool
	p.mu.Lock()
	defer p.mu.Unlock()
	s.polling = false
}

// Wake makes Run start a round of probes as soon as possible.
func (p *Pool) Wake() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// nextResponse returns a channel that is closed when the next status response arrives.
func (p *Pool) nextResponse() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.news
}

// announce closes the channel of nextResponse. The caller must hold p.mu.
func (p *Pool) announce() {
	close(p.news)
	p.news = make(chan struct{})
}
