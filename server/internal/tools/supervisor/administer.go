package supervisor

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/wire"
)

// changeTime limits a request to the leader. It is long because new servers have to catch up.
const changeTime = 45 * time.Second

// askLeader asks the leader, as its supervisor, and waits for the answer. It gives up when that
// node can answer no more. A request that is made byPage gets a receipt.
func (s *Supervisor) askLeader(ctx context.Context, path string, body any, by string) error {
	leader := leaderOf(s.hub.State())
	if leader == nil {
		return control.NoLeader(s.noLeader().Error())
	}
	s.mu.Lock()
	p, err := s.running(leader.ID)
	var works context.Context
	if err == nil {
		works = p.works
	}
	s.mu.Unlock()
	if err != nil || works.Err() != nil {
		return control.LeaderDown(leader.ID)
	}
	ctx, cancel := context.WithTimeout(ctx, changeTime)
	defer cancel()
	defer context.AfterFunc(works, cancel)()
	done := func(trace.Returned) {}
	if by == byPage {
		done = s.hub.TellRequest(control.AdminInvocation(leader.ID, body))
	}
	err = s.sender().PostToLeader(ctx, leader.ID, path, body)
	done(control.Result(err))
	return err
}

// soon calls ask and returns its error if it fails quickly. Otherwise ask goes on in the
// background, and a failure is reported to viewers and on the terminal.
func (s *Supervisor) soon(what string, ask func(context.Context) error) error {
	s.mu.Lock()
	if s.stopping {
		s.mu.Unlock()
		return errEnding
	}
	wait := control.Start(&s.wait, func() error { return ask(s.ctx) }, func(err error) {
		if s.ctx.Err() == nil {
			s.say("%s failed: %v", what, err)
		}
	})
	s.mu.Unlock()
	return wait()
}

// transfer asks the leader to hand over to a node, or to whoever is best (0).
func (s *Supervisor) transfer(ctx context.Context, to raft.NodeID, by string) error {
	if to != 0 {
		if _, err := s.node(to); err != nil {
			return err
		}
	}
	return s.askLeader(ctx, control.TransferPath, wire.TransferRequest{Node: to}, by)
}

// change asks the leader for another configuration. Nodes that it names and that there are not yet
// are started.
func (s *Supervisor) change(ctx context.Context, c raft.Change, by string) error {
	for _, id := range slices.Concat(c.Vote, c.Learn) {
		if p, err := s.node(id); err == nil {
			if p.heir != 0 {
				return fmt.Errorf("%v cannot take part again: %v replaces it", id, p.heir)
			}
			continue
		}
		if err := s.newcomer(id); err != nil {
			return err
		}
	}
	return s.tryChange(ctx, c, by)
}

// newcomer starts a node that there was not, with an empty store.
func (s *Supervisor) newcomer(id raft.NodeID) error {
	s.mu.Lock()
	err := s.checkCanJoin(0)
	if err == nil {
		err = s.roster.admit(id)
	}
	if s.stopping {
		err = errEnding
	}
	if err == nil {
		s.nodes[id] = &process{id: id, fresh: true}
	}
	s.mu.Unlock()
	if err != nil {
		return err
	}
	s.say("%v starts with an empty store", id)
	return s.join(id, nil)
}

// node finds a node and takes the lock for it.
func (s *Supervisor) node(id raft.NodeID) (*process, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.known(id)
}

// admin answers POST /v1/admin/transfer, change and wipe.
func (f *front) admin(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), changeTime)
	defer cancel()
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // the body is bounded
	var err error
	switch what := r.PathValue("what"); what {
	case "transfer":
		var t wire.TransferRequest
		if err = decode(r, writeparams.Plain, &t); err == nil {
			err = f.super.transfer(ctx, t.Node, byAdmin)
		}
	case "change":
		var c wire.ChangeRequest
		if err = decode(r, writeparams.Change, &c); err == nil && len(c.Addresses) > 0 {
			err = respond.BadRequest("leave out addresses: 'raftarium run' chooses them itself")
		}
		if err == nil {
			err = f.super.change(ctx, raft.Change{Vote: c.Vote, Learn: c.Learn, Remove: c.Remove,
				Joint: c.Joint}, byAdmin)
		}
	case "wipe":
		var t wire.TransferRequest
		if err = decode(r, writeparams.Plain, &t); err == nil {
			err = f.super.wipe(ctx, t.Node, byAdmin)
		}
	default:
		respond.WriteProblem(w, api.NoPath(r))
		return
	}
	f.answered(w, err)
}

// answered says what became of something that was asked for.
func (f *front) answered(w http.ResponseWriter, err error) {
	var p *respond.Problem
	switch {
	case err == nil:
		respond.WriteJSON(w, http.StatusOK, wire.Accepted{Accepted: true})
		return
	case !errors.As(err, &p):
		p = &respond.Problem{Status: http.StatusConflict, Text: err.Error()}
	}
	respond.WriteProblem(w, p)
}

// decode checks a request's query, and reads its body, which must be what v is and no more.
func decode(r *http.Request, route writeparams.Route, v any) error {
	if err := route.Check(r); err != nil {
		return err
	}
	_, err := api.ReadJSON(r, "the request body", v)
	return err
}
