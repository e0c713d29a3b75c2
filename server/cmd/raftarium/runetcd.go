package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/server/attach"
	"github.com/raftarium/raftarium/server/internal/web/pagebuild"
	"github.com/raftarium/raftarium/server/supervisor"
)

// forEtcd are the flags of run that mean something for a cluster of etcd.
var forEtcd = map[string]bool{"listen": true, "nodes": true, "data": true, "engine": true,
	"etcd": true, "restart": true, "allow-host": true, "allow-origin": true, "log-level": true}

// runEtcd runs a local cluster of etcd processes.
func (o *runOptions) runEtcd(cmd *cobra.Command) error {
	errs := []error{o.check()}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !forEtcd[f.Name] {
			errs = append(errs, usagef("--%s cannot be used with --engine etcd", f.Name))
		}
	})
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if !cmd.Flags().Changed("data") {
		o.cfg.Dir = "data-etcd"
	}
	out := cmd.OutOrStdout()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	lines := newTerminal()
	e, err := supervisor.StartEtcd(ctx, supervisor.EtcdConfig{Program: o.etcd, Dir: o.cfg.Dir,
		Nodes: o.cfg.Nodes, Restart: o.restart == "always", Build: version(),
		Page: attach.Access{Listen: o.cfg.Listen, AllowHosts: o.cfg.AllowHosts,
			AllowOrigins: o.cfg.AllowOrigins}, Log: logger(o.logLevel), Tell: lines.tell})
	if err != nil && ctx.Err() != nil {
		return nil // somebody has ended it while it started
	}
	if err != nil {
		return flagOf(err)
	}
	fmt.Fprintf(out, "Raftarium: http://%s\n  %d nodes of etcd %s, data in %s\n  for etcdctl: "+
		"ETCDCTL_ENDPOINTS=%s\n", e.Addr(), o.cfg.Nodes, e.Version(), o.cfg.Dir,
		strings.Join(e.Clients(), ","))
	lines.show(ctx, stop, out)
	fmt.Fprintln(out, "\nstopping the cluster")
	e.Stop()
	return nil
}

// terminal has what people are told in theirs while a cluster is shown.
type terminal chan string

func newTerminal() terminal { return make(terminal, 256) }

func (t terminal) tell(line string) {
	select {
	case t <- line:
	default: // a blocked terminal does not block the page
	}
}

// show provides the page, and writes the lines until the context ends. A second Ctrl-C ends the
// program at once.
func (t terminal) show(ctx context.Context, stop func(), out io.Writer) {
	provided := make(chan struct{})
	go func() {
		defer close(provided)
		pagebuild.Provide(ctx, func(line string) { fmt.Fprintln(out, "  "+line) })
	}()
	for {
		select {
		case line := <-t:
			fmt.Fprintln(out, line)
		case <-ctx.Done():
			stop()
			<-provided
			return
		}
	}
}
