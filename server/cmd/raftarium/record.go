package main

import (
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/admin/recording"
	"github.com/raftarium/raftarium/server/internal/admin/remote"
)

func recordCommand() *cobra.Command {
	var a connection
	var r recording.Recorder
	cmd := &cobra.Command{
		Use:        "record FILE",
		Short:      "Record all events of a running cluster in a file, for the page and 'check'",
		SuggestFor: []string{"capture", "trace"},
		Long: paragraphs("Record all events of a running cluster in a file, until Ctrl-C. Open "+
			"the file in the page to see what happened, and go back in time in it; 'raftarium "+
			"check' looks for broken properties, and 'raftarium export' converts it.",
			"To have a recording when something goes wrong, let this run all the time with "+
				"--last: it keeps about the last hour, or what you choose, in two files. The "+
				"older one has '.before' in its name.",
			"The file can be opened while the recording goes on, and also if this command is "+
				"killed. Values that clients write are in it."),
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
	f.DurationVar(&r.Span, "for", 0, "how long to record, as 30s or 5m; 0 for until Ctrl-C")
	f.DurationVar(&r.Last, "last", 0, "how much to keep at least, as 1h; 0 keeps all")
	f.BoolVar(&r.All, "all", false, "record everything also under load, which slows the servers "+
		"down; else a part is left out then")
	f.BoolVar(&r.Force, "force", false, "replace the file if there is one")
	return cmd
}
