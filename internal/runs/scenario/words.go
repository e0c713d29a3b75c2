package scenario

// This file splits a line into words, and normalizes the ways in which people type them: letter
// case, spaces, commas, dashes and trailing comments. Keys, values and texts stay as they are.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// dashes are the characters that word processors put in place of "-".
const dashes = "‐‑–—−"

// vocabulary maps the lower-case form of each keyword to its standard spelling.
type vocabulary map[string]string

func newVocabulary() vocabulary {
	words := strings.Fields("run until within expect refused and no on off at all none nobody " +
		"leaders empty with from to because by of message copy learn remove joint manual timer " +
		"file memory kv ledger ring rows serials members spotlight light clog slow stuck full " +
		"failing damage skew drift progress")
	for _, v := range verbs() {
		words = append(words, v.word())
	}
	for s := trace.SettingRoundTrip; s <= trace.SettingClients; s++ {
		words = append(words, s.String())
	}
	for d := trace.DamageNone; d <= trace.LastDamage; d++ {
		words = append(words, d.String())
	}
	v := vocabulary{}
	for _, word := range slices.Concat(words, settingNames(), termNames(), roleNames(), bugNames(),
		eventNames(), reasonNames(), classNames(), outcomeNames(), dropNames(), statusNames(),
		check.Names()) {
		v[strings.ToLower(word)] = word
	}
	return v
}

// standard returns the standard spelling of a keyword or a server, and any other word unchanged.
func (v vocabulary) standard(word string) string {
	if keyword, ok := v[strings.ToLower(word)]; ok {
		return keyword
	}
	if upper := strings.ToUpper(word); isServer(upper) {
		return upper
	}
	return word
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isServer(word string) bool { return len(word) > 1 && word[0] == 'S' && isDigit(word[1]) }

// isFence reports whether a line opens or closes a block of code in Markdown.
func isFence(text string) bool {
	return (strings.HasPrefix(text, "```") || strings.HasPrefix(text, "~~~")) &&
		len(strings.Fields(strings.TrimLeft(text, "`~"))) <= 1
}

// split returns the normalized words of a line, without its comment.
func (v vocabulary) split(text string) (words []string) {
	fields := strings.Fields(text)
	if len(fields) == 0 {
		return nil
	}
	switch first := v.standard(strings.TrimSuffix(fields[0], ":")); first {
	case "title", "lesson", "section":
		return []string{first, strings.TrimSpace(strings.TrimPrefix(text, fields[0]))}
	case "spotlight", "light":
		if comment := slices.Index(fields, "#"); comment >= 0 {
			fields = fields[:comment]
		}
		return append([]string{first}, fields[1:]...)
	}
	for len(fields) > 0 {
		field, _, comment := strings.Cut(fields[0], "#")
		words, fields = v.appendField(words, field), fields[1:]
		if comment {
			break
		}
		if takesData(words) {
			words, fields = v.appendData(words, fields)
		}
	}
	return join(words)
}

// appendField appends the words of a text without spaces, such as "S1,S2" or "term>=2".
func (v vocabulary) appendField(words []string, field string) []string {
	if len(words) == 0 && len(field) > 1 {
		field = strings.TrimSuffix(field, ":")
	}
	if name, rest, _ := strings.Cut(field, "["); isServer(v.standard(rest)) &&
		strings.HasSuffix(v.standard(name), "Index") { // the paper's notation: nextIndex[S2]
		words, field = append(words, v.standard(name)), strings.Replace(rest, "]", "", 1)
	}

	field = strings.Map(func(r rune) rune {
		if strings.ContainsRune(dashes, r) {
			return '-'
		}
		return r
	}, field)
	for _, pair := range [...][2]string{{"≥", ">="}, {"≤", "<="}, {"≠", "!="}, {"→", ">"},
		{"->", ">"}, {"==", "="}} {
		field = strings.ReplaceAll(field, pair[0], pair[1])
	}

	for field != "" {
		end := strings.IndexAny(field, ",|<>=!")
		switch {
		case end < 0:
			end = len(field)
		case end == 0 && len(field) > 1 && field[1] == '=':
			end = 2
		case end == 0:
			end = 1
		}
		words, field = append(words, v.standard(field[:end])), field[end:]
	}
	return words
}

// takesData reports whether a key or a write follows the last word.
func takesData(words []string) bool {
	n := len(words)
	if n == 0 {
		return false
	}
	switch words[n-1] {
	case "propose", "read":
		return n == 1 || (n == 3 && words[0] == "expect" && words[1] == "refused")
	case "entry", "value", "receipt":
		return n > 1 && slices.Contains([]string{"expect", "until", "and", "no"}, words[n-2])
	}
	return false
}

// appendData moves a key or a write from fields to words, and for the receipt of a read also its
// status and its result.
func (v vocabulary) appendData(words, fields []string) (_, rest []string) {
	if len(fields) == 0 {
		return words, nil
	}
	keyword := words[len(words)-1]
	data, fields := v.cutData(fields, keyword != "read")
	words = append(words, data)
	if keyword != "receipt" || strings.Contains(data, "=") || len(fields) < 2 ||
		strings.Contains(fields[0], "#") ||
		fields[1] == "#" || strings.EqualFold(fields[1], "and") || fields[1] == "within" {
		return words, fields
	}
	result, rest := v.cutData(fields[1:], false)
	return append(words, v.standard(fields[0]), result), rest
}

// endsData reports whether a field is syntax, in a place where a value may be omitted.
func (v vocabulary) endsData(field string) bool {
	return field == "#" || slices.Contains([]string{"at", "on", "and", "within"}, v.standard(field))
}

// cutData returns the key or write at the start of fields as one word, and the remaining fields. It
// accepts spaces around "=" and between quotes. Typographic quotes are replaced only where they are
// syntax; in a plain value they are data.
func (v vocabulary) cutData(fields []string, write bool) (data string, rest []string) {
	const maxParts = 6 // a key, a value and "=", each with the text up to a closing quote
	data, rest = fields[0], fields[1:]
	for parts := 1; len(rest) > 0 && parts < maxParts; parts++ {
		if end := closingQuote(data, rest); end >= 0 {
			data, rest = data+" "+strings.Join(rest[:end+1], " "), rest[end+1:]
			continue
		}
		if !write {
			break
		}

		next, equals := rest[0], strings.Index(data, "=")
		isStatus := slices.Contains(statusNames(), v.standard(next)) &&
			(len(rest) == 1 || !slices.Contains(statusNames(), v.standard(rest[1]))) &&
			len(fields) == len(rest)+1
		nextStartsWithEquals := equals < 0 && next[0] == '='
		nextIsValue := equals == len(data)-1 && !v.endsData(next) && !isStatus
		if !nextStartsWithEquals && !nextIsValue {
			break
		}
		data, rest = data+next, rest[1:]
	}

	straight := straightQuotes(data)
	if !strings.Contains(data, " ") {
		key, value, _ := parseWrite(straight)
		isQuotedWrite := write && strings.Contains(straight, "=") && key+"="+value != straight
		if isQuotedWrite || parseKey(straight) != straight {
			return straight, rest
		}
		return data, rest
	}

	key, value, isWrite := strings.Cut(straight, "=")
	if !write || !isWrite {
		return formatKey(unquoted(straight)), rest
	}
	return formatWrite(unquoted(key), unquoted(value)), rest
}

// closingQuote returns the index of the field that closes a quote at the start of the key or value
// in data, or -1 if no such quote is open.
func closingQuote(data string, fields []string) int {
	data = straightQuotes(data)
	if strings.Count(data, `"`)%2 == 0 || strings.Contains(data, `\"`) {
		return -1
	}

	isClosed := strings.Contains(data, " ") && data[len(data)-1] == '"'
	opensKeyOrValue := data[0] == '"' || strings.Contains(data, `="`)
	if isClosed || !opensKeyOrValue {
		return -1
	}

	return slices.IndexFunc(fields, func(field string) bool {
		return strings.Contains(straightQuotes(field), `"`)
	})
}

func unquoted(text string) string {
	if inner, rest, ok := cutQuoted(text); ok && rest == "" {
		return inner
	}
	return text
}

// join combines the words that belong together, such as "100 ms" and "delay = 80ms". It drops the
// commas and the "and" in a list, except in a partition without "|", where they are ambiguous.
func join(words []string) (joined []string) {
	ambiguous := slices.Contains(words, "partition") && !slices.Contains(words, "|")
	options := slices.ContainsFunc(words[:min(len(words), 3)], func(word string) bool {
		return word == "link" || word == "disk" || word == "clock"
	}) && (words[0] != "expect" || words[1] == "refused")

	for i, word := range words {
		isValueOfRead := i > 2 && words[i-3] == "receipt" && takesData(words[:i-2]) &&
			!strings.Contains(words[i-2], "=") && word != ","
		if i == 0 || takesData(words[:i]) || isValueOfRead {
			joined = append(joined, word)
			continue
		}

		last := &joined[len(joined)-1]
		number := strings.TrimRight(word, "abcdefghijklmnopqrstuvwxyzMSUµμ")
		if number != "" && isDigit(number[len(number)-1]) && unitOf(word[len(number):]) != "" {
			word = number + unitOf(word[len(number):])
		}

		joinsServers := word == "and" && isServer(*last) && i+1 < len(words) && isServer(words[i+1])
		inList := word == "," || joinsServers
		followsEquals := strings.HasSuffix(*last, "=") && words[i-1] == "="
		switch {
		case inList && !ambiguous:
		case word == "=" && i == 1 && slices.Contains(settingNames(), *last):
		case options && (word == "=" || followsEquals):
			*last += word
		case unitOf(word) != "" && isDigit((*last)[len(*last)-1]) && !isServer(*last) &&
			!takesData(words[:i-1]):
			*last += unitOf(word)
		default:
			joined = append(joined, word)
		}
	}
	return joined
}

// unitOf returns the standard form of a unit, or "" if the word is not a unit.
func unitOf(word string) string {
	switch strings.ToLower(word) {
	case "us", "µs", "μs":
		return "us"
	case "ms", "millisecond", "milliseconds":
		return "ms"
	case "s", "sec", "second", "seconds":
		return "s"
	case "%":
		return "%"
	}
	return ""
}
