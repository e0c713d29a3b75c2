package jsraft

import (
	"maps"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
)

// This file finds the mistakes that are valid JavaScript, and that would not fail at their line.

// checkKeywords rejects modules and asynchronous code.
func (c *code) checkKeywords() *SourceError {
	for i, t := range c.tokens {
		next := c.token(i + 1)
		switch {
		case next.Is(js.ColonToken, js.EqToken, js.CommaToken, js.DotToken, js.SemicolonToken,
			js.CloseParenToken, js.CloseBraceToken): // the word is a name
		case t.Is(js.ImportToken, js.ExportToken):
			return c.errorAt(i, noModules.format(codeOf(t.Text)))
		case t.Is(js.AsyncToken, js.AwaitToken):
			return c.errorAt(i, noAsync.format(codeOf(t.Text)))
		}
	}
	return nil
}

// checkMembers checks the names of the methods of the class Raft.
func (c *code) checkMembers() *SourceError {
	absent := slices.DeleteFunc(handlerNames(), func(name string) bool { return c.onServer[name] })
	seen := map[string]int{}
	for _, i := range c.members {
		name := c.token(i).Text
		isUsed := len(c.reads[name]) > 0 || c.created[name]
		meant := misspelled(name, absent)
		if meant == "" && strings.HasPrefix(name, "on") {
			meant = similar(name, absent)
		}
		earlier, isRepeated := seen[name]
		seen[name] = i
		switch {
		case meant != "" && !isUsed && !slices.Contains(handlerNames(), name):
			return c.errorAt(i, misspelledHandler.format(codeOf(name), codeOf(meant)))
		case slices.Contains(callNames(), name) && !strings.Contains(c.text, "super."+name):
			return c.errorAt(i, hidesCall.format(codeOf(name)))
		case isRepeated && !c.startsSection(earlier, i):
			return c.errorAt(i, repeatedMethod.format(codeOf(name), c.token(earlier).Line))
		}
	}
	return nil
}

// startsSection reports whether the section of a level starts between two tokens. A later level may
// replace a method of an earlier one.
func (c *code) startsSection(first, last int) bool {
	return strings.Contains(c.text[c.token(first).Offset:c.token(last).Offset], "// Level ")
}

// maxKnownFields bounds the work of checkAssignments, which compares each pair of fields.
const maxKnownFields = 100

// checkAssignments finds an assignment to a field of this whose name is a misspelling of another.
func (c *code) checkAssignments() *SourceError {
	fields := slices.Sorted(maps.Keys(c.assignments))
	known := append(slices.DeleteFunc(slices.Clone(fields), func(name string) bool {
		return !c.isRead(name)
	}), "currentTerm", "role")
	known = known[max(len(known)-maxKnownFields, 0):]

	for _, name := range fields {
		first, meant := c.assignments[name][0], ""
		switch {
		case name == "currentTerm" || name == "role":
		case !c.isRead(name):
			meant = misspelled(name, known)
			if name == "state" && isRole(c.token(first+2)) {
				meant = "role"
			}
		case name == "term" && !c.isReadFromThis(name):
			meant = "currentTerm"
		default:
			meant = c.otherCase(name, known)
		}

		if meant != "" && !c.isAccessor(meant) {
			return c.errorAt(first, misspelledAssignment.format(codeOf("this."+name),
				codeOf("this."+meant)))
		}
	}
	return nil
}

func isRole(t jsmark.Token) bool { return isRoleName(strings.Trim(t.Text, `"'`)) }

// isRoleName reports whether this.role may have a value. The role of a server that asks for
// pre-votes has no standard spelling, so it only has to start with "pre".
func isRoleName(name string) bool {
	return slices.Contains([]string{"follower", "candidate", "leader"}, name) ||
		strings.HasPrefix(name, "pre")
}

// isRead reports whether the value of a field may be used. An increment does not use it.
func (c *code) isRead(name string) bool {
	return slices.ContainsFunc(c.reads[name], func(i int) bool {
		return !slices.Contains(c.assignments[name], i)
	}) || strings.Contains(c.text, `"`+name+`"`) || strings.Contains(c.text, `'`+name+`'`)
}

func (c *code) isReadFromThis(name string) bool {
	return slices.ContainsFunc(c.reads[name], func(i int) bool {
		if c.isAssigned(i) {
			return false
		}
		if c.token(i - 2).Is(js.ThisToken) {
			return true
		}
		// A field can also be read from "this" by destructuring, as in "const { name } = this".
		return c.chainStart(i) == i && c.token(c.token(c.parents[i]).Last+2).Is(js.ThisToken)
	})
}

// isAccessor reports whether the file has a getter with a name.
func (c *code) isAccessor(name string) bool { return strings.Contains(c.text, "get "+name+"(") }

// otherCase returns the known name that has the letters of name and more capitals, as votedFor has
// for votedfor. It ignores names that start with a capital, which may be constants.
func (c *code) otherCase(name string, known []string) string {
	for _, k := range known {
		if k < name && k[0] == name[0] && strings.EqualFold(k, name) && k[0] >= 'a' {
			return k
		}
	}
	return ""
}

// checkUses checks each use of a field or method of the server.
func (c *code) checkUses() *SourceError {
	methods := map[string]bool{}
	for _, name := range callNames() {
		methods[name] = true
	}
	for _, i := range c.members {
		methods[c.token(i).Text] = c.token(i + 1).Is(js.OpenParenToken)
	}
	for i, t := range c.tokens {
		if !c.token(i-2).Is(js.ThisToken) || !c.token(i-1).Is(js.DotToken) || !c.inClass(i) {
			continue
		}
		next, operand := c.token(i+1), c.token(i+2)
		switch use := codeOf("this." + t.Text); {
		case next.Is(js.EqToken) && c.token(c.parents[i]-1).Is(js.IfToken):
			return c.errorAt(i+1, assignsInCondition.format(use))
		case t.Text == "role" && isEquality(next) && operand.Is(js.StringToken) && !isRole(operand):
			return c.errorAt(i+2, unknownRole.format(codeOf(operand.Text)))
		case methods[t.Text] && c.assignments[t.Text] == nil && c.lacksCall(i):
			return c.errorAt(i, notCalled.format(use))
		}
	}
	return nil
}

// lacksCall reports whether the method that is named at i is used as a statement, as a condition or
// as a number. A condition may test for the method just before it is called.
func (c *code) lacksCall(i int) bool {
	previous, next := c.token(i-3), c.token(i+1)
	if slices.ContainsFunc(c.tokens[i+1:min(i+7, len(c.tokens))], func(t jsmark.Token) bool {
		return t.Text == c.token(i).Text
	}) || next.Is(js.OpenParenToken, js.DotToken, js.OptChainToken) {
		return false
	}
	return c.cautionAt(i) == asCondition ||
		next.Is(js.AddToken, js.SubToken, js.LtToken, js.GtToken, js.LtEqToken, js.GtEqToken) ||
		(next.Is(js.SemicolonToken) && previous.Is(js.SemicolonToken, js.OpenBraceToken,
			js.CloseBraceToken, js.CloseParenToken, js.ElseToken))
}
