package main

import (
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/recording"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

func recordCommand() *cobra.Command {
	var a connection
	var r recording.Recorder
	cmd := &cobra.Command{
		Use:        "record FILE",
		Short:      "Record the events of a running cluster to a file, for the web UI and 'check'",
		SuggestFor: []string{"capture", "trace"},
		Long: console.Paragraphs("Record the events of a running cluster to a file, until Ctrl-C. "+
			"Open the file in the web UI to replay it. 'raftarium check' checks it for violations "+
			"of Raft's properties, and 'raftarium export' converts it.",
			"To have a recording when something goes wrong, run this command continuously with "+
				"--last. It retains at least that much history in two files; the older one has "+
				"'.before' in its name.",
			"The file is readable during the recording, and after this command is killed. It "+
				"contains the keys and values that clients write, so only its owner can read it."),
		Example: `  raftarium record incident.raftrace
  raftarium record --for 10m --endpoints 10.0.0.1:7001,10.0.0.2:7001 incident.raftrace
  raftarium record --last 1h /var/tmp/cluster.raftrace`,
		Args: namedArgs("FILE"), RunE: func(cmd *cobra.Command, args []string) error {
			r.Cluster, r.Path, r.Log = a.Cluster, args[0], cmd.ErrOrStderr()
			if err := r.Record(cmd.Context()); err != nil || !a.json {
				return err
			}
			return printJSON(cmd.OutOrStdout(), struct {
				File   string `json:"file"`
				Events int    `json:"events"`
			}{r.Path, r.Events})
		},
		ValidArgsFunction: cobra.FixedCompletions([]string{"raftrace"},
			cobra.ShellCompDirectiveFilterFileExt),
	}

	a.gracefulFlags(cmd, remote.DefaultTimeout, streamTimeoutHelp)
	f := cmd.Flags()
	f.DurationVar(&r.Span, "for", 0, "how long to record, e.g. 30s or 5m; 0 means until Ctrl-C")
	f.DurationVar(&r.Last, "last", 0, "minimum history to retain, e.g. 1h; 0 retains everything")
	f.BoolVar(&r.All, "all", false, "record every event even under load, which slows the servers "+
		"down; by default events are sampled under load")
	f.BoolVar(&r.Force, "force", false, "overwrite the file if it exists")
	return cmd
}
