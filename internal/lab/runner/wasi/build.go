package wasi

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

//go:embed guest/hooks.go
var hooksSource []byte

// hooksPackage is the directory in the user's module to which the overlay adds guest/hooks.go.
const hooksPackage = "raftariumhooks"

// buildResult is a compiled WebAssembly module, with information about its source files.
type buildResult struct {
	binary  []byte
	code    userCode
	marked  *markedCode  // nil if the program has no line markers
	points  []step.Point // by the number that is passed to the hook Point
	loops   []string     // see loopHooks.sites
	sources []string     // the directories of the user's packages
	// whyUnmarked is the compiler's error for the line markers, if marked is nil.
	whyUnmarked string
}

// builder holds the state of one build.
type builder struct {
	Source
	tool      *toolchain
	temp      string
	hooksPath string            // the import path of the hooks
	files     map[string][]byte // the overlay before loops are instrumented
	copies    map[string]string // maps each temporary copy to the path of the user's file
}

// listedPackage is the part of the output of `go list` that the build needs.
type listedPackage struct {
	Dir, ImportPath, Name string
	GoFiles               []string
	Module                struct{ Main bool }
}

func build(ctx context.Context, source Source) (*buildResult, error) {
	tool, env, err := findToolchain(ctx, source.Dir)
	if err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp("", "raftarium-build-")
	if err != nil {
		return nil, fmt.Errorf("creating a directory for the build: %w", err)
	}
	defer os.RemoveAll(temp)
	b := &builder{Source: source, tool: tool, temp: temp,
		files: map[string][]byte{}, copies: map[string]string{}}
	if err := b.chooseModule(ctx, env); err != nil {
		return nil, err
	}
	result, err := b.build(ctx)
	if failed := (*CompileError)(nil); errors.As(err, &failed) {
		failed.Output = b.restoreNames(failed.Output)
	}
	return result, err
}

// chooseModule finds the main module, or creates a go.mod if there is none. It adds the hooks and
// the support files to the module's overlay.
func (b *builder) chooseModule(ctx context.Context, env goEnv) (err error) {
	var goMod []byte
	inWorkspace := false
	if b.Root != "" || env.GOMOD == "" || env.GOMOD == os.DevNull {
		b.Root = cmp.Or(b.Root, b.Dir)
		b.Module = cmp.Or(b.Module, guessModule(b.Root))
		language := cmp.Or(version.Lang(env.GOVERSION), minGo)
		goMod = fmt.Appendf(nil, "module %q\n\ngo %s\n", b.Module, language[len("go"):])
		b.files[filepath.Join(b.Root, "go.mod")] = goMod
	} else {
		if goMod, err = os.ReadFile(env.GOMOD); err != nil {
			return err
		}
		b.Root, b.Module = filepath.Dir(env.GOMOD), ModulePath(goMod)
		if env.hasWorkspace() {
			if inWorkspace, err = b.tool.useWorkspace(ctx, env.GOWORK, b.Root, b.temp); err != nil {
				return err
			}
		}
	}

	b.hooksPath = b.Module + "/" + hooksPackage
	maps.Copy(b.files, b.Overlay)

	b.Support = maps.Clone(b.Support)
	if b.Support == nil {
		b.Support = map[string][]byte{}
	}
	b.Support[filepath.Join(b.Root, hooksPackage, "hooks.go")] = hooksSource
	b.Support[filepath.Join(b.Root, hooksPackage, "markers.go")] = markersSource
	b.Support[filepath.Join(b.Root, hooksPackage, "pauses.go")] = pausesSource
	b.Support[filepath.Join(b.Root, hooksPackage, "goroutines.go")] = goroutinesSource
	for path, text := range b.Support {
		b.files[path] = bytes.ReplaceAll(text, []byte(HooksImport), []byte(b.hooksPath))
	}

	if inWorkspace {
		return nil
	}
	return b.tool.useModule(b.Root, goMod, b.temp)
}

// guessModule returns a module path for a directory without go.mod. If a file imports a path that
// ends with the name of a subdirectory, the part before that name is used as the module path.
func guessModule(root string) string {
	entries, _ := os.ReadDir(root) // the go command reports an unreadable directory
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, entry.Name()), nil,
			parser.ImportsOnly)
		if err != nil {
			continue
		}
		for _, spec := range file.Imports {
			path, _ := strconv.Unquote(spec.Path.Value)
			for i := range len(path) {
				if path[i] != '/' || path[0] == '.' {
					continue
				}
				if info, err := os.Stat(filepath.Join(root, path[i:])); err == nil && info.IsDir() {
					return path[:i]
				}
			}
		}
	}
	return "program"
}

func (b *builder) build(ctx context.Context) (*buildResult, error) {
	packages, err := b.list(ctx)
	if err != nil {
		return nil, err
	}
	// "go list -e" succeeds even if it cannot load the main package. If it has listed no Go files
	// for that package, run the compiler to get an error that explains why.
	if len(packages) == 0 || len(packages[len(packages)-1].GoFiles) == 0 {
		if _, err := b.compile(ctx, b.files); err != nil {
			return nil, err
		}
	}
	if len(packages) == 0 || packages[len(packages)-1].Name != "main" {
		return nil, fmt.Errorf("%s is not a Go main package: name the directory that has func main",
			b.Dir)
	}

	b.files[filepath.Join(b.Main, hooksPackage+".go")] =
		fmt.Appendf(nil, "package main\n\nimport _ %q\n", b.hooksPath)
	result, hooked, err := b.instrument(packages)
	if syntax := (scanner.ErrorList)(nil); errors.As(err, &syntax) {
		return nil, b.explainSyntaxError(ctx, syntax[0], packages)
	}
	if err != nil {
		return nil, err
	}

	result.points = b.addPoints(packages, hooked)
	var marked map[string][]byte
	result.marked, marked = b.mark(packages, hooked)
	result.binary, err = b.compilePortable(ctx, marked, packages)
	if failed := (*CompileError)(nil); errors.As(err, &failed) {
		result.marked, result.whyUnmarked = nil, b.firstDiagnostic(failed)
		result.binary, err = b.compileUnmarked(ctx, hooked)
	}
	return result, err
}

// compilePortable is like compile, but tries again with portable code if a dependency fails.
func (b *builder) compilePortable(ctx context.Context, files map[string][]byte,
	own []listedPackage) ([]byte, error) {
	binary, err := b.compile(ctx, files)
	if failed := (*CompileError)(nil); errors.As(err, &failed) && failedInDependency(failed, own) {
		// Libraries that predate wasip1, such as logrus, select portable code with this build tag.
		b.tool.flags = append(b.tool.flags, "-tags=appengine")
		return b.compile(ctx, files)
	}
	return binary, err
}

// failedInDependency reports whether the compile error is in a package that is not the user's own.
func failedInDependency(failed *CompileError, own []listedPackage) bool {
	for line := range strings.Lines(failed.Output) {
		path, isHeading := strings.CutPrefix(strings.TrimSpace(line), "# ")
		if isHeading &&
			!slices.ContainsFunc(own, func(p listedPackage) bool { return p.ImportPath == path }) {
			return true
		}
	}
	return false
}

// list returns the user's packages that the program depends on. The main package comes last.
func (b *builder) list(ctx context.Context) ([]listedPackage, error) {
	out, err := b.run(ctx, b.files, "list", "-e", "-deps",
		"-json=Dir,ImportPath,Name,GoFiles,Module")
	if err != nil {
		return nil, err
	}
	var packages []listedPackage
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("reading the output of go list: %w", err)
		}
		if p.Module.Main {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

// instrument analyses the user's files, and returns an overlay in which their loops call the hooks.
// If it cannot parse a file, the error is a scanner.ErrorList.
func (b *builder) instrument(packages []listedPackage) (*buildResult, map[string][]byte, error) {
	result, hooked := &buildResult{code: userCode{}}, maps.Clone(b.files)
	loops := loopHooks{importPath: b.hooksPath}
	for _, p := range packages {
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			if b.Support[path] != nil {
				continue
			}

			text, err := b.read(path)
			if err != nil {
				return nil, nil, err
			}
			fset := token.NewFileSet()
			file, err := parser.ParseFile(fset, path, text, parser.SkipObjectResolution)
			if err != nil {
				return nil, nil, err
			}

			shown := filepath.ToSlash(b.relative(path))
			if changed := loops.insert(fset, file, shown, text); changed != nil {
				hooked[path] = changed
			}

			result.code[p.ImportPath+"/"+name] = userFile{name: shown,
				lockedAt: lockedLines(fset, file)}
			if !slices.Contains(result.sources, p.Dir) {
				result.sources = append(result.sources, p.Dir)
			}
		}
	}

	result.loops = loops.sites
	return result, hooked, nil
}

func (b *builder) read(path string) ([]byte, error) {
	if text := b.files[path]; text != nil {
		return text, nil
	}
	return os.ReadFile(path)
}

func (b *builder) compile(ctx context.Context, files map[string][]byte) ([]byte, error) {
	output := filepath.Join(b.temp, "program.wasm")
	// Without a build ID, a change to a comment does not invalidate the cached machine code.
	if _, err := b.run(ctx, files, "build", "-ldflags=-buildid=", "-o", output); err != nil {
		return nil, err
	}
	return os.ReadFile(output)
}

// run runs a go subcommand on the main package, with files as the overlay.
func (b *builder) run(ctx context.Context, files map[string][]byte,
	args ...string) ([]byte, error) {
	replace := map[string]string{}
	for path, text := range files {
		replace[path] = ""
		if text == nil {
			continue
		}
		replace[path] = filepath.Join(b.temp, fmt.Sprint(len(b.copies), "-", filepath.Base(path)))
		b.copies[replace[path]] = path
		if err := os.WriteFile(replace[path], text, 0o600); err != nil {
			return nil, err
		}
	}
	overlay := filepath.Join(b.temp, "overlay.json")
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err == nil {
		err = os.WriteFile(overlay, text, 0o600)
	}
	if err != nil {
		return nil, err
	}
	target := "./" + filepath.ToSlash(b.relative(b.Main))
	return b.tool.run(ctx, slices.Concat(args, b.tool.flags,
		[]string{"-overlay=" + overlay, target})...)
}

// restoreNames replaces the names of temporary copies in the compiler's output with the user's.
func (b *builder) restoreNames(output string) string {
	b.copies[filepath.Join(b.temp, "go.mod")] = filepath.Join(b.Root, "go.mod")
	for copied, path := range b.copies {
		name := b.relative(path)
		if filepath.Dir(name) == "." {
			name = "." + string(filepath.Separator) + name
		}
		output = strings.NewReplacer(b.relative(copied), name, copied, name).Replace(output)
	}
	return output
}

func (b *builder) relative(path string) string {
	if relative, err := filepath.Rel(b.Dir, path); err == nil {
		return relative
	}
	return path
}
