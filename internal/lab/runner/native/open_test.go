package native

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
)

func TestCommandsAreMatchedWithShims(t *testing.T) {
	t.Chdir(t.TempDir())
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	for name, content := range map[string]string{
		bin + "/python3": "", bin + "/python3.12": "", bin + "/node": "", bin + "/uv": "",
		bin + "/py": "",
		"a.py":      "", "a.mjs": "", "old": "#!/usr/bin/env python\n",
		"flags": "#!/usr/bin/env -S python3.12 -u\n", "js": "#!/nowhere/node\r\n",
		"uv.py": "#!/usr/bin/env -S uv run\n", "shell": "#!/bin/sh\n",
	} {
		perm := os.FileMode(0o700)
		if strings.HasPrefix(name, "a.") {
			perm = 0o600
		}
		if err := os.WriteFile(name, []byte(content), perm); err != nil {
			t.Fatal(err)
		}
	}
	for line, want := range map[string]string{
		"python3 a.py":                  "Python: python3 | a.py",
		"python3.12 -u -X dev a.py -v":  "Python: python3.12 -u -X dev | a.py -v",
		"py -3.12 -u a.py":              "Python: py -3.12 -u | a.py",
		"python3 -m pkg":                "Python: python3 | -m pkg",
		"a.py":                          "Python: python3 | a.py",
		"./old":                         "Python: python3 | old",
		"./flags x":                     "Python: python3.12 -u | flags x",
		"a.mjs":                         "Node.js: node | a.mjs",
		"./js":                          "Node.js: node | js",
		"node --no-warnings -r x a.mjs": "Node.js: node --no-warnings -r x | a.mjs",
		"python3 -c pass":               ": python3 |",
		"node -e 1":                     ": node |",
		"./uv.py":                       ": uv.py |",
		"./shell":                       ": shell |",
	} {
		c, err := resolve(strings.Fields(line))
		words := slices.Concat([]string{string(c.language) + ":", c.path}, c.flags,
			[]string{"|"}, c.target)
		for i, word := range words {
			words[i] = filepath.Base(word)
		}
		if got := strings.Join(words, " "); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
}

func TestAPythonThatDoesNotWorkIsPassedOver(t *testing.T) {
	stub := writeFile(t, "python3", "#!/bin/sh\nexit 49\n", 0o700)
	working := writeFile(t, "python", "#!/bin/sh\n", 0o700)
	t.Setenv("PATH", filepath.Dir(stub)+string(filepath.ListSeparator)+filepath.Dir(working))
	if c, err := resolve([]string{writeFile(t, "raft.py", "", 0o600)}); c.path != working {
		t.Errorf("got %q, %v; want %q", c.path, err, working)
	}
}

func TestAMissingCommandGetsOneSentenceWithTheRemedy(t *testing.T) {
	interpreter := testenv.Python(t)
	script := writeFile(t, "raft.py", "", 0o600)
	plain := writeFile(t, "server", "", 0o600)
	ruby := writeFile(t, "raft.rb", "#!/usr/bin/env ruby\n", 0o700)
	t.Setenv("PATH", t.TempDir())
	for want, command := range map[string][]string{
		"write it after --":                   nil,
		"python3 was not found: install Pyth": {script},
		"node was not found: install Node.js": {"node", "raft.js"},
		"install it, or give its path":        {"java"},
		"build the program":                   {"./target/raft"},
		"chmod +x":                            {plain},
		"asks for ruby":                       {ruby},
		"is a directory":                      {"testdata"},
		"write ./open_test.go":                {"open_test.go"},
		"correct the path of the script":      {interpreter, "missing.py"},
	} {
		_, err := Open(t.Context(), command, Options{})
		if err == nil || !strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got %v, want %q", command, err, want)
		}
	}
}

func TestAProgramThatDoesNotStartIsAnErrorInTheInterpretersWords(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, c := range []struct {
		interpreter, file, content string
		opt                        Options
		want                       []string
	}{
		{testenv.Python(t), "a.py", "\ndef f(:\n", Options{},
			[]string{`a.py", line 2`, "^", "SyntaxError"}},
		{testenv.Node(t), "a.mjs", "\nlet let\n", Options{}, []string{"a.mjs:2", "^", "SyntaxError"}},
		{"sh", "a.sh", "echo hello; exit 4", Options{},
			[]string{"before it answered init (exit status 4)", "hello"}},
		{"sh", "a.sh", "echo hello; read a; read b", Options{},
			[]string{"one line of JSON"}},
		{"sh", "a.sh", "read a; read b", Options{Step: true}, []string{"the field wake"}},
	} {
		l := defaultLimits
		if strings.Contains(c.content, "read b") {
			l.start = 500 * time.Millisecond
		}
		c.opt.CacheDir = cacheDir
		command := []string{c.interpreter, writeFile(t, c.file, c.content, 0o600)}
		_, err := open(t.Context(), command, c.opt, l)
		for _, want := range c.want {
			if err == nil || !strings.Contains(err.Error(), want) ||
				strings.Contains(err.Error(), "shim") {
				t.Errorf("%q: got %v, want %q", c.content, err, want)
			}
		}
	}
}

func TestWhatAShimCannotRunFallsBackToRealTime(t *testing.T) {
	testenv.Slow(t)
	for reason, code := range map[string]string{
		"it uses another process (a.py:2)": "import os, threading\n" +
			"threading.Timer(5, lambda: os.system('true')).start()\n",
		"it failed under the shim: AssertionError": "import io, sys\n" +
			"assert isinstance(sys.stdin, io.TextIOWrapper)\n",
	} {
		command := []string{testenv.Python(t), writeFile(t, "a.py", code+pythonEcho, 0o600)}
		p := mustOpen(t, command, Options{}, defaultLimits)
		if info := p.Info(); !info.RealTime || info.Mode != "in real time, because "+reason {
			t.Errorf("got %+v, want %q", info, reason)
		}
		boot(t, p, step.Boot{})
	}
}

func TestAProgramThatReadsAFileAtItsStartRunsInTheUsersDirectory(t *testing.T) {
	testenv.Slow(t)
	path := writeFile(t, "a.py", "open('testdata/cases.py')\n"+pythonEcho, 0o600)
	boot(t, openShimmed(t, []string{testenv.Python(t), path}, defaultLimits), step.Boot{})
}
