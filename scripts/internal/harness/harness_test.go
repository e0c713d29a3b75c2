package harness

import (
	"testing"
	"time"
)

func TestPercentileIsTheNearestRank(t *testing.T) {
	times := make([]time.Duration, 200)
	for i := range times {
		times[i] = time.Duration(i + 1)
	}
	for _, test := range []struct {
		times []time.Duration
		share float64
		want  time.Duration
	}{
		{times, 0.5, 100}, {times, 0.99, 198}, {times, 0.991, 199}, {times, 1, 200}, {times, 0, 1},
		{times[:1], 0.99, 1}, {times[:3], 0.5, 2}, {nil, 0.5, 0},
	} {
		if got := Percentile(test.times, test.share); got != test.want {
			t.Errorf("the percentile %v of %d times is %d, not %d", test.share, len(test.times),
				got, test.want)
		}
	}
}

func TestMemoryOfAProcess(t *testing.T) {
	status := "Name:\tVmRSS: 5 kB\nVmHWM:\t   99999 kB\nVmRSS:\t   36084 kB\nRssAnon:\t   1 kB\n"
	got, err := parseMemory(status, RSS)
	if err != nil || got != 36084*1024 {
		t.Errorf("the memory is %d, %v", got, err)
	}
	for _, text := range []string{"", "Name:\tx\nState:\tZ (zombie)\n", "VmRSS:\t12\n",
		"VmRSS:\tmuch kB\n"} {
		if got, err := parseMemory(text, RSS); err == nil {
			t.Errorf("%q is taken for %d", text, got)
		}
	}
}
