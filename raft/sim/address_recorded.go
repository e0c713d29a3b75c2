package sim

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// These values describe recordings of release 0.12 and earlier, so they never change.
const (
	peaceKey     = "peace"          // the simulator writes this key when its random faults end
	swarmPeaceAt = 15 * raft.Second // when the faults of the scenario "swarm" end
)

// RecordedAddress returns the address that repeats a recorded simulation. address is the URI in the
// recording's header. next reads the recording's events, and returns an error after the last one.
//
// Up to release 0.12, a header named neither the fixes nor the faults of "raftarium sim --faults".
// Such a run is determined by the time at which its faults ended, which its events show.
func RecordedAddress(address string, next func(*trace.Event) error) string {
	completed := StoredAddress(address)
	if completed == address {
		return address
	}

	until, hadFaults := endOfFaults(next)
	isSwarm := strings.Contains(address, "scenario=swarm")
	hasOwnFaults := isSwarm && (until == swarmPeaceAt || HasParameter(address, "reach"))
	if !hadFaults || hasOwnFaults {
		return completed
	}
	return completed + "&faultsUntil=" + strconv.FormatInt(int64(until), 10)
}

// endOfFaults returns the time of the write with which the simulator ends its random faults.
func endOfFaults(next func(*trace.Event) error) (at raft.Time, found bool) {
	var ev trace.Event
	for next(&ev) == nil {
		if request, ok := ev.Body.(trace.Invoked); ok && request.Key == peaceKey {
			return ev.At, true
		}
	}
	return 0, false
}
