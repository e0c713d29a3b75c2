package main

import (
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/cli/serve"
)

// serveCommand returns 'raftarium serve', which package serve implements.
func serveCommand() *cobra.Command {
	cmd := serve.Command(version(), settingsDir)
	cmd.Args = noArgs
	return cmd
}
