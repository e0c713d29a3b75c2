package attach

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// Polling intervals and timeouts. At these rates, polling costs etcd less than 1% of a CPU core.
const (
	pollInterval   = 250 * time.Millisecond // the Raft status
	factsInterval  = 2 * time.Second        // the database size and alarms
	scrapeInterval = 2 * time.Second        // the metrics
	listInterval   = 3 * time.Second        // the member list
	requestTimeout = time.Second            // for each request
	contactTimeout = 5 * time.Second        // for the first response when attaching
	contactGrace   = 300 * time.Millisecond // for the other URLs after the first has responded
)

// Config specifies the cluster to attach to.
type Config struct {
	URLs []string // client URLs of members, normalized by ReadURL
	// Fallbacks maps a URL in URLs or Members to an alternative URL, which Open uses if no
	// supported product responds at the original URL. Config.ReadURL fills it.
	Fallbacks map[string]string
	// Members maps a member's name or ID to its URL. It is needed for members that are not
	// reachable at the URLs that they advertise.
	Members        map[string]string
	TLS            *tls.Config
	User, Password string
	// MetricsURLs are the URLs of the etcd members' separate metrics ports.
	MetricsURLs []string
	// AllHosts allows polling every client URL that the etcd members advertise, even on hosts that
	// do not appear in URLs.
	AllHosts bool
	// EtcdOnly makes Open fail unless an etcd responds. Set it if the credentials are meant for
	// etcd.
	EtcdOnly bool
	// DialTimeout and CommandTimeout are etcdctl's timeouts. The first contact with an etcd may
	// take their sum, and each poll may take CommandTimeout. Zero selects the defaults.
	DialTimeout, CommandTimeout time.Duration
	// Token returns the access token for the given product (Consul, Nomad or Vault), or "" if there
	// is none. Token may be nil. If a server rejects the token, Token is called again, so that
	// the token can be rotated.
	Token func(program string) string

	// Relays are proxies for the peer traffic between etcd members. They let the UI show Raft
	// messages, and let the operator cut links. With relays, URLs may be empty: Open discovers the
	// cluster through the peer ports, and waits until a member is running. The Cluster closes the
	// listeners.
	Relays []Relay
	// Host controls the members' processes, or is nil if this program did not start them. With a
	// Host, the operator can kill and pause members and write keys from the UI.
	Host Host

	// AllowAdmin lets the operator transfer the leadership and change the membership from the UI.
	AllowAdmin bool

	Build string
	Log   *slog.Logger
	// The Tell callback receives a line for the terminal whenever the cluster's state changes. It
	// may be nil, and must not block.
	Tell func(line string)
}

// Cluster is an attached cluster. It is polled from Open until Close, and streams its events to
// browser clients over websockets.
type Cluster struct {
	cfg   Config
	etcd  *etcd.Client
	title string
	hub   *hub.Hub

	hasToken bool // Config.Token has returned a token for this cluster's product

	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup
	work   chan func()
	relays *relays // nil if no relays are configured
	writes chan struct{}

	// The fields below are only accessed by the loop goroutine.
	id         etcd.ID // the etcd cluster ID; 0 until a member reports it
	model      *model
	continuity *continuity
	addresses  addresses
	members    []etcd.Member
	// listed is false until the member list has been read. Until then, members contains only the
	// IDs that appeared in status responses.
	listed       bool
	states       map[etcd.ID]*memberState
	pollers      map[string]*poller // by URL
	printedTerm  raft.Term          // the last term whose leader was printed
	metricsPorts []*metricsPort
	terminal     terminal
}

// ServeHTTP streams the cluster's events to a browser client over a websocket. Unless Serve has
// set up the route, only clients on this machine are admitted.
func (c *Cluster) ServeHTTP(w http.ResponseWriter, r *http.Request) { c.hub.ServeHTTP(w, r) }

// Close disconnects all browser clients, stops polling and waits for outstanding requests to
// finish.
func (c *Cluster) Close() {
	c.cancel()
	c.relays.close()
	c.hub.Close()
	c.wait.Wait()
	if c.etcd != nil {
		c.etcd.Close()
	}
}

// Title returns a description of the cluster's software and the sampling rate.
func (c *Cluster) Title() string { return c.title }

// do schedules f to run on the loop goroutine. It does not wait for f.
func (c *Cluster) do(f func()) {
	select {
	case c.work <- f:
	case <-c.ctx.Done():
	}
}

// loop is the event loop that owns the cluster's model and member state. It runs until Close.
func (c *Cluster) loop() {
	var life <-chan Life
	if c.cfg.Host != nil {
		life = c.cfg.Host.Life()
	}
	for {
		select {
		case f := <-c.work:
			f()
		case l := <-life:
			c.handleLife(&l)
		case <-c.relays.notify():
			c.hub.Found(c.handleRelayed(c.relays.drain())...)
		case <-c.ctx.Done():
			return
		}
	}
}

// printf prints a timestamped line to the terminal through Config.Tell.
func (c *Cluster) printf(format string, args ...any) {
	if c.cfg.Tell != nil {
		c.cfg.Tell(time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...))
	}
}

// every calls f immediately and then once per interval. A signal on the channel soon triggers an
// earlier call. A call that takes longer than the interval delays the next call.
func every(ctx context.Context, interval time.Duration, soon <-chan struct{}, f func()) {
	t := time.NewTicker(interval)
	defer t.Stop()
	for ctx.Err() == nil {
		began := time.Now()
		f()
		select {
		case <-t.C:
			continue
		case <-soon:
		case <-ctx.Done():
			return
		}
		select {
		case <-time.After(max(earlyPollDelay, minPollInterval-time.Since(began))):
		case <-ctx.Done():
		}
	}
}
