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
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/atomicfile"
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

// MaxLifetime is the longest lifetime of a server's certificate that macOS and iOS accept.
const MaxLifetime = 825 * 24 * time.Hour

// LocalNames are the names that every issued certificate covers.
var LocalNames = []string{"localhost", "127.0.0.1", "::1"}

// OpenAuthority loads the CA in dir, or creates one if there is none. created reports whether the
// CA is new.
func OpenAuthority(dir string) (a *Authority, created bool, err error) {
	files := Files{Cert: filepath.Join(dir, "ca.crt"), Key: filepath.Join(dir, "ca.key")}
	pair, err := files.pair()
	if err == nil {
		if !pair.Leaf.IsCA {
			return nil, false, &FileError{"ca", files.Cert, errors.New("it is no authority; " +
				"restore ca.crt and ca.key from a copy, or name a new directory")}
		}
		if err := checkDates("the authority", pair.Leaf); err != nil {
			return nil, false, fmt.Errorf("%s: %w in another directory", files.Cert, err)
		}
		return &Authority{pair.Leaf, pair.PrivateKey}, false, nil
	}
	if exists(files.Cert) || exists(files.Key) {
		return nil, false, fmt.Errorf("%s holds only a part of an authority, or a damaged one "+
			"(%v); restore that file, or name the folder that has ca.crt and ca.key", dir, err)
	}
	if err := claim(files.Key); err != nil {
		return nil, false, fmt.Errorf("%w; name a directory in which you can create files", err)
	}
	a = &Authority{}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "Raftarium authority"},
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, IsCA: true,
		BasicConstraintsValid: true}
	return a, true, a.issue(template, filepath.Join(dir, "ca"), caValidity)
}

// claim creates an empty file and its directory. Only one of several concurrent calls succeeds.
func claim(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Expires returns when the CA certificate expires. Issue lets no certificate outlive it.
func (a *Authority) Expires() time.Time { return a.cert.NotAfter }

// FileName returns the name of a host's certificate and key files, without the extension. It avoids
// the name of the authority's files, and the characters that Windows forbids.
func FileName(host string) string {
	if host == "ca" {
		return "ca_host"
	}
	return strings.NewReplacer(":", "_", "*", "_wildcard").Replace(host)
}

// commonName truncates host to the 64 characters that RFC 5280 allows in a common name. Clients
// verify only the subject alternative names, which are complete.
func commonName(host string) string { return host[:min(len(host), 64)] }

// IssuedNames returns the names of the certificate for host in dir, if there is one, without the
// implicit LocalNames. It returns an error if Issue would overwrite any other file.
func IssuedNames(dir, host string) ([]string, error) {
	base := filepath.Join(dir, FileName(host))
	if !exists(base+".crt") && !exists(base+".key") {
		return nil, nil
	}
	var cert *x509.Certificate
	blocks, err := readPEM("cert", base+".crt")
	if err == nil {
		cert, err = x509.ParseCertificate(blocks[0].Bytes)
	}
	if err != nil || cert.IsCA || commonName(cert.Subject.CommonName) != commonName(host) {
		return nil, fmt.Errorf("%s.crt or .key exists, but is not a certificate for %s with its "+
			"key; move these files aside, or put another name of the machine first", base, host)
	}
	return append([]string{host}, slices.DeleteFunc(namesOf(cert), func(name string) bool {
		return name == host || slices.Contains(LocalNames, name)
	})...), nil
}

// Issue creates a key and a certificate for a machine with the given host names and IP addresses,
// and for clients on that machine. It writes them to NAME.key and NAME.crt in dir, replacing any
// existing files, and returns NAME, which is derived from the first host.
func (a *Authority) Issue(dir string, hosts []string, valid time.Duration) (string, error) {
	if valid == MaxLifetime {
		valid -= backdate + time.Second // clients count from NotBefore, and include both ends
	}
	name := FileName(hosts[0])
	all := slices.Clone(hosts)
	for _, local := range LocalNames {
		if !slices.Contains(hosts, local) {
			all = append(all, local)
		}
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: commonName(hosts[0])},
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	for _, host := range all {
		addr, err := netip.ParseAddr(host)
		if err == nil {
			template.IPAddresses = append(template.IPAddresses, addr.AsSlice())
		}

		// An IPv6 address with a zone is listed in both forms. Go 1.27 verifies it as an address
		// without its zone, but clients that were built with an earlier Go verify it as a name.
		if err != nil || addr.Zone() != "" {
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
	} else if template.NotAfter.After(parent.NotAfter) {
		template.NotAfter = parent.NotAfter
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
