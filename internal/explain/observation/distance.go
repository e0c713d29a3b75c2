package observation

// Round trips between regions are always slow, and the timeouts adapt to them. This file decides
// whether a link is clearly slower than usual, or so slow that it threatens the timeouts.

import "github.com/raftarium/raftarium/raft"

const (
	// firstSamples is the number of round trips that establish what is usual on a link.
	firstSamples = 4
	// usualWeight is the weight of the usual round-trip time, relative to that of a new sample.
	usualWeight = 16
	// A round trip is excessive if it takes twice the usual time, plus excessMargin.
	excessMargin = 50 * raft.Millisecond
	// rebaselineTime is how long evenly slow round trips must last to become the usual ones.
	rebaselineTime = 600 * raft.Second
	// UnevenPercent is the minimum share of fast samples at which a slow link or disk is uneven.
	UnevenPercent = 20
)

// distance tracks the usual round-trip time of a link, and the samples that exceed it.
type distance struct {
	usual   raft.Time
	samples int64 // that usual is based on, up to usualWeight
	excess  slowness
}

// add records a round trip that ends now. limit is Process.MaxRoundTrip.
func (d *distance) add(now, took, limit raft.Time) {
	threshold := limit
	if d.samples >= firstSamples {
		threshold = min(2*d.usual+excessMargin, limit)
	}
	threshold = max(threshold, slowThreshold)
	d.excess.add(now, took, threshold)

	isNewBaseline := d.excess.reported != 0 && now-d.excess.since >= rebaselineTime &&
		d.excess.fastPercent < UnevenPercent
	switch {
	case took < threshold:
		d.samples = min(d.samples+1, usualWeight)
		d.usual += (took - d.usual) / raft.Time(d.samples)
	case isNewBaseline:
		d.usual = d.excess.typical
	}
}
