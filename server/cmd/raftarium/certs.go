package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/certnames"
	"github.com/raftarium/raftarium/server/internal/tools/admin/clusterinit"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// certsOptions holds the flags of the certs command.
type certsOptions struct {
	days    int
	replace bool
}

func certsCommand() *cobra.Command {
	var i certsOptions
	cmd := &cobra.Command{
		Use:        "certs DIR HOST...",
		SuggestFor: []string{"cert", "tls", "ca"},
		Short:      "Create a certificate authority and TLS certificates",
		Long: console.Paragraphs("Issue a certificate for each HOST, which is a machine's name, "+
			"its IP address, or a wildcard such as '*.db.example'. Separate several names of one "+
			"machine with commas; the files are named after the first. Each certificate is also "+
			"valid for connections to localhost.",
			"DIR is the folder of the certificate authority (CA), which is created if there is "+
				"none. For a cluster from 'raftarium init', name its folder ca. All servers and "+
				"clients need DIR/ca.crt. Anyone who has DIR/ca.key can issue certificates, so "+
				"keep it off the servers.",
			"Run the command again to add machines or to renew certificates. A renewal keeps the "+
				"names that DIR/names.txt records."),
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
			return i.run(cmd.OutOrStdout(), cmd.ErrOrStderr(), args[0], args[1:])
		},
	}

	cmd.Flags().IntVar(&i.days, "days", defaultDays, "how many `days` the certificates are valid")
	cmd.Flags().BoolVar(&i.replace, "replace-names", false, "drop a certificate's earlier names "+
		"that HOST does not list")
	commandLineOnly(cmd, "replace-names")
	return cmd
}

// defaultDays is how long certificates are valid by default.
const defaultDays = 365

// maxDays limits --days, because TLS clients reject certificates that are valid for centuries.
const maxDays = 36500

func (i *certsOptions) run(out, warnings io.Writer, dir string, machines []string) error {
	if i.days < 1 || i.days > maxDays {
		return exit.Usagef("--days %d: must be from 1 to %d", i.days, maxDays)
	}

	all := make([][]string, len(machines))
	for k, machine := range machines {
		hosts, err := certnames.Parse(machine)
		if err != nil {
			return exit.Invalid(err)
		}
		if len(hosts) == 0 {
			return exit.Usagef("HOST %q is empty: write the name or address of a machine", machine)
		}
		all[k] = hosts
	}

	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a file; name the authority's folder", dir)
	}
	if err := clusterinit.CheckAuthorityDir(dir); err != nil {
		return err
	}

	plan, err := certnames.Plan(dir, all, i.replace)
	if err != nil {
		return err
	}
	return i.issue(out, warnings, dir, plan)
}

// issue writes the planned certificates, and prints what they cover and how to use them.
func (i *certsOptions) issue(out, warnings io.Writer, dir string,
	plan []certnames.Certificate) error {
	authority, created, err := tlsconfig.OpenAuthority(dir)
	if err != nil {
		return err
	}
	if created {
		fmt.Fprintf(out, `Created a new certificate authority. No existing cluster trusts it.
For an existing cluster, run the command again with the folder of its ca.key.
%[1]s.crt  the authority, for all servers and clients
%[1]s.key  its key: keep it secret, and off the servers
`, filepath.Join(dir, "ca"))
	}

	valid := time.Duration(i.days) * 24 * time.Hour
	warnOfLifetime(warnings, valid, authority.Expires())
	for _, c := range plan {
		name, err := authority.Issue(dir, c.Names, valid)
		if err == nil {
			err = certnames.Record(dir, c.Names)
		}
		if err != nil {
			return fmt.Errorf("%w; make %s writable, and run the command again", err, dir)
		}

		fmt.Fprintf(out, "%s and .key  for the server at %s\n", filepath.Join(dir, name+".crt"),
			strings.Join(c.Names, ", "))
		if !created && len(c.Notes) > 0 {
			fmt.Fprintf(out, "  %s\n", strings.Join(c.Notes, "\n  "))
		}
		warnOfNames(warnings, c.Names)
	}

	first := filepath.Join(dir, tlsconfig.FileName(plan[0].Names[0]))
	fmt.Fprintf(out, `
Next: copy each certificate and its key to its server. A running server reloads
them when its files are replaced. Without a settings file, use these flags:
  raftarium serve ... --tls-ca %[1]s --tls-cert %[2]s --tls-key %[3]s
  raftarium status ... --tls-ca %[1]s
`, humanize.Shell(filepath.Join(dir, "ca.crt")), humanize.Shell(first+".crt"),
		humanize.Shell(first+".key"))
	return nil
}

// warnOfNames warns of each host that some clients may reject in a certificate. It ignores ports.
func warnOfNames(out io.Writer, hosts []string) {
	for _, host := range hosts {
		name := address.Host(host)
		if reason := certnames.Warning(name); reason != "" {
			fmt.Fprintf(out, "raftarium: warning: some clients may reject %q: %s\n", name, reason)
		}
	}
}

func warnOfLifetime(out io.Writer, valid time.Duration, authorityExpiry time.Time) {
	left := time.Until(authorityExpiry)
	if valid > left {
		fmt.Fprintf(out, "raftarium: warning: the certificates expire with their authority, on "+
			"%s; change to a new authority before then\n", authorityExpiry.Format(time.DateOnly))
	}
	if min(valid, left) > tlsconfig.MaxLifetime {
		fmt.Fprintln(out, "raftarium: warning: clients on macOS and iOS refuse a certificate that "+
			"is valid for more than 825 days; for them, use --days 825 or less")
	}
}
