package serversearch

// This file records what happens in a run, and checks messages for false causes.

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
)

// property is one of the properties in the package's documentation.
type property string

const (
	safe            property = "safe"
	successIsTrue   property = "success is true"
	noStaleDecision property = "no stale decision"
	honest          property = "honest"
	recovers        property = "recovers"
	writesGoOn      property = "writes go on"
	locksLast       property = "locks are kept"
	catchesUp       property = "followers catch up"
	deletesRecover  property = "deletes recover"
)

type violation struct {
	property property
	format   string // identifies the check
	text     string
}

// The phrases that are true only after certain moves.
const (
	causeLostEntries  = "has lost entries that it had acknowledged"
	causeTwoHistories = "two histories"
	causeDeletedLog   = "were deleted"
)

// falseCauses are phrases that name a fault which a run does not contain, unless it allows them.
var falseCauses = []string{"different secret", "disk is full", "too little room", "no room",
	"was not signed by", "does not accept the certificate", "does not use TLS", "it uses TLS",
	"may not be a Raftarium server", "has an older version", "was copied or restored",
	"state machine is stuck", "state machine failed", "saves entries much more slowly",
	"too many connections", "wrong initial voters", "panicked", causeLostEntries, causeTwoHistories,
	causeDeletedLog}

// journal is safe for concurrent use. Its fields may be read once the run has ended.
type journal struct {
	start time.Time

	mu         sync.Mutex
	log        bytes.Buffer // the actions, the clients' requests and the servers' logs
	actions    bytes.Buffer
	violations []violation // the first of each check
	counts     map[string]int
	allowed    map[string]bool // the falseCauses that have become possible
}

func newJournal() *journal {
	return &journal{start: time.Now(), counts: map[string]int{}, allowed: map[string]bool{}}
}

func (j *journal) now() time.Duration { return time.Since(j.start) }

func (j *journal) write(to io.Writer, text string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	fmt.Fprintf(to, "%8.3f %s\n", j.now().Seconds(), strings.TrimSpace(text))
}

func (j *journal) logf(format string, a ...any) { j.write(&j.log, fmt.Sprintf(format, a...)) }

// actionf records an action of the operator, or its result.
func (j *journal) actionf(format string, a ...any) {
	j.write(io.MultiWriter(&j.log, &j.actions), "* "+fmt.Sprintf(format, a...))
}

func (j *journal) count(name string, n int) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.counts[name] += n
}

// failf records a violation. The run continues, so that one property does not mask another.
func (j *journal) failf(p property, format string, a ...any) {
	text := fmt.Sprintf(format, a...)
	j.mu.Lock()
	ignored := j.counts["excluded runs"] > 0 ||
		slices.ContainsFunc(j.violations, func(v violation) bool { return v.format == format })
	if !ignored {
		j.violations = append(j.violations, violation{p, format, text})
	}
	j.mu.Unlock()
	if !ignored {
		j.actionf("VIOLATION of %q: %s", p, text)
	}
}

// isOver reports whether the run has had a violation, or was excluded.
func (j *journal) isOver() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.violations) > 0 || j.counts["excluded runs"] > 0
}

// exclude records that the run has left the failure model.
func (j *journal) exclude(why string) {
	if !j.excluded() {
		j.count("excluded runs", 1)
		j.actionf("the run is excluded: %s", why)
	}
}

func (j *journal) excluded() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.counts["excluded runs"] > 0
}

func (j *journal) allow(cause string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.allowed[cause] = true
}

// checkCauses records a violation if a message names a false cause.
func (j *journal) checkCauses(message string) {
	j.mu.Lock()
	i := slices.IndexFunc(falseCauses, func(cause string) bool {
		return strings.Contains(message, cause) && !j.allowed[cause]
	})
	j.mu.Unlock()
	if i >= 0 {
		j.failf(honest, "a message names the false cause %q: %s", falseCauses[i], message)
	}
}
