package founders

// This file decides whether an additional group without data is new.
//
// An empty group looks the same whether it is new or its data is on other servers. The first group
// therefore keeps an inventory: the names of the groups that have had data on any server. Servers
// announce it, and merge those of their peers, also for groups that they do not run.
//
// Earlier releases kept none, so an inventory may lack a group whose servers have all been removed.
// It is complete if it was started while a founder was still a voter, because every group includes
// the founders that are voters when it starts. A founder that has lost its disk does not count.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/wire"
)

// WithGroups returns a peer's record of the first group for Meet. Unless the peer has a complete
// inventory, the result also lists the groups in which the peer announces data.
func WithGroups(first *wire.Record, groups map[string]*wire.Record) *wire.Record {
	if first == nil || first.AllGroups {
		return first
	}
	record := *first
	for name, r := range groups {
		if r != nil && r.HasData {
			record.Groups = union(record.Groups, []string{name})
		}
	}
	return &record
}

// RecordGroup adds one of this server's groups to the inventory. It is an input of the first group,
// for each additional group whose View.Founded is true.
func (g *Gate) RecordGroup(name string) {
	g.file.Groups = union(g.file.Groups, []string{name})
	g.decide()
}

// ConfirmNew passes an operator's confirmation that an additional group has no data on any server.
// The confirmation is not persisted, and is discarded if any server turns out to have data.
func (g *Gate) ConfirmNew() {
	g.confirmed = true
	g.decide()
}

// updateInventory merges the peers' inventories into this server's, and decides whether the result
// is complete (rules 23 and 24).
func (g *Gate) updateInventory() {
	f, current := &g.file, g.currentVoters()
	if !g.hasData() {
		f.Latecomer = g.waiting()
		return
	}

	founders := f.Voters
	if founders == nil && len(without(f.Configured, current...)) == 0 {
		founders = f.Configured
	}
	surviving := without(founders, without(founders, current...)...)
	f.AllGroups = f.AllGroups || (slices.Contains(surviving, g.id) && !f.Latecomer)

	for _, p := range g.peers {
		if p.record == nil || !p.record.HasData || g.isForeign(&p) {
			continue
		}
		if current == nil && !g.config.Member(p.id) {
			continue
		}
		f.Groups = union(f.Groups, p.record.Groups)
		f.AllGroups = f.AllGroups || p.record.AllGroups ||
			(slices.Contains(surviving, p.id) && !p.record.Latecomer)
	}

	f.Latecomer = f.Latecomer && !f.AllGroups
}

// isProvenNew reports whether the first group's inventory shows that this group never had data. A
// group in the catalog needs no complete inventory, because only its recorded voters can found it.
// That is no protection if this voter may have lost the group's data with its disk.
func (g *Gate) isProvenNew() bool {
	inventory := &g.first.Record
	if slices.Contains(inventory.Groups, g.settings.Name) {
		return false
	}
	mayHaveLostIt := inventory.Latecomer && g.status.Doubtful
	return inventory.AllGroups || (g.settings.FromCatalog && !mayHaveLostIt)
}

// isConfirmedNew reports whether an operator has confirmed to any member that this group is new.
func (g *Gate) isConfirmedNew() bool {
	return g.confirmed || slices.ContainsFunc(g.peers, func(p peer) bool {
		return p.record != nil && p.record.New && slices.Contains(g.first.Record.Members, p.id)
	})
}

// describeUnproven returns a message that explains why a group that may have data elsewhere does
// not start empty (rule 25), and what the operator can do.
func (g *Gate) describeUnproven() string {
	cause, where := "the group has had data", "the server that has it"
	if !slices.Contains(g.first.Record.Groups, g.settings.Name) {
		cause = "a removed server may have data of it"
		where = "that server"
		if removed := without(g.InitialVoters(), g.first.Record.Members...); len(removed) > 0 {
			where += " (possibly " + humanize.List(removed) + ")"
		}
	}
	return fmt.Sprintf("%v does not start the group %s empty, because %s. To get the data, start "+
		"%s with its data directory. Only if the group is new, or its data is lost for good, run "+
		"'raftarium groups add %[2]s --new'", g.id, g.settings.Name, cause, where)
}
