// Package ttl parses, validates and formats the time to live (TTL) of a key. The HTTP API and the
// Go client share it.
package ttl

import (
	"fmt"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

const maxTTL = time.Duration(machine.MaxTTL) * time.Microsecond

// Of converts a duration to a TTL. It rounds up to a microsecond, so that no key expires early and
// no duration becomes 0, which would make the key permanent.
func Of(d time.Duration) (raft.Time, error) {
	switch {
	case d <= 0:
		return 0, fmt.Errorf("the TTL must be positive, but is %v", d)
	case d > maxTTL:
		return 0, fmt.Errorf("the TTL %v is longer than the maximum of ten years", d)
	}
	return raft.Time((d + time.Microsecond - 1) / time.Microsecond), nil
}

// Parse reads a TTL in the syntax of timeutil.ParseDuration.
func Parse(text string) (raft.Time, error) {
	d, err := timeutil.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("the TTL %.40q is not a duration of at most ten years with a unit, "+
			"such as 500ms, 10s, 5m, 24h or 7d", text)
	}
	return Of(d)
}

// Format returns a TTL in ASCII, as in 1h30m or 500ms. Both Parse and time.ParseDuration accept the
// result.
func Format(t raft.Time) string {
	return shorten.Replace((time.Duration(t) * time.Microsecond).String())
}

var shorten = strings.NewReplacer("h0m0s", "h", "m0s", "m", "µ", "u")
