package hub

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/hub/timeseries"
	"github.com/raftarium/raftarium/server/wire"
)

// The hub scrapes the metrics of all nodes while at least one browser is connected.
const (
	scrapeInterval  = 5 * raft.Second
	scrapeTimeout   = 2 * time.Second
	maxScrapeBytes  = 2 << 20 // the limit on one node's response
	scrapeRetention = 600 * raft.Second
	maxScrapeRounds = 300 // enough for scrapeRetention with a scrape every 2 s
	maxScrapeNodes  = 32  // further members are not scraped
)

// metricSample holds one node's metrics at one point in time, for the charts in the web UI.
type metricSample struct {
	At     raft.Time         `json:"at"` // microseconds since 1970
	Node   raft.NodeID       `json:"node"`
	Values timeseries.Values `json:"values"`
}

// scraper is the state of the metrics scraping. Only the hub's event loop accesses it.
type scraper struct {
	isFed    bool // the hub's owner scrapes; see FoundMetrics
	inFlight bool
	next     raft.Time // the earliest time for the next scrape
	last     map[raft.NodeID]*timeseries.Reading
	rounds   [][]metricSample
}

// maybeScrape starts a scrape of all nodes in the background, if one is due and a browser is
// connected that wants the results.
func (h *Hub) maybeScrape(now raft.Time) {
	g := &h.gauges
	if g.isFed || g.inFlight || now < g.next ||
		!slices.ContainsFunc(h.viewers, func(v *viewer) bool { return v.asides }) {
		return
	}
	g.inFlight, g.next = true, now+scrapeInterval
	// the slice is never modified in place
	members := h.cfg.Members[:min(len(h.cfg.Members), maxScrapeNodes)]
	h.wait.Go(func() {
		readings := h.scrape(members)
		h.do(func() {
			g.inFlight = false
			h.recordScrape(readings)
		})
	})
}

// scrape fetches the metrics of all members concurrently. Members that fail to respond are missing
// from the result.
func (h *Hub) scrape(members []trace.Member) map[raft.NodeID]*timeseries.Reading {
	ctx, cancel := context.WithTimeout(h.ctx, scrapeTimeout)
	defer cancel()

	fetch := h.cfg.Metrics
	if fetch == nil {
		transport, encrypt := h.transport(), tlsconfig.Config(h.cfg.TLS)
		fetch = func(ctx context.Context, m trace.Member) ([]byte, error) {
			return h.fetchMetrics(ctx, transport, encrypt.URL(m.Address, "/metrics?group="+
				cmp.Or(h.cfg.Group, wire.FirstGroup)))
		}
	}

	var mu sync.Mutex
	var wait sync.WaitGroup
	all := map[raft.NodeID]*timeseries.Reading{}
	for _, m := range members {
		wait.Go(func() {
			text, err := fetch(ctx, m)
			if err != nil {
				return // the event stream already shows that the node is down
			}
			if r, err := timeseries.Read(bytes.NewReader(text), time.Now()); err == nil {
				mu.Lock()
				defer mu.Unlock()
				all[m.ID] = r
			}
		})
	}

	wait.Wait()
	return all
}

// fetchMetrics fetches a node's metrics. It uses the authenticating transport directly instead of
// an http.Client, so that it never follows a redirect to another host.
func (h *Hub) fetchMetrics(ctx context.Context, rt http.RoundTripper, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	res, err := rt.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, errors.New(res.Status)
	}
	return io.ReadAll(io.LimitReader(res.Body, maxScrapeBytes))
}

// recordScrape stores the results of a scrape and sends them to the browser clients.
func (h *Hub) recordScrape(readings map[raft.NodeID]*timeseries.Reading) {
	g, at := &h.gauges, raft.Time(time.Now().UnixMicro())
	lag := map[raft.NodeID]float64{}
	if leader := currentLeader(&h.state); leader != nil && readings[leader.ID] != nil {
		lag = readings[leader.ID].Lag()
		if len(lag) > 0 {
			lag[leader.ID] = 0
		}
	}

	var round []metricSample
	for _, m := range h.cfg.Members {
		r := readings[m.ID]
		if r == nil {
			continue
		}
		v := r.Since(g.last[m.ID])
		if entries, known := lag[m.ID]; known {
			v["lag"] = entries
		}
		round = append(round, metricSample{At: at, Node: m.ID, Values: v})
	}
	g.last = readings

	if len(round) == 0 {
		return
	}

	g.rounds = append(g.rounds, round)
	for len(g.rounds) > maxScrapeRounds || g.rounds[0][0].At < at-scrapeRetention {
		g.rounds = slices.Delete(g.rounds, 0, 1)
	}

	text := encodeAside(aside{Measured: round})
	for _, v := range h.viewers {
		v.sendAside(text)
	}
}

// currentLeader returns the live leader with the highest term, or nil if there is none.
func currentLeader(s *trace.State) (leader *trace.NodeState) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		isLiveLeader := n.Role == raft.Leader && n.Alive && !n.Silent
		if isLiveLeader && (leader == nil || n.Term > leader.Term) {
			leader = n
		}
	}
	return leader
}
