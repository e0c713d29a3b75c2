package scenario

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Keys and values may contain spaces, "=" and unprintable characters, but scenario lines are split
// at spaces. Such a write is therefore formatted as "key"="value", with Go string literals in which
// a space is escaped as \x20.

// needsQuotes reports whether text contains a space, an unprintable character or invalid UTF-8.
func needsQuotes(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool {
		return r == ' ' || r == utf8.RuneError || !strconv.IsPrint(r)
	})
}

func keyNeedsQuotes(key string) bool {
	return key == "" || strings.Contains(key, "=") || needsQuotes(key)
}

func literal(text string) string {
	return strings.ReplaceAll(strconv.Quote(text), " ", `\x20`)
}

// cutQuoted parses the double-quoted string literal at the start of word, and returns its value and
// the remainder of word. ok is false if word does not start with such a literal.
func cutQuoted(word string) (text, rest string, ok bool) {
	prefix, err := strconv.QuotedPrefix(word)
	if err != nil || word[0] != '"' {
		return "", word, false
	}
	text, err = strconv.Unquote(prefix)
	return text, word[len(prefix):], err == nil
}

// straightQuotes replaces typographic double quotes.
func straightQuotes(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("“”„«»", r) {
			return '"'
		}
		return r
	}, text)
}

// formatWrite formats a write as key=value, and quotes both parts if either needs it.
func formatWrite(key, value string) string {
	if keyNeedsQuotes(key) || needsQuotes(value) {
		return literal(key) + "=" + literal(value)
	}
	return key + "=" + value
}

// parseWrite is the inverse of formatWrite. ok is false if word is not of the form key=value.
func parseWrite(word string) (key, value string, ok bool) {
	if key, rest, ok := cutQuoted(word); ok && strings.HasPrefix(rest, "=") {
		if value, rest, ok := cutQuoted(rest[1:]); ok && rest == "" &&
			(keyNeedsQuotes(key) || needsQuotes(value)) {
			return key, value, true
		}
	}
	key, value, ok = strings.Cut(word, "=")
	return key, value, ok && key != ""
}

// formatKey formats the key of a read, and quotes it if necessary.
func formatKey(key string) string {
	if needsQuotes(key) {
		return literal(key)
	}
	return key
}

// parseKey is the inverse of formatKey.
func parseKey(word string) string {
	if key, rest, ok := cutQuoted(word); ok && rest == "" && needsQuotes(key) {
		return key
	}
	return word
}
