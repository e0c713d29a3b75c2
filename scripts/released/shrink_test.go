package released

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Release 0.4 keeps deleted keys on disk. The current version frees the space without any write,
// and 0.4 can still open the directory afterwards.
func TestTheSpaceOfDeletedKeysIsFreedAfterAnUpgrade(t *testing.T) {
	old := v04.program(t)
	t.Parallel()
	const keys, megabyte = 18, 1_000_000 // enough for a snapshot and a second segment
	c := newCluster(t, t.TempDir(), 1, 1)
	c.start(old, 1)
	c.do(1, "PUT", "/v1/kv/kept", "value")
	for i := range keys {
		c.do(1, "PUT", fmt.Sprint("/v1/kv/big", i), strings.Repeat("v", megabyte))
	}
	for i := range keys {
		c.do(1, "DELETE", fmt.Sprint("/v1/kv/big", i), "")
	}
	c.stop(1)
	if size := c.storedBytes(1); size < keys*megabyte {
		t.Fatalf("release 0.4 left only %d bytes", size)
	}
	c.start(currentBinary, 1)
	for end := time.Now().Add(waitTimeout); c.storedBytes(1) > megabyte; time.Sleep(pollInterval) {
		if time.Now().After(end) {
			t.Fatalf("the log and the snapshots still have %d bytes", c.storedBytes(1))
		}
	}
	c.stop(1)
	c.start(old, 1)
	const want = `{"keys":[{"key":"kept","value":"value"}]}`
	if got := strings.TrimSpace(c.do(1, "GET", "/v1/kv", "")); got != want {
		t.Errorf("the keys are %.200s, want %s", got, want)
	}
}

// storedBytes returns the size of the log and the snapshots of a server's first group.
func (c *cluster) storedBytes(id int) (size int64) {
	for _, dir := range []string{"log", "snap"} {
		files, err := os.ReadDir(filepath.Join(c.servers[id-1].Data, dir))
		if err != nil {
			c.t.Fatal(err)
		}
		for _, f := range files {
			if info, err := f.Info(); err == nil { // the server may have removed the file
				size += info.Size()
			}
		}
	}
	return size
}
