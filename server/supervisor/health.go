package supervisor

import (
	"context"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// readyLimit is how long a node may take to say whether it can serve clients.
const readyLimit = time.Second

// health answers GET /healthz: 200 while a node is up.
func (f *front) health(w http.ResponseWriter, _ *http.Request) {
	if id, _ := f.super.entry(); id == 0 {
		noNode(w)
		return
	}
	respond.WriteJSON(w, http.StatusOK, map[string]bool{"ok": true})
}

// ready answers GET /readyz with what the node says to which clients are passed on.
func (f *front) ready(w http.ResponseWriter, r *http.Request) {
	if id, _ := f.super.entry(); id == 0 {
		noNode(w)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), readyLimit)
	defer cancel()
	f.pass(w, r.WithContext(ctx))
}

func noNode(w http.ResponseWriter) {
	respond.WriteProblem(w, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Text: "no node of the cluster is up"})
}
