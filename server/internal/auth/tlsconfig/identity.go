// Package tlsconfig encrypts connections with TLS. It reads certificates from files, again when
// these change (identity.go), and makes certificates for tests and private clusters (authority.go).
package tlsconfig

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// Files are the paths of what a server or a client proves itself with, and of the authorities that
// it trusts, all in PEM form.
type Files struct {
	Cert string // its certificate, followed by those of intermediate authorities
	Key  string // the private key of it
	CA   string // the certificates of the authorities; empty for those of the system
}

// FileError says what is wrong with one of the files.
type FileError struct {
	Part string // cert, key or ca, as in the flags
	Path string
	Err  error
}

// Error implements error.
func (e *FileError) Error() string { return e.Path + ": " + e.Err.Error() }

// Unwrap returns the reason.
func (e *FileError) Unwrap() error { return e.Err }

// lookTime is how often the files are looked at, at most.
const lookTime = time.Second

// Identity is what the files hold. It is safe for concurrent use.
type Identity struct {
	files   Files
	require bool
	log     *slog.Logger

	reminders [2]reminder // of the certificate and of its authority; they belong to Poll

	mu      sync.Mutex
	host    string // that certificates must be for; see Names
	looked  time.Time
	stamp   string // of the files that were read last, good or not
	problem string // why those cannot be used; empty if they can
	now     *configs
}

// configs are for the two ends of connections. They are not changed.
type configs struct {
	server          *tls.Config
	client          func() *tls.Config // lazy, because loading the system's authorities is slow
	leaf            *x509.Certificate
	authorityExpiry time.Time
}

// Load reads the files of a server. Without CA it asks no client for a certificate, and verifies
// other servers with the system's authorities. With require it refuses clients that have no
// certificate. The error is a *FileError.
func Load(files Files, require bool, log *slog.Logger) (*Identity, error) {
	i := &Identity{files: files, require: require, log: log}
	i.looked, i.stamp = time.Now(), files.stamp()
	var err error
	i.now, err = i.read()
	return i, err
}

// Server returns the configuration for a listener.
func (i *Identity) Server() *tls.Config {
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return i.present().server, nil
	}}
}

// Client returns the present configuration for a connection to another server.
func (i *Identity) Client() *tls.Config { return i.present().client() }

// present returns what the files hold by now.
func (i *Identity) present() *configs {
	i.mu.Lock()
	defer i.mu.Unlock()
	if time.Since(i.looked) >= lookTime {
		i.looked = time.Now()
		// Files that were refused are read again, because a certificate may become valid.
		if i.problem != "" || i.files.stamp() != i.stamp {
			_ = i.reload() // it has logged the error
		}
	}
	return i.now
}

// Reload reads the files now. If they cannot be used, it logs that once and returns the error, and
// the previous certificates stay in use.
func (i *Identity) Reload() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.reload()
}

func (i *Identity) reload() error {
	stamp := i.files.stamp()
	changed := stamp != i.stamp
	i.stamp = stamp
	next, err := i.read()
	if err != nil {
		if changed || i.problem == "" {
			i.log.Error("the new certificates cannot be used; the server goes on with the old ones",
				"err", err.Error())
		}
		i.problem = err.Error()
		return err
	}
	if changed || !next.leaf.Equal(i.now.leaf) {
		i.log.Info("read new certificates", "file", i.files.Cert)
	}
	i.now, i.problem = next, ""
	return nil
}

// stamp changes when one of the files does.
func (f *Files) stamp() (stamp string) {
	for _, path := range []string{f.Cert, f.Key, f.CA} {
		if info, err := os.Stat(path); err == nil {
			stamp += fmt.Sprint(info.ModTime().UnixNano(), info.Size(), " ")
		}
	}
	return stamp
}

// read reads all files and checks that they fit together.
func (i *Identity) read() (*configs, error) {
	pair, err := i.files.validPair()
	if err != nil {
		return nil, err
	}
	if err := i.checkHost(pair.Leaf); err != nil {
		return nil, err
	}
	certs := []tls.Certificate{*pair}
	// Websockets need HTTP/1.1.
	c := &configs{leaf: pair.Leaf,
		server: &tls.Config{Certificates: certs, NextProtos: []string{"http/1.1"}}}
	roots, err := Authorities(i.files.CA)
	if err != nil {
		return nil, err
	}
	c.client = sync.OnceValue(func() *tls.Config {
		if roots == nil {
			return &tls.Config{Certificates: certs, RootCAs: systemAnd(pair.Leaf)}
		}
		return &tls.Config{Certificates: certs, RootCAs: roots}
	})
	if roots == nil {
		return c, nil
	}
	if c.authorityExpiry, err = verifyOwn(pair, roots); err != nil {
		return nil, &FileError{"cert", i.files.Cert, err}
	}
	c.server.ClientCAs, c.server.VerifyConnection = roots, verifyClient(roots)
	c.server.ClientAuth = tls.RequestClientCert
	if i.require {
		c.server.ClientAuth = tls.RequireAnyClientCert
	}
	return c, nil
}

// systemAnd returns the system's authorities and the server's own certificate. Whoever presents
// that one has its key, as when all servers share a certificate.
func systemAnd(own *x509.Certificate) *x509.CertPool {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	roots.AddCert(own)
	return roots
}

// validPair reads the certificate and its key, and checks the certificate's dates.
func (f *Files) validPair() (*tls.Certificate, error) {
	pair, err := f.pair()
	if err != nil {
		return nil, err
	}
	if err := checkDates("the certificate", pair.Leaf); err != nil {
		return nil, &FileError{"cert", f.Cert, err}
	}
	return pair, nil
}

// Names returns an error if the certificate is not for a host, a name or an address. Otherwise
// later certificates must be for that host too.
func (i *Identity) Names(host string) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	previous := i.host
	i.host = host
	err := i.checkHost(i.now.leaf)
	if err != nil {
		i.host = previous
	}
	return err
}

func (i *Identity) checkHost(leaf *x509.Certificate) error {
	if i.host == "" {
		return nil
	}
	if err := checkName("it", leaf, i.host); err != nil {
		return &FileError{"cert", i.files.Cert, fmt.Errorf("%w, where others reach this server",
			err)}
	}
	return nil
}

// Client returns the configuration of a client that trusts the authorities in CA, and shows its
// certificate where a server asks for one. Cert and Key may be empty. The error is a *FileError.
func (f Files) Client() (*tls.Config, error) {
	roots, err := Authorities(f.CA)
	if err != nil {
		return nil, err
	}
	c := &tls.Config{RootCAs: roots}
	if f.Cert != "" {
		pair, err := f.validPair()
		if err != nil {
			return nil, err
		}
		c.Certificates = []tls.Certificate{*pair}
	}
	return c, nil
}
