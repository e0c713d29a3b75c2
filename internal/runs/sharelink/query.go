package sharelink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/textfile"
)

// maxLinkBytes is the maximum length of a link that is parsed. The page never creates links above 8
// kB.
const maxLinkBytes = 64 << 10

// pair is one unescaped query parameter.
type pair struct{ key, value string }

// query holds the query parameters of a link.
type query struct {
	pairs        []pair
	isSimAddress bool // the link starts with "sim:", so the simulator gets all its parameters
}

// trailingPunctuation lists the characters that may follow a link in prose. No link that the page
// creates ends with one of them.
const trailingPunctuation = ".,;:!?)>]}\"'*”’»…"

// redirectKeys are the query parameters in which redirect services store their target URL.
var redirectKeys = [...]string{"url", "q", "u"}

// entities unescapes the HTML entities that may appear in a copied link.
var entities = strings.NewReplacer("&amp;", "&", "&gt;", ">", "&quot;", `"`, "&#39;", "'")

// queryOf finds the link in text and parses its query parameters.
func queryOf(text string) (q query, err error) {
	if len(text) > maxLinkBytes {
		return q, fmt.Errorf("the link has %d characters, and the page makes none above 8192",
			len(text))
	}

	text = strings.ReplaceAll(text, "\r", "")
	// Remove line breaks, because an email client may have wrapped the link.
	text = strings.ReplaceAll(textfile.Spaces(text), "\n", "")
	for _, scheme := range [...]string{"sim:", "https://", "http://"} {
		if i := strings.Index(text, scheme); i >= 0 {
			text = text[i:]
			break
		}
	}

	text, _, _ = strings.Cut(strings.TrimSpace(text), " ")
	text = entities.Replace(text)
	text, _, _ = strings.Cut(text, "#")
	text = strings.Replace(text, "script%23", "script&", 1) // a "#" that was percent-encoded
	text = strings.TrimRight(text, trailingPunctuation)

	if rest, ok := strings.CutPrefix(text, "sim:"); ok {
		q.isSimAddress, text = true, "?"+strings.TrimPrefix(rest, "?")
	}
	before, rawQuery, hasQuery := strings.Cut(text, "?")
	if !hasQuery && !strings.Contains(before, "://") {
		return q, fmt.Errorf("%q is no link: it does not begin with sim: or http://", clip(text))
	}

	if _, name, ok := strings.Cut(before, "/show/"); ok && !hasQuery {
		q.pairs = append(q.pairs, pair{"scenario", strings.TrimSuffix(name, ".html")})
	}
	for part := range strings.SplitSeq(rawQuery, "&") {
		if key, value, ok := strings.Cut(part, "="); ok || part != "" {
			q.pairs = append(q.pairs, pair{unescape(key), unescape(value)})
		}
	}

	for _, key := range redirectKeys {
		if inner := q.value(key); !q.isSimAddress && strings.Contains(inner, "://") {
			return queryOf(inner)
		}
	}
	return q, nil
}

// value returns the first value of a parameter, or an empty string.
func (q *query) value(key string) string {
	for _, p := range q.pairs {
		if p.key == key {
			return p.value
		}
	}
	return ""
}

// hasAny reports whether one of the parameters is present, with or without a value.
func (q *query) hasAny(keys ...string) bool {
	return slices.ContainsFunc(q.pairs, func(p pair) bool { return slices.Contains(keys, p.key) })
}

// The only method returns the first value of each of the given parameters, skipping parameters that
// are missing or empty.
func (q *query) only(keys []string) (kept []pair) {
	for _, key := range keys {
		if v := q.value(key); v != "" {
			kept = append(kept, pair{key, v})
		}
	}
	return kept
}

func (q *query) text(pairs []pair) string {
	var parts []string
	for _, p := range pairs {
		parts = append(parts, p.key+"="+p.value)
	}
	return "?" + strings.Join(parts, "&")
}

// unescape decodes percent escapes and "+" as a browser does. Invalid escapes are left unchanged.
func unescape(text string) string {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '+' {
			c = ' '
		}
		if c == '%' && i+2 < len(text) {
			if v, err := strconv.ParseUint(text[i+1:i+3], 16, 8); err == nil {
				c = byte(v)
				i += 2
			}
		}
		b.WriteByte(c)
	}
	return b.String()
}
