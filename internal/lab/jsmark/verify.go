package jsmark

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// outline parses source and lists the nodes of its syntax tree, except for what Mark inserts. Two
// sources with equal outlines have the same statements and expressions, nested in the same way.
func outline(source string) ([]string, error) {
	tree, err := js.Parse(input(source), js.Options{})
	if err != nil {
		// A CommonJS module is the body of a function, so it may contain a return statement.
		if body, bodyErr := js.Parse(input(source), js.Options{Inline: true}); bodyErr == nil {
			tree, err = body, nil
		}
	}
	if syntax, ok := errors.AsType[*parse.Error](err); ok {
		return nil, fmt.Errorf("line %d could not be parsed: %s", syntax.Line, syntax.Message)
	} else if err != nil {
		return nil, err
	}
	o := &outliner{}
	js.Walk(o, tree)
	return o.nodes, nil
}

type outliner struct{ nodes []string }

// Enter implements js.IVisitor.
func (o *outliner) Enter(node js.INode) js.IVisitor {
	switch n := node.(type) {
	case *js.CallExpr:
		if method, ok := markerMethod(n.X); ok {
			if method == "leave" || method == "resume" || method == "test" {
				js.Walk(o, &n.Args)
			} else if method == "value" || method == "object" {
				js.Walk(o, &js.Args{List: n.Args.List[1:]})
			}
			return nil
		}
	case *js.DotExpr:
		if _, ok := markerMethod(n); ok {
			return nil
		}
	case *js.BinaryExpr:
		if _, ok := markerMethod(n.X); ok && n.Op == js.AndToken {
			if call, ok := n.Y.(*js.CallExpr); ok && isMarker(call) {
				return nil
			}
		}
	case *js.VarDecl:
		if len(n.List) == 1 && isMarker(n.List[0].Binding) {
			return nil
		}
	case *js.Var:
		o.nodes = append(o.nodes, string(n.Name()))
	case *js.LiteralExpr:
		o.nodes = append(o.nodes, string(n.Data))
	case *js.Comment:
		return nil
	}

	if !isTransparent(node) {
		o.nodes = append(o.nodes, fmt.Sprintf("%T", node))
	}
	return o
}

// Exit implements js.IVisitor.
func (o *outliner) Exit(node js.INode) {
	if !isTransparent(node) {
		o.nodes = append(o.nodes, "end")
	}
}

// isTransparent reports whether Mark adds nodes of this type around the user's code.
func isTransparent(node js.INode) bool {
	switch node.(type) {
	case *js.BlockStmt, *js.EmptyStmt, *js.ExprStmt, *js.GroupExpr, *js.CommaExpr, *js.Args,
		*js.Arg, *js.ClassElement:
		return true
	}
	return false
}

// isMarker reports whether a node is one of the markers' variables, or a call of its method.
func isMarker(node js.INode) bool {
	if call, ok := node.(*js.CallExpr); ok {
		_, ok = markerMethod(call.X)
		return ok
	}
	v, ok := node.(*js.Var)
	return ok && bytes.HasPrefix(v.Name(), []byte(runtimeName))
}

// markerMethod returns the name of the member that a node selects from a marker's variable.
func markerMethod(node js.INode) (string, bool) {
	if dot, ok := node.(*js.DotExpr); ok {
		if v, ok := dot.X.(*js.Var); ok && isMarker(v) {
			return dot.Y.String(), true
		}
	}
	return "", false
}
