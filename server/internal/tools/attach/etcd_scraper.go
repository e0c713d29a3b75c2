package attach

// This file scrapes the metrics of an etcd cluster, whether or not a browser is connected. One
// scrape serves both the rules and the charts.

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/inference"
)

// scrape is the result of one request for a member's metrics.
type scrape struct {
	at      string
	text    []byte
	metrics *inference.Metrics
	err     error
}

// metricsPort tracks one URL that serves only metrics. Only the Cluster.loop goroutine accesses it.
type metricsPort struct {
	at        string
	member    etcd.ID // the member that responded to the last scrape, or 0
	hasWorked bool
	printed   bool // the terminal has said why it does not work
}

// scrapeMembers scrapes all members once per scrapeInterval until the cluster is closed.
func (c *Cluster) scrapeMembers() {
	// Wait for the first poll, which detects the client URLs that serve only gRPC.
	select {
	case <-time.After(pollInterval):
	case <-c.ctx.Done():
	}

	every(c.ctx, scrapeInterval, nil, func() {
		urls := make(chan []string, 1)
		c.do(func() { urls <- c.scrapeURLs() })
		select {
		case all := <-urls:
			scrapes := c.scrapeAll(all)
			c.do(func() { c.handleScrapes(scrapes) })
		case <-c.ctx.Done():
		}
	})
}

// scrapeURLs returns the metrics ports, and the client URL of each member that none of them serves.
// It omits load balancers, because the rules need every member's counters in every round.
func (c *Cluster) scrapeURLs() (urls []string) {
	for _, port := range c.metricsPorts {
		urls = append(urls, port.at)
	}

	for id, s := range c.states {
		w := c.pollers[s.lastAt]
		hasPort := slices.ContainsFunc(c.metricsPorts, func(p *metricsPort) bool {
			return p.member == id
		})
		servesMetrics := w != nil && w.detailed.Load() && !w.balanced()
		if servesMetrics && !hasPort && !slices.Contains(urls, w.at) {
			urls = append(urls, w.at)
		}
	}
	return urls
}

// scrapeAll scrapes the URLs concurrently. The requests carry no token and no password.
func (c *Cluster) scrapeAll(urls []string) []scrape {
	// A member that hangs must not delay the next round, whatever --command-timeout is.
	ctx, cancel := context.WithTimeout(c.ctx, min(c.cfg.pollTimeout(), scrapeInterval*3/4))
	defer cancel()

	type response struct {
		text  []byte
		ended time.Time
	}
	began := time.Now()
	scrapes, responses := make([]scrape, len(urls)), make([]response, len(urls))
	var wait sync.WaitGroup
	for i, at := range urls {
		wait.Go(func() {
			text, err := c.etcd.Metrics(ctx, at)
			scrapes[i], responses[i] = scrape{at: at, err: err}, response{text, time.Now()}
		})
	}
	wait.Wait()

	// Parsing waits until now, so that it cannot delay the other members' responses.
	for i := range scrapes {
		s := &scrapes[i]
		if s.err != nil {
			continue
		}
		s.text = inference.Trim(responses[i].text)
		if s.metrics, s.err = inference.ReadMetrics(s.text); s.err == nil {
			s.metrics.At = timestamp(responses[i].ended)
			s.metrics.Took = s.metrics.At - timestamp(began)
		}
	}
	return scrapes
}

// handleScrapes attributes each scrape to the member whose ID it contains, and passes them on.
func (c *Cluster) handleScrapes(scrapes []scrape) {
	texts, metrics := map[raft.NodeID][]byte{}, map[etcd.ID]*inference.Metrics{}
	for i := range scrapes {
		s := &scrapes[i]
		if s.err == nil && c.member(s.metrics.ID) != nil {
			texts[c.model.node(s.metrics.ID)], metrics[s.metrics.ID] = s.text, s.metrics
		}
		for _, port := range c.metricsPorts {
			if port.at == s.at {
				c.checkMetricsPort(port, s)
			}
		}
	}

	c.hub.FoundMetrics(texts)
	c.infer(metrics)
}

// checkMetricsPort records which member responds at a metrics port. If the port has never worked,
// it prints the reason once. A later failure is usually that of the member, which has its own line.
func (c *Cluster) checkMetricsPort(port *metricsPort, s *scrape) {
	port.member = 0
	if s.err == nil && c.member(s.metrics.ID) != nil {
		port.member, port.hasWorked = s.metrics.ID, true
	}
	if port.hasWorked || port.printed || (s.err == nil && !c.listed) {
		return
	}

	port.printed = true
	if s.err != nil {
		c.printf("could not read the metrics at %s: %s; check etcd's --listen-metrics-urls",
			port.at, etcd.MetricsReason(s.err))
	} else {
		c.printf("ignoring the metrics at %s: they are from %v, which is not a member of this "+
			"cluster", port.at, s.metrics.ID)
	}
}

// timestamp returns a time in microseconds since 1970.
func timestamp(t time.Time) raft.Time { return raft.Time(t.UnixMicro()) }
