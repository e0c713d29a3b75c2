package authz

import (
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// What scripts of other origins may send and read, beside what every page may (Fetch standard,
// CORS protocol).
var (
	sharedMethods = strings.Join([]string{http.MethodGet, http.MethodHead, http.MethodPost,
		http.MethodPut, http.MethodPatch, http.MethodDelete}, ", ")
	sharedRequest = strings.Join([]string{"Authorization", "Content-Type", wire.HeaderSession,
		wire.HeaderSeq, wire.HeaderSince, wire.HeaderCluster}, ", ")
	sharedAnswer = strings.Join([]string{wire.HeaderIndex, wire.HeaderTerm, wire.HeaderPos,
		wire.HeaderCluster, "Retry-After"}, ", ")
)

// share lets the scripts of an allowed page read the answer. It reports whether it has answered
// itself: a browser asks first whether it may send what is no plain request (a preflight).
func (g *Guard) share(w http.ResponseWriter, r *http.Request) bool {
	if len(g.Origins) == 0 {
		return false
	}
	h, origin := w.Header(), r.Header.Values("Origin")
	h.Add("Vary", "Origin")
	if len(origin) != 1 || !g.invited(origin[0]) {
		return false
	}
	h.Set("Access-Control-Allow-Origin", origin[0])
	h.Set("Access-Control-Expose-Headers", sharedAnswer)
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	h.Set("Access-Control-Allow-Methods", sharedMethods)
	h.Set("Access-Control-Allow-Headers", sharedRequest)
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
	return true
}

// refuse answers what does not come in: a person who has typed the address into a browser with the
// sentence alone, everybody else as the API does.
func refuse(w http.ResponseWriter, r *http.Request, p *respond.Problem) {
	types := strings.Split(r.Header.Get("Accept"), ",")
	if !slices.Contains(types, "text/html") {
		respond.WriteProblem(w, p)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(p.Status)
	_, _ = io.WriteString(w, "Raftarium: "+p.Text+".\n") // nobody is told if they have gone
}
