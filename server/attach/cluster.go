// Package attach shows a running cluster in the page ('raftarium attach'). For etcd, it polls each
// member a few times a second at its client URL and sends the results to a hub. Nothing is
// installed on the members, and no keys are written.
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
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// How often members are asked, and how long they may take. Together this costs an etcd less than a
// hundredth of a processor.
const (
	lookEvery    = 250 * time.Millisecond // for the status of the Raft core
	measureEvery = 2 * time.Second        // for the size of the database, and alarms
	listEvery    = 3 * time.Second        // for the members
	lookTime     = time.Second
	firstTime    = 5 * time.Second // for the first answer of all
	othersTime   = 300 * time.Millisecond
)

// Config says what to look at.
type Config struct {
	URLs []string // of members, as ReadURL returns them
	// Fallbacks maps a URL in URLs or Members to the URL that Open uses instead if no known program
	// responds at the first. Config.ReadURL fills it.
	Fallbacks map[string]string
	// Members are URLs by the name or the ID of a member, for those that are not reached where they
	// say.
	Members        map[string]string
	TLS            *tls.Config
	User, Password string
	// AllHosts polls all client URLs that the members of an etcd announce, also on hosts that URLs
	// does not name.
	AllHosts bool
	// EtcdOnly makes Open fail unless an etcd responds. Set it if the credentials are meant for
	// etcd.
	EtcdOnly bool
	// DialTimeout and CommandTimeout are etcdctl's timeouts. The first contact with an etcd may
	// take their sum, and each poll may take CommandTimeout. Zero selects the defaults.
	DialTimeout, CommandTimeout time.Duration
	// Token returns the token for a program that wants one: Consul, Nomad or Vault. It is empty for
	// none, and Token may be nil.
	Token func(program string) string

	// Relays stand between the members. With them viewers see the messages, and the operator's own
	// page may cut links. The cluster closes them. It is found by them, and needs no URLs: Open
	// waits until one of its members runs.
	Relays []Relay
	// Host runs the processes of the members; nil if they are not ours. The operator's own page may
	// kill and pause them, and write.
	Host Host

	// AllowAdmin lets the operator's own page change the leader and the members.
	AllowAdmin bool

	Build string
	Log   *slog.Logger
	// Tell is called with a line of text after each change of the cluster. It may be nil, and must
	// not block.
	Tell func(line string)
}

// Cluster is a cluster that is polled from Open until Close. It serves viewers by websocket.
type Cluster struct {
	cfg   Config
	etcd  *etcd.Client
	title string
	hub   *hub.Hub

	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup
	work   chan func()
	relays *relays // nil for none
	writes chan struct{}

	// The rest belongs to the loop.
	id        etcd.ID // 0 until a member has reported it
	picture   *picture
	addresses addresses
	members   []etcd.Member
	// listed is false while the member list is not available. Until then, members has the IDs that
	// responses have mentioned.
	listed  bool
	states  map[etcd.ID]*memberState
	watches map[string]*watch // by URL
	leader  raft.Term         // the last term whose leader was printed
}

// ServeHTTP shows the cluster to a viewer. It does not check who may connect.
func (c *Cluster) ServeHTTP(w http.ResponseWriter, r *http.Request) { c.hub.ServeHTTP(w, r) }

// Close disconnects the viewers, and returns after the last request to a member has ended.
func (c *Cluster) Close() {
	c.cancel()
	c.relays.close()
	c.hub.Close()
	c.wait.Wait()
	if c.etcd != nil {
		c.etcd.Close()
	}
}

// Title says what the cluster runs, and how often it is looked at.
func (c *Cluster) Title() string { return c.title }

// metrics returns the metrics of a member. They do not name their member, so they are not read
// through a load balancer.
func (c *Cluster) metrics(ctx context.Context, m trace.Member) ([]byte, error) {
	at := make(chan string, 1)
	c.do(func() {
		for id, s := range c.states {
			if w := s.source; c.picture.nodes[id] == m.ID && w != nil && w.detailed.Load() &&
				!w.balanced() {
				at <- w.at
				return
			}
		}
		at <- ""
	})
	select {
	case url := <-at:
		if url == "" {
			return nil, fmt.Errorf("the metrics of %v are not visible from here", m.ID)
		}
		return c.etcd.Metrics(ctx, url)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// do lets the loop run f.
func (c *Cluster) do(f func()) {
	select {
	case c.work <- f:
	case <-c.ctx.Done():
	}
}

// loop owns the picture and what is known of the members.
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
			c.live(&l)
		case <-c.relays.news():
			c.hub.Found(c.hear(c.relays.take())...)
		case <-c.ctx.Done():
			return
		}
	}
}

// say gives people a line.
func (c *Cluster) say(format string, args ...any) {
	if c.cfg.Tell != nil {
		c.cfg.Tell(time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...))
	}
}
