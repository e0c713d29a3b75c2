package framing_test

import (
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
)

func TestEveryFieldOfAFrameIsEncodedAndDecoded(t *testing.T) {
	for _, example := range frames() {
		if k := example.Type(); k == framing.TypeDo || k == framing.TypeHeader {
			continue // package trace encodes their contents, and tests that
		}
		v := reflect.New(reflect.TypeOf(example)).Elem()
		v.Set(reflect.ValueOf(example))
		testenv.ChangeEachField(v, v.Type().String(), func(path string) {
			if path == "framing.Hello.Major" {
				return // the rest of another major version's Hello is not decoded
			}
			want := v.Interface().(framing.Body)
			_, got, err := framing.Decode(framing.Append(nil, 1, want))
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s is lost on the wire (%v): append it in internal/traces/framing/form.go, and read it "+
					"in Decode in internal/traces/framing/frame.go", path, err)
			}
		})
	}
}

// releasedFrames holds one frame of each type, as release 0.6 encodes it. The golden files of package
// trace cover Do and Header.
var releasedFrames = []string{
	"01010103067365637265748080400a020102030201090e0102010b", // Hello
	"02010c73696d3a3f6e6f6465733d35",                         // Open
	"03010d09",                                               // Advance
	"0401808080808020",                                       // Credit
	"0601030812",                                             // Fork
	"07010812",                                               // Link
	"0801",                                                   // Close
	"4201010480808080808080808001040506",                     // Events
	"430103026e6f",                                           // Forked
	"4401016c0177",                                           // Linked
	"4501046f766572",                                         // End
}

func TestFramesOfEarlierReleasesAreDecoded(t *testing.T) {
	for _, text := range releasedFrames {
		frame, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}
		stream, body, err := framing.Decode(frame)
		if err != nil {
			t.Errorf("the frame %s of release 0.6 is rejected: %v. In server/wire, read a new field only "+
				"if the frame has bytes left", text, err)
			continue
		}
		if again := hex.EncodeToString(framing.Append(nil, stream, body)); again != text {
			t.Errorf("the frame %s of release 0.6 is now encoded as %s. In internal/traces/framing/form.go, put a "+
				"new field last, and omit it if it is zero", text, again)
		}
	}
}
