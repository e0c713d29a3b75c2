// Package serve implements 'raftarium serve': its flags, its checks of the data directory, its
// signals and its graceful shutdown. It links neither the web UI nor the other commands.
package serve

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

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cli/credentialflag"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

// shutdownTime is how long a graceful shutdown may take.
const shutdownTime = 4 * time.Second

// Command returns the command. build is the program's version. settingsDir returns the folder of
// the settings file that was applied to a command's flags, or "" if there is none.
func Command(build string, settingsDir func(*cobra.Command) string) *cobra.Command {
	o := newOptions(build)
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one server of a cluster on several machines",
		Long: console.Paragraphs("Run one server of a cluster on several machines. 'raftarium "+
			"init' writes a --config file for each server. Without it, give all servers the same "+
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
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.cfg.MarkerDir = settingsDir(cmd)
			o.expectsToken = o.requireToken && cmd.Flags().Changed("require-token")
			return o.run(cmd.OutOrStdout())
		},
	}
	o.register(cmd)
	return cmd
}

func (o *options) run(out io.Writer) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	context.AfterFunc(ctx, stop) // a second Ctrl-C ends the process at once

	hangup := make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	defer signal.Stop(hangup)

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

	if o.cfg.Dir != "" {
		if err := unfinished.Check(logstore.ReadOnly(), o.cfg.Dir); err != nil {
			return err
		}
	}
	if o.cfg.Store == "file" {
		if err := o.checkData(&cfg); err != nil {
			return err
		}
	}

	s, err := server.New(cfg)
	if err != nil {
		// New has only looked at the configuration.
		return exit.Invalid(credentialflag.TLSFlagError(err))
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
		return withAdvice(err, o.cfg.Dir)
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
func (o *options) wait(ctx context.Context, s *server.Server, log *slog.Logger,
	hangup <-chan os.Signal) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.Failed():
			return fmt.Errorf("%v has stopped: %w", o.cfg.ID, withAdvice(s.Err(), o.cfg.Dir))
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

// registerAll registers the state machine, the hub and the handlers.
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
