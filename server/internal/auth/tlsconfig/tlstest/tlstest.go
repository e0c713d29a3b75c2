// Package tlstest creates TLS certificates for tests, including expired and otherwise invalid ones.
package tlstest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Cert is a certificate and its key, in PEM files.
type Cert struct {
	Cert, Key string // paths

	parsed *x509.Certificate
	key    *ecdsa.PrivateKey
}

// Option changes a certificate before it is signed.
type Option func(*x509.Certificate)

// Valid sets the certificate's validity period, relative to the current time.
func Valid(from, until time.Duration) Option {
	return func(c *x509.Certificate) {
		c.NotBefore, c.NotAfter = time.Now().Add(from), time.Now().Add(until)
	}
}

// ServerOnly removes the clientAuth key usage, as public CAs do.
func ServerOnly(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[:1] }

// Nameless removes the subject alternative names, leaving only the common name.
func Nameless(c *x509.Certificate) { c.IPAddresses = nil }

// Authority creates a self-signed CA that is valid for a year.
func Authority(t testing.TB, options ...Option) *Cert {
	t.Helper()
	return create(t, &x509.Certificate{Subject: pkix.Name{CommonName: "Test authority"}, IsCA: true,
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true}, nil, options)
}

// Issue creates a certificate for 127.0.0.1 that is valid for a year, for servers and clients.
func (c *Cert) Issue(t testing.TB, options ...Option) *Cert {
	t.Helper()
	return create(t, &x509.Certificate{Subject: pkix.Name{CommonName: "127.0.0.1"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}},
		c, options)
}

func create(t testing.TB, template *x509.Certificate, parent *Cert, options []Option) *Cert {
	t.Helper()
	Valid(-time.Hour, 365*24*time.Hour)(template)
	for _, option := range options {
		option(template)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	c := &Cert{Cert: filepath.Join(dir, "crt"), Key: filepath.Join(dir, "key"), parsed: template,
		key: key}

	if parent == nil {
		parent = c
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent.parsed, key.Public(),
		parent.key)
	if err != nil {
		t.Fatal(err)
	}

	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	c.parsed, err = x509.ParseCertificate(der)
	if err := errors.Join(keyErr, err, write(c.Cert, "CERTIFICATE", der),
		write(c.Key, "PRIVATE KEY", private)); err != nil {
		t.Fatal(err)
	}
	return c
}

func write(path, kind string, der []byte) error {
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600)
}
