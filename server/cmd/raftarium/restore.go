package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/tools/admin/repair"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// restoreOptions holds the flags of the restore command.
type restoreOptions struct {
	console.Progress
	data     []string
	dataAt   *positionedFlag
	groups   []string
	fromNode string
	lost     cmdflag.IDs
	bump     uint64
	noBump   bool // --bump-index 0
	asJSON   bool
}

func restoreCommand() *cobra.Command {
	var r restoreOptions
	cmd := &cobra.Command{
		Use: "restore FILE... --data DIR...",
		Annotations: map[string]string{"--bump-revision": "--bump-index",
			"--mark-compacted": "--bump-index, which also makes watches from old indexes fail"},
		Short: "Create a new cluster from a backup, or from one surviving server",
		Long: console.Paragraphs("Create a new cluster from a file written by 'raftarium backup', "+
			"with all of its Raft groups. Each DIR becomes the data directory of a new server "+
			"(S1, S2 and so on), so the cluster size may change. The cluster gets a new UUID, so "+
			"servers of the old cluster cannot join it. The command prints how to start it. For "+
			"'raftarium run --data DATA', name the directories DATA/S1, DATA/S2 and so on.",
			"FILE may be gzipped, a pipe, or - for standard input. Several files with groups of "+
				"the same cluster are restored as one cluster. If the command fails, it removes "+
				"what it has created. If it is killed, no server starts on what it leaves, and "+
				"you can repeat it.",
			"Use --from-node when a cluster has permanently lost its quorum. The new cluster "+
				"starts with everything that one surviving server had persisted, in all groups. "+
				"Writes that reached only the lost servers are missing. The command does not "+
				"modify the old directory. It refuses while a quorum of the old cluster is "+
				"reachable. A member whose address is not stored in the directory counts as "+
				"reachable, unless you name it in --lost.",
			"Key-value groups continue at a log index that comes from this machine's clock, and "+
				"is above any that the old cluster has used so far. Fencing tokens therefore keep "+
				"increasing, and a resumed watch fails instead of missing changes. Ledgers and "+
				"custom state machines keep their indexes."),
		Example: `  raftarium restore monday.backup --data d1 d2 d3
  ssh vault cat monday.backup.gz | raftarium restore - --data d1 d2 d3
  raftarium restore first.backup orders.backup --data d1 d2 d3
  raftarium restore --from-node d2 --data new1`,
		// The run method validates the arguments together with --data.
		Args: func(*cobra.Command, []string) error { return nil },
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Out = cmd.ErrOrStderr()
			ctx, stop := signal.NotifyContext(cmd.Context(),
				append(disconnectSignals(), os.Interrupt, syscall.SIGTERM)...)
			defer stop()
			return r.run(ctx, cmd, args)
		},
	}

	f := cmd.Flags()
	f.StringArrayVar(&r.data, "data", nil, "empty or new `directories`, one for each new server, "+
		"e.g. d1 d2 d3")
	data := f.Lookup("data")
	r.dataAt = &positionedFlag{Value: data.Value, SliceValue: data.Value.(pflag.SliceValue),
		flags: f, args: -1}
	data.Value = r.dataAt

	f.StringSliceVar(&r.groups, "groups", nil, "`names` of the groups in backups from release "+
		"0.2; needed only if the command cannot detect them")
	f.StringVar(&r.fromNode, "from-node", "", "restore from this data `directory` of a server, "+
		"instead of a backup")
	f.Var(&r.lost, "lost", "with --from-node: `ids` of permanently lost servers whose addresses "+
		"are not stored in the directory, e.g. 1,3")
	f.Uint64Var(&r.bump, "bump-index", 0, "advance the log index of key-value groups by at "+
		"least this `number`, and never by less than the default; 0 keeps the old indexes")
	jsonFlag(cmd, &r.asJSON)
	return cmd
}

// positionedFlag wraps the value of a list flag, and records how many positional arguments precede
// the first use of that flag.
type positionedFlag struct {
	pflag.Value
	pflag.SliceValue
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

// split divides the positional arguments into backup files and data directories. Arguments before
// --data are backups. If --data comes first, the first argument is a backup, as is each existing
// file that directly follows it.
func (r *restoreOptions) split(args []string) (files, dirs []string) {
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

func (r *restoreOptions) run(ctx context.Context, cmd *cobra.Command, args []string) error {
	files, dirs := r.split(args)
	if err := r.checkSource(files); err != nil {
		return err
	}
	r.noBump = cmd.Flags().Changed("bump-index") && r.bump == 0
	if r.bump >= backup.MaxBumpedIndex {
		return exit.Usagef("--bump-index %d: must be less than %d", r.bump,
			uint64(backup.MaxBumpedIndex))
	}
	if len(r.data) == 0 {
		hint := ""
		if len(dirs) > 0 {
			hint = ", as in --data " + humanize.Shell(dirs...)
		}
		return exit.Usagef("--data is missing: name an empty or new directory for each new "+
			"server%s", hint)
	}
	if err := repair.CheckDirs(dirs); err != nil {
		return err
	}

	defer r.Clear()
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

		r.Update("checking %s", inputName(file))
		groups, err := backup.Check(in.Read)
		if err != nil {
			return backupError(ctx, file, "raftarium restore - --data "+humanize.Shell(dirs...),
				err)
		}
		inputs = append(inputs, &backup.Checked{Name: inputName(file), Source: in.Read,
			Groups: groups})
	}

	plan, err := backup.NewPlan(inputs, r.groups)
	if err != nil {
		return err
	}
	return r.create(ctx, cmd.OutOrStdout(), plan, dirs, func(out io.Writer, c *restored) {
		c.printOrigin(out, inputs)
		c.printGroups(out)
	})
}

// checkSource validates the arguments that name the data to restore.
func (r *restoreOptions) checkSource(files []string) error {
	switch {
	case r.fromNode != "":
		return nil
	case len(files) == 0:
		return exit.Usagef("FILE is missing: write raftarium restore FILE --data DIR..., where " +
			"FILE was made by 'raftarium backup'")
	case len(r.lost) > 0:
		return exit.Usagef("--lost needs --from-node")
	}
	for i, file := range files {
		if slices.Contains(files[:i], file) {
			return exit.Usagef("%s is named twice", inputName(file))
		}
		if info, err := os.Stat(file); file != backup.Stdin && err == nil && info.IsDir() {
			return exit.Usagef("%s is a directory, not a backup; for the data of a server write "+
				"--from-node %s", file, humanize.Shell(file))
		}
	}
	return nil
}

// fromSurvivor implements --from-node: it creates a new cluster from the data directory of one
// server of the old cluster.
func (r *restoreOptions) fromSurvivor(ctx context.Context, out io.Writer, dirs []string) error {
	s, err := repair.OpenSurvivor(ctx, r.fromNode, r.lost, &r.Progress)
	if err != nil {
		return err
	}
	defer s.Close()
	plan, err := backup.NewPlan(s.Inputs, nil)
	if err != nil {
		return err
	}
	plan.Expect(s.Inventory)
	return r.create(ctx, out, plan, dirs, func(out io.Writer, c *restored) {
		fmt.Fprintf(out, "%s with all that %v had saved, up to index %d (term %d).\n",
			describeDirs(dirs), s.Node, plan.Parts[0].Last, plan.Parts[0].Term)
		c.printGroups(out)
		printLossWarning(out, s)
	})
}

// create writes the data directories of the new cluster, and prints its summary. describe prints
// the part of the summary that depends on the source.
func (r *restoreOptions) create(ctx context.Context, out io.Writer, plan *backup.Plan,
	dirs []string, describe func(io.Writer, *restored)) error {
	if !r.noBump {
		err := plan.BumpIndex(time.Now(), r.bump)
		if err != nil && r.bump > 0 {
			return exit.Usagef("--bump-index %d: %w", r.bump, err)
		}
		if err != nil {
			return err
		}
	}

	r.Update("writing %s", strings.Join(dirs, ", "))
	err := repair.NewCluster(ctx, plan, dirs, func(cluster uuid.UUID) error {
		r.Clear()
		return r.report(ctx, out, newRestored(cluster, dirs, plan), describe)
	})
	if errors.As(err, new(*unfinished.LeftoverError)) {
		r.Step("raftarium: warning: %v", err)
		return nil
	}
	return err
}

// report prints the summary with one write, so that a reader such as head, which exits after the
// first lines, does not make the restore fail.
func (r *restoreOptions) report(ctx context.Context, out io.Writer, c *restored,
	describe func(io.Writer, *restored)) error {
	var text bytes.Buffer
	if r.asJSON {
		_ = printJSON(&text, c) // never fails
	} else {
		describe(&text, c)
		c.printIndexes(&text)
		c.printNext(&text)
	}

	_, err := backup.Interruptible(ctx, out).Write(text.Bytes())
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	// The cause is not wrapped, because a full disk here is not that of the data directories.
	return fmt.Errorf("printing the new cluster's UUID: %v; nothing was restored",
		remote.Reason(err))
}
