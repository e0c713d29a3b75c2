package wasi

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// TestABuildRunsNoProgramThatTheSourcesName uses a script that creates a file if it is run.
func TestABuildRunsNoProgramThatTheSourcesName(t *testing.T) {
	testenv.Slow(t)
	if runtime.GOOS == "windows" {
		t.Skip("the script needs a shell")
	}
	realGo, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}

	ran := filepath.Join(t.TempDir(), "ran")
	script := fmt.Sprintf("#!/bin/sh\n: >%q\nexit 1\n", ran)
	bin := tree{"go1.999.0": script, "git": script,
		// Version managers install such a shim, which reads settings in its working directory.
		"go": fmt.Sprintf("#!/bin/sh\n[ -e .go-path ] && exec ./script\nexec %q \"$@\"\n", realGo),
	}.write(t)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "path") // like the default, but without downloads
	t.Setenv("GOFLAGS", "-toolexec=./script")
	t.Setenv("CGO_ENABLED", "1")
	t.Setenv("CC", filepath.Join(bin, "git"))

	const module = "module app\ngo 1.21\n"
	for name, c := range map[string]struct {
		files     tree
		wantError string
	}{
		"toolchain in go.mod": {files: tree{"go.mod": module + "toolchain go1.999.0\n"}},
		"toolchain in go.work": {files: tree{"go.mod": module,
			"go.work": "go 1.21\ntoolchain go1.999.0\nuse .\n"}},
		"later release":   {tree{"go.mod": "module app\ngo 1.999\n"}, "name it in GOTOOLCHAIN"},
		"version manager": {files: tree{".go-path": "./script"}},
		"cgo, generators, tests, make and git": {files: tree{"go.mod": module,
			"c.go":         "package main\n\n// int x;\nimport \"C\"\n",
			"generate.go":  "package main\n\n//go:generate ./script\n",
			"main_test.go": "package main\n\nimport \"os/exec\"\n\nvar _ = exec.Command(\"./script\").Run()\n",
			"Makefile":     "all:\n\t./script\n",
			".git/config":  "[core]\nfsmonitor = ./script\n"}},
	} {
		c.files["script"] = script
		c.files["main.go"] = "package main\n\nfunc main() {}\n"
		dir := c.files.write(t)

		_, err := build(t.Context(), Source{Dir: dir, Main: dir})
		if (err != nil) != (c.wantError != "") || !strings.Contains(fmt.Sprint(err), c.wantError) {
			t.Errorf("%s: want the error %q, have %v", name, c.wantError, err)
		}
		if os.Remove(ran) == nil {
			t.Errorf("%s: the build ran the script", name)
		}
	}
}
