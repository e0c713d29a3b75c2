package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

func groupsCommand() *cobra.Command {
	cmd := parentCommand(&cobra.Command{
		Use:   "groups",
		Short: "List and add the Raft groups of a cluster",
		Long: console.Paragraphs("List and add the Raft groups of a cluster. Each has data and a "+
			"leader of its own, and all share the servers.",
			"Other commands have the flag --group."),
		Example: `  raftarium groups list
  raftarium groups add orders --token-file token
  raftarium put --group orders colour blue`,
	})
	cmd.AddCommand(groupsListCommand(), groupsAddCommand())
	return cmd
}

func groupsListCommand() *cobra.Command {
	var a connection
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the groups with their leaders",
		Example: `  raftarium groups list`,
		Args:    noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			a.AllGroups = true
			if _, err := a.Responsive(cmd.Context()); err != nil { // waits for a starting server
				return err
			}
			all, err := survey.TakeInventory(cmd.Context(), a.Cluster)
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), all.Groups)
			}
			return printGroups(cmd.OutOrStdout(), all.Groups)
		},
	}
	a.flags(cmd)
	_ = cmd.Flags().MarkHidden("group") // --group has no effect on this command
	return cmd
}

func printGroups(out io.Writer, all []wire.GroupStatus) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "GROUP\tMACHINE\tLEADER\tTERM\tCOMMIT")
	for i := range all {
		g, leader := &all[i], "-"
		if g.Machine == "" { // no directly reachable server runs the group
			fmt.Fprintf(table, "%s\t-\t-\t-\t-\n", g.Name)
			continue
		}
		if g.Leader != nil {
			leader = g.Leader.String()
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\n", g.Name, g.Machine, leader, g.Term, g.CommitIndex)
	}
	return table.Flush()
}

func groupsAddCommand() *cobra.Command {
	var a connection
	machine, isNew := "", false
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "Add a group to all servers",
		Long: console.Paragraphs("Add a Raft group on all servers, and wait until it has a " +
			"leader. Groups cannot be removed yet."),
		Example: `  raftarium groups add orders --token-file data/token`,
		Args:    namedArgs("NAME"), RunE: func(cmd *cobra.Command, args []string) error {
			if err := catalog.CheckName(args[0]); err != nil {
				return exit.Invalid(err)
			}
			body, err := json.Marshal(wire.GroupRequest{Name: args[0], Machine: machine,
				New: isNew})
			if err != nil {
				return err
			}

			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			// The request to add a group can also succeed if the group already exists. List the
			// groups first, so that the output can say whether the group is new.
			var before wire.Groups
			if err := a.Groups(ctx, http.MethodGet, nil, &before); err != nil {
				return err
			}

			var added wire.GroupStatus
			err = a.Groups(ctx, http.MethodPost, body, &added)
			if err != nil && !(exit.Status(err) == exit.Undecided && a.isLeaderless(args[0])) {
				return err
			}

			how := "was added"
			if slices.ContainsFunc(before.Groups, func(g wire.GroupStatus) bool {
				return g.Name == args[0] && (g.CommitIndex > 0 || !isNew)
			}) {
				how = "exists already"
			}
			if added.Leader == nil {
				return fmt.Errorf("the group %s %s, but it has no leader yet; 'raftarium "+
					"status' shows why", args[0], how)
			}

			return printCommitted(cmd, a.json, added,
				fmt.Sprintf("The group %s %s. %v leads it.", args[0], how, *added.Leader))
		},
	}

	a.flags(cmd)
	_ = cmd.Flags().MarkHidden("group") // --group has no effect on this command
	cmdflag.Choice(cmd, &machine, "machine", "", cmdflag.Machines,
		"the group's state machine; by default the same as the first group's")
	cmd.Flags().BoolVar(&isNew, "new", false, "confirm that no server, including removed ones, "+
		"has data of the group; use it only if 'raftarium status' asks for it")
	return cmd
}

// isLeaderless reports whether a server runs the group, but knows no leader of it. A server waits
// for that leader before it responds to 'groups add', possibly for longer than the command does.
func (a *connection) isLeaderless(group string) bool {
	ctx, cancel := a.DiagnosisContext()
	defer cancel()
	var all wire.Groups
	return a.Groups(ctx, http.MethodGet, nil, &all) == nil &&
		slices.ContainsFunc(all.Groups, func(g wire.GroupStatus) bool {
			return g.Name == group && g.Leader == nil
		})
}
