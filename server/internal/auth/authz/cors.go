package authz

import (
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// These are the CORS methods and headers that cross-origin scripts may use, in addition to those
// that the Fetch standard always allows.
var (
	corsMethods = strings.Join([]string{http.MethodGet, http.MethodHead, http.MethodPost,
		http.MethodPut, http.MethodPatch, http.MethodDelete}, ", ")
	corsRequestHeaders = strings.Join([]string{"Authorization", "Content-Type", wire.HeaderSession,
		wire.HeaderSeq, wire.HeaderSince, wire.HeaderCluster}, ", ")
	corsResponseHeaders = strings.Join([]string{wire.HeaderIndex, wire.HeaderTerm, wire.HeaderPos,
		wire.HeaderCluster, respond.HeaderTTL, "Retry-After"}, ", ")
)

// handleCORS adds CORS headers to the response if the request comes from an allowed origin. It
// responds to preflight requests itself, and reports whether it did so.
func (g *Guard) handleCORS(w http.ResponseWriter, r *http.Request) bool {
	if len(g.Origins) == 0 {
		return false
	}
	h, origin := w.Header(), r.Header.Values("Origin")
	h.Add("Vary", "Origin")
	if len(origin) != 1 || !g.originListed(origin[0]) {
		return false
	}
	h.Set("Access-Control-Allow-Origin", origin[0])
	h.Set("Access-Control-Expose-Headers", corsResponseHeaders)
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	h.Set("Access-Control-Allow-Methods", corsMethods)
	h.Set("Access-Control-Allow-Headers", corsRequestHeaders)
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
	return true
}

// writeRejection writes the response to a rejected request. A browser that asks for HTML gets the
// message as plain text, and all other clients get the API's JSON error.
func writeRejection(w http.ResponseWriter, r *http.Request, p *respond.Problem) {
	types := strings.Split(r.Header.Get("Accept"), ",")
	if !slices.Contains(types, "text/html") {
		respond.WriteProblem(w, p)
		return
	}
	respond.SetContentType(w, "text/plain; charset=utf-8")
	w.WriteHeader(p.Status)
	// an error means that the client has disconnected
	_, _ = io.WriteString(w, "Raftarium: "+p.Text+".\n")
}
