package trace_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

func TestPlainTextHasNoControlCharacters(t *testing.T) {
	for line, want := range map[string]string{
		"term 3: 选举 <b>":                 "term 3: 选举 <b>",
		"\x1b[1;31mleader\x1b[0m\x1b[2J": "leader",
		"a\tb\r\nc":                      "a b  c",
		"\x1b]0;title\a":                 "\uFFFD]0;title\uFFFD",
		"\x1b[31":                        "\uFFFD[31",
		"\u202eabc\xff\u009b":            "\uFFFDabc\uFFFD\uFFFD",
		strings.Repeat("é", 500):         strings.Repeat("é", 500),
		strings.Repeat("é", 501):         strings.Repeat("é", 500) + "...",
	} {
		if got := trace.PlainText(line); got != want {
			t.Errorf("PlainText(%q) = %q, want %q", line, got, want)
		}
	}
}
