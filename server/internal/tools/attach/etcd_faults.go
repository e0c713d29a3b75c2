package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// Limits for the key-value requests that users send to etcd from the UI.
const (
	maxRequests = 64 // concurrent requests
	kvTimeout   = 10 * time.Second
)

// member returns the etcd member that has the given NodeID in the UI.
func (s *clusterInfo) member(id raft.NodeID) (*etcd.Member, error) {
	k := slices.IndexFunc(s.members, func(m etcd.Member) bool { return m.ID == s.nodes[id] })
	if k < 0 {
		return nil, fmt.Errorf("%v is not a member of this etcd cluster", id)
	}
	return &s.members[k], nil
}

// controlProcess kills, restarts, pauses or resumes a member's process.
func (c *Cluster) controlProcess(ctx context.Context, cmd *trace.Command) error {
	s, err := c.info(ctx)
	if err != nil {
		return err
	}
	m, err := s.member(cmd.Node)
	if err != nil {
		return err
	}

	if err := c.cfg.Host.Act(ctx, m.Name, cmd.Kind); err != nil {
		return err
	}

	published := make(chan struct{})
	// Publish the resulting process events before the command's reply is sent.
	c.do(func() {
		defer close(published)
		for {
			select {
			case l := <-c.cfg.Host.Life():
				c.handleLife(&l)
			default:
				return
			}
		}
	})

	select {
	case <-published:
	case <-ctx.Done():
	}
	return nil
}

// handleLife prints a change of a member's process state and publishes it to the UI.
func (c *Cluster) handleLife(l *Life) {
	for _, m := range c.members {
		if m.Name == l.Member {
			c.printf("%s: %s", c.name(&m), l)
			c.hub.Found(c.model.processEvents(c.model.node(m.ID), l)...)
		}
	}
}

// request starts a Put or Get on etcd in the background. It does not wait for the response.
func (c *Cluster) request(ctx context.Context, cmd *trace.Command) error {
	if cmd.Key == "" {
		return errors.New("a write needs a key")
	}
	s, err := c.info(ctx)
	if err != nil {
		return err
	}

	id := cmp.Or(s.nodes[cmd.Node], s.leader)
	at := s.urls[id]
	switch {
	case at == "" && cmd.Node != 0:
		return fmt.Errorf("%v is not responding", cmd.Node)
	case at == "":
		for _, at = range s.urls {
			break // any member will forward the request once there is a leader
		}
	}
	if at == "" {
		return errors.New("no member is responding")
	}

	select {
	case c.writes <- struct{}{}:
	default:
		return fmt.Errorf("%d requests are already waiting for answers; try again later",
			maxRequests)
	}

	c.wait.Go(func() {
		defer func() { <-c.writes }()
		ctx, cancel := context.WithTimeout(c.ctx, kvTimeout)
		defer cancel()

		send := func() error { return c.put(ctx, s, at, cmd) }
		if cmd.Kind == trace.CommandRead {
			send = func() error { return c.etcd.Get(ctx, at, cmd.Key) }
		}
		if err := send(); err != nil && c.ctx.Err() == nil {
			c.printf("the page asked to %v %s: %v", cmd.Kind, cmd.Key, err)
		}
	})
	return nil
}

// put writes a key through the member with the given URL.
func (c *Cluster) put(ctx context.Context, s *clusterInfo, at string, cmd *trace.Command) error {
	return c.withReceipt(s, at, trace.Invoked{Op: "put", Key: cmd.Key, Value: cmd.Value},
		func() error { return c.etcd.Put(ctx, at, cmd.Key, cmd.Value) })
}

// withReceipt calls send, which sends a request to the member with the given URL. It publishes the
// request and its result, from which the web UI builds a receipt.
func (c *Cluster) withReceipt(s *clusterInfo, at string, request trace.Invoked,
	send func() error) error {
	for node, id := range s.nodes {
		if s.urls[id] == at {
			request.Node = node
		}
	}
	done := c.hub.TellRequest(request)
	err := send()
	switch {
	case err == nil:
		done(trace.Returned{Outcome: raft.OutcomeOK})
	case etcd.OutcomeUnknown(err):
		done(trace.Returned{Outcome: raft.OutcomeUnknown})
	default:
		done(trace.Returned{Outcome: raft.OutcomeRefused})
	}
	return err
}

// setLinks executes a cut, heal or partition command on the relays.
func (c *Cluster) setLinks(ctx context.Context, cmd *trace.Command) error {
	s, err := c.info(ctx)
	if err != nil {
		return err
	}
	isCut, err := s.linkChanges(cmd)
	if err != nil {
		return err
	}

	var events []trace.Event
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(s.nodes)), func(id raft.NodeID) bool {
		_, err := s.member(id)
		return err != nil // the member was removed from the cluster
	})

	for _, from := range ids {
		for _, to := range ids {
			cut, affected := isCut(from, to)
			if from == to || !affected {
				continue
			}
			c.relays.tap.SetCut(tap.ID(s.nodes[from]), tap.ID(s.nodes[to]), cut)
			events = append(events, trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Body: trace.LinkSet{From: from, To: to, Link: trace.Link{Cut: cut}}})
		}
	}

	c.hub.Found(events...)
	return nil
}

// linkChange reports whether a command cuts the link from one member to another, and whether the
// command affects that link at all.
type linkChange func(from, to raft.NodeID) (cut, affected bool)

// linkChanges validates a cut, heal or partition command and returns its effect on the links.
func (s *clusterInfo) linkChanges(cmd *trace.Command) (linkChange, error) {
	named := []raft.NodeID{cmd.From, cmd.To}
	group := map[raft.NodeID]int{}
	switch cmd.Kind {
	case trace.CommandHealAll:
		return func(_, _ raft.NodeID) (bool, bool) { return false, true }, nil
	case trace.CommandPartition:
		named = nil
		for i, ids := range cmd.Groups {
			for _, id := range ids {
				if group[id] != 0 {
					return nil, fmt.Errorf("%v is on two sides of the partition", id)
				}
				group[id] = i + 1
				named = append(named, id)
			}
		}
	}

	for _, id := range named {
		if _, err := s.member(id); err != nil {
			return nil, err
		}
	}

	if cmd.Kind == trace.CommandPartition {
		return func(from, to raft.NodeID) (bool, bool) {
			return group[from] == 0 || group[from] != group[to], true
		}, nil
	}
	return func(from, to raft.NodeID) (bool, bool) {
		isForward := from == cmd.From && to == cmd.To
		isReverse := from == cmd.To && to == cmd.From
		return cmd.Kind == trace.CommandCut, isForward || (cmd.Both && isReverse)
	}, nil
}
