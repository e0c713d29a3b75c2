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
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach/consul"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/rqlite"
	"github.com/raftarium/raftarium/server/internal/tools/attach/vault"
)

// productInterval is the polling interval for Consul, Nomad, Vault and rqlite. Polling faster would
// gain little, because these products update their members' health only every two seconds.
const productInterval = time.Second

const whyProductReadOnly = "this cluster is only watched"

// product is an attached Consul, Nomad, Vault or rqlite cluster, polled through its HTTP API.
type product struct {
	*Cluster
	name    string
	program probe.Program

	// The fields below are only accessed by the loop goroutine.
	servers map[string]*productServer // by URL
	productHistory
}

// productHistory is the state that is discarded when the cluster is restored or replaced.
type productHistory struct {
	nodeIDs    map[string]raft.NodeID    // by member ID
	reported   []probe.Member            // the members in the latest report
	shared     map[string]bool           // URLs that several members advertise
	config     raft.Packed               // the Raft configuration; empty if the voters are unknown
	history    map[string]*productMember // by member ID
	term       raft.Term                 // the highest term for which a leader was published
	termLeader raft.NodeID               // the leader of that term

	clusterID      string         // empty if the product reports none
	otherList      []probe.Member // the latest member list, if it has none of the known members
	removalPending bool           // the latest member list lacks a member, and was not applied yet
}

func newProductHistory() productHistory {
	return productHistory{nodeIDs: map[string]raft.NodeID{}, history: map[string]*productMember{}}
}

// productMember holds the information about a member that is retained across reports.
type productMember struct {
	leaderTerm uint64 // the latest term in which a server named this member as the leader
	// balancedStatus is the member's latest status received through a load balancer, and balancedAt
	// is when it was received.
	balancedStatus probe.Server
	balancedAt     time.Time
	// visibilityLine and contactLine are the last terminal lines about whether we can reach the
	// member and whether its peers can. They are stored to avoid printing duplicates.
	visibilityLine, contactLine string
}

// recognise returns the name of the product that responds at the URLs, or "" if none is recognised.
// It probes all URLs concurrently, because a server may hang.
func recognise(ctx context.Context, cfg *Config) string {
	ctx, cancel := context.WithTimeout(ctx, detectTimeout)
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

// newProductClient returns a client for the named product, with the credentials from cfg.
func newProductClient(name string, cfg *Config) probe.Program {
	if name == rqlite.Name {
		return rqlite.New(cfg.TLS, cfg.User, cfg.Password)
	}
	var c tokenClient
	if name == vault.Name {
		c = vault.New(cfg.TLS, "")
	} else {
		c = consul.New(name, cfg.TLS, "")
	}
	if cfg.Token != nil {
		if token := probe.NewToken(func() string { return cfg.Token(name) }); token != nil {
			c.UseToken(token)
		}
	}
	return c
}

// openProduct attaches to a Consul, Nomad, Vault or rqlite cluster. It returns nil, nil if none of
// these products responds at the URLs.
func openProduct(ctx context.Context, cfg Config) (*Cluster, error) {
	p := &product{servers: map[string]*productServer{}, productHistory: newProductHistory()}
	p.Cluster = &Cluster{cfg: cfg, work: make(chan func(), 64),
		model:      newModel(uint32(time.Now().Unix())),
		continuity: newContinuity(productInterval, requestTimeout),
		addresses:  addresses{named: cfg.URLs}}

	p.name = recognise(ctx, &cfg)
	if p.name == "" {
		return nil, nil
	}
	p.program = newProductClient(p.name, &cfg)
	p.hasToken = p.name != rqlite.Name && cfg.Token != nil && cfg.Token(p.name) != ""

	all, version, err := p.firstReport(ctx)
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
		May: func(hub.Visitor) string { return whyProductReadOnly }})

	for _, at := range cfg.URLs {
		p.startPolling(at)
	}
	for _, at := range cfg.Members {
		p.startPolling(at)
	}
	p.offerReport("", all)

	p.wait.Go(func() {
		p.loop()
		p.program.Close()
	})
	p.wait.Go(p.pollReports)
	return p.Cluster, nil
}

// firstReport tries each URL in turn until one returns the member list. It also returns the
// product's version.
func (p *product) firstReport(ctx context.Context) (all []probe.Member, version string, err error) {
	ctx, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	var errs []error
	for _, at := range p.cfg.URLs {
		attemptCtx, cancel := context.WithTimeout(ctx, requestTimeout)
		all, err := p.program.Cluster(attemptCtx, at)
		if err == nil && len(all) > 0 {
			version = all[0].Version
			if version == "" {
				s, _ := p.program.Server(attemptCtx, at)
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

// pollReports polls the member list and passes each result to the loop goroutine.
func (p *product) pollReports() {
	last := ""
	every(p.ctx, productInterval, nil, func() {
		urls := make(chan []string, 1)
		var known []probe.Member
		p.do(func() {
			known = slices.Clone(p.reported)
			urls <- p.urls(last)
		})
		select {
		case all := <-urls:
			found, from, failed := p.report(all, known)
			last = failed
			if p.ctx.Err() == nil {
				p.do(func() { p.offerReport(from, found) })
			}
		case <-p.ctx.Done():
		}
	})
}

// report requests the member list, with at most two attempts. It returns the first list that has a
// leader, or else any list. failed is the last URL that did not report a leader. If there is only
// one URL it is tried twice, because a load balancer may have chosen a server that is down or
// partitioned. A list with some of the known members is preferred. from is the list's URL.
func (p *product) report(urls []string, known []probe.Member) (all []probe.Member,
	from, failed string) {
	for try := range 2 {
		at := urls[try%len(urls)]
		ctx, cancel := context.WithTimeout(p.ctx, requestTimeout)
		found, err := p.program.Cluster(ctx, at)
		cancel()
		if err == nil && len(found) > 0 && (all == nil || !disjoint(known, found)) {
			all, from = found, at
		}
		if hasLeader(all) && !disjoint(known, all) {
			break
		}
		failed = at
	}
	return all, from, failed
}

// urls returns the URLs from which to request the member list, in order of preference: leaders
// first, then the other servers round-robin, starting after the URL that failed last.
func (p *product) urls(failed string) []string {
	var leaders, after, before []string
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		switch s := p.servers[at]; {
		case !s.running() && !probe.Unauthorized(s.err), p.foreign(s), p.otherClusterID(s):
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

// foreign reports whether the server at a URL has an ID that is not in the member list. Such a
// server was removed or belongs to another cluster, so its reports are ignored.
func (p *product) foreign(s *productServer) bool {
	return s.found.ID != "" &&
		!slices.ContainsFunc(p.reported, func(m probe.Member) bool { return isFrom(&s.found, &m) })
}

// handleSamples records the results of polling one URL and publishes the changes to the UI.
func (p *product) handleSamples(s *productServer, samples []productSample) {
	for i := range samples {
		s.record(&samples[i])
		if samples[i].err != nil {
			continue
		}
		p.trackStatus(s)
		if !p.foreign(s) {
			p.learn(s)
		}
	}
	p.pollNewMembers()
	p.publish()
}

// learn updates p.history from the latest response at a URL. The response names a leader, but that
// may still be the leader of an earlier term. learn attributes the server's current term to that
// leader only if the server's last log entry has the current term, because the server must then
// have received the entry from the leader of that term.
func (p *product) learn(s *productServer) {
	found := &s.found
	for i := range p.reported {
		m := &p.reported[i]
		seen := p.history[m.ID]
		claimsToLead := found.State == probe.Leader && isFrom(found, m)
		isNamedAsLeader := found.State == probe.Follower && found.Leader != "" &&
			found.Leader == m.Address
		if (claimsToLead || isNamedAsLeader) && found.Term == found.LastTerm {
			seen.leaderTerm = max(seen.leaderTerm, found.Term)
		}
		if isFrom(found, m) && p.balanced(s) {
			seen.balancedStatus, seen.balancedAt = *found, time.Now()
		}
	}
}

// handleReport applies a new member list and publishes the changes to the UI. The list is empty if
// no server provided one.
func (p *product) handleReport(all []probe.Member) {
	if len(all) == 0 {
		for i := range p.reported {
			p.reported[i].Reachable, p.reported[i].Leader = probe.Unknown, false
		}
	} else {
		slices.SortFunc(all, func(a, b probe.Member) int {
			return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
		})
		p.mergePrevious(all)
		p.syncMembers(all)
		p.reported, p.config = all, p.configuration(all)
	}
	p.pollNewMembers()
	p.publish()
}

// mergePrevious normalizes the URLs in a new member list, and fills its missing fields from the
// previous list.
func (p *product) mergePrevious(all []probe.Member) {
	var announced [][]string
	for i := range all {
		m := &all[i]
		m.URL, _ = announcedURL(m.URL) // empty if the URL is missing or invalid
		for _, old := range p.reported {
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

// syncMembers assigns a NodeID to each new member, and removes from the UI the members that left
// the cluster.
func (p *product) syncMembers(all []probe.Member) {
	for i := range all {
		m := &all[i]
		if p.nodeIDs[m.ID] == 0 {
			p.nodeIDs[m.ID] = raft.NodeID(len(p.nodeIDs) + 1)
			p.history[m.ID] = &productMember{}
		}
		p.hub.Join(trace.Member{ID: p.nodeIDs[m.ID], EngineID: cmp.Or(m.Name, m.ID)})
	}
	for _, m := range p.reported {
		if !hasMember(all, m.ID) {
			id := p.nodeIDs[m.ID]
			p.hub.Found(p.model.remove(id)...)
			p.hub.Leave(id)
			p.printf("%s is no member any more", p.label(&m))
		}
	}
}

// configuration returns the voters and learners in a member list. It returns "" (unknown) if some
// member's voting status is missing, or if the list has no voters, which cannot be true of a real
// cluster.
func (p *product) configuration(all []probe.Member) raft.Packed {
	var conf raft.Configuration
	for _, m := range all {
		switch m.Voter {
		case probe.Yes:
			conf.Voters = append(conf.Voters, p.nodeIDs[m.ID])
		case probe.No:
			conf.Learners = append(conf.Learners, p.nodeIDs[m.ID])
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

// label returns a member's name for the terminal, such as "S1 (node-a)".
func (p *product) label(m *probe.Member) string {
	return fmt.Sprintf("%v (%s)", p.nodeIDs[m.ID], cmp.Or(m.Name, m.ID))
}
