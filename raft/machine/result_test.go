package machine_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
)

func TestSucceededAgreesWithDecodeResult(t *testing.T) {
	for _, r := range []machine.Result{{}, {Done: true, Found: true, Value: "\x00v"}, {Err: "no"},
		{Value: "v", Failed: 3}} {
		whole := r.Encode()
		for size := range len(whole) + 1 {
			got, err := machine.DecodeResult(whole[:size])
			if want := err == nil && got.Err == ""; machine.Succeeded(whole[:size]) != want {
				t.Errorf("Succeeded(%q) is %v", whole[:size], !want)
			}
		}
	}
}
