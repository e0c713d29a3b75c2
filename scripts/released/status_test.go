package released

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestStatusOfRelease010IsDecoded(t *testing.T) {
	dir := unpack(t, "0.10")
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

func TestStatusOfRelease012IsDecoded(t *testing.T) {
	dir := unpack(t, "0.12")
	read := func(name string) (wire.NodeStatus, *observation.Report) {
		var status wire.Metadata
		err := json.Unmarshal([]byte(readFile(t, filepath.Join(dir, name))), &status)
		if err != nil || len(status.Nodes) != 1 {
			t.Fatalf("%s does not describe one server: %v", name, err)
		}
		return status.Nodes[0], decodeReport(t, status.Nodes[0].Observations)
	}

	_, blocked := read("symptoms.json")
	want := observation.NoCommit{For: 4 * raft.Second, Commit: 14, PendingFor: 5 * raft.Second}
	if !blocked.Symptoms || blocked.Ready || blocked.NoCommit != want {
		t.Errorf("the server without a quorum reports %+v, want the blockage %+v", blocked, want)
	}

	if node, report := read("deleted.json"); !node.LogDeleted || !report.LogDeleted {
		t.Errorf("the status does not report the deleted log: %+v", node)
	}
}
