package jsraft

import (
	"fmt"
	"strconv"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
)

// QuickJS does not say which expression was undefined. Each expression whose field is needed
// therefore gets a guard, which does not change its value. With shorter names, this.log[i].term
// becomes:
//
//	((v = ((v = this.log) ?? absent(0, v))[k = (i)]) ?? absent(1, v, k)).term

// site is an expression that has a guard.
type site struct {
	first, last int  // its tokens
	hasIndex    bool // the guard reports the index with which the value was obtained
	// origin is the expression that gave a constant its value, if the site is that constant.
	origin *site
}

const valueVariable = jsmark.RuntimeName + "Value"

func indexVariable(closingBracket int) string {
	return jsmark.RuntimeName + "Index" + strconv.Itoa(closingBracket)
}

// guarder collects the insertions for the guards.
type guarder struct {
	*code
	insertions []jsmark.Insertion
	// constants holds the latest declaration such as "const entry = this.log[i]" of each name.
	constants map[string]*site
}

// guards returns the insertions for all guards, and sets c.sites and c.guardVariables.
func (c *code) guards() []jsmark.Insertion {
	g := &guarder{code: c, constants: map[string]*site{}}
	c.guardVariables = []string{valueVariable}
	for i, t := range c.tokens {
		previous, next := c.token(i-1), c.token(i+1)
		// Words such as "of" and "from" are keywords only in some places.
		startsChain := t.Is(js.IdentifierToken, js.ThisToken) ||
			(js.IsIdentifier(t.Kind) && next.Is(js.DotToken))
		if !startsChain || previous.Is(js.DotToken, js.OptChainToken, js.NewToken) {
			continue
		}
		if (!next.Is(js.DotToken, js.OpenBracketToken) && previous.Is(js.ConstToken, js.LetToken,
			js.OpenParenToken, js.CommaToken)) || next.Is(js.ArrowToken) {
			delete(g.constants, t.Text) // this may declare another variable of that name
		}
		g.chain(i)
	}
	return g.insertions
}

func (g *guarder) insert(offset int, text string) {
	g.insertions = append(g.insertions, jsmark.Insertion{Offset: offset, Text: text})
}

// chain guards the fields, indexes and calls that follow the name at first. It ends at "?.",
// because parentheses would keep that operator from skipping the rest.
func (g *guarder) chain(first int) {
	if name := g.token(first + 2).Text; g.token(first).Is(js.ThisToken) &&
		(name == "currentTerm" || name == "role") && g.isAssigned(first+2) {
		g.insert(g.token(first).Offset, fmt.Sprintf("%s.assigns(%q,%d,", jsmark.RuntimeName, name,
			g.token(first).Line))
		g.insert(g.token(first+1).Offset, ")")
		return
	}
	last := first
	for {
		next := g.token(last + 1)
		switch {
		case next.Is(js.OpenParenToken):
			last = next.Last
		case next.Is(js.DotToken):
			g.guard(first, last)
			last += 2
		case next.Is(js.OpenBracketToken):
			g.guard(first, last)
			last = next.Last
			g.guardVariables = append(g.guardVariables, indexVariable(last))
			g.insert(next.Offset+1, indexVariable(last)+"=(")
			g.insert(g.token(last).Offset, ")")
		default:
			if g.token(first-3).Is(js.ConstToken) && g.token(first-1).Is(js.EqToken) &&
				g.token(last).Is(js.CloseBracketToken) && next.Is(js.SemicolonToken) {
				g.constants[g.token(first-2).Text] = &site{first: first, last: last}
			}
			return
		}
	}
}

func (g *guarder) guard(first, last int) {
	name := g.token(first).Text
	if first == last && (name == "this" || name == "Math" || name == "console") {
		return
	}
	s, index := site{first: first, last: last}, ""
	if g.token(last).Is(js.CloseBracketToken) {
		s.hasIndex, index = true, indexVariable(last)
	} else if origin := g.constants[name]; first == last && origin != nil &&
		first < g.token(g.parents[origin.first]).Last {
		s.hasIndex, s.origin, index = true, origin, indexVariable(origin.last)
	}
	g.insert(g.token(first).Offset, "(("+valueVariable+"=")
	g.insert(g.token(last).Offset+len(g.token(last).Text), fmt.Sprintf(")??%s.absent(%d,%s,%s))",
		jsmark.RuntimeName, len(g.sites), valueVariable, index))
	g.sites = append(g.sites, s)
}

// isAssigned reports whether the field that is named at i is the target of an assignment.
func (c *code) isAssigned(i int) bool {
	next := c.token(i + 1)
	return isAssignment(next) || (c.token(i-3).Is(js.IncrToken, js.DecrToken) &&
		!next.Is(js.DotToken, js.OpenBracketToken) && c.token(i-3).Line == c.token(i).Line)
}
