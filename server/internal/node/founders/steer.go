package founders

// This file decides whether the core may campaign, and among which voters.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Core receives the orders of a Gate. host.Host implements it.
type Core interface {
	Suspend(voters []raft.NodeID)
	Join(voters []raft.NodeID)
	Found(voters []raft.NodeID)
	StandIn()
	PeerEmpty(peer raft.NodeID)
}

// order is one call to a Core.
type order struct {
	kind   raft.InputKind
	voters []raft.NodeID
}

// Steer passes to the core what the Gate has decided since the last call.
func (g *Gate) Steer(core Core) {
	switch {
	case g.steered:
	case g.order.kind == raft.InputSuspend:
		core.Suspend(g.order.voters)
	case g.order.kind == raft.InputFound:
		core.Found(g.order.voters)
	case g.order.kind == raft.InputStandIn:
		core.StandIn()
	default:
		core.Join(g.order.voters)
	}
	for _, id := range g.emptied {
		core.PeerEmpty(id)
	}
	g.steered, g.emptied = true, nil
}

// InitialVoters returns the value of raft.Config.Members.
func (g *Gate) InitialVoters() []raft.NodeID { return g.file.initialVoters() }

// expectedVoters returns the initial voters that an empty server assumes. An additional group that
// each server creates from its own settings has those of the first group, which may be unknown.
func (g *Gate) expectedVoters() []raft.NodeID {
	if g.first != nil {
		return g.first.Record.Voters
	}
	return g.settings.Raft.Members
}

func (g *Gate) nextOrder() order {
	voters := g.InitialVoters()
	switch {
	case g.waiting(), g.isMissingData(): // rule 28
		return order{raft.InputSuspend, voters}
	case g.mustStandIn(): // rule 27
		return order{raft.InputStandIn, nil}
	case g.hasData() || !g.settings.Additional:
		return order{raft.InputJoin, voters}
	case g.first == nil || g.first.currentVoters == nil: // rule 19
		return order{raft.InputSuspend, voters}
	case !g.isProvenNew() && !g.isConfirmedNew(): // rule 25
		return order{raft.InputSuspend, voters}
	case g.settings.FromCatalog:
		return order{raft.InputJoin, voters}
	case !g.isProvenNew(): // any voter may still have data, so all of them must vote
		return order{raft.InputFound, g.first.currentVoters}
	}

	// If the initial voters are unknown, the servers' lists may differ. A list is then usable only
	// if it is a majority of the current voters, so that it overlaps every other usable list.
	switch current, unknown := g.first.currentVoters, g.file.Voters == nil; {
	case len(without(voters, current...)) > 0 || (unknown && 2*len(voters) <= len(current)):
		return order{raft.InputFound, current} // rule 20
	case unknown || !slices.Equal(voters, g.settings.Raft.Members):
		return order{raft.InputFound, voters} // no server may fall back to its settings
	}
	return order{raft.InputJoin, voters}
}
