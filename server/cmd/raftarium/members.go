package main

import (
	"context"
	"fmt"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func membersCommand() *cobra.Command {
	cmd := group(&cobra.Command{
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
	var a access
	asJSON := false
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the members with their addresses",
		Example: `  raftarium members list`,
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := a.survey(cmd.Context())
			if err != nil {
				return err
			}
			members := []listedMember{}
			for i := range s.Servers {
				if r := &s.Servers[i]; r.Member != "none" {
					members = append(members, listedMember{r.ID, r.Member, r.Address})
				}
			}
			if asJSON {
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
	jsonFlag(cmd, &asJSON)
	return cmd
}

// listedMember is one member in the output of 'members list'.
type listedMember struct {
	ID      raft.NodeID `json:"id"`
	Member  string      `json:"member"` // voter, learner or leaving
	Address string      `json:"address"`
}

func membersAddCommand() *cobra.Command {
	m := membership{}
	learner := false
	cmd := &cobra.Command{
		Use:         "add ID=HOST:PORT",
		Annotations: map[string]string{"--peer-urls": "ID=HOST:PORT, as 4=10.0.0.4:7001"},
		Short:       "Add a server, let it catch up, and give it a vote",
		Long: paragraphs("Add a server, let it catch up, and give it a vote. It follows as a "+
			"learner until it has the log, so the cluster never waits for it. The command says "+
			"what it waits for; after Ctrl-C, 'members promote' goes on.",
			"Use an ID that no server had before. The server may be started before or after this: "+
				"with an empty --data, itself in --joined, and the --peers, --cluster and secret "+
				"of the others. A cluster of 'raftarium run' starts it by itself: write the ID "+
				"alone."),
		Example: `  raftarium members add 4=10.0.0.4:7001 --endpoints 10.0.0.1:7001 \
    --token-file token
  raftarium members add 4 --token-file data/token`,
		Args: words("ID=HOST:PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.run(cmd, func(ctx context.Context) error {
				return m.join(ctx, args[0], learner, nil)
			})
		},
	}
	m.flags(cmd)
	cmd.Flags().BoolVar(&learner, "learner", false, "let it follow, but give it no vote")
	return cmd
}

func membersPromoteCommand() *cobra.Command {
	m := membership{}
	cmd := &cobra.Command{
		Use:               "promote ID",
		Short:             "Give a learner a vote when it has caught up",
		Example:           `  raftarium members promote 4 --token-file data/token`,
		ValidArgsFunction: m.completeMembers,
		Args:              words("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.run(cmd, func(ctx context.Context) error {
				id, s, err := m.member(ctx, args[0])
				if err != nil {
					return err
				}
				if slices.Contains(s.members.Voters, id) {
					return fmt.Errorf("%v has a vote already", id)
				}
				return m.promote(ctx, id, nil)
			})
		},
	}
	m.flags(cmd)
	return cmd
}

func membersReplaceCommand() *cobra.Command {
	m := membership{}
	cmd := &cobra.Command{
		Use:   "replace OLD ID=HOST:PORT",
		Short: "Replace a server by a new one",
		Long: paragraphs("Replace a server by a new one, which gets its vote in one step when it " +
			"has caught up. The old server may be down. For the new one see 'raftarium members " +
			"add'."),
		Example:           `  raftarium members replace 2 4=10.0.0.4:7001 --token-file token`,
		ValidArgsFunction: m.completeMembers,
		Args:              words("OLD", "ID=HOST:PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.run(cmd, func(ctx context.Context) error {
				old, _, err := m.member(ctx, args[0])
				if err != nil {
					return err
				}
				return m.join(ctx, args[1], false, []raft.NodeID{old})
			})
		},
	}
	m.flags(cmd)
	return cmd
}

func membersRemoveCommand() *cobra.Command {
	m := membership{}
	cmd := &cobra.Command{
		Use:   "remove ID",
		Short: "Remove a server from the cluster",
		Long: paragraphs("Remove a server from the cluster. Stop it afterwards, and do not use " +
			"its ID again. If a majority of the others does not run, the cluster refuses this."),
		Example:           `  raftarium members remove 2 --token-file data/token`,
		ValidArgsFunction: m.completeMembers,
		Args:              words("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.run(cmd, func(ctx context.Context) error {
				id, _, err := m.member(ctx, args[0])
				if err != nil {
					return err
				}
				return m.change(ctx, fmt.Sprintf("removing %v", id),
					wire.ChangeRequest{Remove: []raft.NodeID{id}})
			})
		},
	}
	m.flags(cmd)
	return cmd
}
