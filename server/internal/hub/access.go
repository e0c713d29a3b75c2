package hub

// This file decides which viewers may watch, and which may send commands.

import (
	"cmp"
	"context"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// reauthorizeInterval is how often the token of a connected viewer is checked again.
const reauthorizeInterval = 100 * time.Millisecond

// access returns the object that decides what a visitor may do.
func (h *Hub) access(v Visitor) authz.Viewer {
	return authz.NewViewer(h.cfg.Guard, v.Request, v.Token)
}

// endWhenRevoked ends the stream when the viewer is no longer authorized, and returns then or when
// ctx is done. The server closes connections with a revoked Authorization header itself, but it
// does not see a token that was sent in a Hello frame.
func (v *viewer) endWhenRevoked(ctx context.Context) {
	ticker := time.NewTicker(reauthorizeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		if err := v.hub.access(v.visitor).Admit(); err != nil {
			v.end(err.Error())
			return
		}
	}
}

// commandRefusal returns why a viewer may not send commands, or "" if it may. Config.May cannot
// grant more than the viewer's credential allows.
func (h *Hub) commandRefusal(v Visitor) string {
	access := h.access(v)
	if err := access.Admit(); err != nil {
		return err.Error()
	}
	if h.cfg.May == nil {
		return "this viewer may only watch"
	}
	return cmp.Or(h.cfg.May(v), access.ReadOnlyReason())
}
