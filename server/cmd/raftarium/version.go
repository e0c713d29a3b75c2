package main

import (
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/static"
)

func versionCommand() *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version, the commit, and the formats that this program writes",
		Args:  noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				return printJSON(cmd.OutOrStdout(), versionJSON())
			}
			printVersion(cmd.OutOrStdout())
			return nil
		},
	}
	jsonFlag(cmd, &asJSON)
	commandLineOnly(cmd, "json") // a broken settings file must not stop this command
	return cmd
}

// versionJSON returns the output of 'raftarium version --json'.
func versionJSON() map[string]any {
	release, commit := build()
	return map[string]any{"version": release, "commit": commit, "store": logstore.Format,
		"recordings": fmt.Sprintf("%d.%d", trace.Major, trace.Minor), "links": sim.Version,
		"go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH}
}

// printVersion prints the version details that a bug report needs.
func printVersion(out io.Writer) {
	release, commit := build()
	fmt.Fprintf(out, "raftarium %s\n", release)
	fmt.Fprintf(out, "commit     %s\n", commit)
	fmt.Fprintf(out, "store      format %d\n", logstore.Format)
	fmt.Fprintf(out, "recordings %d.%d\n", trace.Major, trace.Minor)
	fmt.Fprintf(out, "links      %d\n", sim.Version)
	fmt.Fprintf(out, "built with %s for %s/%s\n", runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// pseudoVersion matches the Go pseudo-version of an untagged commit, and captures the commit hash.
var pseudoVersion = regexp.MustCompile(`-\d{14}-([0-9a-f]{12})$`)

// build returns the release and the commit from the binary's build information. Either may be
// "unknown".
func build() (release, commit string) {
	release, commit = "unknown", "unknown"
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return release, commit
	}
	release = info.Main.Version
	if m := pseudoVersion.FindStringSubmatch(release); m != nil {
		commit = m[1]
	}
	dirty := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = ", with changes"
		}
	}
	return release, commit + dirty
}

func licensesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "licenses",
		Short: "Print the licences of this program, its web UI and their libraries",
		Args:  noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			text, err := fs.ReadFile(static.Files(), "licenses.txt")
			if err == nil {
				_, err = cmd.OutOrStdout().Write(text)
			}
			if err != nil {
				return fmt.Errorf("printing the licences: %w", err)
			}
			return nil
		},
	}
}
