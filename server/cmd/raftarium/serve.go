package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/tools/admin/datadir"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

// shutdownTime is how long a graceful shutdown may take.
const shutdownTime = 4 * time.Second

// serveOptions is what the command line says of one server.
type serveOptions struct {
	id           nodeID
	peers        string
	joined       string
	timeouts     timeoutOptions
	leaseReads   bool
	lazy         bool
	preferred    nodeList
	cluster      string
	listen       string
	data         string
	store        string
	machine      string
	groups       []string
	memory       uint64
	retainBytes  uint64
	retainAge    time.Duration
	secretFile   string
	tokenFile    string
	requireToken bool
	readToken    string // the file
	grace        time.Duration
	allowFaults  bool
	withParent   bool
	new          bool
	cut          nodeList
	withhold     bool
	allowHosts   []string
	allowOrigins []string
	files        tlsconfig.Files
	requireCert  bool
	plaintext    bool // --allow-plaintext
	logLevel     string
	settingsDir  string // the folder of the settings file, or ""
	expectsToken bool   // --require-token was set to true, rather than left at its default
}

func serveCommand() *cobra.Command {
	var o serveOptions
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one server of a cluster on several machines",
		Long: paragraphs("Run one server of a cluster on several machines. 'raftarium init' "+
			"writes a --config file for each server. Without it, give all servers the same "+
			"--peers, --cluster and secret. A new cluster elects its first leader once all "+
			"servers in --peers are running; after that a quorum is enough.",
			"A server that has stored data creates a has-data file beside its --config file. It "+
				"then does not start an empty cluster if --data is empty later.",
			"To add a server later, list it in --joined, start it with an empty --data, and run "+
				"'raftarium members add'. To watch the cluster, run 'raftarium attach' with "+
				"the host:port of any server.",
			"The secret, token and certificate files are reloaded when they change, and on "+
				"SIGHUP."),
		Example: `  raftarium serve --config demo/s1/raftarium.yaml
  raftarium serve --id 1 --peers 1=10.0.0.1:7001,2=10.0.0.2:7001,3=10.0.0.3:7001 \
    --cluster 5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11 --secret-file secret --token-file token \
    --tls-ca ca.crt --tls-cert 10.0.0.1.crt --tls-key 10.0.0.1.key --data d1`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.settingsDir = settingsDir(cmd)
			o.expectsToken = o.requireToken && cmd.Flags().Changed("require-token")
			return o.run(cmd.OutOrStdout())
		},
	}
	o.flags(cmd)
	return cmd
}

// flags lets a command read the options from its flags.
func (o *serveOptions) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Var(&o.id, "id", "`id` of this server, one of those in --peers or --joined")
	f.StringVar(&o.peers, "peers", "", "the `servers` that the cluster started with, e.g. "+
		"1=host:port,2=host:port; write 2= for one that was removed permanently")
	f.StringVar(&o.joined, "joined", "", "`servers` that were added later, e.g. 4=host:port")
	o.timeouts.flags(cmd)
	leaseFlag(cmd, &o.leaseReads)
	lazyFlag(cmd, &o.lazy)
	preferredFlag(cmd, &o.preferred)
	f.StringVar(&o.cluster, "cluster", "", "`UUID` of the cluster, e.g. from uuidgen")
	f.StringVar(&o.listen, "listen", "",
		"`host:port` to listen on; without it, this server's address in --peers or --joined")
	f.StringVar(&o.data, "data", "", "`directory` for this server's data; needed with --store file")
	storeFlag(cmd, &o.store)
	f.Uint64Var(&o.memory, "memory-bytes", store.DefaultMemory, "`bytes` that --store memory may "+
		"use; when they are used up, the server accepts no more writes")
	machineFlag(cmd, &o.machine)
	groupsFlag(cmd, &o.groups)
	retainFlags(cmd, &o.retainBytes, &o.retainAge)
	f.StringVar(&o.secretFile, "secret-file", "", "`file` with the secret that all servers share")
	f.StringVar(&o.tokenFile, "token-file", "", "`file` with the token that clients and "+
		"administrators must send; optional only on loopback")
	f.BoolVar(&o.requireToken, "require-token", true, "require the token from all clients; with "+
		"--require-token=false, a server on loopback serves the users of its machine without it")
	rotationFlags(cmd, &o.readToken, &o.grace)
	tlsFlags(cmd, &o.files, "this server's certificate `file`; enables TLS, which all servers "+
		"must then use; needs --tls-key; 'raftarium certs' creates the files",
		"CA certificate `file` for verifying the other servers; the system's CAs by default")
	f.BoolVar(&o.requireCert, "tls-require-cert", false, "require clients to present a "+
		"certificate signed by the CA in --tls-ca")
	f.BoolVar(&o.plaintext, "allow-plaintext", false, "allow addresses other than loopback "+
		"without TLS; the token and all values then cross the network unencrypted")
	f.BoolVar(&o.allowFaults, "allow-faults", false, "allow holders of the token to cut links, "+
		"force elections and take snapshots")
	f.BoolVar(&o.withhold, "withhold-values", false, "hide values from the web UI and other "+
		"event subscribers; keys stay visible")
	allowFlags(cmd, &o.allowHosts, &o.allowOrigins)
	logFlag(cmd, &o.logLevel, "info")
	f.BoolVar(&o.withParent, "with-parent", false, "stop when standard input is closed")
	f.Var(&o.cut, "cut", "`ids` of servers to which nothing is sent until an administrator heals "+
		"the links")
	f.BoolVar(&o.new, "new", false, "this server has never run, so its empty data directory is "+
		"not a loss")
	_ = f.MarkHidden("with-parent")
	_ = f.MarkHidden("new")
	_ = f.MarkHidden("cut")
}

func (o *serveOptions) run(out io.Writer) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	context.AfterFunc(ctx, stop) // a second Ctrl-C ends the process at once
	hangup, stopHangups := notifyHangup()
	defer stopHangups()
	var cfg server.Config
	var err error
	configured := make(chan struct{})
	go func() { // a secret may come from a pipe or a terminal, whose read cannot be canceled
		cfg, err = o.config()
		close(configured)
	}()
	select {
	case <-ctx.Done():
		return nil
	case <-configured:
	}
	if err != nil {
		return err
	}
	if o.data != "" {
		if err := unfinished.Check(store.ReadOnly(), o.data); err != nil {
			return err
		}
	}
	if o.store == "file" {
		if err := o.checkData(&cfg); err != nil {
			return err
		}
	}
	s, err := server.New(cfg)
	if err != nil {
		return exit.Invalid(remote.TLSFlagError(err)) // it has only looked at the configuration
	}
	// The entry of 'raftarium run' forwards requests with the keys of the URLs that it has printed.
	s.Guard().Keys = o.withParent && o.requireToken
	if !o.withParent {
		o.logAttachCommand(&cfg)
		warnOfOtherPort(&cfg)
	}
	if s.TLS() == nil && address.FirstOnNetwork(cfg.Listen, cfg.Members, cfg.Joined) != "" {
		cfg.Log.Warn("connections are not encrypted, as --allow-plaintext permits: the token and " +
			"all values cross the network in plain text")
	}
	if err := registerAll(s, cfg); err != nil {
		return err
	}
	if o.withParent {
		ctx = untilEOF(ctx, os.Stdin)
	}
	setGCPercent()
	if err := s.Start(ctx); errors.Is(err, context.Canceled) {
		return nil // the user interrupted the startup
	} else if err != nil {
		return withAdvice(err, o.data)
	}
	if !o.withParent {
		fmt.Fprintf(out, "%v is listening on %s; try /v1/status\n", cfg.ID,
			(tlsconfig.Config)(s.TLS()).URL(s.Addr().String(), ""))
	}
	failed := o.wait(ctx, s, cfg.Log.With("node", cfg.ID.String()), hangup)
	stop()
	ending, cancel := context.WithTimeout(context.Background(), shutdownTime)
	defer cancel()
	return cmp.Or(failed, s.Shutdown(ending))
}

// wait returns nil when ctx ends, or the error that stopped the server. Meanwhile it reloads the
// credentials and certificates at each SIGHUP.
func (o *serveOptions) wait(ctx context.Context, s *server.Server, log *slog.Logger,
	hangup <-chan os.Signal) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.Failed():
			return fmt.Errorf("%v has stopped: %w", raft.NodeID(o.id), withAdvice(s.Err(), o.data))
		case <-hangup:
			if err := s.Reload(); err != nil {
				log.Error("SIGHUP: could not reload all files", "err", err.Error())
			} else {
				log.Info("SIGHUP: reloaded the secret, tokens and certificates")
			}
		}
	}
}

// withAdvice adds to an error what the operator can do.
func withAdvice(err error, dir string) error {
	var damage *store.DamageError
	_, isFile := errors.AsType[*os.PathError](err)
	switch {
	case errors.As(err, &damage):
		return fmt.Errorf("%w; run 'raftarium doctor %s' to see what can be done", err,
			humanize.Shell(dir))
	case errors.Is(err, store.ErrHeld):
		return fmt.Errorf("%w: stop it, or name another directory with --data", err)
	case errors.Is(err, syscall.EROFS) && datadir.IsReadOnly(dir): // it was writable before
		return fmt.Errorf("--data %s: %w; the server must be able to write there: mount the disk "+
			"writable; if it became read-only by itself, first check the system's log", dir, err)
	case isFile && (errors.Is(err, syscall.EROFS) || errors.Is(err, os.ErrPermission) ||
		errors.Is(err, syscall.ENOTDIR)):
		return fmt.Errorf("--data %s: %w; give this user write access, or set --data to a "+
			"writable directory and move any existing data there", dir, err)
	}
	what := hints.Listen(err, "stop it, or give this server another address in --peers, on all "+
		"servers; a new server with copied settings needs its own --id, --joined and any --listen")
	if hints.NotLocal(err) {
		what += ": start this server on its own machine, or, behind NAT, add --listen :PORT"
	}
	if what != "" {
		return fmt.Errorf("%w; %s", err, what)
	}
	return err
}

// registerAll gives the server its state machine, its handlers and its view for visitors, in the
// order of DLedger's server.
func registerAll(s *server.Server, cfg server.Config) error {
	m, err := machine.New(cfg.Machine)
	if err != nil {
		return err
	}
	if err := s.RegisterStateMachine(m); err != nil {
		return err
	}
	if err := hub.Mount(s); err != nil {
		return err
	}
	if err := s.Mount("/{$}", http.HandlerFunc(serveRoot)); err != nil {
		return err
	}
	// A handler of our own shows that they work, and serves as a check of the way to a node.
	return s.Handle("echo", func(_ context.Context, body []byte) ([]byte, error) {
		return body, nil
	})
}

// untilEOF ends a context when an input ends, so that a server does not outlive the supervisor that
// started it.
func untilEOF(ctx context.Context, in io.Reader) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, in)
		cancel()
	}()
	return ctx
}
