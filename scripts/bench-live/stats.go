package main

import (
	"math"
	"slices"
	"time"
)

// percentile returns the smallest of the sorted times that is at least as long as the given share
// of them. It returns 0 for no times.
func percentile(sorted []time.Duration, share float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	rank := int(math.Ceil(share * float64(len(sorted))))
	return sorted[min(max(rank, 1), len(sorted))-1]
}

// spread is the median of several rounds, with the lowest and the highest.
type spread struct {
	Median  float64 `json:"median"`
	Lowest  float64 `json:"lowest"`
	Highest float64 `json:"highest"`
}

// spreadOf returns the spread of at least one value. The median of an even number of them is the
// mean of the middle two.
func spreadOf(values []float64) spread {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	return spread{(sorted[(n-1)/2] + sorted[n/2]) / 2, sorted[0], sorted[n-1]}
}

// ratios divides round by round. Rounds without a divisor are left out.
func ratios(ours, theirs []float64) (list []float64) {
	for i := range min(len(ours), len(theirs)) {
		if theirs[i] != 0 {
			list = append(list, ours[i]/theirs[i])
		}
	}
	return list
}

// unpairedRatio compares rounds that were not measured in turns, so that none belongs to a round of
// the other system. It returns the ratio of the medians, and the extremes of all pairs.
func unpairedRatio(ours, theirs spread) spread {
	return spread{ours.Median / theirs.Median, ours.Lowest / theirs.Highest,
		ours.Highest / theirs.Lowest}
}

// longestGap returns the longest time without one of the given moments, from a start to the last of
// them. They need no order.
func longestGap(moments []time.Time, start time.Time) (longest time.Duration) {
	for _, m := range slices.SortedFunc(slices.Values(moments), time.Time.Compare) {
		if m.After(start) {
			longest, start = max(longest, m.Sub(start)), m
		}
	}
	return longest
}
