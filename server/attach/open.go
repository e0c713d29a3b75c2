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

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// Open finds out which program responds at the URLs, and polls its cluster from then on. It sends a
// password or a token only after it has recognised the program. The error has one sentence for each
// URL.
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

// openAny tries etcd, then the other products, and then programs with an adapter.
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

// closedPorts returns the fallbacks that accept a connection while their first URL does not. This
// avoids the long timeouts of Open where a firewall drops the packets for port 2379.
func closedPorts(ctx context.Context, fallbacks map[string]string) map[string]string {
	accepts := func(at string) bool {
		u, err := url.Parse(at)
		if err != nil {
			return false
		}
		conn, err := (&net.Dialer{Timeout: lookTime}).DialContext(ctx, "tcp", u.Host)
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

// openEtcd makes the first contact with an etcd cluster, and starts polling it.
func openEtcd(ctx context.Context, cfg Config) (*Cluster, error) {
	c := &Cluster{cfg: cfg, work: make(chan func(), 64), writes: make(chan struct{}, mostWrites),
		states: map[etcd.ID]*memberState{}, watches: map[string]*watch{},
		picture: newPicture(uint32(time.Now().Unix())),
		addresses: addresses{named: slices.Clone(cfg.URLs), mapped: cfg.Members,
			heard: map[etcd.ID]string{}, allHosts: cfg.AllHosts}}
	c.etcd = etcd.New(etcd.Options{TLS: cfg.TLS, User: cfg.User, Password: cfg.Password,
		Trusted: slices.AppendSeq(slices.Clone(cfg.URLs), maps.Values(cfg.Members))})
	c.picture.ours = cfg.Host != nil || len(cfg.Relays) > 0
	meet := c.meet
	if len(cfg.Relays) > 0 {
		for _, r := range cfg.Relays {
			c.addresses.named = append(c.addresses.named, "http://"+r.Peer)
		}
		c.relays, meet = openRelays(&cfg), c.meetPeers
	}
	members, err := meet(ctx)
	if err == nil && members != nil {
		err = c.checkMapped(members)
	}
	if err != nil {
		c.relays.close()
		c.etcd.Close()
		return nil, err
	}
	name := c.id.String()
	if c.id == 0 {
		name = cfg.URLs[0]
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.hub = hub.New(hub.Config{Cluster: uuid.NewSHA1(uuid.NameSpaceOID, []byte("etcd "+name)),
		Engine: "etcd", Title: c.title, Build: cfg.Build, Tapped: c.relays != nil, May: c.mayAct,
		Act: c.act, Metrics: c.metrics, Caps: c.powers(), Log: cfg.Log})
	c.listed = members != nil
	c.setMembers(members)
	c.wait.Go(c.loop)
	c.wait.Go(func() { c.refresh(members != nil) })
	return c, nil
}
