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

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/foreign/consul"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
	"github.com/raftarium/raftarium/server/internal/foreign/rqlite"
	"github.com/raftarium/raftarium/server/internal/foreign/vault"
)

// productEvery is how often each server of another program is asked, and one of them for the
// cluster. These programs judge their members only every two seconds.
const productEvery = time.Second

const whyNotProduct = "this cluster is only watched"

// product is a cluster of Consul or another program that tells of its Raft cluster by HTTP.
type product struct {
	*Cluster
	name    string
	program probe.Program

	// The rest belongs to the loop.
	numbers map[string]raft.NodeID    // by the ID of a member
	all     []probe.Member            // as they were last reported
	servers map[string]*productServer // by URL
	shared  map[string]bool           // the URLs that several members announce
	voted   raft.Packed               // the configuration; empty if some suffrage is unknown
	seen    map[string]*productMember // by the ID of a member
	term    raft.Term                 // the highest term whose leader was drawn
	termOf  raft.NodeID               // and that leader
}

// productMember is what is remembered about a member between reports.
type productMember struct {
	leads uint64 // the term in which some server last named it as the leader
	// glimpse is its last status that came through a load balancer, at the time glimpsed.
	glimpse  probe.Server
	glimpsed time.Time
	// sight and contact are the last lines for the terminal about whether we see it, and whether
	// the other members reach it.
	sight, contact string
}

// recognise finds out which program answers at the URLs; empty for none that is known. It asks all
// at once, because one may hang.
func recognise(ctx context.Context, cfg *Config) string {
	ctx, cancel := context.WithTimeout(ctx, standTime)
	defer cancel()
	names := make(chan string, len(cfg.URLs))
	for _, at := range cfg.URLs {
		go func() {
			name := consul.Recognise(ctx, at, cfg.TLS)
			switch {
			case name != "":
			case vault.Recognise(ctx, at, cfg.TLS):
				name = vault.Name
			case rqlite.Recognise(ctx, at, cfg.TLS):
				name = rqlite.Name
			}
			names <- name
		}()
	}
	for range cfg.URLs {
		if name := <-names; name != "" {
			return name
		}
	}
	return ""
}

// programOf returns a client of a program, with the login for it.
func programOf(name string, cfg *Config) probe.Program {
	if name == rqlite.Name {
		return rqlite.New(cfg.TLS, cfg.User, cfg.Password)
	}
	token := ""
	if cfg.Token != nil {
		token = cfg.Token(name)
	}
	if name == vault.Name {
		return vault.New(cfg.TLS, token)
	}
	return consul.New(name, cfg.TLS, token)
}

// openProduct shows what stands at the URLs if it is known here. Otherwise both results are nil.
func openProduct(ctx context.Context, cfg Config) (*Cluster, error) {
	p := &product{numbers: map[string]raft.NodeID{}, servers: map[string]*productServer{},
		seen: map[string]*productMember{}}
	p.Cluster = &Cluster{cfg: cfg, work: make(chan func(), 64),
		picture:   newPicture(uint32(time.Now().Unix())),
		addresses: addresses{named: cfg.URLs}}
	if p.name = recognise(ctx, &cfg); p.name == "" {
		return nil, nil
	}
	p.program = programOf(p.name, &cfg)
	all, version, err := p.first(ctx)
	var names, ids []string
	for _, m := range all {
		names, ids = append(names, cmp.Or(m.Name, m.ID)), append(ids, m.ID)
	}
	if err == nil {
		err = checkMembers(cfg.Members, names, ids)
	}
	if err != nil {
		p.program.Close()
		return nil, err
	}
	p.title = strings.TrimSpace(p.name+" "+version) + ", sampled once a second"
	p.ctx, p.cancel = context.WithCancel(context.Background())
	slices.Sort(ids)
	p.hub = hub.New(hub.Config{Cluster: uuid.NewSHA1(uuid.NameSpaceOID,
		[]byte(p.name+" "+strings.Join(ids, " "))), Engine: "github.com/hashicorp/raft",
		Title: p.title, Build: cfg.Build, Log: cfg.Log,
		Metrics: func(context.Context, trace.Member) ([]byte, error) {
			return nil, errors.New("only the state of its Raft cluster is asked for")
		},
		May: func(hub.Visitor) string { return whyNotProduct }})
	for _, at := range cfg.URLs {
		p.attend(at)
	}
	for _, at := range cfg.Members {
		p.attend(at)
	}
	p.join(all)
	p.wait.Go(p.loop)
	p.wait.Go(p.listen)
	return p.Cluster, nil
}

// first asks for the cluster at all URLs, one after the other, until one tells it.
func (p *product) first(ctx context.Context) (all []probe.Member, version string, err error) {
	ctx, cancel := context.WithTimeout(ctx, firstTime)
	defer cancel()
	var errs []error
	for _, at := range p.cfg.URLs {
		one, cancel := context.WithTimeout(ctx, lookTime)
		all, err := p.program.Cluster(one, at)
		if err == nil && len(all) > 0 {
			if version = all[0].Version; version == "" {
				s, _ := p.program.Server(one, at)
				version = s.Version
			}
			cancel()
			return all, version, nil
		}
		cancel()
		if err == nil {
			err = fmt.Errorf("%s knows no members: its cluster has not begun yet", at)
		}
		errs = append(errs, err)
	}
	return nil, "", errors.Join(errs...)
}

// loop owns what is known of the members.
func (p *product) loop() {
	defer p.program.Close()
	for {
		select {
		case f := <-p.work:
			f()
		case <-p.ctx.Done():
			return
		}
	}
}

// every calls f at once, and then at each interval.
func (p *product) every(f func()) {
	t := time.NewTicker(productEvery)
	defer t.Stop()
	for {
		f()
		select {
		case <-t.C:
		case <-p.ctx.Done():
			return
		}
	}
}

// listen polls for the report on all members.
func (p *product) listen() {
	last := ""
	p.every(func() {
		urls := make(chan []string, 1)
		p.do(func() { urls <- p.urls(last) })
		select {
		case all := <-urls:
			var found []probe.Member
			if found, last = p.report(all); p.ctx.Err() == nil {
				p.do(func() { p.join(found) })
			}
		case <-p.ctx.Done():
		}
	})
}

// report asks two of the URLs at most, and returns the first report that names a leader, or else
// any report. failed is the last URL that gave none with a leader. A single URL is asked twice,
// because a load balancer may have chosen a server that is down or cut off.
func (p *product) report(urls []string) (all []probe.Member, failed string) {
	for try := range 2 {
		at := urls[try%len(urls)]
		ctx, cancel := context.WithTimeout(p.ctx, lookTime)
		found, err := p.program.Cluster(ctx, at)
		cancel()
		if err == nil && len(found) > 0 {
			all = found
		}
		if slices.ContainsFunc(all, func(m probe.Member) bool { return m.Leader }) {
			break
		}
		failed = at
	}
	return all, failed
}

// urls returns where to ask for the report: first at a leader, then at the URLs that follow the one
// that failed last, so that all get their turn.
func (p *product) urls(failed string) []string {
	var leaders, after, before []string
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		switch s := p.servers[at]; {
		case !s.running() && !probe.Refused(s.err), p.foreign(s):
		case s.found.State == probe.Leader:
			leaders = append(leaders, at)
		case at > failed:
			after = append(after, at)
		default:
			before = append(before, at)
		}
	}
	if all := slices.Concat(leaders, after, before); len(all) > 0 {
		return all
	}
	k := slices.Index(p.cfg.URLs, failed) + 1
	return slices.Concat(p.cfg.URLs[k:], p.cfg.URLs[:k])
}

// foreign reports whether the server at a URL says that it is none of the members. It was removed
// or belongs to another cluster, so its report is of no use.
func (p *product) foreign(s *productServer) bool {
	return s.found.ID != "" &&
		!slices.ContainsFunc(p.all, func(m probe.Member) bool { return is(&s.found, &m) })
}

// take records what was found at a URL, and updates the picture.
func (p *product) take(s *productServer, samples []productSample) {
	for i := range samples {
		s.record(&samples[i])
		if samples[i].err == nil && !p.foreign(s) {
			p.learn(s)
		}
	}
	p.attendMembers()
	p.draw()
}

// learn keeps what the last response at a URL says, whichever server it came from. The term of the
// last entry confirms that the server has heard from the leader that it names in this very term.
func (p *product) learn(s *productServer) {
	found := &s.found
	for i := range p.all {
		m := &p.all[i]
		seen := p.seen[m.ID]
		leads := found.State == probe.Leader && is(found, m) ||
			found.State == probe.Follower && found.Leader != "" && found.Leader == m.Address
		if leads && found.Term == found.LastTerm {
			seen.leads = max(seen.leads, found.Term)
		}
		if is(found, m) && p.balanced(s) {
			seen.glimpse, seen.glimpsed = *found, time.Now()
		}
	}
}

// join takes a report on all members, and updates the picture. It is empty if no server gave one.
func (p *product) join(all []probe.Member) {
	if len(all) == 0 {
		for i := range p.all {
			p.all[i].Reached, p.all[i].Leader = probe.Unknown, false
		}
	} else {
		slices.SortFunc(all, func(a, b probe.Member) int {
			return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
		})
		p.remember(all)
		p.enter(all)
		p.all, p.voted = all, p.configuration(all)
	}
	p.attendMembers()
	p.draw()
}

// remember normalizes the URLs in a report, and fills in what only earlier reports had.
func (p *product) remember(all []probe.Member) {
	var announced [][]string
	for i := range all {
		m := &all[i]
		m.URL, _ = announcedURL(m.URL) // empty if there is none, or it is invalid
		for _, old := range p.all {
			if old.ID != m.ID {
				continue
			}
			m.URL, m.Name = cmp.Or(m.URL, old.URL), cmp.Or(m.Name, old.Name)
			if m.LastTerm == 0 && !m.Leader {
				m.LastIndex, m.LastTerm = old.LastIndex, old.LastTerm
			}
		}
		if m.URL != "" {
			announced = append(announced, []string{m.URL})
		}
	}
	p.shared = sharedURLs(announced)
}

// enter assigns a NodeID to each new member, and forgets the members that were removed.
func (p *product) enter(all []probe.Member) {
	for i := range all {
		m := &all[i]
		if p.numbers[m.ID] == 0 {
			p.numbers[m.ID] = raft.NodeID(len(p.numbers) + 1)
			p.seen[m.ID] = &productMember{}
		}
		p.hub.Join(trace.Member{ID: p.numbers[m.ID], EngineID: cmp.Or(m.Name, m.ID)})
	}
	for _, m := range p.all {
		if !slices.ContainsFunc(all, func(o probe.Member) bool { return o.ID == m.ID }) {
			id := p.numbers[m.ID]
			p.hub.Found(slices.Concat(p.picture.lose(id), p.picture.visible(id))...)
			p.hub.Leave(id)
			p.say("%s is no member any more", p.call(&m))
		}
	}
}

// configuration returns the voters and learners of a report. It is empty if the suffrage of some
// member is unknown, or if none has a vote, which no cluster can mean.
func (p *product) configuration(all []probe.Member) raft.Packed {
	var conf raft.Configuration
	for _, m := range all {
		switch m.Voter {
		case probe.Yes:
			conf.Voters = append(conf.Voters, p.numbers[m.ID])
		case probe.No:
			conf.Learners = append(conf.Learners, p.numbers[m.ID])
		default:
			return ""
		}
	}
	if len(conf.Voters) == 0 {
		return ""
	}
	slices.Sort(conf.Voters)
	slices.Sort(conf.Learners)
	return conf.Pack()
}

// call names a member for people.
func (p *product) call(m *probe.Member) string {
	return fmt.Sprintf("%v (%s)", p.numbers[m.ID], cmp.Or(m.Name, m.ID))
}
