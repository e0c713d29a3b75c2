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

// toolchain runs the user's go command so that it does not write to the user's directory.
type toolchain struct {
	path    string
	release string // such as "go1.26.1"
	dir     string
	env     []string
	flags   []string // for go list and go build
}

// goEnv is the part of `go env` that the build needs.
type goEnv struct{ GOVERSION, GOMOD, GOWORK string }

func findToolchain(ctx context.Context, dir string) (*toolchain, goEnv, error) {
	path, err := exec.LookPath("go")
	if err != nil {
		return nil, goEnv{}, errors.New("the go command is needed to build this program, but " +
			"is not in PATH: install Go 1.21 or later from https://go.dev/dl")
	}

	t := &toolchain{path: path, dir: dir, env: []string{"GO111MODULE=on", "CGO_ENABLED=0"}}
	// GOOS=wasip1 is set only after this call, because an old toolchain would reject it.
	out, err := t.run(ctx, "env", "-json", "GOVERSION", "GOMOD", "GOWORK")
	if err != nil {
		return nil, goEnv{}, err
	}
	var env goEnv
	if err := json.Unmarshal(out, &env); err != nil {
		return nil, env, fmt.Errorf("reading the output of %s env: %w", path, err)
	}

	release, _, _ := strings.Cut(env.GOVERSION, " ")
	if release == "" || (version.IsValid(release) && version.Compare(release, minGo) < 0) {
		return nil, env, fmt.Errorf("%s is too old to build WASI modules: install Go 1.21 or "+
			"later from https://go.dev/dl", strings.TrimSpace(path+" "+release))
	}

	env.GOVERSION, t.release = release, release
	// The user's GOFLAGS are replaced, because -race or -mod would conflict with this build.
	t.env = append(t.env, "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=-buildvcs=false")
	t.flags = []string{"-trimpath"}
	return t, env, nil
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
