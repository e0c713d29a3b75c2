package main

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/clusterinit"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

func initCommand() *cobra.Command {
	plan := clusterinit.Plan{Validity: defaultDays * 24 * time.Hour}
	cmd := &cobra.Command{
		Use:        "init DIR [HOST:PORT...]",
		SuggestFor: []string{"create", "new", "setup"},
		Short:      "Create the settings, credentials and certificates of a new cluster",
		Long: console.Paragraphs("Create the files of a new cluster with TLS in DIR, and print "+
			"the commands that start it. There is one server for each HOST:PORT. Without "+
			"addresses, there are three servers on free ports of 127.0.0.1.",
			"DIR gets a folder for each server and one for clients. Each can be copied to another "+
				"machine, and holds only the secrets that its owner needs. DIR/ca has the key of "+
				"the certificate authority, which no server needs; 'raftarium certs' uses it to "+
				"renew certificates. DIR must be new or empty, because nothing is overwritten."),
		Example: `  raftarium init demo --allow-faults
  raftarium init demo --store memory
  raftarium init prod 10.0.0.1:7001 10.0.0.2:7001 10.0.0.3:7001`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 || args[0] == "" || address.Check(args[0]) == nil {
				return exit.Usagef("%s needs a directory as its first argument, as in 'raftarium "+
					"init demo' or 'raftarium init demo 10.0.0.1:7001 10.0.0.2:7001 10.0.0.3:7001'",
					cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			plan.Dir, plan.UUID = args[0], uuid.New()
			if len(args) == 1 {
				plan.Addresses, err = childproc.FreeAddresses(3)
			} else if plan.Addresses, err = clusterinit.ParseAddresses(args[1:]); err != nil {
				err = exit.Invalid(err)
			}
			if err != nil {
				return err
			}

			if err := plan.Create(); err != nil {
				return err
			}

			printNextSteps(cmd.OutOrStdout(), &plan)
			warnOfNames(cmd.ErrOrStderr(), plan.Addresses)
			warnOfUnusablePorts(cmd.ErrOrStderr(), plan.Addresses)
			return nil
		},
	}

	cmdflag.Store(cmd, &plan.Store)
	cmd.Flags().BoolVar(&plan.AllowFaults, "allow-faults", false, "allow holders of the token to "+
		"cut links, force elections and take snapshots")
	return cmd
}

// printNextSteps prints what was created, and the commands that start the cluster and its page.
func printNextSteps(out io.Writer, p *clusterinit.Plan) {
	fmt.Fprintf(out, "Created cluster %v with TLS and the %s store:\n", p.UUID, p.Store)
	path := func(folder string) string { return filepath.Join(p.Dir, folder) }
	for i, addr := range p.Addresses {
		fmt.Fprintf(out, "  %s      for S%d at %s\n", path(clusterinit.ServerFolder(i)), i+1, addr)
	}
	fmt.Fprintf(out, "  %s  for clients\n", path(clusterinit.ClientFolder))
	fmt.Fprintf(out, "  %s      the certificate authority; keep its key secret, and off the "+
		"servers\n\n", path(clusterinit.AuthorityFolder))

	if address.Loopback(p.Addresses[0]) {
		fmt.Fprintln(out, "Start each server in a terminal of its own:")
	} else {
		fmt.Fprintln(out, "Copy each server's folder to its machine, and start the server there, "+
			"with the folder's path:")
	}

	command := func(verb, folder string, flags ...string) {
		settings := filepath.Join(path(folder), clusterinit.SettingsFile)
		fmt.Fprintf(out, "  %s\n", console.CommandLine(append([]string{verb, "--config", settings},
			flags...)...))
	}
	for i := range p.Addresses {
		command("serve", clusterinit.ServerFolder(i))
	}

	fmt.Fprintln(out, "\nThen run this, and open the address that it prints:")
	command("attach", clusterinit.ClientFolder, "--allow-control")
	if !p.AllowFaults {
		fmt.Fprintln(out, "\nTo cut links from the web UI too, set allow-faults to true in the "+
			"settings of each server.")
	}
}

// warnOfUnusablePorts names the loopback addresses at which a server could not listen now.
func warnOfUnusablePorts(out io.Writer, addresses []string) {
	for i, addr := range addresses {
		if !address.Loopback(addr) {
			continue // the server may run on another machine
		}
		l, err := tcplisten.Listen(addr)
		if err == nil {
			_ = l.Close() // nothing was accepted
			continue
		}
		fmt.Fprintf(out, "raftarium: warning: S%d cannot listen on %s now: %s\n", i+1, addr,
			cmp.Or(hints.Listen(err, "stop it, or create the cluster again with another port"),
				err.Error()))
	}
}
