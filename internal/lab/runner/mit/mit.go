// Package mit runs an unmodified solution of the Raft lab of MIT's course 6.5840 (formerly 6.824).
//
// Package wasi builds the student's package with an overlay. The overlay replaces the course's
// packages labrpc, labgob and tester1 with the versions in the directory guest, hides the course's
// test harness, and adds a main package that runs our own harness. That harness exchanges the
// messages defined in step/course.go.
package mit

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi"
	"github.com/raftarium/raftarium/internal/lab/step"
)

//go:embed guest/codec/plan.go guest/codec/encode.go guest/codec/decode.go guest/codec/scanner.go
//go:embed guest/codec/gob.go guest/harness guest/labgob guest/labrpc guest/raftapi guest/tester
//go:embed guest/codec/warnings.go guest/adapt/applymsg.go guest/adapt/methods.go
//go:embed guest/adapt/persister.go
var guest embed.FS

const (
	// guestImport is the import path of the directory guest in this repository.
	guestImport = "github.com/raftarium/raftarium/internal/lab/runner/mit/guest"
	// supportDir is the directory that the overlay adds to the student's module and package.
	supportDir = wasi.SupportDir
)

// Open builds the Raft package that Find returns for dir. Machine code is cached in cacheDir,
// unless that is empty. If the package does not compile, the error is a *wasi.CompileError.
func Open(ctx context.Context, dir, cacheDir string) (step.Program, error) {
	found, ok := Find(dir)
	if !ok {
		return nil, fmt.Errorf("%s has no package with the lab's func Make: name a checkout of "+
			"the course, or its raft directory", dir)
	}
	found, err := wasi.Resolve(found)
	if err != nil {
		return nil, err
	}

	workspace, err := wasi.WorkspaceModules(ctx, found)
	if err != nil {
		return nil, err
	}
	c, err := prepare(found, workspace)
	if err != nil {
		return nil, fmt.Errorf("reading the package in %s: %w", found, err)
	}

	program, err := wasi.Load(ctx, c.Source, cacheDir)
	if err != nil {
		return nil, err
	}

	// This is checked after the build, because a syntax error can hide methods from the parser.
	if !slices.Contains(methodNames(c.parsed, 0), "GetState") ||
		!slices.Contains(methodNames(c.parsed, 1), "Start") {
		return nil, errors.Join(fmt.Errorf("the package in %s lacks the method GetState() or "+
			"Start(command): keep these as the course declares them", found), program.Close())
	}
	return program, nil
}

// prepare creates the overlay and the build description for the student's package in dir.
// The workspace is the result of wasi.WorkspaceModules.
func prepare(dir string, workspace map[string]string) (*checkout, error) {
	p, err := readPackage(dir)
	if err != nil {
		return nil, err
	}
	c := &checkout{
		Dir:       dir,
		Main:      filepath.Join(dir, supportDir, "main"),
		Overlay:   p.withoutCourseFiles(),
		Support:   map[string][]byte{},
		Name:      path.Join(filepath.Base(filepath.Dir(dir)), filepath.Base(dir)),
		Interface: step.Course,
		Tester:    p.edition(dir),
	}
	c.findModule(p, workspace)
	if err := c.resolveImports(dir, map[string]bool{}); err != nil {
		return nil, err
	}
	c.addGuest("codec", filepath.Join(c.root, supportDir, "codec"))
	c.addGuest("adapt", filepath.Join(c.root, supportDir, "adapt"))
	c.addGuest("harness", filepath.Join(c.root, supportDir, "harness"))
	c.addMain(p)
	return c, nil
}

// addGuest overlays dir with the named package from guest, and hides the existing Go files in dir.
func (c *checkout) addGuest(name, dir string) {
	for _, existing := range goFiles(dir) {
		c.Overlay[existing] = nil
	}
	entries, _ := fs.ReadDir(guest, "guest/"+name) // embedded files can always be read
	for _, entry := range entries {
		c.Support[filepath.Join(dir, entry.Name())] = c.guestFile(name + "/" + entry.Name())
	}
}

func (c *checkout) guestFile(name string) []byte {
	text, _ := guest.ReadFile("guest/" + name)
	return bytes.ReplaceAll(text, []byte(guestImport), []byte(c.module+"/"+supportDir))
}

const mainTemplate = `//go:build go1.21

package main

import (
	"reflect"

	%q
	raft %q
)

func main() {
	harness.Run(harness.Program{
		Make:             raft.%s,
		MakePersister:    %s,
		OtherSave:        %q,
		Install:          harness.%s,
		IgnoresOvertaken: %t,
		CustomRPC:        %t,
		Declarations:     %#v,
		Methods: func(rf reflect.Value) map[string]reflect.Value {
			return map[string]reflect.Value{%s}
		},
	})
}
`

// seedSetting is a source file that makes rand.Seed a no-op on Go 1.24 and later. In the course's
// tester all servers share one generator, so their timeouts differ even with a constant seed.
// Here each server has its own generator, and a constant seed would make the timeouts equal.
const seedSetting = `//go:build go1.24

//go:debug randseednop=1
package main
`

func (c *checkout) addMain(p *raftPackage) {
	persister := "nil"
	switch {
	case p.declares("MakePersister"):
		persister = "func() any { return raft.MakePersister() }"
	case !p.declares("Persister") && !p.imports("tester1"):
		c.Support[filepath.Join(c.Dir, supportDir+"_persister.go")] = bytes.Replace(
			c.guestFile("tester/persister.go"), []byte("package tester"),
			[]byte("package "+p.name), 1)
	}
	c.Constructor = cmp.Or(p.constructor, "Make")
	var methods []byte
	for _, name := range methodNames(c.parsed, 2) {
		methods = fmt.Appendf(methods, "%q: rf.MethodByName(%[1]q), ", name)
	}
	c.Support[filepath.Join(c.Main, "main.go")] = fmt.Appendf(nil, mainTemplate,
		c.module+"/"+supportDir+"/harness", c.importPath(c.Dir), c.Constructor,
		persister, p.otherSave(), p.installMode(c.Dir), p.ignoresOvertaken(), c.hasCustomRPC(p),
		p.declarations(), methods)
	c.Support[filepath.Join(c.Main, "seed.go")] = []byte(seedSetting)
}
