package timeutil

import (
	"testing"
	"time"
)

func TestDurationsMayStartWithDays(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{"1d": day, " 7D ": 7 * day, "0d": 0,
		"1.5d": 36 * time.Hour, "1d12h30m": 36*time.Hour + 30*time.Minute, "-1d1h": -25 * time.Hour,
		"106751d": 106751 * day, "500MS": 500 * time.Millisecond, "0": 0} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "d", ".d", "1", "1d1", "1d0", "1d-1h", "1d1d", "1h1d", "1 d",
		"1day", "1.2.3d", "106752d", "106751d24h", "213504d", "99999999999999999999d"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("%q was read as %v", text, got)
		}
	}
}
