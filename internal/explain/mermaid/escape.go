package mermaid

// This file makes sure that Mermaid displays a text, and interprets nothing in it.

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/text/verbatim"
)

// lineBreak must contain a space. In a line that contains "style" or "classDef", Mermaid removes
// the final ';' of an entity, unless there is a space between a ':' and the entity's '#'.
const lineBreak = "<br />"

// escape returns text as it must be written after the colon of a statement. It breaks lines at
// spaces, so that they have about width characters. Mermaid's own wrapping would split entities.
// A number stays on the line of the word before it, as in "prevLogIndex 3".
func escape(text string, width int) string {
	var out []byte
	column := 0
	for i, word := range strings.Split(verbatim.Strip(text), " ") {
		length := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case word == "":
			out = append(out, "#160;"...) // a browser would merge ordinary spaces
		case column+1+length > width && (word[0] < '0' || word[0] > '9'):
			out, column = append(out, lineBreak...), -1
		default:
			out = append(out, ' ')
		}
		out = appendWord(out, word)
		column += length + min(i, 1)
	}
	return string(out)
}

// appendWord appends a word, with an entity such as "#59;" for each character that may be syntax.
func appendWord(out []byte, word string) []byte {
	for i, r := range word {
		switch {
		case !strconv.IsPrint(r):
			quoted := strconv.QuoteRune(r)
			out = appendWord(out, quoted[1:len(quoted)-1])
		// A text that starts with "wrap:" or "nowrap:" would lose that word.
		case isPlain(r), r == ':' && i == len(word)-1 && !strings.HasSuffix(word, "wrap:"):
			out = utf8.AppendRune(out, r)
		default:
			out = append(strconv.AppendInt(append(out, '#'), int64(r), 10), ';')
		}
	}
	return out
}

// isPlain reports whether a printable character has no meaning in Mermaid, HTML or Markdown.
func isPlain(r rune) bool {
	if r >= utf8.RuneSelf {
		return r != '\ufb02' && r != '¶' // Mermaid's internal form of an entity uses these two
	}
	return ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9') ||
		strings.ContainsRune(`.,=+-/()[]'"!?`, r)
}
