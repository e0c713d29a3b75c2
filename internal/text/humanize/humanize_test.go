package humanize

import (
	"testing"
	"time"
)

func TestFormats(t *testing.T) {
	for _, c := range [][2]string{
		{Count(0, "key"), "0 keys"},
		{Count(1, "key"), "1 key"},
		{Bytes(-1), "0 B"},
		{Bytes(999), "999 B"},
		{Bytes(1500), "1.5 kB"},
		{Bytes(120_400_000), "120 MB"},
		{Bytes(uint64(1) << 63), "9223 PB"},
		{List([]time.Month{}), ""},
		{List([]time.Month{time.May, time.June}), "May, June"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
