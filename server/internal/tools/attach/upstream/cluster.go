// Package upstream relays the event stream of a cluster of Raftarium servers to browsers, and can
// carry out their commands.
//
// Each viewer has its own remote.Watcher, which holds the credentials and fails over between the
// members (viewer.go). While a server's events are missing, the relay polls all servers (poll.go).
// It then moves to one that reaches more members (move.go), and reports which of the missing
// servers still respond (answers.go).
//
// No frame from a viewer is forwarded, and no credential reaches a viewer.
// With Config.AllowControl, a viewer with the owner key may send commands, which a controller
// translates into requests of the HTTP API (controller.go, cuts.go). The receipts for its writes
// and reads are merged into that viewer's stream (receipts.go).
//
// The caller attaches the guard that authorizes viewers with authz.Stream.
package upstream

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// membersInterval is how often the member list is refreshed, so that a viewer can connect even
// after all the original servers have been replaced.
const membersInterval = 5 * time.Second

// Config holds the settings of a Cluster.
type Config struct {
	URLs      []string
	TLS       *tls.Config // used if a URL starts with https://; may be nil
	Token     string
	TokenFile string // the source of Token, which is read again when the cluster rejects it
	// Typed is set for an address that was typed into the page. Members on other hosts are then not
	// contacted.
	Typed bool
	// AllowControl accepts commands from viewers that present the owner key. Token must not be the
	// read-only token.
	AllowControl bool
	// Print receives status lines for the terminal. It may be nil.
	Print func(line string)
}

// Cluster is the connection to one cluster, from Connect until Close.
type Cluster struct {
	cfg   Config
	pool  *endpoint.Pool // tracks the members
	title string

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup // the viewers and all background goroutines

	mu          sync.Mutex                    // also orders additions to running before Close
	status      string                        // the last line that report printed
	controllers map[string]*controller        // by group name; "" is the first group
	polls       map[string]*remote.StatusPoll // likewise
}

// Connect checks that the cluster delivers its events, and that the token suffices for
// Config.AllowControl. ctx limits only these checks.
func Connect(ctx context.Context, cfg Config) (*Cluster, error) {
	pool, err := newPool(cfg.URLs, endpoint.Options{TLS: cfg.TLS, Token: cfg.Token,
		TokenFile: cfg.TokenFile, SeedHostsOnly: cfg.Typed})
	if err != nil {
		return nil, err
	}
	c := &Cluster{cfg: cfg, pool: pool, controllers: map[string]*controller{},
		polls: map[string]*remote.StatusPoll{}}
	if err := c.check(ctx); err != nil {
		pool.HTTP.CloseIdleConnections()
		return nil, err
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.running.Go(func() { pool.Run(c.ctx, membersInterval, func(time.Time) {}) })
	if cfg.AllowControl {
		c.controller(ctx, "", pool)
	}
	return c, nil
}

// check reads the header of the cluster's stream, and sets the title.
func (c *Cluster) check(ctx context.Context) error {
	w := c.newWatcher(c.pool)
	responsive, err := w.Responsive(ctx)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, remote.DefaultTimeout)
	defer cancel()
	if c.cfg.AllowControl {
		if err := c.checkFullToken(ctx, responsive[0]); err != nil {
			return err
		}
	}

	// Only the header is needed. An OutputError makes Follow return instead of reconnecting.
	w.Consume = func() error {
		if w.Stream.Ready() {
			return remote.OutputError{Err: io.EOF}
		}
		return nil
	}
	switch err := w.Follow(ctx, framing.Place{}, func(raft.NodeID) {}); {
	case w.Stream.Ready():
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the cluster sent no events within %v; check it with 'raftarium status'",
			remote.DefaultTimeout)
	default:
		return err
	}

	h := w.Stream.Header()
	c.title = fmt.Sprintf("cluster %v, %s", uuid.UUID(h.Cluster),
		humanize.Count(len(h.Members), "server"))
	return nil
}

// statusPoll returns the StatusPoll that the viewers of a group share.
func (c *Cluster) statusPoll(group string) *remote.StatusPoll {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.polls[group] == nil {
		c.polls[group] = &remote.StatusPoll{}
	}
	return c.polls[group]
}

func (c *Cluster) newWatcher(pool *endpoint.Pool) *remote.Watcher {
	return &remote.Watcher{Log: io.Discard, Cluster: &remote.Cluster{TokenFile: c.cfg.TokenFile,
		Timeout: remote.DefaultTimeout, Pool: func() (*endpoint.Pool, error) { return pool, nil }}}
}

// newPool returns a pool that uses TLS for all servers if any URL starts with https://.
func newPool(urls []string, opt endpoint.Options) (*endpoint.Pool, error) {
	addresses, secure, err := endpoint.Parse(urls)
	if err != nil {
		return nil, err
	}
	if !secure {
		opt.TLS = nil // the command line supplies default settings even without TLS flags
	} else if opt.TLS == nil {
		opt.TLS = &tls.Config{}
	}
	opt.TLS = opt.TLS.Clone()
	return endpoint.New(addresses, opt), nil
}

// groupPool returns a new pool for an additional Raft group of the cluster.
func (c *Cluster) groupPool(group string) (*endpoint.Pool, error) {
	if err := catalog.CheckName(group); err != nil {
		return nil, err
	}
	cluster, err := endpoint.ParseCluster(c.pool.Cluster())
	if err != nil {
		return nil, fmt.Errorf("reading the cluster's UUID: %w", err)
	}
	opt := c.pool.Options()
	opt.Cluster, opt.Group = cluster, group
	return endpoint.New(c.pool.Addresses(), opt), nil
}

// report prints why the stream is unavailable or, if err is nil, that it is available again. It
// prints only changes, because the page retries.
func (c *Cluster) report(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	status, line := "", "reconnected to the cluster"
	if err != nil {
		status, line = err.Error(), err.Error()
	}
	if status != c.status {
		c.status = status
		c.print(line)
	}
}

func (c *Cluster) print(line string) {
	if c.cfg.Print != nil {
		c.cfg.Print(time.Now().Format(time.TimeOnly) + " " + line)
	}
}

// enter adds a viewer to c.running. It returns false after Close.
func (c *Cluster) enter() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil {
		return false
	}
	c.running.Add(1)
	return true
}

// Title describes the cluster.
func (c *Cluster) Title() string { return c.title }

// Close disconnects the viewers, and releases the cuts that they have made.
func (c *Cluster) Close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.running.Wait()
	for _, group := range c.controllers {
		c.running.Go(group.close)
	}
	c.running.Wait()
	c.pool.HTTP.CloseIdleConnections()
}
