//go:build unix

package wine

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"testing"
)

// removalFallback is added to each package's tests. os.RemoveAll, which t.TempDir needs, makes a
// system call that Wine 8 does not implement. The variable selects Go's code for older systems.
const removalFallback = `package %s_test

import _ "unsafe"

//go:linkname deleteatFallback internal/syscall/windows.TestDeleteatFallback
var deleteatFallback bool

func init() { deleteatFallback = true }
`

func TestThePackagesWithCodeForWindowsPassTheirTests(t *testing.T) {
	p := newPrefix(t)
	for pkg, tests := range map[string]string{
		"internal/system/inuse":       ".",
		"internal/text/humanize":      ".",
		"server/internal/cli/console": ".",
		"internal/logstore":           "^TestFile$|VirusScanner",
	} {
		t.Run(pkg, func(t *testing.T) {
			p.write(t, "fallback.go", fmt.Sprintf(removalFallback, path.Base(pkg)))
			overlay, err := json.Marshal(map[string]any{
				"Replace": map[string]string{pkg + "/fallback_test.go": p.path("fallback.go")}})
			if err != nil {
				t.Fatal(err)
			}
			p.write(t, "overlay.json", string(overlay))
			program := p.path(path.Base(pkg) + ".exe")
			compile(t, "test", "-c", "-vet=off", "-overlay", p.path("overlay.json"),
				"-ldflags=-w -checklinkname=0", "-o", program, "./"+pkg)
			out := p.runInConsole(t, program, "-test.v", "-test.short", "-test.run", tests)
			if strings.Contains(out, "SKIP") || !strings.Contains(out, "PASS:") {
				t.Errorf("tests were skipped:\n%s", out)
			}
		})
	}
}
