package markers

import (
	"cmp"
	"go/ast"
	"go/token"
	"maps"
	"slices"
)

const (
	// MaxRoots is the number of variables that the hooks package can register.
	MaxRoots = 256
	// maxReceivers is the number of types whose first receiver is watched.
	maxReceivers = 4
)

// findRoots inserts the calls that register the server's variables.
//
// A solution of the MIT lab keeps them in the value that Make returns. The harness registers that
// value as root 0. A call inside Make registers it earlier, so that the lines that restore the
// saved state are recorded with their changes.
//
// Any other program may keep them in package variables, in local variables of main, or in the
// receivers of the types with the most methods. All three are watched, in that order.
func (p *program) findRoots() {
	if p.Constructor != "" {
		p.Roots = []string{""}
		p.eachFunction(p.Constructor, (*editor).watchResult)
		return
	}
	for _, e := range p.files {
		e.watchPackageVariables()
	}
	p.eachFunction("main", (*editor).watchLocals)
	p.watchReceivers()
}

// eachFunction calls visit for the body of each function with a name that is not a method.
func (p *program) eachFunction(name string, visit func(*editor, *ast.BlockStmt)) {
	for _, e := range p.files {
		for _, d := range e.syntax.Decls {
			f, ok := d.(*ast.FuncDecl)
			if ok && f.Recv == nil && f.Body != nil && f.Name.Name == name {
				visit(e, f.Body)
			}
		}
	}
}

// addRoot returns the index of a new root. It reports false if the name is blank or already in
// use, or if there are too many roots.
func (p *program) addRoot(name string) (int, bool) {
	if name == "_" || len(p.Roots) == MaxRoots-maxReceivers || slices.Contains(p.Roots, name) {
		return 0, false
	}
	p.Roots = append(p.Roots, name)
	return len(p.Roots) - 1, true
}

// watchResult registers the local variable that a function returns in its last statement.
func (e *editor) watchResult(body *ast.BlockStmt) {
	if len(body.List) == 0 {
		return
	}
	last, ok := body.List[len(body.List)-1].(*ast.ReturnStmt)
	if !ok || len(last.Results) != 1 {
		return
	}
	result := last.Results[0]
	if address, ok := result.(*ast.UnaryExpr); ok {
		result = address.X
	}
	for _, s := range body.List {
		if name := identifier(result); slices.Contains(declaredBy(s), name) {
			e.watchAfter(s, 0, name)
			return
		}
	}
}

// watchAfter registers a local variable after the statement that declares it.
func (e *editor) watchAfter(declaration ast.Stmt, root int, name string) {
	e.insert(declaration.End(), ";%s.Watch(%d, &%s)", hooks, root, name)
	e.declarations = append(e.declarations, declaration)
}

func (e *editor) watchPackageVariables() {
	for _, d := range e.syntax.Decls {
		for _, name := range declaredBy(&ast.DeclStmt{Decl: d}) {
			if root, ok := e.addRoot(name); ok {
				e.insert(e.syntax.FileEnd, "\nfunc init() { %s.Watch(%d, &%s) }\n",
					hooks, root, name)
			}
		}
	}
}

// watchLocals registers the variables that are declared directly in a function's body.
func (e *editor) watchLocals(body *ast.BlockStmt) {
	uses := map[string]int{}
	ast.Inspect(body, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok {
			uses[name.Name]++
		}
		return true
	})
	for _, s := range body.List {
		for _, name := range declaredBy(s) {
			if uses[name] == 1 {
				continue // taking its address would hide the compiler's error about it
			}
			if root, ok := e.addRoot(name); ok {
				e.watchAfter(s, root, name)
			}
		}
	}
}

// declaredBy returns the names of the variables that a statement declares.
func declaredBy(s ast.Stmt) (names []string) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		for _, target := range s.Lhs {
			if s.Tok == token.DEFINE {
				names = append(names, identifier(target))
			}
		}
	case *ast.DeclStmt:
		if group, ok := s.Decl.(*ast.GenDecl); ok && group.Tok == token.VAR {
			for _, spec := range group.Specs {
				for _, name := range spec.(*ast.ValueSpec).Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return names
}

// watchReceivers registers the first receiver of each of the types with the most methods. The root
// has the name of the type. Only methods with a named pointer receiver count.
func (p *program) watchReceivers() {
	type typeName struct{ pkg, name string }
	type method struct {
		*editor
		body     *ast.BlockStmt
		receiver string
	}

	methods := map[typeName][]method{}
	for _, e := range p.files {
		for _, d := range e.syntax.Decls {
			if receiver, name := pointerReceiver(d); name != "" {
				key := typeName{e.Package, name}
				methods[key] = append(methods[key], method{e, d.(*ast.FuncDecl).Body, receiver})
			}
		}
	}

	ranked := slices.SortedFunc(maps.Keys(methods), func(a, b typeName) int {
		return cmp.Or(len(methods[b])-len(methods[a]), cmp.Compare(a.name, b.name),
			cmp.Compare(a.pkg, b.pkg))
	})

	for _, t := range ranked[:min(len(ranked), maxReceivers)] {
		if slices.Contains(p.Roots, t.name) {
			continue
		}
		for _, m := range methods[t] {
			m.insert(m.body.Lbrace+1, "%s.WatchFirst(%d, %s);", hooks, len(p.Roots), m.receiver)
		}
		p.Roots = append(p.Roots, t.name)
	}
}

// pointerReceiver returns the names of a method's receiver and of the type that it points to. It
// returns empty strings for any other declaration, and for methods of generic types.
func pointerReceiver(d ast.Decl) (receiver, typeName string) {
	f, ok := d.(*ast.FuncDecl)
	if !ok || f.Body == nil || f.Recv.NumFields() != 1 {
		return "", ""
	}
	field := f.Recv.List[0]
	pointer, ok := field.Type.(*ast.StarExpr)
	if !ok || len(field.Names) == 0 || field.Names[0].Name == "_" {
		return "", ""
	}
	return field.Names[0].Name, identifier(pointer.X)
}
