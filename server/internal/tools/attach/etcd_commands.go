package attach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// Messages that explain why a browser client may not send commands.
const (
	whyReadOnly = "this cluster is only watched; to change its members and its leader, start " +
		"'raftarium attach' with --allow-admin"
	whyNotOperator = "only a page that raftarium gave to a browser on the same machine may " +
		"change this cluster"
)

// mayAct returns the reason why a browser client may not send commands, or "" if it may.
func (c *Cluster) mayAct(v hub.Visitor) string {
	switch viewer := authz.NewViewer(nil, v.Request, v.Token); {
	case c.capabilities() == 0:
		return whyReadOnly
	case !viewer.MayControl():
		return cmp.Or(viewer.ReadOnlyReason(), whyNotOperator)
	}
	return ""
}

// clusterInfo is a copy of the cluster state that commands need. It can be used outside
// Cluster.loop.
type clusterInfo struct {
	members []etcd.Member
	leader  etcd.ID
	urls    map[etcd.ID]string // client URLs of the members that respond
	nodes   map[raft.NodeID]etcd.ID
}

func (c *Cluster) infoWithLeader(ctx context.Context) (*clusterInfo, error) {
	s, err := c.info(ctx)
	if err == nil && s.urls[s.leader] == "" {
		err = errors.New("no leader answers now; try again when there is one")
	}
	return s, err
}

// info returns a copy of the current members, leader and URLs. The cluster need not have a leader.
func (c *Cluster) info(ctx context.Context) (*clusterInfo, error) {
	found := make(chan *clusterInfo, 1)
	c.do(func() {
		s := &clusterInfo{members: slices.Clone(c.members), leader: c.model.log.leader,
			urls:  map[etcd.ID]string{},
			nodes: map[raft.NodeID]etcd.ID{}}
		for id, state := range c.states {
			if state.source != nil {
				s.urls[id] = state.source.at
			}
		}
		for id, node := range c.model.nodes {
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

// name returns the name of a member, or its ID if it has no name.
func (s *clusterInfo) name(id etcd.ID) string {
	k := slices.IndexFunc(s.members, func(m etcd.Member) bool { return m.ID == id })
	if k < 0 {
		return id.String()
	}
	return cmp.Or(s.members[k].Name, id.String())
}

// capabilities returns the kinds of commands that the configuration enables.
func (c *Cluster) capabilities() (can trace.Caps) {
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

// act executes a command that a browser client sent.
func (c *Cluster) act(ctx context.Context, cmd trace.Command) error {
	switch cmd.Kind {
	case trace.CommandTransfer, trace.CommandChange:
		if c.cfg.AllowAdmin || c.relays == nil {
			return c.administer(ctx, cmd)
		}
	case trace.CommandCut, trace.CommandHeal, trace.CommandHealAll, trace.CommandPartition:
		if c.relays != nil {
			return c.setLinks(ctx, &cmd)
		}
	case trace.CommandKill, trace.CommandRestart, trace.CommandPause, trace.CommandResume:
		if c.cfg.Host != nil {
			return c.controlProcess(ctx, &cmd)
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

// administer executes a leader transfer or a membership change, and prints the outcome to the
// terminal.
func (c *Cluster) administer(ctx context.Context, cmd trace.Command) error {
	s, err := c.infoWithLeader(ctx)
	if err != nil {
		return err
	}

	var send func() error
	what, at := "", s.urls[s.leader]
	switch g := &cmd.Change; {
	case cmd.Kind == trace.CommandTransfer:
		to := s.nodes[cmd.Node]
		if cmd.Node == 0 {
			to = s.transferTarget()
		}
		what = "make " + s.name(to) + " the leader"
		send = func() error { return c.moveLeader(ctx, at, to) }
	case cmd.Kind != trace.CommandChange || len(g.Vote)+len(g.Learn)+len(g.Remove) != 1:
		return errors.New("an etcd cluster takes only changes of its leader and of one member")
	case len(g.Remove) == 1:
		id := s.nodes[g.Remove[0]]
		what = "remove " + s.name(id)
		send = func() error { return c.etcd.Remove(ctx, at, id) }
	case len(g.Vote) == 1:
		id := s.nodes[g.Vote[0]]
		what = "give " + s.name(id) + " a vote"
		send = func() error { return c.etcd.Promote(ctx, at, id) }
	case cmd.Value == "":
		return errors.New("a new member needs the URL at which the others reach it")
	default:
		what = "add a member at " + cmd.Value
		send = func() error { return c.etcd.AddLearner(ctx, at, cmd.Value) }
	}

	request := trace.Invoked{Op: "transfer", Key: cmd.Node.String()}
	if cmd.Kind == trace.CommandChange {
		request = trace.Invoked{Op: "change", Value: host.ChangeText(&cmd.Change)}
	}

	switch err = c.withReceipt(s, at, request, send); {
	case err == nil:
		c.printf("the page asked to %s: done", what)
	case etcd.OutcomeUnknown(err):
		c.printf("the page asked to %s: the outcome is unknown: %v", what, err)
		err = fmt.Errorf("it is not known whether this happened: %w", err)
	default:
		c.printf("the page asked to %s: %v", what, err)
	}
	return err
}

// moveLeader transfers the leadership. Only the leader accepts that call, but a load balancer may
// route it to another member, so moveLeader retries on a new connection after each "not leader"
// error.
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

// transferTarget returns a responding voter other than the leader, or 0 if there is none.
func (s *clusterInfo) transferTarget() etcd.ID {
	for _, m := range s.members {
		if m.ID != s.leader && !m.Learner && s.urls[m.ID] != "" {
			return m.ID
		}
	}
	return 0
}
