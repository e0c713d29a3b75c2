package server_test

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// newCertificates creates certificates for servers on the loopback address, and the matching client
// configuration.
func newCertificates(t *testing.T) (server.TLSFiles, *tls.Config) {
	t.Helper()
	dir := t.TempDir()
	a, _, err := tlsconfig.OpenAuthority(dir)
	if err == nil {
		_, err = a.Issue(dir, []string{"s"}, time.Hour)
	}
	files := server.TLSFiles{Cert: filepath.Join(dir, "s.crt"), Key: filepath.Join(dir, "s.key"),
		CA: filepath.Join(dir, "ca.crt")}
	var trusts *tls.Config
	if err == nil {
		trusts, err = tlsconfig.Files{CA: files.CA}.Client()
	}
	if err != nil {
		t.Fatal(err)
	}
	return files, trusts
}

// This test writes through every server, so that requests are forwarded over TLS, and requests
// endpoints that only members may use.
func TestAClusterWithTLS(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	files, trusts := newCertificates(t)
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.TLS = files
	})
	leader := c.leader()
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: trusts}}
	defer web.CloseIdleConnections()
	get := func(id raft.NodeID, path string) (int, string) {
		t.Helper()
		req, err := http.NewRequest("GET", "https://"+c.members[id]+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer members only")
		resp, err := web.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return resp.StatusCode, string(b)
	}
	for id, addr := range c.members {
		cl, err := client.New([]string{addr}, client.Options{TLS: trusts})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		_, err = cl.Put(ctx, id.String(), []byte("1"))
		cancel()
		cl.Close()
		if err != nil {
			t.Errorf("writing through %v: %v", id, err)
		}
		req, err := http.NewRequest("PUT", "https://"+addr+"/v1/kv/x", strings.NewReader("2"))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := web.Do(req)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Errorf("a request to %v: %v, %v", id, resp, err)
		}
		if err == nil {
			_ = resp.Body.Close()
		}
	}
	if status, body := get(leader, "/v1/peer?from=9"); status != http.StatusForbidden ||
		!strings.Contains(body, "need a certificate") {
		t.Errorf("a member without a certificate: %d %s", status, body)
	}
	if status, body := get(leader, "/metrics"); status != http.StatusOK ||
		!strings.Contains(body, "\nraftarium_certificate_expiry_timestamp_seconds ") {
		t.Errorf("the metrics do not say when the certificate expires: %d", status)
	}
	if a := c.ask(leader, "GET", "/v1/status", ""); a.status != http.StatusBadRequest {
		t.Errorf("without TLS: %d %s", a.status, a.body)
	}
}
