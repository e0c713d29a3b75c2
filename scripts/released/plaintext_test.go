package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The Debian package's upgrade sets RAFTARIUM_ALLOW_PLAINTEXT, and a downgrade leaves it in place.
func TestRelease012IgnoresTheVariableThatAllowsPlaintext(t *testing.T) {
	t.Parallel()
	old := releasedBinary(t)
	c := newCluster(t, t.TempDir(), 1, 1)
	server, data := c.servers[0], filepath.Join(c.dir, "data")
	credential := filepath.Join(c.dir, "credential")
	if err := os.WriteFile(credential, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	// The server advertises a network address, but the test uses only loopback.
	args := []string{"serve", "--id", "1", "--peers", "1=db1.invalid:7001", "--listen", c.addresses[0],
		"--cluster", clusterID, "--secret-file", credential, "--token-file", credential, "--data", data}

	refused := exec.CommandContext(t.Context(), currentBinary, args...)
	out, _ := refused.CombinedOutput()
	if refused.ProcessState.ExitCode() != 2 || !strings.Contains(string(out), "--allow-plaintext") {
		t.Fatalf("without the variable, the server ended with %v:\n%s", refused.ProcessState, out)
	}
	if _, err := os.Stat(data); err == nil {
		t.Error("the refused server created its data directory")
	}

	server.Env = append(os.Environ(), "RAFTARIUM_ALLOW_PLAINTEXT=true")
	previous := ""
	for _, program := range []string{old, currentBinary, old} {
		if err := server.Start(append([]string{program}, args...)); err != nil {
			t.Fatal(err)
		}
		if previous != "" {
			if got := c.do(1, "GET", "/v1/kv/writer", ""); got != previous {
				t.Errorf("%s reads %q, want %q", program, got, previous)
			}
		}
		c.do(1, "PUT", "/v1/kv/writer", program)
		c.stop(1)
		previous = program
	}
}
