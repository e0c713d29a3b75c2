package founders

// This file decides what a learner does if no voter can lead (rules 26 and 27).

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// hasNoCandidate reports whether this server is a learner with data, and no voter will campaign,
// because each is empty or waiting.
func (g *Gate) hasNoCandidate() bool {
	if !g.hasData() || !g.config.Member(g.id) || g.config.Voter(g.id) {
		return false
	}
	return !slices.ContainsFunc(g.config.Voters, func(id raft.NodeID) bool {
		r := g.recordOf(id)
		return r == nil || (r.HasData && !r.Waiting)
	})
}

// mustStandIn reports whether this learner campaigns in place of the voters. It does not if an
// empty voter has a data directory, because that voter's volume may only be unmounted, and have
// acknowledged writes that the learner lacks. If the learner's configuration is obsolete, rule 18
// keeps the voters that know of a better log from electing it.
func (g *Gate) mustStandIn() bool {
	return g.hasNoCandidate() && !slices.ContainsFunc(g.config.Voters, func(id raft.NodeID) bool {
		r := g.recordOf(id)
		return !r.HasData && !r.Memory
	})
}

// isStranded returns the value of wire.Record.Stranded.
func (g *Gate) isStranded() bool { return g.hasNoCandidate() && !g.mustStandIn() }

// describeStranded names the remedies for a stranded learner. The text is the same on the learner
// and on the voters, so that 'raftarium status' prints it once.
func (g *Gate) describeStranded(learner raft.NodeID, record *wire.Record) string {
	mount := mismatch.VolumeAdvice("a voter")
	if g.settings.Additional {
		mount += fmt.Sprintf(". All this applies only to the directory groups/%s: use it as DIR, "+
			"and take nothing else from the volume, because the rest is an older copy",
			g.settings.Name)
	}
	lost := "stop the learner and all other servers, and run 'raftarium restore --from-node' on " +
		"the learner's data directory. That creates a new cluster, and may lose writes"
	if record.Memory {
		lost = "keep the learner running, because its data is only in memory, and restart the " +
			"empty voters with the learner's version, --store memory and a new --data. The " +
			"learner then takes over, which may lose writes. To return to the file store, take a " +
			"backup and restore it"
	}
	return fmt.Sprintf("The learner %v has data that its voters lack. It does not take over, "+
		"because it may have missed acknowledged writes. Start any member that is down. %s. If "+
		"the voters' data is lost for good, %s", learner, mount, lost)
}
