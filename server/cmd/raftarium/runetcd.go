package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/credentialflag"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/etcdrunner"
)

// etcdRunFlags is the set of run flags that may be used with --engine etcd.
var etcdRunFlags = map[string]bool{"listen": true, "nodes": true, "data": true, "engine": true,
	"etcd": true, "restart": true, "allow-host": true, "allow-origin": true, "log-level": true,
	"first-port": true}

// runEtcd runs a local cluster of etcd processes.
func (o *runOptions) runEtcd(cmd *cobra.Command) error {
	errs := []error{o.check()}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !etcdRunFlags[f.Name] {
			errs = append(errs, exit.Usagef("--%s cannot be used with --engine etcd", f.Name))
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

	lines := newMessageQueue()
	e, err := etcdrunner.Start(ctx, etcdrunner.Config{Program: o.etcd, Dir: o.cfg.Dir,
		Nodes: o.cfg.Nodes, Restart: o.restart == "always", Build: version(),
		Page: attach.Access{Listen: o.cfg.Listen, AllowHosts: o.cfg.AllowHosts,
			AllowOrigins: o.cfg.AllowOrigins}, Log: cmdflag.Logger(o.logLevel), Tell: lines.add},
		childproc.Ports(o.cfg.FirstPort))
	if err != nil && ctx.Err() != nil {
		return nil // the user interrupted the startup
	}
	if err != nil {
		return credentialflag.TLSFlagError(err)
	}

	links := e.Links()
	fmt.Fprintf(out, "Raftarium: %s\n  %d nodes of etcd %s, data in %s\n  for etcdctl: "+
		"ETCDCTL_ENDPOINTS=%s\n", links.Owner(""), o.cfg.Nodes, e.Version(), o.cfg.Dir,
		strings.Join(e.Clients(), ","))
	printKeys(out, links, "")
	lines.show(ctx, stop, out)

	fmt.Fprintln(out, "\nstopping the cluster")
	e.Stop()
	return nil
}
