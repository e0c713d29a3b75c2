//go:build linux

package access

import (
	"regexp"
	"strings"
	"testing"
)

// need is what a route requires of a client.
type need int

const (
	health   need = iota // nothing, not even an allowed host name
	public               // nothing
	read                 // any credential, or a local client of a program that requires none
	write                // the same, but not the read-only token or the viewer key
	control              // like write; the stream's commands come from the program's own page
	operator             // like control, but only from this machine
	source               // the lab's token, from this machine, and only if the lab listens on loopback
	admin                // the token, the secret or the owner key
	member               // the secret
)

// kind is a set of programs that have the same routes.
type kind int

const (
	serve   kind = 1 << iota // also the library with hub.Mount, and the servers of run
	run                      // the entry of run
	relay                    // attach, for Raftarium's servers
	foreign                  // attach for other products, tap, and run --engine etcd
	lab
	bareHub // a hub on a port of its own, without a guard

	api   = serve | run
	pages = run | relay | foreign
)

// route is one row of the table.
type route struct {
	in      kind
	pattern string // as for http.ServeMux
	need    need
	path    string                                         // what to request; by default the pattern, with 1 for each wildcard
	try     func(*testing.T, *visit, route) (allowed bool) // by default a plain HTTP request
}

// routes lists every route. The requests are malformed or harmless, because most of them are allowed.
var routes = []route{
	{in: api | pages, pattern: "GET /healthz", need: health},
	{in: api, pattern: "GET /readyz", need: health},
	{in: serve, pattern: "/{$}", need: public},
	{in: pages | lab, pattern: "GET /{$}", need: public},
	{in: pages | lab, pattern: "GET /start/begin.js", need: public},

	{in: api, pattern: "GET /metrics", need: read},
	{in: api, pattern: "GET /v1/status", need: read},
	{in: api, pattern: "GET /v1/groups", need: read},
	{in: api, pattern: "GET /v1/kv", need: read},
	{in: api, pattern: "GET /v1/kv/{key...}", need: read},
	{in: api, pattern: "HEAD /v1/kv/{key...}", need: read},
	{in: api, pattern: "GET /v1/watch", need: read, path: "/v1/watch?prefix=&from=1"},
	{in: api, pattern: "GET /v1/ledger/{index}", need: read},
	{in: api, pattern: "GET /v1/ledger/from/{index}", need: read},
	{in: api, pattern: "GET /v1/ledger/at/{pos}/{size}", need: read},

	{in: api, pattern: "PUT /v1/kv/{key...}", need: write, path: "/v1/kv/1?unknown"},
	{in: api, pattern: "PATCH /v1/kv/{key...}", need: write, path: "/v1/kv/1?unknown"},
	{in: api, pattern: "DELETE /v1/kv/{key...}", need: write, path: "/v1/kv/1?unknown"},
	{in: api, pattern: "POST /v1/kv", need: write},
	{in: api, pattern: "POST /v1/ledger", need: write},
	{in: api, pattern: "POST /v1/ledger/batch", need: write},
	{in: api, pattern: "POST /v1/call/{name}", need: write},
	{in: api, pattern: "GET /v1/backup", need: write},
	{in: serve, pattern: "GET /v1/pipe", need: write},

	{in: api, pattern: "POST /v1/groups", need: admin},
	{in: run, pattern: "POST /v1/admin/{what}", need: admin, path: "/v1/admin/transfer"},
	{in: serve, pattern: "POST /v1/admin/cut", need: admin},
	{in: serve, pattern: "POST /v1/admin/expiring-cut", need: admin},
	{in: serve, pattern: "POST /v1/admin/campaign", need: admin, path: "/v1/admin/campaign?unknown"},
	{in: serve, pattern: "POST /v1/admin/snapshot", need: admin, path: "/v1/admin/snapshot?unknown"},
	{in: serve, pattern: "POST /v1/admin/transfer", need: admin},
	{in: serve, pattern: "POST /v1/admin/change", need: admin},
	{in: serve, pattern: "GET /debug/pprof/", need: admin},
	{in: serve, pattern: "GET /debug/pprof/profile", need: admin, path: "/debug/pprof/profile?seconds=1"},
	{in: serve, pattern: "GET /debug/pprof/trace", need: admin, path: "/debug/pprof/trace?seconds=0.01"},

	{in: serve, pattern: "GET /v1/peer", need: member},
	{in: serve, pattern: "GET /v1/stream", need: member},
	{in: serve, pattern: "POST /v1/propose", need: member},
	{in: serve, pattern: "POST /v1/reauthenticate", need: member},

	{in: api, pattern: "GET /v1/groups/{unknown}/", need: read, path: "/v1/groups/unknown/status"},

	// The event streams, with the credential in the first frame and in the header.
	{in: api | pages | bareHub, pattern: "GET /v1/watch", need: read, try: watchAsBrowser},
	{in: api | pages | bareHub, pattern: "GET /v1/watch", need: read, try: watchAsCommand},
	{in: api | pages, pattern: "GET /v1/watch", need: control, try: act},
	{in: relay, pattern: "GET /v1/groups/{name}/watch", need: read, path: "/v1/groups/other/watch", try: watchAsBrowser},
	{in: relay, pattern: "GET /v1/groups/{name}/watch", need: control, path: "/v1/groups/other/watch", try: act},

	{in: pages, pattern: "POST /v1/attach", need: operator},
	{in: pages, pattern: "GET /v1/attach", need: operator, try: watchTypedAddress},

	{in: run, pattern: "GET /v1/class/{name}", need: public, try: upgrade},
	{in: run, pattern: "GET /v1/class/{name}", need: control, try: present},
	{in: run, pattern: "GET /v1/qr", need: public},
	{in: run, pattern: "POST /v1/qr", need: public},

	{in: lab, pattern: "GET /v1/lab", need: read, try: watchShows},
	{in: lab, pattern: "GET /v1/lab/runs/{id}", need: read, try: watchLabRun},
	{in: lab, pattern: "POST /v1/lab/runs/{id}/file", need: source},
	{in: lab, pattern: "POST /v1/lab/runs/{id}/lines", need: source},
}

var wildcard = regexp.MustCompile(`\{[\w.]+\}`)

func (r route) method() string {
	if method, _, found := strings.Cut(r.pattern, " "); found {
		return method
	}
	return "GET"
}

func (r route) target() string {
	if r.path != "" {
		return r.path
	}
	path := strings.TrimSuffix(strings.TrimPrefix(r.pattern, r.method()+" "), "{$}")
	return wildcard.ReplaceAllString(path, "1")
}

// serverWide matches the paths under /v1/ that groups do not have.
var serverWide = regexp.MustCompile(`^/v1/(groups|peer|reauthenticate|attach|class|qr)`)

// routesOf returns the rows that apply to a program, with those of its groups.
func routesOf(p *program) (all []route) {
	for _, r := range routes {
		if r.in&p.kind != 0 {
			all = append(all, r)
		}

		rest, isVersioned := strings.CutPrefix(r.target(), "/v1/")
		if p.kind&api == 0 || !isVersioned || serverWide.MatchString(r.target()) {
			continue
		}
		inGroup := func(name string) route {
			copied := r
			copied.path = "/v1/groups/" + name + "/" + rest
			return copied
		}
		if r.in&p.kind != 0 {
			all = append(all, inGroup("first"))
		}
		if r.in&serve != 0 { // the entry of run forwards all requests for an additional group
			all = append(all, inGroup("other"))
		}
	}
	return all
}
