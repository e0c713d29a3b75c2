package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/backup"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/server/supervisor"
)

// restorer makes a new cluster from backups, or from the data of one server.
type restorer struct {
	progress
	data     []string
	dataAt   *positionedFlag
	groups   []string
	fromNode string
	lost     nodeList
	asJSON   bool
}

func restoreCommand() *cobra.Command {
	var r restorer
	cmd := &cobra.Command{
		Use:   "restore FILE... --data DIR...",
		Short: "Make a new cluster from a backup, or from the only server that is left",
		Long: paragraphs("Make a new cluster with all Raft groups in a file of 'raftarium "+
			"backup'. Each DIR becomes the data directory of a new server, S1, S2 and so on, so "+
			"the cluster can have another size than before. It has an identity of its own: "+
			"servers of the old cluster cannot mix with it. The command prints how to start it. "+
			"Directories named DATA/S1, DATA/S2 and so on are for 'raftarium run --data DATA'.",
			"FILE may be gzipped, a pipe, or - for standard input. Several files with groups of "+
				"the same cluster are restored as one cluster. If the command fails, it removes "+
				"what it has created.",
			"--from-node is for a cluster that lost a majority of its servers for good. The new "+
				"cluster begins with all that one server had saved, in all groups. What only the "+
				"lost servers had is missing. This is refused while a majority of the old "+
				"cluster can still be reached. The old directory stays as it is."),
		Example: `  raftarium restore monday.backup --data d1 d2 d3
  ssh vault cat monday.backup.gz | raftarium restore - --data d1 d2 d3
  raftarium restore first.backup orders.backup --data d1 d2 d3
  raftarium restore --from-node d2 --data new1`,
		Args: func(*cobra.Command, []string) error { return nil }, // run reads them with --data
		RunE: func(cmd *cobra.Command, args []string) error {
			r.progress.out = cmd.ErrOrStderr()
			ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			return r.run(ctx, cmd, args)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&r.data, "data", nil, "empty or new `directories`, one for each new server, "+
		"as d1 d2 d3")
	data := f.Lookup("data")
	r.dataAt = &positionedFlag{Value: data.Value, flags: f, args: -1}
	data.Value = r.dataAt
	f.StringSliceVar(&r.groups, "groups", nil, "`names` of the groups in backups of earlier "+
		"releases; needed only if the command cannot find them out")
	f.StringVar(&r.fromNode, "from-node", "", "take the data of the server in this `directory`, "+
		"not a backup")
	f.Var(&r.lost, "lost", "with --from-node: `ids` of servers that are gone for good, where the "+
		"directory does not have their addresses, as 1,3")
	jsonFlag(cmd, &r.asJSON)
	return cmd
}

// positionedFlag records how many arguments precede the first use of a flag.
type positionedFlag struct {
	pflag.Value
	flags *pflag.FlagSet
	args  int // -1 if the flag was not used
}

// Set implements pflag.Value.
func (p *positionedFlag) Set(text string) error {
	if p.args < 0 {
		p.args = p.flags.NArg()
	}
	return p.Value.Set(text)
}

// split separates the backups from the directories among the arguments. Those before --data are
// backups. If there are none, the first argument is one, and so are existing files that follow it.
func (r *restorer) split(args []string) (files, dirs []string) {
	n := r.dataAt.args
	if r.fromNode != "" {
		n = 0
	} else if n <= 0 {
		for n = min(1, len(args)); n < len(args); n++ {
			if info, err := os.Stat(args[n]); err != nil || info.IsDir() {
				break
			}
		}
	}
	return args[:n], slices.Concat(r.data, args[n:])
}

func (r *restorer) run(ctx context.Context, cmd *cobra.Command, args []string) error {
	files, dirs := r.split(args)
	if err := r.checkSource(files); err != nil {
		return err
	}
	if err := r.checkDirs(dirs); err != nil {
		return err
	}
	defer r.clear()
	if r.fromNode != "" {
		return r.fromSurvivor(ctx, cmd.OutOrStdout(), dirs)
	}
	var inputs []*backup.Checked
	for _, file := range files {
		in, err := openBackup(ctx, file, cmd.InOrStdin())
		if err != nil {
			return err
		}
		defer in.Close()
		if err := in.Spool(dirs[0]); err != nil {
			return err
		}
		r.now("checking %s", inputName(file))
		groups, err := backup.Check(in.Read)
		if err != nil {
			return backupError(ctx, file, "raftarium restore - --data "+shellWords(dirs), err)
		}
		inputs = append(inputs, &backup.Checked{Name: inputName(file), Source: in.Read,
			Groups: groups})
	}
	plan, err := backup.NewPlan(inputs, r.groups)
	if err != nil {
		return err
	}
	c, err := r.make(ctx, plan, dirs)
	if err != nil {
		return err
	}
	if r.asJSON {
		return printJSON(cmd.OutOrStdout(), c)
	}
	c.printOrigin(cmd.OutOrStdout(), inputs)
	c.printGroups(cmd.OutOrStdout())
	c.printNext(cmd.OutOrStdout())
	return nil
}

// checkSource returns what is wrong with the arguments that name the data to restore.
func (r *restorer) checkSource(files []string) error {
	switch {
	case r.fromNode != "":
		return nil
	case len(files) == 0:
		return usagef("FILE is missing: write raftarium restore FILE --data DIR..., where " +
			"FILE was made by 'raftarium backup'")
	case len(r.lost) > 0:
		return usagef("--lost needs --from-node")
	}
	for i, file := range files {
		if slices.Contains(files[:i], file) {
			return usagef("%s is named twice", inputName(file))
		}
		if info, err := os.Stat(file); file != backup.Stdin && err == nil && info.IsDir() {
			return usagef("%s is a directory, not a backup; for the data of a server write "+
				"--from-node %s", file, file)
		}
	}
	return nil
}

// checkDirs returns what is wrong with the new data directories.
func (r *restorer) checkDirs(dirs []string) error {
	if len(r.data) == 0 {
		hint := ""
		if len(dirs) > 0 {
			hint = ", as in --data " + strings.Join(dirs, " ")
		}
		return usagef("--data is missing: name an empty or new directory for each new server%s",
			hint)
	}
	if len(dirs) > raft.MaxMembers {
		return usagef("--data names %d directories; a cluster has up to %d servers", len(dirs),
			raft.MaxMembers)
	}
	if data := ofRun(dirs); data != "" {
		if _, err := os.Stat(filepath.Join(data, "cluster.json")); err == nil {
			return fmt.Errorf("--data %s: %s holds a cluster of 'raftarium run' already; use "+
				"another directory", dirs[0], data)
		}
	}
	seen := map[string]bool{}
	for _, dir := range dirs {
		whole, err := filepath.Abs(dir)
		if dir == "" || dir == backup.Stdin || err != nil {
			return usagef("--data %q is not a directory", dir)
		}
		if seen[whole] {
			return usagef("--data names %s twice: each server needs a directory of its own", dir)
		}
		seen[whole] = true
		if err := hints.Folder(dir, func(string) bool { return false }); err != nil {
			return err
		}
	}
	return nil
}

// make creates the data directories of a new cluster.
func (r *restorer) make(ctx context.Context, plan *backup.Plan, dirs []string) (*restored, error) {
	t := backup.Target{Cluster: uuid.New(), Dirs: dirs}
	for i := range dirs {
		t.Servers = append(t.Servers, raft.NodeID(i+1))
	}
	r.now("writing %s", strings.Join(dirs, ", "))
	defer r.clear()
	now := founders{t.Servers, plan.Parts[0].Machine}
	err := plan.Restore(ctx, &t, func(dir string) error {
		if err := now.keep(dir); err != nil || dir != dirs[len(dirs)-1] || ofRun(dirs) == "" {
			return err
		}
		return supervisor.Adopt(ofRun(dirs), t.Cluster, now.machine, len(dirs))
	})
	switch {
	case err == nil:
		return restoredOf(plan, &t), nil
	case ctx.Err() != nil:
		err = errors.New("it was interrupted, and nothing was restored")
	case errors.Is(err, syscall.ENOSPC):
		err = fmt.Errorf("--data %s: the disk is full, and nothing was restored",
			strings.Join(dirs, " "))
	}
	return nil, err
}

// mostLocal is how many nodes 'raftarium run' starts.
const mostLocal = 9

// ofRun returns the data directory of 'raftarium run' that directories are made for: DATA if they
// are DATA/S1, DATA/S2 and so on; else nothing.
func ofRun(dirs []string) string {
	parent := filepath.Dir(dirs[0])
	for i, dir := range dirs {
		if filepath.Clean(dir) != filepath.Join(parent, fmt.Sprintf("S%d", i+1)) {
			return ""
		}
	}
	if len(dirs) > mostLocal {
		return ""
	}
	return parent
}
