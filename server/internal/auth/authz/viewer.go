package authz

// A viewer of an event stream sends its credential after the websocket has opened, so a wrapper
// around the handler cannot authorize it. Instead, the wrapper attaches the guard to the request,
// and the handler asks the guard when the first frame has arrived.

import (
	"context"
	"errors"
	"net/http"

	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

// streamRule is what a request's context holds under streamRuleKey.
type streamRule struct {
	guard     *Guard
	ownerOnly bool // only viewers that pass MayControl may watch
}

type streamRuleKey struct{}

// Stream wraps a handler so that g authorizes the viewers of any event stream that it serves.
func Stream(g *Guard, next http.Handler) http.Handler {
	return streamRule{guard: g}.attach(next)
}

// OwnerStream is like Stream, but admits only viewers that pass MayControl.
func OwnerStream(g *Guard, next http.Handler) http.Handler {
	return streamRule{guard: g, ownerOnly: true}.attach(next)
}

func (s streamRule) attach(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), streamRuleKey{}, s)))
	})
}

// Viewer is a client of an event stream. Its methods consult the current credentials, so their
// results change when a token is revoked.
type Viewer struct {
	rule    streamRule
	request *http.Request
	token   string
}

// NewViewer returns the viewer that has sent r, with token in its first frame. If g is nil, the
// guard that Stream has attached to r applies. If there is none either, only local viewers are
// admitted.
func NewViewer(g *Guard, r *http.Request, token string) Viewer {
	rule, _ := r.Context().Value(streamRuleKey{}).(streamRule)
	if g != nil {
		rule.guard = g
	}
	return Viewer{rule: rule, request: r, token: token}
}

// errUnguarded is the reason for refusing a viewer of a stream that has no guard.
var errUnguarded = errors.New("this event stream serves only its own machine; to serve others, " +
	"its program must use hub.Mount, or set hub.Config.Guard")

// guard returns the viewer's guard, or else that of a program on loopback without credentials.
func (v Viewer) guard() *Guard {
	if v.rule.guard == nil {
		return &Guard{Bind: "localhost"}
	}
	return v.rule.guard
}

// Admit returns nil if the viewer may watch, and otherwise the reason to send to it.
func (v Viewer) Admit() error {
	g := v.guard()
	admitted := RightsOf(g, v.request, v.token) >= ReadRights
	if v.rule.ownerOnly {
		admitted = v.MayControl()
	}

	switch {
	case v.rule.guard == nil && (!admitted || !AllowsHostAndOrigin(g, v.request)):
		return errUnguarded
	case admitted:
		return nil
	case v.token != "" || bearer(v.request) != "":
		return errors.New(denial.BadToken)
	case g.Keys:
		return errors.New(denial.NoKey)
	}
	return errors.New(denial.NoToken)
}

// MayControl reports whether the viewer may act on the cluster; see the function MayControl.
func (v Viewer) MayControl() bool { return MayControl(v.guard(), v.request, v.token) }

// ReadOnlyReason returns the reason to send to a viewer whose credential has only ReadRights, and
// "" for any other viewer.
func (v Viewer) ReadOnlyReason() string {
	switch g := v.guard(); {
	case RightsOf(g, v.request, v.token) != ReadRights:
		return ""
	case g.isKey(v.token, viewerRole):
		return "this link is only for watching; to act, open the first URL that Raftarium " +
			"printed when it was started"
	}
	return "this token is read-only, so you can only watch"
}
