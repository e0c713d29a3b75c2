package watch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
)

// FuzzLines compares the hand-coded encoder and decoder with encoding/json. A leading space forces
// Line.Decode to use encoding/json.
func FuzzLines(f *testing.F) {
	for _, text := range []string{"", "plain", `{"a":"\\"}`,
		`\`, "\x00\t\r\n\x7f", "ü\u2028😀\ufffd",
		"\xff", `"}]}`, `,"changes":[`} {
		f.Add([]byte("key"), []byte(text))
		f.Add([]byte(text), []byte(text))
	}
	f.Fuzz(func(t *testing.T, key, value []byte) {
		_ = new(Line).Decode(value) // it must not panic
		entries := [][]machine.Change{
			{{Index: 7, Kind: machine.ChangePut, Key: key, Value: value},
				{Index: 7, Kind: machine.ChangeDelete, Key: value}},
			{{Index: 1 << 60, Kind: machine.ChangeExpire, Key: key}},
		}
		var e Encoder
		for _, changes := range entries {
			for _, c := range changes {
				e.Add(c)
			}
		}
		lines := bytes.Split(e.Lines(), []byte("\n"))
		if len(lines) != len(entries)+1 {
			t.Fatalf("%d entries are encoded as %q", len(entries), e.Lines())
		}
		for i, changes := range entries {
			var direct, slow Line
			if !direct.decodeChanges(lines[i]) || !json.Valid(lines[i]) {
				t.Fatalf("%q cannot be decoded", lines[i])
			}
			err := slow.Decode(append([]byte(" "), lines[i]...))
			want := fmt.Sprint(Line{Index: changes[0].Index, Changes: changes})
			if err != nil || fmt.Sprint(direct) != want || fmt.Sprint(slow) != want {
				t.Errorf("%q is decoded as %v and as %v, %v", lines[i], direct, slow, err)
			}
			for cut := max(0, len(lines[i])-100); cut < len(lines[i]); cut++ {
				if direct.Decode(lines[i][:cut]) == nil {
					t.Errorf("the incomplete line %q is accepted", lines[i][:cut])
				}
			}
		}
	})
}
