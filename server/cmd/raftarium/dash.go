package main

// A path of "-" conventionally means standard input or output. This file rejects it wherever a
// command does not support that, so that no command creates a file or directory named "-".

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// rejectDash returns a usage error if one of the paths is "-". source names them in the message.
func rejectDash(source string, paths ...string) error {
	if !slices.Contains(paths, "-") {
		return nil
	}
	return exit.Usagef("%s -: standard input and output are not supported here; name a path, or "+
		"write ./- if that is its name", source)
}

// rejectDashInFlag checks the values of a path flag.
func rejectDashInFlag(cmd *cobra.Command, f *pflag.Flag) error {
	if f.Name == "value-file" || (cmd.Name() == "export" && f.Name == "out") {
		return nil
	}
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return rejectDash("--"+f.Name, list.GetSlice()...)
	}
	return rejectDash("--"+f.Name, f.Value.String())
}

// rejectDashInArgs checks the arguments of a command that takes paths.
func rejectDashInArgs(cmd *cobra.Command, args []string) error {
	switch cmd.Name() {
	case "backup":
		return nil
	case "restore": // a backup may be standard input, but the other arguments belong to --data
		r := restoreOptions{dataAt: cmd.Flag("data").Value.(*positionedFlag),
			fromNode: cmd.Flag("from-node").Value.String()}
		_, dirs := r.split(args)
		return rejectDash("--data", dirs...)
	}
	return rejectDash(cmd.Name(), args...)
}
