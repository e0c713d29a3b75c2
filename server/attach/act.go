package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// Reasons why a viewer may not change the cluster.
const (
	whyNot = "this cluster is only watched; to change its members and its leader, start " +
		"'raftarium attach' with --allow-admin"
	whyNotYou = "only a page that raftarium gave to a browser on the same machine may change " +
		"this cluster"
)

// operatorKey marks requests of the operator.
type operatorKey struct{}

// byOperator marks a request as one of the operator, who may change the cluster if that is allowed.
func byOperator(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), operatorKey{}, true))
}

// mayAct returns why a viewer may not change the cluster; empty if it may.
func (c *Cluster) mayAct(v hub.Visitor) string {
	switch {
	case c.powers() == 0:
		return whyNot
	case v.Request.Context().Value(operatorKey{}) == nil:
		return whyNotYou
	}
	return ""
}

// scene is what an act needs to know of the cluster.
type scene struct {
	members []etcd.Member
	leader  etcd.ID
	urls    map[etcd.ID]string // of the members that answer
	nodes   map[raft.NodeID]etcd.ID
}

func (c *Cluster) scene(ctx context.Context) (*scene, error) {
	s, err := c.present(ctx)
	if err == nil && s.urls[s.leader] == "" {
		err = errors.New("no leader answers now; try again when there is one")
	}
	return s, err
}

// present is scene also while nobody leads.
func (c *Cluster) present(ctx context.Context) (*scene, error) {
	found := make(chan *scene, 1)
	c.do(func() {
		s := &scene{members: slices.Clone(c.members), leader: c.picture.log.leader,
			urls:  map[etcd.ID]string{},
			nodes: map[raft.NodeID]etcd.ID{}}
		for id, state := range c.states {
			if state.source != nil {
				s.urls[id] = state.source.at
			}
		}
		for id, node := range c.picture.nodes {
			s.nodes[node] = id
		}
		found <- s
	})
	select {
	case s := <-found:
		return s, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// name names a member for people.
func (s *scene) name(id etcd.ID) string {
	k := slices.IndexFunc(s.members, func(m etcd.Member) bool { return m.ID == id })
	if k < 0 {
		return id.String()
	}
	return cmp.Or(s.members[k].Name, id.String())
}

// powers returns what viewers that may act can do.
func (c *Cluster) powers() (can trace.Caps) {
	if c.cfg.AllowAdmin {
		can |= trace.CanAdminister
	}
	if c.relays != nil {
		can |= trace.CanCut
	}
	if c.cfg.Host != nil {
		can |= trace.CanKill | trace.CanPause | trace.CanPropose
	}
	return can
}

// act carries out a command of a viewer.
func (c *Cluster) act(ctx context.Context, cmd trace.Command) error {
	switch cmd.Kind {
	case trace.CommandTransfer, trace.CommandChange:
		if c.cfg.AllowAdmin || c.relays == nil {
			return c.administer(ctx, cmd)
		}
	case trace.CommandCut, trace.CommandHeal, trace.CommandHealAll, trace.CommandPartition:
		if c.relays != nil {
			return c.cut(ctx, &cmd)
		}
	case trace.CommandKill, trace.CommandRestart, trace.CommandPause, trace.CommandResume:
		if c.cfg.Host != nil {
			return c.tend(ctx, &cmd)
		}
	case trace.CommandPropose, trace.CommandRead:
		if c.cfg.Host != nil {
			return c.request(ctx, &cmd)
		}
	}
	if c.relays == nil {
		return errors.New("an etcd cluster takes only changes of its leader and of one member")
	}
	return fmt.Errorf("this etcd cluster does not accept the command %v from here", cmd.Kind)
}

// administer changes the leader or the members, and tells people of it.
func (c *Cluster) administer(ctx context.Context, cmd trace.Command) error {
	s, err := c.scene(ctx)
	if err != nil {
		return err
	}
	what, at := "", s.urls[s.leader]
	switch g := &cmd.Change; {
	case cmd.Kind == trace.CommandTransfer:
		to := s.nodes[cmd.Node]
		if cmd.Node == 0 {
			to = s.heir()
		}
		what = "make " + s.name(to) + " the leader"
		err = c.moveLeader(ctx, at, to)
	case cmd.Kind != trace.CommandChange || len(g.Vote)+len(g.Learn)+len(g.Remove) != 1:
		return errors.New("an etcd cluster takes only changes of its leader and of one member")
	case len(g.Remove) == 1:
		id := s.nodes[g.Remove[0]]
		what = "remove " + s.name(id)
		err = c.etcd.Remove(ctx, at, id)
	case len(g.Vote) == 1:
		id := s.nodes[g.Vote[0]]
		what = "give " + s.name(id) + " a vote"
		err = c.etcd.Promote(ctx, at, id)
	case cmd.Value == "":
		return errors.New("a new member needs the URL at which the others reach it")
	default:
		what = "add a member at " + cmd.Value
		err = c.etcd.AddLearner(ctx, at, cmd.Value)
	}
	switch {
	case err == nil:
		c.say("the page asked to %s: done", what)
	case etcd.Unknown(err):
		c.say("the page asked to %s: the outcome is unknown: %v", what, err)
		err = fmt.Errorf("it is not known whether this happened: %w", err)
	default:
		c.say("the page asked to %s: %v", what, err)
	}
	return err
}

// moveLeader transfers the leadership. Only the leader accepts that call, and a load balancer may
// choose another member, so the call is repeated on new connections while it is refused for that.
func (c *Cluster) moveLeader(ctx context.Context, at string, to etcd.ID) (err error) {
	for range maxSearch {
		conn := c.etcd.Fork()
		err = conn.MoveLeader(ctx, at, to)
		conn.Close()
		if !etcd.NotLeader(err) {
			break
		}
	}
	return err
}

// heir returns a voter that answers and does not lead.
func (s *scene) heir() etcd.ID {
	for _, m := range s.members {
		if m.ID != s.leader && !m.Learner && s.urls[m.ID] != "" {
			return m.ID
		}
	}
	return 0
}
