// Package relay implements 'raftarium attach' for Raftarium's own servers. It serves the web UI to
// browsers on the same machine, and connects them to the cluster through package upstream.
package relay

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/attach/attachpage"
	"github.com/raftarium/raftarium/server/internal/tools/attach/upstream"
)

// Config holds the settings of a Relay.
type Config struct {
	// Target is the result of Detect. Its URLs, TLS, Build, Log and Tell are used.
	Target    attach.Config
	Token     string
	TokenFile string // the source of Token, which is read again when the cluster rejects it
	Access    attach.Access
	// AllowControl lets the page at URL send commands. Token must not be the read-only token.
	AllowControl bool
}

// Relay shows one cluster in the web UI, from Start until Close.
type Relay struct {
	cluster *upstream.Cluster
	page    *attachpage.Server
	asked   *attach.Asked
}

// Start checks that the cluster delivers its events, and then serves the web UI. ctx limits only
// the check.
func Start(ctx context.Context, cfg Config) (*Relay, error) {
	cluster, err := upstream.Connect(ctx, upstream.Config{URLs: cfg.Target.URLs,
		TLS: cfg.Target.TLS, Token: cfg.Token, TokenFile: cfg.TokenFile,
		AllowControl: cfg.AllowControl, Print: cfg.Target.Tell})
	if err != nil {
		return nil, err
	}
	r := &Relay{cluster: cluster}
	r.page, err = attachpage.Listen(attachpage.Config{Address: cfg.Access.Listen,
		Hosts: cfg.Access.AllowHosts, Origins: cfg.Access.AllowOrigins,
		HasCredential: cfg.Token != "" || tlsconfig.HasCertificate(cfg.Target.TLS)})
	if err != nil {
		cluster.Close()
		return nil, err
	}

	// An address that is typed into the page gets neither the token nor the client certificate.
	r.asked = attach.NewAsked(attach.Config{Build: cfg.Target.Build, Log: cfg.Target.Log},
		r.page.Guard)
	r.page.Mux.Handle("GET /v1/attach", r.asked)
	r.page.Mux.Handle("POST /v1/attach", r.asked)
	r.page.Mux.Handle("GET /{$}", r.localOnly(attachpage.Files))

	watch := authz.Stream(r.page.Guard, r.localOnly(r.serveWatch))
	r.page.Mux.Handle("GET /v1/watch", watch)
	r.page.Mux.Handle("GET /v1/groups/{name}/watch", watch)
	r.page.Start(cfg.Target.Log)
	return r, nil
}

func (r *Relay) serveWatch(w http.ResponseWriter, req *http.Request) {
	r.cluster.Serve(w, req, req.PathValue("name"))
}

// localOnly rejects requests from other machines, from proxies and from pages of other origins,
// whatever --listen, --allow-host and --allow-origin are.
func (r *Relay) localOnly(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		isOtherPage := req.Header.Get("Origin") != "" && !r.page.Guard.Own(req)
		if !authz.Local(req) || isOtherPage {
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
				Text: "'raftarium attach' shows this cluster only to its own page on its own " +
					"machine: open it there at 127.0.0.1, or use an SSH tunnel"})
			return
		}
		next(w, req)
	}
}

// Addr returns the address at which a local browser reaches the web UI.
func (r *Relay) Addr() string { return r.page.Links().Local }

// URL returns the address to open in a browser, with the owner key if one is needed.
func (r *Relay) URL() string { return r.page.Links().Owner("") }

// NeedsKey reports whether viewers need the key in URL.
func (r *Relay) NeedsKey() bool { return r.page.Guard.Keys }

// Title describes the cluster.
func (r *Relay) Title() string { return r.cluster.Title() }

// Close stops the web UI, disconnects the viewers, and releases the cuts that they have made.
func (r *Relay) Close() {
	r.page.Close()
	r.asked.Close()
	r.cluster.Close()
}
