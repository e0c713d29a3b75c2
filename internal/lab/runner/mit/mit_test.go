package mit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
)

// tempDir holds the checkouts that several tests share.
var tempDir string

func TestMain(m *testing.M) {
	var err error
	if tempDir, err = os.MkdirTemp("", "mit-test-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(tempDir)
	m.Run()
}

type tree map[string]string

func (files tree) write(root string) string {
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, []byte(text), 0o600)); err != nil {
			panic(err)
		}
	}
	return root
}

func toySource() string {
	text, err := os.ReadFile("testdata/toy/raft.go")
	if err != nil {
		panic(err)
	}
	return string(text)
}

// newLayout builds testdata/toy in the course layout of 2025 and later. The course's own files are
// deliberately invalid, so the build fails unless the overlay hides them.
var newLayout = sync.OnceValues(func() (step.Program, error) {
	return Open(context.Background(), tree{
		"src/go.mod":           "module 6.5840\n\ngo 1.21\n",
		"src/labrpc/labrpc.go": "package labrpc\nvar _ = broken\n",
		"src/tester1/net.go":   "package tester\nvar _ = broken\n",
		"src/raft1/raft.go":    toySource(),
		"src/raft1/test.go":    "package raft\nfunc makeTest() { x.ingestSnap(m.SnapshotValid) }\n",
		"src/raft1/server.go": "package raft\nimport (\n\"broken\"\n\"strings\"\n)\n" +
			"type rfsrv struct{ broken.T }\nfunc helper() string { return strings.ToLower(word) }\n",
		"src/raft1/raft_test.go": "package raft\nimport \"testing\"\nconst word = \"HELP\"\n" +
			"func TestBroken(t *testing.T) { broken() }\n",
	}.write(filepath.Join(tempDir, "new")), "")
})

// oldLayout builds testdata/toy in an old course layout: relative imports, no go.mod, and the
// persister and harness inside the Raft package. The student has also written a config.go and
// renamed Make.
var oldLayout = sync.OnceValues(func() (step.Program, error) {
	source := strings.NewReplacer(`"6.5840/raftapi"`, "", `"6.5840/tester1"`, `"./notes"`,
		"6.5840", "..", "raftapi.", "", "tester.P", "P", "tester.", "notes.",
		"func Make", "func New", "&reply) // call", `&reply, "extra")`).Replace(toySource())
	return Open(context.Background(), tree{
		"my lab/src/raft/raft.go": source,
		"my lab/src/raft/config.go": `package raft
			func helper() string { return "help" }
			type ApplyMsg struct {
				CommandValid, SnapshotValid bool
				Command interface{}
				CommandIndex, SnapshotTerm, SnapshotIndex int
				Snapshot []byte
			}
			type Persister struct{ state, snapshot []byte }
			func (p *Persister) Save(a, b []byte) { p.state, p.snapshot = a, b }
			func (p *Persister) ReadRaftState() []byte { return p.state }
			func (p *Persister) ReadSnapshot() []byte { return p.snapshot }`,
		"my lab/src/raft/harness.go": "package raft\nfunc make_config() { x.CondInstallSnapshot() }\n",
		"my lab/src/raft/notes/notes.go": "package notes\n" +
			"func Annotate(a, b, c string) { println(a + \": \" + b + \": \" + c) }\n",
	}.write(filepath.Join(tempDir, "old")), "")
})

func TestFind(t *testing.T) {
	const lab = "package raft\nfunc Make(peers []*labrpc.ClientEnd,\n\tme int) {}\n"
	root := tree{
		"a/b/src/raft/raft.go":     lab,
		"a/b/src/raft1/raft.go":    lab + "// more code\n",
		"a/b/src/paxos/paxos.go":   "package paxos\nfunc Make(peers []string) {}\n",
		"a/raft-old/raft.go":       lab,
		"renamed/myraft/x.go":      lab,
		"hidden/.git/raft/raft.go": lab,
		"other/kvraft/server.go": "package kvraft\n" +
			"func StartKVServer(servers []*labrpc.ClientEnd, p *raft.Persister) {}\n",
		"other/raft/raft.go": "package main\nfunc main() {}\n",
	}.write(t.TempDir())
	for path, want := range map[string]string{
		".": "a/b/src/raft1", "a/b": "a/b/src/raft1", "a/b/src/raft": "a/b/src/raft",
		"renamed": "renamed/myraft", "hidden": "", "other": "", "a/b/src/paxos": "", "missing": "",
	} {
		dir, ok := Find(filepath.Join(root, path))
		if ok != (want != "") || ok && dir != filepath.Join(root, want) {
			t.Errorf("in %s: want %q, have %q, %v", path, want, dir, ok)
		}
	}
}

func TestCompileErrorNamesTheStudentsFile(t *testing.T) {
	testenv.Slow(t)
	for body, want := range map[string]string{
		"for { missing() }": "raft.go:3:40: undefined: missing\n",
		"if {":              "raft.go:3:37: syntax error: missing condition in if statement\n",
	} {
		_, err := Open(t.Context(), tree{"raft/raft.go": fmt.Sprintf("package raft\n"+
			"import \"../labrpc\"\nfunc Make(_ []*labrpc.ClientEnd){%s}\n", body)}.
			write(t.TempDir()), "")
		want = "# course/raft\n." + string(filepath.Separator) + want
		if failed := (*wasi.CompileError)(nil); !errors.As(err, &failed) ||
			!strings.HasPrefix(failed.Output, want) {
			t.Errorf("want %q, have %q", want, err)
		}
	}
}

// The student's package ends with an error that the compiler reports only after it has found and
// compiled all imports. This avoids the cost of linking and loading each layout.
func TestImportsFromOtherModulesAreResolved(t *testing.T) {
	testenv.Slow(t)
	const body = "\nfunc Make(_ []*labrpc.ClientEnd) { missing() }\n"
	for name, files := range map[string]tree{
		"go.work": {
			"go.work":       "go 1.21\nuse (\n./raft\n./labrpc\n./lib/v1\n)\n",
			"raft/go.mod":   "module example.com/raft\ngo 1.21\n",
			"raft/raft.go":  `package raft; import ("labrpc"; _ "example.com/raft/util/x")` + body,
			"lib/v1/go.mod": "module example.com/raft/util\ngo 1.21\n",
			"lib/v1/x/x.go": `package x; import _ "labrpc"`,
		},
		"replace": {
			"raft/go.mod":  "module raft\nrequire labrpc v0.0.0\nreplace labrpc => ../labrpc\n",
			"raft/raft.go": `package raft; import "labrpc"` + body,
		},
	} {
		files["labrpc/go.mod"] = "module labrpc\ngo 1.21\n"
		files["labrpc/labrpc.go"] = "package labrpc\nvar _ = broken\n"
		_, err := Open(t.Context(), files.write(t.TempDir()), "")
		if err == nil || !strings.HasSuffix(err.Error(), "raft.go:2:36: undefined: missing\n") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
