package jsraft

import (
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"
)

// collectionNames lists the commonly used fields and methods of each kind of collection.
var collectionNames = map[string][]string{
	"array": {"length", "push", "pop", "includes", "indexOf", "slice", "splice", "filter", "map"},
	"Set":   {"size", "add", "has", "delete", "clear"},
	"Map":   {"size", "get", "set", "has", "delete", "clear"},
}

// explainRetyped explains the read at i if it is from a field of this, to which one line assigns a
// collection that has the missing name, and one other line assigns something else. Otherwise it
// returns nil.
func (c *code) explainRetyped(m *missing, i int) *problem {
	if c.chainStart(i) != i-4 || !c.token(i-4).Is(js.ThisToken) || c.hasDynamicFields {
		return nil
	}
	var fitting, others []int
	for _, a := range c.assignments[c.token(i-2).Text] {
		switch kind := c.assignedKind(a); {
		case slices.Contains(collectionNames[kind], m.name):
			fitting = append(fitting, a)
		case kind == m.kind || kind == "":
			others = append(others, a)
		}
	}
	if len(fitting) == 0 || len(others) != 1 ||
		(collectionNames[m.kind] == nil && m.kind != "number") {
		return nil
	}
	typeName := func(kind string) string { return codeOf(strings.ToUpper(kind[:1]) + kind[1:]) }
	return retypedField.problem(c.sourceOf(i-4, i-2), codeOf(m.name), c.token(others[0]).Line,
		typeName(m.kind), typeName(c.assignedKind(fitting[0])), c.token(fitting[0]).Line)
}

// assignedKind returns the kind of collection that is assigned to the field at i, or "" if the
// tokens do not show one.
func (c *code) assignedKind(i int) string {
	switch value := c.token(i + 2); {
	case !c.token(i + 1).Is(js.EqToken):
	case value.Is(js.OpenBracketToken) && !c.token(value.Last+1).Is(js.DotToken):
		return "array"
	case value.Is(js.NewToken) && collectionNames[c.token(i+3).Text] != nil:
		return c.token(i + 3).Text
	}
	return ""
}
