package released

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/panel"
)

// TestDocumentedNamesOfTheWebUIWork loads the web UI's JavaScript modules in Node.js, and checks
// the names in its API and its URL parameters.
func TestDocumentedNamesOfTheWebUIWork(t *testing.T) {
	t.Parallel()
	node := testenv.Node(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../static")); err != nil {
		t.Fatal(err)
	}
	module := filepath.Join(dir, "package.json")
	if err := os.WriteFile(module, []byte(`{"type":"module"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	one := []raft.NodeID{1}
	view := panel.View{Time: panel.Clock{Hashed: true}, Message: &panel.Message{},
		Links:      make([]trace.LinkState, 1),
		Violations: make([]panel.Violation, 1), Nodes: []panel.Node{{VotedFor: 1,
			Config: raft.Configuration{Voters: one, Outgoing: one, Learners: one}}}}
	cmd := exec.Command(node, "testdata/page-names.mjs", dir)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(view.Append(nil)), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	var names struct{ API, Addresses []string }
	if err := json.Unmarshal(out, &names); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	checkNames(t, "page-api.txt", names.API)
	checkNames(t, "addresses.txt", names.Addresses)
}
