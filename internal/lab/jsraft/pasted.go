package jsraft

// This file finds what is copied along with code from a chat, a web page or a PDF.

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tdewolff/parse/v2/js"
)

var fence = regexp.MustCompile("^(```|~~~+[a-z]* *(\n|$))")

// checkPasted finds the Markdown fences and invisible characters that JavaScript accepts. A pair of
// fences is a tagged template, and a zero-width joiner is a part of a name.
func (c *code) checkPasted() *SourceError {
	for i, t := range c.tokens {
		if t.Is(js.TemplateToken, js.BitNotToken) && fence.MatchString(c.text[t.Offset:]) {
			return c.errorAt(i, markdownFence.format())
		}
		if name := strings.Trim(t.Text, "\u200c\u200d"); name != t.Text {
			return c.explainCharacter(t.Offset + len(name))
		}
	}
	return nil
}

// checkUnreadable explains the character at which the source could not be split into tokens. It
// returns nil if there is none, or if it is a printable ASCII character.
func (c *code) checkUnreadable() *SourceError {
	rest := strings.TrimLeftFunc(c.text[c.afterTokens():], unicode.IsSpace)
	if rest == "" || (rest[0] >= ' ' && rest[0] <= '~') {
		return nil
	}
	return c.explainCharacter(len(c.text) - len(rest))
}

func (c *code) explainCharacter(offset int) *SourceError {
	r, _ := utf8.DecodeRuneInString(c.text[offset:])
	mistake := c.errorAtOffset(offset, wrongCharacter.format(codeOf(string(r))))
	if !unicode.IsGraphic(r) || unicode.IsMark(r) {
		mistake.Text = invisibleCharacter.format(codeOf(fmt.Sprintf("%U", r)), mistake.Column)
	}
	return mistake
}
