package ndjson

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// usual reads a line with encoding/json.
func usual(line []byte) (map[string]any, error) {
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber()
	var m map[string]any
	err := d.Decode(&m)
	if err == nil && (m == nil || len(bytes.Trim(line[d.InputOffset():], " \t\r\n")) > 0) {
		err = json.Unmarshal([]byte("no"), &m)
	}
	return m, err
}

// same turns our numbers into those of encoding/json.
func same(v any) any {
	switch v := v.(type) {
	case number:
		return json.Number(v)
	case []any:
		for i := range v {
			v[i] = same(v[i])
		}
	case map[string]any:
		for k := range v {
			v[k] = same(v[k])
		}
	}
	return v
}

func compare(t *testing.T, line []byte) {
	t.Helper()
	if bytes.Count(line, []byte("{"))+bytes.Count(line, []byte("[")) > maxDepth {
		return
	}
	want, wantErr := usual(line)
	got, err := object(line)
	if (err == nil) != (wantErr == nil) {
		t.Fatalf("%q: %v, and encoding/json says %v", line, err, wantErr)
	}
	if err == nil && !reflect.DeepEqual(same(got), any(want)) {
		t.Fatalf("%q is %v, and for encoding/json %v", line, got, want)
	}
}

var lines1 = []string{`{}`, ` { "a" : [ 1 , -0.5e+3, true,false , null, {"b":[]} ] } `, `{"a":1,}`,
	`{"a":1 "b":2}`, `{"a"}`, `{a:1}`, `[1]`, `null`, ``, `{`, `{"a":"x`, `{"a":01}`, `{"a":-}`,
	`{"a":1.}`, `{"a":1e}`, `{"a":tru}`, `{"a":"\u00e4\ud83d\ude00\ud83d\u0041\ude00\n\/\x"}`,
	`{"a":"\u00e4\ud83d\ude00\ud83d\u0041\ude00\ud83d\n\/"}`, "{\"a\":\"\xff\xc3\"}", "{\"a\":\"\t\"}",
	`{"a":1} {"b":2}`, `{"a":1,"a":2}`, `{"a":[1,]}`, `{"a":[,1]}`, `{"a":"\u12"}`,
	`{"a":"\ud83d\ud83d\ude00"}`}

// Our JSON is that of encoding/json.
func TestJSONIsRead(t *testing.T) {
	for _, line := range lines1 {
		compare(t, []byte(line))
	}
	if Whole([]byte(`{"a":` + strings.Repeat("[", 1e6))) {
		t.Error("a million lists in each other are read")
	}
}

func FuzzJSON(f *testing.F) {
	for _, line := range lines1 {
		f.Add([]byte(line))
	}
	f.Fuzz(compare)
}

func FuzzText(f *testing.F) {
	f.Add("a\"\\\n\r\t\b\f\x00\x1f\x7fä\u2028\u2029😀\xff<&>")
	f.Fuzz(func(t *testing.T, s string) {
		var want bytes.Buffer
		e := json.NewEncoder(&want)
		e.SetEscapeHTML(false)
		if err := e.Encode(s); err != nil {
			t.Fatal(err)
		}
		got := AppendText(nil, s)
		if !bytes.Equal(append(got, '\n'), bytes.ReplaceAll(want.Bytes(), []byte(`\ufffd`),
			[]byte("\ufffd"))) {
			t.Errorf("%q is %s and for encoding/json %s", s, got, want.Bytes())
		}
	})
}
