package mit

import (
	"fmt"
	"go/ast"
	"maps"
	"path/filepath"
	"slices"
)

// declarations returns the value of harness.Program.Declarations, with which a warning about an
// unexported field names the field's line.
func (p *raftPackage) declarations() (pairs [][2]string) {
	locations := map[string]string{}
	for _, f := range p.files {
		if f.isHarness {
			continue
		}
		ast.Inspect(f.syntax, func(node ast.Node) bool {
			spec, ok := node.(*ast.TypeSpec)
			if !ok {
				return true
			}
			for _, name := range unexportedFields(spec.Type) {
				key := p.name + "." + spec.Name.Name + "." + name.Name
				if _, ambiguous := locations[key]; ambiguous { // local types may share a name
					locations[key] = ""
					continue
				}
				locations[key] = fmt.Sprintf("%s:%d", filepath.Base(f.path),
					p.fset.PositionFor(name.Pos(), false).Line)
			}
			return true
		})
	}
	for _, key := range slices.Sorted(maps.Keys(locations)) {
		pairs = append(pairs, [2]string{key, locations[key]})
	}
	return pairs
}

// unexportedFields returns the names of the unexported fields of a type, if it is a struct.
func unexportedFields(typ ast.Expr) (names []*ast.Ident) {
	s, ok := typ.(*ast.StructType)
	if !ok || s.Fields == nil {
		return nil
	}
	for _, field := range s.Fields.List {
		declared := field.Names
		if embedded, ok := field.Type.(*ast.Ident); ok && declared == nil {
			declared = []*ast.Ident{embedded}
		}
		for _, name := range declared {
			if !name.IsExported() {
				names = append(names, name)
			}
		}
	}
	return names
}
