package wasi

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

type tree map[string]string

func (files tree) write(t *testing.T) string {
	t.Helper()
	root, err := Resolve(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	root = filepath.Join(root, "my code")
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, []byte(text), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func readTree(root string) tree {
	files := tree{}
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, _ fs.DirEntry, _ error) error {
		if text, err := os.ReadFile(filepath.Join(root, name)); err == nil {
			files[name] = string(text)
		}
		return nil
	})
	return files
}

func TestLayoutsBuildWithoutChanges(t *testing.T) {
	testenv.SkipIfShort(t) // builds several Go programs
	const (
		main = "package main\n\nimport \"example.com/lib/x\"\n\nfunc main() { for { x.F() } }\n"
		lib  = "package x\n\nfunc F() { for range []int{1} {} }\n"
	)
	for name, c := range map[string]struct {
		files tree
		user  []string
	}{
		"no go.mod, CRLF and BOM": {tree{
			"app/main.go": "\uFEFF" + strings.ReplaceAll(main, "\n", "\r\n"), "app/x/x.go": lib,
		}, []string{"main.go", "x/x.go"}},
		"go.mod lacks a library that predates wasip1": {tree{
			"lib/x/unix.go": "//go:build !appengine\n\npackage x\n\nvar _ = isTerminal\n",
			"go.mod":        "module app\ngo 1.15\nreplace example.com/lib => ./lib\n",
			"app/main.go":   main, "lib/go.mod": "module example.com/lib\n", "lib/x/x.go": lib,
		}, []string{"main.go"}},
		"workspace": {tree{
			"go.work":    "go 1.21\nuse ./app\nuse ./lib\n",
			"app/go.mod": "module app\ngo 1.21\n", "app/main.go": main,
			"lib/go.mod": "module example.com/lib\ngo 1.21\n", "lib/x/x.go": lib,
		}, []string{"../lib/x/x.go", "main.go"}},
		"vendor, outside the workspace": {tree{
			"go.work":    "go 1.21\n",
			"app/go.mod": "module app\ngo 1.21\nrequire example.com/lib v1.0.0\n", "app/main.go": main,
			"app/vendor/modules.txt":            "# example.com/lib v1.0.0\n## explicit\nexample.com/lib/x\n",
			"app/vendor/example.com/lib/x/x.go": lib,
		}, []string{"main.go"}},
	} {
		t.Run(name, func(t *testing.T) {
			root := c.files.write(t)
			dir := filepath.Join(root, "app")
			result, err := build(t.Context(), Source{Dir: dir, Main: dir})
			if err != nil {
				t.Fatal(err)
			}
			var user []string
			for _, file := range result.code {
				user = append(user, file.name)
			}
			if slices.Sort(user); !slices.Equal(user, c.user) {
				t.Errorf("the user's files are %q", user)
			}
			if !strings.Contains(string(result.binary), hooksPackage+".Poll") {
				t.Error("the loops have no hooks")
			}
			if after := readTree(root); !maps.Equal(after, c.files) {
				t.Errorf("the directory now has %q", after)
			}
		})
	}
}

func TestEveryFormOfLoopGetsAHook(t *testing.T) {
	testenv.Slow(t)
	dir := tree{"main.go": `package main // comment
const debug, time = 1, 2
func f() bool { return true }
func forever() int { for { f() } }
func main() {
outer:
	for f() { for ;f(); { continue outer } }
	for ;; { if f() { break } }
	for(f()){}
	for func() bool { for f() {}; return f() }() {}
	if f() { goto outer }
	switch { case f(): goto outer }
	forever()
}
`}.write(t)
	result, err := build(t.Context(), Source{Dir: dir, Main: dir})
	if err != nil || !strings.Contains(string(result.binary), hooksPackage+".Poll") {
		t.Errorf("the build with hooks failed: %v", err)
	}
}

func TestCompileErrorIsTheCompilersOutput(t *testing.T) {
	testenv.Slow(t)
	dir := tree{"go.mod": "module app\ngo 1.21\n",
		"main.go": "package main\n\nfunc main() {\n\tfor { missing() }\n}\n"}.write(t)
	_, err := Open(t.Context(), dir, "")
	want := "# app\n." + string(filepath.Separator) + "main.go:4:8: undefined: missing\n"
	if failed := (*CompileError)(nil); !errors.As(err, &failed) || failed.Output != want {
		t.Errorf("want %q, have %q", want, err)
	}
}

func TestOtherErrorsNameTheRemedy(t *testing.T) {
	root := tree{"lib/lib.go": "package lib\n",
		"old/go": "#!/bin/sh\necho '{\"GOVERSION\":\"go1.20.3\"}'\n"}.write(t)
	check := func(dir, want string) {
		t.Helper()
		_, err := Open(t.Context(), filepath.Join(root, dir), "")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("want one line with %q, have %v", want, err)
		}
	}
	check("lib", "name the directory that has func main")
	check("lib/lib.go", "is not a directory")
	t.Setenv("PATH", root)
	check("lib", "is not in PATH: install Go 1.21")
	if runtime.GOOS != "windows" {
		t.Setenv("PATH", filepath.Join(root, "old"))
		check("lib", "go1.20.3 is too old")
	}
}
