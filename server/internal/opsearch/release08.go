package opsearch

// This file models how release 0.8 differs from the current founders.Gate and groupsync. It keeps
// no inventory of groups, founds any empty group whose initial voters are obsolete, and never lets
// a learner campaign on its own when all voters are empty or waiting.

import (
	"bytes"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

func record08(r *wire.Record) *wire.Record {
	return &wire.Record{Voters: r.Voters, Machine: r.Machine, HasData: r.HasData,
		Members: r.Members}
}

// rewrite08 returns the text of the founders file after release 0.8 has saved it. That release
// drops the inventory, but writes the file only if something else has changed.
func rewrite08(text string, file founders.File) string {
	old := founders.Parse(text, "kv")
	hadInventory := old.AllGroups || old.Latecomer || old.Groups != nil
	for _, f := range []*founders.File{&old, &file} {
		f.Groups, f.AllGroups, f.Latecomer = nil, false, false
	}
	if hadInventory && bytes.Equal(old.Encode(), file.Encode()) {
		return text
	}
	return string(file.Encode())
}

// core08 ignores the orders of the current gate, which steer08 replaces.
type core08 struct{ *host.Host }

func (core08) Suspend([]raft.NodeID) {}
func (core08) Join([]raft.NodeID)    {}
func (core08) Found([]raft.NodeID)   {}
func (core08) StandIn()              {}

func (g *currentGate) steer08() {
	r, first, voters := g.r, g.r.server.replicas[0], g.InitialVoters()
	current, unknown := first.config.Voters, g.View().Record.Voters == nil
	obsolete := slices.ContainsFunc(voters, func(id raft.NodeID) bool {
		return !slices.Contains(current, id)
	})
	switch {
	case g.View().Holders != nil:
		r.host.Suspend(voters)
	case r.status.Last.Index > 0 || r.group == 0:
		r.host.Join(voters)
	case first.holders() != nil || first.status.Leader == 0 || first.status.Joint ||
		!first.config.Member(r.server.id):
		r.host.Suspend(voters)
	case obsolete || (unknown && 2*len(voters) <= len(current)):
		r.host.Found(current)
	case unknown || !slices.Equal(voters, g.configured):
		r.host.Found(voters)
	default:
		r.host.Join(voters)
	}
	g.Steer(core08{r.host})
}

// copyOwnView models how the leader of the second group follows the first group in release 0.8 and
// earlier: it copies its own server's configuration, however old that is.
func (r *replica) copyOwnView() {
	first := r.server.replicas[0]
	if r.status.Role == raft.Leader && !r.status.Changing && !first.status.Joint &&
		r.status.Config != first.status.Config {
		r.follow(&raft.Change{Vote: first.config.Voters, Learn: first.config.Learners,
			Remove: slices.DeleteFunc(slices.Clone(r.members), first.config.Member)})
	}
}
