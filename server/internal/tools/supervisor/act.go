package supervisor

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/control"
)

// Act carries out a viewer's command. The error is a sentence for people that says why it was not
// taken.
func (s *Supervisor) Act(ctx context.Context, cmd trace.Command) error {
	switch cmd.Kind {
	case trace.CommandKill:
		return s.kill(ctx, cmd.Node)
	case trace.CommandRestart:
		return s.restart(cmd.Node)
	case trace.CommandPause, trace.CommandResume:
		return s.pause(cmd.Node, cmd.Kind == trace.CommandPause)
	case trace.CommandCut, trace.CommandHeal, trace.CommandHealAll, trace.CommandPartition:
		return s.changeLinks(ctx, &cmd)
	case trace.CommandPropose, trace.CommandRead:
		return s.submit(cmd)
	case trace.CommandCampaign:
		return s.campaign(ctx, cmd.Node)
	case trace.CommandSnapshot:
		return s.snapshot(ctx, cmd.Node)
	case trace.CommandTransfer:
		return s.soon("the transfer", func(ctx context.Context) error {
			return s.transfer(ctx, cmd.Node, byPage)
		})
	case trace.CommandChange:
		return s.soon("the change of the configuration", func(ctx context.Context) error {
			return s.change(ctx, cmd.Change, byPage)
		})
	case trace.CommandWipe:
		return s.wipe(ctx, cmd.Node, byPage)
	}
	return control.Unsupported(cmd.Kind)
}

// known finds a node; the error names those that there are.
func (s *Supervisor) known(id raft.NodeID) (*process, error) {
	p := s.nodes[id]
	if p == nil {
		return nil, control.Unknown(id, s.roster.ids())
	}
	return p, nil
}

// running finds a node that is up. The caller holds the lock.
func (s *Supervisor) running(id raft.NodeID) (*process, error) {
	p, err := s.known(id)
	if err == nil && p.Cmd == nil {
		err = fmt.Errorf("%v is down", id)
	}
	return p, err
}

// kill ends a node's process and waits until it is seen to have ended.
func (s *Supervisor) kill(ctx context.Context, id raft.NodeID) error {
	s.mu.Lock()
	p, err := s.running(id)
	if err != nil {
		s.mu.Unlock()
		return err
	}
	return p.Kill(ctx, p.id, &s.mu)
}

// pause stops a process, or lets it go on.
func (s *Supervisor) pause(id raft.NodeID, stop bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := s.running(id)
	switch {
	case err != nil:
		return err
	case stop && p.Paused:
		return fmt.Errorf("%v is paused already", id)
	case !stop && !p.Paused:
		return fmt.Errorf("%v is not paused", id)
	}
	done, body := "resumed", trace.Body(trace.Resumed{Node: id})
	if stop {
		done, body = "paused", trace.Paused{Node: id}
	}
	if err := childproc.Suspend(p.Cmd.Process, stop); err != nil {
		return fmt.Errorf("%v cannot be %s: %w", id, done, err)
	}
	p.setPaused(stop)
	s.news.tell("%v was %s by %s", id, done, byPage)
	s.hub.Tell(body)
	return nil
}

// restart starts a node that is down on the same data. One that ran on memory has none: a new node
// takes its place.
func (s *Supervisor) restart(id raft.NodeID) error {
	s.mu.Lock()
	p, err := s.known(id)
	if err == nil {
		err = p.whyGone()
	}
	switch {
	case err != nil:
	case s.stopping:
		err = errEnding
	case p.Cmd != nil:
		err = fmt.Errorf("%v is running", id)
	}
	empty := err == nil && p.HasRun && (s.cfg.Store == "memory" || !s.hasData(id))
	s.mu.Unlock()
	switch {
	case err != nil:
		return err
	case empty:
		return s.replace(id, byPage)
	}
	return s.launch(id, byPage)
}

// checkActive returns an error unless the server is running and not paused.
func (s *Supervisor) checkActive(id raft.NodeID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := s.running(id)
	if err == nil && p.Paused {
		err = fmt.Errorf("%v is paused; it does nothing until it is resumed", id)
	}
	return err
}

func (s *Supervisor) campaign(ctx context.Context, id raft.NodeID) error {
	if err := s.checkActive(id); err != nil {
		return err
	}
	return s.sender().Campaign(ctx, id)
}

// snapshot asks a server to take a snapshot and compact its log. An id of 0 selects all servers
// that are running and not paused.
func (s *Supervisor) snapshot(ctx context.Context, id raft.NodeID) error {
	if id == 0 {
		inactive := func(id raft.NodeID) bool { return s.checkActive(id) != nil }
		return s.sender().Snapshot(ctx, slices.DeleteFunc(s.roster.ids(), inactive)...)
	}
	if err := s.checkActive(id); err != nil {
		return err
	}
	return s.sender().Snapshot(ctx, id)
}

// submit sends a write or a read to a server, or to the leader (0). It does not wait for the
// response, which viewers receive as an event.
func (s *Supervisor) submit(cmd trace.Command) error {
	request, err := control.NewRequest(cmd, s.cfg.Machine)
	if err != nil {
		return err
	}
	id := cmd.Node
	if id == 0 {
		id, _ = s.entry()
	}
	if id == 0 {
		return control.ErrNoServer
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := s.running(id); err != nil {
		return err
	}
	if s.stopping {
		return errEnding
	}
	if err := control.CheckWaiting(s.writes); err != nil {
		return err
	}
	s.writes++
	s.wait.Go(func() {
		done := s.hub.TellRequest(request.Invocation(id))
		result := s.sender().Execute(s.ctx, id, request)
		done(result)
		s.cfg.Log.Debug("a viewer's request has ended", "node", id.String(), "outcome",
			result.Outcome.String())
		if cmd.Kind == trace.CommandRead && result.Outcome == raft.OutcomeOK {
			s.hub.TellRead(cmd.Key, result.Value, result.Index)
		}
		s.mu.Lock()
		s.writes--
		s.mu.Unlock()
	})
	return nil
}

func (s *Supervisor) sender() control.Sender { return s.sendToNode }

// sendToNode sends a request to a node, signed with the cluster secret.
func (s *Supervisor) sendToNode(ctx context.Context, id raft.NodeID, method, path string,
	body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+s.roster.addr(id)+path,
		bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	return s.asker.Do(req)
}
