package authz

// This file decides what a client may do. Every route and stream of every program asks RightsOf.

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// Rights is a client's level of access. Each level includes those before it.
type Rights uint8

const (
	// NoRights allow only public resources, such as health checks and the web UI's files.
	NoRights Rights = iota
	// ReadRights allow reading and watching keys and values, the status and the metrics. The
	// read-only token and the viewer key have them.
	ReadRights
	// LocalRights also allow writes and backups. A local client has them without a credential, if
	// the program listens on loopback and requires no token.
	LocalRights
	// FullRights also allow administration. The token, the cluster secret and the owner key have
	// them.
	FullRights
)

// RightsOf returns the rights of the client that sent r. A browser cannot set the Authorization
// header of a websocket, so it sends its credential in the first frame. If the parameter token
// holds such a credential, it replaces the header.
func RightsOf(g *Guard, r *http.Request, token string) Rights {
	if g.checker.Accepted(r) {
		return FullRights
	}

	presented := cmp.Or(token, bearer(r))
	if rights := g.lookUp(presented); rights != NoRights {
		return rights
	}

	// A wrong token is refused even if no token is required. Otherwise a client with a revoked
	// token, or with that of another cluster, would not notice.
	hasToken := g.hasToken()
	isWrong := hasToken && presented != ""
	isRequired := hasToken && !g.TokenOptional
	if isWrong || isRequired || !g.Loopback() || !Local(r) {
		return NoRights
	}
	return LocalRights
}

// MayControl reports whether a client may act on a cluster from the web UI. Without a credential,
// that is allowed only from the page that the program itself has served.
func MayControl(g *Guard, r *http.Request, token string) bool {
	rights := RightsOf(g, r, token)
	return rights == FullRights || (rights == LocalRights && g.Own(r))
}

// Local reports whether a request appears to come from this machine. The client's address and the
// Host header must be loopback addresses or localhost, and there must be no proxy header. A proxy
// that rewrites Host and adds no such header cannot be told from a local client.
func Local(r *http.Request) bool {
	isSet := func(header string) bool { return r.Header.Get(header) != "" }
	return address.Loopback(r.RemoteAddr) && address.Loopback(r.Host) &&
		!slices.ContainsFunc(proxyHeaders, isSet)
}

// proxyHeaders are the headers in which reverse proxies report the original client.
var proxyHeaders = []string{"X-Forwarded-For", "X-Real-Ip", "Forwarded"}

// readOnlyPaths lists the first path segments under /v1/ that ReadRights may GET. It is an allow
// list, so a new route is denied by default. /v1/pipe is omitted because it also carries writes;
// clients then fall back to plain HTTP.
var readOnlyPaths = []string{"kv", "ledger", "watch", "status", "groups"}

// allowedReadOnly reports whether ReadRights permit r.
func allowedReadOnly(r *http.Request) bool {
	if !IsRead(r) {
		return false
	}
	path, versioned := strings.CutPrefix(r.URL.Path, "/v1/")
	if !versioned {
		return path == "/metrics"
	}
	if inGroup, ok := strings.CutPrefix(path, "groups/"); ok {
		_, path, _ = strings.Cut(inGroup, "/")
	}
	first, _, _ := strings.Cut(path, "/")
	return slices.Contains(readOnlyPaths, first)
}
