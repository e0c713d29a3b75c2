// Package harness builds, starts, stops and measures real server processes. The soak test, the live
// benchmark, the compatibility tests and the deployment tests all launch their servers through it.
//
// A Process runs any command. A Cluster provides the addresses, credentials and command lines for
// the processes of a Raftarium cluster.
package harness

import (
	"context"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"
)

// Sleep waits for d. If ctx is cancelled first, it returns the context's error.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Poll calls done every interval until it returns true. If ctx is cancelled first, Poll returns the
// context's error.
func Poll(ctx context.Context, interval time.Duration, done func() bool) error {
	for !done() {
		if err := Sleep(ctx, interval); err != nil {
			return err
		}
	}
	return nil
}

// Percentile returns the q-quantile (0 to 1) of a sorted slice, using the nearest-rank method. It
// returns zero for an empty slice.
func Percentile[T any](sorted []T, q float64) (value T) {
	if len(sorted) == 0 {
		return value
	}
	rank := int(math.Ceil(q * float64(len(sorted))))
	return sorted[min(max(rank, 1), len(sorted))-1]
}

// The fields of /proc/PID/status that Memory can read.
const (
	RSS     = "VmRSS" // current resident set size
	PeakRSS = "VmHWM" // highest resident set size since the process started
)

// Memory returns the RSS or PeakRSS of the running process in bytes. It works only on Linux.
func (p *Process) Memory(field string) (uint64, error) {
	pid, err := p.PID()
	if err != nil {
		return 0, err
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	return parseMemory(string(text), field)
}

func parseMemory(status, field string) (uint64, error) {
	for line := range strings.Lines(status) {
		if size, ok := strings.CutPrefix(line, field+":"); ok {
			size, ok = strings.CutSuffix(strings.TrimSpace(size), " kB")
			n, err := strconv.ParseUint(size, 10, 54)
			if !ok || err != nil {
				return 0, fmt.Errorf("malformed status of a process: %q", line)
			}
			return n << 10, nil
		}
	}
	return 0, fmt.Errorf("the status of a process has no %s: it has ended", field)
}
