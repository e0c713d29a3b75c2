package gocode

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"iter"
	"os"
	"path/filepath"
	"strings"
)

// core is the parsed source of package raft.
type core struct {
	files     *token.FileSet
	texts     map[string][]byte // by file name
	info      types.Info
	scope     *types.Scope
	functions []*function
	// byObject maps a declared function, or a field of Rules, to its code.
	byObject map[types.Object]*function
	calls    map[*function][]call // by callee
}

// function is a declared function, or a function literal in Standard.
type function struct {
	name       string // such as Node.receive, matches or Rules.MayCommit
	rule       string // the field of Rules that holds it, or ""
	start, end token.Pos
	signature  *ast.FuncType
	body       *ast.BlockStmt
}

// call is a call expression, and the function that contains it.
type call struct {
	in   *function
	expr *ast.CallExpr
}

func loadCore(root string) (*core, error) {
	c := &core{files: token.NewFileSet(), texts: map[string][]byte{},
		byObject: map[types.Object]*function{}, calls: map[*function][]call{},
		info: types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
			Types: map[ast.Expr]types.TypeAndValue{}}}
	files, err := c.parse(root)
	if err != nil {
		return nil, fmt.Errorf("reading the source of package raft: %w", err)
	}

	// Only names within the package need to be resolved, so the imports are not loaded and the
	// errors that result from that are ignored.
	config := types.Config{Importer: noImports{}, Error: func(error) {}}
	checked, _ := config.Check("raft", c.files, files, &c.info)
	c.scope = checked.Scope()

	for _, file := range files {
		for d := range nodes[*ast.FuncDecl](file) {
			c.declare(d)
		}
	}
	c.findRules()

	for _, f := range c.functions {
		for expr := range nodes[*ast.CallExpr](f.body) {
			if callee := c.callee(expr); callee != nil {
				c.calls[callee] = append(c.calls[callee], call{f, expr})
			}
		}
	}
	return c, nil
}

func (c *core) parse(root string) (files []*ast.File, err error) {
	entries, err := os.ReadDir(filepath.Join(root, "raft"))
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		name := "raft/" + entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return nil, err
		}
		c.texts[name] = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		file, err := parser.ParseFile(c.files, name, c.texts[name], parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.ErrUnsupported }

func (c *core) declare(d *ast.FuncDecl) {
	f := &function{name: d.Name.Name, start: d.Pos(), end: d.End(), signature: d.Type, body: d.Body}
	if d.Recv != nil {
		f.name = typeName(d.Recv.List[0].Type) + "." + f.name
	}
	if d.Doc != nil {
		f.start = d.Doc.Pos()
	}
	c.functions, c.byObject[c.info.Defs[d.Name]] = append(c.functions, f), f
}

// named returns the declared function with a name such as Node.receive, or nil.
func (c *core) named(name string) *function {
	for _, f := range c.functions {
		if f.name == name {
			return f
		}
	}
	return nil
}

// findRules maps each field of Rules to the function that Standard assigns to it.
func (c *core) findRules() {
	standard := c.named("Standard")
	if standard == nil {
		return
	}
	for field := range nodes[*ast.KeyValueExpr](standard.body) {
		name, f := types.ExprString(field.Key), c.byObject[c.object(field.Value)]
		if literal, ok := field.Value.(*ast.FuncLit); ok {
			f = &function{name: "Rules." + name, start: field.Pos(), end: field.End(),
				signature: literal.Type, body: literal.Body}
		}
		if f != nil {
			f.rule, c.byObject[c.object(field.Key)] = name, f
		}
	}
}

// object returns what an identifier or a selector refers to, and nil for other expressions.
func (c *core) object(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return c.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return c.info.ObjectOf(e.Sel)
	}
	return nil
}

// callee returns the function of the package or the standard rule that is called, or nil.
func (c *core) callee(e *ast.CallExpr) *function { return c.byObject[c.object(e.Fun)] }

// typeName returns the name in a type expression such as *Node.
func typeName(e ast.Expr) string { return strings.TrimPrefix(types.ExprString(e), "*") }

// rulesCalled returns the rules that f calls before a position. It leaves out the rules that only
// return a constant or an argument, which exist so that a mutant can replace them.
func (c *core) rulesCalled(f *function, before token.Pos) (rules []*function) {
	for expr := range nodes[*ast.CallExpr](f.body) {
		rule := c.callee(expr)
		if rule == nil || rule.rule == "" || expr.Pos() >= before {
			continue
		}
		if only, ok := rule.body.List[0].(*ast.ReturnStmt); ok {
			if _, trivial := only.Results[0].(*ast.Ident); trivial {
				continue
			}
		}
		rules = append(rules, rule)
	}
	return rules
}

// checksCalled is like rulesCalled, but adds each helper that applies rules and returns a Reason,
// followed by those rules.
func (c *core) checksCalled(f *function, before token.Pos) []*function {
	checks := c.rulesCalled(f, before)
	for expr := range nodes[*ast.CallExpr](f.body) {
		helper := c.callee(expr)
		if helper == nil || expr.Pos() >= before || helper.signature.Results.NumFields() != 1 ||
			typeName(helper.signature.Results.List[0].Type) != "Reason" {
			continue
		}
		if rules := c.rulesCalled(helper, helper.end); len(rules) > 0 {
			checks = append(append(checks, helper), rules...)
		}
	}
	return checks
}

// source returns the text of a function, without the indentation of its first line.
func (c *core) source(f *function) Function {
	start, end := c.files.Position(f.start), c.files.Position(f.end)
	text := string(c.texts[start.Filename][start.Offset:end.Offset])
	return Function{File: start.Filename, Line: start.Line,
		Text: strings.ReplaceAll(text, "\n"+strings.Repeat("\t", start.Column-1), "\n")}
}

// nodes iterates over the nodes of type T in a syntax tree, in source order.
func nodes[T ast.Node](root ast.Node) iter.Seq[T] {
	return func(yield func(T) bool) {
		for node := range ast.Preorder(root) {
			if found, ok := node.(T); ok && !yield(found) {
				return
			}
		}
	}
}
