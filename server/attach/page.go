package attach

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/static"
)

// Page serves the page, opened on one cluster.
type Page struct {
	cluster  *Cluster
	listener net.Listener
	http     *http.Server
	served   chan struct{}
	asked    *Asked // other clusters, whose addresses somebody has typed into the page
}

// Access says where a page is served, and to which browsers.
type Access struct {
	Listen       string // host:port
	AllowHosts   []string
	AllowOrigins []string
}

// Serve serves the page until Close. The error says why nothing can listen there.
func Serve(c *Cluster, to Access) (*Page, error) {
	l, err := net.Listen("tcp", to.Listen)
	if err != nil {
		what := hints.Listen(err, "stop it, or use a free port with --listen 127.0.0.1:0")
		if what == "" {
			return nil, fmt.Errorf("--listen %s: %w", to.Listen, err)
		}
		return nil, fmt.Errorf("--listen %s: %w; %s", to.Listen, err, what)
	}
	p := &Page{cluster: c, listener: l, served: make(chan struct{})}
	guard := &server.Guard{Bind: p.Addr(), Hosts: to.AllowHosts, Origins: to.AllowOrigins,
		Public: static.Serves}
	mux := http.NewServeMux()
	mux.HandleFunc("/", p.files)
	mux.HandleFunc("GET /v1/watch", func(w http.ResponseWriter, r *http.Request) {
		if FromOwnPage(guard, r) {
			r = byOperator(r)
		}
		c.ServeHTTP(w, r)
	})
	p.asked = NewAsked(Config{Build: c.cfg.Build, Log: c.cfg.Log}, func(r *http.Request) bool {
		return FromOwnPage(guard, r)
	})
	mux.Handle("GET /v1/attach", p.asked)
	mux.Handle("POST /v1/attach", p.asked)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		respond.WriteJSON(w, http.StatusOK, map[string]bool{"ok": true})
	})
	p.http = &http.Server{Handler: guard.Wrap(mux), ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
	go p.serve()
	return p, nil
}

// Addr returns the address that is served.
func (p *Page) Addr() string { return p.listener.Addr().String() }

// files serves the page's files. A bare address leads to the cluster instead of a simulation.
func (p *Page) files(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/" && r.URL.RawQuery == "" && static.Built() {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, "/?attach="+r.Host, http.StatusFound)
		return
	}
	static.Handler().ServeHTTP(w, r)
}

func (p *Page) serve() {
	defer close(p.served)
	if err := p.http.Serve(p.listener); !errors.Is(err, http.ErrServerClosed) {
		p.cluster.cfg.Log.Error("the page is no longer served", "err", err)
	}
}

// Close ends the server; requests under way get a moment. Viewers stay until the cluster is closed.
func (p *Page) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if p.http.Shutdown(ctx) != nil {
		_ = p.http.Close()
	}
	p.asked.Close()
	<-p.served
}
