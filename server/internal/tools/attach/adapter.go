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
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// programs is an attached cluster of user programs that embed package adapter. They stream their
// own events, so only their member list is polled.
type programs struct {
	*Cluster
	http    *http.Client
	numbers renumber
	engine  string
	// The fields below are only accessed by the refresh goroutine.
	allowed    addresses
	urls       []string            // the programs' URLs; those from the command line come first
	joined     map[string]string   // program URL by node name; "" if not yet found
	printed    map[raft.NodeID]int // each node's last printed state: responding or silent
	leaderTerm raft.Term           // the last term whose leader was printed
}

// maxPrograms limits the number of program URLs that are polled.
const maxPrograms = 64

const whyProgramReadOnly = "the cluster of your own program is only watched"

// openPrograms attaches to programs that embed package adapter. The parameter named before is the
// error from the earlier attempt to attach to etcd. openPrograms returns that error if no program
// responds.
func openPrograms(ctx context.Context, cfg Config, before error) (*Cluster, error) {
	p := &programs{Cluster: &Cluster{cfg: cfg}, joined: map[string]string{},
		printed: map[raft.NodeID]int{}, allowed: addresses{named: cfg.URLs},
		urls: slices.Clone(cfg.URLs)}
	p.http = &http.Client{Timeout: requestTimeout, CheckRedirect: probe.NoRedirect,
		Transport: probe.NewTransport(cfg.TLS)}
	p.numbers.to = map[raft.NodeID]raft.NodeID{}
	for _, at := range slices.Sorted(maps.Values(cfg.Members)) {
		if !slices.Contains(p.urls, at) {
			p.urls = append(p.urls, at)
		}
	}

	found := p.pollAll(ctx)
	switch {
	case len(found) == 0 && etcd.OtherProgram(before):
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
		Build: cfg.Build, Log: cfg.Log,
		May: func(hub.Visitor) string { return whyProgramReadOnly }})

	p.join(found)
	p.wait.Go(p.refresh)
	return p.Cluster, nil
}

// engineOf returns the name under which the UI refers to a Raft library.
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

// programStatus is a program's status response and the URL that returned it.
type programStatus struct {
	adapter.Status
	at string
}

// pollAll requests the status of every known program. It also adds and polls the peer URLs that the
// programs advertise, if their hosts appear on the command line.
func (p *programs) pollAll(ctx context.Context) (found []programStatus) {
	for k := 0; k < len(p.urls); k++ {
		s, err := p.status(ctx, p.urls[k])
		if err != nil {
			continue
		}
		found = append(found, programStatus{s, p.urls[k]})
		for _, written := range s.Peers {
			at, err := announcedURL(written)
			if err == nil && len(p.urls) < maxPrograms && !slices.Contains(p.urls, at) &&
				p.allowed.allows(at) {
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
	if err := json.NewDecoder(io.LimitReader(res.Body, maxDetectBytes)).Decode(&s); err != nil {
		return s, err
	}
	if s.Raftarium == 0 {
		return s, fmt.Errorf("%s is no program with an adapter", at)
	}
	return s, nil
}

// join subscribes to the event streams of the nodes that were found. Members whose program was not
// found are added to the UI with an unknown state.
func (p *programs) join(found []programStatus) {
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
			if !p.shouldMove(n, s.at, found) {
				continue
			}

			p.joined[n.Name] = s.at
			at := fmt.Sprintf("%s%s%d", host, adapter.Path, n.Number)
			id := p.numbers.of(n.Number)
			p.hub.Join(trace.Member{ID: id, EngineID: n.Name, Address: at})

			facts := []trace.Fact{{Name: "Address", Value: host}}
			if id != n.Number { // otherwise the name is the same as the number
				facts = append(facts, trace.Fact{Name: trace.FactName, Value: n.Name})
			}
			p.hub.Found(trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Body: trace.Measured{Node: id, Facts: facts}})
		}
	}
}

// shouldMove reports whether a node's event stream should be switched to the URL at which the node
// was just found. A working stream is never switched, because the new URL may belong to a load
// balancer that reaches a different node each time. If the node was found at several URLs, the last
// of them is used. Advertised URLs come after those from the command line, and are therefore
// preferred.
func (p *programs) shouldMove(n adapter.Member, at string, found []programStatus) bool {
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

// shortOf returns id if the node is named by a small number, and 0 if id is a hash of the node's
// name.
func shortOf(id raft.NodeID) raft.NodeID {
	if id >= adapter.FirstHashed {
		return 0
	}
	return id
}

// refresh polls the programs for their members and prints state changes, until the cluster is
// closed.
func (p *programs) refresh() {
	poll, list := time.NewTicker(pollInterval), time.NewTicker(listInterval)
	defer poll.Stop()
	defer list.Stop()
	for {
		select {
		case <-poll.C:
			p.report(p.hub.State())
		case <-list.C:
			p.join(p.pollAll(p.ctx))
		case <-p.ctx.Done():
			p.http.CloseIdleConnections()
			return
		}
	}
}

// The node states that are printed to the terminal.
const (
	stateResponding = iota + 1
	stateSilent
)

// report prints a line when the leader or the visibility of a node changes.
func (p *programs) report(s *trace.State) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		now := p.printed[n.ID]
		switch {
		case n.Silent || (!n.Alive && n.Boot > 0):
			now = stateSilent
		case n.Known:
			now = stateResponding
		}
		if was := p.printed[n.ID]; now != was {
			p.printed[n.ID] = now
			if now == stateSilent {
				p.printf("%v %s", n.ID, notVisibleLine("the connection fails", ""))
			} else if was != 0 {
				p.printf("%v answers", n.ID)
			}
		}
		if n.Role == raft.Leader && n.Alive && !n.Silent && n.Term > p.leaderTerm {
			p.leaderTerm = n.Term
			p.printf("%v leads term %d", n.ID, n.Term)
		}
	}
}

// maxDetectBytes limits how much of a response is read to detect which kind of server sent it.
const maxDetectBytes = 64 << 10
