package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/attach/connect"
	"github.com/raftarium/raftarium/server/internal/tools/attach/relay"
)

// maxPasswordBytes limits the size of a password or token file.
const maxPasswordBytes = 4096

// attachOptions holds the flags of the attach and tap commands.
type attachOptions struct {
	connect.Options
	access    attach.Access
	tokenFile string
	logLevel  string
	lines     messageQueue

	allowControl bool
}

func attachCommand() *cobra.Command { return new(attachOptions).command() }

// command returns the attach command, whose flags set o.
func (o *attachOptions) command() *cobra.Command {
	cmd := &cobra.Command{
		Use: "attach [URL...]",
		Annotations: map[string]string{"--ca": "--tls-ca", "--ca-file": "--tls-ca",
			"--cert-file": "--tls-cert", "--key-file": "--tls-key"},
		Short: "Show a running Raftarium, etcd, Consul, Nomad, Vault or rqlite cluster",
		Long: console.Paragraphs("Show a running cluster in the web UI. For Raftarium, pass the "+
			"--config file that 'raftarium init' has written for clients, or the host:port of any "+
			"server with the --token-file and TLS flags of the client commands. The web UI is "+
			"visible only on this machine. A program that embeds the server must call hub.Mount.",
			"If the command uses a token, a password or a client certificate, or if others may "+
				"reach its port, the URL that it prints contains a random key. The cluster is "+
				"then shown only to those who have that key.",
			"The web UI is read-only unless you pass --allow-control and the full token. It can "+
				"then write, read and transfer leadership. If "+
				"the servers have --allow-faults, it can also cut links, force elections and take "+
				"snapshots. Its cuts end with this command, at most 30 s later if it is killed, "+
				"unless another 'raftarium attach' has made them too.",
			"For etcd, version 3.4 or later, pass the client URL of one member. "+
				"Other members on the same host are discovered through "+
				"it. Members on other hosts are polled only if you pass their URLs too, or use "+
				"--cluster.",
			"From etcd's metrics, the command infers conditions such as a slow disk or a dead "+
				"link, and prints a line when one begins or ends. If the client ports serve only "+
				"gRPC, pass the metrics ports with --metrics-urls.",
			"Nothing is installed on the etcd servers, and nothing is changed without "+
				"--allow-admin. Each member is polled four times a second. The password is sent "+
				"once, in exchange for an auth token.",
			"The command also accepts etcdctl's connection flags and ETCDCTL_* variables. Flags "+
				"override --preset, which overrides the variables. The variables are used only "+
				"for etcd. docs/etcd.md has a command for each Kubernetes distribution.",
			"The URL may also point to a Consul, Nomad, Vault or rqlite server. These are polled "+
				"once a second and never modified; see docs/attaching.md.",
			"The URL may also point to your own program, if it uses go.etcd.io/raft or "+
				"hashicorp/raft with a Raftarium adapter; see docs/your-own-raft.md."),
		Example: `  raftarium attach --config demo/client/raftarium.yaml --allow-control
  raftarium attach 10.0.0.1:7001 --token-file token --tls-ca ca.crt
  raftarium attach http://127.0.0.1:2379
  raftarium attach https://10.0.0.1:2379 https://10.0.0.2:2379 https://10.0.0.3:2379 \
    --tls-ca ca.crt --tls-cert client.crt --tls-key client.key
  raftarium attach --endpoints 10.0.0.1:2379 --cluster --cacert ca.crt --user root
  raftarium attach --preset k3s
  raftarium attach 10.0.0.1:2379 --cluster --metrics-urls 10.0.0.1:2381,10.0.0.2:2381
  raftarium attach 2379 --member infra2=http://127.0.0.1:12379
  raftarium attach http://127.0.0.1:8500 --token-file token`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              o.attach,
	}

	o.flags(cmd)
	o.addEtcdctlFlags(cmd)
	cmd.Flags().StringVar(&o.tokenFile, "token-file", "", "`file` with the token for Raftarium, "+
		"Consul, Nomad or Vault; the last three default to "+
		"CONSUL_HTTP_TOKEN, NOMAD_TOKEN or VAULT_TOKEN")
	cmd.Flags().BoolVar(&o.allowControl, "allow-control", false, "let the web UI act on a cluster "+
		"of Raftarium servers; needs the full token, and counts only on the command line")
	commandLineOnly(cmd, "allow-control")
	return cmd
}

// attach detects which kind of cluster the command line refers to, and serves the web UI for it.
func (o *attachOptions) attach(cmd *cobra.Command, args []string) error {
	err := o.check()
	p, planErr := o.plan(cmd, args, os.Getenv)
	fromSettings := errors.Is(planErr, connect.ErrNoAddress)
	if fromSettings {
		if args, planErr = endpointsFromSettings(cmd, planErr); planErr == nil {
			p, planErr = o.plan(cmd, args, os.Getenv)
		}
	}
	if err := errors.Join(err, planErr); err != nil {
		return err
	}

	target, mayBeOurs := p.WithoutEtcdctl()
	if mayBeOurs {
		switch detected, found := relay.Detect(cmd.Context(), target); {
		case found:
			return o.runRelay(cmd.OutOrStdout(), detected)
		case fromSettings: // the relay reports why no server responds
			return o.runRelay(cmd.OutOrStdout(), target)
		case o.allowControl:
			if err = o.runRelay(cmd.OutOrStdout(), target); err != nil {
				err = fmt.Errorf("%w\n--allow-control works only with Raftarium's servers; for "+
					"etcd, use --allow-admin", err)
			}
			return err
		}
	}

	if o.allowControl {
		return exit.Usagef("--allow-control is for Raftarium's servers, but --preset, " +
			"--metrics-urls or ETCDCTL_* variables select etcd: remove them, name a Raftarium " +
			"server, or use --allow-admin for etcd")
	}
	if err := p.Choose(cmd.Context(), passwordPrompt(cmd)); err != nil {
		return err
	}
	return o.run(cmd.OutOrStdout(), &p)
}

// flags registers the flags that attach and tap share: how to connect to the cluster, and where to
// serve the page.
func (o *attachOptions) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.access.Listen, "listen", "127.0.0.1:8080", "`host:port` of the web UI; :port "+
		"for all addresses of this machine; port 0 picks a free one")
	f.StringToStringVar(&o.Members, "member", nil, "URL of a member, if it differs from the "+
		"advertised one, as `name=URL`")
	f.Lookup("member").DefValue = "" // hide the default "[]" in the help
	cmdflag.TLS(cmd, new(tlsconfig.Files),
		"client certificate `file`, if the servers require one",
		"CA certificate `file` for verifying the servers")
	f.String("tls-server-name", "", "`name` to expect in the servers' certificates, if it "+
		"differs from the host in their URL")
	f.String("user", "", "user `name`, or name:password; prompts for the password if it is missing")
	f.StringVar(&o.PasswordFile, "password-file", "", "`file` with the password")
	f.BoolVar(&o.Config.AllowAdmin, "allow-admin", false, "allow the web UI at the first "+
		"printed URL to change etcd's leader and members")
	cmdflag.Allow(cmd, &o.access.AllowHosts, &o.access.AllowOrigins)
	cmdflag.LogLevel(cmd, &o.logLevel, "warn")
}

// check validates the flags that do not concern the connection to the cluster, and reports all
// errors at once.
func (o *attachOptions) check() error {
	var err error
	o.access.Listen, err = parseListen(o.access.Listen)
	errs := []error{err, cmdflag.CheckAllowed(o.access.AllowHosts, o.access.AllowOrigins)}
	o.lines = newMessageQueue()
	o.Config.Build = version()
	o.Config.Log = cmdflag.Logger(o.logLevel)
	o.Config.Tell = o.lines.add
	if o.Config.Token, err = attachToken(o.tokenFile); err != nil {
		errs = append(errs, exit.Usagef("--token-file: %w", err))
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
	links := p.Links()
	fmt.Fprintf(out, "Raftarium: %s\n  %s\n", links.Owner(""), console.Escape(c.Title()))
	printKeys(out, links, "")
	o.lines.show(ctx, stop, out)
	return nil
}
