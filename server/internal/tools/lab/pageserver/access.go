package pageserver

// This file maps a client's rights, which package authz decides, to what the lab shows to it.

import (
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// detail is how much an admitted client may see. Each level includes those before it.
type detail uint8

const (
	// verdictOnly is for a local client without the token: verdicts, messages and Raft state. Every
	// account on a machine can connect to a loopback port.
	verdictOnly detail = iota
	// withOutput is for a client with the token. It adds prints, stack traces and build errors.
	withOutput
	// withSource adds source code and variables. It also requires that the lab listens on loopback,
	// and that the request comes directly from the lab's own page on this machine.
	withSource
)

// detailFor returns what a client may see if it is admitted. The token is as in authz.RightsOf.
func (s *Server) detailFor(r *http.Request, token string) detail {
	switch {
	case authz.RightsOf(s.guard, r, token) != authz.FullRights:
		return verdictOnly
	case s.guard.Loopback() && authz.Local(r) && s.guard.Own(r):
		return withSource
	}
	return withOutput
}

// subprotocol is the websocket subprotocol of /v1/lab. A browser cannot set the Authorization
// header of a websocket, so the page offers its token as a second subprotocol.
const subprotocol = "raftarium-lab"

// offeredToken returns the token that a client of /v1/lab has offered as a subprotocol, or "".
func offeredToken(r *http.Request) string {
	_, token, _ := strings.Cut(r.Header.Get("Sec-WebSocket-Protocol"), ",")
	return strings.TrimSpace(token)
}
