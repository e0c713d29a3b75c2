package export_test

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/raftarium/raftarium/internal/runs/export"
)

// wide encodes text as UTF-16, as output redirection in PowerShell does.
func wide(text string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
		b = append(b, byte(u), byte(u>>8))
	}
	return string(b)
}

func linesOf(t *testing.T, data []byte) string {
	t.Helper()
	r, err := export.Open(data)
	if err != nil {
		t.Errorf("%.40q: %v", data, err)
		return ""
	}
	f, err := export.Named("ndjson")
	var b bytes.Buffer
	if err == nil {
		err = f.Write(&b, r)
	}
	if err != nil || r.Lost() != "" {
		t.Errorf("%.40q: %v, lost: %q", data, err, r.Lost())
	}
	return b.String()
}

func TestARecordingIsTheSameWhicheverEditorSavedIt(t *testing.T) {
	data, _ := small(t)
	text := linesOf(t, data)
	for name, file := range map[string]string{
		"byte-order mark":     "\ufeff" + text,
		"Notepad":             "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"old Mac":             strings.ReplaceAll(text, "\n", "\r"),
		"PowerShell's >":      wide(text),
		"blank lines, spaces": "\n\n  " + strings.ReplaceAll(text, "\n", "  \n\n") + "  ",
		"no final newline":    strings.TrimSpace(text),
	} {
		if got := linesOf(t, []byte(file)); got != text {
			t.Errorf("%s: it gives another recording", name)
		}
	}
}

func TestARecordingThatWasDamagedAsTextIsRefusedByName(t *testing.T) {
	data, _ := small(t)
	text := linesOf(t, data)
	asText := strings.ToValidUTF8(string(data), "\uFFFD")
	for name, c := range map[string]struct{ file, want string }{
		"binary, by an editor":    {asText, "was the file copied as text?"},
		"binary, by PowerShell":   {wide(asText), "PowerShell has re-encoded it"},
		"binary, behind a mark":   {"\ufeff" + string(data), "PowerShell has re-encoded it"},
		"a picture":               {"\x89PNG\r\n\x1a\n\x00\x00", "this is no recording"},
		"lines, in another table": {strings.Replace(text, `"first"`, "\"f\xfcrst\"", 1), "line 1 has the byte 0xFC"},
		"lines, then zero bytes":  {"{}\n\x00\x00", "line 2 has a zero byte"},
		"a list, by jq -s":        {"[" + text + "]", "nor lines of JSON"},
		"nothing":                 {"", "the file is empty"},
	} {
		_, err := export.Open([]byte(c.file))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v; want %q", name, err, c.want)
		} else if len(err.Error()) > 160 { // the web UI shows it in a small notice
			t.Errorf("%s: the error is too long for the web UI's notice: %v", name, err)
		}
	}
}

// A truncated file can be read up to the cut, even if the cut is inside a multi-byte character.
func TestARecordingThatWasCutOffInACharacterIsReadUpToThere(t *testing.T) {
	data, _ := small(t)
	text := linesOf(t, data)
	for _, file := range []string{text + "{\"kind\":\"\xc3", wide(text)[:2*len(text)-1]} {
		r, err := export.Open([]byte(file))
		if err != nil || !strings.Contains(r.Lost(), "cut off") {
			t.Errorf("%.40q: %v", file, err)
		}
	}
}
