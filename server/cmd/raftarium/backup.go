package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// backupOptions holds the flags of the backup command.
type backupOptions struct {
	connection
	console.Progress
	force  bool
	verify bool
}

func backupCommand() *cobra.Command {
	var o backupOptions
	cmd := &cobra.Command{
		Use:        "backup FILE|-",
		SuggestFor: []string{"snapshot", "save", "dump"},
		Short:      "Save the data of a running cluster in one file, or verify such a file",
		Long: console.Paragraphs("Save the data of a running cluster in one file: the keys or the "+
			"ledger of every Raft group, and the client sessions that make retries safe. The file "+
			"contains every write that was acknowledged before the command started. With --group "+
			"it contains only that group. 'raftarium restore' creates a new cluster from it.",
			"The file is created only once it is complete and verified, and is gzipped if its "+
				"name ends in .gz. With -, the backup is written to standard output. Backups are "+
				"not encrypted.",
			"With --verify, the command checks an existing backup and prints its contents, "+
				"without contacting a cluster. The exit status is 3 if the backup is damaged."),
		Example: `  raftarium backup monday.backup
  raftarium backup monday.backup.gz --endpoints 10.0.0.1:7001,10.0.0.2:7001 \
    --token-file token
  raftarium backup - | ssh vault 'cat > monday.backup'
  raftarium backup --verify monday.backup`,
		Args: namedArgs("FILE"), RunE: func(cmd *cobra.Command, args []string) error {
			o.Out = cmd.ErrOrStderr()
			switch {
			case o.verify:
				return verifyBackup(cmd, args[0], o.json)
			case args[0] == "-":
				return o.stream(cmd.Context(), console.Data(cmd.OutOrStdout()))
			}
			return o.save(cmd.Context(), cmd.OutOrStdout(), args[0])
		},
	}

	o.gracefulFlags(cmd, remote.DefaultTimeout, "give up if no server sends data for this long; "+
		"does not limit the total time")
	cmd.ValidArgsFunction = nil // let the shell complete file names
	f := cmd.Flags()
	f.Lookup("group").Usage = "`name` of the only Raft group to save; all groups by default"
	f.BoolVar(&o.force, "force", false, "replace FILE if it exists")
	f.BoolVar(&o.verify, "verify", false, "verify the backup in FILE instead of creating one")
	return cmd
}

// stream writes a backup to standard output, and its summary to standard error.
func (o *backupOptions) stream(ctx context.Context, out io.Writer) error {
	if console.IsTerminal(out) {
		return exit.Usagef("a backup is not text: name a file, or send the output to one, as in " +
			"'raftarium backup - > monday.backup'")
	}
	groups, err := o.fetch(ctx, out, "standard output")
	if err != nil {
		return err
	}
	if o.json {
		return printJSON(o.Out, reportOf("-", groups))
	}
	_, err = fmt.Fprintf(o.Out, "wrote %s\n", o.scope(groups))
	return err
}

// save writes a backup to a file atomically.
func (o *backupOptions) save(ctx context.Context, out io.Writer, path string) error {
	if err := o.checkOverwrite(path); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(ctx, disconnectSignals()...)
	defer stop()
	f, err := backup.Create(path)
	if err != nil {
		return fmt.Errorf("creating %s: %w", path, remote.Reason(err))
	}
	groups, err := o.fetch(ctx, f, path)
	if err == nil {
		err = o.checkOverwrite(path) // another command may have created the file meanwhile
	}
	if err != nil {
		f.Discard()
		return err
	}
	size, err := f.Commit()
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, remote.Reason(err))
	}
	if o.json {
		report := reportOf(path, groups)
		report.Bytes = size
		return afterWriting(path, printJSON(out, report))
	}
	_, err = fmt.Fprintf(out, "%s has %s: %s\n", path, o.scope(groups), humanize.Bytes(size))
	return afterWriting(path, err)
}

// scope describes which groups a backup contains, for the summary line.
func (o *backupOptions) scope(groups []*backup.Summary) string {
	switch {
	case len(groups) > 1:
		return fmt.Sprintf("the cluster with its %d groups", len(groups))
	case o.Group != "":
		return fmt.Sprintf("the group %s up to index %d", o.Group, groups[0].Last)
	}
	return fmt.Sprintf("the cluster up to index %d", groups[0].Last)
}

// checkOverwrite returns an error if path exists, unless it is a regular file and --force is set.
func (o *backupOptions) checkOverwrite(path string) error {
	info, err := os.Lstat(path)
	switch {
	case err != nil:
		return nil // the file does not exist, or creating it will report the error
	case info.IsDir():
		return exit.Usagef("%s is a directory: name a file, as %s", path,
			filepath.Join(path, "cluster.backup"))
	case !info.Mode().IsRegular():
		return exit.Usagef("%s is not an ordinary file; to write there, use 'raftarium backup - "+
			"> %s'", path, humanize.Shell(path))
	case !o.force:
		return fmt.Errorf("%s exists already: choose another name, or replace it with --force",
			path)
	}
	return nil
}

// fetch writes a backup of the cluster to the given writer. name is used for the writer in errors.
func (o *backupOptions) fetch(ctx context.Context, to io.Writer,
	name string) ([]*backup.Summary, error) {
	const what = "making the backup"
	if err := catalog.CheckName(o.Group); o.Group != "" && err != nil {
		return nil, exit.Usagef("--group: %w", err)
	}

	f := backup.Fetcher{Group: o.Group,
		Progress: func(bytes int64) { o.Update("%s received", humanize.Bytes(bytes)) },
		Restarted: func(group string, why error) {
			o.Step("%v; saving the group %s again from another server", why, group)
		}}
	defer o.Clear()

	var groups []*backup.Summary
	servers, err := o.BackupServers(ctx)
	if err == nil && o.Group == "" {
		f.Known, err = o.GroupsWithData(ctx)
	}
	if err == nil {
		f.Failover, f.TLS = servers, o.UsesTLS()
		groups, err = f.Fetch(ctx, to)
	}

	switch {
	case err == nil, errors.As(err, new(exit.Error)):
		return groups, err
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%s: %w, and nothing was kept", what, exit.ErrInterrupted)
	case errors.As(err, new(remote.TokenError)):
		return nil, o.TokenRequired(what)
	case errors.As(err, new(backup.WriteError)):
		return nil, fmt.Errorf("writing %s: %w", name, remote.Reason(err))
	}
	return nil, fmt.Errorf("%s: %w", what, err)
}
