package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// deep panics some calls deep, and tells what it has seen of its callers.
const deep = `package main

import (
	"fmt"
	"runtime"
)

type tree[T any] struct{ left *tree[T]; leaf T }

func (t *tree[T]) deepest(f func()) {
	if t.left == nil {
		f()
		return
	}
	t.left.deepest(f)
}

func catch(where string) { fmt.Println("caught in", where, recover()) }

func falls(where string) {
	defer catch(where)
	panic("a stone")
}

func main() {
	falls("a call with words")
	t := &tree[string]{leaf: "x"}
	for range 10_000 {
		t = &tree[string]{left: t}
	}
	t.deepest(func() { runtime.GC(); fmt.Println("the stack is read") })
	_, file, line, ok := runtime.Caller(0)
	fmt.Println(file, line, ok)
	defer func() { fmt.Println("caught", recover()); panic("the end") }()
	var none []int
	none[len(t.leaf)]++
}
`

// A program without its places still collects garbage, grows stacks, recovers, and names the
// functions in its last words. That another version of Go writes the same table is held by this.
func TestProgramsRunWithoutTheirLines(t *testing.T) {
	testenv.Slow(t)
	node := testenv.Node(t)
	dir := t.TempDir()
	program := filepath.Join(dir, "deep.wasm")
	if err := os.WriteFile(filepath.Join(dir, "deep.go"), []byte(deep), 0o644); err != nil {
		t.Fatal(err)
	}
	// With the flags of the page's programs, Go can reuse their compiled standard library.
	cmd := exec.Command("go", slices.Concat([]string{"build", "-trimpath", "-ldflags=-s -w"}, small,
		[]string{"-o", program, filepath.Join(dir, "deep.go")})...)
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	whole, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	lean, err := withoutPlaces(whole, runtime.Version())
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(lean, []byte("deep.go")) {
		t.Error("it still names its files")
	}
	if err := os.WriteFile(program, lean, 0o644); err != nil {
		t.Fatal(err)
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	lib := filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec_node.js")
	out, err := exec.Command(node, lib, program).CombinedOutput()
	for _, want := range []string{"the stack is read", "? 0 true",
		"caught in a call with words a stone", "caught runtime error: index out",
		"panic: the end", "main.main("} {
		if !strings.Contains(string(out), want) {
			t.Errorf("it does not say %q but: %s", want, out)
		}
	}
	if err == nil {
		t.Error("it ends as if nothing had been")
	}
}

// Another release of Go may keep its tables elsewhere: its programs stay whole.
func TestUnknownReleasesKeepTheirLines(t *testing.T) {
	for _, version := range []string{"go1.28.1", "go1.260", "devel go1.27-0123456789"} {
		_, err := withoutPlaces(nil, version)
		if err == nil || !strings.Contains(err.Error(), version) {
			t.Errorf("%s: %v", version, err)
		}
	}
}

func TestWhatIsNoProgramIsSaid(t *testing.T) {
	for _, program := range []string{"", "\x00asm\x01\x00\x00\x00",
		"\x00asm\x01\x00\x00\x00\x0b\x01\x00", "\x00asm\x01\x00\x00\x00\x0b\x09\x01\x00"} {
		if _, err := withoutPlaces([]byte(program), runtime.Version()); err == nil {
			t.Errorf("%q has lost its lines", program)
		}
	}
}
