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

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// builder builds the web UI from the module version that this binary was built from.
type builder struct {
	module, version string
	cacheDir        string // the cache directory for the built UI

	notice []string // the lines in which the build explained that it lacks CodeMirror
}

// newBuilder reads the module path and version from the binary's build info. It fails for a binary
// that was built in a source checkout, which has no downloadable version.
func newBuilder() (*builder, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Sum == "" {
		return nil, errors.New("this program was built in a checkout before its page; run " +
			"'make run' there, which builds both and starts a cluster")
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return &builder{module: info.Main.Path, version: info.Main.Version,
		cacheDir: filepath.Join(cache, "raftarium", "page-"+info.Main.Version)}, nil
}

// done reports whether the cache already holds the built UI.
func (b *builder) done() bool {
	_, err := os.Stat(filepath.Join(b.cacheDir, "dist", "manifest.json"))
	return err == nil
}

// partStart marks the lines in which scripts/build-wasm announces the next part of the build.
const partStart = "  part "

// noticeStart marks the notice that scripts/build-wasm prints last if npm is missing or fails.
const noticeStart = "[!] "

// build compiles the web UI and moves the result into the cache. It works in a copy of the source,
// because the module cache is read-only.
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

	if err := os.MkdirAll(filepath.Dir(b.cacheDir), 0o755); err != nil {
		return fmt.Errorf("making the cache: %w", err)
	}
	// Build next to the cache, because the final rename cannot cross file systems.
	work, err := os.MkdirTemp(filepath.Dir(b.cacheDir), "building-*")
	if err != nil {
		return fmt.Errorf("making a folder to build in: %w", err)
	}
	defer os.RemoveAll(work)
	if err := copyTree(source, work); err != nil {
		return fmt.Errorf("copying the source: %w", err)
	}

	step("compiling the build tool")
	if err := b.compile(ctx, work, step); err != nil {
		return err
	}

	err = inuse.Rename(filepath.Join(work, "static"), b.cacheDir)
	if err != nil && !b.done() { // another process may have filled the cache first
		return fmt.Errorf("keeping the page: %w", err)
	}
	return nil
}

// source downloads this binary's source if necessary, and returns its directory in the module
// cache.
func (b *builder) source(ctx context.Context) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", b.module+"@"+b.version)
	cmd.Dir = os.TempDir() // ignore any go.mod in the user's working directory
	out, failed := cmd.Output()
	var m struct{ Dir, Error string }
	if err := json.Unmarshal(out, &m); err != nil || m.Dir == "" {
		return "", fmt.Errorf("fetching the source of %s@%s: %s", b.module, b.version,
			cmp.Or(m.Error, stderr(failed)))
	}
	return m.Dir, nil
}

// stderr returns the standard error output of a failed command, or the text of err if there is
// none.
func stderr(err error) string {
	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		return strings.TrimSpace(string(exit.Stderr))
	}
	return fmt.Sprint(err)
}

// compile runs scripts/build-wasm in the directory work.
func (b *builder) compile(ctx context.Context, work string, step func(string)) error {
	cmd := exec.CommandContext(ctx, "go", "run", "./scripts/build-wasm")
	cmd.Dir = work
	killGroupOnCancel(cmd)
	var errOutput strings.Builder
	cmd.Stderr = &errOutput

	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting the build: %w", err)
	}

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if b.notice != nil || strings.HasPrefix(lines.Text(), noticeStart) {
			b.notice = append(b.notice, lines.Text())
		}
		if strings.HasPrefix(lines.Text(), partStart) {
			step("building " + strings.TrimSpace(lines.Text()))
		}
	}

	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("building it from %s@%s failed: %w\n%s", b.module, b.version, err,
			errOutput.String())
	}
	return nil
}

// copyTree copies a directory tree, and makes the copy writable by its owner.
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
