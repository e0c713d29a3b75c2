// Package pageserver is the web server that shows the lab's results in the browser. It serves the
// page's static files, two websockets, and two requests for the source view:
//
//	GET  /v1/lab                sends each new Show as JSON; receives "again" to rerun
//	GET  /v1/lab/runs/ID        streams the events of that Show's run (package framing)
//	POST /v1/lab/runs/ID/file   returns a source file
//	POST /v1/lab/runs/ID/lines  answers a query of package linelog
//
// The websockets need the token, unless the lab listens on loopback and the client is local. They
// refuse a client with the close status 1008 and a reason of package denial. The last two routes
// need both the token and a local client; see access.go.
// The client code is in static/features/lab.
package pageserver

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagebuild"
	"github.com/raftarium/raftarium/static"
)

// writeTimeout is the timeout for writing one websocket message to a page.
const writeTimeout = 10 * time.Second

// Server serves the page for one 'raftarium lab' command. Its methods are safe for concurrent use.
type Server struct {
	listener net.Listener
	guard    *authz.Guard
	ctx      context.Context // cancelled when the server closes
	cancel   context.CancelFunc
	again    chan struct{}
	sources  chan struct{}  // a semaphore with one slot for each open source
	running  sync.WaitGroup // all goroutines and websocket handlers

	mu      sync.Mutex
	current *activeShow
	sockets int                // open websockets
	viewers map[string]*viewer // by ID
}

// Listen serves the page at address, a host:port, until ctx is cancelled or Close is called. If the
// binary was installed without the compiled page, Listen builds the page in the background. It
// reports progress to logLine, which may be called from another goroutine.
func Listen(ctx context.Context, address string, logLine func(line string)) (*Server, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		remedy := hints.Listen(err, "stop it, or use a free port with --listen 127.0.0.1:0")
		if remedy != "" {
			return nil, fmt.Errorf("--listen %s: %w; %s", address, err, remedy)
		}
		return nil, fmt.Errorf("--listen %s: %w", address, err)
	}

	s := &Server{listener: l, again: make(chan struct{}, 1),
		sources: make(chan struct{}, maxSources), viewers: map[string]*viewer{},
		guard: &authz.Guard{Bind: l.Addr().String(), Token: rand.Text(), TokenOptional: true,
			Public: static.Serves}}
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.current = newActiveShow(s.ctx, Show{})

	web := &http.Server{Handler: s.handler(), ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
	s.running.Go(func() {
		if err := web.Serve(l); s.ctx.Err() == nil {
			logLine("the page is no longer served: " + err.Error())
		}
	})
	s.running.Go(func() {
		<-s.ctx.Done()
		_ = web.Close() // the websocket handlers watch s.ctx themselves
	})

	s.running.Go(func() { pagebuild.Provide(s.ctx, logLine) })
	return s, nil
}

// PrivateURL returns the page's URL including the token. The token is in the fragment, so browsers
// send it in neither the request nor the Referer header.
func (s *Server) PrivateURL() string { return s.URL() + "/?lab#token=" + s.guard.Token }

// URL returns the server's address for a browser on this machine, without the token.
func (s *Server) URL() string {
	at := *s.listener.Addr().(*net.TCPAddr)
	if at.IP.IsUnspecified() {
		at.IP = net.IPv4(127, 0, 0, 1)
	}
	return "http://" + at.String()
}

// Again returns a channel that is signalled when a user presses "Run again". Presses are coalesced
// until the signal is received.
func (s *Server) Again() <-chan struct{} { return s.again }

// Close stops the server and returns when all sources are closed. The error is always nil.
func (s *Server) Close() error {
	s.mu.Lock()
	s.cancel() // under the lock, so that no handler is added to s.running afterwards
	s.mu.Unlock()
	s.running.Wait()
	return nil
}

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", serveFiles)
	mux.HandleFunc("GET /v1/lab", s.limitSockets(s.serveShows))
	mux.HandleFunc("GET /v1/lab/runs/{id}", s.limitSockets(s.serveRun))
	mux.HandleFunc("POST /v1/lab/runs/{id}/file", s.serveFile)
	mux.HandleFunc("POST /v1/lab/runs/{id}/lines", s.serveLines)
	guarded := s.guard.Wrap(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if authz.AllowsHostAndOrigin(s.guard, r) {
			guarded.ServeHTTP(w, r)
			return
		}
		// authz.Guard's own error response would recommend flags that the lab does not have.
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
			Text: "the lab serves only its own page, by IP address or as localhost: open " +
				s.URL()})
	})
}

// serveFiles serves the page's static files, and redirects "/" to the lab's view.
func serveFiles(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/" && r.URL.RawQuery == "" && static.Built() {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, "/?lab", http.StatusFound)
		return
	}
	static.Handler().ServeHTTP(w, r)
}

// maxSockets limits the open websockets. A page uses two, and three while it changes runs.
const maxSockets = 64

// limitSockets limits the number of concurrent calls of a websocket handler. It also makes Close
// wait for those calls, which http.Server does not do for hijacked connections.
func (s *Server) limitSockets(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		admitted := s.ctx.Err() == nil && s.sockets < maxSockets
		if admitted {
			s.sockets++
			s.running.Add(1)
		}
		s.mu.Unlock()
		if !admitted {
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusServiceUnavailable,
				Text: "the lab is stopping or has too many open pages; close some of them"})
			return
		}
		defer func() {
			s.mu.Lock()
			s.sockets--
			s.mu.Unlock()
			s.running.Done()
		}()
		serve(w, r)
	}
}
