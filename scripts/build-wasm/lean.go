package main

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// leanText says what the page leaves out of Ebitengine, and why.
//
//go:embed lean.txt
var leanText string

// engine is the module whose copy the stage is compiled against.
const engine = "github.com/hajimehoshi/ebiten/v2"

// leanFiles gives the files that stand in the place of the module's own, by name.
func leanFiles() map[string]string {
	files := map[string]string{}
	_, text, more := strings.Cut(leanText, "\n-- ")
	for more {
		var name, body string
		name, text, _ = strings.Cut(text, " --\n")
		body, text, more = strings.Cut(text, "\n-- ")
		files[name] = strings.TrimRight(body, "\n") + "\n"
	}
	return files
}

// lean copies Ebitengine without what the page does not need, and returns the path of a go.mod in
// the cache that uses the copy. The copy is made once for each version and each lean.txt. It is
// inside the checkout because Go writes its path into the program, and only a relative path is the
// same on every machine.
func lean(root, cache string) (modfile string, err error) {
	module, err := download(root, engine)
	if err != nil {
		return "", err
	}
	relative := "./bin/lean/ebiten-" + module.Version + "-" + hash([]byte(leanText))
	to := filepath.Join(root, filepath.FromSlash(relative))
	if _, err := os.Stat(to); err != nil {
		if err := copyLean(module.Dir, to); err != nil {
			return "", fmt.Errorf("making a lean copy of %s %s: %w", engine, module.Version, err)
		}
	}
	return writeModfile(root, cache, relative)
}

// module is what go says of one that it has downloaded.
type module struct{ Dir, Version, Error string }

// download gives where a module lies, and fetches it where nobody has built the project yet.
func download(root, name string) (m module, err error) {
	cmd := exec.Command("go", "mod", "download", "-json", name)
	cmd.Dir, cmd.Stderr = root, os.Stderr
	out, failed := cmd.Output()
	if err := json.Unmarshal(out, &m); err != nil {
		return m, fmt.Errorf("downloading %s: %w", name, errors.Join(failed, err))
	}
	if failed != nil || m.Error != "" {
		return m, fmt.Errorf("downloading %s: %s", name, cmp.Or(m.Error, fmt.Sprint(failed)))
	}
	return m, nil
}

// writeModfile writes a go.mod into the cache that replaces Ebitengine with the directory at the
// given path relative to root.
func writeModfile(root, cache, relative string) (string, error) {
	mod, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return "", err
	}
	sum, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		return "", err
	}
	mod = fmt.Appendf(mod, "\nreplace %s => %s\n", engine, relative)
	name := filepath.Join(cache, "stage-"+hash(append(mod, sum...)))
	return name + ".mod", errors.Join(writeChanged(name+".mod", mod),
		writeChanged(name+".sum", sum))
}

// copyLean copies the module's packages. It is written aside and renamed, so that a build that was
// stopped leaves no half copy.
func copyLean(from, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	aside, err := os.MkdirTemp(filepath.Dir(to), "_half-*") // ./... skips names that start with _
	if err != nil {
		return err
	}
	defer os.RemoveAll(aside)
	files := leanFiles()
	err = filepath.WalkDir(from, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, name)
		if err != nil {
			return err
		}
		rel = filepath.ToSlash(rel)
		if d.IsDir() {
			if rel != "." && rel != "internal" && !strings.HasPrefix(rel, "internal/") {
				return fs.SkipDir // no package that the stage imports
			}
			return os.MkdirAll(filepath.Join(aside, filepath.FromSlash(rel)), 0o755)
		}
		if _, ours := files[rel]; ours || strings.HasSuffix(rel, "_test.go") {
			return nil
		}
		body, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		return putFile(filepath.Join(aside, filepath.FromSlash(rel)), slimmed(rel, body))
	})
	if err != nil {
		return err
	}
	for name, body := range files {
		err := putFile(filepath.Join(aside, filepath.FromSlash(name)), []byte(body))
		if err != nil {
			return err
		}
	}
	if err := inuse.Rename(aside, to); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

var unnamed = regexp.MustCompile(`(?m)^const _ =`)

// watchful is how Ebitengine looks whether its sound must be suspended.
const watchful = "time.NewTicker(interval)"

// clearsScreen starts the method by which Ebitengine decides to fill the canvas before each frame.
const clearsScreen = "NeedsClearingScreen() bool {\n\treturn "

// beginsFrame starts the method that Ebitengine calls before it executes graphics commands.
const beginsFrame = "func (g *Graphics) Begin() error {\n"

// findsGamepads is how Ebitengine gets the object whose gamepads it polls, if there is one.
const findsGamepads = `js.Global().Get("navigator")`

// slimmed returns a file of Ebitengine with the edits that lean.txt describes.
func slimmed(name string, body []byte) []byte {
	switch {
	case name == "internal/builtinshader/defs.go":
		k := -1
		return unnamed.ReplaceAllFunc(body, func([]byte) []byte {
			k++
			return fmt.Appendf(nil, "const source%d =", k)
		})
	case name == "internal/ui/ui_js.go":
		return bytes.Replace(body, []byte(watchful), []byte("time.NewTicker(time.Hour)"), 1)
	case name == "internal/gamepad/gamepad_js.go":
		return bytes.Replace(body, []byte(findsGamepads), []byte("js.Undefined()"), 1)
	case name == "internal/graphicsdriver/opengl/graphics.go":
		restore := "if err := g.restore(); err != nil { return err }\n"
		body = bytes.Replace(body, []byte(beginsFrame), []byte(beginsFrame+restore), 1)
		return bytes.Replace(body, []byte(clearsScreen+"true"), []byte(clearsScreen+"false"), 1)
	case path.Ext(name) == ".go":
		quiet := `slog "` + engine + `/internal/quiet"`
		return bytes.Replace(body, []byte(`"log/slog"`), []byte(quiet), 1)
	}
	return body
}
