package humanize

import (
	"runtime"
	"testing"
)

func TestWordsAreQuotedForEachSystem(t *testing.T) {
	for _, c := range []struct{ word, posix, windows string }{
		{"a/b.go", "a/b.go", "a/b.go"},
		{"", `''`, `""`},
		{"a b", `'a b'`, `"a b"`},
		{"it's", `'it'\''s'`, `"it's"`},
		{"a&b", `'a&b'`, `"a&b"`},
		{"@a,b", "@a,b", `"@a,b"`},
		{`C:\Users\Ann Lee`, `'C:\Users\Ann Lee'`, `"C:\Users\Ann Lee"`},
		{`.\lab 3\`, `'.\lab 3\'`, `".\lab 3\\"`},
		{"it's $5", `'it'\''s $5'`, `'it''s $5'`},
		{"%TEMP%", "%TEMP%", `'%TEMP%'`},
		{`a="b"`, `'a="b"'`, `'a="b"'`},
	} {
		if got := quotePOSIX(c.word); got != c.posix {
			t.Errorf("POSIX: got %s, want %s", got, c.posix)
		}
		if got := quoteWindows(c.word); got != c.windows {
			t.Errorf("Windows: got %s, want %s", got, c.windows)
		}
		want := "lab " + c.posix
		if runtime.GOOS == "windows" {
			want = "lab " + c.windows
		}
		if got := Shell("lab", c.word); got != want {
			t.Errorf("Shell: got %s, want %s", got, want)
		}
	}
}

func TestACommandIsOneLineOnWindows(t *testing.T) {
	const text = "  serve \\\n    --id 1 \\\n    --data d\n  status\n"
	const joined = "  serve --id 1 --data d\n  status\n"
	if got := joinLines(text); got != joined {
		t.Errorf("got %q, want %q", got, joined)
	}
	want := text
	if runtime.GOOS == "windows" {
		want = joined
	}
	if got := ShellLines(text); got != want {
		t.Errorf("ShellLines: got %q, want %q", got, want)
	}
}
