package main

import (
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
)

func statusCommand() *cobra.Command {
	var a access
	var asJSON bool
	var wait time.Duration
	cmd := &cobra.Command{
		Use:        "status",
		SuggestFor: []string{"endpoint", "health"},
		Short:      "Show the servers of a cluster, which one leads, and whether it can commit",
		Long: paragraphs("Show the servers of a cluster, which one leads, and whether it can "+
			"commit writes. If it cannot, the exit status is 1. With --wait it is also 1 if a "+
			"member does not run or has not caught up when the time is over.",
			"LAG is how many entries of the leader's log a server has not saved yet, and DISK the "+
				"free space where its data is. To follow what happens, use 'raftarium events'."),
		Example: `  raftarium status
  raftarium status --endpoints 10.0.0.1:7001,10.0.0.2:7001 --token-file token
  raftarium status --wait 2m
  raftarium status --json`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return usagef("--wait %v: must be 0 or more", wait)
			}
			s, missing := a.surveyFor(cmd.Context(), wait)
			if s == nil {
				return missing
			}
			out := cmd.OutOrStdout()
			var err error
			if asJSON {
				err = printJSON(out, s)
			} else {
				err = s.printAll(out)
			}
			return firstError(err, missing)
		},
	}
	a.flags(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait for up to this time, as 2m, until all members "+
		"run and have caught up")
	return cmd
}

func printJSON(out io.Writer, v any) error {
	enc := json.NewEncoder(out)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// print writes a survey for people.
func (s *survey) print(out io.Writer) error {
	head := fmt.Sprintf("There is no leader in term %d.", s.Term)
	if s.Leader != 0 {
		head = fmt.Sprintf("%v leads in term %d.", s.Leader, s.Term)
	}
	can := coloured(out, green, "The cluster can commit.")
	if !s.CanCommit {
		can = coloured(out, red, "The cluster cannot commit.")
	}
	fmt.Fprintf(out, "%s %s\nCluster %s, machine %s, store %s\n\n", head, can, s.Cluster, s.Machine,
		s.Store)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SERVER\tADDRESS\tMEMBER\tROLE\tTERM\tCOMMIT\tAPPLIED\tLAG\tDISK")
	for i := range s.Servers {
		r := &s.Servers[i]
		fmt.Fprintf(table, "%v\t%s\t%s\t", r.ID, r.Address, r.Member)
		if r.Role == "" {
			fmt.Fprintf(table, "-\t-\t-\t-\t%s\t%s\n", orDash(r.Lag), r.Problem)
			continue
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%s\t%s", r.Role, r.Term, r.CommitIndex, r.AppliedIndex,
			orDash(r.Lag), r.disk())
		if r.Problem != "" {
			fmt.Fprintf(table, "; %s", r.Problem)
		}
		fmt.Fprintln(table)
	}
	err := table.Flush()
	s.printSlowness(out)
	s.printWarnings(out)
	return err
}

func orDash(n *uint64) string {
	if n == nil {
		return "-"
	}
	return fmt.Sprint(*n)
}

// disk writes how much room there is on the disk of a server.
func (r *surveyedServer) disk() string {
	if r.DiskFreeBytes == nil || r.DiskSizeBytes == nil {
		return "-"
	}
	return fmt.Sprintf("%s free of %s", size(*r.DiskFreeBytes), size(*r.DiskSizeBytes))
}

// size writes a number of bytes for people.
func size(bytes uint64) string {
	n, unit := float64(bytes), 0
	units := []string{"B", "kB", "MB", "GB", "TB", "PB"}
	for n >= 1000 && unit < len(units)-1 {
		n /= 1000
		unit++
	}
	if unit == 0 || n >= 100 {
		return fmt.Sprintf("%.0f %s", n, units[unit])
	}
	return fmt.Sprintf("%.1f %s", n, units[unit])
}
