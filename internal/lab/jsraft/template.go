package jsraft

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft/trace"
)

// template is a text in which {1}, {2} and so on stand for numbers or results of codeOf.
type template string

func (t template) format(values ...any) string {
	var pairs []string
	for i, value := range values {
		pairs = append(pairs, "{"+strconv.Itoa(i+1)+"}", fmt.Sprint(value))
	}
	return strings.NewReplacer(pairs...).Replace(string(t))
}

func (t template) problem(values ...any) *problem { return &problem{text: t.format(values...)} }

// limit returns the problem of a limit that was exceeded.
func (t template) limit(kind step.FailureKind, values ...any) *problem {
	return &problem{kind: kind, text: t.format(values...)}
}

// codeOf formats a name, an expression or a value for a text.
func codeOf(text string) string { return quoted(text, 80) }

// quoted puts untrusted text on one line, shortens it to limit characters, and encloses it in
// backticks. The page does not translate what is between them.
func quoted(text string, limit int) string {
	text = strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "`", "'")
	if runes := []rune(text); len(runes) > limit {
		text = string(runes[:limit]) + "…"
	}
	return "`" + trace.PlainText(text) + "`"
}
