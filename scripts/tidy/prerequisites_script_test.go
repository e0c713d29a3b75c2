package tidy

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// fakeMicromamba installs a current ruff. Like the real program, it refuses a directory that
// already exists and has no conda-meta directory.
const fakeMicromamba = `#!/bin/sh
while [ "$1" != -p ]; do shift; done
[ -d "$2/conda-meta" ] || { echo 'Non-conda folder exists at prefix' >&2; exit 1; }
printf '#!/bin/sh\necho ruff 0.16.0\n' >"$2/bin/ruff"
`

// The script must be able to install from conda-forge after other checks have put their programs,
// such as etcd, into bin/tools.
func TestPrerequisitesAreInstalledIntoAnExistingToolsDirectory(t *testing.T) {
	bash, dir := testenv.Program(t, "bash"), t.TempDir()
	script, err := os.ReadFile("../prerequisites.sh")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"scripts/prerequisites.sh": string(script),
		"bin/tools/bin/micromamba": fakeMicromamba,
		"bin/tools/bin/apt-get":    "#!/bin/sh\nexit 1\n",
		"bin/tools/bin/ruff":       "#!/bin/sh\necho ruff 0.1.0\n", // too old
	} {
		writeExecutable(t, filepath.Join(dir, name), text)
	}
	cmd := exec.Command(bash, filepath.Join(dir, "scripts/prerequisites.sh"), "ruff")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the script returned %v\n%s", err, out)
	}
}
