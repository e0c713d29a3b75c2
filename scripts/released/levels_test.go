package released

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A server of release 0.2 joins a cluster that has a key with a TTL.
func TestAMemberThatIsTooOldGetsAnErrorAndNoData(t *testing.T) {
	old := v02.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 2, 1)
	c.start(currentBinary, 1)
	c.do(1, "PUT", "/v1/kv/lease?ttl=1h", "mine")
	c.start(old, 2)
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte(c.token), 0o600); err != nil {
		t.Fatal(err)
	}
	command := func(args ...string) (string, error) {
		args = append(args, "--endpoints", c.addresses[0], "--token-file", token)
		out, err := exec.Command(currentBinary, args...).CombinedOutput()
		t.Logf("raftarium %s:\n%s", args[0], out)
		return string(out), err
	}
	const tooOld = "too old for the cluster's data, so it receives none; upgrade it to release 0.3"
	if out, err := command("members", "add", "2="+c.addresses[1]); err == nil || !strings.Contains(out, tooOld) {
		t.Fatalf("members add: %v", err)
	}
	if out, err := command("status"); err != nil || !strings.Contains(out, tooOld) {
		t.Errorf("status: %v", err)
	}
	if status, _, answer := c.request("POST", "/v1/admin/change", `{"vote":[2]}`); status != http.StatusConflict ||
		!strings.Contains(answer, tooOld) {
		t.Errorf("the promotion: %d %s", status, answer)
	}
	c.hasTTL(1, "/v1/kv/lease", true)
	if status := c.do(2, "GET", "/v1/status", ""); !strings.Contains(status, `"lastIndex":0,`) {
		t.Errorf("the old server has data: %s", status)
	}
	c.stop(2)
	c.start(currentBinary, 2)
	if got := c.do(2, "GET", "/v1/kv/lease", ""); got != "mine" {
		t.Errorf("after its upgrade, S2 has %q", got)
	}
}

func TestAReleasedSnapshotKeepsItsLevelAndSessions(t *testing.T) {
	t.Parallel()
	c := restore(t, filepath.Join(v04.unpack(t), "level.backup"), "kv")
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

// The current version records the group's level in snapshots, and omits long values from sessions.
// Release 0.3 must still read them, and a restored cluster must know its level.
func TestSnapshotsKeepTheLevelAndOpenInRelease03(t *testing.T) {
	old := v03.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 1, 1)
	c.start(currentBinary, 1)
	value := strings.Repeat("v", 100_000)
	c.do(1, "PUT", "/v1/kv/k?ttl=1h", "")
	c.do(1, "PUT", "/v1/kv/k", value)
	cas := func(c *cluster, session int) int {
		return c.api.Do("PUT", "http://"+c.addresses[0]+"/v1/kv/k?if-value=other", "", "X-Raftarium-Seq", "1",
			"X-Raftarium-Session", fmt.Sprintf("00000000-0000-4000-8000-%012d", session)).Status
	}
	for session := range 10 {
		cas(c, session)
	}
	backup := filepath.Join(t.TempDir(), "backup")
	run(t, "backup", backup, "--endpoints", c.addresses[0])
	if size := len(readFile(t, backup)); size > len(value)+2000 {
		t.Errorf("the backup of %d bytes of data has %d bytes", len(value), size)
	}
	restored := restore(t, backup, "kv", "--bump-index", "1000")
	restored.do(1, "PUT", "/v1/kv/ready", "")
	if metrics := restored.do(1, "GET", "/metrics", ""); !strings.Contains(metrics, "\nraftarium_feature_level 3\n") {
		t.Error("the restored cluster does not have feature level 3")
	}
	restored.stop(1)
	restored.start(old, 1)
	if got := restored.do(1, "GET", "/v1/kv/k", ""); got != value {
		t.Errorf("release 0.3 reads a value of %d bytes", len(got))
	}
	restored.do(1, "PUT", "/v1/kv/k", "other")
	if status := cas(restored, 1); status != http.StatusPreconditionFailed {
		t.Errorf("release 0.3 answers the retry of a failed write with %d", status)
	}
}
