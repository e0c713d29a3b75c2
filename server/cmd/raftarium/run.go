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
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cli/credentialflag"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagebuild"
)

// runOptions is what the command line says of a local cluster.
type runOptions struct {
	timeouts cmdflag.Timeouts
	cfg      supervisor.Config
	files    tlsconfig.Files
	restart  string
	class    bool
	logLevel string
	engine   string
	etcd     string
}

func runCommand() *cobra.Command {
	var o runOptions
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Serve the web UI and run a real local cluster, with one process per server",
		Long: console.Paragraphs("Serve the web UI and run a real local cluster, with one process "+
			"per server. From the web UI you can kill servers (SIGKILL), pause them (SIGSTOP) and "+
			"cut their links. A server that you kill there stays down until you restart it. A "+
			"server that exits for any other reason is restarted after a second.",
			"Running the command again with the same --data resumes the same cluster.",
			"With --engine etcd, the servers are real etcd processes, and the web UI shows every "+
				"message between them. You can kill and pause them, cut their links and write "+
				"keys."),
		Example: `  raftarium run
  raftarium run --class
  raftarium run --engine etcd --etcd /opt/etcd/etcd
  raftarium run --listen 127.0.0.1:0 --nodes 5 --data /tmp/aquarium --store file
  curl -X PUT --data-binary 7 http://127.0.0.1:8080/v1/kv/x`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.class && !cmd.Flags().Changed("listen") {
				o.cfg.Listen = ":8080"
			}
			if o.engine == "etcd" {
				return o.runEtcd(cmd)
			}
			if o.etcd != "" {
				return exit.Usagef("--etcd needs --engine etcd")
			}
			return o.run(cmd.OutOrStdout())
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.cfg.Listen, "listen", "127.0.0.1:8080", "`host:port` of the web UI; :port for "+
		"all addresses of this machine; port 0 picks a free one")
	f.BoolVar(&o.class, "class", false, "let a class on other machines follow your view; listens "+
		"on :8080 unless --listen is set, and prints the address")
	f.IntVar(&o.cfg.Nodes, "nodes", 3, "`number` of servers, 1 to 9")
	f.IntVar(&o.cfg.FirstPort, "first-port", 0, "`port` of the first server; the others "+
		"use the ports after it; random free ports by default")
	f.StringVar(&o.cfg.Dir, "data", "data", "`directory` for the cluster's data")
	cmdflag.Choice(cmd, &o.engine, "engine", "raftarium", []string{"raftarium", "etcd"},
		"the Raft implementation that the servers run")
	f.StringVar(&o.etcd, "etcd", "", "the etcd executable `file`, for --engine etcd; by default "+
		"etcd from the PATH")
	cmdflag.Store(cmd, &o.cfg.Store)
	cmdflag.Machine(cmd, &o.cfg.Machine)
	cmdflag.Groups(cmd, &o.cfg.Groups)
	cmdflag.Retain(cmd, &o.cfg.RetainBytes, &o.cfg.RetainAge)
	cmdflag.Choice(cmd, &o.restart, "restart", "always", []string{"always", "never"},
		"whether to restart servers that exit unexpectedly")
	o.timeouts.Register(cmd)
	cmdflag.LeaseReads(cmd, &o.cfg.LeaseReads)
	cmdflag.LazyReplication(cmd, &o.cfg.LazyReplication)
	cmdflag.Preferred(cmd, &o.cfg.Preferred)
	cmdflag.Allow(cmd, &o.cfg.AllowHosts, &o.cfg.AllowOrigins)
	cmdflag.TLS(cmd, &o.files, "certificate `file` for serving the web UI and the API over HTTPS; "+
		"'raftarium certs' creates one", "")
	cmdflag.Rotation(cmd, &o.cfg.ReadTokenFile, &o.cfg.RotationGrace)
	cmdflag.LogLevel(cmd, &o.logLevel, "warn")
	return cmd
}

// check says everything that is wrong with the options.
func (o *runOptions) check() error {
	listen, err := parseListen(o.cfg.Listen)
	o.cfg.Listen = listen
	o.cfg.TLSCert, o.cfg.TLSKey = o.files.Cert, o.files.Key
	errs := []error{err, credentialflag.CheckKeyPair(&o.files),
		cmdflag.CheckAllowed(o.cfg.AllowHosts, o.cfg.AllowOrigins),
		cmdflag.CheckRetain(o.cfg.Machine, o.cfg.RetainBytes, o.cfg.RetainAge), o.timeouts.Check(),
		cmdflag.CheckGrace(o.cfg.RotationGrace)}
	if o.cfg.Dir == "" {
		errs = append(errs, exit.Usagef("--data is empty: name a directory for the cluster's data"))
	}
	if o.cfg.FirstPort < 0 || o.cfg.FirstPort > max(65536-o.cfg.Nodes, 0) {
		errs = append(errs, exit.Usagef("--first-port %d: the ports of all nodes must be "+
			"between 1 and 65535", o.cfg.FirstPort))
	}
	if o.cfg.Nodes < 1 || o.cfg.Nodes > 9 {
		return errors.Join(append(errs,
			exit.Usagef("--nodes %d: a local cluster has 1 to 9 nodes", o.cfg.Nodes))...)
	}

	checkMember := func(id raft.NodeID) error {
		if int(id) > o.cfg.Nodes {
			return fmt.Errorf("%v is not a node: the cluster starts with S1 to S%d", id,
				o.cfg.Nodes)
		}
		return nil
	}
	return errors.Join(append(errs, cmdflag.CheckPreferred(o.cfg.Preferred, checkMember))...)
}

func (o *runOptions) run(out io.Writer) error {
	if err := o.check(); err != nil {
		return err
	}
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("finding this program: %w", err)
	}
	o.cfg.Program, o.cfg.Restart, o.cfg.Build = program, o.restart == "always", version()
	o.cfg.Raft, o.cfg.Log = o.timeouts.Config(raft.DefaultConfig()), cmdflag.Logger(o.logLevel)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	// Under nohup SIGHUP is ignored from the start, and the cluster is meant to outlive the
	// terminal.
	attached := !signal.Ignored(syscall.SIGHUP) && hasTerminal()
	hangup, stopHangups := notifyHangup()
	defer stopHangups()
	s, err := supervisor.Start(o.cfg)
	if err != nil {
		return credentialflag.TLSFlagError(err)
	}
	o.greet(out, s)
	s.Report(out)
	provided := make(chan struct{})
	go func() {
		defer close(provided)
		pagebuild.Provide(ctx, func(line string) { fmt.Fprintln(out, "  "+line) })
	}()
	awaitStop(ctx, s, out, hangup, attached)
	stop() // a second Ctrl-C ends it at once
	<-provided
	fmt.Fprintln(out, "\nstopping the cluster")
	s.Stop()
	return nil
}

// awaitStop returns when ctx ends, or when the terminal to which the process is attached closes.
// Any other SIGHUP reloads the credentials and the certificate.
func awaitStop(ctx context.Context, s *supervisor.Supervisor, out io.Writer,
	hangup <-chan os.Signal, attached bool) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-hangup:
		}
		err := s.Reload()
		switch {
		case attached && terminalClosed(ctx):
			return
		case err != nil:
			fmt.Fprintf(out, "  SIGHUP: could not reload all files: %v\n", err)
		default:
			fmt.Fprintln(out, "  SIGHUP: reloaded the secret, tokens and certificates")
		}
	}
}

// greet says where the page is, who else can open it, and how to act on the cluster.
func (o *runOptions) greet(out io.Writer, s *supervisor.Supervisor) {
	links := s.Links()
	fmt.Fprintf(out, "Raftarium: %s\n", links.Owner(""))
	fmt.Fprintf(out, "  live cluster: %d nodes, %s store, data in %s\n", o.cfg.Nodes, o.cfg.Store,
		o.cfg.Dir)
	printRunAccess(out, links, s.TokenFile())
	if o.class {
		printClassroom(out, links)
	}
}
