package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

// useTLS configures the test's HTTP client with the given certificate files.
func (c *cluster) useTLS(files tlsconfig.Files) {
	c.t.Helper()
	config, err := files.Client()
	if err != nil {
		c.t.Fatal(err)
	}
	c.api.HTTP.CloseIdleConnections()
	c.api.HTTP = &http.Client{Transport: &http.Transport{TLSClientConfig: config}}
}

func TestACertificateWithoutClientAuthServesACluster(t *testing.T) {
	t.Parallel()
	ca := tlstest.Authority(t)
	public, both := ca.Issue(t, tlstest.ServerOnly), ca.Issue(t)

	c := newCluster(t, 2, func(cfg *server.Config) {
		cfg.TLS = server.TLSFiles{Cert: public.Cert, Key: public.Key}
	})
	c.useTLS(tlsconfig.Files{CA: ca.Cert})
	url := "https://" + c.members[c.follower()]
	c.api.Must("PUT", url+"/v1/kv/x", "1")
	if a := c.api.Once("GET", url+"/v1/peer?from=9", ""); a.Status != http.StatusUnauthorized {
		t.Errorf("a member without the secret: %d %s", a.Status, a.Body)
	}

	c = newCluster(t, 2, func(cfg *server.Config) {
		cfg.TLS = server.TLSFiles{Cert: public.Cert, Key: public.Key, CA: ca.Cert,
			RequireCert: true}
	})
	c.useTLS(tlsconfig.Files{CA: ca.Cert, Cert: both.Cert, Key: both.Key})
	url = "https://" + c.members[c.follower()]
	c.api.Must("PUT", url+"/v1/kv/x", "1")
	c.useTLS(tlsconfig.Files{CA: ca.Cert, Cert: public.Cert, Key: public.Key})
	if a := c.api.Once("GET", url+"/v1/kv/x", ""); !strings.Contains(a.Body, "clientAuth") {
		t.Errorf("a client with a server's certificate: %d %s", a.Status, a.Body)
	}
}
