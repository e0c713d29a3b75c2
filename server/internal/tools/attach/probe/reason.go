package probe

import (
	"crypto/x509"
	"errors"
	"io"
	"net"

	"github.com/raftarium/raftarium/internal/system/hints"
)

// Reason returns a short user-facing phrase for why a request to a server failed.
func Reason(err error) string {
	var (
		unexpected *ResponseError
		dns        *net.DNSError
		op         *net.OpError
	)
	switch {
	case hints.Refused(err):
		return "nothing is listening at its address"
	case errors.As(err, &dns):
		return "its host name cannot be resolved"
	case hints.TimedOut(err):
		return "it takes too long"
	case Unauthorized(err):
		return "the login may not read its status"
	case errors.As(err, new(x509.HostnameError)):
		return "its certificate is for other names (see --tls-server-name)"
	case TLSProblem(err) != "", errors.As(err, &unexpected) && unexpected.WantsTLS():
		return "the encrypted connection (TLS) fails"
	case errors.As(err, &op), errors.Is(err, io.EOF):
		return "the connection fails"
	}
	return "what answers there is not this server"
}
