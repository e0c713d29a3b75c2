//go:build linux

package main

import (
	"slices"
	"time"
)

// spread summarizes the values of several rounds.
type spread struct {
	Median  float64 `json:"median"`
	Lowest  float64 `json:"lowest"`
	Highest float64 `json:"highest"`
}

// spreadOf returns the median, minimum and maximum of values, which must not be empty. For an even
// count, the median is the mean of the two middle values.
func spreadOf(values []float64) spread {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	return spread{(sorted[(n-1)/2] + sorted[n/2]) / 2, sorted[0], sorted[n-1]}
}

// ratios returns ours[i]/theirs[i] for each round, skipping rounds in which theirs is 0 or missing.
func ratios(ours, theirs []float64) (list []float64) {
	for i := range min(len(ours), len(theirs)) {
		if theirs[i] != 0 {
			list = append(list, ours[i]/theirs[i])
		}
	}
	return list
}

// unpairedRatio compares two systems whose rounds ran independently and cannot be paired. It
// returns the ratio of the medians, and the lowest and highest ratio of any two rounds.
func unpairedRatio(ours, theirs spread) spread {
	return spread{ours.Median / theirs.Median, ours.Lowest / theirs.Highest,
		ours.Highest / theirs.Lowest}
}

// longestGap returns the longest interval between consecutive moments, beginning at start. Moments
// before start are ignored. The slice need not be sorted.
func longestGap(moments []time.Time, start time.Time) (longest time.Duration) {
	for _, m := range slices.SortedFunc(slices.Values(moments), time.Time.Compare) {
		if m.After(start) {
			longest, start = max(longest, m.Sub(start)), m
		}
	}
	return longest
}
