// Package connect decides how 'raftarium attach' and 'raftarium tap' connect to a foreign cluster
// such as etcd or Consul. It merges flags, Kubernetes presets and ETCDCTL_* variables, and makes
// sure that credentials meant for etcd are never sent to a different product.
package connect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/etcdctl"
)

// Options holds the settings that apply to every target.
type Options struct {
	Config       attach.Config     // copied into each Target
	Members      map[string]string // URLs by member name, overriding the advertised ones
	Preset       string            // one of etcdctl.Presets, or empty
	PasswordFile string
}

// ErrNoAddress reports that no address was given. Its text is meant to be printed after the name of
// a command.
var ErrNoAddress = errors.New("needs the client URL of an etcd, as http://127.0.0.1:2379, or " +
	"--preset, or the host:port of a Raftarium server, or a --config file with endpoints")

// Target is one set of resolved connection settings. Err is set if the settings are invalid.
type Target struct {
	Config      attach.Config
	askPassword bool
	Err         error
}

// Plan holds the targets that attach may try. ETCDCTL_* variables are often exported for a whole
// shell session, but their credentials are meant only for etcd. So attach first probes for the
// other products (Consul, Vault and so on) without the variables. If none responds, it connects
// with the variables and accepts only etcd.
type Plan struct {
	Chosen Target
	// bare is the target without the ETCDCTL_* variables. It is nil if no variable is set. It is
	// also nil if the address came from a variable or a preset, because the cluster is then known
	// to be etcd.
	bare *Target
	// variables lists the ETCDCTL_* variables that Chosen uses.
	variables []string
}

// Plan merges the flags, the preset and the ETCDCTL_* variables, in this order of precedence.
// likeEtcdctl says that the command line uses etcdctl's syntax, which enables etcdctl's default
// endpoint. It returns ErrNoAddress if there is nothing to connect to.
func (o *Options) Plan(flags etcdctl.Settings, likeEtcdctl bool,
	getenv func(string) string) (p Plan, err error) {
	_, addressed := flags[etcdctl.Endpoints]
	flags = flags.Over(etcdctl.Preset(o.Preset))
	all := flags.Over(etcdctl.FromEnvironment(getenv))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if source := all[name].Source; strings.HasPrefix(source, "ETCDCTL_") {
			p.variables = append(p.variables, source)
		}
	}
	likeEtcdctl = likeEtcdctl || len(p.variables) > 0
	if _, ok := all[etcdctl.Endpoints]; !ok && likeEtcdctl {
		all[etcdctl.Endpoints] = etcdctl.Setting{Value: etcdctl.DefaultEndpoint}
	}
	p.Chosen = o.Target(all)
	if p.Chosen.Err == nil && len(p.Chosen.Config.URLs) == 0 {
		return p, ErrNoAddress
	}
	namesEtcd := o.Preset != "" || len(p.Chosen.Config.MetricsURLs) > 0
	p.Chosen.Config.EtcdOnly = len(p.variables) > 0 || namesEtcd
	if len(p.variables) > 0 && addressed && !namesEtcd {
		if bare := o.Target(flags); bare.Err == nil {
			p.bare = &bare
			return p, nil // invalid variables matter only if the cluster turns out to be etcd
		}
	}
	return p, p.Chosen.Err
}

// Target resolves the connection settings s and adds them to a copy of o.Config.
func (o *Options) Target(s etcdctl.Settings) Target {
	c, err := s.Resolve()
	t := Target{Config: o.Config, askPassword: c.AskPassword}
	t.Config.TLS, t.Config.User, t.Config.Password, t.Config.AllHosts = c.TLS, c.User, c.Password,
		c.Cluster
	t.Config.DialTimeout, t.Config.CommandTimeout = c.DialTimeout, c.CommandTimeout

	errs := []error{err}
	read := func(written string) string {
		if strings.Contains(written, "@") { // the URL may contain a password, so do not quote it
			errs = append(errs, errors.New("a URL must hold no password: name the user with "+
				"--user, and the password with --password-file"))
			return ""
		}
		at, err := t.Config.ReadURL(written, c.Secure)
		errs = append(errs, err)
		return at
	}

	for _, written := range c.Endpoints {
		t.Config.URLs = append(t.Config.URLs, read(written))
	}
	t.Config.Members = map[string]string{}
	for name, written := range o.Members {
		t.Config.Members[name] = read(written)
	}

	for _, written := range c.MetricsURLs {
		at, err := readMetricsURL(written)
		errs = append(errs, err)
		if !slices.Contains(t.Config.MetricsURLs, at) {
			t.Config.MetricsURLs = append(t.Config.MetricsURLs, at)
		}
	}

	if o.PasswordFile != "" && s[etcdctl.User].Value == "" {
		errs = append(errs, errors.New("--password-file needs --user"))
	}
	if err := errors.Join(errs...); err != nil {
		t.Err = exit.Invalid(err)
	}
	return t
}

// WithoutEtcdctl returns the settings for a product other than etcd, which exclude the ETCDCTL_*
// variables. It returns false if the cluster is known to be etcd.
func (p *Plan) WithoutEtcdctl() (attach.Config, bool) {
	if p.bare != nil {
		return p.bare.Config, true
	}
	return p.Chosen.Config, !p.Chosen.Config.EtcdOnly
}

// Choose drops the ETCDCTL_* variables if the cluster is not etcd. It then calls askPassword if the
// settings name a user but no password.
func (p *Plan) Choose(ctx context.Context, askPassword func(user string) (string, error)) error {
	if p.bare != nil && attach.IsOtherProduct(ctx, p.bare.Config) {
		*p = Plan{Chosen: *p.bare}
	}
	t := &p.Chosen
	if t.Err == nil && t.askPassword {
		t.Config.Password, t.Err = askPassword(t.Config.User)
	}
	return t.Err
}

// Open connects to the chosen target.
func (p *Plan) Open(ctx context.Context) (*attach.Cluster, error) {
	c, err := attach.Open(ctx, p.Chosen.Config)
	if err == nil || len(p.variables) == 0 {
		return c, err
	}
	// The TLS settings in the variables may be for a different cluster, so retry without the
	// variables. The retry may be unencrypted, so it is made only if it involves no login.
	// Otherwise a failed TLS handshake could cause a password to be sent in plain text.
	variables := strings.Join(p.variables, ", ")
	if b := p.bare; b != nil && b.Config.User == "" && !slices.Equal(b.Config.URLs,
		p.Chosen.Config.URLs) {
		if c, plainErr := attach.Open(ctx, b.Config); plainErr == nil {
			b.Config.Tell("this cluster does not use TLS; ignoring " + variables)
			return c, nil
		}
	}
	return nil, fmt.Errorf("%w\nthese environment variables were used: %s", err, variables)
}

// OpenRelays parses arguments of the form ADVERTISED=LISTEN, one for each etcd member.
// ADVERTISED is the peer address that the member advertises, and LISTEN is the address on which the
// member really listens. OpenRelays listens on each advertised address. On failure it closes all
// listeners.
func OpenRelays(args []string) (relays []attach.Relay, err error) {
	for _, arg := range args {
		var r attach.Relay
		if r, err = openRelay(arg); err != nil {
			break
		}
		relays = append(relays, r)
	}
	if err == nil {
		return relays, nil
	}
	for _, r := range relays {
		_ = r.Listener.Close()
	}
	return nil, err
}

func openRelay(arg string) (r attach.Relay, err error) {
	announced, listens, ok := strings.Cut(arg, "=")
	if !ok {
		return r, exit.Usagef("%q: name both addresses of a member: the one that it announces to "+
			"the others, and the one where it listens for them, as 12380=2380", arg)
	}
	at, err := peerAddress(announced)
	if err != nil {
		return r, err
	}
	if r.Peer, err = peerAddress(listens); err != nil {
		return r, err
	}
	if r.Listener, err = net.Listen("tcp", at); err != nil {
		what := hints.Listen(err, "if it is the member itself, let it listen elsewhere, with "+
			"--listen-peer-urls")
		return r, fmt.Errorf("listening at %s in place of a member: %w; %s", at, err, what)
	}
	return r, nil
}

// peerAddress parses an etcd peer URL, host:port or bare port, and returns host:port.
func peerAddress(written string) (string, error) {
	if strings.HasPrefix(written, "https://") {
		return "", exit.Usagef("%s: members that use TLS between each other are not supported: "+
			"their messages cannot be read", written)
	}
	at, err := attach.ReadURL(written, false)
	if err != nil {
		return "", exit.Invalid(err)
	}
	at = strings.TrimPrefix(at, "http://")
	if !strings.Contains(strings.TrimPrefix(written, "http://"), ":") && strings.Trim(written,
		"0123456789") != "" {
		return "", exit.Usagef("%s: name the port, too, as %s:2380", written, written)
	}
	return at, nil
}
