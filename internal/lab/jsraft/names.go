package jsraft

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
)

// names says where a program reads and creates fields. Where the tokens leave a doubt, a name
// counts as created, so that a correct program is not reported.
type names struct {
	reads map[string][]int // the tokens that read a field, also by destructuring
	// assignments holds the tokens that assign a field of this.
	assignments map[string][]int
	// created holds the names that any object may have: the keys of object literals, the members
	// of classes, the fields that are assigned through another name than this, and all strings.
	// It excludes the keys of an object literal that is passed directly to save.
	created map[string]bool
	// keys holds a token for each key of an object literal, if possible in an argument of save.
	keys map[string]int
	// onServer holds the names that the server may have.
	onServer map[string]bool
	// hasDynamicFields is set if fields of this are assigned without being named.
	hasDynamicFields bool
	hasDynamicIn     bool // the operator in is used with a computed name
}

func (c *code) findNames() {
	c.names = names{reads: map[string][]int{}, assignments: map[string][]int{},
		created: map[string]bool{}, keys: map[string]int{}, onServer: map[string]bool{}}
	for i, t := range c.tokens {
		previous, next := c.token(i-1), c.token(i+1)
		parent := c.parents[i]
		switch {
		case t.Is(js.StringToken, js.TemplateToken):
			c.created[t.Text[1:len(t.Text)-1]] = true
		case t.Is(js.InToken):
			c.hasDynamicIn = c.hasDynamicIn || (!previous.Is(js.StringToken) &&
				!c.token(parent-1).Is(js.ForToken))
		case t.Is(js.ThisToken):
			c.hasDynamicFields = c.hasDynamicFields || next.Is(js.OpenBracketToken) ||
				(previous.Is(js.OpenParenToken) && next.Is(js.CommaToken))
		case !js.IsIdentifierName(t.Kind):
		case previous.Is(js.DotToken, js.OptChainToken):
			c.addAccess(i)
		case !c.token(parent).Is(js.OpenBraceToken):
		case c.isClassBody(parent):
			c.onServer[t.Text] = true
			c.created[t.Text] = c.created[t.Text] || parent != c.class
		case !previous.Is(js.OpenBraceToken, js.CommaToken, js.GetToken):
		case c.isPattern(parent):
			c.reads[t.Text] = append(c.reads[t.Text], i)
		case c.token(parent-2).Text == "save":
			c.keys[t.Text] = i
		default:
			c.created[t.Text], c.keys[t.Text] = true, cmp.Or(c.keys[t.Text], i)
		}
	}
}

// addAccess adds the name of a field that follows a dot.
func (c *code) addAccess(i int) {
	name, parent := c.token(i).Text, c.parents[i]
	isTarget := parent >= 0 && c.isPattern(parent) &&
		(c.token(i+1).Is(js.CommaToken) || i+1 == c.token(parent).Last)
	if !c.token(i+1).Is(js.EqToken) && !isTarget {
		c.reads[name] = append(c.reads[name], i)
	}
	if !isTarget && !c.isAssigned(i) {
		return
	}
	c.onServer[name] = true
	if c.token(i-2).Is(js.ThisToken) && c.inClass(i) {
		c.assignments[name] = append(c.assignments[name], i)
	} else {
		c.created[name] = true
	}
}

func (c *code) isClassBody(open int) bool {
	return slices.ContainsFunc(c.tokens[max(open-2, 0):open], func(t jsmark.Token) bool {
		return t.Is(js.ClassToken, js.ExtendsToken)
	})
}

// isPattern reports whether the brace or square bracket at open starts a destructuring pattern.
func (c *code) isPattern(open int) bool {
	for ; c.token(open).Is(js.OpenBraceToken, js.OpenBracketToken); open = c.parents[open] {
		previous, parent := c.token(open-1), c.parents[open]
		switch {
		case previous.Is(js.ConstToken, js.LetToken, js.VarToken):
			return true
		case c.token(c.token(open).Last + 1).Is(js.EqToken):
			return c.token(open).Is(js.OpenBraceToken) ||
				(!js.IsIdentifier(previous.Kind) && !previous.Is(js.CloseBracketToken))
		case !previous.Is(js.OpenParenToken, js.CommaToken, js.ColonToken, js.OpenBracketToken):
			return false
		case c.token(parent).Is(js.OpenParenToken): // the parameters of a function
			return (c.token(c.token(parent).Last+1).Is(js.OpenBraceToken, js.ArrowToken) &&
				!js.IsReservedWord(c.token(parent-1).Kind)) ||
				c.token(parent-1).Is(js.FunctionToken)
		}
	}
	return false
}

// builtInProbes are the names for which built-in functions ask whether an object has them.
var builtInProbes = []string{"get", "set", "value", "writable", "enumerable", "configurable",
	"cause", "toJSON", "then", "done", "return", "throw", "groups"}

// watchedNames returns the names for which the prelude reports reads of a field that does not
// exist. It does that with a getter on Object.prototype, which the operator in would see.
func (c *code) watchedNames() []string {
	watched := []string{}
	for _, name := range slices.Sorted(maps.Keys(c.reads)) {
		isQuoted := strings.Contains(c.text, name+`" in `) || strings.Contains(c.text, name+`' in `)
		if !c.hasDynamicIn && !isQuoted && !slices.Contains(builtInProbes, name) {
			watched = append(watched, name)
		}
	}
	return watched
}

// caution says how a read allows for a field that does not exist.
type caution uint8

const (
	careless    caution = iota
	asCondition         // the value is used as a condition, as in "if (this.debug)"
	deliberate          // the read has a default value, or is compared with undefined
)

// cautionAt returns the caution of the read at i.
func (c *code) cautionAt(i int) caution {
	first := c.chainStart(i)
	previous, next := c.token(first-1), c.token(i+1)
	isNothing := func(t jsmark.Token) bool { return t.Text == "undefined" || t.Is(js.NullToken) }
	if first == i && next.Is(js.ColonToken) { // as in "{ hint: index = 0 }"
		next = c.token(i + 3)
	}
	switch {
	case next.Is(js.NullishToken, js.NullishEqToken, js.OrEqToken, js.OptChainToken, js.EqToken),
		previous.Is(js.TypeofToken, js.DeleteToken),
		isEquality(next) && isNothing(c.token(i+2)),
		isEquality(previous) && isNothing(c.token(first-2)):
		return deliberate
	case next.Is(js.OrToken, js.AndToken, js.QuestionToken), previous.Is(js.NotToken),
		next.Is(js.CloseParenToken) && (previous.Is(js.OrToken, js.AndToken) ||
			c.token(first-2).Is(js.IfToken, js.WhileToken)):
		return asCondition
	}
	return careless
}

// chainStart returns the first token of the expression that ends with the name at i.
func (c *code) chainStart(i int) int {
	for c.token(i-1).Is(js.DotToken, js.OptChainToken) {
		for i -= 2; c.token(i).Is(js.CloseBracketToken, js.CloseParenToken); i-- {
			for end := i; c.token(i).Last != end || i == end; {
				i--
			}
			if before := c.token(i - 1); !js.IsIdentifier(before.Kind) &&
				!before.Is(js.CloseBracketToken, js.CloseParenToken, js.PrivateIdentifierToken) {
				return i
			}
		}
	}
	return i
}
