package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

func transferCommand() *cobra.Command {
	var a connection
	cmd := &cobra.Command{
		Use:        "transfer [ID]",
		SuggestFor: []string{"move-leader"},
		Short:      "Transfer leadership to a server",
		Long: console.Paragraphs("Transfer leadership to a server, for example before " +
			"maintenance on the leader. Without ID, the leader picks the most up-to-date " +
			"follower. The command returns once there is a new leader."),
		Example: `  raftarium transfer 2 --token-file data/token
  raftarium transfer --endpoints 10.0.0.1:7001 --token-file token`,
		Args:              namedArgs("[ID]"),
		ValidArgsFunction: a.completeMembers, RunE: func(cmd *cobra.Command, args []string) error {
			var to raft.NodeID
			if len(args) > 0 {
				id, err := cmdflag.ParseID(args[0])
				if err != nil {
					return exit.Usagef("%s: ID %q %w", cmd.CommandPath(), args[0], err)
				}
				to = id
			}

			s, err := a.transfer(cmd.Context(), to)
			if err != nil {
				return err
			}

			return printCommitted(cmd, a.json, struct {
				Leader raft.NodeID `json:"leader"`
				Term   raft.Term   `json:"term"`
			}{s.Leader, s.Term}, fmt.Sprintf("%v leads in term %d", s.Leader, s.Term))
		},
	}

	a.flags(cmd)
	return cmd
}

// transfer transfers leadership within --timeout, and returns a survey that shows the new leader.
func (a *connection) transfer(ctx context.Context, to raft.NodeID) (*survey.Survey, error) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	before, err := survey.Take(ctx, a.Cluster)
	if err != nil {
		return nil, err
	}
	after, err := membership.Transfer(ctx, a.Cluster, before, to)
	if errors.Is(err, membership.ErrOnlyVoter) {
		return nil, fmt.Errorf("%w; add another one with 'raftarium members add'", err)
	}
	return after, err
}
