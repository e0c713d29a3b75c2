package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/attach/connect"
)

func tapCommand() *cobra.Command {
	var o attachOptions
	cmd := &cobra.Command{
		Use:   "tap ADVERTISED=LISTEN...",
		Short: "Show each message between the members of an etcd test cluster",
		Long: console.Paragraphs("Proxy the peer traffic of an etcd cluster, version 3.4 or "+
			"later, and show every message in the web UI, where you can also cut links. Use this "+
			"only with test clusters: all peer traffic passes through this program, so the "+
			"members lose contact when it exits.",
			"Each argument describes one member. This program listens on ADVERTISED, the address "+
				"that the member advertises (--initial-advertise-peer-urls), and forwards to "+
				"LISTEN, the address where the member listens (--listen-peer-urls). A bare port "+
				"means localhost. Peer URLs with TLS are not supported.",
			"docs/etcd.md explains how to route a running cluster through the proxy."),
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
