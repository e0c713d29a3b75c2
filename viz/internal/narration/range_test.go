package narration

import (
	"math"
	"testing"
)

func TestARoundedNumberHasAtMostFourCharacters(t *testing.T) {
	for n, want := range map[uint64]string{999: "", 1000: "1.0k", 9949: "9.9k", 9950: "10k", 19_983: "20k",
		999_499: "999k", 999_500: "1.0M", math.MaxUint64: "18E"} {
		if got := roundedText(n); got != want {
			t.Errorf("%d is rounded to %q, want %q", n, got, want)
		}
	}
}
