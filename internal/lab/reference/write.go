package reference

import (
	"bytes"
	"embed"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"text/template"

	"github.com/raftarium/raftarium/internal/lab/reference/replica"
)

//go:embed replica/*.go templates
var sources embed.FS

const ourModule = "github.com/raftarium/raftarium"

// checkout holds the values that the templates use.
type checkout struct {
	Variant Variant
	Schema  *replica.Schema
	Year    int
	Module  string // the path of the program's module
	Package string // the directory of the generated package within the module
	Root    string // the directory of this repository
}

// WriteCourse generates the reference implementation in dir as a checkout of the MIT lab, in the
// layout of the year 2021, 2024 or 2026. The checkout has only src/go.mod and the Raft directory,
// so it builds only with the replacement packages of package mit. Its commands must be ints.
//
// The generated program imports package raft from the copy of this repository that contains the
// working directory.
func WriteCourse(dir string, v Variant, year int) error {
	c := checkout{Variant: v, Year: year, Module: "6.5840", Package: "raft"}
	switch year {
	case 2021:
		c.Module = "6.824"
	case 2024:
	case 2026:
		c.Package = "raft1"
	default:
		return fmt.Errorf("there is no layout for the year %d: use 2021, 2024 or 2026", year)
	}
	return c.write(filepath.Join(dir, "src"), "raft.go", "rpc.go")
}

// WriteMaelstrom generates the reference implementation in dir as a Go module whose main package
// speaks Maelstrom's protocol. It locates package raft in the same way as WriteCourse.
func WriteMaelstrom(dir string, v Variant) error {
	return checkout{Variant: v, Module: "subject"}.write(dir, "main.go")
}

// write writes go.mod, the files for the named templates, and a copy of package replica to dir.
func (c checkout) write(dir string, names ...string) error {
	if err := c.Variant.Validate(); err != nil {
		return err
	}
	root, err := moduleRoot()
	if err != nil {
		return fmt.Errorf("finding %s from the working directory: %w", ourModule, err)
	}
	c.Root, c.Schema = root, replica.CourseSchema(c.Variant)

	files := map[string][]byte{}
	if files["go.mod"], err = c.render("go.mod"); err != nil {
		return err
	}
	for _, name := range names {
		if files[path.Join(c.Package, name)], err = c.render(name); err != nil {
			return err
		}
	}

	adapter, err := fs.Glob(sources, "replica/*.go")
	if err != nil {
		return err
	}
	for _, name := range adapter {
		if files[path.Join(c.Package, name)], err = sources.ReadFile(name); err != nil {
			return err
		}
	}

	for name, data := range files {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, data, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func (c checkout) render(name string) ([]byte, error) {
	t, err := template.ParseFS(sources, "templates/"+name+".tmpl")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	if err := t.Execute(&b, c); err != nil {
		return nil, err
	}
	if path.Ext(name) != ".go" {
		return b.Bytes(), nil
	}
	return format.Source(b.Bytes())
}

// moduleRoot returns the root of the Raftarium checkout that contains the working directory.
func moduleRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		mod, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most directories have none
		if strings.Contains(string(mod), "module "+ourModule+"\n") {
			return dir, nil
		}
	}
	return "", fs.ErrNotExist
}
