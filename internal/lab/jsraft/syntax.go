package jsraft

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
)

// syntaxError explains why a source could not be marked. QuickJS finds the position, unless it
// accepts what package jsmark has refused with cause.
func (c *code) syntaxError(engine quickjs.Engine, cause error) error {
	// The throw keeps a valid source from running.
	_, err := engine.Load(quickjs.Script{Name: scriptName, Source: "throw 0;" + c.text})
	e, ok := errors.AsType[*quickjs.Error](err)
	if !ok {
		return err
	}
	if e.Kind != quickjs.Syntax {
		mistake := &SourceError{Line: 1, Text: unsupportedSyntax.format()}
		_, _ = fmt.Sscanf(cause.Error(), "line %d", &mistake.Line) // not every cause has a line
		return mistake
	}
	if mistake := cmp.Or(c.checkUnreadable(), c.checkBrackets(e.Line)); mistake != nil {
		return mistake
	}
	mistake := c.explainSyntax(e)
	if e.Line > 1 {
		mistake.Column = e.Column
	}
	return mistake
}

// loadError explains why the marked source could not be loaded. Its columns differ from those of
// the source.
func (c *code) loadError(err error) error {
	e, ok := errors.AsType[*quickjs.Error](err)
	switch {
	case !ok:
		return err
	case e.Kind != quickjs.Syntax:
		return &SourceError{Line: 1, Text: unsupportedSyntax.format()}
	}
	return c.explainSyntax(e)
}

var (
	functionWord = regexp.MustCompile(`^\s*(function|const|let|var) `)
	unexpected   = regexp.MustCompile(`(?i)^unexpected [a-z ]+:? '(.+)'$`)
	expecting    = regexp.MustCompile(`^expecting '(.+)'$`)
)

func (c *code) explainSyntax(e *quickjs.Error) *SourceError {
	mistake := &SourceError{Line: min(max(e.Line, 1), c.lineCount)}
	line := strings.Split(c.text, "\n")[mistake.Line-1]
	line, _, _ = strings.Cut(line, "//")
	switch word := functionWord.FindStringSubmatch(line); {
	case word != nil && c.isDirectlyInClass(mistake.Line):
		mistake.Text = keywordInClass.format(codeOf(word[1]))
	case strings.Contains(e.Message, "end of string"):
		mistake.Text = openString.format()
	case strings.Contains(e.Message, "redefinition"), strings.Contains(e.Message, "redeclar"):
		mistake.Text = redeclared.format()
	case strings.Contains(e.Message, "assignment left-hand side"):
		mistake.Text = badAssignment.format()
	case unexpected.MatchString(e.Message):
		mistake.Text = unexpectedToken.format(codeOf(unexpected.ReplaceAllString(e.Message, "$1")))
	case expecting.MatchString(e.Message):
		mistake.Text = expectedToken.format(codeOf(expecting.ReplaceAllString(e.Message, "$1")))
	default:
		mistake.Text = badSyntax.format(quoted(e.Message, 200))
	}
	return mistake
}

// isDirectlyInClass reports whether a line starts in the body of a class, outside its methods.
func (c *code) isDirectlyInClass(line int) bool {
	for i, t := range c.tokens {
		if t.Line == line && i < len(c.parents) {
			return c.parents[i] >= 0 && c.isClassBody(c.parents[i])
		}
	}
	return false
}

var closers = map[string]string{"{": "}", "(": ")", "[": "]"}

// checkBrackets explains a syntax error at errorLine by a bracket that is missing, or returns nil.
// A parser notices a missing brace much later, so the indentation is used to find the place.
func (c *code) checkBrackets(errorLine int) *SourceError {
	type bracket struct{ token, indent int }
	var open []bracket
	// unclosed is the innermost brace whose block seems to have ended, and early is the first brace
	// that seems to close a block too early.
	unclosed, early, earlyOpener, statementIndent := -1, -1, -1, 0

	for i, t := range c.tokens {
		indent, startsLine := c.indentAt(t.Offset), c.token(i-1).Line < t.Line
		top := bracket{-1, -1}
		if len(open) > 0 {
			top = open[len(open)-1]
		}
		opener, isCloser := c.token(top.token).Text, strings.Contains(")]}", t.Text)

		startsLineInBlock := startsLine && opener == "{"
		isOutdented := indent < top.indent || (indent == top.indent && !isCloser)
		if startsLineInBlock && isOutdented && t.Line <= errorLine && !t.Is(js.CaseToken) {
			unclosed = max(unclosed, top.token)
		}

		switch {
		case t.Text == "{" && c.token(i-1).Text == ")": // the condition may have several lines
			open = append(open, bracket{i, statementIndent})
		case closers[t.Text] != "":
			open = append(open, bracket{i, indent})
		case !isCloser:
		case opener == "{" && t.Text != "}" && (unclosed < 0 || !slices.ContainsFunc(open,
			func(b bracket) bool { return closers[c.token(b.token).Text] == t.Text })):
			return c.errorAt(i, extraBracket.format(codeOf(t.Text)))
		case t.Text != closers[opener]:
			return c.unclosedError(top.token)
		default:
			if startsLine && t.Text == "}" && indent > top.indent && early < 0 {
				early, earlyOpener = i, top.token
			}
			open, statementIndent = open[:len(open)-1], top.indent
		}
	}

	switch stop := c.afterTokens(); {
	case stop == len(c.text) && len(open) > 0 && unclosed >= 0:
		return c.unclosedError(unclosed)
	case stop == len(c.text) && len(open) > 0:
		return c.unclosedError(open[len(open)-1].token)
	case stop == len(c.text) || !strings.Contains(")]}", c.text[stop:stop+1]):
		return nil
	case early >= 0:
		return c.errorAt(early, earlyBrace.format(c.token(earlyOpener).Line))
	default:
		return c.errorAtOffset(stop, extraBracket.format(codeOf(c.text[stop:stop+1])))
	}
}

func (c *code) unclosedError(i int) *SourceError {
	opener := c.token(i).Text
	return c.errorAt(i, unclosedBracket.format(codeOf(opener), codeOf(closers[opener])))
}

var blank = regexp.MustCompile(`^(?:[\s\x{a0}]|//.*|(?s:/\*.*?\*/))*`)

// afterTokens returns the offset at which the source could not be split into tokens, or its length.
func (c *code) afterTokens() int {
	last := c.token(len(c.tokens) - 1)
	end := last.Offset + len(last.Text)
	return end + len(blank.FindString(c.text[end:]))
}

// indentAt returns the width of the indentation of the line that contains an offset.
func (c *code) indentAt(offset int) int {
	const tabWidth = 2 // as in the levels' code
	line := c.text[strings.LastIndexByte(c.text[:offset], '\n')+1:]
	space := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	return len(space) + (tabWidth-1)*strings.Count(space, "\t")
}
