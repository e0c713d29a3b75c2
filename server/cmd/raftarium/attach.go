package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/attach"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/foreign/connect"
)

// maxPasswordBytes limits the size of a password or token file.
const maxPasswordBytes = 4096

// tokenVariables maps each product to the environment variable from which its own CLI reads a
// token.
var tokenVariables = map[string]string{"Consul": "CONSUL_HTTP_TOKEN", "Nomad": "NOMAD_TOKEN",
	"Vault": "VAULT_TOKEN"}

// attachOptions holds the flags of the attach and tap commands.
type attachOptions struct {
	connect.Options
	access    attach.Access
	tokenFile string
	logLevel  string
	lines     messageQueue
}

func attachCommand() *cobra.Command { return new(attachOptions).command() }

// command returns the attach command, whose flags set o.
func (o *attachOptions) command() *cobra.Command {
	cmd := &cobra.Command{
		Use: "attach [URL...]",
		Annotations: map[string]string{"--ca": "--tls-ca", "--ca-file": "--tls-ca",
			"--cert-file": "--tls-cert", "--key-file": "--tls-key"},
		Short: "Show a running etcd, Consul, Nomad, Vault or rqlite cluster in the page",
		Long: paragraphs("Show a running etcd cluster, version 3.4 or later, in the page. Name "+
			"the client URL of one member. The others are found by it if they are on the same "+
			"host; members on other hosts are asked only if you name their URLs too, "+
			"or with --cluster.",
			"Nothing is installed at the etcd, and nothing is changed there without "+
				"--allow-admin. Each member is asked for its state four times a second, which "+
				"costs it less than a hundredth of a processor. The password is sent once, for a "+
				"token that is used from then on.",
			"The connection flags of etcdctl and its ETCDCTL_* variables work here, too. Flags "+
				"override --preset, which overrides the variables. The variables are used only "+
				"for an etcd. docs/etcd.md has a command for each Kubernetes distribution.",
			"An address may also be that of a server of Consul, Nomad, Vault or rqlite, which is "+
				"asked once a second and only watched: see docs/attaching.md.",
			"Or it is that of your own program, if it uses go.etcd.io/raft or "+
				"hashicorp/raft and serves its events: see docs/your-own-raft.md."),
		Example: `  raftarium attach http://127.0.0.1:2379
  raftarium attach https://10.0.0.1:2379 https://10.0.0.2:2379 https://10.0.0.3:2379 \
    --tls-ca ca.crt --tls-cert client.crt --tls-key client.key
  raftarium attach --endpoints 10.0.0.1:2379 --cluster --cacert ca.crt --user root
  raftarium attach --preset k3s
  raftarium attach 2379 --member infra2=http://127.0.0.1:12379
  raftarium attach http://127.0.0.1:8500 --token-file token`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := o.check()
			p, planErr := o.plan(cmd, args, os.Getenv)
			if err := errors.Join(err, planErr); err != nil {
				return err
			}
			if err := p.Choose(cmd.Context(), passwordPrompt(cmd)); err != nil {
				return err
			}
			return o.run(cmd.OutOrStdout(), &p)
		},
	}
	o.flags(cmd)
	o.addEtcdctlFlags(cmd)
	cmd.Flags().StringVar(&o.tokenFile, "token-file", "", "`file` with the token for Consul, "+
		"Nomad or Vault; without it, that of CONSUL_HTTP_TOKEN, NOMAD_TOKEN or VAULT_TOKEN")
	return cmd
}

// flags registers the flags that attach and tap share: how to connect to the cluster, and where to
// serve the page.
func (o *attachOptions) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.access.Listen, "listen", "127.0.0.1:8080", "`host:port` of the page; :port for "+
		"all addresses of this machine; port 0 picks a free one")
	f.StringToStringVar(&o.Members, "member", nil, "where a member is reached if not where it "+
		"says, as `name=URL`")
	f.Lookup("member").DefValue = "" // hide the default "[]" in the help
	tlsFlags(cmd, new(tlsconfig.Files),
		"`file` with a certificate for an etcd that asks clients for one",
		"`file` with the certificate of the authority that has signed those of the etcd")
	f.String("tls-server-name", "", "`name` that the certificates of the servers must have, if it "+
		"is not the host of their URL")
	f.String("user", "", "`name` of a user, or name:password; without a password, it is prompted "+
		"for")
	f.StringVar(&o.PasswordFile, "password-file", "", "`file` with the password")
	f.BoolVar(&o.Config.AllowAdmin, "allow-admin", false, "let the page on this machine change "+
		"the leader and the members of the etcd")
	allowFlags(cmd, &o.access.AllowHosts, &o.access.AllowOrigins)
	logFlag(cmd, &o.logLevel, "warn")
}

// check validates the flags that do not concern the connection to the cluster, and reports all
// errors at once.
func (o *attachOptions) check() error {
	var err error
	o.access.Listen, err = parseListen(o.access.Listen)
	errs := []error{err, checkAllowed(o.access.AllowHosts, o.access.AllowOrigins)}
	o.lines = newMessageQueue()
	o.Config.Build, o.Config.Log, o.Config.Tell = version(), logger(o.logLevel), o.lines.add
	token := ""
	if o.tokenFile != "" {
		text, err := server.ReadText(o.tokenFile, maxPasswordBytes)
		if err != nil {
			errs = append(errs, exit.Usagef("--token-file: %w", err))
		}
		token = strings.TrimSpace(string(text))
	}
	o.Config.Token = func(program string) string {
		return cmp.Or(token, strings.TrimSpace(os.Getenv(tokenVariables[program])))
	}
	return errors.Join(errs...)
}

func (o *attachOptions) run(out io.Writer, how *connect.Plan) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	c, err := how.Open(ctx)
	if err != nil && ctx.Err() != nil {
		return nil // the user interrupted the connection attempt
	}
	if err != nil {
		return err
	}
	defer c.Close()
	p, err := attach.Serve(c, o.access)
	if err != nil {
		return err
	}
	defer p.Close()
	fmt.Fprintf(out, "Raftarium: http://%s\n  %s\n", p.Addr(), c.Title())
	o.lines.show(ctx, stop, out)
	return nil
}
