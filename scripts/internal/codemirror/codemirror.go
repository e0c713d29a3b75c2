// Package codemirror bundles the JavaScript in this directory with CodeMirror 6, for the web UI's
// code editor. The packages that package-lock.json pins are installed in a temporary directory, so
// the checkout never contains them. No package's install script runs.
//
// To update a package, edit package.json, run 'npm install --package-lock-only --ignore-scripts
// --omit-lockfile-registry-resolved' here, and then run 'go run ./scripts/licenses'.
//
// Do not use @codemirror/view 6.44.3. When it reads an edit back from the DOM, it drops the line
// break after the placeholder for the lines above the viewport. The browser test
// TestCodeMirrorCompletesFoldsAndUndoes fails with a version that has this bug.
//
// esbuild comes from npm too, because as a Go module it would be compiled even by builds that
// cannot use it. CodeMirror runs in a shadow root, where its styles need no exception from the
// content security policy.
package codemirror

import (
	"context"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

//go:embed package.json package-lock.json *.js
var sources embed.FS

// ErrNoNPM reports that npm is missing.
var ErrNoNPM = errors.New("npm is not installed")

// Key returns a hash of the sources and the lock file, which together determine the bundle.
func Key() string {
	sum := sha256.New()
	entries, _ := sources.ReadDir(".") // embedded files can always be read
	for _, e := range entries {
		body, _ := sources.ReadFile(e.Name())
		fmt.Fprintf(sum, "%s %d\n%s", e.Name(), len(body), body)
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// Bundle installs the packages and returns the bundle, a JavaScript module.
func Bundle(ctx context.Context) (bundle []byte, err error) {
	err = WithPackages(ctx, func(dir string) error {
		if err := npm(ctx, dir, "run", "bundle"); err != nil {
			return err
		}
		bundle, err = os.ReadFile(filepath.Join(dir, "bundle.js"))
		return err
	})
	return bundle, err
}

// WithPackages calls use with a temporary directory that contains the sources and node_modules.
func WithPackages(ctx context.Context, use func(dir string) error) error {
	if _, err := exec.LookPath("npm"); err != nil {
		return ErrNoNPM
	}
	dir, err := os.MkdirTemp("", "raftarium-codemirror-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, sources); err != nil {
		return err
	}
	// By default npm retries for over a minute when there is no network. esbuild is a development
	// dependency whose binary is an optional one, and the user's settings may omit both.
	err = npm(ctx, dir, "ci", "--ignore-scripts", "--include=dev", "--include=optional",
		"--prefer-offline", "--no-audit", "--no-fund", "--fetch-retries=1",
		"--fetch-retry-mintimeout=1000", "--fetch-timeout=20000")
	if err != nil {
		return err
	}
	return use(dir)
}

// npm runs npm in dir. Its error contains the first lines that npm printed.
func npm(ctx context.Context, dir string, args ...string) error {
	const maxLines = 6
	args = append(args, "--loglevel=error", "--no-update-notifier")
	cmd := exec.CommandContext(ctx, "npm", args...)
	cmd.Dir = dir
	cmd.WaitDelay = time.Second // a child of npm may keep the output open
	out, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return fmt.Errorf("'npm %s' did not finish in time", args[0])
	}
	lines := strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' || r == '\r' })
	lines = append([]string{err.Error()}, lines[:min(len(lines), maxLines)]...)
	return fmt.Errorf("'npm %s' failed: %s", args[0], strings.Join(lines, "\n    "))
}

// Packages returns the versions of the packages that the bundle can contain, by their directories
// below that of [WithPackages], such as "node_modules/@codemirror/view".
func Packages() (map[string]string, error) {
	body, err := fs.ReadFile(sources, "package-lock.json")
	if err != nil {
		return nil, err
	}
	var lock struct {
		Packages map[string]struct {
			Version string
			Dev     bool
		}
	}
	if err := json.Unmarshal(body, &lock); err != nil {
		return nil, fmt.Errorf("reading package-lock.json: %w", err)
	}
	versions := map[string]string{}
	for dir, p := range lock.Packages {
		if dir != "" && !p.Dev {
			versions[dir] = p.Version
		}
	}
	return versions, nil
}
