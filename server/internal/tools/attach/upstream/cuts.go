package upstream

// A controller makes only expiring cuts, so that a cluster recovers by itself if this process dies.
// Both ends of a link get each cut. It therefore holds if one of them is down or restarts.
// Package cutlease explains how several controllers share a cut.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/node/cutlease"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// checkFaultsAllowed returns an error if a member is known to run without --allow-faults.
func (g *controller) checkFaultsAllowed(s *servers) error {
	var refusing []raft.NodeID
	for _, id := range s.members {
		if allows, responded := g.allowsFaults[id]; responded && !allows {
			refusing = append(refusing, id)
		}
	}
	if len(refusing) > 0 {
		return fmt.Errorf("cuts, elections and snapshots need --allow-faults on every server; "+
			"restart %s with it", wordlist.Servers(refusing))
	}
	return nil
}

// checkCutsExpire returns an error unless every member allows expiring cuts. For a member that does
// not respond, its last response counts.
func (g *controller) checkCutsExpire(s *servers) error {
	if err := g.checkFaultsAllowed(s); err != nil {
		return err
	}
	for _, id := range s.members {
		if _, responded := g.allowsFaults[id]; !responded {
			return fmt.Errorf("cannot cut links: %v has not confirmed that it supports expiring "+
				"cuts; start it with --allow-faults, and check that this machine can reach it", id)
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

	active, own := s.cuts(true), directionsOf(g.own)
	if cmd.Kind == trace.CommandHealAll {
		heal = slices.Concat(heal, active, own, s.cuts(false)) // also the links of removed servers
	}

	if len(cut) > 0 {
		if err := cmp.Or(g.checkCutsExpire(s), s.checkAnyEndResponds(cut)); err != nil {
			return err
		}
	} else if permanent := intersect(heal, s.cuts(false)); len(permanent) > 0 &&
		len(intersect(heal, slices.Concat(active, own))) == 0 {
		return fmt.Errorf("these cuts were not made from the page, so it does not heal them: %s; "+
			"POST an empty JSON object to /v1/admin/cut on each server that has them",
			survey.FormatLinks(permanent))
	}

	known := append(s.cutStates(), &wire.CutState{Healed: g.healed})
	g.healed = cutlease.Merge(g.healed, cutlease.Stamp(heal, time.Now(), known...))
	g.own = slices.DeleteFunc(g.own, func(c wire.LinkChange) bool {
		return slices.Contains(heal, c.Direction)
	})

	held, added := g.heldCuts(s), cutlease.Stamp(cut, time.Now(), known...)
	if err := g.postCuts(ctx, s, cutlease.Merge(held, added), heal); err != nil {
		// Undo a partial cut. If that fails too, the cut expires, because it is not renewed.
		ctx, cancel := context.WithTimeout(g.cluster.ctx, remote.StatusRound.Timeout)
		defer cancel()
		_ = g.postCuts(ctx, s, held, nil)
		return err
	}

	g.own = cutlease.Merge(g.own, added)
	g.printCuts()
	return nil
}

// printCuts prints the links that are cut from the page, in the terminal of 'raftarium attach'.
func (g *controller) printCuts() {
	line := "links cut from the page: " + cmp.Or(survey.FormatLinks(directionsOf(g.own)), "none")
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

// dropEndedCuts collects the servers' heals. It then drops the cuts that were healed, and those
// that heldCuts omits although the servers at both ends of the link respond.
// The caller must hold g.mu.
func (g *controller) dropEndedCuts(s *servers) {
	for _, state := range s.cutStates() {
		g.healed = cutlease.Merge(g.healed, state.Healed)
	}
	before, held := len(g.own), g.heldCuts(s)
	g.own = slices.DeleteFunc(cutlease.Unhealed(g.own, g.healed), func(c wire.LinkChange) bool {
		bothRespond := s.responding[c.From] != nil && s.responding[c.To] != nil
		return bothRespond && !slices.Contains(held, c)
	})
	if len(g.own) < before {
		g.printCuts()
	}
}

// heldCuts returns the controller's cuts that a responding server still has. The others must not be
// restored, because they may have been healed before the servers restarted.
func (g *controller) heldCuts(s *servers) []wire.LinkChange {
	return slices.DeleteFunc(slices.Clone(g.own), func(c wire.LinkChange) bool {
		return !slices.ContainsFunc(s.cutStates(), func(state *wire.CutState) bool {
			return slices.Contains(directionsOf(state.Owners[g.owner]), c.Direction)
		})
	})
}

// renewCuts renews the controller's cuts, restores them on a server that has restarted, and sends
// the heals to a server that has missed them. The caller must hold g.mu.
func (g *controller) renewCuts(ctx context.Context, s *servers) {
	held := g.heldCuts(s)
	missesHeals := func(state *wire.CutState) bool { return !slices.Equal(state.Healed, g.healed) }
	if len(held) > 0 || slices.ContainsFunc(s.cutStates(), missesHeals) {
		_ = g.postCuts(ctx, s, held, nil) // the next poll tries again
	}
}

// close releases the controller's cuts. Those on unreachable servers are left to expire.
func (g *controller) close() {
	defer g.pool.HTTP.CloseIdleConnections()
	if len(g.own) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
		defer cancel()
		_ = g.postCuts(ctx, askServers(ctx, g.pool), nil, nil)
	}
}

// postCuts replaces the controller's lease with cuts on all responding servers that allow faults,
// and removes the ownerless cuts that heal lists. It returns the first error.
func (g *controller) postCuts(ctx context.Context, s *servers, cuts []wire.LinkChange,
	heal []wire.Direction) error {
	g.sequence++
	ids := s.respondingIDs()
	errs := make([]error, len(ids))
	var posts sync.WaitGroup
	for i, id := range ids {
		state := s.responding[id].CutState
		if state == nil {
			continue
		}
		request := wire.ExpiringCutRequest{Heal: heal, Lease: &wire.CutLease{Owner: g.owner,
			Sequence: g.sequence, Boot: state.Boot, Cuts: cuts, Healed: g.healed}}
		body, _ := json.Marshal(request) // cannot fail for this type
		posts.Go(func() { errs[i] = s.sender().Post(ctx, id, "/v1/admin/expiring-cut", body) })
	}
	posts.Wait()
	return cmp.Or(errs...)
}

func directionsOf(changes []wire.LinkChange) (directions []wire.Direction) {
	for _, c := range changes {
		directions = append(directions, c.Direction)
	}
	return directions
}

// intersect returns the elements of a that are also in b.
func intersect(a, b []wire.Direction) []wire.Direction {
	return slices.DeleteFunc(slices.Clone(a), func(d wire.Direction) bool {
		return !slices.Contains(b, d)
	})
}
