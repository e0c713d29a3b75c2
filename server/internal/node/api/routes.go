package api

import (
	"net/http"
	"net/http/pprof"
	"strings"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/events/stream"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// Routes returns the handler for all API routes. The caller must wrap it with Guard.Wrap.
func (s *Service) Routes() http.Handler {
	g, mux := s.Guard, http.NewServeMux()
	client := func(pattern string, f http.HandlerFunc) { mux.Handle(pattern, g.Client(f)) }
	plain := func(f http.HandlerFunc) http.HandlerFunc {
		return CheckParameters(writeparams.Plain, s.Meter.WriteError, f)
	}

	client("GET "+multiplex.Path, plain(s.servePipe))
	client("GET "+keysPath, s.Meter.Instrument("list", s.serveList))
	client("POST "+keysPath, s.Meter.Instrument("batch", s.serveWrites))
	client("POST "+ledgerPath, s.Meter.Instrument("append", plain(s.serveAppend)))
	client("POST /v1/ledger/batch", s.Meter.Instrument("appendAll", plain(s.serveAppendAll)))
	client("GET /v1/ledger/from/{index}", s.serveFollow)
	client("GET /v1/ledger/{index}", s.Meter.Instrument("entry", s.serveEntry))
	client("GET /v1/ledger/at/{pos}/{size}", s.Meter.Instrument("bytes", s.serveBytes))
	client("POST /v1/call/{name}", s.Meter.Instrument("call", plain(s.serveCall)))
	client("GET /v1/status", s.orMember(s.serveStatus))
	client("GET /v1/backup", s.serveBackup)

	mux.Handle("POST "+proposePath, g.Member(plain(s.servePropose)))
	mux.Handle("GET /v1/stream", g.Member(&stream.Handler{Recorder: s.Node.Recorder, Do: s.Node.Do,
		Post: s.Node.Post, Header: s.header, Clock: s.Node.Clock, WriteTimeout: s.StreamTime,
		Sockets: s.Node.Peers.Sockets, Connections: s.Meter.Connections, Annotate: s.Annotate}))

	mux.Handle("POST /v1/admin/cut", g.Admin(s.requireFaults(plain(s.serveCut))))
	mux.Handle("POST /v1/admin/expiring-cut", g.Admin(s.requireFaults(plain(s.serveExpiringCut))))
	mux.Handle("POST /v1/admin/campaign", g.Admin(s.requireFaults(plain(s.serveCampaign))))
	mux.Handle("POST /v1/admin/snapshot", g.Admin(s.requireFaults(plain(s.serveSnapshot))))
	mux.Handle("POST /v1/admin/transfer", g.Admin(plain(s.serveTransfer)))
	mux.Handle("POST /v1/admin/change", g.Admin(CheckParameters(writeparams.Change,
		s.Meter.WriteError, s.serveChange)))

	if s.Group == "" {
		s.addServerRoutes(mux)
	}
	for _, m := range s.Mounted {
		mux.Handle(m.Pattern, authz.Stream(g, s.tracked(m))) // the handler may contain a hub
	}

	watches := g.Client(http.HandlerFunc(s.serveWatch))
	// Requests for keys bypass the mux, because it cleans paths: it would redirect a request for
	// the key a//b to a/b.
	all := Keys(g.Client(s.Meter.Instrument("", s.serveKV)), KeyWatches(watches, http.HandlerFunc(
		func(w http.ResponseWriter, r *http.Request) {
			if _, pattern := mux.Handler(r); pattern == "" {
				s.Meter.WriteError(w, NoRoute(mux, r, ""))
				return
			}
			mux.ServeHTTP(w, r)
		})))
	return RequireCluster(s.Node.Peers.Self.Cluster, all)
}

// addServerRoutes registers the routes that belong to the whole server rather than to one group.
func (s *Service) addServerRoutes(mux *http.ServeMux) {
	g := s.Guard
	mux.Handle("GET /metrics", g.Client(s.orMember(s.Meter.Handler().ServeHTTP)))
	mux.HandleFunc("GET /healthz", s.serveHealth)
	mux.HandleFunc("GET /readyz", s.serveReady)
	mux.Handle("GET /v1/peer", g.Member(s.Node.Peers))
	mux.Handle("POST "+hmacauth.ReauthenticatePath, g.Member(authz.Reauthenticate(g)))
	mux.Handle("GET /debug/pprof/", g.Admin(http.HandlerFunc(pprof.Index)))
	mux.Handle("GET /debug/pprof/profile", g.Admin(http.HandlerFunc(pprof.Profile)))
	mux.Handle("GET /debug/pprof/trace", g.Admin(http.HandlerFunc(pprof.Trace)))
}

// Keys routes requests for /v1/kv/KEY to kv, and all others to next. The key is the rest of the
// URL path, unescaped once. This handler must be in front of any http.ServeMux, because a ServeMux
// cleans the path: it would redirect a request for the key a//b to a/b.
func Keys(kv, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.EscapedPath(), kvPath) {
			kv.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// NoRoute returns the error for a request that matches no pattern in mux except the catch-all
// pattern. The status is 405 if the path exists for other methods, and otherwise 404.
func NoRoute(mux *http.ServeMux, r *http.Request, catchAll string) *respond.Problem {
	if allowed := Methods(mux, r, catchAll); allowed != "" {
		return respond.NotAllowed(r, "this path", allowed)
	}
	return NoPath(r)
}

// NoPath returns the status 404 error for an unknown path.
func NoPath(r *http.Request) *respond.Problem {
	return &respond.Problem{Status: http.StatusNotFound, Code: errcode.UnknownPath,
		Text: "no such path: " + respond.Quote(r.URL.Path)}
}

// Methods returns the Allow header value for r's path.
func Methods(mux *http.ServeMux, r *http.Request, catchAll string) string {
	var allowed []string
	for _, method := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"} {
		try := &http.Request{Method: method, URL: r.URL, Host: r.Host}
		if _, pattern := mux.Handler(try); pattern != catchAll {
			allowed = append(allowed, method)
		}
	}
	return strings.Join(allowed, ", ")
}
