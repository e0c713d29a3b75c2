package released

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

func TestLinkOfRelease010RepairsLogsWithoutHints(t *testing.T) {
	link := strings.TrimSpace(readFile(t, filepath.Join(v010.unpack(t), "run.link")))
	const want = "hash 8624c42f90e563e4"
	if out := run(t, "sim", "--link", link); !strings.Contains(out, want) {
		t.Errorf("the run does not have the %s:\n%s", want, out)
	}
}

func TestStatusOfRelease010IsDecoded(t *testing.T) {
	dir := v010.unpack(t)
	for file, want := range map[string]string{
		"stranded.json": "stranded true, memory false, known [S1 S2]",
		"memory.json":   "stranded false, memory true, known [S1]",
	} {
		var status wire.Metadata
		err := json.Unmarshal([]byte(readFile(t, filepath.Join(dir, file))), &status)
		if err != nil || status.Record == nil {
			t.Fatalf("%s has no record: %v", file, err)
		}
		got := fmt.Sprintf("stranded %v, memory %v, known %v", status.Record.Stranded,
			status.Record.Memory, status.Known)
		if got != want {
			t.Errorf("%s has %s, want %s", file, got, want)
		}
	}
}

func TestStrandedLearnerOfRelease010WaitsForARestore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v010.unpack(t), "stranded"), 2, 1)
	c.startAll(currentBinary)
	for end := time.Now().Add(waitTimeout); ; time.Sleep(pollInterval) {
		status := c.do(1, "GET", "/v1/status", "")
		if strings.Contains(status, "restore --from-node") {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("the empty voter does not advise a restore from the learner: %s", status)
		}
	}
	c.stopAll()
	restored := restore(t, "--from-node="+c.servers[1].Data, "kv", "--lost", "1")
	if got := restored.do(1, "GET", "/v1/kv/colour", ""); got != "blue" {
		t.Errorf("colour is %q, want blue", got)
	}
}
