package main

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/text/humanize"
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
	cmd.Flags().IntVar(&i.days, "days", defaultDays, "how many `days` the certificates are valid")
	return cmd
}

// defaultDays is how long certificates are valid by default.
const defaultDays = 365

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
	first := ""
	for _, hosts := range all {
		name, err := authority.Issue(dir, hosts, time.Duration(i.days)*24*time.Hour)
		if err != nil {
			return err
		}
		first = cmp.Or(first, filepath.Join(dir, name))
		fmt.Fprintf(out, "%s and .key  for the server at %s\n", filepath.Join(dir, name+".crt"),
			strings.Join(hosts, ", "))
	}
	fmt.Fprintf(out, `
Next:
  raftarium serve ... --tls-ca %[1]s --tls-cert %[2]s --tls-key %[3]s
  raftarium status ... --tls-ca %[1]s
`, humanize.Shell(filepath.Join(dir, "ca.crt")), humanize.Shell(first+".crt"),
		humanize.Shell(first+".key"))
	return nil
}
