package server_test

import (
	"net/http"
	"regexp"
	"strconv"
	"testing"
	"time"
)

func TestTheTimeToRestoreASnapshotIsNotAStall(t *testing.T) {
	const restoreTime = 3 * time.Second
	c := newCounters(t, 1, false)
	c.stopAfterSnapshot()
	c.hooks[1].on.Store("Restore", func() error {
		time.Sleep(restoreTime)
		return nil
	})
	c.start(1)
	c.expect(1, "12")
	metrics := c.ask(1, http.MethodGet, "/metrics", "").body
	match := regexp.MustCompile(`\nraftarium_stalled_seconds\S* (\S+)`).FindStringSubmatch(metrics)
	if match == nil {
		t.Fatalf("the metric is missing:\n%s", metrics)
	}
	// A busy machine can cause a real stall, but not one that is as long.
	if stalled, _ := strconv.ParseFloat(match[1], 64); stalled >= 0.9*restoreTime.Seconds() {
		t.Errorf("the process is said not to have run for %v s", stalled)
	}
}
