package codec

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"
)

type Header struct{ Term, From int }

type entry struct {
	Term    uint64
	Command any
}

type noOp struct{ Note string }

type onlyInGob struct{ N int }

// plain has only fields for which rapid can generate values.
type plain struct {
	Int     int
	Small   int8
	Big     uint64
	Bool    bool
	Float   float64
	Text    string
	Bytes   []byte
	Array   [2]int
	Lists   [][]int
	Structs []Header
	Map     map[string]Header
	Pointer *int
	Nested  *Header
}

type args struct {
	Header
	Plain   plain
	Entries []entry
	Any     any
	When    time.Time
	Channel chan int
	hidden  int
}

func drawArgs(t *rapid.T) args {
	command := rapid.SampledFrom([]any{nil, 0, -7, "", "a\"\\\n\xff😀", true, false, int64(3), 1.5,
		noOp{}, noOp{"x"}, &Header{1, 0}, onlyInGob{4}, []byte("b")})
	a := args{Header: rapid.Make[Header]().Draw(t, "header"), Any: command.Draw(t, "any"),
		Plain: rapid.Make[plain]().Draw(t, "plain"), hidden: rapid.Int().Draw(t, "hidden")}
	if a.Plain.Float == 0 {
		a.Plain.Float = 0 // not -0
	}
	if rapid.Bool().Draw(t, "has time") {
		a.When = time.Unix(1e9, 5).UTC()
	}
	for _, c := range rapid.SliceOfN(command, 0, 3).Draw(t, "commands") {
		a.Entries = append(a.Entries, entry{rapid.Uint64Range(0, 2).Draw(t, "term"), c})
	}
	return a
}

func viaGob(from, to any) error {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(from); err != nil {
		return err
	}
	return gob.NewDecoder(&buffer).Decode(to)
}

func encode(value any) ([]byte, error) {
	out, err := AppendFields([]byte(`{"type":"T"`), value)
	return append(out, '}'), err
}

func TestDecodingEqualsGobsAlsoIntoUsedValues(t *testing.T) {
	gob.Register(onlyInGob{})
	for _, value := range []any{noOp{}, &Header{}} {
		gob.Register(value)
		Register(reflect.TypeOf(value).String(), value)
	}
	rapid.Check(t, func(t *rapid.T) {
		sent, old := drawArgs(t), drawArgs(t)
		var want, have args
		if rapid.Bool().Draw(t, "reused") {
			_, _ = viaGob(old, &want), viaGob(old, &have)
		}
		object, err := encode(&sent)
		if err != nil || !json.Valid(object) {
			t.Fatalf("%v: %s", err, object)
		}
		if a, b := viaGob(sent, &want), DecodeFields(object, &have); a != nil || b != nil {
			t.Fatal(a, b)
		}
		if !reflect.DeepEqual(want, have) || cap(want.Entries) != cap(have.Entries) {
			t.Fatalf("%s\nwant %#v\nhave %#v", object, want, have)
		}
	})
}

func TestFormatHasZeroValuesAndPlainCommands(t *testing.T) {
	type shadowing struct {
		Header
		Term int
	}
	type request struct {
		Header
		Entries []entry
		Data    []byte
		OK      bool
	}
	for want, value := range map[string]any{
		`"Term":0,"From":2,"Entries":[{"Term":1,"Command":5}],"Data":"YQ==","OK":false`: request{
			Header{0, 2}, []entry{{1, 5}}, []byte("a"), false},
		`"Header":{"Term":1,"From":0},"Term":2`: shadowing{Header{Term: 1}, 2},
		`"Value":3`:                             3,
	} {
		object, err := encode(value)
		if err != nil || string(object) != `{"type":"T",`+want+"}" {
			t.Errorf("want %s, have %s, %v", want, object, err)
		}
		back := reflect.New(reflect.TypeOf(value))
		if err := DecodeFields(object, back.Interface()); err != nil ||
			!reflect.DeepEqual(back.Elem().Interface(), value) {
			t.Errorf("%s was decoded as %+v, %v", object, back.Elem(), err)
		}
	}
}

func TestEncodingFailsWhereGobFails(t *testing.T) {
	type unregistered struct{ N int }
	for _, value := range []any{struct{ hidden int }{}, entry{Command: unregistered{}},
		struct{ Entries []*entry }{[]*entry{nil}}, struct{}{}, struct{ Empty struct{} }{}} {
		want := gob.NewEncoder(new(bytes.Buffer)).Encode(value)
		if _, have := encode(value); (want == nil) != (have == nil) {
			t.Errorf("%#v: gob returns %v, we return %v", value, want, have)
		}
	}
}
