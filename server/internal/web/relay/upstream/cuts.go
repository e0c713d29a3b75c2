package upstream

// A controller makes only expiring cuts, so that a cluster recovers by itself if this process dies.
// Both ends of a link get each cut. It therefore holds if one of them is down or restarts.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/admin/survey"
	"github.com/raftarium/raftarium/server/internal/control"
	"github.com/raftarium/raftarium/server/wire"
)

// checkFaultsAllowed returns an error if a member is known to run without --allow-faults.
func (g *controller) checkFaultsAllowed(s *servers) error {
	var refusing []raft.NodeID
	for _, id := range s.members {
		if allows := g.allowsFaults[id]; allows != nil && !*allows {
			refusing = append(refusing, id)
		}
	}
	if len(refusing) > 0 {
		return fmt.Errorf("cuts, elections and snapshots need --allow-faults on every server; "+
			"restart %s with it", wordlist.Servers(refusing))
	}
	return nil
}

// checkCutsExpire returns an error unless every member supports and allows expiring cuts. For a
// member that does not respond, its last response counts.
func (g *controller) checkCutsExpire(s *servers) error {
	if err := g.checkFaultsAllowed(s); err != nil {
		return err
	}
	for _, id := range s.members {
		switch allows, responded := g.allowsFaults[id]; {
		case !responded:
			return fmt.Errorf("cannot cut links: %v has not confirmed that it supports expiring "+
				"cuts; start it with --allow-faults, and check that this machine can reach it", id)
		case allows == nil:
			return fmt.Errorf("%v runs a version without expiring cuts; upgrade it, and start it "+
				"with --allow-faults", id)
		}
	}
	return nil
}

// changeLinks carries out a command that cuts or heals links. The caller must hold g.mu.
func (g *controller) changeLinks(ctx context.Context, s *servers, cmd *trace.Command) error {
	cut, heal, err := control.Links(cmd, s.members)
	if err != nil {
		return err
	}
	active := s.cuts(true)
	if cmd.Kind == trace.CommandHealAll {
		heal = slices.Concat(active, g.own, s.cuts(false)) // also the links of removed servers
	}
	if len(cut) > 0 {
		if err := cmp.Or(g.checkCutsExpire(s), s.checkAnyEndResponds(cut)); err != nil {
			return err
		}
	} else if permanent := intersect(heal, s.cuts(false)); len(permanent) > 0 &&
		len(intersect(heal, slices.Concat(active, g.own))) == 0 {
		return fmt.Errorf("these cuts were not made from the page, so it does not heal them: %s; "+
			"POST an empty JSON object to /v1/admin/cut on each server that has them",
			survey.FormatLinks(permanent))
	}
	g.own = without(g.own, heal)
	if err := s.postCuts(ctx, wire.ExpiringCutRequest{Cut: cut, Heal: heal}); err != nil {
		// Undo a partial cut. If that fails too, the cut expires, because it is not renewed.
		ctx, cancel := context.WithTimeout(g.cluster.ctx, statusRound.Timeout)
		defer cancel()
		_ = s.postCuts(ctx, wire.ExpiringCutRequest{Heal: without(cut, active)})
		return err
	}
	g.own = append(without(g.own, cut), cut...)
	g.printCuts()
	return nil
}

// printCuts prints the links that are cut from the page, in the terminal of 'raftarium attach'.
func (g *controller) printCuts() {
	line := "links cut from the page: " + cmp.Or(survey.FormatLinks(g.own), "none")
	if g.group != "" {
		line = "group " + g.group + ": " + line
	}
	g.cluster.print(line)
}

// checkAnyEndResponds returns an error if none of the servers on the given links responds.
func (s *servers) checkAnyEndResponds(cuts []wire.Direction) error {
	for _, d := range cuts {
		if s.responding[d.From] != nil || s.responding[d.To] != nil {
			return nil
		}
	}
	return errors.New("neither end of this link is responding")
}

// renewCuts renews the cuts that this controller has made, and restores them on a server that has
// restarted. It drops those that have ended at both ends, so that it does not renew a later cut by
// another process. The caller must hold g.mu.
func (g *controller) renewCuts(ctx context.Context, s *servers) {
	var request wire.ExpiringCutRequest
	for _, d := range g.own {
		switch responding, cutting := s.countEnds(d); {
		case cutting == 0 && responding == 2:
			continue
		case cutting == 1 && responding == 2:
			request.Cut = append(request.Cut, d)
		}
		request.Renew = append(request.Renew, d)
	}
	if len(request.Renew) < len(g.own) {
		g.own = request.Renew
		g.printCuts()
	}
	if len(g.own) > 0 {
		_ = s.postCuts(ctx, request) // the next poll tries again
	}
}

// countEnds returns how many of a link's two servers have responded, and how many of those have it
// among their expiring cuts.
func (s *servers) countEnds(d wire.Direction) (responding, cutting int) {
	for _, id := range []raft.NodeID{d.From, d.To} {
		if v := s.responding[id]; v != nil {
			responding++
			if slices.ContainsFunc(v.Cuts, func(c wire.CutLink) bool {
				return c.Direction == d && c.ExpiresInMillis > 0
			}) {
				cutting++
			}
		}
	}
	return responding, cutting
}

// close heals the cuts that this controller has made. Those that it cannot heal expire.
func (g *controller) close() {
	defer g.pool.HTTP.CloseIdleConnections()
	if len(g.own) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
		defer cancel()
		_ = askServers(ctx, g.pool).postCuts(ctx, wire.ExpiringCutRequest{Heal: g.own})
	}
}

// postCuts sends a request to all responding servers that accept it, in parallel, and returns the
// first error.
func (s *servers) postCuts(ctx context.Context, r wire.ExpiringCutRequest) error {
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	ids := s.respondingIDs()
	errs := make([]error, len(ids))
	var posts sync.WaitGroup
	for i, id := range ids {
		if allows := s.responding[id].AllowFaults; allows != nil && *allows {
			posts.Go(func() {
				errs[i] = s.sender().Post(ctx, id, "/v1/admin/expiring-cut", body)
			})
		}
	}
	posts.Wait()
	return cmp.Or(errs...)
}

// without returns the elements of a that are not in b.
func without(a, b []wire.Direction) []wire.Direction {
	return slices.DeleteFunc(slices.Clone(a), func(d wire.Direction) bool {
		return slices.Contains(b, d)
	})
}

// intersect returns the elements of a that are also in b.
func intersect(a, b []wire.Direction) []wire.Direction { return without(a, without(a, b)) }
