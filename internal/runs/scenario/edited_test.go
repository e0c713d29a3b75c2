package scenario

import (
	"strings"
	"testing"
)

const saved = `# As an editor saved it.
title     Zwei Löwen
nodes     3
preVote   off

> Three servers, and nobody leads.
? Who can win?
- S2
+ S3
= Its log is the newest.
run until leader within 2s
> It leads now.
propose x=1
run 500ms
expect commit >= 2
`

func resultOf(t *testing.T, text string) string {
	t.Helper()
	s, err := Parse("saved", text)
	if err != nil {
		t.Errorf("%.40q: %v", text, err)
		return ""
	}
	r := played(t, s)
	if r.Err() != nil {
		t.Error(r.Err())
	}
	return r.Text()
}

func TestAScenarioIsTheSameWhicheverEditorSavedIt(t *testing.T) {
	want := resultOf(t, saved)
	replace := func(old, is string) string { return strings.ReplaceAll(saved, old, is) }
	for name, text := range map[string]string{
		"byte-order mark":     "\ufeff" + saved,
		"Notepad":             "\ufeff" + replace("\n", "\r\n"),
		"old Mac":             replace("\n", "\r"),
		"no-break spaces":     replace(" ", "\u00a0"),
		"tabs":                replace(" ", "\t"),
		"ideographic spaces":  replace(" ", "\u3000"),
		"trailing blanks":     replace("\n", " \u00a0\n"),
		"no final newline":    strings.TrimSpace(saved),
		"zero-width space":    replace("run", "run\u200b"),
		"dash of a word file": replace("- S2", "– S2"),
	} {
		if got := resultOf(t, text); got != want {
			t.Errorf("%s: another result:\n%s", name, got)
		}
	}
}

func TestAScenarioInAnotherEncodingIsRefusedWithItsLine(t *testing.T) {
	_, err := Parse("saved", strings.ReplaceAll(saved, "ö", "\xf6"))
	const want = "saved.txt:2: line 2 has the byte 0xF6, which is not UTF-8"
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("%v; want %s", err, want)
	}
}
