package supervisor

import (
	"context"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// readyTimeout limits how long the supervisor waits for a node's response to GET /readyz.
const readyTimeout = time.Second

// health handles GET /healthz. It responds with 200 if at least one node is running and not paused.
func (f *front) health(w http.ResponseWriter, _ *http.Request) {
	if id, _ := f.super.entry(); id == 0 {
		writeNoNodeUp(w)
		return
	}
	respond.WriteJSON(w, http.StatusOK, map[string]bool{"ok": true})
}

// ready handles GET /readyz by forwarding it to the node that currently receives client requests.
func (f *front) ready(w http.ResponseWriter, r *http.Request) {
	if id, _ := f.super.entry(); id == 0 {
		writeNoNodeUp(w)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
	defer cancel()
	f.pass(w, r.WithContext(ctx))
}

func writeNoNodeUp(w http.ResponseWriter) {
	respond.WriteProblem(w, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Text: "no node of the cluster is up"})
}
