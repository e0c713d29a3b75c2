package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

func statusCommand() *cobra.Command {
	var a connection
	var wait time.Duration
	cmd := &cobra.Command{
		Use:        "status",
		SuggestFor: []string{"endpoint", "health"},
		Short:      "Show the servers of a cluster, which one leads, and whether it can commit",
		Long: console.Paragraphs("Show the servers of a cluster, which one leads, and whether it "+
			"can commit writes in every group, or in the one that --group names. If it cannot, "+
			"the exit status is 1. With --wait it is also 1 if a member is still down or has not "+
			"caught up when the wait ends.",
			"A member has caught up when it has applied every write that preceded the command, "+
				"and trails later ones by about a second at most. Without --group, that must "+
				"hold in every group, and all groups must have the same members.",
			"The exit status is also 1 if the cluster is split: servers refuse each other, or "+
				"have two histories in some group. It is 1, too, if the log files of a running "+
				"server were deleted.",
			"One reachable member is enough, for example through a tunnel, because it forwards "+
				"the requests to the others. If their reports do not show whether the cluster "+
				"can commit or has caught up, the exit status is 4.",
			"LAG is the number of the leader's log entries that a server has not confirmed to it; "+
				"it is unknown (-) until a new leader has reached the server. DISK is the free "+
				"space on its data disk. To follow what happens, use 'raftarium events'."),
		Example: `  raftarium status
  raftarium status --endpoints 10.0.0.1:7001,10.0.0.2:7001 --token-file token
  raftarium status --wait 2m
  raftarium status --json`, Args: noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return exit.Usagef("--wait %v: must be 0 or more", wait)
			}

			s, missing := survey.Wait(cmd.Context(), a.Cluster, wait)
			if s == nil {
				return missing
			}

			out := cmd.OutOrStdout()
			var err error
			if a.json {
				err = printJSON(out, s)
			} else {
				err = printSurveys(out, s)
			}
			return cmp.Or(err, missing)
		},
	}

	a.flags(cmd)
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait up to this long, e.g. 2m, until all members "+
		"are running and have caught up")
	return cmd
}

// printSurvey prints a summary line and a table of the servers.
func printSurvey(out io.Writer, s *survey.Survey) error {
	head := fmt.Sprintf("There is no leader in term %d.", s.Term)
	if s.Leader != 0 {
		head = fmt.Sprintf("%v leads in term %d.", s.Leader, s.Term)
	} else if s.Unknown {
		head = fmt.Sprintf("No leader is known in term %d.", s.Term)
	}
	fmt.Fprint(out, head, " ")

	switch {
	case s.CanCommit:
		console.PrintColoured(out, console.Green, "The cluster can commit.")
	case s.Unknown:
		fmt.Fprint(out, "Whether the cluster commits writes is unknown.")
	default:
		console.PrintColoured(out, console.Red, "The cluster "+s.Inability()+".")
	}
	fmt.Fprintf(out, "\nCluster %s, machine %s, store %s\n\n", s.Cluster, s.Machine, s.Store)

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SERVER\tADDRESS\tMEMBER\tROLE\tTERM\tCOMMIT\tAPPLIED\tLAG\tDISK")
	for i := range s.Servers {
		r := &s.Servers[i]
		fmt.Fprintf(table, "%v\t%s\t%s\t", r.ID, r.Address, r.Member)
		if r.Role == "" {
			fmt.Fprintf(table, "-\t-\t-\t-\t%s\t%s\n", orDash(r.Lag),
				cmp.Or(r.Problem, r.NotVisible))
			continue
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%s\t%s", r.Role, r.Term, r.CommitIndex, r.AppliedIndex,
			orDash(r.Lag), formatDisk(r))
		if r.Problem != "" {
			fmt.Fprintf(table, "; %s", r.Problem)
		}
		fmt.Fprintln(table)
	}
	err := table.Flush()

	if len(s.Cuts) > 0 {
		fmt.Fprintf(out, "\nLinks cut by fault injection:\n  %s\n",
			strings.Join(s.DescribeCuts(), "\n  "))
	}
	printSlowness(out, s)
	printWarnings(out, s)
	return err
}

func orDash(n *uint64) string {
	if n == nil {
		return "-"
	}
	return fmt.Sprint(*n)
}

// formatDisk formats a server's free and total disk space.
func formatDisk(r *survey.Server) string {
	if r.DiskFreeBytes == nil || r.DiskSizeBytes == nil {
		return "-"
	}
	return fmt.Sprintf("%s free of %s", humanize.Bytes(*r.DiskFreeBytes),
		humanize.Bytes(*r.DiskSizeBytes))
}

// printSurveys prints a survey, followed by the surveys of any other clusters found at the
// endpoints.
func printSurveys(out io.Writer, s *survey.Survey) error {
	err := printSurvey(out, s)
	for _, other := range s.Others {
		fmt.Fprint(out, "\nAnother cluster is among the endpoints:\n\n")
		err = cmp.Or(err, printSurvey(out, other))
	}
	return err
}

// printSlowness prints the slow disks and links, if any, and the current election timeout, which
// grows to allow for them.
func printSlowness(out io.Writer, s *survey.Survey) {
	if len(s.Slow) == 0 {
		return
	}
	var timeout int64
	for i := range s.Servers {
		timeout = max(timeout, s.Servers[i].ElectionTimeoutMillis)
	}
	heading := "Slow disks or links"
	if s.HasStalls() {
		heading = "Slow processes, disks or links"
	}
	fmt.Fprintf(out, "\n%s (the election timeout is now %d ms):\n", heading, timeout)
	for _, cause := range s.Slow {
		fmt.Fprintf(out, "  %s\n", cause)
	}
	if advice := s.SlowLeaderAdvice(); advice != "" {
		fmt.Fprintln(out, advice)
	}
}

func printWarnings(out io.Writer, s *survey.Survey) {
	for i := range s.Servers {
		if r := &s.Servers[i]; r.MachineError != "" {
			fmt.Fprintf(out, "\nThe state machine of %v failed: %s. The server's log has the "+
				"stack.\n", r.ID, r.MachineError)
		}
	}
	for _, text := range slices.Concat(s.DescribeDisks(), s.Mismatches, s.DescribeGroups()) {
		fmt.Fprintf(out, "\n%s.\n", text)
	}
	if s.RefusedWrites != "" {
		fmt.Fprintf(out, "\n%s\n", s.RefusedWrites)
	}
	if len(s.Warnings) > 0 {
		fmt.Fprintln(out)
	}
	for _, warning := range s.Warnings {
		fmt.Fprintf(out, "Warning: %s; renew it.\n", warning)
	}
}
