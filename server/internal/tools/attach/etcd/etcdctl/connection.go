package etcdctl

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"runtime"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// DefaultEndpoint is the endpoint that etcdctl uses if none is given.
const DefaultEndpoint = "127.0.0.1:2379"

// Connection holds the resolved settings for connecting to an etcd cluster.
type Connection struct {
	Endpoints   []string // as written, with or without a scheme
	MetricsURLs []string // as written
	Secure      bool     // an endpoint without a scheme uses TLS
	TLS         *tls.Config
	Cluster     bool // also use the endpoints in the member list

	User, Password string
	AskPassword    bool // there is a user and no password, so the caller must prompt for it

	DialTimeout, CommandTimeout time.Duration // 0 if not given
}

// Resolve interprets the settings and reads the certificates. The error lists everything that is
// wrong, and never contains a password.
func (s Settings) Resolve() (Connection, error) {
	p := parser{settings: s}
	c := Connection{
		Endpoints:      splitList(s[Endpoints].Value),
		Cluster:        p.boolean(Cluster, false),
		DialTimeout:    p.duration(DialTimeout),
		CommandTimeout: p.duration(CommandTimeout),
	}
	if urls, given := s[MetricsURLs]; given {
		c.MetricsURLs = splitList(urls.Value)
	}
	for _, endpoint := range c.Endpoints {
		if strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:") {
			p.fail("%s: Unix sockets are not supported; name a client URL with http or https",
				endpoint)
		}
	}
	p.unsupported(DiscoverySRV, "name the members with --endpoints")
	p.unsupported(JWT, "log in with --user")
	p.login(&c)
	p.encryption(&c)
	return c, errors.Join(p.errs...)
}

// splitList splits a value at commas and white space.
func splitList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// parser converts settings and collects the errors.
type parser struct {
	settings Settings
	errs     []error
}

func (p *parser) fail(format string, args ...any) {
	p.errs = append(p.errs, fmt.Errorf(format, args...))
}

func (p *parser) unsupported(name, instead string) {
	if s := p.settings[name]; s.Value != "" {
		p.fail("%s is not supported; remove it, and %s", s.Source, instead)
	}
}

func (p *parser) boolean(name string, otherwise bool) bool {
	s, ok := p.settings[name]
	if !ok {
		return otherwise
	}
	value, err := strconv.ParseBool(strings.ToLower(s.Value))
	if err != nil {
		p.fail("%s %q: must be true or false", s.Source, s.Value)
	}
	return value
}

func (p *parser) duration(name string) time.Duration {
	s, ok := p.settings[name]
	if !ok {
		return 0
	}
	value, err := time.ParseDuration(s.Value)
	if err != nil || value < 0 {
		p.fail("%s %q: must be a positive number with a unit, as 500ms or 5s", s.Source, s.Value)
	}
	return value
}

// login sets the user and password by etcdctl's rules. If the password is given separately, the
// user name may contain colons. A password without a user, or "NAME:" with an empty password,
// disables the login.
func (p *parser) login(c *Connection) {
	user, password := p.settings[User].Value, p.settings[Password].Value
	switch name, rest, found := strings.Cut(user, ":"); {
	case user == "":
	case password != "":
		c.User, c.Password = user, password
	case !found:
		c.User, c.AskPassword = user, true
	case name == "":
		p.fail("%s has no name before the colon; write NAME:PASSWORD", p.settings[User].Source)
	case rest != "":
		c.User, c.Password = name, rest
	}
}

// encryption sets the TLS configuration by etcdctl's rules: any TLS setting enables TLS, regardless
// of --insecure-transport.
func (p *parser) encryption(c *Connection) {
	s := p.settings
	files := tlsconfig.Files{CA: s[CACert].Value, Cert: s[Cert].Value, Key: s[Key].Value}
	skipVerify, serverName := p.boolean(SkipVerify, false), s[ServerName].Value
	c.Secure = !p.boolean(InsecureTransport, true) || skipVerify || serverName != "" ||
		files != (tlsconfig.Files{})
	switch {
	case files.Cert != "" && files.Key == "":
		p.fail("%s is missing: name the file with the private key of %s %s",
			counterpart(s[Cert], "cert", "key"), s[Cert].Source, files.Cert)
		return
	case files.Key != "" && files.Cert == "":
		p.fail("%s is missing: name the file with the certificate for %s %s",
			counterpart(s[Key], "key", "cert"), s[Key].Source, files.Key)
		return
	}
	var err error
	if c.TLS, err = files.Client(); err != nil {
		p.errs = append(p.errs, s.explain(err))
		return
	}
	c.TLS.ServerName, c.TLS.InsecureSkipVerify = serverName, skipVerify
}

// counterpart returns the name of the other flag or variable of a pair, such as ETCDCTL_KEY for
// ETCDCTL_CERT.
func counterpart(s Setting, given, missing string) string {
	return strings.NewReplacer(given, missing, strings.ToUpper(given), strings.ToUpper(missing)).
		Replace(s.Source)
}

// explain extends an error about a certificate file with the flag or variable that named the file,
// and with a hint on how to fix it.
func (s Settings) explain(err error) error {
	var file *tlsconfig.FileError
	if !errors.As(err, &file) {
		return err
	}
	source := s[map[string]string{"ca": CACert, "cert": Cert, "key": Key}[file.Part]].Source
	advice := ""
	if strings.HasPrefix(source, presetSource) {
		source += ":"
		if errors.Is(err, fs.ErrNotExist) {
			advice = "; run this on a control plane node that runs etcd, or name the files with " +
				"--cacert, --cert and --key"
		}
	}
	if errors.Is(err, fs.ErrPermission) && runtime.GOOS != "windows" {
		advice = "; run the command with sudo"
		if strings.HasPrefix(source, "ETCDCTL_") {
			advice += " -E"
		}
	}
	return fmt.Errorf("%s %w%s", source, err, advice)
}
