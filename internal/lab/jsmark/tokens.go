package jsmark

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// token is a token other than white space or a comment.
type token struct {
	kind    js.TokenType // a keyword after a dot is an IdentifierToken
	text    string
	offset  int
	line    int  // from 1
	newline bool // a line break precedes it
	prefix  bool // the token is a prefix ++ or --, as in ++i
	// last is the index of the closing token if this token opens brackets or a template, and
	// otherwise its own index.
	last int
}

func (t *token) is(kinds ...js.TokenType) bool {
	return slices.Contains(kinds, t.kind)
}

func (t *token) opens() bool {
	return t.is(js.OpenBraceToken, js.OpenBracketToken, js.OpenParenToken, js.TemplateStartToken)
}

func (t *token) closes() bool {
	return t.is(js.CloseBraceToken, js.CloseBracketToken, js.CloseParenToken, js.TemplateEndToken)
}

// endsOperand reports whether an expression can end with the token.
func (t *token) endsOperand() bool {
	if t.prefix {
		return false
	}
	return t.closes() || js.IsIdentifier(t.kind) || js.IsNumeric(t.kind) ||
		t.is(js.StringToken, js.TemplateToken, js.RegExpToken, js.PrivateIdentifierToken,
			js.ThisToken, js.SuperToken, js.NullToken, js.TrueToken, js.FalseToken, js.IncrToken,
			js.DecrToken)
}

// continuesOperand reports whether the token can follow an operand on the next line.
func (t *token) continuesOperand() bool {
	if js.IsOperator(t.kind) {
		return !t.is(js.IncrToken, js.DecrToken, js.NotToken, js.BitNotToken)
	}
	return t.is(js.OpenParenToken, js.OpenBracketToken, js.DotToken, js.CommaToken,
		js.QuestionToken, js.ColonToken, js.TemplateToken, js.TemplateStartToken, js.InToken,
		js.InstanceofToken)
}

// input returns the source for the lexer or the parser, with a #! line turned into a comment.
func input(source string) *parse.Input {
	if strings.HasPrefix(source, "#!") {
		source = strings.Replace(source, "#!", "//", 1)
	}
	return parse.NewInputString(source)
}

// tokenize returns the tokens of a file, followed by an ErrorToken at the end of the last of them.
// With an error, it returns the tokens before the error.
func tokenize(source string) ([]token, error) {
	in := input(source)
	lexer := js.NewLexer(in)
	var tokens []token
	var open []int
	var previous token
	line, newline, startsOperand := 1, false, true

	for {
		kind, data := lexer.Next()
		if startsOperand && (kind == js.DivToken || kind == js.DivEqToken) {
			kind, data = lexer.RegExp()
		}
		t := token{kind, string(data), in.Offset() - len(data), line, newline, false, len(tokens)}
		t.prefix = t.is(js.IncrToken, js.DecrToken) && (startsOperand || newline)
		line += strings.Count(lineEndings.Replace(t.text), "\n")

		switch {
		case kind == js.ErrorToken && errors.Is(lexer.Err(), io.EOF) && len(open) == 0:
			t.offset = previous.offset + len(previous.text)
			return append(tokens, t), nil
		case kind == js.ErrorToken || (t.closes() && len(open) == 0):
			return tokens, fmt.Errorf("line %d could not be split into tokens", t.line)
		case t.is(js.LineTerminatorToken, js.CommentLineTerminatorToken):
			newline = true
			continue
		case t.is(js.WhitespaceToken, js.CommentToken):
			continue
		case js.IsIdentifierName(kind) && previous.is(js.DotToken, js.OptChainToken):
			t.kind = js.IdentifierToken
		}

		startsOperand = !t.endsOperand()
		if t.opens() {
			open = append(open, len(tokens))
		} else if t.closes() {
			first := open[len(open)-1]
			tokens[first].last, open = len(tokens), open[:len(open)-1]
			// A statement follows a block or a condition. Dividing an object literal is useless.
			startsOperand = kind == js.CloseBraceToken ||
				(kind == js.CloseParenToken && first > 0 &&
					tokens[first-1].is(js.IfToken, js.WhileToken, js.ForToken))
		}

		tokens, previous, newline = append(tokens, t), t, false
	}
}
