package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/runner/native"
	"github.com/raftarium/raftarium/internal/lab/runner/target"
	"github.com/raftarium/raftarium/internal/lab/runner/wasmcache"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/lab/pageserver"
	"github.com/raftarium/raftarium/server/internal/tools/lab/session"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// labOptions holds the flags and arguments of the lab command.
type labOptions struct {
	session.Options
	listen, skeleton, level string
	env                     []string
	force                   bool
}

const maxLabNodes = 9

func labCommand() *cobra.Command {
	o := &labOptions{}
	cmd := &cobra.Command{
		Use:   "lab PATH | lab -- COMMAND...",
		Short: "Find the bug in your own Raft, and show it",
		Long: console.Paragraphs("Run your own Raft, unchanged, in a simulated cluster with "+
			"faults. If it breaks a rule, the run is minimized, explained and shown in the web UI.",
			"PATH is a checkout of the MIT 6.5840 labs, a Go program that speaks Maelstrom's "+
				"lin-kv protocol, or a JavaScript file from the web UI's levels. These run in a "+
				"sandbox, without access to files or the network. Any other PATH is refused.",
			"COMMAND, after --, is any other program that speaks Maelstrom's protocol. It runs "+
				"without a sandbox, with your permissions.",
			"The exit status is 0 if nothing was found, 3 if a rule was broken, and 1 if the "+
				"program could not be tested."),
		Example: `  raftarium lab ~/6.5840
  raftarium lab ./myraft --watch
  raftarium lab --level 3 myraft.js
  raftarium lab --seconds 300 -- python3 raft.py
  raftarium lab --play ~/6.5840`, RunE: func(cmd *cobra.Command, args []string) error {
			if o.skeleton != "" {
				return o.writeSkeleton(cmd, args)
			}
			if err := o.parse(cmd, args); err != nil {
				return err
			}

			o.OpenPage = func(ctx context.Context) (*pageserver.Server, error) {
				return openLabPage(ctx, o.listen, cmd.ErrOrStderr())
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM,
				syscall.SIGHUP)
			defer stop()
			return session.Run(ctx, &o.Options, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}

	f := cmd.Flags()
	f.Uint64Var(&o.Seconds, "seconds", 60, "stop searching after this many `seconds`")
	f.Uint64Var(&o.Seed, "seed", 0, "run only this `seed`")
	f.Uint64Var(&o.Seeds, "seeds", 0, "stop after this `number` of seeds, over all shards")
	f.IntVar(&o.Lab.Nodes, "nodes", 0, "`number` of servers; by default each seed has 3 or 5")
	f.StringVar(&o.Shard, "shard", "0/1", "run only part `i/n` of the seeds, with i from 0 to n-1")
	f.IntVar(&o.Jobs, "jobs", 0, "`number` of runs at the same time; by default one for each core")
	f.StringVar(&o.level, "level", "", "test a file from the web UI at this `level`, given by its "+
		"number or ID")
	f.BoolVar(&o.Watch, "watch", false, "test again after each save, failing seeds first")
	f.BoolVar(&o.Play, "play", false, "show a healthy cluster of the program in the web UI")
	f.BoolVar(&o.JSON, "json", false, "print the result as a line of JSON")
	f.BoolVar(&o.Verbose, "verbose", false, "also list the recognised messages, the faults that "+
		"were tried, and all skipped checks")
	f.StringVar(&o.JUnit.Path, "junit", "", "write the result to a `file` as JUnit XML")
	f.StringVar(&o.Record.Path, "record", "", "write a failing run to a `file` as a recording")
	forceFlag(cmd, &o.force, "--record or --junit")
	f.StringVar(&o.Mapping, "mapping", "", "`file` that names the fields of the program's messages")
	f.StringArrayVar(&o.env, "env", nil, "pass an environment variable, as `NAME` or NAME=VALUE; "+
		"repeatable; VERBOSE and DEBUG are always passed")
	f.BoolVar(&o.Target.Step, "step", false, "COMMAND speaks the step protocol")
	f.BoolVar(&o.Target.RealTime, "real-time", false, "run COMMAND in real, not virtual, time")
	f.StringVar(&o.listen, "listen", "127.0.0.1:0", "`address` of the web UI; port 0 is any free "+
		"port")
	f.BoolVar(&o.NoPage, "no-page", false, "exit after the result, instead of serving the web UI")
	f.StringVar(&o.skeleton, "new", "", "write a starter program in a `language`: python or "+
		"javascript")
	return cmd
}

// parse checks the flags and arguments.
func (o *labOptions) parse(cmd *cobra.Command, args []string) (err error) {
	switch dash := cmd.ArgsLenAtDash(); {
	case dash == 0 && len(args) > 0:
		o.Target.Command = args
	case len(args) == 0:
		return exit.Invalid(errors.New("the program is missing: name its directory, or put its " +
			"command after --"))
	case len(args) > 1:
		return exit.Usagef("%q follows %q: name one path, or put the whole command after --, "+
			"which runs it without a sandbox", args[1], args[0])
	default:
		o.Target.Path = args[0]
		o.Target.Flags = givenFlags(cmd)
	}

	if o.ShardIndex, o.ShardCount, err = parseShard(o.Shard); err != nil {
		return err
	}
	if o.Target.Env, err = target.Environment(o.env); err != nil {
		return exit.Invalid(err)
	}

	changed := cmd.Flags().Changed
	o.OneSeed, o.ForcePage = changed("seed"), changed("listen")
	o.Timed = changed("seconds") || (!o.OneSeed && o.Seeds == 0)
	if err := o.parseLevel(changed); err != nil {
		return err
	}

	wantsResult := o.JSON || o.JUnit.Path != "" || o.Record.Path != ""
	switch n := o.Lab.Nodes; {
	case changed("nodes") && (n < 1 || n > maxLabNodes):
		return exit.Usagef("--nodes %d: must be between 1 and %d", n, maxLabNodes)
	case o.Seconds == 0 || o.Seconds > 1<<31:
		return exit.Usagef("--seconds %d: must be between 1 and %d", o.Seconds, 1<<31)
	case o.Jobs < 0 || o.Jobs > 256:
		return exit.Usagef("--jobs %d: must be between 1 and 256", o.Jobs)
	case o.OneSeed && (o.Seeds > 0 || o.ShardCount > 1):
		return exit.Invalid(errors.New("--seed runs one seed: leave out --seeds and --shard"))
	case o.Seeds > 0 && o.Seeds <= o.ShardIndex:
		return exit.Usagef("--seeds %d leaves no seed for shard %s: raise it", o.Seeds, o.Shard)
	case o.Play && (o.NoPage || wantsResult):
		return exit.Invalid(errors.New("--play shows the web UI and has no result: leave out " +
			"--no-page, --json, --junit and --record"))
	case o.Target.Step && o.Target.RealTime:
		return exit.Invalid(errors.New("--step and --real-time exclude each other: leave one out"))
	}

	if o.Jobs == 0 {
		o.Jobs = runtime.GOMAXPROCS(0)
	}

	o.Target.CacheDir = wasmcache.Dir()
	return cmp.Or(o.checkOutput(&o.JUnit), o.checkOutput(&o.Record))
}

// givenFlags returns the flags on the command line, as the words of another command line.
func givenFlags(cmd *cobra.Command) (words []string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if settingSource(cmd, f.Name) != "" {
			return // from the environment or the settings file
		}

		name := "--" + f.Name
		if list, ok := f.Value.(pflag.SliceValue); ok {
			for _, value := range list.GetSlice() {
				words = append(words, name, value)
			}
			return
		}

		switch value := f.Value.String(); f.NoOptDefVal {
		case "":
			words = append(words, name, value)
		case value:
			words = append(words, name)
		default:
			words = append(words, name+"="+value)
		}
	})
	return words
}

// checkOutput applies --force to the file of --junit or --record. It returns an error if the file
// cannot be written, so that the user does not find that out only after the search.
func (o *labOptions) checkOutput(file *outfile.Target) error {
	if file.Path == "" {
		return nil
	}
	if info, err := os.Stat(filepath.Dir(file.Path)); err != nil || !info.IsDir() {
		return exit.Usagef("%s cannot be written: create its directory first", file.Path)
	}

	for _, input := range append([]string{o.Target.Path, o.Mapping}, o.Target.Command...) {
		if same(input, file.Path) {
			return exit.Usagef("%s is an input of this command: name another output file",
				file.Path)
		}
	}

	file.Force = o.force
	return file.Check()
}

// parseLevel checks --level, and notes whether other flags replace the runs of the page's test.
func (o *labOptions) parseLevel(changed func(flag string) bool) error {
	choosers := []string{"seeds", "shard", "nodes", "mapping"}
	o.CustomSearch = changed("seconds") || slices.ContainsFunc(choosers, changed)
	if !changed("level") {
		return nil
	}
	level, ok := levels.Find(o.level)
	if !ok {
		var ids []string
		for _, l := range levels.All() {
			ids = append(ids, l.ID)
		}
		return exit.Usagef("--level %q: must be a number from 1 to %d, or one of %s and %s",
			o.level, len(ids), strings.Join(ids, ", "), levels.Final().ID)
	}
	if i := slices.IndexFunc(choosers, changed); i >= 0 {
		return exit.Usagef("--level has a fixed set of runs: leave out --%s", choosers[i])
	}
	if o.Target.Path == "" {
		return exit.Usagef("--level does not test commands: name the JavaScript file, without --")
	}
	o.Level, o.Timed = &level, changed("seconds")
	return nil
}

// writeSkeleton writes a starter program into the current directory, or into the given one.
func (o *labOptions) writeSkeleton(cmd *cobra.Command, args []string) error {
	name, content, ok := native.Skeleton(o.skeleton)
	switch {
	case !ok:
		return exit.Usagef("--new %q: the languages are python and javascript", o.skeleton)
	case len(args) > 1:
		return exit.Usagef("--new takes at most one directory, and got %d arguments", len(args))
	case len(args) == 1:
		if err := os.MkdirAll(args[0], 0o777); err != nil {
			return err
		}
		name = filepath.Join(args[0], name)
	}

	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o755)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s exists already and was left as it is: name another directory", name)
	} else if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err = cmp.Or(err, f.Close()); err != nil {
		return err
	}

	fmt.Fprintf(cmd.OutOrStdout(), "Wrote %s. Test it with: %s\n", name,
		target.UnsandboxedCommand([]string{"--watch"}, name))
	return nil
}

// openLabPage starts serving the lab's page at the value of --listen. If the page has to be built
// first, the progress is written to log from another goroutine.
func openLabPage(ctx context.Context, listen string, log io.Writer) (*pageserver.Server, error) {
	address, err := parseListen(listen)
	if err != nil {
		return nil, err
	}
	return pageserver.Listen(ctx, address, func(line string) { fmt.Fprintln(log, "  "+line) })
}
