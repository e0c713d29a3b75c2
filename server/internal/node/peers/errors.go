package peers

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/wire"
)

// DescribeError returns a short explanation of a connection error, for logs and status output.
func DescribeError(err error) string {
	var closed websocket.CloseError
	var name *net.DNSError
	var other upgradeError
	var plain tls.RecordHeaderError
	var authority x509.UnknownAuthorityError
	switch {
	case errors.As(err, &other):
		return other.Error()
	case errors.Is(err, errWrongSecret):
		return errWrongSecret.Error()
	case errors.Is(err, hmacauth.ErrRevoked):
		return hmacauth.ErrRevoked.Error()
	case errors.Is(err, ErrPingTimeout):
		return ErrPingTimeout.Error()
	case errors.As(err, &closed) && closed.Reason != "":
		return "it refuses this server: " + closed.Reason
	case hints.Refused(err):
		return errcode.PeerRefused
	case errors.As(err, &plain), errors.Is(err, http.ErrSchemeMismatch):
		return "it does not use TLS, and this server does"
	case errors.As(err, &authority):
		return "its certificate was not signed by an authority in --tls-ca"
	case tlsconfig.Explain(err) != nil:
		return tlsconfig.Explain(err).Error()
	case tlsconfig.Alert(err) != "":
		return "it does not accept the certificate of this server (" + tlsconfig.Alert(err) +
			"): check its dates, and --tls-ca there"
	case isClosed(err):
		return errcode.PeerClosed
	case hints.NoRoute(err):
		return "there is no route to it"
	case errors.As(err, &name) && !name.IsTimeout:
		return "the name " + strconv.Quote(name.Name) + " cannot be resolved"
	case hints.TimedOut(err):
		return "no answer within " + dialTimeout.String()
	}
	return err.Error()
}

// isClosed reports whether the peer has closed or reset the connection, also within a frame.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || hints.Reset(err)
}

// upgradeError describes a peer's HTTP response that rejected the websocket upgrade.
type upgradeError string

func (a upgradeError) Error() string { return "it answers: " + string(a) }

// maxErrorBody is how many bytes of an error response handshakeError reads.
const maxErrorBody = 4 << 10

// handshakeError converts the HTTP response to a failed websocket upgrade into an error.
func handshakeError(resp *http.Response) error {
	if resp.StatusCode == http.StatusUnauthorized && hmacauth.ChallengeIn(resp.Header) != "" {
		return errWrongSecret
	}
	var b wire.ErrorBody
	// on error, report only the status
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorBody))
	switch {
	case json.Unmarshal(text, &b) == nil && b.Error != "":
		return upgradeError(b.Error)
	// net/http's reply to plain HTTP on a TLS port
	case bytes.Contains(text, []byte("HTTPS server")):
		return upgradeError("it uses TLS, and this server does not")
	}
	return upgradeError(resp.Status + ", so it may not be a Raftarium server")
}
