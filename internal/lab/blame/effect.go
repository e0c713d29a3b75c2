package blame

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/text/humanize"
)

const (
	maxChanges = 3  // the number of variables in one effect
	maxValue   = 24 // the length of a value, in characters
	maxName    = 48
)

// effect says what a line did, such as "log: 3 entries -> 1".
func (x *explainer) effect(c candidate) string {
	var parts []string
	if outcome := c.outcome(); outcome != "" {
		parts = append(parts, "was "+outcome)
	}
	changes := x.summarize(c.Changes)
	for _, change := range changes[:min(len(changes), maxChanges)] {
		parts = append(parts, x.describe(change))
	}
	if len(changes) > maxChanges {
		parts = append(parts, fmt.Sprintf("and %d more", len(changes)-maxChanges))
	}
	if c.remark != "" {
		parts = append(parts, c.remark)
	}
	return strings.Join(parts, ", ")
}

// outcome returns "true" or "false" for an if statement, or "" if the outcome is unknown. An
// outcome that was not recorded is inferred from whether the next executed statement is in the
// body.
func (e *event) outcome() string {
	isIf := strings.HasPrefix(e.text, "if") || strings.HasPrefix(e.text, "elif")
	hasBody := strings.HasSuffix(e.text, ":") || strings.HasSuffix(e.text, "{")
	switch {
	case e.Condition == "true" || e.Condition == "false":
		return e.Condition
	case !e.isCondition || !isIf || !hasBody || e.next == nil || e.next.at != e.at:
		return ""
	case e.next.statement == e.statement || !e.hasIndentedBody:
		return ""
	case e.next.Number == e.nextLine:
		return "true"
	case e.next.indent <= e.indent && !e.mayHaveThrown:
		return "false"
	}
	return ""
}

// summarize leaves out the elements that were added to or removed from a list whose length has
// changed, and the contents of the MIT lab's persister. It puts the variables with a role first.
func (x *explainer) summarize(changes []step.Change) []step.Change {
	var lists []string
	for _, c := range changes {
		if c.Length {
			lists = append(lists, c.Name)
		}
	}
	summary := slices.DeleteFunc(slices.Clone(changes), func(c step.Change) bool {
		return strings.Contains(c.Name, "persister.") ||
			slices.ContainsFunc(lists, func(list string) bool {
				return c.Name != list && isPartOf(c.Name, list) && x.roleOf(c) != match
			})
	})
	rank := func(c step.Change) int {
		if x.roleOf(c) == other {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(summary, func(a, b step.Change) int { return rank(a) - rank(b) })
	return summary
}

func (x *explainer) describe(c step.Change) string {
	name := shorten(c.Name, maxName)
	before, after := shorten(c.Old, maxValue), shorten(c.New, maxValue)
	count := func(text string) string {
		switch n := int(number(text)); {
		case !c.Length:
			return text
		case x.roleOf(c) != Log:
			return humanize.Count(n, "element")
		case n == 1:
			return "1 entry"
		}
		return text + " entries"
	}
	switch {
	case c.New == "":
		return name + ": removed"
	case c.Old == "":
		return name + ": " + count(after)
	}
	return name + ": " + count(before) + " -> " + after
}

// valueOf states the new value of a change, such as "votedFor is -1".
func valueOf(c step.Change) string {
	return shorten(c.Name, maxName) + " is " + shorten(c.New, maxValue)
}

func shorten(text string, limit int) string {
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit-3]) + "..."
	}
	return text
}
