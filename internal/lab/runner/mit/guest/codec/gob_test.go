package codec

import (
	"bytes"
	"encoding/gob"
	"testing"
	"time"

	"pgregory.net/rapid"
)

type simple struct {
	Header
	Flag    bool
	Small   int32
	Byte    uint8
	Medium  uint32
	Text    string
	Bytes   []byte
	Flags   []bool
	Count   *int
	Entries []*Header
}

func TestGobEncoderWritesTheSameBytesAsGob(t *testing.T) {
	gob.Register(noOp{})
	type state struct {
		hidden int
		Log    []entry
	}
	command := rapid.OneOf(rapid.Int().AsAny(), rapid.SampledFrom([]any{nil, 0, 0, 1, noOp{}}))
	log := rapid.Map(rapid.SliceOfN(command, 0, 3), func(commands []any) (log []entry) {
		for i, c := range commands {
			log = append(log, entry{uint64(i), c})
		}
		return log
	})
	value := rapid.OneOf(rapid.Make[simple]().AsAny(), rapid.Make[[]Header]().AsAny(),
		rapid.Int().AsAny(), rapid.Uint64().AsAny(), rapid.SliceOf(command).AsAny(), log.AsAny(),
		rapid.Map(log, func(log []entry) any { return &state{1, log} }),
		rapid.SampledFrom([]any{"", []byte{}, time.Unix(1, 0), map[int]int{1: 2}, struct{ a int }{}}))
	stream := rapid.SliceOfN(value, 1, 6)
	compare := func(t rapid.TB, values []any) (direct int) {
		var want, have bytes.Buffer
		theirs, ours := gob.NewEncoder(&want), NewGobEncoder(&have)
		for _, v := range values {
			a, b := theirs.Encode(v), ours.Encode(v)
			if (a == nil) != (b == nil) || !bytes.Equal(want.Bytes(), have.Bytes()) {
				t.Fatalf("%#v\nwant %x, %v\nhave %x, %v", v, want.Bytes(), a, have.Bytes(), b)
			}
			if ours.slow == nil {
				direct++
			}
		}
		return direct
	}
	rapid.Check(t, func(t *rapid.T) { compare(t, stream.Draw(t, "values")) })

	// Check that the encoder does not always fall back to gob. The seeds are fixed, because a
	// random sample sometimes has too few values that our encoder handles without the fallback.
	direct := 0
	for seed := range 20 {
		direct += compare(t, stream.Example(seed))
	}
	if direct < 20 {
		t.Errorf("only %d values were encoded without gob", direct)
	}
}
