// Command build-wasm builds the page's programs, the stage, the engine and those that are fetched
// when they are asked for, into static/dist, and joins the page's style sheets there:
//
//	go run ./scripts/build-wasm            for working: quick, nothing compressed
//	go run ./scripts/build-wasm -release   for shipping: brotli and gzip copies of all files
//	go run ./scripts/build-wasm -site DIR  and writes the page into DIR, for a static web host
//	go run ./scripts/build-wasm -keep COMMIT  keeps what plays the links of an earlier version
//
// With -release, static/dist keeps only the compressed copies of the programs.
//
// If npm works, the build includes the CodeMirror editor (editor.go). -site fails without it.
//
// Each program's name carries the hash of its content, and manifest.json names both, so that
// browsers keep them for ever. wasm_exec.js is copied from the very Go that compiles. The stage is
// compiled against a copy of Ebitengine without what a page does not need (lean.txt). Compressed
// copies are kept in a cache by the hash of what they are copies of: only what has changed costs
// its 20 seconds again.
package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/raft/sim"
)

// programs are the page's, in the order of the manifest. The kit and the film encoder are
// fetched on demand.
var programs = [...]struct{ name, description string }{
	{"stage", "the renderer"},
	{"engine", "the simulator"},
	{"kit", "recordings, exports and the analysis board"},
	{"film", "the GIF and MP4 encoder"},
	{etcdName, "the simulator with etcd's Raft library"},
	{quickJSName, "the JavaScript interpreter"},
	{labName, "the lab, which tests your own Raft"},
	{scriptName, "the runner of scripts"},
	{diagramsName, "the sequence diagrams of printed lessons"},
}

// totalParts is the number of parts of a build: the code editor, the programs, and the content.
const totalParts = 1 + len(programs) + 1

// announce prints which part of the build starts. server/internal/tools/web/pagebuild reads these
// lines.
func announce(part int, description string) {
	fmt.Printf("  part %d of %d: %s\n", part, totalParts, description)
}

// Program is one program in manifest.json.
type Program struct {
	File  string `json:"file"`
	Bytes int    `json:"bytes"`
}

// Manifest is manifest.json, which the page reads first.
type Manifest struct {
	Stage  Program `json:"stage"`
	Engine Program `json:"engine"`
	Kit    Program `json:"kit"`
	Film   Program `json:"film"`
	Etcd   Program `json:"etcd"`  // names no file where it could not be built
	Build  string  `json:"build"` // changes when a program does

	QuickJS Program `json:"quickjs"` // runs a visitor's Raft; fetched on demand
	Lab     Program `json:"lab"`     // tests it; fetched on demand

	Script   Program `json:"script"`   // runs a visitor's script; fetched on demand
	Diagrams Program `json:"diagrams"` // draws sequence diagrams for printing; fetched on demand

	CodeMirror Program `json:"codeMirror"` // names no file in a build without npm

	Rules   int   `json:"rules"`   // sim.Version
	Earlier []int `json:"earlier"` // versions whose engines are in earlierDir
}

// all gives the programs in the order of their names.
func (m *Manifest) all() []*Program {
	return []*Program{&m.Stage, &m.Engine, &m.Kit, &m.Film, &m.Etcd, &m.QuickJS, &m.Lab, &m.Script,
		&m.Diagrams}
}

// Package static finds files by these two; a test holds them equal there and here.
const (
	packedDir  = "dist/packed"
	hashDigits = 16
)

// hash is the hash of a content as it stands in names.
func hash(body []byte) string {
	sum := sha256.Sum256(body)
	return hex.EncodeToString(sum[:])[:hashDigits]
}

// options are the command line's.
type options struct {
	root    string // the repository
	only    string
	release bool
	lines   bool
	cache   string
	site    string
	address string
	keep    string

	checkBudgets bool
}

func main() {
	var o options
	flag.StringVar(&o.root, "root", ".", "the repository's `folder`")
	flag.StringVar(&o.only, "only", "", "build only this `program`; the other one stays as it is")
	flag.BoolVar(&o.release, "release", false, "make brotli and gzip copies of all files")
	flag.BoolVar(&o.checkBudgets, "check-budgets", false,
		"fail if the first load, or with -release any download, exceeds its budget")
	flag.BoolVar(&o.lines, "lines", false,
		"let the programs know their files and lines, for who looks for a fault")
	flag.StringVar(&o.cache, "cache", "",
		"`folder` that keeps what need not be made again (default: in the user's cache)")
	flag.StringVar(&o.site, "site", "",
		"write the page into this `folder`, for a static web host")
	flag.StringVar(&o.address, "address", "",
		"where the site will be, as https://example.org/raft: needed for preview images and the sitemap")
	flag.StringVar(&o.keep, "keep", "",
		"build nothing but what plays links of this `commit`, into static/"+earlierDir)
	flag.Parse()
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, "build-wasm:", err)
		os.Exit(1)
	}
}

func run(o options) error {
	if o.keep != "" {
		return archiveEngine(o.root, o.keep)
	}
	dist := filepath.Join(o.root, "static", "dist")
	cache, err := cacheIn(o.cache)
	if err != nil {
		return err
	}
	o.cache = cache
	if err := os.MkdirAll(dist, 0o755); err != nil {
		return err
	}
	if err := restoreUncompressed(dist); err != nil {
		return err
	}
	steps, err := readStamps(dist)
	if err != nil {
		return err
	}
	m := readManifest(dist)
	announce(1, "the code editor")
	var notice string
	if m.CodeMirror, notice, err = writeCodeMirror(o, dist); err != nil {
		return err
	}
	defer fmt.Print(notice) // last, so that it is not overlooked
	for i, p := range m.all() {
		if o.only != "" && o.only != programs[i].name && (p.File != "" || p == &m.Etcd) {
			continue
		}
		announce(2+i, programs[i].description)
		if err := build(o, steps, programs[i].name, p); err != nil {
			return err
		}
	}
	announce(totalParts, "the lessons, the answers and the translations")
	if err := copyExec(dist); err != nil {
		return err
	}
	if err := join(o.root); err != nil {
		return err
	}
	if err := writeContent(o.root, dist, steps); err != nil {
		return err
	}
	m.Rules = sim.Version
	if m.Earlier, err = earlier(o.root); err != nil {
		return err
	}
	m.Build = hash([]byte(m.Stage.File + m.Engine.File))[:8]
	if err := writeManifest(dist, m); err != nil {
		return err
	}
	if err := sweep(dist, m, o.release); err != nil {
		return err
	}
	return ship(o)
}

// ship makes what only those need who give the page to others.
func ship(o options) error {
	var sizes downloadSizes
	var err error
	switch {
	case o.release:
		sizes, err = pack(o.root, o.cache)
	case o.checkBudgets:
		sizes, err = measureFirstLoad(o.root, o.cache)
	}
	if err != nil {
		return err
	}
	sizes.print()

	// The sizes depend on the version of Go, so they must not fail a user's build.
	if o.checkBudgets {
		if err := sizes.check(); err != nil {
			return err
		}
	}

	if o.site != "" {
		if err := writeSite(o); err != nil {
			return err
		}
	}

	// Delete the uncompressed WebAssembly files last, because a static site needs them too.
	if o.release {
		return removeUncompressed(filepath.Join(o.root, "static", "dist"))
	}
	return nil
}

// small leaves inlining to the runtime, to arithmetic and to our own code, where it is worth its
// bytes: elsewhere it makes the page a tenth heavier and nothing faster that counts. In the kit and
// the runner of scripts, our own code does without as well.
var small = []string{"-gcflags=all=-l", "-gcflags=runtime/...=", "-gcflags=runtime=",
	"-gcflags=internal/runtime/...=", "-gcflags=math/...="}

const ours = "-gcflags=github.com/raftarium/...="

// copying are the packages of Ebitengine through which each vertex of each frame goes: one by
// one, by functions of a line. To inline these costs 3 kB.
var copying = []string{"-gcflags=" + engine + "=", "-gcflags=" + engine + "/internal/atlas=",
	"-gcflags=" + engine + "/internal/graphicscommand="}

// build compiles a program, and sets p to its file in dist, which has the name of its content.
func build(o options, steps *stamps, name string, p *Program) error {
	var body []byte
	var err error
	if name != quickJSName {
		if body, err = compile(o, name); body == nil {
			*p = Program{}
			return err
		}
	}
	if *p == (Program{}) {
		delete(steps.steps, name) // the manifest does not name the last build's file
	}
	return steps.run(name, fmt.Sprint(hash(body), o.lines), nil, func() (err error) {
		if name == quickJSName {
			*p, err = buildQuickJS(steps.dist)
		} else {
			*p, err = writeProgram(steps.dist, name, stripped(o, name, body))
		}
		return err
	})
}

// compile returns a program's WebAssembly, or nil if this checkout cannot build it.
func compile(o options, name string) ([]byte, error) {
	raw := filepath.Join(o.root, "bin", "wasm", name+".wasm") // go links again only if it is stale
	args := append([]string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w"}, small...)
	from, dir := "./wasm/"+name, o.root
	if name != "kit" && name != scriptName && name != diagramsName {
		args = append(args, ours)
	}
	if name == "stage" {
		modfile, err := lean(o.root, o.cache)
		if err != nil {
			return nil, err
		}
		args = append(append(args, copying...), "-modfile="+modfile)
	}
	if name == etcdName {
		if from, dir = ".", etcdModule(o.root); dir == "" {
			return nil, nil
		}
	}
	cmd := exec.Command("go", append(args, "-o", mustAbs(raw), from)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("building %s: %w", name, err)
	}
	body, err := os.ReadFile(raw)
	if err != nil {
		return nil, fmt.Errorf("reading what was built of %s: %w", name, err)
	}
	return body, nil
}

// stripped returns a program without its line tables, unless the flag -lines keeps them.
func stripped(o options, name string, body []byte) []byte {
	if o.lines {
		return body
	}
	lean, err := withoutPlaces(body, runtime.Version())
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s keeps its line tables, and is a fifth larger: %v\n", name, err)
		return body
	}
	return lean
}

// writeProgram writes a program into dist, with the hash of its content in its name.
func writeProgram(dist, name string, body []byte) (Program, error) {
	p := Program{File: name + "-" + hash(body) + ".wasm", Bytes: len(body)}
	if err := inuse.WriteFile(filepath.Join(dist, p.File), body, 0o644); err != nil {
		return Program{}, fmt.Errorf("writing %s: %w", name, err)
	}
	return p, nil
}

func mustAbs(path string) string {
	abs, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	return abs
}

// copyExec takes Go's own glue from the Go that builds; of another release it would not fit.
func copyExec(dist string) error {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("asking go for GOROOT: %w", err)
	}
	from := filepath.Join(strings.TrimSpace(string(out)), "lib", "wasm", "wasm_exec.js")
	body, err := os.ReadFile(from)
	if err != nil {
		return fmt.Errorf("copying wasm_exec.js: %w", err)
	}
	return writeChanged(filepath.Join(dist, "wasm_exec.js"), body)
}

// readManifest gives the manifest of the last build as far as its programs are still there.
func readManifest(dist string) (m Manifest) {
	body, err := os.ReadFile(filepath.Join(dist, "manifest.json"))
	if err != nil || json.Unmarshal(body, &m) != nil {
		return Manifest{}
	}
	for _, p := range m.all() {
		if _, err := os.Stat(filepath.Join(dist, p.File)); err != nil {
			*p = Program{}
		}
	}
	return m
}

func writeManifest(dist string, m Manifest) error {
	body, err := json.MarshalIndent(m, "", "\t")
	if err != nil {
		return fmt.Errorf("writing manifest.json: %w", err)
	}
	return writeChanged(filepath.Join(dist, "manifest.json"), append(body, '\n'))
}

// writeChanged writes a file unless it says so already, so that go build has nothing to embed anew.
func writeChanged(name string, body []byte) error {
	if old, err := os.ReadFile(name); err == nil && slices.Equal(old, body) {
		return nil
	}
	if err := inuse.WriteFile(name, body, 0o644); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
}

// sweep removes programs of older builds, and compressed copies unless they are wanted.
func sweep(dist string, m Manifest, release bool) error {
	entries, err := os.ReadDir(dist)
	if err != nil {
		return fmt.Errorf("sweeping %s: %w", dist, err)
	}
	var errs []error
	for _, e := range entries {
		name := strings.TrimSuffix(strings.TrimSuffix(e.Name(), ".br"), ".gz")
		isProgram := strings.HasSuffix(name, ".wasm")
		old := isProgram && !slices.ContainsFunc(m.all(), func(p *Program) bool {
			return p.File == name
		})
		old = old || strings.HasPrefix(name, codeMirrorPrefix) && name != m.CodeMirror.File
		if old || isProgram && name != e.Name() && !release {
			errs = append(errs, inuse.Remove(filepath.Join(dist, e.Name())))
		}
	}
	if !release {
		errs = append(errs, inuse.RemoveAll(filepath.Join(dist, filepath.Base(packedDir))))
	}
	return errors.Join(errs...)
}
