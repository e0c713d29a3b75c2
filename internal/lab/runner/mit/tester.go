package mit

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// This file reads from a checkout how the course's tester of that year treats the program. The
// tester itself is not compiled.

// testers returns the files of the course's tester in the student's package.
func (p *raftPackage) testers() []*sourceFile {
	return slices.DeleteFunc(slices.Clone(p.files), func(f *sourceFile) bool {
		return !f.isHarness || !courseDeclaration.Match(f.text)
	})
}

func (p *raftPackage) ownFiles() []*sourceFile {
	return slices.DeleteFunc(slices.Clone(p.files), func(f *sourceFile) bool { return f.isHarness })
}

// Since 2026 the tester runs each server in a process of its own. These declarations in the Raft
// package, or these files beside it, belong to that tester.
var (
	remoteTester = regexp.MustCompile(`(?m)^(type Rfproxy struct|func newTesterProxy\()|` +
		`\btester\.(Daemon|Tester)Clnt\b`)
	remoteFiles = []string{"tester1/daemonclnt.go", "main/raft1d.go"}
)

// edition returns the package's tests, and the number of the Raft lab if the imports reveal it. The
// module name 6.5840 is not enough, because Raft was lab 2 in 2023 and lab 3 in 2024.
func (p *raftPackage) edition(dir string) (tester step.Tester) {
	for _, f := range p.files {
		for _, declaration := range f.syntax.Decls {
			for _, name := range declaredNames(declaration) {
				if f.isTest() && strings.HasPrefix(name, "Test") {
					tester.Tests = append(tester.Tests, name)
				}
			}
		}
	}
	if p.imports("tester1") {
		tester.Lab = "3"
	} else if p.importOf("labrpc") == "6.824/labrpc" {
		tester.Lab = "2"
	}
	// Package tester1 exists since 2025, so it reveals the year if the tester's files are missing.
	tester.ReadsSnapshots = countUses(p.testers(), "ingestSnap") > 0 ||
		(len(p.testers()) == 0 && p.imports("tester1"))
	tester.Remote = slices.ContainsFunc(p.files, func(f *sourceFile) bool {
		return remoteTester.Match(f.text)
	}) || slices.ContainsFunc(remoteFiles, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, "..", name))
		return err == nil
	})
	return tester
}

// countUses returns how often the files select a field, method or function with the given name.
func countUses(files []*sourceFile, name string) (count int) {
	for _, f := range files {
		ast.Inspect(f.syntax, func(node ast.Node) bool {
			if selector, ok := node.(*ast.SelectorExpr); ok && selector.Sel.Name == name {
				count++
			}
			return true
		})
	}
	return count
}

const condInstall = "CondInstallSnapshot"

// installMode returns the name of the harness.Install value for the package in dir. The course's
// tester called CondInstallSnapshot in 2021 and 2022, but solutions of other years have it too.
func (p *raftPackage) installMode(dir string) string {
	switch {
	case countUses(p.testers(), condInstall) > 0:
		return "InstallAlways"
	case countUses(p.ownFiles(), condInstall) > 0:
		return "InstallNever"
	case servicesUse(dir, condInstall):
		return "InstallAlways"
	case countUses(p.testers(), "SnapshotValid") > 0:
		return "InstallUnlessSaved"
	}
	return "InstallUnknown"
}

// servicesUse reports whether one of the course's services, such as kvraft, in a sibling directory
// of dir contains a selector expression x.name.
func servicesUse(dir, name string) bool {
	for _, service := range []string{"kvraft", "shardkv", "kvraft1/rsm"} {
		for _, file := range goFiles(filepath.Join(dir, "..", service)) {
			text, _ := os.ReadFile(file) // an unreadable file is no evidence
			if !bytes.Contains(text, []byte(name)) {
				continue
			}
			syntax, _ := parser.ParseFile(token.NewFileSet(), file, text,
				parser.SkipObjectResolution)
			if countUses([]*sourceFile{{syntax: syntax}}, name) > 0 {
				return true
			}
		}
	}
	return false
}

// ignoresOvertaken reports whether the service must ignore a command that arrives after a snapshot
// that covers it. The tester of 2021 does. Later testers, which have ingestSnap, fail such a
// program.
func (p *raftPackage) ignoresOvertaken() bool {
	if testers := p.testers(); len(testers) > 0 {
		return countUses(testers, "ingestSnap") == 0
	}
	return slices.Contains(p.methodsOf(""), condInstall)
}

// methodsOf returns the names of the methods that the student's files declare for a type, or for
// all types if receiver is empty.
func (p *raftPackage) methodsOf(receiver string) (names []string) {
	for _, f := range p.ownFiles() {
		for _, declaration := range f.syntax.Decls {
			d, ok := declaration.(*ast.FuncDecl)
			if ok && d.Recv.NumFields() == 1 && (receiver == "" ||
				strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*") == receiver) {
				names = append(names, d.Name.Name)
			}
		}
	}
	return names
}

var (
	writingMethod = regexp.MustCompile(`^(Save|Write|Store|Persist|Set|Put|Append)`)
	courseSaves   = []string{"Save", "SaveRaftState", "SaveSnapshot", "SaveStateAndSnapshot"}
)

// otherSave returns a method of the persister that may store data besides the Raft state and the
// snapshot, or "".
func (p *raftPackage) otherSave() string {
	for _, name := range p.methodsOf("Persister") {
		if writingMethod.MatchString(name) && !slices.Contains(courseSaves, name) {
			return name
		}
	}
	return ""
}

// courseRules are the lines with which the course's labrpc names a service and ignores handlers
// that have results.
var courseRules = regexp.MustCompile(
	`(?s)\n\s*svc\.name = reflect\.Indirect\(.*\n\s*mtype\.NumOut\(\) != 0`)

// hasCustomRPC reports whether the student has changed which handlers labrpc accepts, or registers
// more services than the Raft server.
func (c *checkout) hasCustomRPC(p *raftPackage) bool {
	for _, file := range goFiles(c.locate(c.Dir, p.importOf("labrpc"))) {
		text, _ := os.ReadFile(file) // an unreadable file is no evidence
		if bytes.Contains(text, []byte("\nfunc MakeService(")) && !courseRules.Match(text) {
			return true
		}
	}
	return countUses(p.testers(), "MakeService") > 1
}
