package static

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os/exec"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

const parseModules = `
const modules = JSON.parse(require("fs").readFileSync(0, "utf8"));
for (const [name, source] of Object.entries(modules)) {
	try {
		new (require("vm").SourceTextModule)(source);
	} catch (error) {
		console.log(name + ": " + error.message);
	}
}`

// TestEveryModuleParses finds syntax errors in modules that the page loads only on demand.
func TestEveryModuleParses(t *testing.T) {
	testenv.Slow(t)
	node := testenv.Node(t)
	modules := map[string]string{}
	if err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(name, ".js") {
			modules[name] = read(t, name)
		}
		return err
	}); err != nil || len(modules) == 0 {
		t.Fatalf("found %d modules: %v", len(modules), err)
	}
	in, err := json.Marshal(modules)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(node, "--experimental-vm-modules", "-e", parseModules)
	cmd.Stdin = bytes.NewReader(in)
	if out, err := cmd.Output(); err != nil || len(out) > 0 {
		t.Errorf("parsing the modules: %v\n%s", err, out)
	}
}
