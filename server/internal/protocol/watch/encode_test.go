package watch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/wire"
)

// FuzzLines checks that Line.Decode and wire.WatchLine both understand what an Encoder writes.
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

		var line Line // reused, as in a watch
		var decoded []machine.Change
		for i, changes := range entries {
			want := wire.WatchLine{Index: changes[0].Index}
			for _, c := range changes {
				w := wire.KeyChange{Type: typeNames[c.Kind]}
				w.Key, w.KeyBase64 = wire.Text(string(c.Key))
				if c.Kind == machine.ChangePut {
					w.Value, w.ValueBase64 = wire.Text(string(c.Value))
				}
				want.Changes = append(want.Changes, w)
			}
			var got wire.WatchLine
			if err := json.Unmarshal(lines[i], &got); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q is the wire.WatchLine %v, %v", lines[i], got, err)
			}

			if err := line.Decode(lines[i]); err != nil || line.Index != want.Index {
				t.Fatalf("%q is decoded as %v, %v", lines[i], line, err)
			}
			decoded = append(decoded, line.Changes...)
			for cut := max(0, len(lines[i])-100); cut < len(lines[i]); cut++ {
				if line.Decode(lines[i][:cut]) == nil {
					t.Errorf("the incomplete line %q is accepted", lines[i][:cut])
				}
			}
		}

		// Decoding a line must not overwrite the keys and values of earlier lines.
		if got, want := fmt.Sprint(decoded), fmt.Sprint(slices.Concat(entries...)); got != want {
			t.Errorf("decoded %s, want %s", got, want)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	var e Encoder
	e.Add(machine.Change{Index: 123456, Kind: machine.ChangePut, Key: []byte("watched/07/key-001234"),
		Value: bytes.Repeat([]byte("abcdefgh"), 32)})
	text := bytes.TrimSpace(e.Lines())
	var line Line
	for b.Loop() {
		if err := line.Decode(text); err != nil {
			b.Fatal(err)
		}
	}
}
