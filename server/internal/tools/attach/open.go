package attach

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
)

// Open detects which product responds at the URLs and starts polling its cluster. It sends a
// password or token only after it has recognised the product. On failure, the error contains one
// sentence for each URL.
func Open(ctx context.Context, cfg Config) (*Cluster, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	cfg = cfg.withFallbacks(closedPorts(ctx, cfg.Fallbacks))
	c, err := openAny(ctx, cfg)
	second := cfg.withFallbacks(cfg.Fallbacks)
	if err == nil || etcd.Responded(err) || slices.Equal(second.URLs, cfg.URLs) {
		return c, err
	}
	c, secondErr := openAny(ctx, second)
	if secondErr != nil {
		return nil, errors.Join(err, secondErr)
	}
	return c, nil
}

// openAny tries etcd first, then Consul, Nomad, Vault and rqlite, and finally programs that embed
// package adapter.
func openAny(ctx context.Context, cfg Config) (*Cluster, error) {
	c, err := openEtcd(ctx, cfg)
	if etcd.Responded(err) || cfg.EtcdOnly || len(cfg.Relays) > 0 {
		return c, err
	}
	if other, err := openProduct(ctx, cfg); other != nil || err != nil {
		return other, err
	}
	return openPrograms(ctx, cfg, err)
}

// IsOtherProduct reports whether Consul, Nomad, Vault, rqlite or a program with an adapter responds
// at the URLs of cfg. It sends no password and no token.
func IsOtherProduct(ctx context.Context, cfg Config) bool {
	cfg = cfg.withFallbacks(closedPorts(ctx, cfg.Fallbacks))
	cfg = Config{URLs: cfg.URLs, TLS: cfg.TLS, Log: slog.New(slog.DiscardHandler)}
	product := make(chan bool)
	go func() { product <- recognise(ctx, &cfg) != "" }()
	none := errors.New("no program with an adapter responds")
	c, err := openPrograms(ctx, cfg, none)
	if err == nil {
		c.Close()
	}
	return <-product || !errors.Is(err, none)
}

// withFallbacks returns a copy of the configuration in which the given URLs are replaced.
func (c *Config) withFallbacks(replace map[string]string) Config {
	next := *c
	next.URLs, next.Members = slices.Clone(c.URLs), maps.Clone(c.Members)
	for i, at := range next.URLs {
		next.URLs[i] = cmp.Or(replace[at], at)
	}
	for name, at := range next.Members {
		next.Members[name] = cmp.Or(replace[at], at)
	}
	return next
}

// closedPorts returns the entries of fallbacks whose primary URL accepts no TCP connection while
// the fallback URL does. Open switches to these fallback URLs at once, which avoids a long timeout
// when a firewall drops packets to port 2379.
func closedPorts(ctx context.Context, fallbacks map[string]string) map[string]string {
	accepts := func(at string) bool {
		u, err := url.Parse(at)
		if err != nil {
			return false
		}
		conn, err := tcpdial.With(&net.Dialer{Timeout: requestTimeout})(ctx, "tcp", u.Host)
		return err == nil && conn.Close() == nil
	}
	var mu sync.Mutex
	var wait sync.WaitGroup
	closed := map[string]string{}
	for first, second := range fallbacks {
		wait.Go(func() {
			if !accepts(first) && accepts(second) {
				mu.Lock()
				defer mu.Unlock()
				closed[first] = second
			}
		})
	}
	wait.Wait()
	return closed
}

// detectTimeout limits the requests that detect which kind of server is at an address.
const detectTimeout = 2 * time.Second
