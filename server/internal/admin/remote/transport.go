package remote

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/wire"
)

// transport is the HTTP client for a cluster. It uses TLS if tls is not nil.
type transport struct {
	http  *http.Client
	tls   *tls.Config
	token string // empty without --token-file
	group string // empty for the first group
}

// url returns the URL of an API path on a server, within the selected Raft group.
func (t *transport) url(address, path string) string {
	path = wire.GroupPath(t.group, path)
	if t.tls != nil {
		return "https://" + address + path
	}
	return "http://" + address + path
}

// header returns the HTTP header for a new request.
func (t *transport) header() http.Header {
	if t.token == "" {
		return http.Header{}
	}
	return http.Header{"Authorization": {"Bearer " + t.token}}
}

// newTransport reads the token and the TLS files, and creates a transport that keeps all requests
// within the pinned cluster. It must run only once, because the token file may be a pipe, as in
// --token-file <(pass raftarium). Like server/client, the transport ignores HTTP_PROXY.
func (c *Cluster) newTransport() (_ *transport, err error) {
	if _, err := c.Addresses(); err != nil { // parsing sets c.secure
		return nil, err
	}
	t := &transport{group: c.Group}
	if c.TokenFile != "" {
		if t.token, err = ReadSecret("--token-file", c.TokenFile); err != nil {
			return nil, exit.Invalid(err)
		}
	}
	if t.group == server.FirstGroup {
		t.group = ""
	}
	if t.group != "" {
		if err := server.CheckGroup(t.group); err != nil {
			return nil, exit.Usagef("--group: %w", err)
		}
	}
	if c.secure || c.TLS != (tlsconfig.Files{}) {
		if err := CheckKeyPair(&c.TLS); err != nil {
			return nil, err
		}
		if t.tls, err = c.TLS.Client(); err != nil {
			return nil, TLSFlagError(err)
		}
	}
	base := http.DefaultTransport.(*http.Transport).Clone()
	base.Proxy, base.TLSClientConfig, base.ForceAttemptHTTP2 = nil, t.tls, false
	t.http = &http.Client{Transport: &pinnedTransport{base, &c.knownServers, t.group}}
	return t, nil
}

// UsesTLS reports whether connections to the cluster are encrypted.
func (c *Cluster) UsesTLS() bool {
	t, err := c.transport()
	return err == nil && t.tls != nil
}

// TLSFlagError converts a *tlsconfig.FileError into a usage error that names the file's flag. Other
// errors are returned unchanged.
func TLSFlagError(err error) error {
	var file *tlsconfig.FileError
	if errors.As(err, &file) {
		return exit.Usagef("--tls-%s %s: %w", file.Part, file.Path, file.Err)
	}
	return err
}

// CheckKeyPair returns a usage error if only one of --tls-cert and --tls-key is set.
func CheckKeyPair(f *tlsconfig.Files) error {
	switch {
	case f.Cert != "" && f.Key == "":
		return exit.Usagef("--tls-key is missing: name the file with the private key of "+
			"--tls-cert %s", f.Cert)
	case f.Key != "" && f.Cert == "":
		return exit.Usagef("--tls-cert is missing: name the file with the certificate for "+
			"--tls-key %s", f.Key)
	}
	return nil
}

// These errors describe a mismatch between the TLS settings of the command and of the server.
var (
	errEncrypted = errors.New("it uses TLS: name the certificate of its authority with --tls-ca, " +
		"or write https:// before its address")
	errNoCert = errors.New("it wants a certificate of its clients: name one with --tls-cert and " +
		"--tls-key")
	errPlain = errors.New("it does not use TLS: leave out --tls-ca, --tls-cert and https://")
)

// explainTLS returns an error with advice if err is a TLS failure, and nil otherwise.
func explainTLS(err error) error {
	var authority x509.UnknownAuthorityError
	var record tls.RecordHeaderError
	switch alert := tlsconfig.Alert(err); {
	case alert == "certificate required":
		return errNoCert
	case strings.Contains(alert, "certificate"):
		return fmt.Errorf("it does not accept the certificate in --tls-cert (%s)", alert)
	case tlsconfig.Explain(err) != nil:
		return tlsconfig.Explain(err)
	case errors.As(err, &authority):
		return fmt.Errorf("%w; name the certificate of its authority with --tls-ca", authority)
	case errors.Is(err, http.ErrSchemeMismatch), errors.As(err, &record):
		return errPlain
	}
	return nil
}
