package pageserver

// This file decides what a client may see. Every account on a machine can connect to a loopback
// port, so anything that can quote the user's source code or variables needs the server's token.

import (
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// subprotocol is the websocket subprotocol of /v1/lab. A browser cannot set the Authorization
// header of a websocket, so the page offers its token as a second subprotocol.
const subprotocol = "raftarium-lab"

// hiddenError replaces the status of a failed build or trial run for a page without the token.
const hiddenError = "The program could not be tested. The terminal shows the error."

// hasToken reports whether a request has the access token of the URL printed at startup.
func (s *Server) hasToken(r *http.Request) bool {
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok {
		_, token, _ = strings.Cut(r.Header.Get("Sec-WebSocket-Protocol"), ",")
	}
	return subtle.ConstantTimeCompare([]byte(strings.TrimSpace(token)), []byte(s.token)) == 1
}

// isLocal reports whether a request may receive source code and variables. The listener, the client
// and the Host header must be loopback addresses, and the request must not name a proxy. The Origin
// header must be that of the lab's own page; browsers send it with every POST and websocket.
func (s *Server) isLocal(r *http.Request) bool {
	return s.guard.Loopback() && authz.Local(r) && s.guard.Own(r)
}

// withoutEffects returns a copy of a verdict without the effects of its lines and without its
// example, which quote the program's variables. The verdict may be nil.
func withoutEffects(original *verdict.Verdict) *verdict.Verdict {
	if original == nil {
		return nil
	}
	v := *original
	v.Story, v.Example = slices.Clone(v.Story), nil
	for i := range v.Story {
		lines := slices.Clone(v.Story[i].Lines)
		for k := range lines {
			lines[k].Effect = ""
		}
		v.Story[i].Lines = lines
	}
	return &v
}

// withoutOutput returns a copy of a verdict without the program's prints and stack traces. Debug
// output has variables, and the stack traces of Python and Node.js quote source lines. The verdict
// may be nil.
func withoutOutput(original *verdict.Verdict) *verdict.Verdict {
	if original == nil {
		return nil
	}
	v := *original
	v.Prints, v.Detail = nil, ""
	return &v
}

func isPrint(ev trace.Event) bool { return ev.Body.Kind() == trace.KindPrinted }
