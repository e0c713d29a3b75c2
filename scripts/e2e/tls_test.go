package e2e

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// TestTheLiveClusterIsThereWithTLS opens the page over HTTPS and sends a command to the live
// cluster.
func TestTheLiveClusterIsThereWithTLS(t *testing.T) {
	beside(t)
	dir := t.TempDir()
	if out, err := exec.Command(program, "certs", dir, "127.0.0.1").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	a, err := begin(program, filepath.Join(dir, "data"), "--nodes", "1", "--tls-cert",
		filepath.Join(dir, "127.0.0.1.crt"), "--tls-key", filepath.Join(dir, "127.0.0.1.key"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := a.end(); err != nil {
			t.Error(err)
		}
	}()
	b := open(t, a.url+"/?nodes=3", 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.toLive()
	b.until("the live cluster has a leader", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 1 && hasLeader(s)
	})
	if why := b.ask(`{type: "kill", node: 1}`); why != "" {
		t.Errorf("the page may not act: %s", why)
	}
	b.quiet()
}
