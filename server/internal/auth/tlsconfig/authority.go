package tlsconfig

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/atomicfile"
	"github.com/raftarium/raftarium/store"
)

// Authority is a certificate authority (CA), stored in the files ca.crt and ca.key.
type Authority struct {
	cert *x509.Certificate
	key  any
}

// caValidity is how long a new CA certificate is valid.
const caValidity = 10 * 365 * 24 * time.Hour

// backdate is how far NotBefore is set in the past, to tolerate clock skew between machines.
const backdate = time.Hour

// OpenAuthority loads the CA in dir, or creates one if there is none. created reports whether the
// CA is new.
func OpenAuthority(dir string) (a *Authority, created bool, err error) {
	files := Files{Cert: filepath.Join(dir, "ca.crt"), Key: filepath.Join(dir, "ca.key")}
	pair, err := files.pair()
	if err == nil {
		if !pair.Leaf.IsCA {
			return nil, false, &FileError{"ca", files.Cert, errors.New("it is no authority")}
		}
		if err := checkDates("the authority", pair.Leaf); err != nil {
			return nil, false, fmt.Errorf("%s: %w in another directory", files.Cert, err)
		}
		return &Authority{pair.Leaf, pair.PrivateKey}, false, nil
	}
	unusable := err
	_, missing := os.Stat(files.Key)
	if _, err := os.Stat(files.Cert); !errors.Is(err, fs.ErrNotExist) ||
		!errors.Is(missing, fs.ErrNotExist) {
		return nil, false, fmt.Errorf("%s holds only a part of an authority, or a damaged one "+
			"(%v); complete it, or name another directory", dir, unusable)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, false, err
	}
	a = &Authority{}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "Raftarium authority"},
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, IsCA: true,
		BasicConstraintsValid: true}
	return a, true, a.issue(template, filepath.Join(dir, "ca"), caValidity)
}

// Issue creates a key and a certificate for a machine with the given host names and IP addresses,
// and for clients on that machine. It writes them to NAME.key and NAME.crt in dir, replacing any
// existing files, and returns NAME, which is derived from the first host.
func (a *Authority) Issue(dir string, hosts []string, valid time.Duration) (string, error) {
	name := strings.ReplaceAll(hosts[0], ":", "_") // Windows allows no colons in file names
	all := slices.Clone(hosts)
	for _, local := range []string{"localhost", "127.0.0.1", "::1"} {
		if !slices.Contains(hosts, local) {
			all = append(all, local)
		}
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: hosts[0]},
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	for _, host := range all {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	return name, a.issue(template, filepath.Join(dir, name), valid)
}

// issue generates a key, signs a certificate for it, and writes them to base.key and base.crt. If
// the Authority has no certificate yet, the new one is self-signed and becomes the CA certificate.
func (a *Authority) issue(template *x509.Certificate, base string, valid time.Duration) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	now := time.Now()
	template.NotBefore, template.NotAfter = now.Add(-backdate), now.Add(valid)
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	// Write the key first. A server that reloads between the two writes sees a mismatched pair and
	// keeps using its old certificate.
	for _, f := range []struct {
		end, kind string
		mode      os.FileMode
		bytes     []byte
	}{{".key", "PRIVATE KEY", 0o600, private}, {".crt", "CERTIFICATE", 0o644, der}} {
		text := pem.EncodeToMemory(&pem.Block{Type: f.kind, Bytes: f.bytes})
		// Unlike store.WriteWhole, this never gives root's keys to the owner of the directory.
		path := base + f.end
		if err := atomicfile.Replace(path, text, f.mode, nil); err != nil {
			return err
		}
		if err := store.OS().SyncDir(filepath.Dir(base)); err != nil {
			return fmt.Errorf("making %s durable: %w", path, err)
		}
	}
	if a.cert == nil {
		a.key = key
		a.cert, err = x509.ParseCertificate(der)
	}
	return err
}
