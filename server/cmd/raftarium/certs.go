package main

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// certsOptions holds the flags of the certs command.
type certsOptions struct{ days int }

func certsCommand() *cobra.Command {
	var i certsOptions
	cmd := &cobra.Command{
		Use:        "certs DIR HOST...",
		SuggestFor: []string{"cert", "tls", "ca"},
		Short:      "Create a certificate authority and TLS certificates",
		Long: paragraphs("Create a certificate authority (CA) and a certificate for each HOST, "+
			"which is a machine's name or IP address. Separate several names of one machine with "+
			"commas. Each certificate is also valid for connections to localhost.",
			"All servers and clients need DIR/ca.crt. Anyone who has DIR/ca.key can issue "+
				"certificates, so keep it off the servers. Run the command again with the same "+
				"DIR to add machines or to renew certificates. Running servers reload them "+
				"without a restart."),
		Example: `  raftarium certs tls 10.0.0.1 10.0.0.2 10.0.0.3
  raftarium certs tls db1.example,10.0.0.1 db2.example,10.0.0.2 --days 90`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 || args[0] == "" {
				return exit.Usagef("%s needs a directory and the machines: write %s, as in "+
					"'raftarium certs tls 10.0.0.1'", cmd.CommandPath(),
					cmd.CommandPath()+" DIR HOST...")
			}
			return nil
		}, RunE: func(cmd *cobra.Command, args []string) error {
			return i.run(cmd.OutOrStdout(), args[0], args[1:])
		},
	}
	cmd.Flags().IntVar(&i.days, "days", 365, "how many `days` the certificates are valid")
	return cmd
}

// maxDays limits --days, because TLS clients reject certificates that are valid for centuries.
const maxDays = 36500

func (i *certsOptions) run(out io.Writer, dir string, machines []string) error {
	if i.days < 1 || i.days > maxDays {
		return exit.Usagef("--days %d: must be from 1 to %d", i.days, maxDays)
	}
	all := make([][]string, len(machines))
	for k, machine := range machines {
		hosts, err := server.HostNames([]string{machine})
		if err != nil {
			return exit.Invalid(err)
		}
		if len(hosts) == 0 {
			return exit.Usagef("HOST %q is empty: write the name or address of a machine", machine)
		}
		all[k] = hosts
	}
	authority, made, err := tlsconfig.OpenAuthority(dir)
	if err != nil {
		return err
	}
	if made {
		fmt.Fprintf(out, "%s  the authority, for all servers and clients\n",
			filepath.Join(dir, "ca.crt"))
		fmt.Fprintf(out, "%s  its key: keep it secret, and off the servers\n",
			filepath.Join(dir, "ca.key"))
	}
	for _, hosts := range all {
		name := certFileName(hosts)
		valid := time.Duration(i.days) * 24 * time.Hour
		if err := authority.Issue(name, withLoopback(hosts), valid); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s and .key  for the server at %s\n", filepath.Join(dir, name+".crt"),
			strings.Join(hosts, ", "))
	}
	first := filepath.Join(dir, certFileName(all[0]))
	fmt.Fprintf(out, `
Next:
  raftarium serve ... --tls-ca %[1]s --tls-cert %[2]s.crt --tls-key %[2]s.key
  raftarium status ... --tls-ca %[1]s
`, filepath.Join(dir, "ca.crt"), first)
	return nil
}

// certFileName returns the base name of a machine's certificate and key files. Colons in IPv6
// addresses are replaced because Windows does not allow them in file names.
func certFileName(hosts []string) string { return strings.ReplaceAll(hosts[0], ":", "_") }

// withLoopback returns hosts plus the loopback names, so that the certificate also works for local
// clients.
func withLoopback(hosts []string) []string {
	all := slices.Clone(hosts)
	for _, local := range []string{"localhost", "127.0.0.1", "::1"} {
		if !slices.Contains(hosts, local) {
			all = append(all, local)
		}
	}
	return all
}
