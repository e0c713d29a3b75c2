package released

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestBackupsAreRestored(t *testing.T) {
	t.Parallel()
	dir := unpack(t, "0.2")
	restore(t, filepath.Join(dir, "first.backup"), "kv").hasFirstGroup(1)
	restore(t, filepath.Join(dir, "log.backup"), "ledger").hasLedger(1, "/v1")
}

func TestBackupsWithTTLsAreRestored(t *testing.T) {
	t.Parallel()
	dir := unpack(t, "0.3")
	all := restore(t, filepath.Join(dir, "all.backup.gz"), "kv")
	single := restore(t, filepath.Join(dir, "orders.backup"), "kv")
	all.hasAllGroupsWithTTLs(1)
	single.hasOrdersWithTTLs(1, "/v1")
}

func TestAReleasedSnapshotKeepsItsLevelAndSessions(t *testing.T) {
	t.Parallel()
	c := restore(t, filepath.Join(unpack(t, "0.4"), "level.backup"), "kv")
	if got := c.do(1, "GET", "/v1/kv/k", ""); got != strings.Repeat("v", 100_000) {
		t.Errorf("the restored value has %d bytes", len(got))
	}
	c.do(1, "PUT", "/v1/kv/k", "other")
	if !strings.Contains(c.do(1, "GET", "/metrics", ""), "\nraftarium_feature_level 3\n") {
		t.Error("the restored cluster does not have feature level 3")
	}
	retry := c.api.Do("PUT", "http://"+c.addresses[0]+"/v1/kv/k?if-value=other", "",
		"X-Raftarium-Seq", "1", "X-Raftarium-Session", "00000000-0000-4000-8000-000000000001")
	if retry.Status != http.StatusPreconditionFailed {
		t.Errorf("the retry of a failed write is answered with %d", retry.Status)
	}
}

func TestBackupOfRelease06KeepsItsTLSSettings(t *testing.T) {
	t.Parallel()
	backup := filepath.Join(unpack(t, "0.6"), "tls.backup")
	if got := restore(t, backup, "kv").do(1, "GET", "/v1/kv/colour", ""); got != "blue" {
		t.Errorf("colour is %q, want blue", got)
	}
	out := run(t, "restore", backup, "--data", t.TempDir())
	if !strings.Contains(out, "--tls-require-cert") {
		t.Errorf("the instructions omit the client certificates:\n%s", out)
	}
}

func TestBackupOfRelease012IsRestored(t *testing.T) {
	t.Parallel()
	restore(t, filepath.Join(unpack(t, "0.12"), "all.backup.gz"), "kv").hasBackupOfRelease012()
}

// restore starts a single server from a backup. machine is the state machine of its first group.
func restore(t *testing.T, backup, machine string, flags ...string) *cluster {
	t.Helper()
	c := newCluster(t, t.TempDir(), 1, 1)
	out := run(t, append([]string{"restore", backup, "--data", c.servers[0].Data}, flags...)...)
	id := regexp.MustCompile(`--cluster (\S+)`).FindStringSubmatch(out)
	if id == nil {
		t.Fatalf("restore does not name the new cluster:\n%s", out)
	}
	c.flags = []string{"--cluster", id[1], "--machine", machine}
	c.start(currentBinary, 1)
	return c
}
