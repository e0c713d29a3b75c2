package supervisor

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagelinks"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// listen opens the listener for the web UI and the API, and loads the TLS certificate if one is
// configured.
func (c *Config) listen() (l net.Listener, identity *tlsconfig.Identity, err error) {
	if c.TLSCert != "" {
		files := tlsconfig.Files{Cert: c.TLSCert, Key: c.TLSKey}
		if identity, err = tlsconfig.Load(files, false, c.Log); err != nil {
			return nil, nil, err
		}
	}
	if l, err = net.Listen("tcp", c.Listen); err != nil {
		return nil, nil, hints.ListenError(c.Listen, err)
	}
	return l, identity, nil
}

// Links returns the URLs at which browsers can open the web UI.
func (s *Supervisor) Links() pagelinks.Links { return s.front.links() }

func (f *front) links() pagelinks.Links {
	return pagelinks.Of(f.guard, f.super.cfg.TLSCert != "")
}

// externalHost returns a host:port that other machines can use instead of the loopback address in
// r.Host. It returns "" if r.Host is not a loopback address, or if the supervisor is not reachable
// from other machines.
func (f *front) externalHost(r *http.Request) string {
	if all := f.links().Outside; len(all) > 0 && address.Loopback(r.Host) {
		return all[0]
	}
	return ""
}

// normalizeHosts validates and normalizes AllowHosts and AllowOrigins. If Listen contains a host
// name other than localhost, that name is added to AllowHosts.
func (c *Config) normalizeHosts() (err error) {
	if c.AllowHosts, err = authz.HostNames(c.AllowHosts); err != nil {
		return fmt.Errorf("--allow-host: %w", err)
	}
	if c.AllowOrigins, err = authz.PageOrigins(c.AllowOrigins); err != nil {
		return fmt.Errorf("--allow-origin: %w", err)
	}
	host, _, err := net.SplitHostPort(c.Listen)
	_, notAddress := netip.ParseAddr(host)
	if err == nil && host != "" && notAddress != nil && !address.Loopback(host) {
		c.AllowHosts = append(c.AllowHosts, host)
	}
	return nil
}
