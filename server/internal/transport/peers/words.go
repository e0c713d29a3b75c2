package peers

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/wire"
)

// inWords says in a few words why there is no connection to a server.
func inWords(err error) string {
	var closed websocket.CloseError
	var name *net.DNSError
	var timeout net.Error
	var other refusedDial
	var plain tls.RecordHeaderError
	var authority x509.UnknownAuthorityError
	switch {
	case errors.As(err, &other):
		return other.Error()
	case errors.Is(err, errSecret):
		return errSecret.Error()
	case errors.Is(err, errProof):
		return errProof.Error()
	case errors.Is(err, ErrSilent):
		return ErrSilent.Error()
	case errors.As(err, &closed) && closed.Reason != "":
		return "it refuses this server: " + closed.Reason
	case hints.Refused(err):
		return "connection refused: no server listens there"
	case errors.As(err, &plain), errors.Is(err, http.ErrSchemeMismatch):
		return "it does not use TLS, and this server does"
	case errors.As(err, &authority):
		return "its certificate was not signed by an authority in --tls-ca"
	case tlsconfig.Explain(err) != nil:
		return tlsconfig.Explain(err).Error()
	case tlsconfig.Alert(err) != "":
		return "it does not accept the certificate of this server (" + tlsconfig.Alert(err) +
			"): check its dates, and --tls-ca there"
	case errors.Is(err, io.EOF), hints.Reset(err):
		return "the other end closed the connection"
	case hints.NoRoute(err):
		return "there is no route to it"
	case errors.As(err, &name) && !name.IsTimeout:
		return "the name " + strconv.Quote(name.Name) + " cannot be resolved"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded),
		errors.As(err, &timeout) && timeout.Timeout():
		return "no answer within " + dialTime.String()
	}
	return err.Error()
}

// refusedDial is the error of a peer that answers a dial with something else than a websocket.
type refusedDial string

func (a refusedDial) Error() string { return "it answers: " + string(a) }

// mostRefusal bounds what is read of such an answer, in bytes.
const mostRefusal = 4 << 10

// refusal returns the error that is in such an answer.
func refusal(resp *http.Response) error {
	if resp.StatusCode == http.StatusUnauthorized {
		if hmacauth.Offered(resp.Header) == "" {
			return errProof
		}
		return errSecret
	}
	var b wire.ErrorBody
	text, _ := io.ReadAll(io.LimitReader(resp.Body, mostRefusal)) // without it the status is told
	switch {
	case json.Unmarshal(text, &b) == nil && b.Error != "":
		return refusedDial(b.Error)
	case bytes.Contains(text, []byte("HTTPS server")): // so net/http answers on such a port
		return refusedDial("it uses TLS, and this server does not")
	}
	return refusedDial(resp.Status + ", so it may not be a Raftarium server")
}
