package released

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// The current version records the group's level in snapshots, and omits long values from sessions.
// The last release must still read them, and a restored cluster must know its level.
func TestSnapshotsKeepTheLevelAndOpenAfterADowngrade(t *testing.T) {
	testenv.SkipIfShort(t)
	old := releasedBinary(t)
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
		t.Errorf("the last release reads a value of %d bytes", len(got))
	}
	restored.do(1, "PUT", "/v1/kv/k", "other")
	if status := cas(restored, 1); status != http.StatusPreconditionFailed {
		t.Errorf("the last release answers the retry of a failed write with %d", status)
	}
}
