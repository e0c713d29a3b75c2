package machine

import (
	"testing"

	"pgregory.net/rapid"
)

// The test compares Peek with DecodeCommand, on both complete and truncated commands.
func TestPeekReadsWhatDecodeCommandReads(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := Command{Op: Op(rapid.IntRange(1, 4).Draw(t, "op")), Key: rapid.String().Draw(t, "key"),
			Value:  rapid.StringN(0, 300, -1).Draw(t, "value"),
			Expect: rapid.String().Draw(t, "expect"), Seq: rapid.Uint64().Draw(t, "seq")}.Encode()
		whole, err := DecodeCommand(b)
		if err != nil {
			t.Fatal(err)
		}
		c, err := Peek(string(b))
		if err != nil || c.Op != whole.Op || c.Key != whole.Key || c.Value != whole.Value {
			t.Fatalf("%+v, %v instead of %+v", c, err, whole)
		}
		if _, err := Peek(string(b[:1+rapid.IntRange(0, len(whole.Key)).Draw(t, "left")])); err == nil {
			t.Fatal("it read a command that is cut short")
		}
	})
}
