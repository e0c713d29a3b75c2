package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/backup"
)

// backupOptions are the flags of the backup command.
type backupOptions struct {
	access
	progress
	force  bool
	verify bool
	asJSON bool
}

func backupCommand() *cobra.Command {
	var o backupOptions
	cmd := &cobra.Command{
		Use:        "backup FILE|-",
		SuggestFor: []string{"snapshot", "save", "dump"},
		Short:      "Save the data of a running cluster in one file, or verify such a file",
		Long: paragraphs("Save the data of a running cluster in one file: the keys or the ledger "+
			"of every Raft group, and the client sessions that make retries safe. The file has "+
			"every write that was acknowledged before the command started. With --group it has "+
			"only that group. 'raftarium restore' makes a new cluster from it.",
			"The file appears when it is complete and checked, and is gzipped if its name ends "+
				"in .gz. With - the backup goes to standard output. Anyone who can read it can "+
				"read all values.",
			"--verify reads an existing backup instead, and prints what it holds. It needs no "+
				"cluster. The exit status is 3 if the backup is damaged."),
		Example: `  raftarium backup monday.backup
  raftarium backup monday.backup.gz --endpoints 10.0.0.1:7001,10.0.0.2:7001 \
    --token-file token
  raftarium backup - | ssh vault 'cat > monday.backup'
  raftarium backup --verify monday.backup`,
		Args: words("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.out = cmd.ErrOrStderr()
			switch {
			case o.verify:
				return verifyBackup(cmd, args[0], o.asJSON)
			case args[0] == "-":
				return o.stream(cmd.Context(), cmd.OutOrStdout())
			}
			return o.save(cmd.Context(), cmd.OutOrStdout(), args[0])
		},
	}
	o.longFlags(cmd, defaultTimeout, "how long to wait while no server sends any data; it does "+
		"not limit the whole backup")
	cmd.ValidArgsFunction = nil // a shell completes files
	f := cmd.Flags()
	f.Lookup("group").Usage = "`name` of the only Raft group to save; without it, all of them"
	f.BoolVar(&o.force, "force", false, "replace FILE if it exists")
	f.BoolVar(&o.verify, "verify", false, "check the backup in FILE instead of making one")
	jsonFlag(cmd, &o.asJSON)
	return cmd
}

// stream writes a backup to standard output, and its summary to standard error.
func (o *backupOptions) stream(ctx context.Context, out io.Writer) error {
	if isTerminal(out) {
		return usagef("a backup is not text: name a file, or send the output to one, as in " +
			"'raftarium backup - > monday.backup'")
	}
	groups, err := o.fetch(ctx, out, "standard output")
	if err != nil {
		return err
	}
	if o.asJSON {
		return printJSON(o.out, reportOf("-", groups))
	}
	_, err = fmt.Fprintf(o.out, "wrote %s\n", o.extent(groups))
	return err
}

// save writes a backup to a file, completely or not at all.
func (o *backupOptions) save(ctx context.Context, out io.Writer, path string) error {
	if err := o.mayWrite(path); err != nil {
		return err
	}
	f, err := backup.Create(path)
	if err != nil {
		return fmt.Errorf("creating %s: %w", path, reason(err))
	}
	groups, err := o.fetch(ctx, f, path)
	if err != nil {
		f.Discard()
		return err
	}
	size, err := f.Commit()
	if err != nil {
		return written(path, err)
	}
	if o.asJSON {
		report := reportOf(path, groups)
		report.Bytes = size
		return printJSON(out, report)
	}
	_, err = fmt.Fprintf(out, "%s has %s: %s\n", path, o.extent(groups), sizeOf(size))
	return err
}

// extent describes how much of the cluster a backup holds.
func (o *backupOptions) extent(groups []*backup.Summary) string {
	switch {
	case len(groups) > 1:
		return fmt.Sprintf("the cluster with its %d groups", len(groups))
	case o.group != "":
		return fmt.Sprintf("the group %s up to index %d", o.group, groups[0].Last)
	}
	return fmt.Sprintf("the cluster up to index %d", groups[0].Last)
}

// mayWrite refuses to replace what the user may still need.
func (o *backupOptions) mayWrite(path string) error {
	info, err := os.Lstat(path)
	switch {
	case err != nil:
		return nil // there is none, or creating the file reports the cause
	case info.IsDir():
		return usagef("%s is a directory: name a file, as %s", path,
			filepath.Join(path, "cluster.backup"))
	case !info.Mode().IsRegular():
		return usagef("%s is not an ordinary file; to write there, use 'raftarium backup - > %s'",
			path, path)
	case !o.force:
		return fmt.Errorf("%s exists already: choose another name, or replace it with --force",
			path)
	}
	return nil
}

// written turns an error of writing a file into one that names the file.
func written(path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("writing %s: %w", path, reason(err))
}

// fetch writes a backup of the cluster to an output, which errors call name.
func (o *backupOptions) fetch(ctx context.Context, to io.Writer,
	name string) ([]*backup.Summary, error) {
	const what = "making the backup"
	if err := server.CheckGroup(o.group); o.group != "" && err != nil {
		return nil, usagef("--group: %w", err)
	}
	f := backup.Fetcher{Servers: backup.Servers{Get: o.get, Timeout: o.timeout}, Group: o.group,
		Progress: func(bytes int64) { o.now("%s received", sizeOf(bytes)) },
		Restarted: func(group string, why error) {
			o.step("%v; saving the group %s again from another server", why, group)
		}}
	defer o.clear()
	var groups []*backup.Summary
	addresses, err := o.failoverOrder(ctx)
	if err == nil {
		f.Addresses = addresses
		groups, err = f.Fetch(ctx, to)
	}
	switch {
	case err == nil, errors.As(err, new(exitError)):
		return groups, err
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%s: %w, and nothing was kept", what, errInterrupted)
	case errors.As(err, new(tokenError)):
		return nil, o.needsToken(what)
	case errors.As(err, new(backup.WriteError)):
		return nil, written(name, err)
	}
	return nil, fmt.Errorf("%s: %w", what, err)
}

// failoverOrder returns all endpoints, with those that respond first, after it has checked that
// they are one cluster. The others stay on the list because they may be back when they are needed.
func (o *backupOptions) failoverOrder(ctx context.Context) ([]string, error) {
	// The fetcher names the group in each path, so the link must be that of the first group.
	group := o.group
	o.group = ""
	defer func() { o.group = group }()
	ordered, err := o.responsive(ctx)
	if err != nil {
		return nil, err
	}
	all, err := o.addresses()
	for _, address := range all {
		if !slices.Contains(ordered, address) {
			ordered = append(ordered, address)
		}
	}
	return ordered, err
}

// get implements backup.Servers.Get.
func (o *backupOptions) get(ctx context.Context, address, path string) (io.ReadCloser, error) {
	token, err := o.token()
	if err != nil {
		return nil, backup.Fatal(err)
	}
	l, err := o.link()
	if err != nil {
		return nil, backup.Fatal(err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, l.url(address, path), nil)
	if err != nil {
		return nil, err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := l.http.Do(req)
	switch {
	case isClusterError(err):
		return nil, backup.Fatal(reason(err))
	case err != nil:
		return nil, reason(err)
	case resp.StatusCode == http.StatusOK:
		return resp.Body, nil
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	b, err := io.ReadAll(io.LimitReader(resp.Body, mostAnswer))
	if err != nil {
		return nil, reason(err)
	}
	return nil, o.classify(refused(address, resp, b))
}

// classify marks a server's refusal so that the fetcher knows whether to try again.
func (o *backupOptions) classify(err error) error {
	var r *refusal
	switch {
	case !errors.As(err, &r):
	case r.status == http.StatusUnauthorized:
		return backup.Fatal(tokenError{r})
	case r.status == http.StatusServiceUnavailable, r.status == http.StatusGatewayTimeout:
		return backup.Busy(r)
	case r.noGroup() && o.group != "":
		return backup.Fatal(r)
	case r.status == http.StatusNotFound && r.Outcome != "" && !r.noGroup():
		return backup.ErrNoRoute
	}
	return err
}

// sizeOf is size for the length of a file.
func sizeOf(bytes int64) string { return size(uint64(max(bytes, 0))) }
