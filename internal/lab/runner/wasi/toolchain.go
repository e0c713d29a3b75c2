package wasi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// minGo is the first release that has the wasip1 port.
const minGo = "go1.21"

// noSwitching stops the go command from running another toolchain. The go command quotes this
// setting in its error if a module needs a later release.
const noSwitching = "GOTOOLCHAIN=local"

// toolchain runs the user's go command so that it does not write to the user's directory.
type toolchain struct {
	path    string
	release string // such as "go1.26.1"
	dir     string
	env     []string
	flags   []string // for go list and go build
}

// goEnv is the part of `go env` that the build needs.
type goEnv struct{ GOVERSION, GOROOT, GOMOD, GOWORK string }

// findToolchain returns the user's toolchain, set up to build the program in dir.
func findToolchain(ctx context.Context, dir string) (*toolchain, goEnv, error) {
	t, err := installedToolchain(ctx)
	if err != nil {
		return nil, goEnv{}, err
	}

	// The user's GOFLAGS are replaced, because -race or -mod would conflict with this build.
	// Without -buildvcs=false, git would run in dir, where its settings can name programs.
	t.dir = dir
	t.env = append(t.env, "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=-buildvcs=false")
	t.flags = []string{"-trimpath"}

	env, err := t.readEnv(ctx, "GOMOD", "GOWORK")
	env.GOVERSION = t.release
	return t, env, err
}

// installedToolchain returns the toolchain that the user's PATH and settings select.
//
// The toolchain runs outside the sandbox, so the tested program must not choose it. A go.mod or
// go.work file can name another go command, and so can the files that the shims of version managers
// read in their working directory. The go command in the PATH is therefore run only once, in its
// own directory. All later calls go directly to its GOROOT, with toolchain switching turned off.
func installedToolchain(ctx context.Context) (*toolchain, error) {
	path, err := exec.LookPath("go")
	if err != nil {
		return nil, errors.New("the go command is needed to build this program, but " +
			"is not in PATH: install Go 1.21 or later from https://go.dev/dl")
	}

	// GOOS=wasip1 is not set yet, because an old toolchain would reject it.
	t := &toolchain{path: path, dir: filepath.Dir(path),
		env: []string{"GO111MODULE=on", "CGO_ENABLED=0"}}
	env, err := t.readEnv(ctx, "GOVERSION", "GOROOT")
	if err != nil {
		return nil, err
	}

	release, _, _ := strings.Cut(env.GOVERSION, " ")
	if release == "" || (version.IsValid(release) && version.Compare(release, minGo) < 0) {
		return nil, fmt.Errorf("%s is too old to build WASI modules: install Go 1.21 or "+
			"later from https://go.dev/dl", strings.TrimSpace(path+" "+release))
	}

	t.path = filepath.Join(env.GOROOT, "bin", "go")
	t.release = release
	t.env = append(t.env, "GOROOT="+env.GOROOT, noSwitching)
	return t, nil
}

// readEnv returns the named variables of `go env`.
func (t *toolchain) readEnv(ctx context.Context, names ...string) (env goEnv, err error) {
	out, err := t.run(ctx, append([]string{"env", "-json"}, names...)...)
	if err != nil {
		return env, err
	}
	if err := json.Unmarshal(out, &env); err != nil {
		return env, fmt.Errorf("reading the output of %s env: %w", t.path, err)
	}
	return env, nil
}

// run returns the standard output of the go command. If the command fails with a message, the
// error is a *CompileError.
func (t *toolchain) run(ctx context.Context, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, t.path, args...)
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), t.env...)
	cmd.WaitDelay = time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	switch {
	case err == nil:
		return out, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case strings.Contains(stderr.String(), noSwitching):
		return nil, &CompileError{Output: stderr.String() + "The lab does not let a program " +
			"choose its toolchain. Install that release of Go, or name it in GOTOOLCHAIN.\n"}
	case stderr.Len() > 0:
		return nil, &CompileError{Output: stderr.String()}
	}
	return nil, fmt.Errorf("running %s %s: %w", t.path, args[0], err)
}

// useModule points the go command at copies of go.mod and go.sum in temp, which it may modify.
func (t *toolchain) useModule(root string, goMod []byte, temp string) error {
	t.env = append(t.env, "GOWORK=off")
	if isVendored(root) {
		return nil // the go command does not update a vendored module
	}
	modFile := filepath.Join(temp, "go.mod")
	t.flags = append(t.flags, "-mod=mod", "-modfile="+modFile)
	if err := copyIfExists(filepath.Join(root, "go.sum"), temp); err != nil {
		return err
	}
	return os.WriteFile(modFile, bytes.TrimPrefix(goMod, byteOrderMark), 0o600)
}

var byteOrderMark = []byte("\uFEFF")

func isVendored(root string) bool {
	_, err := os.Stat(filepath.Join(root, "vendor", "modules.txt"))
	return err == nil
}

func copyIfExists(path, dir string) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, filepath.Base(path)), data, 0o600)
}

// ModulePath returns the path that a go.mod file declares, or "" if it declares none.
func ModulePath(goMod []byte) string {
	for line := range strings.Lines(string(bytes.TrimPrefix(goMod, byteOrderMark))) {
		line, _, _ = strings.Cut(line, "//")
		if words := strings.Fields(line); len(words) == 2 && words[0] == "module" {
			return strings.Trim(words[1], "\"`")
		}
	}
	return ""
}
