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
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/tap"
)

// The bounds of requests that viewers make as clients of the etcd.
const (
	mostWrites = 64 // that wait
	writeTime  = 10 * time.Second
)

// member returns a member that viewers know by its number.
func (s *scene) member(id raft.NodeID) (*etcd.Member, error) {
	k := slices.IndexFunc(s.members, func(m etcd.Member) bool { return m.ID == s.nodes[id] })
	if k < 0 {
		return nil, fmt.Errorf("%v is not a member of this etcd cluster", id)
	}
	return &s.members[k], nil
}

// tend kills, restarts, pauses or resumes a member.
func (c *Cluster) tend(ctx context.Context, cmd *trace.Command) error {
	s, err := c.present(ctx)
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
	told := make(chan struct{})
	c.do(func() { // so that viewers see it before the answer
		defer close(told)
		for {
			select {
			case l := <-c.cfg.Host.Life():
				c.live(&l)
			default:
				return
			}
		}
	})
	select {
	case <-told:
	case <-ctx.Done():
	}
	return nil
}

// live draws what has become of the process of a member.
func (c *Cluster) live(l *Life) {
	for _, m := range c.members {
		if m.Name == l.Member {
			c.say("%s: %s", c.name(&m), l)
			c.hub.Found(c.picture.live(c.picture.node(m.ID), l)...)
		}
	}
}

// request writes or reads a key as a client does, and does not wait for the answer.
func (c *Cluster) request(ctx context.Context, cmd *trace.Command) error {
	if cmd.Key == "" {
		return errors.New("a write needs a key")
	}
	s, err := c.present(ctx)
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
			break // any one passes it on when there is a leader
		}
	}
	if at == "" {
		return errors.New("no member is responding")
	}
	select {
	case c.writes <- struct{}{}:
	default:
		return fmt.Errorf("%d requests are already waiting for answers; try again later",
			mostWrites)
	}
	c.wait.Go(func() {
		defer func() { <-c.writes }()
		ctx, cancel := context.WithTimeout(c.ctx, writeTime)
		defer cancel()
		ask := func() error { return c.etcd.Put(ctx, at, cmd.Key, cmd.Value) }
		if cmd.Kind == trace.CommandRead {
			ask = func() error { return c.etcd.Get(ctx, at, cmd.Key) }
		}
		if err := ask(); err != nil && c.ctx.Err() == nil {
			c.say("the page asked to %v %s: %v", cmd.Kind, cmd.Key, err)
		}
	})
	return nil
}

// cut cuts and heals links.
func (c *Cluster) cut(ctx context.Context, cmd *trace.Command) error {
	s, err := c.present(ctx)
	if err != nil {
		return err
	}
	isCut, err := s.plan(cmd)
	if err != nil {
		return err
	}
	var events []trace.Event
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(s.nodes)), func(id raft.NodeID) bool {
		_, err := s.member(id)
		return err != nil // it was removed
	})
	for _, from := range ids {
		for _, to := range ids {
			cut, said := isCut(from, to)
			if from == to || !said {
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

// plan returns what a command says of a direction of a link: whether it is cut from now on, and
// whether the command is about it at all.
func (s *scene) plan(cmd *trace.Command) (func(from, to raft.NodeID) (cut, said bool), error) {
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
					return nil, fmt.Errorf("%v is in two groups", id)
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
		return cmd.Kind == trace.CommandCut, from == cmd.From && to == cmd.To ||
			cmd.Both && from == cmd.To && to == cmd.From
	}, nil
}
