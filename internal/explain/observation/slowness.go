package observation

import "github.com/raftarium/raftarium/raft"

const (
	// slowThreshold is the minimum duration of a write or a round trip that counts as slow.
	slowThreshold = 100 * raft.Millisecond
	// minSlowSamples is how many slow samples make a report. One or two are common on a shared
	// machine.
	minSlowSamples = 3
	// recoveryTime is how long all samples must be fast for a report to end.
	recoveryTime = 5 * raft.Second
	// sampleLifetime is how long a slow sample counts if no other sample follows it.
	sampleLifetime = 10 * raft.Second
	// longFastStreak is the number of successive fast samples after which a slow one is unrelated
	// to the earlier ones.
	longFastStreak = 20
)

// slowness decides from samples whether an operation is persistently slow. It tracks a run, which
// starts with a slow sample and ends when none has followed for a while.
type slowness struct {
	since, lastSlow raft.Time // the start of the run, and the end of its last slow sample
	samples, slow   int64
	slowTime        raft.Time // the sum of the slow samples
	typical         raft.Time // their moving average
	fastStreak      int64     // the number of samples since the last slow one
	fastPercent     int64     // as of the last slow sample

	reported raft.Time // the value of Slow.Took; 0 until the run is reported
}

// add records a sample that ends now. It counts as slow if it has reached threshold.
func (s *slowness) add(now, took, threshold raft.Time) {
	s.expire(now - took)
	if took < threshold {
		s.addFast()
	} else {
		s.addSlow(now, took)
	}
}

func (s *slowness) addFast() {
	s.samples++
	s.fastStreak++
}

func (s *slowness) addSlow(now, took raft.Time) {
	if s.slow == 0 || s.fastStreak >= longFastStreak {
		*s = slowness{since: now - took, typical: took}
	}
	s.samples++
	s.slow++
	s.slowTime += took
	s.typical = movingAverage(s.typical, took)
	s.fastPercent = (s.samples - s.slow) * 10 / s.samples * 10
	s.lastSlow, s.fastStreak = now, 0
	if s.reported != 0 || (s.slow >= minSlowSamples && 3*s.slow >= s.samples) {
		s.report()
	}
}

func movingAverage(average, sample raft.Time) raft.Time { return average + (sample-average)/4 }

// report starts to report the run, or updates the reported value.
func (s *slowness) report() { s.reported = steady(s.reported, s.typical) }

// mean returns the mean of the slow samples.
func (s *slowness) mean() raft.Time { return s.slowTime / raft.Time(max(s.slow, 1)) }

// dominates reports whether the slow samples have taken seconds, and most of the time of the run.
func (s *slowness) dominates(now raft.Time) bool {
	return s.slowTime >= 2*raft.Second && 2*s.slowTime >= now-s.since
}

// expire ends the run if its last slow sample is too old.
func (s *slowness) expire(now raft.Time) {
	if s.isOld(now) {
		*s = slowness{}
	}
}

// isOld reports whether the last slow sample is too old to say anything about the present.
func (s *slowness) isOld(now raft.Time) bool {
	quiet := now - s.lastSlow
	return quiet > sampleLifetime || (quiet > recoveryTime && s.fastStreak > 0)
}

func (s *slowness) current(now raft.Time) Slow {
	s.expire(now)
	return s.summary(now)
}

// summary describes the run, if it is reported.
func (s *slowness) summary(now raft.Time) Slow {
	if s.reported == 0 {
		return Slow{}
	}
	slow := Slow{Took: s.reported, For: age(now, s.since), FastPercent: s.fastPercent}
	if s.fastStreak >= longFastStreak {
		slow.FastPercent = 90
	}
	return slow
}
