// Package attach shows a running etcd cluster in the page ('raftarium attach'). It looks at each
// member a few times a second, over the URLs that etcd serves to its clients, and tells a hub what
// it finds. Nothing is installed at the etcd, and nothing is written there.
package attach

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/etcd"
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

// Cluster is an etcd cluster that is looked at, from Open to Close. It serves viewers by websocket.
type Cluster struct {
	cfg   Config
	etcd  *etcd.Client
	id    etcd.ID
	title string
	hub   *hub.Hub

	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup
	work   chan func()
	relays *relays // nil for none
	writes chan struct{}

	// The rest belongs to the loop.
	picture   *picture
	addresses addresses
	members   []etcd.Member
	watches   map[etcd.ID]*watch
	told      map[etcd.ID]string // what people were told last of a member
	leader    raft.Term          // of which people were told
}

// Open asks a cluster who takes part, and looks at the members from then on. The error is one
// sentence for each URL, which names what was in the way.
func Open(ctx context.Context, cfg Config) (*Cluster, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	c := &Cluster{cfg: cfg, work: make(chan func(), 64), watches: map[etcd.ID]*watch{},
		writes: make(chan struct{}, mostWrites),
		etcd:   etcd.New(etcd.Options{TLS: cfg.TLS, User: cfg.User, Password: cfg.Password}),
		told:   map[etcd.ID]string{}, picture: newPicture(uint32(time.Now().Unix())),
		addresses: addresses{named: slices.Clone(cfg.URLs), mapped: cfg.Members,
			heard: map[etcd.ID]string{}}}
	meet := c.meet
	if len(cfg.Relays) > 0 {
		for _, r := range cfg.Relays {
			c.addresses.named = append(c.addresses.named, "http://"+r.Peer)
		}
		c.relays, meet = openRelays(&cfg), c.meetPeers
	}
	members, err := meet(ctx)
	if err != nil {
		c.relays.close()
		c.etcd.Close()
		if c.relays != nil {
			return nil, err
		}
		if other, err := openProduct(ctx, cfg); other != nil || err != nil {
			return other, err
		}
		return openPrograms(ctx, cfg, err)
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.hub = hub.New(hub.Config{Cluster: uuid.NewSHA1(uuid.NameSpaceOID,
		[]byte("etcd "+c.id.String())), Engine: "etcd", Title: c.title, Build: cfg.Build,
		Tapped: c.relays != nil, May: c.mayAct, Act: c.act, Metrics: c.metrics,
		Caps: c.powers(), Log: cfg.Log})
	c.setMembers(members)
	for _, at := range cfg.URLs {
		if !slices.Contains(slices.Collect(maps.Values(c.addresses.heard)), at) {
			c.wait.Go(func() { c.identify(at) })
		}
	}
	c.wait.Go(c.loop)
	c.wait.Go(c.refresh)
	return c, nil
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

// metrics returns the metrics of a member, from where it is looked at.
func (c *Cluster) metrics(ctx context.Context, m trace.Member) ([]byte, error) {
	at := make(chan string, 1)
	c.do(func() {
		for _, w := range c.watches {
			if w.node == m.ID && w.answers {
				at <- w.at
				return
			}
		}
		at <- ""
	})
	select {
	case url := <-at:
		if url == "" {
			return nil, fmt.Errorf("%v does not answer", m.ID)
		}
		return c.etcd.Metrics(ctx, url)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// greeting is what a URL answers first.
type greeting struct {
	at      string
	status  etcd.Status
	cluster etcd.ID
	members []etcd.Member
	err     error
}

func (c *Cluster) greet(ctx context.Context, at string) greeting {
	g := greeting{at: at}
	if g.cluster, g.members, g.err = c.etcd.Members(ctx, at); g.err == nil {
		g.status, g.err = c.etcd.Status(ctx, at)
	}
	return g
}

// meet asks all URLs at once, and returns the members as the first that answers knows them. It
// waits a little for the others, which may be other members.
func (c *Cluster) meet(ctx context.Context) (members []etcd.Member, err error) {
	ctx, cancel := context.WithTimeout(ctx, firstTime)
	defer cancel()
	answers := make(chan greeting, len(c.cfg.URLs))
	for _, at := range c.cfg.URLs {
		go func() { answers <- c.greet(ctx, at) }()
	}
	var errs []error
	for range c.cfg.URLs {
		g := <-answers
		switch {
		case g.err != nil:
			errs = append(errs, g.err)
			continue
		case members == nil:
			members, c.id = g.members, g.cluster
			c.title = fmt.Sprintf("etcd %s, sampled %d times a second", g.status.Version,
				time.Second/lookEvery)
			defer time.AfterFunc(othersTime, cancel).Stop()
		case g.cluster != c.id:
			return nil, fmt.Errorf("%s belongs to another cluster than %s", g.at, c.cfg.URLs[0])
		}
		c.addresses.heard[etcd.ID(g.status.Header.Member)] = g.at
	}
	if members == nil {
		return nil, errors.Join(errs...)
	}
	return members, nil
}

// identify finds out which member answers at a URL that has not answered yet.
func (c *Cluster) identify(at string) {
	for {
		ctx, cancel := context.WithTimeout(c.ctx, lookTime)
		g := c.greet(ctx, at)
		cancel()
		if g.err == nil && g.cluster == c.id {
			c.do(func() {
				c.addresses.heard[etcd.ID(g.status.Header.Member)] = at
				c.setMembers(c.members)
			})
			return
		}
		select {
		case <-time.After(listEvery):
		case <-c.ctx.Done():
			return
		}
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
			for _, w := range c.watches {
				w.stop()
			}
			return
		}
	}
}

// setMembers takes who takes part: new members are looked at, and removed ones no longer.
func (c *Cluster) setMembers(members []etcd.Member) {
	slices.SortFunc(members, func(x, y etcd.Member) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.ID, y.ID))
	})
	c.members = members
	c.picture.setMembers(members)
	for _, m := range members {
		c.attend(&m)
	}
	for id, w := range c.watches {
		if !slices.ContainsFunc(members, func(m etcd.Member) bool { return m.ID == id }) {
			w.stop()
			delete(c.watches, id)
			node := c.picture.node(id)
			c.hub.Found(c.picture.lose(node)...)
			c.hub.Leave(node)
			c.say("%s is no member any more", c.name(&w.member))
		}
	}
}

// attend looks at a member from now on, where it may be asked.
func (c *Cluster) attend(m *etcd.Member) {
	node := c.picture.node(m.ID)
	c.hub.Join(trace.Member{ID: node, EngineID: cmp.Or(m.Name, m.ID.String())})
	at, others := c.addresses.of(m)
	w := c.watches[m.ID]
	switch {
	case at == "" && len(others) > 0:
		c.hub.Found(c.picture.excuse(node, "it is on a host that the command does not name")...)
		c.tell(m.ID, "%s announces %s. That is another host, which is only asked if you name it: "+
			"add it to the command", c.name(m), others[0])
	case at == "" && m.Name == "":
		c.tell(m.ID, "%s was added and has not started yet", c.name(m))
	case at != "" && (w == nil || w.at != at):
		if w != nil {
			w.stop()
		}
		c.watches[m.ID] = c.watch(*m, node, at)
	}
}

// name names a member for people.
func (c *Cluster) name(m *etcd.Member) string {
	node := c.picture.node(m.ID).String()
	if m.Name == node {
		return node
	}
	return fmt.Sprintf("%s (%s)", node, cmp.Or(m.Name, m.ID.String()))
}

// tell gives people a line about a member, unless it is the last that they were told of it.
func (c *Cluster) tell(id etcd.ID, format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if c.told[id] == line {
		return
	}
	c.told[id] = line
	c.say("%s", line)
}

// say gives people a line.
func (c *Cluster) say(format string, args ...any) {
	if c.cfg.Tell != nil {
		c.cfg.Tell(time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...))
	}
}

// refresh asks again and again who takes part.
func (c *Cluster) refresh() {
	pause := listEvery
	if c.relays != nil {
		pause = listPeersEvery
	}
	t := time.NewTicker(pause)
	defer t.Stop()
	for {
		select {
		case <-t.C:
		case <-c.ctx.Done():
			return
		}
		if c.relays != nil {
			c.listPeers()
			continue
		}
		urls := make(chan []string, 1)
		c.do(func() { urls <- c.answering() })
		select {
		case all := <-urls:
			c.list(all)
		case <-c.ctx.Done():
			return
		}
	}
}

// answering returns the URLs of the members that answer, and those that the operator has named.
func (c *Cluster) answering() (urls []string) {
	for _, m := range c.members {
		if w := c.watches[m.ID]; w != nil && w.answers && !m.Learner { // learners do not tell
			urls = append(urls, w.at)
		}
	}
	return append(urls, c.cfg.URLs...)
}

// list takes the members from the first URL that tells them.
func (c *Cluster) list(urls []string) {
	for _, at := range urls {
		ctx, cancel := context.WithTimeout(c.ctx, lookTime)
		cluster, members, err := c.etcd.Members(ctx, at)
		cancel()
		if err == nil && cluster == c.id {
			c.do(func() { c.setMembers(members) })
			return
		}
		c.cfg.Log.Debug("a member does not tell who takes part", "url", at, "err", err)
	}
}
