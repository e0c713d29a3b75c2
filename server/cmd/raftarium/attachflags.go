package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/etcdctl"
)

// ownNames maps our own connection flags to the settings that they stand for.
var ownNames = map[string]string{"tls-ca": etcdctl.CACert, "tls-cert": etcdctl.Cert,
	"tls-key": etcdctl.Key, "tls-server-name": etcdctl.ServerName}

// addEtcdctlFlags adds etcdctl's flags, so that a command line of etcdctl can be reused. They are
// not read from RAFTARIUM_* or --config, where "endpoints" means a Raftarium cluster.
func (o *attachOptions) addEtcdctlFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSlice(etcdctl.Endpoints, nil, "`URLs` with commas between them, instead of arguments")
	f.Bool(etcdctl.Cluster, false, "also ask the etcd members on hosts that the command does not "+
		"name, with the same credentials")
	f.String(etcdctl.CACert, "", "`file` with the CA certificate, like --tls-ca")
	f.String(etcdctl.Cert, "", "`file` with the client certificate, like --tls-cert")
	f.String(etcdctl.Key, "", "`file` with the private key, like --tls-key")
	f.String(etcdctl.Password, "", "the `password` of --user; other users of this machine can see "+
		"it, so prefer --password-file")
	f.Bool(etcdctl.SkipVerify, false, "use TLS, but do not verify the certificates of servers")
	f.Bool(etcdctl.InsecureTransport, true, "set it to false to use TLS for addresses without a "+
		"scheme, also without certificate files")
	f.Duration(etcdctl.DialTimeout, 0, "how long to wait for the first connection to an etcd")
	f.Duration(etcdctl.CommandTimeout, 0, "how long to wait for each response of an etcd; a "+
		"second unless set")
	choiceFlag(cmd, &o.preset, "preset", "", etcdctl.Presets, "use the etcd endpoint and "+
		"certificates of a control plane node of this Kubernetes distribution")

	// These two are refused with an explanation, and the others have no effect.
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
	for _, name := range etcdctl.Names {
		if name != etcdctl.User { // it is our own flag too
			commandLineOnly(cmd, name)
		}
	}
}

// withoutSubcommand removes the subcommand from a reused command line of etcdctl, so that its words
// are not taken for host names.
func withoutSubcommand(args []string) (rest []string, found bool) {
	for i := 0; i+1 < len(args); i++ {
		switch args[i] + " " + args[i+1] {
		case "endpoint status", "endpoint health", "member list":
			return slices.Delete(slices.Clone(args), i, i+2), true
		}
	}
	return args, false
}

// flagSettings returns the connection settings of the flags and the addresses in the arguments.
// etcdctl's names override ours, because ours may come from RAFTARIUM_* or --config.
func (o *attachOptions) flagSettings(cmd *cobra.Command, args []string) (etcdctl.Settings, error) {
	s := etcdctl.Settings{}
	take := func(flag, name string) {
		if f := cmd.Flags().Lookup(flag); f != nil && f.Changed {
			s[name] = etcdctl.Setting{Value: f.Value.String(), Source: "--" + flag}
		}
	}
	for flag, name := range ownNames {
		take(flag, name)
	}
	for _, name := range etcdctl.Names {
		take(name, name)
	}
	endpoints, _ := cmd.Flags().GetStringSlice(etcdctl.Endpoints) // tap does not have the flag
	if _, given := s[etcdctl.Endpoints]; given || len(args) > 0 {
		s[etcdctl.Endpoints] = etcdctl.Setting{Source: "--endpoints",
			Value: strings.Join(append(endpoints, args...), ",")}
	}
	if o.passwordFile == "" || s[etcdctl.Password].Value != "" {
		return s, nil
	}
	text, err := server.ReadText(o.passwordFile, mostPassword)
	password := strings.TrimRight(string(text), "\r\n")
	if err == nil && password == "" {
		err = fmt.Errorf("%s is empty", o.passwordFile)
	}
	if err != nil {
		return s, usagef("--password-file: %w", err)
	}
	s[etcdctl.Password] = etcdctl.Setting{Value: password, Source: "--password-file"}
	return s, nil
}

// askPassword prompts for a password on the terminal, or reads a line from standard input.
func askPassword(cmd *cobra.Command, user string) (string, error) {
	var line []byte
	var err error
	if in, ok := cmd.InOrStdin().(*os.File); ok && term.IsTerminal(int(in.Fd())) {
		fmt.Fprint(cmd.ErrOrStderr(), "Password: ")
		line, err = term.ReadPassword(int(in.Fd()))
		fmt.Fprintln(cmd.ErrOrStderr())
	} else {
		line, err = bufio.NewReader(io.LimitReader(cmd.InOrStdin(), mostPassword)).ReadBytes('\n')
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("reading the password: %w", err)
	}
	password := strings.TrimRight(string(line), "\r\n")
	if password == "" {
		return "", usagef("the user %q needs a password: type it, or use --password-file", user)
	}
	return password, nil
}
