package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/attach"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/etcdctl"
)

// target is a way to connect to a cluster, or the reason why the settings for it are wrong.
type target struct {
	cfg         attach.Config
	askPassword bool
	err         error
}

// plan holds the ways to connect. ETCDCTL_* variables are often exported for a whole session, and
// they are meant for an etcd only. So attach first probes for the other products, ignoring the
// variables. If none responds, it tries again with the variables and accepts only an etcd.
type plan struct {
	chosen target
	// bare is the target without the variables. It is nil if there are none, or if the address
	// itself is known to be that of an etcd.
	bare *target
	// variables names the ETCDCTL_* variables that chosen uses.
	variables []string
}

// plan combines the flags, the preset and the ETCDCTL_* variables, in this order of precedence.
func (o *attachOptions) plan(cmd *cobra.Command, args []string, getenv func(string) string) (
	p plan, err error) {
	args, subcommand := withoutSubcommand(args)
	flags, err := o.flagSettings(cmd, args)
	if err != nil {
		return p, err
	}
	_, addressed := flags[etcdctl.Endpoints]
	flags = flags.Over(etcdctl.Preset(o.preset))
	all := flags.Over(etcdctl.FromEnvironment(getenv))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if source := all[name].Source; strings.HasPrefix(source, "ETCDCTL_") {
			p.variables = append(p.variables, source)
		}
	}
	likeEtcdctl := subcommand || len(p.variables) > 0 || cmd.Flags().Changed("write-out") ||
		slices.ContainsFunc(etcdctl.Names, cmd.Flags().Changed)
	if _, ok := all[etcdctl.Endpoints]; !ok && likeEtcdctl {
		all[etcdctl.Endpoints] = etcdctl.Setting{Value: etcdctl.DefaultEndpoint}
	}
	p.chosen = o.target(all)
	if p.chosen.err == nil && len(p.chosen.cfg.URLs) == 0 {
		return p, usagef("%s needs the client URL of an etcd, as http://127.0.0.1:2379, or "+
			"--preset",
			cmd.CommandPath())
	}
	p.chosen.cfg.EtcdOnly = len(p.variables) > 0 || o.preset != ""
	if len(p.variables) > 0 && addressed && o.preset == "" {
		if bare := o.target(flags); bare.err == nil {
			p.bare = &bare
			return p, nil // an error in the variables does not matter to another product
		}
	}
	return p, p.chosen.err
}

// target completes the configuration with connection settings.
func (o *attachOptions) target(s etcdctl.Settings) target {
	c, err := s.Resolve()
	t := target{cfg: o.cfg, askPassword: c.AskPassword}
	t.cfg.TLS, t.cfg.User, t.cfg.Password, t.cfg.AllHosts = c.TLS, c.User, c.Password, c.Cluster
	t.cfg.DialTimeout, t.cfg.CommandTimeout = c.DialTimeout, c.CommandTimeout
	errs := []error{err}
	read := func(written string) string {
		if strings.Contains(written, "@") { // the error must not quote it
			errs = append(errs, errors.New("a URL must hold no password: name the user with "+
				"--user, and the password with --password-file"))
			return ""
		}
		at, err := t.cfg.ReadURL(written, c.Secure)
		errs = append(errs, err)
		return at
	}
	for _, written := range c.Endpoints {
		t.cfg.URLs = append(t.cfg.URLs, read(written))
	}
	t.cfg.Members = map[string]string{}
	for name, written := range o.members {
		t.cfg.Members[name] = read(written)
	}
	if o.passwordFile != "" && s[etcdctl.User].Value == "" {
		errs = append(errs, errors.New("--password-file needs --user"))
	}
	if err := errors.Join(errs...); err != nil {
		t.err = usage(err)
	}
	return t
}

// choose decides between the targets, and prompts for the password if it is missing.
func (p *plan) choose(cmd *cobra.Command) error {
	if p.bare != nil && attach.IsOtherProduct(cmd.Context(), p.bare.cfg) {
		*p = plan{chosen: *p.bare}
	}
	t := &p.chosen
	if t.err == nil && t.askPassword {
		t.cfg.Password, t.err = askPassword(cmd, t.cfg.User)
	}
	return t.err
}

// open connects to the cluster.
func (p *plan) open(ctx context.Context) (*attach.Cluster, error) {
	c, err := attach.Open(ctx, p.chosen.cfg)
	if err == nil || len(p.variables) == 0 {
		return c, err
	}
	// The TLS settings in the variables may be for a different cluster, so try without them. This
	// attempt has no login, so a failed handshake cannot cause a password to be sent unencrypted.
	variables := strings.Join(p.variables, ", ")
	if b := p.bare; b != nil && b.cfg.User == "" && !slices.Equal(b.cfg.URLs, p.chosen.cfg.URLs) {
		if c, plainErr := attach.Open(ctx, b.cfg); plainErr == nil {
			b.cfg.Tell("this cluster does not use TLS; ignoring " + variables)
			return c, nil
		}
	}
	return nil, fmt.Errorf("%w\nthese environment variables were used: %s", err, variables)
}
