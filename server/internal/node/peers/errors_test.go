package peers

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"
)

func TestTLSErrorsAreDescribed(t *testing.T) {
	expired := x509.CertificateInvalidError{Reason: x509.Expired,
		Cert: &x509.Certificate{NotAfter: time.Date(2020, 1, 2, 0, 0, 0, 0, time.UTC)}}
	for want, err := range map[string]error{
		"its certificate expired on 2020-01-02": &tls.CertificateVerificationError{Err: expired},
		"its certificate has no names":          x509.HostnameError{Certificate: &x509.Certificate{}},
		"it does not accept the certificate of this server (bad certificate)": &net.OpError{
			Op: "remote error", Err: errors.New("tls: bad certificate")},
	} {
		if got := DescribeError(fmt.Errorf("dialling: %w", err)); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
