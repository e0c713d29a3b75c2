package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// etcdctl's default timeouts. One of them applies if only the other is configured.
const (
	defaultDialTimeout    = 2 * time.Second
	defaultCommandTimeout = 5 * time.Second
)

// firstTimeout returns how long the first contact with an etcd may take.
func (c *Config) firstTimeout() time.Duration {
	if c.DialTimeout == 0 && c.CommandTimeout == 0 {
		return firstTime
	}
	return cmp.Or(c.DialTimeout, defaultDialTimeout) +
		cmp.Or(c.CommandTimeout, defaultCommandTimeout)
}

// pollTimeout returns how long one later request to an etcd may take.
func (c *Config) pollTimeout() time.Duration { return cmp.Or(c.CommandTimeout, lookTime) }

// greeting is the result of the first contact with a URL. Any field may be unknown.
type greeting struct {
	at              string
	cluster, member etcd.ID
	version         string
	members         []etcd.Member
	// limit is why an etcd reports less than usual, and err why the URL cannot be used at all.
	limit, err error
}

// greet makes the first contact with a URL. Its first request carries no credentials.
func (c *Cluster) greet(ctx context.Context, at string) greeting {
	status, err := c.etcd.Status(ctx, at)
	g := greeting{at: at, cluster: etcd.ID(status.Header.Cluster),
		member: etcd.ID(status.Header.Member), version: status.Version}
	if err == nil {
		err = c.etcd.Login(ctx, at)
	}
	pending := errors.Is(err, etcd.ErrLoginPending)
	switch {
	case etcd.BadLogin(err), g.member == 0 && (probe.Away(err) || probe.Unsafe(err) != ""):
		return greeting{err: err}
	case g.member != 0 || etcd.Responded(err) && !pending:
		cluster, members, listErr := c.etcd.Members(ctx, at)
		g.cluster, g.members, g.limit = cmp.Or(g.cluster, cluster), members, cmp.Or(err, listErr)
	default:
		g.limit = err
	}
	if g.member != 0 {
		return g
	}
	// Without the status, /version and /debug/vars may still be there. They need no login.
	var versionErr error
	if g.version, versionErr = c.etcd.Version(ctx, at); versionErr == nil {
		r, _ := c.etcd.Raft(ctx, at) // the ID stays 0 after an error
		g.member = r.ID
	}
	if g.member == 0 && !etcd.Responded(err) && !pending {
		return greeting{err: cmp.Or(c.etcd.WrongPort(ctx, at), err)}
	}
	return g
}

// meet contacts all URLs at once, and returns the members from the first that lists them. They are
// nil if an etcd responds but does not list them. After the first usable response it waits briefly
// for the others.
func (c *Cluster) meet(ctx context.Context) ([]etcd.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.firstTimeout())
	defer cancel()
	results := make(chan greeting, len(c.cfg.URLs))
	for _, at := range c.cfg.URLs {
		go func() { results <- c.greet(ctx, at) }()
	}
	var best greeting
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
		if best.at == "" || best.members == nil && g.members != nil {
			best = g
			defer time.AfterFunc(othersTime, cancel).Stop()
		}
		if g.member != 0 {
			c.addresses.heard[g.member] = g.at
		}
	}
	if best.at == "" {
		return nil, errors.Join(errs...)
	}
	if len(conflicts) > 0 {
		return nil, errors.Join(conflicts...)
	}
	c.title = fmt.Sprintf("%s, sampled %d times a second", strings.TrimSpace("etcd "+best.version),
		time.Second/lookEvery)
	if best.limit != nil {
		c.say("%v; continuing with less detail while that lasts", best.limit)
	}
	return best.members, nil
}
