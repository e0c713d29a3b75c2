package remote

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// TokenError reports that a server requires a token or has rejected the given one.
type TokenError struct{ error }

// TokenRequired returns a TokenError that tells the user where to find the cluster's token. The
// text in what names the failed action.
func (c *Cluster) TokenRequired(what string) error {
	if c.TokenFile != "" {
		return TokenError{fmt.Errorf("%s: the token in %s is not that of the cluster; use a "+
			"copy of the file that the servers have as --token-file", what, c.TokenFile)}
	}
	return TokenError{fmt.Errorf("%s: this needs the token of the cluster: name its file with "+
		"--token-file; 'raftarium run' keeps it in DATA/token, as data/token; for a cluster "+
		"from 'raftarium init DIR', use --config DIR/client/raftarium.yaml", what)}
}

// Reason shortens a network or file error to its root cause, or to advice if it is a TLS failure.
func Reason(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("no answer in time")
	}
	if why := explainTLS(err); why != nil {
		return why
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// isTLSError reports whether a server was reached but the TLS settings of the two sides do not
// match.
func isTLSError(err error) bool {
	var alert *net.OpError
	return explainTLS(err) != nil ||
		errors.As(err, new(*tls.CertificateVerificationError)) ||
		(errors.As(err, &alert) && alert.Op == "remote error")
}

// endpointErrors collects one error for each endpoint that failed.
type endpointErrors struct {
	errs []error
	tls  bool // at least one server is running but failed the TLS handshake
}

func (e *endpointErrors) add(address string, err error) {
	var r *endpoint.StatusError
	switch {
	case isTLSError(err):
		err, e.tls = fmt.Errorf("connecting to %s: %w", address, Reason(err)), true
	case errors.As(err, &r):
		err = r
	default:
		err = fmt.Errorf("%s does not answer: %w", address, Reason(err))
	}
	e.errs = append(e.errs, err)
}

// err joins the collected errors. It suggests starting the cluster, unless a TLS error shows that a
// server is already running.
func (e *endpointErrors) err() error {
	if e.tls {
		return errors.Join(e.errs...)
	}
	return fmt.Errorf("%w; start the cluster, or name running servers with --endpoints",
		errors.Join(e.errs...))
}
