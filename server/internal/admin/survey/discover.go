package survey

// This file finds out which servers run which Raft groups.

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/server/internal/transport/endpoint"
	"github.com/raftarium/raftarium/server/internal/transport/errcode"
	"github.com/raftarium/raftarium/server/wire"
)

// discover returns the other groups that a member or a former member runs, or that are in the
// inventory. A request for the list cannot be forwarded, so the groups of a member behind a tunnel
// come from its metrics. discover returns an error if all requests fail.
func (s *Survey) discover(ctx context.Context) (names []string, err error) {
	c := s.collector
	if s.Record != nil {
		names = slices.Clone(s.Record.Groups)
	}
	for i := range c.reports {
		r := &c.reports[i]
		if r.Err == nil && r.member == 0 {
			err = c.listGroups(ctx, r)
		}
		if r.ID == 0 || slices.Contains(s.ids, r.ID) || ownStatus(&r.Metadata).LastIndex > 0 {
			names = append(names, r.groups...)
		}
	}
	if c.find(func(r *report) bool { return r.listed }) != nil {
		err = nil
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == wire.FirstGroup })
	slices.Sort(names)
	return slices.Compact(names), err
}

// listGroups completes the groups of a report.
func (c *collector) listGroups(ctx context.Context, r *report) error {
	ctx, cancel := context.WithTimeout(ctx, c.remote.Round(gracePeriod).Timeout)
	defer cancel()
	body, err := c.get(ctx, r.Address, "/v1/groups")
	if e, ok := errors.AsType[*endpoint.StatusError](err); ok && e.Status == http.StatusNotFound {
		return nil // release 0.1 has no groups
	}
	if err != nil {
		return err
	}
	var list wire.Groups
	if err := json.Unmarshal(body, &list); err != nil {
		return err
	}
	for i := range list.Groups {
		r.groups = append(r.groups, list.Groups[i].Name)
	}
	r.listed = true
	return nil
}

// routesTo returns the reports of the first group that show how to ask for another group's status.
// For a server that does not list the group, routesTo synthesizes the error response, because a
// real request would block on a read in the first group. Routes through such a server are omitted,
// because it cannot forward requests for the group.
func (s *Survey) routesTo(group string) (routes []report) {
	missing := &endpoint.StatusError{ErrorBody: wire.ErrorBody{Error: notStarted}}
	if s.Machine != "kv" {
		missing.Why = errcode.UnknownGroup
	}
	for _, r := range s.collector.reports {
		lacking := s.collector.find(func(via *report) bool {
			return via.Address == r.Address && via.listed && !slices.Contains(via.groups, group)
		})
		switch {
		case lacking == nil:
			routes = append(routes, r)
		case lacking.ID == r.ID:
			routes = append(routes, report{View: endpoint.View{Err: missing}, member: r.ID})
		}
	}
	return routes
}
