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
	"github.com/raftarium/raftarium/server/internal/events/timeseries"
	"github.com/raftarium/raftarium/server/wire"
)

// The rhythm of asking the nodes for their metrics, while pages watch, and the bounds of it.
const (
	gaugePause  = 5 * raft.Second
	gaugeTime   = 2 * time.Second
	gaugeBytes  = 2 << 20 // of the metrics of a node
	gaugesKept  = 120     // rounds: ten minutes
	gaugesNodes = 32      // that are asked
)

// measured is what a page shows of a node as curves, at a moment.
type measured struct {
	At     raft.Time         `json:"at"` // microseconds since 1970
	Node   raft.NodeID       `json:"node"`
	Values timeseries.Values `json:"values"`
}

// gauges belong to the hub's loop, but for a round: it is with the goroutine that asks.
type gauges struct {
	asking bool
	next   raft.Time // not before this the nodes are asked again
	last   map[raft.NodeID]*timeseries.Reading
	rounds [][]measured
}

// measure asks all nodes for their metrics, if a page watches and it is time.
func (h *Hub) measure(now raft.Time) {
	g := &h.gauges
	if g.asking || now < g.next ||
		!slices.ContainsFunc(h.viewers, func(v *viewer) bool { return v.asides }) {
		return
	}
	g.asking, g.next = true, now+gaugePause
	members := h.cfg.Members[:min(len(h.cfg.Members), gaugesNodes)] // nobody writes it
	h.wait.Go(func() {
		readings := h.readings(members)
		h.do(func() {
			g.asking = false
			h.takeReadings(readings)
		})
	})
}

// readings asks all members at once. Those that do not answer are missing.
func (h *Hub) readings(members []trace.Member) map[raft.NodeID]*timeseries.Reading {
	ctx, cancel := context.WithTimeout(h.ctx, gaugeTime)
	defer cancel()
	ask := h.cfg.Metrics
	if ask == nil {
		transport, encrypt := h.transport(), tlsconfig.Config(h.cfg.TLS)
		ask = func(ctx context.Context, m trace.Member) ([]byte, error) {
			return h.metricsOf(ctx, transport, encrypt.URL(m.Address, "/metrics?group="+
				cmp.Or(h.cfg.Group, wire.FirstGroup)))
		}
	}
	var mu sync.Mutex
	var wait sync.WaitGroup
	all := map[raft.NodeID]*timeseries.Reading{}
	for _, m := range members {
		wait.Go(func() {
			text, err := ask(ctx, m)
			if err != nil {
				return // that it is silent is seen by its events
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

// metricsOf asks a node itself, with a proof of the secret: by no proxy, and not where a
// redirection says.
func (h *Hub) metricsOf(ctx context.Context, by http.RoundTripper, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	res, err := by.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, errors.New(res.Status)
	}
	return io.ReadAll(io.LimitReader(res.Body, gaugeBytes))
}

// takeReadings keeps what a round has found, and tells the pages.
func (h *Hub) takeReadings(readings map[raft.NodeID]*timeseries.Reading) {
	g, at := &h.gauges, raft.Time(time.Now().UnixMicro())
	lag := map[raft.NodeID]float64{}
	if leader := leading(&h.state); leader != nil && readings[leader.ID] != nil {
		lag = readings[leader.ID].Lag()
	}
	var round []measured
	for _, m := range h.cfg.Members {
		r := readings[m.ID]
		if r == nil {
			continue
		}
		v := r.Since(g.last[m.ID])
		if behind, known := lag[m.ID]; known {
			v["lag"] = behind
		}
		round = append(round, measured{At: at, Node: m.ID, Values: v})
	}
	if g.last = readings; len(round) == 0 {
		return
	}
	if g.rounds = append(g.rounds, round); len(g.rounds) > gaugesKept {
		g.rounds = slices.Delete(g.rounds, 0, 1)
	}
	text := encodeAside(aside{Measured: round})
	for _, v := range h.viewers {
		v.tellAside(text)
	}
}

// leading returns the node that leads, of several that think so the one of the highest term; nil
// for none.
func leading(s *trace.State) (leader *trace.NodeState) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Role == raft.Leader && n.Alive && !n.Silent &&
			(leader == nil || n.Term > leader.Term) {
			leader = n
		}
	}
	return leader
}
