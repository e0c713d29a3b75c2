package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// etcdctl's default timeouts. If the user sets only one of the two timeouts, the other gets its
// default.
const (
	defaultDialTimeout    = 2 * time.Second
	defaultCommandTimeout = 5 * time.Second
)

// firstTimeout returns the timeout for the first contact with etcd.
func (c *Config) firstTimeout() time.Duration {
	if c.DialTimeout == 0 && c.CommandTimeout == 0 {
		return contactTimeout
	}
	return cmp.Or(c.DialTimeout, defaultDialTimeout) +
		cmp.Or(c.CommandTimeout, defaultCommandTimeout)
}

// pollTimeout returns the timeout for each request to etcd after the first contact.
func (c *Config) pollTimeout() time.Duration { return cmp.Or(c.CommandTimeout, requestTimeout) }

// contactResult is the result of the first contact with a URL. Fields are zero if unknown.
type contactResult struct {
	at              string
	cluster, member etcd.ID
	version         string
	members         []etcd.Member
	// The limit field explains why etcd provides less detail than usual, for example a missing
	// permission. The err field explains why the URL cannot be used at all.
	limit, err error
}

// contact makes the first contact with a URL. Its first request carries no credentials.
func (c *Cluster) contact(ctx context.Context, at string) contactResult {
	status, err := c.etcd.Status(ctx, at)
	g := contactResult{at: at, cluster: etcd.ID(status.Header.Cluster),
		member: etcd.ID(status.Header.Member), version: status.Version}
	if err == nil {
		err = c.etcd.Login(ctx, at)
	}

	pending := errors.Is(err, etcd.ErrLoginPending)
	switch {
	case etcd.BadLogin(err),
		g.member == 0 && (probe.Unreachable(err) || probe.TLSProblem(err) != ""):
		return contactResult{err: err}
	case g.member != 0 || (etcd.Responded(err) && !pending):
		cluster, members, listErr := c.etcd.Members(ctx, at)
		g.cluster = cmp.Or(g.cluster, cluster)
		g.members = members
		g.limit = cmp.Or(err, listErr)
	default:
		g.limit = err
	}
	if g.member != 0 {
		return g
	}

	// The status call failed, but /version and /debug/vars may work, because they need no login.
	var versionErr error
	if g.version, versionErr = c.etcd.Version(ctx, at); versionErr == nil {
		r, _ := c.etcd.Raft(ctx, at) // r.ID is 0 after an error
		g.member = r.ID
	}
	if g.member == 0 && !etcd.Responded(err) && !pending {
		return contactResult{err: cmp.Or(c.etcd.WrongPort(ctx, at), err)}
	}
	return g
}

// discover contacts all URLs concurrently and returns the first member list that it receives. The
// list is nil if etcd responds but does not provide it. After the first usable response, discover
// waits only briefly for the remaining URLs.
func (c *Cluster) discover(ctx context.Context) ([]etcd.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.firstTimeout())
	defer cancel()

	results := make(chan contactResult, len(c.cfg.URLs))
	for _, at := range c.cfg.URLs {
		go func() { results <- c.contact(ctx, at) }()
	}

	var best contactResult
	var errs, conflicts []error
	idFrom := ""
	for range c.cfg.URLs {
		g := <-results
		switch {
		case g.err != nil:
			errs = append(errs, g.err)
			continue
		case c.id == 0:
			c.id, idFrom = g.cluster, g.at
		case g.cluster != 0 && g.cluster != c.id:
			conflicts = append(conflicts, fmt.Errorf("%s belongs to another cluster than %s", g.at,
				idFrom))
		}

		if best.at == "" || (best.members == nil && g.members != nil) {
			best = g
			defer time.AfterFunc(contactGrace, cancel).Stop()
		}
		if g.member != 0 {
			c.addresses.responded[g.member] = g.at
		}
	}

	if best.at == "" {
		return nil, errors.Join(errs...)
	}
	if len(conflicts) > 0 {
		return nil, errors.Join(conflicts...)
	}

	c.title = fmt.Sprintf("%s, sampled %d times a second", strings.TrimSpace("etcd "+best.version),
		time.Second/pollInterval)
	if best.limit != nil {
		c.printf("%v; continuing with less detail while that lasts", best.limit)
	}
	return best.members, nil
}

// openEtcd makes the first contact with an etcd cluster, and starts polling it.
func openEtcd(ctx context.Context, cfg Config) (*Cluster, error) {
	c := &Cluster{cfg: cfg, work: make(chan func(), 64), writes: make(chan struct{}, maxRequests),
		states: map[etcd.ID]*memberState{}, pollers: map[string]*poller{},
		model: newModel(uint32(time.Now().Unix())),
		addresses: addresses{named: slices.Clone(cfg.URLs), mapped: cfg.Members,
			responded: map[etcd.ID]string{}, allHosts: cfg.AllHosts}}
	c.etcd = etcd.New(etcd.Options{TLS: cfg.TLS, User: cfg.User, Password: cfg.Password,
		Trusted: slices.AppendSeq(slices.Clone(cfg.URLs), maps.Values(cfg.Members))})
	c.continuity = newContinuity(pollInterval, cfg.pollTimeout())
	c.model.managed = cfg.Host != nil || len(cfg.Relays) > 0

	for _, at := range cfg.MetricsURLs {
		c.metricsPorts = append(c.metricsPorts, &metricsPort{at: at})
	}

	discover := c.discover
	if len(cfg.Relays) > 0 {
		for _, r := range cfg.Relays {
			c.addresses.named = append(c.addresses.named, "http://"+r.Peer)
		}
		c.relays, discover = openRelays(&cfg), c.discoverPeers
	}

	members, err := discover(ctx)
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
		Act: c.act, Caps: c.capabilities(), Log: cfg.Log})

	c.listed = members != nil
	c.setMembers(members)
	c.wait.Go(c.loop)
	c.wait.Go(func() { c.refresh(members != nil) })
	c.wait.Go(c.scrapeMembers)
	c.wait.Go(func() { every(c.ctx, printInterval, nil, func() { c.do(c.printConditions) }) })
	return c, nil
}
