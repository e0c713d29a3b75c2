// Command licenses writes static/licenses.txt, which contains the licences and notices of all
// third-party code in the binary and the page. Identical texts are printed once.
//
//	go run ./scripts/licenses          writes the file
//	go run ./scripts/licenses -check   fails if the file is out of date
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const file = "static/licenses.txt"

// separator is the line before each licence.
var separator = strings.Repeat("=", 80)

func main() {
	check := flag.Bool("check", false, "compare instead of writing")
	flag.Parse()
	text, err := generate()
	if err == nil && *check {
		var current []byte
		if current, err = os.ReadFile(file); err == nil && !bytes.Equal(current, text) {
			err = fmt.Errorf("%s is out of date: run go run ./scripts/licenses", file)
		}
	} else if err == nil {
		err = os.WriteFile(file, text, 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

// builds lists the distributed programs by platform. For the WebAssembly build of etcd's Raft
// library, only the library's own licence is included, because its dependencies are replaced with
// stubs (wasm/etcd/lean).
var builds = []struct{ os, arch, dir, packages, only string }{
	{"linux", "amd64", ".", "./server/cmd/raftarium", ""},
	{"darwin", "arm64", ".", "./server/cmd/raftarium", ""},
	{"windows", "amd64", ".", "./server/cmd/raftarium", ""},
	{"js", "wasm", ".", "./wasm/...", ""},
	{"js", "wasm", "wasm/etcd", ".", "go.etcd.io/raft/v3"},
}

// notice is a licence text and the dependencies that it applies to.
type notice struct {
	text  string
	parts []string // each formatted as "module version: file"
}

const head = `Raftarium is licensed under the Apache License 2.0. The program and the page contain
parts of the following projects, under the licences and with the notices below. The page
contains a modified copy of Ebitengine; scripts/build-wasm/lean.txt in Raftarium's source lists
the changed files. Both contain a modified copy of QuickJS-NG, from go-quickjs-wasi-reactor;
internal/lab/quickjs/confined describes the changes. That build includes parts of wasi-libc, musl
and cloudlibc, and tables made from Unicode's data files. Unicode's notice also applies to the
character tables of Go and of the code editor.
`

// generate returns the contents of licenses.txt.
func generate() ([]byte, error) {
	parts, err := notices()
	if err != nil {
		return nil, err
	}
	byText := map[string]*notice{}
	for _, part := range slices.Sorted(maps.Keys(parts)) {
		text := parts[part]
		if byText[text] == nil {
			byText[text] = &notice{text: text}
		}
		byText[text].parts = append(byText[text].parts, part)
	}
	all := slices.SortedFunc(maps.Values(byText), func(a, b *notice) int {
		return cmp.Compare(a.parts[0], b.parts[0])
	})
	var out bytes.Buffer
	fmt.Fprint(&out, head)
	for _, n := range all {
		fmt.Fprintf(&out, "\n%s\n%s\n\n%s\n", separator, strings.Join(n.parts, "\n"),
			n.text)
	}
	return out.Bytes(), nil
}

// listedPackage is the output of 'go list -json' for one package.
type listedPackage struct {
	Dir    string
	Module *struct {
		Path, Version, Dir string
		Main               bool
	}
}

// notices returns all licence texts, keyed by dependency and file. For each linked package it
// searches the package's directory and its parents up to the module root.
func notices() (map[string]string, error) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("asking go for GOROOT: %w", err)
	}

	all := map[string]string{}
	if err := add(all, "Go", strings.TrimSpace(string(root)), ""); err != nil {
		return nil, err
	}
	if err := errors.Join(addNPM(all), addQuickJS(all)); err != nil {
		return nil, err
	}

	for _, b := range builds {
		cmd := exec.Command("go", "list", "-deps", "-json=Dir,Module", b.packages)
		cmd.Dir = b.dir
		cmd.Env = append(os.Environ(), "GOOS="+b.os, "GOARCH="+b.arch, "CGO_ENABLED=0")
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("listing what %s is made of: %w", b.packages, err)
		}

		for dec := json.NewDecoder(bytes.NewReader(out)); ; {
			var p listedPackage
			if err := dec.Decode(&p); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return nil, err
			}

			m := p.Module
			if m == nil || m.Main || (b.only != "" && m.Path != b.only) {
				continue
			}
			for dir := p.Dir; strings.HasPrefix(dir, m.Dir); dir = filepath.Dir(dir) {
				below := strings.Trim(strings.TrimPrefix(dir, m.Dir), string(filepath.Separator))
				if err := add(all, m.Path+" "+m.Version, dir, filepath.ToSlash(below)); err != nil {
					return nil, err
				}
			}
		}
	}
	return all, nil
}

var isNotice = regexp.MustCompile(`(?i)^(licen[sc]e|notice|copying|copyright|patents)([-_.]|$)`)

// add adds the licence files in dir to all. part names the dependency, and subdir is the path of
// dir within it.
func add(all map[string]string, part, dir, subdir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.IsDir() || !isNotice.MatchString(e.Name()) || strings.HasSuffix(e.Name(), ".go") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return err
		}
		name := strings.TrimPrefix(subdir+"/"+e.Name(), "/")
		all[part+": "+name] = strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n"))
	}
	return nil
}
