package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/tools/admin/repair"
)

// restored summarizes the cluster that a restore has created. It is printed as text or JSON.
type restored struct {
	Cluster     string          `json:"cluster"`     // the new UUID
	Directories []string        `json:"directories"` // in server order: S1, S2 and so on
	Groups      []restoredGroup `json:"groups"`
	// Missing lists the groups of the old cluster that none of the inputs contained.
	Missing []string `json:"missing,omitempty"`

	plan *backup.Plan
}

type restoredGroup struct {
	Name    string     `json:"name"`
	Machine string     `json:"machine"`
	Index   raft.Index `json:"index"` // last log index taken from the old cluster
	From    string     `json:"from"`
	// BumpedIndex is the index after which the group continues, or 0 if it keeps its indexes.
	BumpedIndex raft.Index `json:"bumpedIndex,omitempty"`
}

func newRestored(cluster uuid.UUID, dirs []string, plan *backup.Plan) *restored {
	c := &restored{Cluster: cluster.String(), Directories: dirs, Missing: plan.Missing, plan: plan}
	for _, p := range plan.Parts {
		c.Groups = append(c.Groups, restoredGroup{p.Name, p.Machine, p.Last, p.From.Name,
			p.BumpedIndex})
	}
	return c
}

// printOrigin prints which directories were made from which backups.
func (c *restored) printOrigin(out io.Writer, inputs []*backup.Checked) {
	if len(c.Groups) == 1 {
		fmt.Fprintf(out, "%s with the data of %s, up to index %d.\n", describeDirs(c.Directories),
			c.Groups[0].From, c.Groups[0].Index)
		return
	}
	var files []string
	for _, in := range inputs {
		files = append(files, in.Name)
	}
	fmt.Fprintf(out, "%s with the data of %s.\n", describeDirs(c.Directories), strings.Join(files,
		", "))
}

// printGroups prints a table of the groups if there are several, and notes about groups that were
// not restored.
func (c *restored) printGroups(out io.Writer) {
	if len(c.Groups) > 1 {
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "\nGROUP\tMACHINE\tINDEX\tFROM")
		for _, g := range c.Groups {
			fmt.Fprintf(table, "%s\t%s\t%d\t%s\n", g.Name, g.Machine, g.Index, g.From)
		}
		_ = table.Flush() // out is a buffer
	}
	for _, p := range c.plan.Superseded {
		fmt.Fprintf(out, "The group %s in %s, up to index %d, was not used: another file has it "+
			"up to the same or a later index.\n", p.Name, p.From.Name, p.Last)
	}
	if len(c.Missing) > 0 {
		chapter(out, "Missing groups", "The old cluster also had these groups, which the new one "+
			"lacks: %s. To include them, restore again into empty directories, and name their "+
			"backups as well, or use --from-node with a server that has their data.",
			strings.Join(c.Missing, ", "))
	}
}

// printIndexes prints at which index each group continues.
func (c *restored) printIndexes(out io.Writer) {
	fmt.Fprintln(out)
	for _, p := range c.plan.Parts {
		switch {
		case !p.HasKeys():
			fmt.Fprintf(out, "The group %s keeps its indexes, because it is not a key-value "+
				"group.\n", p.Name)
		case p.BumpedIndex == 0:
			fmt.Fprintf(out, "The group %s keeps its indexes (--bump-index 0): fencing tokens can "+
				"repeat, and a resumed watch can miss changes.\n", p.Name)
		default:
			fmt.Fprintf(out, "The group %s continues after index %d; watches from earlier "+
				"indexes fail.\n", p.Name, p.BumpedIndex)
		}
	}
}

// describeDirs returns the start of a sentence that names the new data directories and their
// servers.
func describeDirs(dirs []string) string {
	if len(dirs) == 1 {
		return dirs[0] + " is the data directory of S1, the only server of a new cluster,"
	}
	return fmt.Sprintf("%s are the data directories of S1 to S%d, the servers of a new cluster,",
		strings.Join(dirs, " "), len(dirs))
}

// printLossWarning explains how the new cluster's data may differ from what clients of the old
// cluster saw.
func printLossWarning(out io.Writer, s *repair.Survivor) {
	chapter(out, "What may be missing", "Writes that were acknowledged by others and had not "+
		"reached %v when it lost them. Nothing on this disk shows whether there are any.", s.Node)
	chapter(out, "What may be there", "The last writes that %v had received. Their clients may "+
		"have been told that the outcome is unknown.", s.Node)
	if s.Verdict == datadir.Doubtful {
		chapter(out, "In doubt", "%v was in doubt: it may also lack writes that it had "+
			"acknowledged itself.", s.Node)
	}
	if len(s.Running) > 0 {
		chapter(out, "Still running", "%s of the old cluster. If 'raftarium wal verify' shows a "+
			"log there that ends with a higher term, or with the same term and a higher index, "+
			"that server has newer data: make the new cluster from its directory.",
			humanize.List(s.Running))
	}
}
