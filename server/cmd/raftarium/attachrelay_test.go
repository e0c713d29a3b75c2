package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestAttachAcceptsRaftariumServers(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	servers, clients := certify(t)
	t.Run("plain", func(t *testing.T) { attachToServers(t, nil, nil) })
	t.Run("TLS", func(t *testing.T) { attachToServers(t, servers, clients) })
}

// attachToServers starts a cluster and attaches to it, with additional flags for each side.
func attachToServers(t *testing.T, servers, clients []string) {
	t.Parallel()
	token := filepath.Join(t.TempDir(), "token")
	rotating := "the-current-token-0123\nalso: the-previous-token-0123\n"
	if err := os.WriteFile(token, []byte(rotating), 0o600); err != nil {
		t.Fatal(err)
	}
	s := serveThree(t, append(servers, "--token-file", token)...)
	until(t, "a write is committed", func() bool {
		_, _, err := s.operate("", append([]string{"put", "x", "1"}, clients...)...)
		return err == nil
	})
	// The variable is meant for etcd, and must not cause a password prompt.
	out, attached := attachProcess(t, "", []string{"ETCDCTL_USER=root"},
		append(clients, "--token-file", token, s.addrs[0])...)
	if !attached || !strings.Contains(out, "cluster "+servedCluster+", 3 servers") {
		t.Errorf("attach printed:\n%s", out)
	}
}
