package main

import (
	"fmt"
	"io"
	"math"
)

// readLatency fills in a server's timeout and its slow disk or links from its metrics. label
// selects the server in the metrics of 'raftarium run', and is empty otherwise.
func (s *survey) readLatency(r *surveyedServer, metrics, label string) {
	millis := func(name string, labels ...string) int64 {
		seconds, _ := sampleValue(metrics, name, labels...) // 0 at servers of older versions
		return int64(math.Round(seconds * 1000))
	}
	r.ElectionTimeoutMillis = millis("raftarium_election_timeout_seconds", label)
	if took := millis("raftarium_slow_fsync_seconds", label); took > 0 {
		s.Slow = append(s.Slow, fmt.Sprintf("fsync on %v takes %d ms", r.ID, took))
	}
	for _, peer := range s.ids {
		took := millis("raftarium_slow_round_trip_seconds", label, fmt.Sprintf(`peer="%v"`, peer))
		if took > 0 {
			s.Slow = append(s.Slow, fmt.Sprintf("a round trip from %v to %v takes %d ms", r.ID,
				peer, took))
		}
	}
}

// printSlowness lists the slow disks and links, if there are any, and the resulting timeout.
func (s *survey) printSlowness(out io.Writer) {
	if len(s.Slow) == 0 {
		return
	}
	var timeout int64
	for i := range s.Servers {
		timeout = max(timeout, s.Servers[i].ElectionTimeoutMillis)
	}
	fmt.Fprintf(out, "\nSlow disks or links (the election timeout is now %d ms):\n", timeout)
	for _, cause := range s.Slow {
		fmt.Fprintf(out, "  %s\n", cause)
	}
}
