package writeparams

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

func TestJSONThatIsNotFullyUnderstoodIsRejected(t *testing.T) {
	for text, says := range map[string]string{
		``:                                       "empty",
		`null`:                                   "not a JSON object",
		`{"writes":[]}}`:                         "more text after",
		`{"writes":[]} {"ttl":"1s"}`:             "more text after",
		`{"writes":[],}`:                         "invalid JSON at byte",
		`{"dryRun":true}`:                        `unknown field "dryRun"`,
		`{"writes":[{"if_absent":true}]}`:        `unknown field "if_absent" in /writes/0`,
		`{"writes":[],"writes":[]}`:              `"writes" is given twice`,
		`{"writes":[{"key":"a","KEY":"b"}]}`:     `"KEY" in /writes/0 is given twice`,
		`{"writes":[{},{"ifValue":null}]}`:       `"ifValue" in /writes/1 is null`,
		`{"writes":[{"IFVALUE":null}]}`:          "is null",
		`{"writes":[{"if\u0056alue": null}]}`:    "is null",
		`{"writes":[{"ifValueBase64":null}]}`:    "is null",
		`{"writes":[{"ifAbsent":null}]}`:         "is null",
		`{"ttl":null}`:                           "is null",
		`{"writes":[{"ifAbsent":"true"}]}`:       "wrong type",
		`{"writes":[{"valueBase64":"?"}]}`:       "is invalid",
		`{"writes":[{"key":"half of \ud83d."}]}`: "surrogate",
	} {
		err := DecodeJSON([]byte(text), &wire.KeyWrites{})
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: got %v, want %q", text, err, says)
		}
	}
}

func TestUnambiguousJSONIsAccepted(t *testing.T) {
	var got wire.KeyWrites
	err := DecodeJSON([]byte(` {"Writes":[{"Key":"null","value":null,"delete":true,
		"ifValueBase64":""}]} `), &got)
	if err != nil {
		t.Fatal(err)
	}
	if w := got.Writes[0]; *w.Key != "null" || !w.Delete || w.IfValueBase64 == nil {
		t.Errorf("got %+v", w)
	}

	// Go programs encode an empty list as null.
	if err := DecodeJSON([]byte(`{"from":null,"to":[2]}`), &wire.Cut{}); err != nil {
		t.Error(err)
	}
}
