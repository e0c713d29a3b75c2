package main

// This file expands ~ in all flags and arguments that are paths. They are recognised by their
// placeholders in the help, so a new command or flag needs no code for it.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/homedir"
	"github.com/raftarium/raftarium/server/internal/tools/admin/clusterinit"
)

// The placeholders that mark a path: in the help text of a flag, and in the usage line of a
// command.
var (
	pathFlagPlaceholders = []string{"file", "directory", "directories"}
	pathArgPlaceholders  = []string{"FILE", "DIR", "PATH", "RECORDING"}
)

func isPathFlag(f *pflag.Flag) bool {
	placeholder, _ := pflag.UnquoteUsage(f)
	return slices.Contains(pathFlagPlaceholders, placeholder)
}

// resolvePath puts dir in front of the value of a flag, if that is a relative path. dir is empty or
// ends with a separator. The result is not cleaned, because removing ".." would change the meaning
// of a path that leads through a symbolic link.
func resolvePath(f *pflag.Flag, dir, value string) string {
	if !isPathFlag(f) || value == "" || value == "-" || value[0] == '~' {
		return value
	}
	// On Windows, a path that starts with a separator is neither absolute nor relative to dir.
	if filepath.IsAbs(value) || os.IsPathSeparator(value[0]) {
		return value
	}
	return dir + value
}

// expandPath expands ~ in a path. source names the flag or variable in messages.
func expandPath(cmd *cobra.Command, source, path string) (string, error) {
	expanded, literal, err := homedir.Expand(path)
	if err != nil {
		return path, exit.Usagef("%s %s: %w", source, path, err)
	}
	if literal {
		fmt.Fprintf(cmd.ErrOrStderr(), "raftarium: warning: %s %s: using %s instead of your home "+
			"directory, because it already holds data; move the data, or write ./%[2]s to keep it "+
			"there\n", source, path, expanded)
	}
	return expanded, nil
}

// expandPaths expands ~ in each element of paths.
func expandPaths(cmd *cobra.Command, source string, paths []string) error {
	errs := make([]error, len(paths))
	for i := range paths {
		paths[i], errs[i] = expandPath(cmd, source, paths[i])
	}
	return errors.Join(errs...)
}

// expandPathFlags expands ~ in the path flags of a command, wherever their values came from. It
// skips --config, which is expanded before the other settings are read.
func expandPathFlags(cmd *cobra.Command) error {
	var errs []error
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Changed || f.Name == "config" || !isPathFlag(f) {
			return
		}
		errs = append(errs, rejectDashInFlag(cmd, f))
		if list, ok := f.Value.(pflag.SliceValue); ok {
			paths := list.GetSlice()
			errs = append(errs, expandPaths(cmd, "--"+f.Name, paths), list.Replace(paths))
			return
		}
		path, err := expandPath(cmd, "--"+f.Name, f.Value.String())
		errs = append(errs, err, f.Value.Set(path))
	})
	return errors.Join(errs...)
}

// expandPathArgs expands ~ in the arguments of a command, in place. Of a COMMAND after --, only the
// program is a path; its own arguments are passed on unchanged.
func expandPathArgs(cmd *cobra.Command, args []string) error {
	placeholders := argPlaceholders(cmd)
	if dash := cmd.ArgsLenAtDash(); dash >= 0 && slices.Contains(placeholders, "COMMAND") {
		return expandPaths(cmd, "the command", args[dash:min(dash+1, len(args))])
	}
	for _, placeholder := range placeholders {
		if slices.Contains(pathArgPlaceholders, placeholder) {
			return errors.Join(expandPaths(cmd, "the path", args), rejectDashInArgs(cmd, args))
		}
	}
	return nil
}

// checkOutputs returns an error if a command would write its output over a cluster's credentials.
func checkOutputs(cmd *cobra.Command, args []string) (err error) {
	verify, _ := cmd.Flags().GetBool("verify")
	writesToArgument := cmd.Name() == "record" || (cmd.Name() == "backup" && !verify)
	if len(args) > 0 && writesToArgument {
		return clusterinit.CheckOutput(args[0])
	}

	for _, name := range []string{"out", "junit", "record"} {
		if f := cmd.Flag(name); f != nil {
			err = errors.Join(err, clusterinit.CheckOutput(f.Value.String()))
		}
	}
	return err
}

// argPlaceholders returns the upper-case words in the usage line of a command.
func argPlaceholders(cmd *cobra.Command) []string {
	return strings.FieldsFunc(cmd.Use, func(r rune) bool { return r < 'A' || r > 'Z' })
}
