package server

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// handler answers the requests of the port, each by the group that it names.
func (s *Server) handler() http.Handler {
	first := s.api.Guard.Wrap(s.api.Routes())
	unknown := s.api.Guard.Wrap(s.api.Guard.Client(http.HandlerFunc(s.unknownGroup)))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, inner := api.OfGroup(r)
		switch g := s.find(name); {
		case name == "" || name == FirstGroup:
			first.ServeHTTP(w, inner)
		case g == nil:
			unknown.ServeHTTP(w, r)
		default:
			g.routes().ServeHTTP(w, inner)
		}
	})
}

// routes returns the handler of a group beside the first one. It is made when it is first needed.
func (g *group) routes() http.Handler {
	g.routing.Do(func() { g.handler = g.api.Guard.Wrap(g.api.Routes()) })
	return g.handler
}

// unknownGroup answers a request to a group that this server does not have.
func (s *Server) unknownGroup(w http.ResponseWriter, r *http.Request) {
	name, _ := api.OfGroup(r)
	if err := s.confirmAbsent(r.Context(), name); err != nil {
		s.api.Meter.Refuse(w, respond.ProblemOf(err))
		return
	}
	var names []string
	for _, g := range s.groups() {
		names = append(names, g.name)
	}
	s.api.Meter.Refuse(w, &respond.Problem{Status: http.StatusNotFound, Text: "there is no group " +
		respond.Quote(name) + "; there are: " + strings.Join(names, ", ")})
}

// confirmAbsent returns nil if the cluster has no group of that name, and otherwise an error that
// clients retry. A server starts a group only after it has applied the group's entry in the list,
// and clients treat 404 as final, so the local state is not enough to answer.
func (s *Server) confirmAbsent(ctx context.Context, name string) error {
	if !s.api.HoldsGroups() || CheckGroup(name) != nil {
		return nil
	}
	if !slices.Contains(s.cfg.Groups, name) {
		ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
		defer cancel()
		if _, _, err := s.api.Read(ctx, nil); err != nil { // waits for all committed entries
			return err
		}
		if list, err := s.api.KnownGroups(ctx); err != nil || list[name] == nil {
			return err
		}
	}
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Text: "the group " + name + " has not started on this server yet; try again"}
}

// Groups returns the state of all groups as this server knows it, the first group first. It must
// not be called before Start.
func (s *Server) Groups() []wire.GroupStatus {
	var all []wire.GroupStatus
	for _, g := range s.groups() {
		all = append(all, g.status())
	}
	return all
}

func (g *group) status() wire.GroupStatus {
	m := g.api.Metadata()
	return wire.GroupStatus{Name: g.name, Machine: m.Machine, Term: m.Term, Leader: m.Leader,
		Configuration: m.Configuration, CommitIndex: m.Nodes[0].CommitIndex,
		Resting: g.node.Quiescent()}
}

// serveGroups answers GET /v1/groups.
func (s *Server) serveGroups(w http.ResponseWriter, _ *http.Request) {
	respond.WriteJSON(w, http.StatusOK, wire.Groups{Groups: s.Groups()})
}

// checkGroup completes a request for another group, or returns what is wrong with it.
func (s *Server) checkGroup(g *wire.GroupRequest) error {
	if err := CheckGroup(g.Name); err != nil {
		return respond.BadRequest(err.Error())
	}
	if g.Machine == "" {
		g.Machine = s.machine.Name()
	}
	if _, err := machine.New(g.Machine); err != nil {
		return respond.BadRequest(err.Error())
	}
	if g.Name == FirstGroup {
		return &respond.Problem{Status: http.StatusConflict, Text: "the group " + FirstGroup +
			" is always there"}
	}
	return nil
}

// added waits until a group that was added has a leader here, and returns its state.
func (s *Server) added(ctx context.Context, name string) any {
	for ; ; wsconn.Sleep(ctx, groupPause) {
		g := s.find(name)
		if g != nil && (g.node.Status().Leader != 0 || ctx.Err() != nil) {
			return g.status()
		}
		if ctx.Err() != nil {
			return wire.GroupStatus{Name: name}
		}
	}
}

// groupPause is how often it is looked whether a group has a leader.
const groupPause = 10 * time.Millisecond
