package target

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestAPathNeverRunsOutsideTheSandbox uses programs that create the file "ran" if they are run.
func TestAPathNeverRunsOutsideTheSandbox(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the programs need a shell and symbolic links")
	}
	dir, bin := t.TempDir(), t.TempDir()
	t.Chdir(dir)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))

	ran := filepath.Join(dir, "ran")
	shell := fmt.Sprintf("#!/bin/sh\n: >%q\n", ran)
	node := fmt.Sprintf("require('fs').writeFileSync(%q, '');\n", ran)
	const class = "class Raft extends Server {\n}\n"
	for name, text := range map[string]string{
		"raft": shell, "raft.sh": shell, "marked.sh": shell + marker + "\n",
		"raft.py": fmt.Sprintf("open(%q, 'w')\n", ran),
		"raft.js": node, "own.js": node + "class Server {}\n" + class, "unmarked.js": node + class,
		"folder/main": shell, "folder/index.js": node, "folder/Makefile": "all:\n\t./main\n",
		filepath.Join(bin, "installed"): shell,
	} {
		err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o700))
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("raft.sh", "link"); err != nil {
		t.Fatal(err)
	}

	for path, want := range map[string]string{
		"raft":        "raftarium lab --seed 7 -- ./raft",
		"raft.sh":     "runs without a sandbox",
		"raft.py":     "raftarium lab --seed 7 -- ./raft.py",
		"link":        "raftarium lab --seed 7 -- ./link",
		"folder/main": "raftarium lab --seed 7 -- folder/main",
		"raft.js":     "restore its first line",
		"own.js":      "own.js was not run",
		"unmarked.js": "unmarked.js:1: ", // the sandbox has no require
		"marked.sh":   "marked.sh:1: ",   // the sandbox reads it as JavaScript
		"folder":      "has neither of the two interfaces",
		"installed":   "installed was not found",
	} {
		target := Target{Path: path, Flags: []string{"--seed", "7"}}
		program, err := target.Build(t.Context())
		if err == nil {
			program.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, have %v", path, want, err)
		}
		if os.Remove(ran) == nil {
			t.Errorf("%s ran outside the sandbox", path)
		}
	}
}
