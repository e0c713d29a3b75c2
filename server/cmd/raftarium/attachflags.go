package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/tools/attach/connect"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/etcdctl"
)

// etcdctlNames maps our TLS flags to the equivalent etcdctl settings.
var etcdctlNames = map[string]string{"tls-ca": etcdctl.CACert, "tls-cert": etcdctl.Cert,
	"tls-key": etcdctl.Key, "tls-server-name": etcdctl.ServerName}

// addEtcdctlFlags adds etcdctl's flags, so that a command line of etcdctl can be reused. They are
// not read from RAFTARIUM_* or --config, where "endpoints" means a Raftarium cluster; see
// endpointsFromSettings.
func (o *attachOptions) addEtcdctlFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSlice(etcdctl.Endpoints, nil, "comma-separated `URLs`, instead of arguments")
	f.Bool(etcdctl.Cluster, false, "also poll etcd members on other hosts, with the same "+
		"credentials")
	f.String(etcdctl.CACert, "", "`file` with the CA certificate, like --tls-ca")
	f.String(etcdctl.Cert, "", "`file` with the client certificate, like --tls-cert")
	f.String(etcdctl.Key, "", "`file` with the private key, like --tls-key")
	f.String(etcdctl.Password, "", "the `password` of --user; other users of this machine can see "+
		"it, so prefer --password-file")
	f.Bool(etcdctl.SkipVerify, false, "use TLS, but do not verify the certificates of servers")
	f.Bool(etcdctl.InsecureTransport, true, "if false, use TLS for addresses without a scheme, "+
		"even without certificate files")
	f.Duration(etcdctl.DialTimeout, 0, "timeout for the first connection to etcd")
	f.Duration(etcdctl.CommandTimeout, 0, "timeout for each etcd request; one second by default")
	f.StringSlice(etcdctl.MetricsURLs, nil, "comma-separated `URLs` of the etcd members' "+
		"--listen-metrics-urls, if their client ports serve no metrics")
	cmdflag.Choice(cmd, &o.Preset, "preset", "", etcdctl.Presets, "use the etcd endpoint, metrics "+
		"port and certificates of a control plane node of this Kubernetes distribution")

	// The first two hidden flags are rejected later with an explanation. The others are accepted
	// and ignored.
	f.StringP(etcdctl.DiscoverySRV, "d", "", "")
	f.String(etcdctl.JWT, "", "")
	f.StringP("write-out", "w", "", "")
	hidden := []string{etcdctl.DiscoverySRV, etcdctl.JWT, "write-out"}
	for _, name := range []string{"keepalive-time", "keepalive-timeout", "discovery-srv-name",
		"max-request-bytes", "max-recv-bytes"} {
		f.String(name, "", "")
		hidden = append(hidden, name)
	}
	for _, name := range []string{"debug", "hex", "insecure-discovery"} {
		f.Bool(name, false, "")
		hidden = append(hidden, name)
	}
	for _, name := range hidden {
		f.Lookup(name).Hidden = true
	}
	commandLineOnly(cmd, "preset")
	commandLineOnly(cmd, etcdctl.MetricsURLs)
	for _, name := range etcdctl.Names {
		if name != etcdctl.User { // --user is also one of our own flags
			commandLineOnly(cmd, name)
		}
	}
}

// withoutSubcommand removes a subcommand such as "member list" from a pasted etcdctl command line,
// so that its words are not mistaken for host names.
func withoutSubcommand(args []string) (rest []string, found bool) {
	for i := 0; i+1 < len(args); i++ {
		switch args[i] + " " + args[i+1] {
		case "endpoint status", "endpoint health", "member list":
			return slices.Delete(slices.Clone(args), i, i+2), true
		}
	}
	return args, false
}

// flagSettings collects the connection settings from the flags, and the addresses from the
// arguments. An etcdctl flag overrides our equivalent flag, because ours may have been set by a
// RAFTARIUM_* variable or by --config.
func (o *attachOptions) flagSettings(cmd *cobra.Command, args []string) (etcdctl.Settings, error) {
	s := etcdctl.Settings{}
	take := func(flag, name string) {
		if f := cmd.Flags().Lookup(flag); f != nil && f.Changed {
			s[name] = etcdctl.Setting{Value: f.Value.String(), Source: "--" + flag}
		}
	}
	for flag, name := range etcdctlNames {
		take(flag, name)
	}
	for _, name := range etcdctl.Names {
		take(name, name)
	}

	// The error is ignored because the tap command has no --endpoints flag.
	endpoints, _ := cmd.Flags().GetStringSlice(etcdctl.Endpoints)
	if _, given := s[etcdctl.Endpoints]; given || len(args) > 0 {
		s[etcdctl.Endpoints] = etcdctl.Setting{Source: "--endpoints",
			Value: strings.Join(append(endpoints, args...), ",")}
	}

	if cmd.Flags().Changed(etcdctl.MetricsURLs) {
		urls, _ := cmd.Flags().GetStringSlice(etcdctl.MetricsURLs) // the flag has this type
		s[etcdctl.MetricsURLs] = etcdctl.Setting{Source: "--metrics-urls",
			Value: strings.Join(urls, ",")}
	}

	if o.PasswordFile == "" || s[etcdctl.Password].Value != "" {
		return s, nil
	}
	text, err := boundedfile.ReadText(o.PasswordFile, maxPasswordBytes)
	password := strings.TrimRight(string(text), "\r\n")
	if err == nil && password == "" {
		err = fmt.Errorf("%s is empty", o.PasswordFile)
	}
	if err != nil {
		return s, exit.Usagef("--password-file: %w", err)
	}

	s[etcdctl.Password] = etcdctl.Setting{Value: password, Source: "--password-file"}
	return s, nil
}

// passwordPrompt returns a function that prompts for a password on the terminal, or reads
// a line from standard input.
func passwordPrompt(cmd *cobra.Command) func(user string) (string, error) {
	return func(user string) (string, error) {
		var line []byte
		var err error
		if in, ok := cmd.InOrStdin().(*os.File); ok && term.IsTerminal(int(in.Fd())) {
			fmt.Fprint(cmd.ErrOrStderr(), "Password: ")
			line, err = term.ReadPassword(int(in.Fd()))
			fmt.Fprintln(cmd.ErrOrStderr())
		} else {
			line, err = bufio.NewReader(io.LimitReader(cmd.InOrStdin(),
				maxPasswordBytes)).ReadBytes('\n')
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return "", fmt.Errorf("reading the password: %w", err)
		}
		password := strings.TrimRight(string(line), "\r\n")
		if password == "" {
			return "", exit.Usagef("the user %q needs a password: type it, or use --password-file",
				user)
		}
		return password, nil
	}
}

// plan returns the connection plan for the command line.
func (o *attachOptions) plan(cmd *cobra.Command, args []string,
	getenv func(string) string) (p connect.Plan, err error) {
	args, subcommand := withoutSubcommand(args)
	flags, err := o.flagSettings(cmd, args)
	if err != nil {
		return p, err
	}
	getenv, err = expandEtcdctlPaths(cmd, getenv)
	if err != nil {
		return p, err
	}
	p, err = o.Plan(flags, subcommand || cmd.Flags().Changed("write-out") ||
		slices.ContainsFunc(etcdctl.Names, cmd.Flags().Changed), getenv)
	if errors.Is(err, connect.ErrNoAddress) {
		err = exit.Usagef("%s %w", cmd.CommandPath(), err)
	}
	return p, err
}

// expandEtcdctlPaths returns a replacement for getenv that expands ~ in the variables of etcdctl
// that name files.
func expandEtcdctlPaths(cmd *cobra.Command, getenv func(string) string) (func(string) string,
	error) {
	paths := map[string]string{}
	for _, name := range []string{"ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"} {
		var err error
		if paths[name], err = expandPath(cmd, name, strings.TrimSpace(getenv(name))); err != nil {
			return nil, err
		}
	}
	return func(name string) string { return cmp.Or(paths[name], getenv(name)) }, nil
}
