package pagebuild

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
)

// builder builds the page from the source of this very program.
type builder struct {
	module, version string
	kept            string // the folder where the page is or will be
}

// newBuilder finds out which source the program was built from. The error says where to get a page.
func newBuilder() (*builder, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Sum == "" {
		return nil, errors.New("this program was built in a checkout before its page; run " +
			"'make page' there, build the program again, and start it")
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return &builder{info.Main.Path, info.Main.Version,
		filepath.Join(cache, "raftarium", "page-"+info.Main.Version)}, nil
}

// done reports whether an earlier start has built the page.
func (b *builder) done() bool {
	_, err := os.Stat(filepath.Join(b.kept, "dist", "manifest.json"))
	return err == nil
}

// programs are what comes after each program whose name scripts/build-wasm prints.
var programs = map[string]string{
	"stage-":  "the engine, which simulates",
	"engine-": "the kit, which reads recordings",
}

// build compiles the page in a copy of the source, as the module cache cannot be written to, and
// keeps the result.
func (b *builder) build(ctx context.Context, step func(string)) error {
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("building it needs Go, which is not on the PATH; install Go, or a " +
			"package of Raftarium that has the page")
	}
	step("fetching the source of " + b.version)
	source, err := b.source(ctx)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(b.kept), 0o755); err != nil {
		return fmt.Errorf("making the cache: %w", err)
	}
	work, err := os.MkdirTemp(filepath.Dir(b.kept), "building-*")
	if err != nil {
		return fmt.Errorf("making a folder to build in: %w", err)
	}
	defer os.RemoveAll(work)
	if err := copyTree(source, work); err != nil {
		return fmt.Errorf("copying the source: %w", err)
	}
	step("building the stage, which draws")
	if err := b.compile(ctx, work, step); err != nil {
		return err
	}
	err = os.Rename(filepath.Join(work, "static"), b.kept)
	if err != nil && !b.done() { // another start may have been quicker
		return fmt.Errorf("keeping the page: %w", err)
	}
	return nil
}

// source returns the folder of the module cache that holds the program's own source.
func (b *builder) source(ctx context.Context) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", b.module+"@"+b.version)
	cmd.Dir = os.TempDir() // the version counts, whatever module the user stands in
	out, failed := cmd.Output()
	var m struct{ Dir, Error string }
	if err := json.Unmarshal(out, &m); err != nil || m.Dir == "" {
		return "", fmt.Errorf("fetching the source of %s@%s: %s", b.module, b.version,
			cmp.Or(m.Error, stderr(failed)))
	}
	return m.Dir, nil
}

// stderr returns what a command that failed said.
func stderr(err error) string {
	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		return strings.TrimSpace(string(exit.Stderr))
	}
	return fmt.Sprint(err)
}

// compile runs the project's own build of the page.
func (b *builder) compile(ctx context.Context, work string, step func(string)) error {
	cmd := exec.CommandContext(ctx, "go", "run", "./scripts/build-wasm")
	cmd.Dir = work
	endTogether(cmd)
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting the build: %w", err)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		for prefix, next := range programs {
			if strings.HasPrefix(lines.Text(), prefix) {
				step("building " + next)
			}
		}
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("building it from %s@%s failed: %w\n%s", b.module, b.version, err,
			said.String())
	}
	return nil
}

// copyTree copies files and folders, writable for their owner.
func copyTree(from, to string) error {
	return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		if d.IsDir() {
			return os.MkdirAll(filepath.Join(to, rel), 0o755)
		}
		body, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(to, rel), body, 0o644)
	})
}
