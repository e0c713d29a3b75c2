package survey

// This file finds out which servers run which Raft groups.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/wire"
)

// Inventory is what all reachable servers together know of a cluster's groups.
type Inventory struct {
	// Groups has the newest status of each group, starting with the first group. A group that none
	// of the servers has reported on has only its name.
	Groups []wire.GroupStatus
	// WithData names the groups that have had data. It omits a mistyped name in --groups.
	WithData []string
	// HasLeader is false if no server knows a leader of the first group. The servers may then be
	// empty, and know of no group yet.
	HasLeader bool
}

// TakeInventory asks the endpoints, and all members that they list, for their groups.
func TakeInventory(ctx context.Context, c Cluster) (*Inventory, error) {
	s, err := Inspect(ctx, c)
	if err != nil {
		return nil, err
	}
	names, err := s.discover(ctx)
	if err != nil {
		return nil, fmt.Errorf("no server has listed its groups: %w", err)
	}
	s.fetchMissingGroupStatuses(ctx)
	all := &Inventory{WithData: s.inventory(), HasLeader: s.Leader != 0}
	isComplete := s.Record != nil && s.Record.AllGroups
	for _, name := range append([]string{wire.FirstGroup}, names...) {
		g := s.collector.newestStatus(name)
		all.Groups = append(all.Groups, g)
		// The inventory may be incomplete, and the commit index may be 0 after a restart.
		if g.CommitIndex > 0 || (g.Term > 0 && !isComplete) {
			all.WithData = append(all.WithData, name)
		}
	}
	return all, nil
}

// fetchMissingGroupStatuses requests the status of each group that is known only by name. That
// happens if the members that run the group were surveyed through forwarded requests. /v1/groups
// cannot be forwarded, so this function contacts those members directly.
func (s *Survey) fetchMissingGroupStatuses(ctx context.Context) {
	c := s.collector
	ctx, cancel := context.WithTimeout(ctx, c.remote.Round(gracePeriod).Grace)
	defer cancel()
	lacksStatus := func(name string) bool { return c.newestStatus(name).Machine == "" }
	for _, m := range s.Servers {
		r := c.find(func(r *report) bool { return r.Err == nil && r.member == m.ID })
		if r != nil && slices.ContainsFunc(r.groups, lacksStatus) {
			direct := report{Address: m.Address}
			// A member behind a tunnel is unreachable. Its groups are then listed without a status.
			_ = c.listGroups(ctx, &direct)
			r.running = direct.running
		}
	}
}

// newestStatus returns the status of a group with the highest term, and then commit index.
func (c *collector) newestStatus(name string) wire.GroupStatus {
	newest := wire.GroupStatus{Name: name}
	for _, r := range c.reports {
		for _, g := range r.running {
			if g.Name == name && cmp.Or(cmp.Compare(g.Term, newest.Term),
				cmp.Compare(g.CommitIndex, newest.CommitIndex)) >= 0 {
				newest = g
			}
		}
	}
	return newest
}

// inventory returns the names in the inventories of all servers that have responded.
func (s *Survey) inventory() (names []string) {
	for _, status := range s.statuses {
		if status.Record != nil {
			names = append(names, status.Record.Groups...)
		}
	}
	return names
}

// discover returns the other groups that a member or a former member runs, or that are in an
// inventory. A request for the list cannot be forwarded, so the groups of a member behind a tunnel
// come from its metrics. discover returns an error if all requests fail.
func (s *Survey) discover(ctx context.Context) (names []string, err error) {
	c := s.collector
	names = s.inventory()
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
	r.listed, r.running = true, list.Groups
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
			routes = append(routes, report{Err: missing, member: r.ID})
		}
	}
	return routes
}
