package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/foreign/connect"
)

func tapCommand() *cobra.Command {
	var o attachOptions
	cmd := &cobra.Command{
		Use:   "tap ANNOUNCED=LISTENS...",
		Short: "Show each message between the members of an etcd test cluster",
		Long: paragraphs("Stand between the members of an etcd cluster, version 3.4 or later, and "+
			"show each message between them in the page, which can also cut links. This is for "+
			"test clusters only: all that the members send to each other passes through this "+
			"program, and they lose each other when it ends.",
			"Each argument is for one member: the address that it announces to the others "+
				"(--initial-advertise-peer-urls), where this program listens, and the one where "+
				"the member itself listens for them (--listen-peer-urls). A port alone is one of "+
				"this machine. Members whose peer URLs use TLS are not supported.",
			"docs/etcd.md says how a cluster that runs already is led through here."),
		Example: `  raftarium tap 12380=2380 22380=22381 32380=32381
  raftarium tap 10.0.0.9:12380=10.0.0.1:2380 10.0.0.9:22380=10.0.0.2:2380`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exit.Usagef("%s needs two addresses for each member, as 12380=2380",
					cmd.CommandPath())
			}
			return nil
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := o.check()
			flags, flagErr := o.flagSettings(cmd, nil)
			p := connect.Plan{Chosen: o.Target(flags)}
			if err := errors.Join(err, flagErr, p.Chosen.Err); err != nil {
				return err
			}
			if err := p.Choose(cmd.Context(), passwordPrompt(cmd)); err != nil {
				return err
			}
			relays, err := connect.OpenRelays(args)
			if err != nil {
				return err
			}
			p.Chosen.Config.Relays = relays
			fmt.Fprintln(cmd.OutOrStdout(), "waiting for a member at "+strings.Join(args, ", "))
			return o.run(cmd.OutOrStdout(), &p)
		},
	}
	o.flags(cmd)
	return cmd
}
