package attach

import (
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/tools/attach/attachpage"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagelinks"
)

// Page is an HTTP server for the UI, which opens on one attached cluster.
type Page struct {
	server *attachpage.Server
	asked  *Asked // further clusters, attached by entering their address in the UI
}

// Access specifies the UI's listen address and the Host and Origin headers that it accepts.
type Access struct {
	Listen       string // host:port
	AllowHosts   []string
	AllowOrigins []string
}

// Serve starts serving the UI in the background until Close. It returns an error if it cannot
// listen on the address.
func Serve(c *Cluster, to Access) (*Page, error) {
	s, err := attachpage.Listen(attachpage.Config{Address: to.Listen, Hosts: to.AllowHosts,
		Origins: to.AllowOrigins, HasCredential: c.usesCredential()})
	if err != nil {
		return nil, err
	}
	p := &Page{server: s, asked: NewAsked(Config{Build: c.cfg.Build, Log: c.cfg.Log}, s.Guard)}
	s.Mux.Handle("GET /v1/watch", authz.Stream(s.Guard, c))
	s.Mux.Handle("GET /v1/attach", p.asked)
	s.Mux.Handle("POST /v1/attach", p.asked)
	s.Start(c.cfg.Log)
	return p, nil
}

// usesCredential reports whether the cluster is polled with a password, a token or a client
// certificate.
func (c *Cluster) usesCredential() bool {
	return c.cfg.User != "" || c.hasToken || tlsconfig.HasCertificate(c.cfg.TLS)
}

// Links returns the URLs at which browsers can open the UI.
func (p *Page) Links() pagelinks.Links { return p.server.Links() }

// Addr returns the address on which the server listens.
func (p *Page) Addr() string { return p.server.Addr() }

// Close stops the server, after waiting up to one second for requests in progress. Websockets stay
// open until the Cluster is closed.
func (p *Page) Close() {
	p.server.Close()
	p.asked.Close()
}
