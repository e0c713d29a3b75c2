package main

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/attach"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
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
				return usagef("%s needs two addresses for each member, as 12380=2380",
					cmd.CommandPath())
			}
			return nil
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := o.check()
			flags, flagErr := o.flagSettings(cmd, nil)
			p := plan{chosen: o.target(flags)}
			if err := errors.Join(err, flagErr, p.chosen.err); err != nil {
				return err
			}
			if err := p.choose(cmd); err != nil {
				return err
			}
			relays, err := openRelays(args)
			if err != nil {
				return err
			}
			p.chosen.cfg.Relays = relays
			fmt.Fprintln(cmd.OutOrStdout(), "waiting for a member at "+strings.Join(args, ", "))
			return o.run(cmd.OutOrStdout(), &p)
		},
	}
	o.flags(cmd)
	return cmd
}

// openRelays reads the addresses of the members, and listens at those that they announce.
func openRelays(args []string) (relays []attach.Relay, err error) {
	for _, arg := range args {
		var r attach.Relay
		if r, err = openRelay(arg); err != nil {
			break
		}
		relays = append(relays, r)
	}
	if err == nil {
		return relays, nil
	}
	for _, r := range relays {
		_ = r.Listener.Close()
	}
	return nil, err
}

func openRelay(arg string) (r attach.Relay, err error) {
	announced, listens, ok := strings.Cut(arg, "=")
	if !ok {
		return r, usagef("%q: name both addresses of a member: the one that it announces to the "+
			"others, and the one where it listens for them, as 12380=2380", arg)
	}
	at, err := peerAddress(announced)
	if err != nil {
		return r, err
	}
	if r.Peer, err = peerAddress(listens); err != nil {
		return r, err
	}
	if r.Listener, err = net.Listen("tcp", at); err != nil {
		what := hints.Listen(err, "if it is the member itself, let it listen elsewhere, with "+
			"--listen-peer-urls")
		return r, fmt.Errorf("listening at %s in place of a member: %w; %s", at, err, what)
	}
	return r, nil
}

// peerAddress reads an address at which members reach each other.
func peerAddress(written string) (string, error) {
	if strings.HasPrefix(written, "https://") {
		return "", usagef("%s: members that use TLS between each other are not supported: their "+
			"messages cannot be read", written)
	}
	at, err := attach.ReadURL(written, false)
	if err != nil {
		return "", usage(err)
	}
	at = strings.TrimPrefix(at, "http://")
	if !strings.Contains(strings.TrimPrefix(written, "http://"), ":") && strings.Trim(written,
		"0123456789") != "" {
		return "", usagef("%s: name the port, too, as %s:2380", written, written)
	}
	return at, nil
}
