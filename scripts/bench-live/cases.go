//go:build linux

package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// kind is the type of measurement that a case performs.
type kind string

// In a case name, writes, reads, watch and fanout are followed by the number of clients.
const (
	writes    kind = "writes"
	reads     kind = "reads"
	watched   kind = "watch"  // each write is delivered to one watcher
	fanout    kind = "fanout" // each write is delivered to all watchers
	expiry    kind = "expiry"
	failover  kind = "failover"
	elections kind = "elections"
	size      kind = "size"
	rest      kind = "rest"
	million   kind = "million"
)

// These kinds embed a state machine on bbolt. The first two are followed by the number of callers.
const (
	databaseWrites  kind = "db-writes"
	databaseReads   kind = "db-reads"
	databaseRestart kind = "db-restart"
)

func (k kind) usesDatabase() bool {
	return k == databaseWrites || k == databaseReads || k == databaseRestart
}

// maxClients limits the clients of a case, to stay below the servers' open-file limit.
const maxClients = 1000

// defaultCases is the default of -cases. It leaves out the long-running election counts.
const defaultCases = "size,writes1,writes64,writes256,reads64,writes64@rtt2ms,rest,failover," +
	"slow-failover,million,watchers,expiry"

// groups maps a shorthand in -cases to the cases that it expands to.
var groups = map[string]string{
	"watchers": "watch1,watch64,fanout1,fanout64",
	"slow-failover": "failover@rtt80ms,failover@rtt190ms,failover@rtt300ms," +
		"failover@sync200ms,failover@sync400ms",
	"stability": "elections,elections@rtt2ms,elections@rtt80ms,elections@rtt190ms," +
		"elections@rtt300ms,elections@sync200ms,elections@sync400ms",
}

// condition is the network or disk latency injected into a cluster. At most one field is set.
type condition struct {
	roundTrip time.Duration // between any two servers
	sync      time.Duration // added to every fsync and fdatasync
	disk      time.Duration // replaces every fsync of the log; see owndisk.go
}

// loopback is the condition with no injected latency.
var loopback = condition{}

// String returns the condition as a case name suffix, such as "@rtt80ms".
func (c condition) String() string {
	switch {
	case c.roundTrip > 0:
		return "@rtt" + c.roundTrip.String()
	case c.sync > 0:
		return "@sync" + c.sync.String()
	case c.disk > 0:
		return "@disk" + c.disk.String()
	}
	return ""
}

// benchCase is one parsed element of the -cases flag.
type benchCase struct {
	kind    kind
	clients int // number of concurrent clients; 0 if the case generates no load
	in      condition
}

func (c benchCase) String() string {
	if c.clients == 0 {
		return string(c.kind) + c.in.String()
	}
	return string(c.kind) + strconv.Itoa(c.clients) + c.in.String()
}

// parseCases parses a comma-separated list of cases and groups, and drops duplicates.
func parseCases(list string) (cases []benchCase, err error) {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if group, ok := groups[name]; ok {
			name = group
		}
		for name := range strings.SplitSeq(name, ",") {
			c, err := parseCase(name)
			if err != nil {
				return nil, err
			}
			if !slices.Contains(cases, c) {
				cases = append(cases, c)
			}
		}
	}
	return cases, nil
}

// parseCase parses the name of a case, such as writes64 or failover@rtt80ms.
func parseCase(name string) (c benchCase, err error) {
	what, suffix, slow := strings.Cut(name, "@")
	if slow {
		if c.in, err = parseCondition(suffix); err != nil {
			return c, fmt.Errorf("-cases: %q: %w", name, err)
		}
	}

	c.kind = kind(what)
	switch c.kind {
	case failover, elections:
		return c, nil
	case size, rest, million, expiry, databaseRestart:
		if slow {
			return c, fmt.Errorf("-cases: %q: %s is measured only without delay", name, what)
		}
		return c, nil
	}

	for _, k := range []kind{writes, reads, watched, fanout, databaseWrites, databaseReads} {
		if number, ok := strings.CutPrefix(what, string(k)); ok {
			n, err := strconv.Atoi(number)
			if err == nil && n >= 1 && n <= maxClients {
				return benchCase{k, n, c.in}, nil
			}
		}
	}

	return c, fmt.Errorf("-cases: %q is no case: choose writesN, readsN, watchN or fanoutN with "+
		"N from 1 to %d, watchers, failover, slow-failover, elections, stability, size, rest, "+
		"million, expiry, db-writesN, db-readsN or db-restart", name, maxClients)
}

// parseCondition parses a condition such as "rtt80ms" or "sync200ms".
func parseCondition(text string) (c condition, err error) {
	fields := map[string]*time.Duration{"rtt": &c.roundTrip, "sync": &c.sync, "disk": &c.disk}
	for prefix, field := range fields {
		if value, ok := strings.CutPrefix(text, prefix); ok {
			if *field, err = time.ParseDuration(value); err == nil && *field > 0 {
				return c, nil
			}
		}
	}
	return c, fmt.Errorf("%q is no condition: write it like rtt80ms, sync200ms or disk1ms", text)
}
