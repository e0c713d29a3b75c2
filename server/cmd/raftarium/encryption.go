package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/wire"
)

// tlsFlags adds the flags that name the files of a certificate. ca says what --tls-ca is for.
func tlsFlags(cmd *cobra.Command, f *tlsconfig.Files, cert, ca string) {
	flags := cmd.Flags()
	flags.StringVar(&f.Cert, "tls-cert", "", cert)
	flags.StringVar(&f.Key, "tls-key", "", "`file` with the private key of --tls-cert")
	if ca != "" {
		flags.StringVar(&f.CA, "tls-ca", "", ca)
	}
}

// flagOf names the flag of a file that cannot be used.
func flagOf(err error) error {
	var file *tlsconfig.FileError
	if errors.As(err, &file) {
		return usagef("--tls-%s %s: %w", file.Part, file.Path, file.Err)
	}
	return err
}

// checkPair says that one of two flags is missing.
func checkPair(f *tlsconfig.Files) error {
	switch {
	case f.Cert != "" && f.Key == "":
		return usagef("--tls-key is missing: name the file with the private key of --tls-cert %s",
			f.Cert)
	case f.Key != "" && f.Cert == "":
		return usagef("--tls-cert is missing: name the file with the certificate for --tls-key %s",
			f.Key)
	}
	return nil
}

// link is how a command reaches servers: with encryption if tls is not nil.
type link struct {
	http  *http.Client
	tls   *tls.Config
	group string // empty for the first one
}

// url returns the address of a path of a server, for the group that was chosen.
func (l *link) url(address, path string) string {
	path = wire.GroupPath(l.group, path)
	if l.tls != nil {
		return "https://" + address + path
	}
	return "http://" + address + path
}

// makeLink reads the flags about encryption. Like server/client, it ignores HTTP_PROXY.
func (a *access) makeLink() (*link, error) {
	if _, err := a.addresses(); err != nil { // https:// asks for encryption, too
		return nil, err
	}
	l := &link{group: a.group}
	if l.group == server.FirstGroup {
		l.group = ""
	}
	if l.group != "" {
		if err := server.CheckGroup(l.group); err != nil {
			return nil, usagef("--group: %w", err)
		}
	}
	if a.secure || a.files != (tlsconfig.Files{}) {
		if err := checkPair(&a.files); err != nil {
			return nil, err
		}
		var err error
		if l.tls, err = a.files.Client(); err != nil {
			return nil, flagOf(err)
		}
	}
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.Proxy, t.TLSClientConfig, t.ForceAttemptHTTP2 = nil, l.tls, false
	l.http = &http.Client{Transport: t}
	return l, nil
}

// The errors of servers that are asked in the wrong way.
var (
	errEncrypted = errors.New("it uses TLS: name the certificate of its authority with --tls-ca, " +
		"or write https:// before its address")
	errNoCert = errors.New("it wants a certificate of its clients: name one with --tls-cert and " +
		"--tls-key")
	errPlain = errors.New("it does not use TLS: leave out --tls-ca, --tls-cert and https://")
)

// tlsReason says what to do about an error of TLS; nil for other errors.
func tlsReason(err error) error {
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
