package attach

// This file passes what the pollers and the scraper have seen to package inference, and turns the
// results into events. All of its code runs on the Cluster.loop goroutine.

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/history"
	observed "github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/inference"
)

// firstInferredID is the lowest sequence number in the ID of an inferred entry of the event
// history. No trace event has such a high number, and JavaScript can still represent it.
const firstInferredID = 1 << 49

// inferences is the part of the model that holds what has been inferred about an etcd cluster.
type inferences struct {
	observer  inference.Observer
	reports   map[raft.NodeID]string // as last published
	witnesses map[raft.NodeID]*history.Witness
	ring      history.Ring
	published uint64 // the version of ring that has been published
	lastID    uint64
}

// infer applies the rules to one round, and publishes the results.
func (c *Cluster) infer(metrics map[etcd.ID]*inference.Metrics) {
	round := inference.Round{At: timestamp(time.Now())}
	for _, m := range c.members {
		sample := c.takeSample(m.ID)
		sample.Metrics = metrics[m.ID]
		round.Members = append(round.Members, sample)
	}

	if c.cfg.Log.Enabled(c.ctx, slog.LevelDebug) {
		text, _ := json.Marshal(round) // encoding these types cannot fail
		c.cfg.Log.Debug("sampled etcd", "round", string(text))
	}

	results, events := c.model.infer(&round)
	c.hub.Found(events...)
	c.printOperations(results)
	c.printAlarms(round.UnattributedAlarms())
}

// takeSample returns what the pollers have seen of a member since the previous round.
func (c *Cluster) takeSample(id etcd.ID) inference.Sample {
	s, node := c.states[id], c.model.node(id)
	sample := inference.Sample{ID: id, Node: node, RespondedAt: s.respondedAt,
		Latencies: s.latencies}
	s.latencies = nil

	if d := c.model.views[node]; d != nil && s.source != nil {
		state := d.sample
		sample.Raft, sample.LeadsSince, sample.Errors = &state, s.leadsSince, s.errors
		return sample
	}

	if w := c.pollerOf(s); w != nil && !w.balanced() {
		sample.Failure = connectionFailure(w.err)
	}
	return sample
}

// connectionFailure returns why a request has not reached a member, as a value of
// observation.Link.Why. It returns "" if something has responded, even with an error.
func connectionFailure(err error) string {
	network, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case err == nil:
		return ""
	case hints.Refused(err):
		return observed.Refused
	case errors.As(err, new(*net.DNSError)):
		return observed.Unresolved
	case hints.TimedOut(err), isNetwork && network.Op == "dial": // such as "no route to host"
		return observed.NoAnswer
	case errors.Is(err, io.EOF), isNetwork && network.Op == "read":
		return observed.Closed
	}
	return ""
}

// infer applies the rules to one round. It returns the results, and the events that publish the
// members' reports and the new entries of the event history.
func (p *model) infer(round *inference.Round) ([]inference.Result, []trace.Event) {
	in := &p.inferences
	in.observer.KnowsFaults = p.managed
	results := in.observer.Observe(round)

	var events []trace.Event
	var members []raft.NodeID
	for i := range results {
		r := &results[i]
		if text := r.Report.Encode(); text != in.reports[r.Node] {
			in.reports[r.Node] = text
			fact := trace.Fact{Name: observed.FactName, Value: text}
			measured := trace.Measured{Node: r.Node, Facts: []trace.Fact{fact}}
			events = append(events, p.annotate(r.Node, measured)...)
		}
		p.record(round.At, r)
		members = append(members, r.Node)
	}
	return results, append(events, p.flushHistory(round.At, members)...)
}

// record adds a member's result to the event history.
func (p *model) record(now raft.Time, r *inference.Result) {
	in := &p.inferences
	w := in.witnesses[r.Node]
	if w == nil {
		w = &history.Witness{Ring: &in.ring}
		in.witnesses[r.Node] = w
	}

	// An operation that has finished is opened by the first call, and closed by the second.
	if len(r.Finished) > 0 {
		all := slices.Concat(r.Findings, r.Finished)
		w.ReportInferred(now, p.inferredID(r.Node), p.log.term, all)
	}
	w.ReportInferred(now, p.inferredID(r.Node), p.log.term, r.Findings)

	add := func(e history.Event) {
		e.ID, e.Node, e.Polled = history.IDOf(p.inferredID(r.Node)), r.Node, true
		in.ring.Merge([]history.Event{e}, 0)
	}
	if r.RestartedAt != 0 {
		add(history.Event{Kind: history.Restarted, At: r.RestartedAt, Icon: eventicon.Restart,
			Text: "has restarted"})
	}
	if r.Successor != 0 {
		add(history.Event{Kind: history.HandsOver, At: r.SucceededAt, Icon: eventicon.Transfer,
			Peer: r.Successor, Why: "asked",
			Text: "hands over leadership to " + r.Successor.String() + " on request"})
	}
}

// flushHistory ends the conditions of the servers that are no longer members. It returns the events
// that publish the changes to the event history.
func (p *model) flushHistory(now raft.Time, members []raft.NodeID) (events []trace.Event) {
	in := &p.inferences
	for id, w := range in.witnesses {
		if !slices.Contains(members, id) {
			w.ReportInferred(now, p.inferredID(id), p.log.term, nil)
			delete(in.witnesses, id)
			delete(in.reports, id)
		}
	}

	var changed []history.Event
	changed, in.published = in.ring.Since(in.published)
	for i := range changed {
		events = append(events, trace.Event{Body: changed[i].Measured()})
	}
	return events
}

// hasStuckDisk reports whether the latest round has found that a member's disk is stuck.
func (p *model) hasStuckDisk(id raft.NodeID) bool {
	report := observed.Parse(p.inferences.reports[id])
	return report != nil && report.StuckFor > 0
}

func (p *model) inferredID(id raft.NodeID) trace.EventID {
	p.inferences.lastID++
	return trace.EventID{Node: id, Boot: p.boot, N: firstInferredID + p.inferences.lastID}
}
