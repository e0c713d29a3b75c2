package textfile

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
)

const bom = "\ufeff"

// wide encodes text as UTF-16.
func wide(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return string(b)
}

func TestEachFormOfAFileGivesTheSameText(t *testing.T) {
	const text = "title  Zwei Löwen 🦁\nnodes  3\n"
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	for name, file := range map[string]string{
		"plain":                 text,
		"byte-order mark":       bom + text,
		"two marks":             bom + bom + text,
		"line ends of Windows":  windows,
		"line ends of old Macs": strings.ReplaceAll(text, "\n", "\r"),
		"Notepad":               bom + windows,
		"PowerShell's >":        wide("\ufeff"+windows, binary.LittleEndian),
		"UTF-16, big end first": wide("\ufeff"+text, binary.BigEndian),
	} {
		got, err := Decode([]byte(file))
		if err != nil || string(got) != text {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestOtherFilesAreRefusedByNameWithTheLine(t *testing.T) {
	for name, c := range map[string]struct{ file, want string }{
		"Windows-1252": {"nodes 3\r\n> L\xf6wen", "line 2 has the byte 0xF6, which is not UTF-8"},
		"after a mark": {bom + "\ufffd\n> L\xf6wen", "line 2 has the byte 0xF6, which is not UTF-8"},
		"an old Mac":   {"nodes 3\r\r> L\x9awen", "line 3 has the byte 0x9A, which is not UTF-8"},
		"cut off":      {"a\xc3", "line 1 has the byte 0xC3"},
		"UTF-32":       {"\xff\xfe\x00\x00a\x00\x00\x00", "UTF-32"},
		"UTF-32, big":  {"\x00\x00\xfe\xff\x00\x00\x00b", "UTF-32"},
		"no mark":      {wide("Löwen", binary.LittleEndian), "UTF-16 without a byte-order mark"},
		"zeros":        {"ab\ncd\x00", "line 2 has a zero byte"},
		"half a unit":  {wide(bom+"ab\ncd", binary.LittleEndian) + "\n", "line 2 has a damaged"},
		"half a rune":  {wide(bom+"ab", binary.BigEndian) + "\xd8\x00", "line 1 has a damaged"},
		"wrong half":   {wide(bom+"ab", binary.BigEndian) + "\xd8\x00\x00a", "line 1 has a damaged"},
	} {
		got, err := Decode([]byte(c.file))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %q, %v; want an error with %q", name, got, err, c.want)
		}
	}
}

func TestWhatWasCutOffInACharacterIsReadUpToThere(t *testing.T) {
	for file, want := range map[string]string{
		"": "", "ab": "ab", "aö": "aö", "a\xc3": "a", "a\xf0\x9f\xa6": "a", "a🦁": "a🦁",
		"\ufffda\xc3": "\ufffda",
		wide(bom+"ab", binary.LittleEndian) + "c": "ab",
		wide(bom+"a🦁", binary.BigEndian)[:6]:      "a",
	} {
		if got, err := DecodeTruncated([]byte(file)); string(got) != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", file, got, err, want)
		}
	}
}

func TestSpacesOfEveryKindArePlain(t *testing.T) {
	const odd = "run\u00a0until\u2003leader\twithin\u202f2s\u3000\u2028nodes\u200b 3\u0085x\vy"
	if got, want := Spaces(odd), "run until leader within 2s \nnodes 3\nx\ny"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAWordIsTheSameInEveryForm(t *testing.T) {
	const word = "correct horse battery"
	for _, file := range []string{
		word, word + "\n", bom + word + "\r\n", "  " + word + " \t\r\n\r\n", word + "\u00a0\n",
		"\u200b" + word + "\u200b", word + "\r\n\x1a",
	} {
		if got, err := Word([]byte(file)); got != word || err != nil {
			t.Errorf("%q gives %q, %v", file, got, err)
		}
	}
	for file, want := range map[string]string{
		"one\ntwo\n":         "the file has 2 lines",
		"correct\u00a0horse": "U+00A0",
		"correct\u200bhorse": "U+200B",
	} {
		if got, err := Word([]byte(file)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %q, %v; want an error with %q", file, got, err, want)
		}
	}
}
