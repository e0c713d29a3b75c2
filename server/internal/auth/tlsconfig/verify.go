package tlsconfig

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// checkDates returns an error if a certificate has expired or is not valid yet. The error message
// starts with subject.
func checkDates(subject string, c *x509.Certificate) error {
	switch now := time.Now(); {
	case now.After(c.NotAfter):
		return fmt.Errorf("%s expired on %s; renew it", subject, formatTime(c.NotAfter))
	case now.Before(c.NotBefore):
		return fmt.Errorf("%s is not yet valid: it starts on %s; check the clock", subject,
			formatTime(c.NotBefore))
	}
	return nil
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

// checkName returns an error if a certificate is not valid for a host name or IP address.
func checkName(subject string, c *x509.Certificate, host string) error {
	if c.VerifyHostname(host) == nil {
		return nil
	}
	names := namesOf(c)
	if len(names) == 0 {
		return fmt.Errorf("%s has no names (subjectAltName), and a common name does not count; "+
			"issue one for %s", subject, host)
	}
	return fmt.Errorf("%s is for %v, and not for %s", subject, names, host)
}

func namesOf(c *x509.Certificate) []string {
	names := slices.Clone(c.DNSNames)
	for _, a := range c.IPAddresses {
		names = append(names, a.String())
	}
	return names
}

// verifyChain verifies certs[0] for any of the given key usages. The remaining certificates are
// intermediates.
func verifyChain(certs []*x509.Certificate, roots *x509.CertPool,
	uses ...x509.ExtKeyUsage) ([][]*x509.Certificate, error) {
	intermediates := x509.NewCertPool()
	for _, c := range certs[1:] {
		intermediates.AddCert(c)
	}
	return certs[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates,
		KeyUsages: uses})
}

// verifyOwn returns an error if clients that trust roots would reject this server's certificate.
// Otherwise it returns the earliest expiry of the CA certificates in the chain.
func verifyOwn(pair *tls.Certificate, roots *x509.CertPool) (expiry time.Time, err error) {
	certs := []*x509.Certificate{pair.Leaf}
	for _, der := range pair.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			certs = append(certs, c)
		}
	}

	chains, err := verifyChain(certs, roots, x509.ExtKeyUsageServerAuth)
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.IncompatibleUsage:
		return expiry, errors.New("it does not allow serverAuth, so clients would refuse it")
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return expiry, Explain(err)
	case err != nil:
		return expiry, fmt.Errorf("no authority in --tls-ca has signed it: %w", err)
	}

	for _, chain := range chains { // one valid chain is enough, so the longest-lived one counts
		if len(chain) == 1 {
			continue // the certificate is itself a trusted root
		}
		first := slices.MinFunc(chain[1:], func(a, b *x509.Certificate) int {
			return a.NotAfter.Compare(b.NotAfter)
		})
		if first.NotAfter.After(expiry) {
			expiry = first.NotAfter
		}
	}
	return expiry, nil
}

// verifyClient returns a tls.Config.VerifyConnection callback that verifies client certificates.
// Unlike crypto/tls, it also accepts certificates whose only key usage is serverAuth. Members dial
// each other with their server certificates, and public CAs issue those without clientAuth. Package
// authz accepts such a certificate only together with the cluster secret.
func verifyClient(roots *x509.CertPool) func(tls.ConnectionState) error {
	return func(state tls.ConnectionState) error {
		if len(state.PeerCertificates) == 0 {
			return nil // tls.Config.ClientAuth decides whether a certificate is required
		}
		_, err := verifyChain(state.PeerCertificates, roots, x509.ExtKeyUsageClientAuth,
			x509.ExtKeyUsageServerAuth)
		return err
	}
}

// Explain returns a more readable error if a server's certificate was rejected because of its
// validity period or its names. It returns nil for all other errors.
func Explain(err error) error {
	var invalid x509.CertificateInvalidError
	var name x509.HostnameError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired && invalid.Cert != nil:
		subject := "its certificate"
		if invalid.Cert.IsCA {
			subject = fmt.Sprintf("the certificate of its authority %q",
				invalid.Cert.Subject.CommonName)
		}
		if why := checkDates(subject, invalid.Cert); why != nil {
			return why
		}
		return invalid // the certificate has become valid since the handshake
	case errors.As(err, &name) && name.Certificate != nil:
		return checkName("its certificate", name.Certificate, name.Host)
	}
	return nil
}

// Alert returns the text of a TLS alert that the other end sent, or "" for any other error.
// crypto/tls uses tls.AlertError only for QUIC.
func Alert(err error) string {
	var remote *net.OpError
	for errors.As(err, &remote) {
		if remote.Op == "remote error" {
			return strings.TrimPrefix(remote.Err.Error(), "tls: ")
		}
		err = remote.Err
	}
	return ""
}
