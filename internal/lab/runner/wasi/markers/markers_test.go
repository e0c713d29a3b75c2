package markers

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// awkward has the statements whose meaning depends on their neighbours. Each line that ends with a
// comment must get a marker.
const awkward = `package main

type flag bool
type list[T any] struct{ items []T }
type node struct {
	n    int
	text string
	ch   chan<- int
}

var a, _ = 1, 2

func (l *list[T]) add(item T) { l.items = append(l.items, item) } //
func (*node) unnamed()        {}
func (n *node) empty()        {}
func first[T any, C ~chan T](c C, v T) T { c <- v; return v } //
func branches(f flag) int {
	if f { //
		return 1 //
	} else if g := !f; g { //
		panic(len(string(rune(1)))) //
	} else {
		return 2 //
	}
}
func compact(n *node) {if n==nil{n.n=len(n.text)}else if n.n>0{if true{}}} //
func cases(v any, n *node) int {
	switch v := v.(type) { //
	case int: //
		switch { //
		case v > 0: //
			fallthrough //
		default: //
			return v //
		}
	default: //
		select { //
		case n.ch <- 1: //
			return 1 //
		case n.n = <-make(chan int): //
			for { //
			}
		}
	}
}
func labels(n *node) int {
	const c = 1
outer:
	for ; n.n < 3; n.n++ { //
	inner:
		select { //
		default: //
			if n.n == c { //
				break inner //
			}
			continue outer //
		}
	}
	goto end //
again:
	n.text = string(` + "`a\nb\nc`" + `) + ` + "`\n\n`" + `
	{
		goto empty //
	empty:
	}
end:
	goto again //
}
func Make() *node {
	var n node //
	return &n //
}
func main() {
	n, f := Make(), func() {} //
	defer f() //
	for range []int{labels(n)} { //
	}
} // the file has no final newline`

const hooksStub = `package hooks
func Begin(int32)
func Note(int32)
func Offer(int32, interface{})
func Watch(int, interface{})
func WatchFirst(int, interface{})`

type stubImporter struct{ *types.Package }

func (i stubImporter) Import(string) (*types.Package, error) { return i.Package, nil }

func check(t *testing.T, text []byte, imported *types.Package) *types.Package {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "main.go", text, 0)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	cfg := types.Config{Importer: stubImporter{imported}}
	checked, err := cfg.Check(file.Name.Name, fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return checked
}

func TestMarkedCodeIsValidAndKeepsItsLines(t *testing.T) {
	stub := check(t, []byte(hooksStub), nil)
	for _, text := range []string{awkward, "\uFEFF" + strings.ReplaceAll(awkward, "\n", "\r\n")} {
		for constructor, roots := range map[string][]string{
			"Make": {""}, "": {"a", "n", "f", "node"}} {
			check(t, []byte(text), nil)
			file := &File{Name: "main.go", Text: []byte(text)}
			table := Insert(Config{Hooks: "hooks", Constructor: constructor}, []*File{file})
			check(t, file.Text, stub)
			if !slices.Equal(table.Roots, roots) || !bytes.Contains(file.Text, []byte(", &n)")) {
				t.Errorf("the roots are %q in\n%s", table.Roots, file.Text)
			}
			marked := strings.Split(string(file.Text), "\n")
			for i, line := range strings.Split(awkward, "\n") {
				hasSite := slices.ContainsFunc(table.Sites, func(s Site) bool { return s.Line == i+1 })
				if strings.HasSuffix(line, "//") &&
					(!hasSite || !strings.HasSuffix(strings.TrimSpace(marked[i]), "//")) {
					t.Errorf("line %d, %q, has become %q", i+1, line, marked[i])
				}
			}
		}
	}
}

func TestOtherHooksAndInvalidFilesGetNoMarkers(t *testing.T) {
	for _, text := range []string{"package p\nfunc f() { if {",
		"package p\nfunc f() { raftariumHooks.Count(); if raftariumHooks.Due() { g() } }"} {
		file := &File{Text: []byte(text)}
		if Insert(Config{}, []*File{file}); string(file.Text) != text {
			t.Errorf("have %s", file.Text)
		}
	}
}
