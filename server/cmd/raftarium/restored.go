package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/backup"
)

// restored summarizes the cluster that a restore has created. It is printed as text or JSON.
type restored struct {
	Cluster     string          `json:"cluster"`     // its new UUID
	Directories []string        `json:"directories"` // of S1, S2 and so on
	Groups      []restoredGroup `json:"groups"`
	// Missing are groups of the old cluster that were not among the inputs.
	Missing []string `json:"missing,omitempty"`

	plan *backup.Plan
}

type restoredGroup struct {
	Name    string     `json:"name"`
	Machine string     `json:"machine"`
	Index   raft.Index `json:"index"` // the last one that was taken from the old cluster
	From    string     `json:"from"`
}

func restoredOf(plan *backup.Plan, t *backup.Target) *restored {
	c := &restored{Cluster: t.Cluster.String(), Directories: t.Dirs, Missing: plan.Missing,
		plan: plan}
	for _, p := range plan.Parts {
		c.Groups = append(c.Groups, restoredGroup{p.Name, p.Machine, p.Last, p.From.Name})
	}
	return c
}

// printOrigin prints which directories were made from which backups.
func (c *restored) printOrigin(out io.Writer, inputs []*backup.Checked) {
	if len(c.Groups) == 1 {
		fmt.Fprintf(out, "%s with the data of %s, up to index %d.\n", made(c.Directories),
			c.Groups[0].From, c.Groups[0].Index)
		return
	}
	var files []string
	for _, in := range inputs {
		files = append(files, in.Name)
	}
	fmt.Fprintf(out, "%s with the data of %s.\n", made(c.Directories), strings.Join(files, ", "))
}

// printGroups lists the groups if there are several, and what was not restored.
func (c *restored) printGroups(out io.Writer) {
	if len(c.Groups) > 1 {
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "\nGROUP\tMACHINE\tINDEX\tFROM")
		for _, g := range c.Groups {
			fmt.Fprintf(table, "%s\t%s\t%d\t%s\n", g.Name, g.Machine, g.Index, g.From)
		}
		_ = table.Flush() // the cluster has been made, whatever happens to this text
	}
	for _, p := range c.plan.Superseded {
		fmt.Fprintf(out, "The group %s in %s, up to index %d, was not used: another file has it "+
			"up "+
			"to the same or a later index.\n", p.Name, p.From.Name, p.Last)
	}
	if len(c.Missing) > 0 {
		chapter(out, "Missing groups", "The old cluster also had these groups, which the new one "+
			"lacks: %s. To include them, restore again into empty directories, and name their "+
			"backups as well.", strings.Join(c.Missing, ", "))
	}
}

// made says which servers there are now.
func made(dirs []string) string {
	if len(dirs) == 1 {
		return dirs[0] + " is the data directory of S1, the only server of a new cluster,"
	}
	return fmt.Sprintf("%s are the data directories of S1 to S%d, the servers of a new cluster,",
		strings.Join(dirs, " "), len(dirs))
}

// How the servers of a new cluster are started.
const (
	startOne = `  2. Start its server. To run it on another machine, first move the directory, the
     secret and the token there, and write its address into --peers.
`
	startMany = `  2. Start its servers. To run them on several machines, first move each directory,
     and copies of the secret and the token, to its machine, and write the addresses
     of your machines into --peers.
`
)

// printNext prints how to start the new cluster.
func (c *restored) printNext(out io.Writer) {
	cluster, dirs, kind := c.Cluster, c.Directories, ""
	if machine := c.Groups[0].Machine; machine != "kv" {
		kind = " --machine " + machine
		// Such a cluster has no list of its groups, so a server that joins later needs the flag.
		if others := c.plan.Others(); len(others) > 0 {
			kind += " --groups " + strings.Join(others, ",")
		}
	}
	if data := ofRun(dirs); data != "" {
		fmt.Fprintf(out, "\nNext:\n  raftarium run --nodes %d%s --data %s\n", len(dirs), kind,
			shellWord(data))
		return
	}
	fmt.Fprint(out, `
Next:
  1. Make a secret and a token for it. This replaces files of these names:
       head -c 32 /dev/urandom | base64 > secret
       head -c 32 /dev/urandom | base64 > token
`)
	if len(dirs) == 1 {
		fmt.Fprint(out, startOne)
	} else {
		fmt.Fprint(out, startMany)
	}
	var peers []string
	for i := range dirs {
		peers = append(peers, fmt.Sprintf("%d=127.0.0.1:%d", i+1, 7001+i))
	}
	for i, dir := range dirs {
		fmt.Fprintf(out, "       raftarium serve --id %d --peers %s \\\n"+
			"         --cluster %s%s \\\n"+
			"         --secret-file secret --token-file token --data %s\n", i+1,
			strings.Join(peers, ","), cluster, kind, shellWord(dir))
	}
	if len(dirs) > 1 {
		fmt.Fprint(out, "     After a move the first leader is elected when all servers run.\n")
	} else {
		fmt.Fprint(out, "     'raftarium members add' adds more servers.\n")
	}
}

// shellWord writes a word so that a shell reads it as one.
func shellWord(text string) string {
	if text != "" && strings.Trim(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"+
		"0123456789/._-+=:,@%") == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// shellWords is shellWord for several words.
func shellWords(words []string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, shellWord(word))
	}
	return strings.Join(quoted, " ")
}
