// Package gocode finds the functions of package raft that make each decision, for the "Go code"
// dialog of the web UI.
//
// It uses no table of functions. It finds the places where the core records a note, and follows
// the note's kind and reason back through variables, parameters, results and the table of rules to
// the constants that they come from. The functions on that path make the decision. For a decision
// about a message, only the paths that this message can reach count.
package gocode

import (
	"errors"
	"go/ast"
	"go/token"
	"maps"
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// AnyReason is the key in Index.Notes for a note that copies its reason from a message.
const AnyReason = "*"

// Index holds the source of the functions, and lists them for each decision in reading order.
type Index struct {
	Functions map[string]Function `json:"functions"` // by name
	Notes     Notes               `json:"notes"`
	// Messages is keyed by the lower-case name of the type. For a type with an outcome field, such
	// as Success, the key ends in "/true" or "/false".
	Messages map[string]Message   `json:"messages"`
	Rules    map[string][]Excerpt `json:"rules"`
}

// Notes lists the functions that make each decision, by the names of its kind and its reason.
type Notes map[string]map[string][]Excerpt

// Message lists the functions that handle one variant of a message.
type Message struct {
	Handler []Excerpt `json:"handler"`
	// Notes replaces those lists of Index.Notes that include code which this message cannot reach.
	Notes Notes `json:"notes"`
}

// Function is the source of a function, including its comment.
type Function struct {
	File string `json:"file"` // relative to the repository
	Line int    `json:"line"` // of the start of Text
	Text string `json:"text"`
}

// Excerpt refers to a function, and to its lines that lead to a decision.
type Excerpt struct {
	Function string `json:"function"`
	Lines    []int  `json:"lines,omitempty"`
	// Rule is the field of raft.Rules that holds the function, if there is one.
	Rule string `json:"rule,omitempty"`
}

// Extract builds the index from the sources in a repository.
func Extract(root string) (*Index, error) {
	c, err := loadCore(root)
	if err != nil {
		return nil, err
	}
	x := &Index{Functions: map[string]Function{}, Messages: map[string]Message{}}
	x.Notes = x.notes(c, func(step) bool { return true })
	for name, handler := range c.handlers() {
		for _, v := range c.variants(name) {
			x.Messages[v.key()] = x.message(c, handler, v)
		}
	}
	commit := x.Notes[raft.NoteCommitAdvanced.String()][raft.WhyQuorumSaved.Name()]
	x.Rules = map[string][]Excerpt{"commit": commit}
	if commit == nil {
		return nil, errors.New("found no function in package raft that commits by counting")
	}
	return x, nil
}

// message lists the functions that handle a variant of a message.
func (x *Index) message(c *core, handler *function, v variant) Message {
	r := c.reachOf(v)
	m := Message{Handler: x.add(c, nil, handler, token.NoPos), Notes: x.notes(c, r.includes)}
	for _, rule := range c.checksCalled(handler, handler.body.End()) {
		m.Handler = x.add(c, m.Handler, rule, token.NoPos)
	}
	// A progress note has no reason that could lead to its code. The outcome field selects it.
	opposite := c.reachOf(variant{v.typeName, v.field, !v.value})
	for call := range nodes[*ast.CallExpr](handler.body) {
		at, callee := step{handler, call.Pos()}, c.callee(call)
		if callee != nil && r.includes(at) && !opposite.includes(at) &&
			slices.ContainsFunc(x.Notes[raft.NoteProgress.String()][""],
				func(e Excerpt) bool { return e.Function == callee.name }) {
			m.Handler = x.add(c, x.add(c, m.Handler, handler, at.pos), callee, token.NoPos)
		}
	}
	for kind, reasons := range m.Notes {
		maps.DeleteFunc(reasons, func(reason string, own []Excerpt) bool {
			return reflect.DeepEqual(own, x.Notes[kind][reason])
		})
		if len(reasons) == 0 {
			delete(m.Notes, kind)
		}
	}
	return m
}

// notes lists the decisions whose paths consist of steps that can run.
func (x *Index) notes(c *core, runs func(step) bool) Notes {
	all := Notes{}
	for _, site := range c.noteSites() {
		x.addNotes(c, all, site, runs)
	}
	return all
}

// addNotes adds the decisions that are recorded at a site.
func (x *Index) addNotes(c *core, all Notes, site noteSite, runs func(step) bool) {
	start := []step{{site.in, site.pos}}
	var reasons []origin
	for _, why := range site.reasons {
		reasons = append(reasons, c.origins(why, 0, start, nil)...)
	}

	// Functions return WhyNone when they have no objection, and then no note is recorded.
	reasons = slices.DeleteFunc(reasons, func(o origin) bool { return o.known && o.value == 0 })
	// The most direct path is usually the common case, so it is shown first.
	slices.SortStableFunc(reasons, func(a, b origin) int { return a.functions() - b.functions() })
	if len(reasons) == 0 {
		reasons = []origin{{known: true, path: start}}
	}

	for _, kind := range c.origins(site.kind, 0, start, nil) {
		name := raft.NoteKind(kind.value).String()
		if all[name] == nil {
			all[name] = map[string][]Excerpt{}
		}

		for _, why := range reasons {
			reason := raft.Reason(why.value).Name()
			if !why.known {
				reason = AnyReason
			}
			for _, path := range c.withCallers(why.path) {
				if !slices.ContainsFunc(path, func(s step) bool { return !runs(s) }) {
					all[name][reason] = x.addPath(c, all[name][reason], path)
				}
			}
		}
	}
}

// withCallers extends a path that ends in the recording function to that function's callers, if it
// only carries out what they have decided. That is assumed if it applies no rule itself, and
// either has no if statement or has a single caller that applies a rule.
func (c *core) withCallers(path []step) (paths [][]step) {
	f, callers := path[0].in, c.calls[path[0].in]
	if len(path) > 1 || len(callers) == 0 || len(c.rulesCalled(f, path[0].pos)) > 0 {
		return [][]step{path}
	}
	appliesRule := len(callers) == 1 && len(c.rulesCalled(callers[0].in, callers[0].expr.Pos())) > 0
	for range nodes[*ast.IfStmt](f.body) {
		if !appliesRule {
			return [][]step{path}
		}
	}
	for _, caller := range callers {
		paths = append(paths, []step{path[0], {caller.in, caller.expr.Pos()}})
	}
	// The callers that apply rules are closest to the paper.
	rules := func(p []step) int { return len(c.rulesCalled(p[1].in, p[1].pos)) }
	slices.SortStableFunc(paths, func(a, b []step) int { return rules(b) - rules(a) })
	return paths
}

// addPath appends the functions on the path from a note back to its reason. The function that
// decides comes first, followed by the rules with its comparisons.
func (x *Index) addPath(c *core, excerpts []Excerpt, path []step) []Excerpt {
	path = slices.Clone(path)
	slices.Reverse(path)
	decider := path[slices.IndexFunc(path, func(s step) bool { return s.in.rule == "" })]
	excerpts = x.add(c, excerpts, decider.in, decider.pos)
	for _, s := range path {
		if s.in.rule != "" {
			excerpts = x.add(c, excerpts, s.in, s.pos)
		}
	}
	if path[0].in.rule == "" {
		for _, rule := range c.checksCalled(decider.in, decider.pos) {
			excerpts = x.add(c, excerpts, rule, token.NoPos)
		}
	}
	for _, s := range path {
		excerpts = x.add(c, excerpts, s.in, s.pos)
	}
	return excerpts
}

// add appends a function unless it is listed already, and marks the line at a valid pos.
func (x *Index) add(c *core, excerpts []Excerpt, f *function, pos token.Pos) []Excerpt {
	at := slices.IndexFunc(excerpts, func(e Excerpt) bool { return e.Function == f.name })
	if at < 0 {
		at, excerpts = len(excerpts), append(excerpts, Excerpt{Function: f.name, Rule: f.rule})
		x.Functions[f.name] = c.source(f)
	}
	if lines := &excerpts[at].Lines; pos.IsValid() {
		*lines = append(*lines, c.files.Position(pos).Line)
		slices.Sort(*lines)
		*lines = slices.Compact(*lines)
	}
	return excerpts
}

// dispatcher is the function that passes each kind of message to its handler.
const dispatcher = "Node.receive"

// handlers returns the function that the dispatcher calls first for each type of message.
func (c *core) handlers() map[string]*function {
	found := map[string]*function{}
	for clause := range nodes[*ast.CaseClause](c.named(dispatcher).body) {
		for call := range nodes[*ast.CallExpr](clause) {
			if len(clause.List) == 1 && c.callee(call) != nil {
				found[typeName(clause.List[0])] = c.callee(call)
				break
			}
		}
	}
	return found
}
