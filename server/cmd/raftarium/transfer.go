package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func transferCommand() *cobra.Command {
	var a access
	asJSON := false
	cmd := &cobra.Command{
		Use:        "transfer [NODE]",
		SuggestFor: []string{"move-leader"},
		Short:      "Transfer leadership to a server",
		Long: paragraphs("Transfer leadership to a server, as before maintenance of the one that " +
			"leads. Without NODE the leader chooses the one that has most of the log. Returns " +
			"when another server leads."),
		Example: `  raftarium transfer 2 --token-file data/token
  raftarium transfer --endpoints 10.0.0.1:7001 --token-file token`,
		Args:              words("[NODE]"),
		ValidArgsFunction: a.completeMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			var to raft.NodeID
			if len(args) > 0 {
				id, err := parseID(args[0])
				if err != nil {
					return usagef("%s: NODE %q %w", cmd.CommandPath(), args[0], err)
				}
				to = id
			}
			s, err := a.transfer(cmd.Context(), to)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), struct {
					Leader raft.NodeID `json:"leader"`
					Term   raft.Term   `json:"term"`
				}{s.Leader, s.Term})
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%v leads in term %d\n", s.Leader, s.Term)
			return nil
		},
	}
	a.flags(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

// transfer asks for another leader, and waits until it is seen to lead.
func (a *access) transfer(ctx context.Context, to raft.NodeID) (*survey, error) {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	before, err := a.survey(ctx)
	if err != nil {
		return nil, err
	}
	if to == 0 && len(before.members.Voters) == 1 {
		return nil, fmt.Errorf("transferring leadership: %s is the only server with a vote; add "+
			"another one with 'raftarium members add'", names(before.members.Voters))
	}
	err = a.administer(ctx, "transferring leadership", "/v1/admin/transfer",
		wire.TransferRequest{Node: to})
	if err != nil {
		return nil, err
	}
	for {
		s, err := a.survey(ctx)
		if isClusterError(err) {
			return nil, err
		}
		if err == nil && s.Leader != 0 && (s.Leader == to || to == 0 && s.Term > before.Term) {
			return s, nil
		}
		if !rest(ctx, 50*time.Millisecond) {
			return nil, fmt.Errorf("leadership was transferred, but no server has said yet that "+
				"it leads: %w", ctx.Err())
		}
	}
}
