// Package attachpage is the HTTP server of 'raftarium attach'. It serves the web UI, which opens on
// the event stream that the caller registers.
package attachpage

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagelinks"
	"github.com/raftarium/raftarium/static"
)

// Server serves the web UI. Call Listen, add routes to Mux, and then call Start.
type Server struct {
	Guard *server.Guard
	Mux   *http.ServeMux

	listener net.Listener
	http     *http.Server
	served   chan struct{}
}

// Config holds the settings of a Server.
type Config struct {
	Address        string   // the host:port to listen on
	Hosts, Origins []string // extend the accepted Host and Origin headers
	// HasCredential is true if the program uses a credential for the cluster. Visitors then need a
	// key even on loopback, because they would otherwise get the benefit of that credential.
	HasCredential bool
}

// Listen opens the port.
func Listen(cfg Config) (*Server, error) {
	l, err := net.Listen("tcp", cfg.Address)
	if err != nil {
		return nil, hints.ListenError(cfg.Address, err)
	}

	s := &Server{Mux: http.NewServeMux(), listener: l, served: make(chan struct{})}
	s.Guard = &server.Guard{Bind: s.Addr(), Hosts: cfg.Hosts, Origins: cfg.Origins,
		Public: static.Serves}
	if authz.NeedsKeys(s.Guard, cfg.HasCredential) {
		// The keys must not be derived from the cluster's token, which may be weak or absent.
		s.Guard.Token, s.Guard.Keys = rand.Text(), true
	}

	s.Mux.HandleFunc("/", Files)
	s.Mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		respond.WriteJSON(w, http.StatusOK, map[string]bool{"ok": true})
	})
	return s, nil
}

// Addr returns the address on which the server listens.
func (s *Server) Addr() string { return s.listener.Addr().String() }

// Links returns the URLs at which browsers can open the web UI.
func (s *Server) Links() pagelinks.Links { return pagelinks.Of(s.Guard, false) }

// Start serves requests in the background until Close.
func (s *Server) Start(log *slog.Logger) {
	s.http = &http.Server{Handler: s.Guard.Wrap(s.Mux), ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
	go func() {
		defer close(s.served)
		if err := s.http.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
			log.Error("the page is no longer served", "err", err)
		}
	}()
}

// Close stops the server, after waiting up to one second for requests in progress. It does not
// close websockets.
func (s *Server) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if s.http.Shutdown(ctx) != nil {
		_ = s.http.Close()
	}
	<-s.served
}

// Files serves the UI's static files. A request for "/" without a query is redirected to the
// attached cluster, because the UI would otherwise start a simulation.
func Files(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/" && r.URL.RawQuery == "" && static.Built() {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, "/?attach="+r.Host, http.StatusFound)
		return
	}
	static.Handler().ServeHTTP(w, r)
}

// IsAt reports whether a Server responds at a URL. It recognizes the redirect that Files sends.
func IsAt(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	transport := &http.Transport{DisableKeepAlives: true, TLSHandshakeTimeout: time.Second}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.Header.Get("Location") == "/?attach="+req.URL.Host
}
