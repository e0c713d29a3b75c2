package notation

// This file normalizes pasted text, and splits it into tokens.

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// normalize converts a text to lower case, with "\n" as line ending and with ASCII in place of
// full-width and typographic characters. It removes quotes, Markdown emphasis and invisible marks.
func normalize(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '！' && r <= '～' {
			r -= '！' - '!'
		}
		switch {
		case r == '\n', r == '\r', r == '\u2028', r == '\u2029':
			return '\n'
		case strings.ContainsRune("\ufeff\u200b\u200c\u200d\u200e\u200f\u2060", r):
			return -1
		case unicode.IsSpace(r), strings.ContainsRune("\"'`*•“”‘’", r):
			return ' '
		case strings.ContainsRune("‐‑‒–—−∅─", r):
			return '-'
		case r == '、':
			return ','
		case r == '│':
			return '|'
		case r == '【', r == '{':
			return '['
		case r == '】', r == '}':
			return ']'
		}
		return unicode.ToLower(r)
	}, fences.Replace(text))
}

var fences = strings.NewReplacer("\r\n", "\n", "```text", "", "```json", "")

// tokenize splits a normalized line into words, numbers and single punctuation marks.
func tokenize(line string, hosts hostNames) (tokens []string) {
	for line = strings.TrimSpace(line); line != ""; line = strings.TrimSpace(line) {
		end := max(wordLength(line), hosts.prefixLength(line))
		if end == 0 {
			_, end = utf8.DecodeRuneInString(line)
		}
		token := line[:end]
		if number, ok := strings.CutPrefix(token, "term"); ok && isNumber(number) {
			tokens, token = append(tokens, "term"), number
		}
		if keyword, ok := synonyms[token]; ok {
			token = keyword
		}
		tokens, line = append(tokens, token), line[end:]
	}
	return tokens
}

// wordLength returns the length of the word or number at the start of a text. A full stop or hyphen
// before a digit belongs to it, so that "node-1" is one name, and "1.5" is not read as two terms.
func wordLength(text string) int {
	for i, r := range text {
		joins := (r == '.' || r == '-') && i+1 < len(text) && isNumber(text[i+1:i+2])
		if !joins && r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return i
		}
	}
	return len(text)
}

// synonyms maps other spellings and the page's other languages to the keywords.
var synonyms = map[string]string{
	"empty": "-", "leer": "-", "空": "-",
	"领导者": "leader", "跟随者": "follower",
	"crashed": "down", "ausgefallen": "down", "宕机": "down",
	"currentterm": "term", "任期": "term",
	"idx": "index", "indexes": "index", "indices": "index", "索引": "index",
}

func isNumber(token string) bool { return token != "" && strings.Trim(token, "0123456789") == "" }

func isWord(token string) bool {
	r, _ := utf8.DecodeRuneInString(token)
	return unicode.IsLetter(r)
}

func isOneOf(token string, options ...string) bool { return slices.Contains(options, token) }

func isKeyword(token string) bool { return isOneOf(token, "leader", "follower", "down", "term") }

// serverWords are the words that form a server's name together with a number.
var serverWords = []string{"s", "n", "server", "node", "peer", "replica", "服务器", "节点"}

// serverNumber returns the digits of a name such as "s2" or "node-2", or "".
func serverNumber(name string) string {
	word := strings.TrimRight(name, "0123456789")
	if !slices.Contains(serverWords, strings.TrimRight(word, "-_")) {
		return ""
	}
	return name[len(word):]
}

// at returns the token at an index, or "" if there is none.
func at(tokens []string, i int) string {
	if i < 0 || i >= len(tokens) {
		return ""
	}
	return tokens[i]
}

func indexOfAny(tokens []string, options ...string) int {
	return slices.IndexFunc(tokens, func(token string) bool { return isOneOf(token, options...) })
}

func countNumbers(tokens []string) (count int) {
	for _, token := range tokens {
		if isNumber(token) {
			count++
		}
	}
	return count
}

// split cuts tokens at each separator, which it drops.
func split(tokens []string, separators ...string) (parts [][]string) {
	start := 0
	for i, token := range tokens {
		if slices.Contains(separators, token) {
			parts, start = append(parts, tokens[start:i]), i+1
		}
	}
	return append(parts, tokens[start:])
}

// quote shortens a token for an error message.
func quote(token string) string {
	if runes := []rune(token); len(runes) > 20 {
		return string(runes[:20]) + "…"
	}
	return token
}
