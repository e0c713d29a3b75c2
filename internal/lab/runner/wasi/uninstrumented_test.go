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

// futureGo is a go command of a later release, whose compiler accepts every program.
const futureGo = `#!/bin/sh
case $1 in
env) echo '{"GOVERSION":"go1.99.0","GOMOD":"'"$PWD"'/go.mod"}' ;;
build) while [ "$1" != -o ]; do shift; done; : >"$2" ;;
*) exec %q "$@" ;;
esac
`

func TestSyntaxThatOnlyTheCompilerKnowsIsAnError(t *testing.T) {
	realGo, err := exec.LookPath("go")
	if err != nil || runtime.GOOS == "windows" {
		t.Skip("needs the go command and a shell")
	}
	dir := tree{"go.mod": "module app\ngo 1.21\n", "bin/go": fmt.Sprintf(futureGo, realGo),
		"main.go": "package main\nfunc main() {}\n",
		"new.go":  "package main\n\nfunc f() { repeat 3 times {} }\n"}.write(t)
	t.Setenv("PATH", filepath.Join(dir, "bin")+":"+os.Getenv("PATH"))
	_, err = build(t.Context(), Source{Dir: dir, Main: dir})
	for _, want := range []string{"new.go compiles", "line 3",
		"update raftarium to a build made with go1.99.0"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, have %v", want, err)
		}
	}
}

func TestInstrumentationThatDoesNotCompileIsReported(t *testing.T) {
	testenv.SkipIfShort(t) // builds several Go programs
	shadow := func(name string) (*buildResult, error) {
		dir := tree{"main.go": "package main\nfunc main() {}\n" +
			"func f(" + name + " int) { for { main() } }\n"}.write(t)
		return build(t.Context(), Source{Dir: dir, Main: dir})
	}
	if _, err := shadow("raftariumHooks"); err == nil ||
		!strings.Contains(err.Error(), "main.go:3") ||
		!strings.Contains(err.Error(), "update raftarium") {
		t.Errorf("without loop hooks: %v", err)
	}
	result, err := shadow("raftariumMarkers")
	if err != nil {
		t.Fatal(err)
	}
	if result.marked != nil || !strings.Contains(result.whyUnmarked, "main.go:") {
		t.Errorf("the reason for the missing markers is %q", result.whyUnmarked)
	}
}
