package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

func membersCommand() *cobra.Command {
	cmd := parentCommand(&cobra.Command{
		Use:     "members",
		Aliases: []string{"member"},
		Short:   "List, add, promote, replace and remove the servers of a cluster",
		Example: `  raftarium members list
  raftarium members add 4=10.0.0.4:7001 --token-file token`,
	})
	cmd.AddCommand(membersListCommand(), membersAddCommand(), membersPromoteCommand(),
		membersReplaceCommand(), membersRemoveCommand())
	return cmd
}

func membersListCommand() *cobra.Command {
	var a connection
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the members with their addresses",
		Example: `  raftarium members list`,
		Args:    noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := survey.Take(cmd.Context(), a.Cluster)
			if err != nil {
				return err
			}

			members := []listedMember{}
			for i := range s.Servers {
				if r := &s.Servers[i]; r.Member != "none" {
					members = append(members, listedMember{r.ID, r.Member, r.Address})
				}
			}

			if a.json {
				return printJSON(cmd.OutOrStdout(), members)
			}
			table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
			for _, m := range members {
				fmt.Fprintf(table, "%v\t%s\t%s\n", m.ID, m.Member, m.Address)
			}
			return table.Flush()
		},
	}

	a.flags(cmd)
	return cmd
}

// listedMember is one member in the output of 'members list'.
type listedMember struct {
	ID      raft.NodeID `json:"id"`
	Member  string      `json:"member"` // voter, learner or leaving
	Address string      `json:"address"`
}

func membersAddCommand() *cobra.Command {
	m := membersOptions{}
	learner := false
	cmd := &cobra.Command{
		Use:         "add ID=HOST:PORT",
		Annotations: map[string]string{"--peer-urls": "ID=HOST:PORT, as 4=10.0.0.4:7001"},
		Short:       "Add a server, and promote it to a voter once it has caught up",
		Long: console.Paragraphs("Add a server as a learner, and promote it to a voter once it "+
			"has caught up, so that the cluster never waits for it. The command prints its "+
			"progress. If you interrupt it, finish with 'raftarium members promote'.",
			"Use an ID that no server had before. Start the server before or after this command, "+
				"with an empty --data, its own address in --joined, and the same --peers, "+
				"--cluster and secret as the others. With 'raftarium run', pass only the ID; the "+
				"server is started for you."),
		Example: `  raftarium members add 4=10.0.0.4:7001 --endpoints 10.0.0.1:7001 \
    --token-file token
  raftarium members add 4 --token-file data/token`,
		Args: namedArgs("ID=HOST:PORT"),
		RunE: m.runE(func(ctx context.Context, args []string) error {
			return m.join(ctx, args[0], learner, nil)
		}),
	}
	m.flags(cmd)
	cmd.Flags().BoolVar(&learner, "learner", false, "add it as a learner, without a vote")
	return cmd
}

func membersPromoteCommand() *cobra.Command {
	m := membersOptions{}
	cmd := &cobra.Command{
		Use:               "promote ID",
		Short:             "Promote a learner to a voter once it has caught up",
		Example:           `  raftarium members promote 4 --token-file data/token`,
		ValidArgsFunction: m.completeMembers,
		Args:              namedArgs("ID"),
		RunE: m.runE(func(ctx context.Context, args []string) error {
			id, err := parseMember(args[0])
			if err != nil {
				return err
			}
			s, err := m.changer.Lookup(ctx, id)
			if err != nil {
				return err
			}
			if slices.Contains(s.Members.Voters, id) {
				return m.changer.ConfirmVoter(ctx, id, fmt.Errorf("%v has a vote already", id))
			}
			return m.changer.Promote(ctx, id, nil)
		}),
	}
	m.flags(cmd)
	return cmd
}

func membersReplaceCommand() *cobra.Command {
	m := membersOptions{}
	cmd := &cobra.Command{
		Use:   "replace OLD ID=HOST:PORT",
		Short: "Replace a server with a new one",
		Long: console.Paragraphs("Replace a server with a new one. Once the new server has " +
			"caught up, one membership change promotes it and removes the old server, which may " +
			"be down. 'raftarium members add' explains how to start the new server."),
		Example:           `  raftarium members replace 2 4=10.0.0.4:7001 --token-file token`,
		ValidArgsFunction: m.completeMembers,
		Args:              namedArgs("OLD", "ID=HOST:PORT"),
		RunE: m.runE(func(ctx context.Context, args []string) error {
			old, err := parseMember(args[0])
			if err != nil {
				return err
			}
			return m.join(ctx, args[1], false, []raft.NodeID{old})
		}),
	}
	m.flags(cmd)
	return cmd
}

func membersRemoveCommand() *cobra.Command {
	m := membersOptions{}
	cmd := &cobra.Command{
		Use:   "remove ID",
		Short: "Remove a server from the cluster",
		Long: console.Paragraphs("Remove a server from the cluster. Stop it afterwards, and do " +
			"not use its ID again. The cluster refuses the removal unless a quorum of the " +
			"remaining servers is running."),
		Example:           `  raftarium members remove 2 --token-file data/token`,
		ValidArgsFunction: m.completeMembers,
		Args:              namedArgs("ID"),
		RunE: m.runE(func(ctx context.Context, args []string) error {
			id, err := parseMember(args[0])
			if err != nil {
				return err
			}
			return m.changer.EnsureRemoved(ctx, id)
		}),
	}
	m.flags(cmd)
	return cmd
}

// memberChange is the body of a command that changes the members.
type memberChange func(ctx context.Context, args []string) error

// membersOptions holds the flags of the commands that change the members.
type membersOptions struct {
	connection
	changer membership.Changer
}

func (m *membersOptions) flags(cmd *cobra.Command) {
	m.gracefulFlags(cmd, 0, "give up after this time, e.g. 5m; 0 waits for as long as it takes")
}

// runE adapts run to the signature of cobra.Command.RunE.
func (m *membersOptions) runE(do memberChange) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error { return m.run(cmd, args, do) }
}

// run performs a membership change by calling the given function, with --timeout as the deadline if
// it is set. It then prints the resulting members.
func (m *membersOptions) run(cmd *cobra.Command, args []string, do memberChange) error {
	progress := &membersProgress{Out: cmd.ErrOrStderr(), cluster: m.Cluster}
	m.changer.Cluster, m.changer.Progress = m.Cluster, progress

	ctx := cmd.Context()
	if m.Timeout > 0 {
		limited, cancel := context.WithTimeout(ctx, m.Timeout)
		defer cancel()
		ctx = limited
	}

	err := do(ctx, args)
	progress.Clear()
	if errors.As(err, new(*membership.IncompleteError)) {
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("the change is not complete: "+
			"%w. Keep all servers and their data, and repeat this command", err)}
	}
	if late, ok := errors.AsType[*membership.CatchUpError](err); ok {
		if late.Last != "" {
			err = fmt.Errorf("%w (%s)", err, late.Last)
		}
		return fmt.Errorf("%w; make sure that %v is running, and repeat this command, or cancel "+
			"the change with 'raftarium members remove %[2]d'", err, late.ID)
	}
	if err != nil {
		return err
	}

	members, err := m.changer.Result(ctx)
	if err != nil {
		return exit.Error{Status: exit.Unreported, Err: fmt.Errorf("the change was committed, "+
			"but listing the members failed: %w", err)}
	}

	text := fmt.Sprintf("%s: %s", humanize.Count(len(members.Voters), "voter"),
		humanize.List(members.Voters))
	if len(members.Learners) > 0 {
		text += fmt.Sprintf("; %s: %s", humanize.Count(len(members.Learners), "learner"),
			humanize.List(members.Learners))
	}
	return printCommitted(cmd, m.json, members, text)
}

func parseMember(text string) (raft.NodeID, error) {
	id, err := cmdflag.ParseID(text)
	if err != nil {
		return 0, exit.Usagef("the server %q %w", text, err)
	}
	return id, nil
}

// join adds the server that text describes. Unless learner is set, it then promotes that server
// and removes the servers in old.
func (m *membersOptions) join(ctx context.Context, text string, learner bool,
	old []raft.NodeID) error {
	s, err := survey.Take(ctx, m.Cluster)
	if err != nil {
		return err
	}
	id, address, err := parseNewMember(text, s.Local)
	if err != nil {
		return err
	}
	if !learner {
		return m.changer.Join(ctx, s, id, address, old)
	}
	if err := m.changer.Add(ctx, s, id, address); err != nil {
		return err
	}
	return m.changer.AwaitLearner(ctx, id)
}

// parseNewMember parses ID=HOST:PORT. For a local cluster it accepts only an ID, because 'raftarium
// run' chooses the address itself.
func parseNewMember(text string, local bool) (raft.NodeID, string, error) {
	name, _, named := strings.Cut(text, "=")
	id, err := cmdflag.ParseID(name)
	switch {
	case err != nil:
		return 0, "", exit.Usagef("the new server %q must be ID=HOST:PORT, as 4=10.0.0.4:7001",
			text)
	case local && named:
		return 0, "", fmt.Errorf("this is a cluster of 'raftarium run', which starts the new "+
			"server by itself: write %d without an address", id)
	case local:
		return id, "", nil
	}
	peers, err := cmdflag.ParsePeers("the new server", text, false)
	if err != nil {
		return 0, "", exit.Invalid(err)
	}
	return id, peers[id], nil
}
