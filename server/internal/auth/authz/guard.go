// Package authz decides who may send which HTTP requests to a server.
package authz

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// Guard decides which HTTP requests and websockets come in at all, and which may do more than
// clients may. It is made once and not changed.
//
// It keeps out pages that a browser on this machine, or in this network, has loaded from elsewhere.
// Such a page can send requests to any address, but the browser tells where it is from:
//
//   - A page of another origin is named by the header Origin, and refused unless it is among
//     Origins. A request without that header is a plain GET, whose answer the page cannot read.
//   - A page can also have the name of its own host resolve to this server (DNS rebinding). Then
//     the browser takes the server for the page's own host, and Host has that name. So a name is
//     refused unless it is the server's own or among Hosts.
//   - An address is let in, as rebinding needs a name: where Host has an address and the origin is
//     the same, the page was loaded from that very address and port. For a loopback address that
//     is this machine. For another one, private ones too, it is whoever answers there, and that is
//     this server. Off loopback clients need the token in any case.
//   - A request without a Host is let in, as no browser sends one.
type Guard struct {
	// Bind is the host:port on which the server listens. On loopback, clients need no token.
	Bind string
	// Hosts are additional names under which the server can be reached, as HostNames reads them.
	Hosts []string
	// Origins are pages besides the server's own that may use it, as PageOrigins reads them. Their
	// scripts can read the answers.
	Origins []string
	// Token and Secret authorize administration and members. An empty one authorizes nothing.
	Token, Secret string
	// Credentials replace Token and Secret with values that can be rotated, and add a read-only
	// token. A Server sets them.
	Credentials *credential.Set
	// Mutual says that members must show a certificate besides the secret.
	Mutual bool
	// Verified states that the listener verifies the certificates of clients itself, and accepts
	// those for serverAuth too. Then ClientAuth restricts such certificates to members.
	Verified, ClientAuth bool
	// MaxBody limits the body of any request, in bytes. 0 means machine.MaxValue, and 4 MiB for
	// batches and for requests of members, which may pass on one.
	MaxBody int64
	// Public reports whether a GET or HEAD asks for something that is no secret, as the files of
	// the page: pages of all origins may load it. Behind a proxy that puts its own Host into
	// requests the page itself is of another origin. Nil means that nothing is public.
	Public func(*http.Request) bool

	proofs hmacauth.Checker
}

// Wrap returns a handler that refuses requests with a Host or Origin that is not allowed or with a
// wrong proof of the secret, and limits their bodies. /healthz and /readyz answer everybody,
// because health checks know no names and learn no secrets.
func (g *Guard) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p := g.refusal(r); p != nil && !asksForHealth(r) {
			refuse(w, r, p)
			return
		}
		if g.share(w, r) {
			return
		}
		if hmacauth.Tried(r) && len(g.secrets()) > 0 {
			if r = g.proven(w, r); r == nil {
				return
			}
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

// maxBody returns how long the body of a request may be, in bytes.
func (g *Guard) maxBody(r *http.Request) int64 {
	switch {
	case g.MaxBody != 0:
		return g.MaxBody
	case r.URL.Path == "/v1/kv", r.URL.Path == "/v1/ledger/batch", g.fromMember(r):
		return 2 * machine.MaxBatchBytes // JSON is longer than what it stands for
	}
	return machine.MaxValue
}

// Admits reports whether a guard lets a request in, which need not be one for the server's health.
func Admits(g *Guard, r *http.Request) bool { return g.refusal(r) == nil }

// refusal says why a request does not come in; nil if it does.
func (g *Guard) refusal(r *http.Request) *respond.Problem {
	if !g.hostAllowed(r.Host) {
		return &respond.Problem{Status: http.StatusForbidden, Text: "the host " +
			respond.Quote(r.Host) + " is not allowed here" + remedy("--allow-host", r.Host,
			HostNames)}
	}
	for _, origin := range r.Header.Values("Origin") {
		if !g.originAllowed(origin, r.Host) && !g.public(r) {
			return &respond.Problem{Status: http.StatusForbidden, Text: "pages of " +
				respond.Quote(origin) + " are not allowed here" + remedy("--allow-origin", origin,
				PageOrigins)}
		}
	}
	return nil
}

// remedy names the flag that lets in what was refused, if one can.
func remedy(flag, refused string, read func([]string) ([]string, error)) string {
	all, err := read([]string{refused})
	switch {
	case err != nil || len(all) != 1:
		return ""
	case isAddress(all[0]):
		return ": it stands for all addresses of a machine; use one of them, such as 127.0.0.1"
	}
	return "; to allow it, start the server with " + flag + " " + respond.Clip(all[0])
}

func (g *Guard) public(r *http.Request) bool { return Reads(r) && g.Public != nil && g.Public(r) }

// asksForHealth reports whether somebody asks how the server is.
func asksForHealth(r *http.Request) bool {
	return Reads(r) && (r.URL.Path == "/healthz" || r.URL.Path == "/readyz")
}

// Client returns a handler for requests of clients. They need the token unless they come from this
// machine and the server listens only on loopback. A request with the read-only token may only
// read, even from there.
func (g *Guard) Client(next http.Handler) http.Handler {
	withToken := g.Admin(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch readOnly := ReadOnly(g, r, ""); {
		case readOnly && !readableBy(r):
			refuseReadOnly(w)
		case readOnly || g.Near(r):
			next.ServeHTTP(w, r)
		default:
			withToken.ServeHTTP(w, r)
		}
	})
}

// Near reports whether a request came from this machine, as far as can be seen: the server listens
// only on loopback, and no proxy names another client. A proxy that names none may still pass on
// the address that was asked for.
func (g *Guard) Near(r *http.Request) bool {
	name := address.Host(r.Host)
	return g.Loopback() && !slices.ContainsFunc(proxied, func(header string) bool {
		return r.Header.Get(header) != ""
	}) && (address.Loopback(name) || !isAddress(name) && r.Host != "")
}

// proxied are the headers by which proxies name those for whom they ask.
var proxied = []string{"X-Forwarded-For", "X-Real-Ip", "Forwarded"}

// Admin returns a handler that needs the token or the secret.
func (g *Guard) Admin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.Trusted(r) {
			if ReadOnly(g, r, "") {
				refuseReadOnly(w)
				return
			}
			w.Header().Set("WWW-Authenticate", `Bearer realm="raftarium"`)
			text := "missing or wrong token; send it as 'Authorization: Bearer TOKEN'"
			if g.Token == "" {
				text = "this request needs a token, and this server has none: " +
					"start it with --token-file"
			}
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized, Text: text})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Member returns a handler that needs the secret that the members of a cluster share.
func (g *Guard) Member(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.fromMember(r) {
			w.Header().Set("WWW-Authenticate", `Bearer realm="raftarium members"`)
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized,
				Text: "missing or wrong secret; only members of the cluster may send this request"})
			return
		}
		if g.Mutual && !g.certified(r) {
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
				Text: "members of this cluster need a certificate: start them with --tls-cert, " +
					"--tls-key and --tls-ca"})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Loopback reports whether only this machine can reach the server.
func (g *Guard) Loopback() bool { return address.Loopback(g.Bind) }

// Trusted reports whether a request carries the token or the secret, or proves the secret.
func (g *Guard) Trusted(r *http.Request) bool {
	return g.proofs.Accepted(r) || g.Accepts(bearer(r))
}

// Accepts reports whether text is the token or the secret. The comparison takes the same time for
// all texts of the same length.
func (g *Guard) Accepts(text string) bool { return g.rightsOf(text) == allRights }

// Own reports whether a request was made by a page that this server itself served.
func (g *Guard) Own(r *http.Request) bool {
	origin := r.Header.Values("Origin")
	return len(origin) == 1 && sameOrigin(origin[0], r.Host) && g.hostAllowed(r.Host)
}

func (g *Guard) hostAllowed(host string) bool {
	name := address.Host(host)
	if a, err := netip.ParseAddr(name); err == nil {
		return !a.Unmap().IsUnspecified()
	}
	return host == "" || name == "localhost" || name != "" && name == address.Host(g.Bind) ||
		listed(g.Hosts, name, HostNames)
}

func (g *Guard) originAllowed(origin, host string) bool {
	return sameOrigin(origin, host) || g.invited(origin)
}

// invited reports whether an origin is among Origins.
func (g *Guard) invited(origin string) bool {
	return listed(g.Origins, strings.ToLower(origin), PageOrigins)
}

// listed reports whether something is in a list that people wrote. As a rule the list was read
// already, when the server started.
func listed(list []string, one string, read func([]string) ([]string, error)) bool {
	if slices.Contains(list, one) {
		return true
	}
	return slices.ContainsFunc(list, func(item string) bool {
		all, err := read([]string{item})
		return err == nil && slices.Contains(all, one)
	})
}

// sameOrigin reports whether an origin is a page served under the host that the request names. Some
// proxies write the port into Host that its scheme has anyway.
func sameOrigin(origin, host string) bool {
	u, err := url.Parse(origin)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" &&
		u.User == nil && u.Path == "" &&
		strings.EqualFold(withoutPort(u.Scheme, u.Host), withoutPort(u.Scheme, host))
}

// Reads reports whether a request changes nothing.
func Reads(r *http.Request) bool {
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}
