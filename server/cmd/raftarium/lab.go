package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/textfile"
	"github.com/raftarium/raftarium/server/internal/lab"
	"github.com/raftarium/raftarium/server/internal/lab/dialect"
	"github.com/raftarium/raftarium/server/internal/lab/native"
)

// labOptions has the flags and arguments of raftarium lab.
type labOptions struct {
	target  lab.Target
	choices lab.Options

	seconds, seed, seeds uint64
	shard                string
	index, of            uint64 // the shard
	jobs                 int
	oneSeed, timed       bool
	servesPage           bool // even if the output is no terminal

	watch, play, json, noPage bool
	junit, record, mapping    string
	listen, skeleton          string
}

const (
	maxLabNodes     = 9
	maxMappingBytes = 1 << 20
)

func labCommand() *cobra.Command {
	o := &labOptions{}
	cmd := &cobra.Command{
		Use:   "lab PATH | lab -- COMMAND...",
		Short: "Find the bug in your own Raft, and show it",
		Long: paragraphs("Run your own Raft, unchanged, in a simulated cluster with faults. If it "+
			"breaks a rule, the run is shortened, explained and shown on the page.",
			"PATH is a checkout of the MIT 6.5840 labs, or a Go program that speaks Maelstrom's "+
				"lin-kv protocol. These run in a sandbox, without files or network. COMMAND is "+
				"any "+
				"other program that speaks that protocol. It runs with your rights.",
			"The exit status is 0 if nothing was found, and 3 if a rule was broken."),
		Example: `  raftarium lab ~/6.5840
  raftarium lab ./myraft --watch
  raftarium lab --seconds 300 -- python3 raft.py
  raftarium lab --play ~/6.5840`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.skeleton != "" {
				return o.writeSkeleton(cmd, args)
			}
			if err := o.parse(cmd, args); err != nil {
				return err
			}
			return runLab(cmd, o)
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&o.seconds, "seconds", 60, "stop searching after so many `seconds`")
	f.Uint64Var(&o.seed, "seed", 0, "run only this `seed`")
	f.Uint64Var(&o.seeds, "seeds", 0, "stop after this `number` of seeds, over all shards")
	f.IntVar(&o.choices.Nodes, "nodes", 0, "`number` of servers; by default each seed has 3 or 5")
	f.StringVar(&o.shard, "shard", "0/1", "run only part `i/n` of the seeds, with i from 0 to n-1")
	f.IntVar(&o.jobs, "jobs", 0, "`number` of runs at the same time; by default one for each core")
	f.BoolVar(&o.watch, "watch", false, "test again after each save, failing seeds first")
	f.BoolVar(&o.play, "play", false, "show a healthy cluster of the program on the page")
	f.BoolVar(&o.json, "json", false, "print the result as a line of JSON")
	f.StringVar(&o.junit, "junit", "", "write the result to a `file` as JUnit XML")
	f.StringVar(&o.record, "record", "", "write a failing run to a `file` as a recording")
	f.StringVar(&o.mapping, "mapping", "", "`file` that names the fields of the program's messages")
	f.BoolVar(&o.target.Step, "step", false, "COMMAND speaks the step protocol")
	f.BoolVar(&o.target.RealTime, "real-time", false, "run COMMAND in real time, without a shim")
	f.StringVar(&o.listen, "listen", "127.0.0.1:0", "`address` of the page; port 0 is any free "+
		"port")
	f.BoolVar(&o.noPage, "no-page", false, "exit after a verdict, instead of serving the page")
	f.StringVar(&o.skeleton, "new", "", "write a starter program in a `language`: python or "+
		"javascript")
	return cmd
}

// parse checks the flags and arguments.
func (o *labOptions) parse(cmd *cobra.Command, args []string) (err error) {
	switch dash := cmd.ArgsLenAtDash(); {
	case dash == 0 && len(args) > 0:
		o.target.Command = args
	case len(args) == 0:
		return usage(errors.New("the program is missing: name its directory, or put its command " +
			"after --"))
	case len(args) > 1:
		return usagef("%q follows %q: name one path, or put the whole command after --", args[1],
			args[0])
	default:
		o.target.Path = args[0]
	}
	if o.index, o.of, err = parseShard(o.shard); err != nil {
		return err
	}
	changed := cmd.Flags().Changed
	o.oneSeed, o.servesPage = changed("seed"), changed("listen")
	o.timed = changed("seconds") || !o.oneSeed && o.seeds == 0
	switch n := o.choices.Nodes; {
	case changed("nodes") && (n < 1 || n > maxLabNodes):
		return usagef("--nodes %d: must be between 1 and %d", n, maxLabNodes)
	case o.seconds == 0 || o.seconds > 1<<31:
		return usagef("--seconds %d: must be between 1 and %d", o.seconds, 1<<31)
	case o.jobs < 0 || o.jobs > 256:
		return usagef("--jobs %d: must be between 1 and 256", o.jobs)
	case o.oneSeed && (o.seeds > 0 || o.of > 1):
		return usage(errors.New("--seed runs one seed: leave out --seeds and --shard"))
	case o.seeds > 0 && o.seeds <= o.index:
		return usagef("--seeds %d leaves no seed for shard %s: raise it", o.seeds, o.shard)
	case o.play && (o.noPage || o.json || o.junit != "" || o.record != ""):
		return usage(errors.New("--play shows the page and has no result: leave out --no-page, " +
			"--json, --junit and --record"))
	case o.target.Step && o.target.RealTime:
		return usage(errors.New("--step and --real-time exclude each other: leave one out"))
	}
	if o.jobs == 0 {
		o.jobs = runtime.GOMAXPROCS(0)
	}
	for _, file := range []string{o.junit, o.record} {
		if info, err := os.Stat(filepath.Dir(file)); file != "" && (err != nil || !info.IsDir()) {
			return usagef("%s cannot be written: create its directory first", file)
		}
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	o.target.CacheDir = filepath.Join(cache, "raftarium", "lab")
	return nil
}

// readMapping reads the file that --mapping names.
func (o *labOptions) readMapping() (dialect.Mapping, error) {
	if o.mapping == "" {
		return nil, nil
	}
	if info, err := os.Stat(o.mapping); err == nil && info.Size() > maxMappingBytes {
		return nil, usagef("--mapping %s: the file is larger than 1 MiB; name the mapping file",
			o.mapping)
	}
	text, err := os.ReadFile(o.mapping)
	if err == nil {
		text, err = textfile.Decode(text)
	}
	var mapping dialect.Mapping
	if err == nil {
		mapping, err = dialect.ParseMapping(text)
	}
	if err != nil {
		return nil, usagef("--mapping %s: %w", o.mapping, err)
	}
	return mapping, nil
}

// writeSkeleton writes a starter program into the current directory, or into the given one.
func (o *labOptions) writeSkeleton(cmd *cobra.Command, args []string) error {
	name, content, ok := native.Skeleton(o.skeleton)
	switch {
	case !ok:
		return usagef("--new %q: the languages are python and javascript", o.skeleton)
	case len(args) > 1:
		return usagef("--new takes at most one directory, and got %d arguments", len(args))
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
	if err = firstError(err, f.Close()); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "Wrote %s. Test it with: raftarium lab --watch %s\n", name,
		shellWord(name))
	return nil
}
