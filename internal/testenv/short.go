package testenv

import (
	"os"
	"testing"
)

// SlowVariable is the environment variable that 'make check PARTS=slow' sets in addition to -short.
const SlowVariable = "RAFTARIUM_SLOW_TESTS"

// RacedVariable is the environment variable that 'make test RACE=1' sets under the race detector.
const RacedVariable = "RAFTARIUM_RACED_TESTS"

// WithoutRaceReason is the message with which WithoutRace skips a test.
const WithoutRaceReason = "runs without the race detector"

// WithoutRace marks a test that 'make test RACE=1' runs without the race detector, which takes up
// to twenty times as long. It is for slow tests that start no goroutine, not even in the code that
// they test, and for tests that move megabytes within the product's deadlines. Like Slow, it must
// be called in the test function itself.
func WithoutRace(t testing.TB) {
	t.Helper()
	if os.Getenv(RacedVariable) != "" {
		t.Skip(WithoutRaceReason)
	}
}

// RacedSize returns raced under the race detector, and full otherwise. Use it to shorten a test
// whose cases all run the same concurrent code, if .ci/run also runs all cases without -race.
func RacedSize[T any](full, raced T) T {
	if os.Getenv(RacedVariable) != "" {
		return raced
	}
	return full
}

// Size returns the size of a sweep, such as its number of seeds: short if Short returns true, as
// in 'make test', and full otherwise.
func Size[T any](full, short T) T {
	if Short() {
		return short
	}
	return full
}

// Sample returns all cases. If Short is true, it returns every nth case, starting with the first.
func Sample[T any](cases []T, n int) []T {
	var sample []T
	for i := 0; i < len(cases); i += Size(1, n) {
		sample = append(sample, cases[i])
	}
	return sample
}

// SlowPrefix starts the messages of Slow and SkipIfShort, so that scripts/internal/gotest can
// distinguish these skips from unintended ones.
const SlowPrefix = "slow: "

// SlowReason is the message with which Slow skips a test.
const SlowReason = SlowPrefix + "runs in 'make check PARTS=slow'"

// Slow skips a test in 'make test', and leaves it to the part "slow" of .ci/run. It is for tests
// that compile a program, or need over a third of a second of CPU time. Call it in the test
// function itself, where scripts/internal/gotest looks for it.
func Slow(t testing.TB) {
	t.Helper()
	if testing.Short() && os.Getenv(SlowVariable) == "" {
		t.Skip(SlowReason)
	}
}

// SlowSize is like Size, but the part "slow" of .ci/run runs the test again with the full size.
// Like Slow, it must be called in the test function itself.
func SlowSize[T any](full, short T) T {
	if os.Getenv(SlowVariable) != "" {
		return full
	}
	return Size(full, short)
}

// SkipIfShort skips a slow test that cannot be made smaller. 'make test FULL=1' and 'make check'
// run it. .ci/run does so only if its part "race" covers the package.
func SkipIfShort(t testing.TB) {
	t.Helper()
	if Short() {
		t.Skip(SlowPrefix + "runs in 'make test FULL=1', or with -short=false")
	}
}
