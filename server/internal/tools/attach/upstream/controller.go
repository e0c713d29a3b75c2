package upstream

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// pollInterval is how often a controller asks the servers for their status and renews its cuts.
	pollInterval = 2 * time.Second
	// commandTimeout limits the HTTP requests of a viewer's command, or of a poll. It does not
	// apply to writes, reads and leadership transfers, which complete in the background.
	commandTimeout = 5 * time.Second
	// idleTimeout is how long a controller outlives its last viewer and its last cut.
	idleTimeout = 30 * time.Second
)

// controller carries out the commands of all viewers of one Raft group.
type controller struct {
	cluster *Cluster
	group   string // empty for the first group
	pool    *endpoint.Pool
	owner   string // identifies its lease on the servers

	permissions atomic.Pointer[permissions] // as of the last poll
	users       atomic.Int32                // its viewers, and the Cluster for the first group

	// mu is held during a poll or a command, so that a renewal cannot overtake a heal.
	mu sync.Mutex
	// allowsFaults records, for each server that has ever responded, whether it accepts cuts.
	allowsFaults map[raft.NodeID]bool
	own          []wire.LinkChange // the expiring cuts that this controller has made and renews
	healed       []wire.LinkChange // the latest known heal of each direction
	sequence     uint64            // of the last lease that was sent
	lastUsed     time.Time         // when a server last responded while there were users or cuts
}

// permissions lists the commands that a viewer may send and, if links cannot be cut, the reason.
type permissions struct {
	caps trace.Caps
	why  string
}

// controller returns the controller of a group. The first call starts it with the given pool.
// It increments the reference count in the field users, which the caller must decrement when done.
func (c *Cluster) controller(ctx context.Context, group string, pool *endpoint.Pool) *controller {
	c.mu.Lock()
	g := c.controllers[group]
	if g == nil {
		g = &controller{cluster: c, group: group, pool: pool, owner: rand.Text(),
			allowsFaults: map[raft.NodeID]bool{}}
		c.controllers[group] = g
		c.running.Go(func() {
			for timeutil.Sleep(c.ctx, pollInterval) && !g.removeIfIdle() {
				g.poll(c.ctx)
			}
		})
	}
	g.users.Add(1)
	c.mu.Unlock()
	g.poll(ctx)
	return g
}

// removeIfIdle removes a controller that is no longer used, and reports whether it has done so.
func (g *controller) removeIfIdle() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cluster.mu.Lock()
	defer g.cluster.mu.Unlock()
	if g.users.Load() > 0 || time.Since(g.lastUsed) < idleTimeout {
		return false
	}
	delete(g.cluster.controllers, g.group)
	g.pool.HTTP.CloseIdleConnections()
	return true
}

// poll updates the permissions and renews the cuts.
func (g *controller) poll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.renewCuts(ctx, g.survey(ctx))
}

// survey asks all servers for their status, and updates the permissions and the cuts. The caller
// must hold g.mu.
func (g *controller) survey(ctx context.Context) *servers {
	s := askServers(ctx, g.pool)
	for id, view := range s.responding {
		g.allowsFaults[id] = view.CutState != nil
	}
	g.dropEndedCuts(s)
	if len(s.responding) > 0 && (g.users.Load() > 0 || len(g.own) > 0) {
		g.lastUsed = time.Now()
	}

	if len(s.responding) == 0 && g.permissions.Load() != nil {
		return s // nothing new is known
	}

	p := permissions{caps: trace.Controlled}
	if s.machine == "" || control.AcceptsRequests(s.machine) {
		p.caps |= trace.CanPropose
	}
	if g.checkFaultsAllowed(s) == nil {
		p.caps |= trace.CanCampaign
	}

	err := g.checkCutsExpire(s)
	if err != nil {
		p.why = err.Error()
	}
	if err == nil || len(s.cuts(true)) > 0 { // existing cuts can always be healed
		p.caps |= trace.CanCut
	}

	g.permissions.Store(&p)
	return s
}

// act carries out a viewer's command. The error is the reason for refusing it.
func (g *controller) act(ctx context.Context, v *viewer, cmd trace.Command) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	g.mu.Lock()
	defer g.mu.Unlock()

	s := g.survey(ctx)
	if len(s.responding) == 0 {
		return errors.New("no server responds")
	}

	switch cmd.Kind {
	case trace.CommandPropose, trace.CommandRead:
		return g.submit(s, v, cmd)
	case trace.CommandTransfer:
		return g.transfer(s, v, cmd.Node)
	case trace.CommandCut, trace.CommandHeal, trace.CommandHealAll, trace.CommandPartition:
		return g.changeLinks(ctx, s, &cmd)
	case trace.CommandCampaign, trace.CommandSnapshot:
		return g.campaignOrSnapshot(ctx, s, &cmd)
	case trace.CommandKill, trace.CommandRestart, trace.CommandPause, trace.CommandResume,
		trace.CommandStop, trace.CommandWipe:
		return errors.New("the page cannot kill, pause, restart or wipe these servers; do that " +
			"from a shell")
	case trace.CommandChange:
		return errors.New("the page cannot change the members of this cluster; use " +
			"'raftarium members'")
	}
	return control.Unsupported(cmd.Kind)
}

// submit sends a write or a read to the server cmd.Node, or to the leader if that is 0. It does not
// wait for the response, which the viewer receives as an event.
func (g *controller) submit(s *servers, v *viewer, cmd trace.Command) error {
	request, err := control.NewRequest(cmd, s.machine)
	if err != nil {
		return err
	}
	id := cmd.Node
	if id == 0 {
		id = s.leaderOrAny()
	}
	if err := s.checkResponds(id); err != nil {
		return err
	}
	done, err := v.beginRequest(request.Invocation(id))
	if err == nil {
		g.cluster.running.Go(func() { done(s.sender().Execute(g.cluster.ctx, id, request)) })
	}
	return err
}

// transfer asks the leader to transfer leadership to a server. If to is 0, the leader chooses one.
func (g *controller) transfer(s *servers, v *viewer, to raft.NodeID) error {
	if to != 0 {
		if err := s.checkResponds(to); err != nil {
			return err
		}
	}
	leader, ctx := s.leader(), g.cluster.ctx
	if leader == 0 {
		return errors.New("no server that responds is the leader")
	}
	body := wire.TransferRequest{Node: to}
	done, err := v.beginRequest(control.AdminInvocation(leader, body))
	if err != nil {
		return err
	}
	return control.Start(&g.cluster.running, func() error {
		err := s.sender().PostToLeader(ctx, leader, control.TransferPath, body)
		done(control.Result(err))
		return err
	}, func(err error) {
		if text := fmt.Sprintf("the transfer failed: %v", err); ctx.Err() == nil {
			g.cluster.print(text)
			_ = v.emit(ctx, trace.Caption{Text: text}) // the viewer may have left
		}
	})()
}

func (g *controller) campaignOrSnapshot(ctx context.Context, s *servers, cmd *trace.Command) error {
	if err := g.checkFaultsAllowed(s); err != nil {
		return err
	}
	if cmd.Kind == trace.CommandSnapshot && cmd.Node == 0 {
		return s.sender().Snapshot(ctx, s.respondingIDs()...)
	}
	if err := s.checkResponds(cmd.Node); err != nil {
		return err
	}
	if cmd.Kind == trace.CommandSnapshot {
		return s.sender().Snapshot(ctx, cmd.Node)
	}
	return s.sender().Campaign(ctx, cmd.Node)
}
