package attach

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
	"github.com/raftarium/raftarium/server/hub"
)

// programs is a cluster of programs that tell their events themselves (server/adapter).
type programs struct {
	*Cluster
	http    *http.Client
	numbers renumber
	engine  string
	// These belong to the goroutine that asks.
	asked  addresses
	urls   []string            // of the programs, those first that the operator has named
	joined map[string]string   // the URL of its program by the name of a node; empty for none yet
	told   map[raft.NodeID]int // what people were told last of a node
	leader raft.Term           // of which people were told
}

// mostPrograms bounds how many are asked.
const mostPrograms = 64

const whyNotPrograms = "the cluster of your own program is only watched"

// openPrograms shows what stands at the URLs if these are programs with an adapter. If none is, the
// error is the one that was found before.
func openPrograms(ctx context.Context, cfg Config, before error) (*Cluster, error) {
	p := &programs{Cluster: &Cluster{cfg: cfg}, joined: map[string]string{},
		told: map[raft.NodeID]int{}, asked: addresses{named: cfg.URLs},
		urls: slices.Clone(cfg.URLs)}
	p.http = &http.Client{Timeout: lookTime, Transport: &http.Transport{TLSClientConfig: cfg.TLS},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}
	p.numbers.to = map[raft.NodeID]raft.NodeID{}
	for _, at := range slices.Sorted(maps.Values(cfg.Members)) {
		if !slices.Contains(p.urls, at) {
			p.urls = append(p.urls, at)
		}
	}
	found := p.ask(ctx)
	switch {
	case len(found) == 0 && strings.HasSuffix(before.Error(), "as an etcd does"):
		return nil, fmt.Errorf("%w, nor as Consul, Nomad, Vault or rqlite. If it is your own "+
			"program, it serves nothing at %s", before, adapter.Path)
	case len(found) == 0:
		return nil, before
	}
	var names []string
	for _, s := range found {
		for _, m := range slices.Concat(s.Members, s.Nodes) {
			names = append(names, m.Name)
		}
		if s.Why != "" {
			return nil, fmt.Errorf("%s: %s", s.at, s.Why)
		}
		if s.Raftarium != trace.Major {
			return nil, fmt.Errorf("%s uses version %d of the events, and this program "+
				"version %d: update the older one", s.at, s.Raftarium, trace.Major)
		}
		p.engine = cmp.Or(p.engine, s.Engine)
	}
	slices.Sort(names)
	if err := checkMembers(cfg.Members, slices.Compact(names), nil); err != nil {
		p.http.CloseIdleConnections()
		return nil, err
	}
	p.title = "your program, with " + p.engine
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.hub = hub.New(hub.Config{Cluster: uuid.NewSHA1(uuid.NameSpaceOID,
		[]byte("program "+strings.Join(cfg.URLs, " "))), Engine: engineOf(p.engine), Streams: true,
		Translate: p.numbers.item, TranslateText: p.numbers.text, TLS: p.tls(), Title: p.title,
		Build: cfg.Build, Log: cfg.Log, May: func(hub.Visitor) string { return whyNotPrograms }})
	p.join(found)
	p.wait.Go(p.refresh)
	return p.Cluster, nil
}

// engineOf returns what the page calls a library.
func engineOf(library string) string {
	if library == "go.etcd.io/raft" {
		return "etcd"
	}
	return library
}

func (p *programs) tls() func() *tls.Config {
	if !strings.HasPrefix(p.urls[0], "https://") {
		return nil
	}
	return func() *tls.Config {
		if p.cfg.TLS == nil {
			return &tls.Config{MinVersion: tls.VersionTLS12}
		}
		return p.cfg.TLS.Clone()
	}
}

// answered is what a program answers, and where.
type answered struct {
	adapter.Status
	at string
}

// ask asks all programs, and those that they name on hosts which the operator has named.
func (p *programs) ask(ctx context.Context) (found []answered) {
	for k := 0; k < len(p.urls); k++ {
		s, err := p.status(ctx, p.urls[k])
		if err != nil {
			continue
		}
		found = append(found, answered{s, p.urls[k]})
		for _, written := range s.Peers {
			at, err := announcedURL(written)
			if err == nil && len(p.urls) < mostPrograms && !slices.Contains(p.urls, at) &&
				p.asked.allows(at) {
				p.urls = append(p.urls, at)
			}
		}
	}
	return found
}

func (p *programs) status(ctx context.Context, at string) (s adapter.Status, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, at+adapter.Path, nil)
	if err != nil {
		return s, err
	}
	res, err := p.http.Do(r)
	if err != nil {
		return s, err
	}
	defer res.Body.Close()
	if err := json.NewDecoder(io.LimitReader(res.Body, standRead)).Decode(&s); err != nil {
		return s, err
	}
	if s.Raftarium == 0 {
		return s, fmt.Errorf("%s is no program with an adapter", at)
	}
	return s, nil
}

// join listens to the nodes of programs. Members of which nobody tells are there too, unknown.
func (p *programs) join(found []answered) {
	var members []adapter.Member
	for _, s := range found {
		members = append(members, s.Members...)
	}
	slices.SortFunc(members, func(a, b adapter.Member) int {
		return cmp.Or(cmp.Compare(shortOf(a.Number), shortOf(b.Number)),
			cmp.Compare(a.Name, b.Name))
	})
	for _, m := range slices.Compact(members) {
		if _, known := p.joined[m.Name]; !known {
			p.joined[m.Name] = ""
			p.hub.Join(trace.Member{ID: p.numbers.of(m.Number), EngineID: m.Name})
		}
	}
	for _, s := range found {
		_, host, _ := strings.Cut(s.at, "://")
		for _, n := range s.Nodes {
			if !p.moves(n, s.at, found) {
				continue
			}
			p.joined[n.Name] = s.at
			at := fmt.Sprintf("%s%s%d", host, adapter.Path, n.Number)
			id := p.numbers.of(n.Number)
			p.hub.Join(trace.Member{ID: id, EngineID: n.Name, Address: at})
			facts := []trace.Fact{{Name: "Address", Value: host}}
			if id != n.Number { // else its name is its number
				facts = append(facts, trace.Fact{Name: trace.FactName, Value: n.Name})
			}
			p.hub.Found(trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Body: trace.Measured{Node: id, Facts: facts}})
		}
	}
}

// moves reports whether the stream of a node is to be read from a URL at which it was just found,
// instead of where it is read now. A stream that works is left alone, because the URL may be a load
// balancer's, at which each node is found now and then. Otherwise the last of the node's URLs is
// taken: the URLs that programs announce come after those that the operator has named.
func (p *programs) moves(n adapter.Member, at string, found []answered) bool {
	now := p.joined[n.Name]
	if now == at {
		return false
	}
	if now != "" {
		if s := p.hub.State().Node(p.numbers.of(n.Number)); s != nil && s.Known && !s.Silent {
			return false
		}
	}
	for _, s := range slices.Backward(found) {
		if slices.Contains(s.Nodes, n) {
			return s.at == at
		}
	}
	return false
}

// shortOf returns a number that its node keeps, and 0 for one that is made from a name.
func shortOf(id raft.NodeID) raft.NodeID {
	if id >= adapter.FirstHashed {
		return 0
	}
	return id
}

// refresh asks again and again who takes part, and tells people what has changed.
func (p *programs) refresh() {
	look, list := time.NewTicker(lookEvery), time.NewTicker(listEvery)
	defer look.Stop()
	defer list.Stop()
	for {
		select {
		case <-look.C:
			p.report(p.hub.State())
		case <-list.C:
			p.join(p.ask(p.ctx))
		case <-p.ctx.Done():
			p.http.CloseIdleConnections()
			return
		}
	}
}

// The states of a node of which people are told.
const (
	answers = iota + 1
	isSilent
)

// report prints a line when the leader or the visibility of a node changes.
func (p *programs) report(s *trace.State) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		now := p.told[n.ID]
		switch {
		case n.Silent || !n.Alive && n.Boot > 0:
			now = isSilent
		case n.Known:
			now = answers
		}
		if was := p.told[n.ID]; now != was {
			p.told[n.ID] = now
			if now == isSilent {
				p.say("%v %s", n.ID, notVisibleLine("the connection fails", ""))
			} else if was != 0 {
				p.say("%v answers", n.ID)
			}
		}
		if n.Role == raft.Leader && n.Alive && !n.Silent && n.Term > p.leader {
			p.leader = n.Term
			p.say("%v leads term %d", n.ID, n.Term)
		}
	}
}
