package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// kind is what a case measures.
type kind string

// The kinds of cases. Those of a load have a number of clients after the name.
const (
	writes    kind = "writes"
	reads     kind = "reads"
	watched   kind = "watch"  // writes, each of which one of the watchers receives
	fanout    kind = "fanout" // writes that all watchers receive
	expiry    kind = "expiry"
	failover  kind = "failover"
	elections kind = "elections"
	size      kind = "size"
	rest      kind = "rest"
	million   kind = "million"
)

// maxClients bounds the clients of a case: the servers' limits on open files come after it.
const maxClients = 1000

// defaultCases has every case with a target, except those that count elections.
const defaultCases = "size,writes1,writes64,writes256,reads64,writes64@rtt2ms,rest,failover," +
	"slow-failover,million,watchers,expiry"

// groups are names for several cases.
var groups = map[string]string{
	"watchers": "watch1,watch64,fanout1,fanout64",
	"slow-failover": "failover@rtt80ms,failover@rtt190ms,failover@rtt300ms," +
		"failover@sync200ms,failover@sync400ms",
	"stability": "elections,elections@rtt2ms,elections@rtt80ms,elections@rtt190ms," +
		"elections@rtt300ms,elections@sync200ms,elections@sync400ms",
}

// condition is what slows a cluster down. At most one field is set.
type condition struct {
	roundTrip time.Duration // between any two servers
	sync      time.Duration // added to every fsync and fdatasync
}

// loopback is the condition without any delay.
var loopback = condition{}

// String returns the suffix of a case's name.
func (c condition) String() string {
	switch {
	case c.roundTrip > 0:
		return "@rtt" + c.roundTrip.String()
	case c.sync > 0:
		return "@sync" + c.sync.String()
	}
	return ""
}

// benchCase is one of the cases of -cases.
type benchCase struct {
	kind    kind
	clients int // of a load; 0 for the others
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
	switch c.kind = kind(what); c.kind {
	case failover, elections:
		return c, nil
	case size, rest, million, expiry:
		if slow {
			return c, fmt.Errorf("-cases: %q: %s is measured only without delay", name, what)
		}
		return c, nil
	}
	for _, k := range []kind{writes, reads, watched, fanout} {
		if number, ok := strings.CutPrefix(what, string(k)); ok {
			n, err := strconv.Atoi(number)
			if err == nil && n >= 1 && n <= maxClients {
				return benchCase{k, n, c.in}, nil
			}
		}
	}
	return c, fmt.Errorf("-cases: %q is no case: choose writesN, readsN, watchN or fanoutN with "+
		"N from 1 to %d, watchers, failover, slow-failover, elections, stability, size, rest, "+
		"million or expiry", name, maxClients)
}

// parseCondition parses rtt80ms or sync200ms.
func parseCondition(text string) (c condition, err error) {
	for prefix, field := range map[string]*time.Duration{"rtt": &c.roundTrip, "sync": &c.sync} {
		if value, ok := strings.CutPrefix(text, prefix); ok {
			if *field, err = time.ParseDuration(value); err == nil && *field > 0 {
				return c, nil
			}
		}
	}
	return c, fmt.Errorf("%q is no condition: write it like rtt80ms or sync200ms", text)
}
