package machinetest

import (
	"testing"
	"time"
)

// Summary exposes a summary to the tests.
type Summary struct {
	Restarts, Installs, Crashes int
	Note                        string
}

// Check is like Run, but returns the failure.
func Check(t *testing.T, cfg Config, timeout time.Duration) (Summary, error) {
	s, err := check(t, cfg, timeout)
	if err != nil {
		return Summary{}, err
	}
	return Summary{s.restarts, s.installs, s.crashes, s.note}, nil
}
