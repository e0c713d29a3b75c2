package attach

import (
	"crypto/tls"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

func TestThePageNeedsAKeyIfACredentialIsUsed(t *testing.T) {
	t.Parallel()
	onlyFor := func(product string) func(string) string {
		return func(of string) string { return map[string]string{product: "a token"}[of] }
	}
	certificate := &tls.Config{Certificates: []tls.Certificate{{}}}
	for _, test := range []struct {
		product string // a recording, or "" for etcd
		cfg     Config
		wantKey bool
	}{
		{"", Config{}, false},
		{"", Config{Token: onlyFor("Vault")}, false}, // VAULT_TOKEN is set, but not used
		{"", Config{TLS: &tls.Config{}}, false},
		{"", Config{TLS: certificate}, true},
		{"consul/testdata/consul", Config{}, false},
		{"consul/testdata/consul", Config{Token: onlyFor("Consul")}, true},
		{"consul/testdata/nomad", Config{Token: onlyFor("Nomad")}, true},
		{"vault/testdata/vault", Config{Token: onlyFor("Vault")}, true},
		{"rqlite/testdata/rqlite", Config{}, false},
		{"rqlite/testdata/rqlite", Config{User: "ada", Password: "a password"}, true},
	} {
		if test.product == "" {
			test.cfg.URLs = []string{newMock(t, leader(1, 2, 8, 8)).servers[0].URL}
		} else {
			test.cfg.URLs = probetest.Serve(t, 3, recorded(t, test.product)).URLs
		}
		p, err := Serve(begin(t, test.cfg), Access{Listen: "127.0.0.1:0"})
		if err != nil {
			t.Fatal(err)
		}
		if links := p.Links(); (links.OwnerKey != "") != test.wantKey || links.ViewerKey != "" {
			t.Errorf("%q with %+v: the links are %+v", test.product, test.cfg, links)
		}
		p.Close()
	}
}
