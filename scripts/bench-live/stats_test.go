//go:build linux

package main

import (
	"slices"
	"testing"
	"time"
)

func TestSpreadOfOddAndEvenNumbers(t *testing.T) {
	values := []float64{9, 1, 4}
	if got := spreadOf(values); got != (spread{4, 1, 9}) {
		t.Errorf("the spread of three values is %v", got)
	}
	if got := spreadOf([]float64{9, 1, 4, 6}); got != (spread{5, 1, 9}) {
		t.Errorf("the spread of four values is %v", got)
	}
	if !slices.Equal(values, []float64{9, 1, 4}) {
		t.Errorf("the values were sorted in place: %v", values)
	}
}

// TestRatiosAreTakenRoundByRound includes rounds in which both systems were slowed by the machine.
func TestRatiosAreTakenRoundByRound(t *testing.T) {
	got := ratios([]float64{200, 20, 5, 7}, []float64{100, 10, 0})
	if !slices.Equal(got, []float64{2, 2}) {
		t.Errorf("the ratios are %v", got)
	}
}

func TestLongestGapBeginsAtTheStart(t *testing.T) {
	start := time.Now()
	at := func(list ...time.Duration) (moments []time.Time) {
		for _, d := range list {
			moments = append(moments, start.Add(d))
		}
		return moments
	}
	for _, test := range []struct {
		moments []time.Time
		want    time.Duration
	}{
		{at(30, 31, 32), 30},        // the gap begins at the kill
		{at(2, 40, 41, 3), 37},      // in-flight responses arrive before the gap
		{at(-100, -50, 4, 5, 6), 4}, // moments before the start are ignored
		{nil, 0},
	} {
		if got := longestGap(test.moments, start); got != test.want {
			t.Errorf("the longest gap of %v is %d, not %d", test.moments, got, test.want)
		}
	}
}
