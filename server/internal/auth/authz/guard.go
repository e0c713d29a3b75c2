// Package authz authorizes HTTP requests and the viewers of event streams, for all programs.
//
// Keys, values and control go only to a holder of a credential. The one exception is a program on
// loopback that was given no credential, which serves the users of its machine. RightsOf implements
// this rule.
//
// Guard.Wrap checks the Host and Origin headers of every request, which protects against cross-site
// requests and DNS rebinding. Each route is then wrapped in Guard.Client, Guard.Admin or
// Guard.Member, or in Stream if it serves an event stream.
package authz

import (
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// Guard authorizes HTTP and websocket requests. Its fields must not change after first use.
//
// A malicious web page can make a browser on this machine or network send requests to the server.
// The Guard blocks these requests using headers that the browser sets:
//
//   - A cross-origin request is rejected unless its Origin header is listed in Origins. A browser
//     omits Origin only for a simple GET or HEAD, which Client recognizes by other headers.
//   - With DNS rebinding, a page makes its own host name resolve to this server, so the request
//     appears to be same-origin. A host name in the Host header is therefore rejected unless it is
//     the server's own or is listed in Hosts.
//   - An IP address in Host is allowed, because DNS rebinding needs a name. If Origin has the same
//     address and port, then the page was loaded from this server. Clients need a token in any
//     case, unless the Host header names a loopback address.
//   - A request without a Host header is allowed, because browsers always send one.
type Guard struct {
	// Bind is the host:port on which the server listens. If it is a loopback address and the server
	// has no token, local clients need no credential.
	Bind string
	// TokenOptional lets local clients omit the token although the server has one. It has no effect
	// unless Bind is a loopback address.
	TokenOptional bool
	// Keys accepts the keys that are derived from the token; see OwnerKey and ViewerKey.
	Keys bool
	// Hosts lists additional allowed host names, in the syntax of HostNames.
	Hosts []string
	// Origins lists the other web origins that may send requests and read the responses, in the
	// syntax of PageOrigins.
	Origins []string
	// Token authorizes clients and administrators. Secret also authorizes cluster members. An empty
	// value authorizes nothing.
	Token, Secret string
	// Credentials replace Token and Secret with values that can be rotated, and add a read-only
	// token. A Server sets them.
	Credentials *credential.Set
	// Mutual requires members to present a TLS certificate in addition to the secret.
	Mutual bool
	// Verified is true if the TLS listener verifies client certificates with its own callback,
	// which also accepts certificates whose only key usage is serverAuth. If ClientAuth is true,
	// the Guard allows such a certificate only in requests from cluster members.
	Verified, ClientAuth bool
	// MaxBody is the maximum size of a request body, in bytes. If it is 0, the limit is
	// machine.MaxValue, or 4 MiB for batches and for requests from members, which may be forwarded
	// batches.
	MaxBody int64
	// Public reports whether a GET or HEAD request is for a public resource, such as a static file
	// of the web UI, that any origin may load. This is needed behind a proxy that rewrites the Host
	// header, where the UI's own requests appear to be cross-origin. If Public is nil, nothing is
	// public.
	Public func(*http.Request) bool

	checker hmacauth.Checker
}

// Wrap returns a handler that rejects requests with a disallowed Host or Origin or an invalid HMAC
// signature, and limits the size of request bodies. /healthz and /readyz are exempt from the Host
// and Origin checks, because probes use arbitrary host names and the responses contain no secrets.
func (g *Guard) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p := g.checkHostAndOrigin(r); p != nil && !isHealthProbe(r) {
			// If an outdated DNS record led the client here, it must resolve the name again.
			w.Header().Set("Connection", "close")
			writeRejection(w, r, p)
			return
		}
		if g.handleCORS(w, r) {
			return
		}

		if hmacauth.UsesScheme(r) && len(g.secrets()) > 0 {
			r = g.authenticate(w, r)
			if r == nil {
				return
			}
			defer g.track(r)()
		}
		if g.ClientAuth && !allowsClientAuth(r) && !g.fromMember(r) {
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
				Text: "this server needs a client certificate that allows clientAuth"})
			return
		}

		if r.Body != nil {
			r.Body = http.MaxBytesReader(w, r.Body, g.maxBody(r))
		}
		next.ServeHTTP(w, r)
	})
}

// batchPath matches the routes that take a batch. The entry of 'raftarium run' sees them with the
// prefix of their group.
var batchPath = regexp.MustCompile(`^/v1/(groups/[^/]+/)?(kv|ledger/batch)$`)

// maxBody returns the size limit for the body of r, in bytes.
func (g *Guard) maxBody(r *http.Request) int64 {
	switch {
	case g.MaxBody != 0:
		return g.MaxBody
	case batchPath.MatchString(r.URL.Path), g.fromMember(r):
		return 2 * machine.MaxBatchBytes // allow for the overhead of JSON encoding
	}
	return machine.MaxValue
}

// AllowsHostAndOrigin reports whether r passes g's Host and Origin checks. Unlike Wrap, it
// makes no exception for health probes.
func AllowsHostAndOrigin(g *Guard, r *http.Request) bool { return g.checkHostAndOrigin(r) == nil }

// checkHostAndOrigin returns an error response if r's Host or Origin is not allowed, or else nil.
func (g *Guard) checkHostAndOrigin(r *http.Request) *respond.Problem {
	if !g.hostAllowed(r.Host) {
		return &respond.Problem{Status: http.StatusForbidden, Code: errcode.HostNotAllowed,
			Text: "the host " + respond.Quote(r.Host) + " is not allowed here" +
				flagHint("--allow-host", r.Host, HostNames)}
	}
	for _, origin := range r.Header.Values("Origin") {
		if !g.originAllowed(origin, r.Host) && !g.public(r) {
			return &respond.Problem{Status: http.StatusForbidden, Text: "pages of " +
				respond.Quote(origin) + " are not allowed here" + flagHint("--allow-origin", origin,
				PageOrigins)}
		}
	}
	return nil
}

// flagHint returns advice on which flag would allow a rejected host or origin, or "" if none would.
func flagHint(flag, refused string, parse func([]string) ([]string, error)) string {
	all, err := parse([]string{refused})
	switch {
	case err != nil || len(all) != 1:
		return ""
	case isAddress(all[0]):
		return ": it stands for all addresses of a machine; use one of them, such as 127.0.0.1"
	}
	return "; to allow it, start the server with " + flag + " " + respond.Truncate(all[0])
}

func (g *Guard) public(r *http.Request) bool { return IsRead(r) && g.Public != nil && g.Public(r) }

func isHealthProbe(r *http.Request) bool {
	return IsRead(r) && (r.URL.Path == "/healthz" || r.URL.Path == "/readyz")
}

// Client wraps a handler for client requests. It requires LocalRights, or ReadRights for a read.
// Links, frames and other requests from pages of disallowed origins are rejected.
func (g *Guard) Client(next http.Handler) http.Handler {
	next = g.checkInitiator(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rights := RightsOf(g, r, "")
		isAllowedRead := rights == ReadRights && allowedReadOnly(r)
		if rights < LocalRights && !isAllowedRead {
			g.refuse(w, rights)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Admin wraps a handler so that it requires the full token or the cluster secret.
func (g *Guard) Admin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if rights := RightsOf(g, r, ""); rights != FullRights {
			g.refuse(w, rights)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// refuse writes the response to a client whose rights do not suffice for its request.
func (g *Guard) refuse(w http.ResponseWriter, rights Rights) {
	if rights == ReadRights {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden, Text: "this " +
			"token is read-only; writes, backups and administration need the full token"})
		return
	}

	w.Header().Set("WWW-Authenticate", `Bearer realm="raftarium"`)
	text := "missing or wrong token; send it as 'Authorization: Bearer TOKEN'"
	if !g.hasToken() {
		text = "this request needs a token, and this server has none: start it with --token-file"
	} else if len(g.tokens()) == 0 {
		text += "; this server has only a read-only token, so for writes start it with --token-file"
	}
	respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized, Text: text})
}

// Member wraps a handler so that it requires the cluster secret.
func (g *Guard) Member(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.fromMember(r) {
			w.Header().Set("WWW-Authenticate", `Bearer realm="raftarium members"`)
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized,
				Text: "missing or wrong secret; only members of the cluster may send this request"})
			return
		}
		if g.Mutual && !g.hasVerifiedCert(r) {
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
				Text: "members of this cluster need a certificate: start them with --tls-cert, " +
					"--tls-key and --tls-ca"})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Loopback reports whether the server listens only on a loopback address.
func (g *Guard) Loopback() bool { return address.Loopback(g.Bind) }

// Own reports whether r is a same-origin request, sent by a page that this server served.
func (g *Guard) Own(r *http.Request) bool {
	origin := r.Header.Values("Origin")
	return len(origin) == 1 && sameOrigin(origin[0], r.Host) && g.hostAllowed(r.Host)
}

func (g *Guard) hostAllowed(host string) bool {
	name := address.Host(host)
	if a, err := netip.ParseAddr(name); err == nil {
		return !a.Unmap().IsUnspecified()
	}
	if host == "" || name == "localhost" {
		return true
	}

	isBindHost := name != "" && name == address.Host(g.Bind)
	return isBindHost || listed(g.Hosts, name, HostNames)
}

func (g *Guard) originAllowed(origin, host string) bool {
	return sameOrigin(origin, host) || g.originListed(origin)
}

// originListed reports whether origin is in g.Origins.
func (g *Guard) originListed(origin string) bool {
	return listed(g.Origins, strings.ToLower(origin), PageOrigins)
}

// listed reports whether value is in a user-supplied list. The list is usually normalized at
// startup, so an exact match is tried before parsing each element.
func listed(list []string, value string, parse func([]string) ([]string, error)) bool {
	if slices.Contains(list, value) {
		return true
	}
	return slices.ContainsFunc(list, func(item string) bool {
		all, err := parse([]string{item})
		return err == nil && slices.Contains(all, value)
	})
}

// sameOrigin reports whether an Origin header matches a Host header. It ignores default ports,
// which some proxies add to Host.
func sameOrigin(origin, host string) bool {
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}

	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	if !isHTTP || u.Host == "" || u.User != nil || u.Path != "" {
		return false
	}
	return strings.EqualFold(trimDefaultPort(u.Scheme, u.Host), trimDefaultPort(u.Scheme, host))
}

// IsRead reports whether r is a GET or HEAD request.
func IsRead(r *http.Request) bool {
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}
