package remote

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// UsesTLS reports whether connections to the cluster are encrypted.
func (c *Cluster) UsesTLS() bool {
	p, err := c.Pool()
	return err == nil && p.Options().TLS != nil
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
	response, _ := errors.AsType[*endpoint.StatusError](err)
	switch alert := tlsconfig.Alert(err); {
	case response != nil && response.WantsTLS:
		return errEncrypted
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
