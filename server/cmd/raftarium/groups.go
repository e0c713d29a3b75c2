package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// groupsFlag adds the flag that names the groups of a cluster.
func groupsFlag(cmd *cobra.Command, to *[]string) {
	cmd.Flags().StringSliceVar(to, "groups", nil, "`names` of further Raft groups, each with data "+
		"of its own, as orders,users")
}

func groupsCommand() *cobra.Command {
	cmd := group(&cobra.Command{
		Use:   "groups",
		Short: "List and add the Raft groups of a cluster",
		Long: paragraphs("List and add the Raft groups of a cluster. Each has data and a leader "+
			"of its own, and all share the servers.", "Other commands have the flag --group."),
		Example: `  raftarium groups list
  raftarium groups add orders --token-file token
  raftarium put --group orders colour blue`,
	})
	cmd.AddCommand(groupsListCommand(), groupsAddCommand())
	return cmd
}

func groupsListCommand() *cobra.Command {
	var a access
	asJSON := false
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the groups with their leaders",
		Example: `  raftarium groups list`,
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var all wire.Groups
			ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
			defer cancel()
			if err := a.groups(ctx, http.MethodGet, nil, &all); err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), all.Groups)
			}
			return printGroups(cmd.OutOrStdout(), all.Groups)
		},
	}
	a.flags(cmd)
	_ = cmd.Flags().MarkHidden("group") // it has no effect here
	jsonFlag(cmd, &asJSON)
	return cmd
}

func printGroups(out io.Writer, all []wire.GroupStatus) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "GROUP\tMACHINE\tLEADER\tTERM\tCOMMIT")
	for i := range all {
		g, leader := &all[i], "-"
		if g.Leader != nil {
			leader = g.Leader.String()
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\n", g.Name, g.Machine, leader, g.Term, g.CommitIndex)
	}
	return table.Flush()
}

func groupsAddCommand() *cobra.Command {
	var a access
	machine, asJSON := "", false
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "Add a group to all servers",
		Long: paragraphs("Add a group to all servers. The command ends when the group has a " +
			"leader. A group cannot be removed yet."),
		Example: `  raftarium groups add orders --token-file data/token`,
		Args:    words("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := server.CheckGroup(args[0]); err != nil {
				return usage(err)
			}
			body, err := json.Marshal(wire.GroupRequest{Name: args[0], Machine: machine})
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
			defer cancel()
			var before wire.Groups
			if err := a.groups(ctx, http.MethodGet, nil, &before); err != nil {
				return err
			}
			var added wire.GroupStatus
			err = a.groups(ctx, http.MethodPost, body, &added)
			if err != nil {
				return err
			}
			if added.Leader == nil {
				return fmt.Errorf("the group %s was added, but it has no leader yet; 'raftarium "+
					"groups list' shows when it has", args[0])
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), added)
			}
			how := "was added"
			if slices.ContainsFunc(before.Groups, func(g wire.GroupStatus) bool {
				return g.Name == args[0]
			}) {
				how = "exists already"
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "The group %s %s. %v leads it.\n", args[0], how,
				*added.Leader)
			return err
		},
	}
	a.flags(cmd)
	_ = cmd.Flags().MarkHidden("group") // it has no effect here
	choiceFlag(cmd, &machine, "machine", "", machines, "the state machine of the group; that of "+
		"the first group by default")
	jsonFlag(cmd, &asJSON)
	return cmd
}

// groups sends a request for /v1/groups to the endpoints that respond, until one of them answers it
// or ctx ends. Adding a group is idempotent, so that request may be repeated as well.
func (a *access) groups(ctx context.Context, method string, body []byte, to any) error {
	a.group = ""
	addresses, err := a.responsive(ctx)
	if err != nil {
		return err
	}
	limit := a.timeout
	if len(addresses) > 1 {
		limit /= 3
	}
	var failure error
	uncertain := false // a request may have been carried out
	for i := 0; i == 0 || rest(ctx, 100*time.Millisecond); i++ {
		address := addresses[i%len(addresses)]
		attempt, cancel := context.WithTimeout(ctx, limit)
		b, err := a.ask(attempt, method, address, "/v1/groups", body)
		cancel()
		var r *refusal
		switch {
		case err == nil:
			return json.Unmarshal(b, to)
		case isClusterError(err):
			return reason(err)
		case !errors.As(err, &r):
			uncertain = uncertain || !isDialError(err)
			err = fmt.Errorf("%s does not answer: %w", address, reason(err))
		case r.status == http.StatusUnauthorized:
			return a.needsToken("asking " + address)
		case r.status == http.StatusGatewayTimeout:
			uncertain = true
		case r.status != http.StatusServiceUnavailable:
			return err
		}
		if failure == nil || ctx.Err() == nil {
			failure = err
		}
	}
	if uncertain && method == http.MethodPost {
		return exitError{exitUndecided, fmt.Errorf("adding the group: the outcome is unknown, "+
			"and it is safe to run the command again: %w", failure)}
	}
	if method == http.MethodPost {
		return fmt.Errorf("adding the group: %w; 'raftarium status' shows the servers", failure)
	}
	return failure
}
