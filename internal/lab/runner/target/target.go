// Package target builds the program that the user names, with the runner that fits it.
package target

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/runner/mit"
	"github.com/raftarium/raftarium/internal/lab/runner/native"
	"github.com/raftarium/raftarium/internal/lab/runner/wasi"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// Target is the program to test, given either as a path or as a command line.
type Target struct {
	Path    string   // runs in a sandbox, or not at all
	Command []string // runs with the user's permissions
	Flags   []string // the flags of 'raftarium lab', for a command that an error suggests
	native.Options
}

// Build builds the target, or prepares its command. The caller must close the program.
func (t *Target) Build(ctx context.Context) (step.Program, error) {
	if len(t.Command) > 0 {
		return native.Open(ctx, t.Command, t.Options)
	}

	info, err := os.Stat(t.Path)
	if err != nil {
		return nil, fmt.Errorf("%s was not found: name your checkout of the course or a Go "+
			"program's directory, or put a command after --, which runs it without a sandbox",
			t.Path)
	}

	dir := t.Path
	if !info.IsDir() {
		if filepath.Ext(t.Path) != ".go" {
			if !isScript(t.Path) {
				return nil, t.refusal()
			}
			return t.BuildScript(ctx, levels.Final())
		}
		dir = filepath.Dir(t.Path)
	}

	program, err := t.buildGo(ctx, dir)
	if failed := (*wasi.CompileError)(nil); errors.As(err, &failed) {
		return nil, fmt.Errorf("%s does not compile:\n%w", t.Path, err)
	} else if err != nil {
		return nil, err
	}
	return withEnvironment{program, t.Env}, nil
}

// PackageWarning returns a text that names the Raft package that Build chooses and the other
// packages, if t.Path has several solutions of the MIT lab. Otherwise it returns "".
func (t *Target) PackageWarning() string {
	chosen, ok := mit.Find(t.Path)
	if !ok {
		return ""
	}
	others := mit.OtherPackages(t.Path, chosen)
	if len(others) == 0 {
		return ""
	}
	return fmt.Sprintf("There are %d Raft packages. The lab tests only %s. To test another, pass "+
		"its directory: %s", len(others)+1, chosen, strings.Join(others, ", "))
}

// buildGo builds the MIT lab or the Go program in dir for the sandbox.
func (t *Target) buildGo(ctx context.Context, dir string) (step.Program, error) {
	if course, ok := mit.Find(dir); ok {
		return mit.Open(ctx, course, t.CacheDir)
	}
	if !mayBeMain(dir) {
		return nil, fmt.Errorf("%s has neither of the two interfaces that the lab supports: a "+
			"solution of the MIT 6.5840 lab, whose func Make takes []*labrpc.ClientEnd, or a "+
			"program with func main that speaks Maelstrom's lin-kv protocol. Put a program in "+
			"another language after --, as in 'raftarium lab -- python3 raft.py'; it then runs "+
			"without a sandbox. A Raft library with another interface needs an adapter: see "+
			`"Other interfaces" in docs/lab.md`, dir)
	}
	return wasi.Open(ctx, dir, t.CacheDir)
}

// mayBeMain reports whether dir has a Go file of package main, or one whose package clause has an
// error that the compiler should report.
func mayBeMain(dir string) bool {
	files, _ := os.ReadDir(dir)
	return slices.ContainsFunc(files, func(f os.DirEntry) bool {
		if filepath.Ext(f.Name()) != ".go" {
			return false
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, f.Name()), nil,
			parser.PackageClauseOnly)
		return err != nil || file.Name.Name == "main"
	})
}
