package wasi

// This file supports programs whose modules are joined by a go.work file.

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// workspace is the part of a go.work file that the build needs. Its directories are absolute.
type workspace struct {
	Go      string
	Use     []struct{ DiskPath string }
	Replace []struct {
		Old, New struct{ Path, Version string }
	}
}

func (e goEnv) hasWorkspace() bool { return e.GOWORK != "" && e.GOWORK != "off" }

// WorkspaceModules returns the directory of each module, by module path, in the workspace that the
// go command uses for the package in dir. It returns nil if the package is not in a workspace.
func WorkspaceModules(ctx context.Context, dir string) (map[string]string, error) {
	tool, env, err := findToolchain(ctx, dir)
	if err != nil || !env.hasWorkspace() {
		return nil, err
	}
	work, err := tool.readWorkspace(ctx, env.GOWORK)
	if err != nil || !work.uses(filepath.Dir(env.GOMOD)) {
		return nil, err
	}
	modules := map[string]string{}
	for _, use := range work.Use {
		goMod, err := os.ReadFile(filepath.Join(use.DiskPath, "go.mod"))
		if err != nil {
			return nil, fmt.Errorf("reading a module that %s uses: %w", env.GOWORK, err)
		}
		modules[ModulePath(goMod)] = use.DiskPath
	}
	return modules, nil
}

func (t *toolchain) readWorkspace(ctx context.Context, goWork string) (*workspace, error) {
	out, err := t.run(ctx, "work", "edit", "-json", goWork)
	if err != nil {
		return nil, err
	}
	var work workspace
	if err := json.Unmarshal(out, &work); err != nil {
		return nil, fmt.Errorf("reading %s: %w", goWork, err)
	}
	absolute := func(path string) string {
		if filepath.IsAbs(path) {
			return filepath.Clean(path)
		}
		return filepath.Join(filepath.Dir(goWork), path)
	}
	for i, use := range work.Use {
		work.Use[i].DiskPath = absolute(use.DiskPath)
	}
	for i, r := range work.Replace {
		if r.New.Version == "" {
			work.Replace[i].New.Path = absolute(r.New.Path)
		}
	}
	return &work, nil
}

// uses reports whether the module in root is a part of the workspace.
func (w *workspace) uses(root string) bool {
	for _, use := range w.Use {
		if use.DiskPath == root {
			return true
		}
	}
	return false
}

// useWorkspace makes the go command use a copy of go.work in temp, because it may add checksums to
// go.work.sum. It reports false if the module in root is not a part of the workspace.
func (t *toolchain) useWorkspace(ctx context.Context, goWork, root, temp string) (bool, error) {
	work, err := t.readWorkspace(ctx, goWork)
	if err != nil || !work.uses(root) {
		return false, err
	}
	if isVendored(filepath.Dir(goWork)) {
		return true, nil
	}
	var text []byte
	if work.Go != "" {
		text = fmt.Appendf(text, "go %s\n", work.Go)
	}
	for _, use := range work.Use {
		text = fmt.Appendf(text, "use %q\n", use.DiskPath)
	}
	for _, r := range work.Replace {
		text = fmt.Appendf(text, "replace %q %s => %q %s\n",
			r.Old.Path, r.Old.Version, r.New.Path, r.New.Version)
	}
	t.env = append(t.env, "GOWORK="+filepath.Join(temp, "go.work"))
	if err := copyIfExists(filepath.Join(filepath.Dir(goWork), "go.work.sum"), temp); err != nil {
		return false, err
	}
	return true, os.WriteFile(filepath.Join(temp, "go.work"), text, 0o600)
}
