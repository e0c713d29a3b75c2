package deploy

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestSettingsAreFlags checks that every RAFTARIUM_ variable in the deployment files is one that
// the program reads.
func TestSettingsAreFlags(t *testing.T) {
	t.Parallel()
	help := output(t, exec.Command(program, "serve", "--help")) +
		output(t, exec.Command(program, "status", "--help"))
	setting := regexp.MustCompile(`\bRAFTARIUM_([A-Z_]+)\b`)
	for _, pattern := range []string{"*.yaml", "systemd/*"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v, %v", pattern, files, err)
		}
		for _, file := range files {
			for _, m := range setting.FindAllStringSubmatch(read(t, file), -1) {
				flag := "--" + strings.ToLower(strings.ReplaceAll(m[1], "_", "-"))
				if !strings.Contains(help, " "+flag+" ") {
					t.Errorf("%s has %s, but there is no flag %s", file, m[0], flag)
				}
			}
		}
	}
}
