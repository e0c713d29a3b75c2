// Package tlsconfig builds TLS configurations for servers and clients from PEM files. A server's
// Identity reloads its certificates when the files change, and warns before they expire. Authority
// is a minimal CA that issues certificates for tests and private clusters.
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

// Files holds the paths of the PEM files that configure TLS for a server or a client.
type Files struct {
	Cert string // the certificate, followed by any intermediate certificates
	Key  string // the certificate's private key
	CA   string // trusted CA certificates; empty for the system roots
}

// FileError reports that a certificate, key or CA file is unusable.
type FileError struct {
	Part string // "cert", "key" or "ca", matching the flag name
	Path string
	Err  error
}

// Error implements error.
func (e *FileError) Error() string { return e.Path + ": " + e.Err.Error() }

// Unwrap returns the underlying error.
func (e *FileError) Unwrap() error { return e.Err }

// checkInterval is the minimum time between checks for changed files.
const checkInterval = time.Second

// Identity is a server's TLS certificate and trusted CAs, reloaded when their files change. It is
// safe for concurrent use.
type Identity struct {
	files   Files
	require bool
	log     *slog.Logger

	reminders [2]reminder // for the certificate and its CA; used only by Poll

	mu          sync.Mutex
	host        string // name that the certificate must cover, if not empty
	lastCheck   time.Time
	fingerprint string // fingerprint of the files at the last load attempt
	lastErr     string // error from the last load attempt, or empty
	loaded      *configs
}

// configs holds the immutable server and client configurations from one load of the files.
type configs struct {
	server          *tls.Config
	client          func() *tls.Config // lazy, because loading the system roots is slow
	leaf            *x509.Certificate
	authorityExpiry time.Time
}

// Load reads a server's TLS files. If files.CA is empty, the server requests no client certificates
// and verifies peers against the system roots. If require is true, it rejects clients without a
// certificate. Any error is a *FileError.
func Load(files Files, require bool, log *slog.Logger) (*Identity, error) {
	i := &Identity{files: files, require: require, log: log}
	i.lastCheck, i.fingerprint = time.Now(), files.fingerprint()
	var err error
	i.loaded, err = i.read()
	return i, err
}

// Server returns the configuration for a listener.
func (i *Identity) Server() *tls.Config {
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return i.current().server, nil
	}}
}

// Client returns the current configuration for dialing another server.
func (i *Identity) Client() *tls.Config { return i.current().client() }

// current returns the current configurations, after reloading the files if they have changed.
func (i *Identity) current() *configs {
	i.mu.Lock()
	defer i.mu.Unlock()
	if time.Since(i.lastCheck) >= checkInterval {
		i.lastCheck = time.Now()
		// Retry rejected files even if they are unchanged, because a certificate's validity period
		// may have started since.
		if i.lastErr != "" || i.files.fingerprint() != i.fingerprint {
			_ = i.reload() // reload logs errors
		}
	}
	return i.loaded
}

// Reload rereads the files immediately. If they are unusable, it logs that once, returns the error
// and keeps the previous certificates.
func (i *Identity) Reload() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.reload()
}

func (i *Identity) reload() error {
	stamp := i.files.fingerprint()
	changed := stamp != i.fingerprint
	i.fingerprint = stamp
	next, err := i.read()
	if err != nil {
		if changed || i.lastErr == "" {
			i.log.Error("the new certificates cannot be used; the server goes on with the old ones",
				"err", err.Error(), "remedy", "copy a certificate for this host and its key, "+
					"from the cluster's authority, to the files in --tls-cert and --tls-key")
		}
		i.lastErr = err.Error()
		return err
	}
	if changed || !next.leaf.Equal(i.loaded.leaf) {
		i.log.Info("read new certificates", "file", i.files.Cert)
	}
	i.loaded, i.lastErr = next, ""
	return nil
}

// fingerprint returns a string that changes when the size or modification time of any file does.
func (f *Files) fingerprint() (stamp string) {
	for _, path := range []string{f.Cert, f.Key, f.CA} {
		if info, err := os.Stat(path); err == nil {
			stamp += fmt.Sprint(info.ModTime().UnixNano(), info.Size(), " ")
		}
	}
	return stamp
}

// read loads all files and verifies that the key, certificate and CA match.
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
			return &tls.Config{Certificates: certs, RootCAs: systemRootsWith(pair.Leaf)}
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
	// With either ClientAuth mode below, crypto/tls does not verify the client's certificate chain,
	// so only verifyClient does. The check in crypto/tls would reject a member's certificate whose
	// only extended key usage is serverAuth.
	c.server.ClientAuth = tls.RequestClientCert
	if i.require {
		c.server.ClientAuth = tls.RequireAnyClientCert
	}
	return c, nil
}

// systemRootsWith returns the system roots plus the server's own certificate. Trusting that
// certificate is safe, because a peer that presents it must hold the same private key. This
// supports clusters in which all servers share one certificate.
func systemRootsWith(own *x509.Certificate) *x509.CertPool {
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

// RequireHost returns an error if the certificate is not valid for host, which is a name or an IP
// address. On success, reloaded certificates must also be valid for that host.
func (i *Identity) RequireHost(host string) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	previous := i.host
	i.host = host
	err := i.checkHost(i.loaded.leaf)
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

// Client returns a client configuration that trusts f.CA and presents f.Cert if the server requests
// a certificate. Cert and Key may be empty. Any error is a *FileError.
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
