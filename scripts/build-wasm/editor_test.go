package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// fakeNPM makes a shell script the only program on the PATH, or none if the script is empty.
func fakeNPM(t *testing.T, script string) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if script == "" {
		return
	}
	err := os.WriteFile(filepath.Join(dir, "npm"), []byte("#!/bin/sh\n"+script), 0o700)
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyASiteNeedsCodeMirror(t *testing.T) {
	for script, want := range map[string][]string{
		"":                        {"npm is not installed", "Install Node.js"},
		"echo no network; exit 1": {"no network", "can reach its registry"},
	} {
		fakeNPM(t, script)
		p, notice, err := writeCodeMirror(options{cache: t.TempDir()}, t.TempDir())
		if err != nil || p.File != "" || !strings.Contains(notice, "is a plain text box") {
			t.Errorf("npm %q: got %+v, the notice %q and the error %v", script, p, notice, err)
		}
		_, _, err = writeCodeMirror(options{cache: t.TempDir(), site: "site"}, t.TempDir())
		if err == nil {
			t.Fatalf("npm %q: a site was built without CodeMirror", script)
		}
		for _, part := range want {
			if !strings.Contains(notice, part) || !strings.Contains(err.Error(), part) {
				t.Errorf("%q is missing from the notice %q or from the error %q", part, notice, err)
			}
		}
	}
}

func TestAnNPMThatHangsIsStopped(t *testing.T) {
	fakeNPM(t, "while :; do :; done")
	_, err := cachedCodeMirror(t.TempDir(), 50*time.Millisecond)
	if err == nil || !strings.Contains(err.Error(), "did not finish in time") {
		t.Errorf("got the error %v", err)
	}
}

func TestCodeMirrorIsInstalledWithoutScriptsAndCached(t *testing.T) {
	fakeNPM(t, `case "$*" in
		"ci --ignore-scripts "*) test -f package-lock.json ;;
		"run bundle "*) echo "export {}" >bundle.js ;;
		*) exit 1 ;;
		esac`)
	o := options{cache: t.TempDir(), site: "site"}
	for _, build := range []string{"with npm", "from the cache"} {
		dist := t.TempDir()
		p, notice, err := writeCodeMirror(o, dist)
		body, _ := os.ReadFile(filepath.Join(dist, p.File))
		if err != nil || notice != "" || string(body) != "export {}\n" || !isLabFile("dist/"+p.File) {
			t.Errorf("%s: %s has %q; the notice is %q, the error %v", build, p.File, body, notice, err)
		}
		fakeNPM(t, "")
	}
}
