package groups

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/groupsync"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Handler returns the handler for the server's port. It routes each request to the group that is
// named in the path, or to the first group if the path names none. Call it after Start.
func (s *Set) Handler() http.Handler {
	first, guard := s.first.routes(), s.first.api.Guard
	unknown := guard.Wrap(guard.Client(http.HandlerFunc(s.serveUnknown)))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, inner := api.SplitGroup(r)
		switch g := s.find(name); {
		case name == "" || name == wire.FirstGroup:
			first.ServeHTTP(w, inner)
		case g == nil:
			unknown.ServeHTTP(w, r)
		default:
			g.routes().ServeHTTP(w, inner)
		}
	})
}

// routes returns the group's HTTP handler, which is built on first use.
func (g *group) routes() http.Handler {
	g.handlerOnce.Do(func() { g.handler = g.api.Guard.Wrap(g.api.Routes()) })
	return g.handler
}

// serveUnknown writes the error response for a request to a group that this server does not run.
func (s *Set) serveUnknown(w http.ResponseWriter, r *http.Request) {
	meter := s.first.api.Meter
	name, _ := api.SplitGroup(r)
	if err := s.confirmAbsent(r.Context(), name); err != nil {
		meter.WriteError(w, respond.ProblemOf(err))
		return
	}
	var names []string
	for _, g := range s.all() {
		names = append(names, g.name)
	}
	meter.WriteError(w, &respond.Problem{Status: http.StatusNotFound, Code: errcode.UnknownGroup,
		Text: "there is no group " + respond.Quote(name) + "; there are: " +
			strings.Join(names, ", ")})
}

// confirmAbsent returns nil if the cluster has no group of that name, and otherwise an error that
// clients retry. Clients treat 404 as final, so a lagging server must not return 404 merely because
// it has not yet applied the catalog entry that creates the group. Without a catalog, only a
// restart can start a group, so the error for a group that other servers run is final too.
func (s *Set) confirmAbsent(ctx context.Context, name string) error {
	first := s.first.api
	if !first.HoldsGroups() && slices.Contains(s.first.node.Record().Groups, name) {
		return &respond.Problem{Status: http.StatusNotFound, Code: errcode.UnknownGroup,
			Text: groupsync.NotRunning(s.first.node.Raft.ID, name).Error()}
	}
	if !first.HoldsGroups() || catalog.CheckName(name) != nil {
		return nil
	}
	if !slices.Contains(s.first.cfg.Groups, name) {
		ctx, cancel := context.WithTimeout(ctx, first.Timeout)
		defer cancel()
		// A linearizable read waits until this server has applied all committed entries.
		if _, _, err := first.Read(ctx, nil); err != nil {
			return err
		}
		if list, err := first.KnownGroups(ctx); err != nil || list[name] == nil {
			return err
		}
	}
	if err := s.first.cfg.checkCanAddGroups(); err != nil {
		return err
	}
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Text: "the group " + name + " has not started on this server yet; try again"}
}

// Status returns this server's view of each group, starting with the first group. Call it after
// Start.
func (s *Set) Status() []wire.GroupStatus {
	var all []wire.GroupStatus
	for _, g := range s.all() {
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

// serveList handles GET /v1/groups.
func (s *Set) serveList(w http.ResponseWriter, _ *http.Request) {
	respond.WriteJSON(w, http.StatusOK, wire.Groups{Groups: s.Status()})
}

// checkRequest validates the body of POST /v1/groups and fills in the default state machine.
func (s *Set) checkRequest(req *wire.GroupRequest) error {
	if err := catalog.CheckName(req.Name); err != nil {
		return respond.BadRequest(err.Error())
	}
	if err := s.first.cfg.checkCanAddGroups(); err != nil {
		return err
	}
	if req.Machine == "" {
		req.Machine = "kv" // only a first group with this machine can add groups
	}
	if _, err := machine.New(req.Machine); err != nil {
		return respond.BadRequest(err.Error())
	}
	if req.Name == wire.FirstGroup {
		return &respond.Problem{Status: http.StatusConflict, Text: "the group " + wire.FirstGroup +
			" is always there"}
	}
	return nil
}

// confirmNew passes on an operator's confirmation that a group may start empty. It returns false if
// this server does not run the group.
func (s *Set) confirmNew(name string) bool {
	g := s.find(name)
	if g != nil {
		g.node.ConfirmNew()
	}
	return g != nil
}

// awaitLeader waits until a newly added group runs on this server and has a leader, or until ctx is
// cancelled. It returns the group's status, which is the response to POST /v1/groups.
func (s *Set) awaitLeader(ctx context.Context, name string) any {
	for ; ; timeutil.Sleep(ctx, pollInterval) {
		g := s.find(name)
		if g != nil && (g.node.Status().Leader != 0 || ctx.Err() != nil) {
			return g.status()
		}
		if ctx.Err() != nil {
			return wire.GroupStatus{Name: name}
		}
	}
}
