package jsonfile

import (
	"strings"
	"testing"
)

func TestErrorsNameTheLineAndColumn(t *testing.T) {
	for text, want := range map[string]string{
		"{\n  \"a\": \"x\",\n}":              "line 3, column 1: invalid character '}'",
		"{\r\n  \"a\": \"é\" \"b\": 1\r\n}":  "line 2, column 12: invalid character '\"'",
		"{\n  // comment\n}":                 "line 2, column 3: invalid character '/'",
		"{\n  \"a\": \"x\n}":                 "line 2, column 10: invalid character '\\n'",
		"{\n  \"a\": \"x\"\n":                "line 2, column 11: unexpected end",
		"{}\n}":                              "line 2, column 1: invalid character '}' after top-level",
		"\n\n{\n  \"a\": 7\n}":               "line 4, column 8: json: cannot unmarshal number",
		"{\n  \"a\": \"c\",\n  \"c\" : 1\n}": "line 3, column 3: json: unknown field \"c\"",
		"":                                   "line 1, column 1: unexpected end",
	} {
		var v struct{ A string }
		if err := UnmarshalStrict([]byte(text), &v); err == nil ||
			!strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestTypeErrorsHaveTheSamePositionInEveryGoVersion(t *testing.T) {
	for value, column := range map[string]string{"1234": "9", `"abc"`: "10", "[\n1]": "6",
		"{\n}": "6"} {
		for _, unmarshal := range []func([]byte, any) error{Unmarshal, UnmarshalStrict} {
			var v struct{ A bool }
			err := unmarshal([]byte(" \r\n\t{\n\"a\": "+value+"}"), &v)
			if want := "line 3, column " + column + ":"; err == nil ||
				!strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q: got %v, want %s", value, err, want)
			}
		}
	}
}
