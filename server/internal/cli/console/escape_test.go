package console

import (
	"encoding/json"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestEscapeLeavesNothingForATerminalToInterpret(t *testing.T) {
	for text, want := range map[string]string{
		"db\x1b[31m\x1b]0;title\a": `db\x1b[31m\x1b]0;title\a`,
		"a\rb\nc\td\b\x00\x7f":     `a\rb\nc\td\b\x00\u007f`,
		"\u009b2J \u0085":          `\u009b2J \u0085`,
		"\x9b2J \xff \xe2\x80":     `\x9b2J \xff \xe2\x80`,
		"\u202egpj\u2066\u200f":    `\u202egpj\u2066\u200f`,
		"one\u2028two":             `one\u2028two`,
		`größe 日本 עברית \ " �`:     `größe 日本 עברית \ " �`,
	} {
		if got := Escape(text); got != want {
			t.Errorf("Escape(%q) = %s, want %s", text, got, want)
		}
	}
}

func TestAWriterKeepsTheLayoutAndPassesDataThrough(t *testing.T) {
	var out strings.Builder
	w := NewWriter(&out)
	_, _ = w.Write([]byte("a\tb\r\nc\rd\x1b\n"))
	_, _ = Data(w).Write([]byte("\x1b\xff"))
	if want := "a\tb\r\nc\\rd\\x1b\n\x1b\xff"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestAWriterEscapesCharactersThatAreSplitBetweenWrites(t *testing.T) {
	const text = "é\u009b日\u202e😀\xe2\x80.\xf0\xc2\x9b."
	for size := 1; size <= len(text); size++ {
		var out strings.Builder
		w := NewWriter(&out)
		for i := 0; i < len(text); i += size {
			_, _ = w.Write([]byte(text[i:min(i+size, len(text))]))
		}
		if out.String() != Escape(text) {
			t.Errorf("writes of %d bytes: got %q, want %q", size, out.String(), Escape(text))
		}
	}
}

func TestAWriterDoesNotChangeTheMeaningOfJSON(t *testing.T) {
	characters := rapid.RuneFrom([]rune("a\\\"\n\x1b\x7f\u009b\u202e\u2028é😀"))
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(characters).Draw(t, "text")
		var out strings.Builder
		var got string
		_ = json.NewEncoder(NewWriter(&out)).Encode(text)
		if err := json.Unmarshal([]byte(out.String()), &got); err != nil || got != text ||
			strings.ContainsAny(out.String(), "\x1b\x7f\u009b\u202e") {
			t.Fatalf("%q was written as %q: %v", text, out.String(), err)
		}
	})
}
