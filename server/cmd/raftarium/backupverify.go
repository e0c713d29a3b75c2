package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// backupReport is the JSON output of backup and backup --verify.
type backupReport struct {
	File   string        `json:"file"`
	Format int           `json:"format"`
	Bytes  int64         `json:"bytes,omitempty"` // size of the file; not set by --verify
	Groups []groupReport `json:"groups"`
	// Missing lists the groups that the cluster had but the backup does not contain.
	Missing []string `json:"missing,omitempty"`
}

// groupReport describes one group of a backup.
type groupReport struct {
	Name     string     `json:"name"`    // empty if the backup does not record it
	Cluster  string     `json:"cluster"` // the UUID of the group
	Machine  string     `json:"machine"`
	Time     time.Time  `json:"time"`
	Build    string     `json:"build,omitempty"`
	Index    raft.Index `json:"index"`
	Term     raft.Term  `json:"term"`
	Keys     uint64     `json:"keys"`
	Expiring uint64     `json:"expiringKeys"`
	Sessions uint64     `json:"sessions"`
	Bodies   uint64     `json:"bodies"`
	Bytes    uint64     `json:"bytes"` // uncompressed size of snapshot and log entries
}

func reportOf(file string, groups []*backup.Summary) *backupReport {
	r := &backupReport{File: file, Format: min(len(groups), 2)}
	for _, s := range groups {
		r.Groups = append(r.Groups, groupReport{Name: s.Group, Cluster: s.Cluster.String(),
			Machine: s.Machine, Time: s.Time, Build: s.Build, Index: s.Last, Term: s.Term,
			Keys: s.Keys, Expiring: s.Expiring, Sessions: s.Sessions, Bodies: s.Commands,
			Bytes: s.StateSize + s.CommandBytes})
	}
	return r
}

// verifyBackup checks a backup and prints what it holds.
func verifyBackup(cmd *cobra.Command, name string, asJSON bool) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	if info, err := os.Stat(name); name != backup.Stdin && err == nil && info.IsDir() {
		return exit.Usagef("%s is a directory, not a backup; for the data of a server use "+
			"'raftarium wal verify %s'", name, humanize.Shell(name))
	}
	in, err := openBackup(ctx, name, cmd.InOrStdin())
	if err != nil {
		return err
	}
	defer in.Close()
	groups, err := backup.Check(in.Read)
	if err != nil {
		return backupError(ctx, name, "raftarium backup --verify -", err)
	}
	plan, err := backup.NewPlan([]*backup.Checked{{Name: name, Groups: groups}}, nil)
	if err != nil {
		return err
	}
	report := reportOf(name, groups)
	report.Missing = plan.Missing
	if asJSON {
		return printJSON(out, report)
	}
	return report.print(out)
}

func (r *backupReport) print(out io.Writer) error {
	fmt.Fprintf(out, "%s is a complete backup of %s, in format %d.\n", inputName(r.File),
		humanize.Count(len(r.Groups), "group"), r.Format)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "GROUP\tMACHINE\tINDEX\tTAKEN\tSIZE\tCONTENTS")
	for i := range r.Groups {
		g := &r.Groups[i]
		fmt.Fprintf(table, "%s\t%s\t%d\t%s\t%s\t%s\n", cmp.Or(g.Name, "-"), g.Machine, g.Index,
			g.Time.Format(time.RFC3339), humanize.Bytes(g.Bytes), g.contents())
	}
	if err := table.Flush(); err != nil || len(r.Missing) == 0 {
		return err
	}
	_, err := fmt.Fprintf(out, "The cluster had more groups, which are not in this backup: %s\n",
		strings.Join(r.Missing, ", "))
	return err
}

func (g *groupReport) contents() string {
	switch {
	case g.Machine == "kv" && g.Expiring > 0:
		return fmt.Sprintf("%s, %d with a TTL", humanize.Count(int(g.Keys), "key"), g.Expiring)
	case g.Machine == "kv":
		return humanize.Count(int(g.Keys), "key")
	case g.Machine == "ledger" && g.Bodies == 1:
		return "1 body"
	case g.Machine == "ledger":
		return fmt.Sprintf("%d bodies", g.Bodies)
	}
	return "a state machine of another program; only the checksums were verified"
}

// inputName returns the name of a backup input for messages: its path, or "standard input" for "-".
func inputName(name string) string {
	if name == backup.Stdin {
		return "standard input"
	}
	return name
}

// openBackup opens a backup file, or standard input if name is "-".
func openBackup(ctx context.Context, name string, stdin io.Reader) (*backup.Input, error) {
	if name == backup.Stdin && console.IsTerminal(stdin) {
		return nil, exit.Usagef("standard input is a terminal: name the file of the backup, or " +
			"pipe the backup in")
	}
	in, err := backup.Open(ctx, name, stdin)
	if ctx.Err() != nil {
		err = exit.ErrInterrupted
	}
	if err != nil {
		return nil, fmt.Errorf("opening %s: %w", name, remote.Reason(err))
	}
	return in, nil
}

// backupError explains why a backup could not be read. If the file must first be unpacked by
// another program, the error suggests piping it into the given command, which is the current
// command line rewritten to read from standard input.
func backupError(ctx context.Context, name, command string, err error) error {
	var wrapped *backup.WrappedError
	var path *os.PathError
	switch {
	case ctx.Err() != nil:
		err = exit.ErrInterrupted
	case errors.As(err, new(*backup.DamageError)):
		return exit.Error{Status: exit.Violation, Err: fmt.Errorf("%s cannot be restored: %w",
			inputName(name), err)}
	case errors.As(err, &wrapped):
		file := "FILE"
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			file = humanize.Shell(name)
		}
		return fmt.Errorf("%s is %s, and only gzip is read directly; unpack it on the way: %s %s "+
			"| %s", inputName(name), wrapped.What, wrapped.Command, file, command)
	case errors.As(err, &path) && path.Op == "write":
		return fmt.Errorf("writing a temporary copy of %s next to the new directories: %w",
			inputName(name), path.Err)
	}
	return fmt.Errorf("reading %s: %w", inputName(name), remote.Reason(err))
}
