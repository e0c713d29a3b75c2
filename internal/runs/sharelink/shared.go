// Package sharelink parses the share links that the web page creates, and returns the simulation
// run that a link refers to. It tolerates the changes that chat programs, email clients and
// documents make to links.
package sharelink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/raft"
)

// Link is a parsed share link.
type Link struct {
	Address string    // the simulation address, in the form that package branch opens
	At      raft.Time // the time to show; 0 if Address includes it or the link has none
	Remark  string    // a warning for the user; usually empty
}

// defaults are the values that the page uses for parameters that a link omits. They must match
// DEFAULTS in static/addresses/uri.js.
var defaults = [...]pair{{"nodes", "5"}, {"seed", "7"}, {"store", "file"}, {"machine", "kv"},
	{"scenario", "first"}}

// optionalKeys are the other parameters that the page passes to a simulation. Any remaining
// parameter either controls the page itself or was added by another site.
var optionalKeys = [...]string{"bug", "clients", "delay", "jitter", "loss", "duplicate",
	"reorder", "reach", "roundTrip", "electionTimeout", "elections", "fixes", "faultsUntil", "at",
	"run", "preVote", "checkQuorum", "leaseReads", "varied"}

// presets are the scenarios that are built into the simulator. They have no captions.
var presets = [...]string{"first", "away", "quiet", "swarm"}

// Read parses a link to the page, or a simulation address that starts with "sim:". It returns an
// error if the link is malformed or cannot be run outside a browser.
func Read(text string) (Link, error) {
	q, err := queryOf(text)
	if err != nil {
		return Link{}, err
	}

	if q.value("attach") != "" {
		return Link{}, fmt.Errorf("the link leads to the live cluster %s, which cannot be "+
			"run again: open it in the page", q.value("attach"))
	}
	if q.hasAny("script") {
		return Link{}, fmt.Errorf("the link contains a script: open it in the page, choose " +
			"\"Edit this run\" and \"Download\", and pass that file to 'raftarium scenario'")
	}
	if q.value("store") == "browser" {
		return Link{}, fmt.Errorf("the link leads to a cluster whose disks a browser keeps: it " +
			"cannot be run elsewhere")
	}
	if engine := q.value("engine"); engine != "" && engine != "raftarium" {
		return Link{}, fmt.Errorf("the link leads to a cluster with the engine of %s, which only "+
			"the page has: open it there", clip(engine))
	}

	for _, key := range [...]string{"scenario", "museum"} {
		name := q.value(key)
		if name != "" && q.value("run") == "" && !slices.Contains(presets[:], name) {
			return q.scenarioLink(name)
		}
	}
	if q.isSimAddress {
		return Link{Address: "sim:" + q.text(q.pairs)}, nil
	}

	var kept []pair
	bare := true
	for _, u := range defaults {
		if v := q.value(u.key); v != "" {
			u.value, bare = v, false
		}
		kept = append(kept, u)
	}
	others := q.only(optionalKeys[:])

	// A link without parameters is read like firstUri in static/page/page.js does.
	if bare && len(others) == 0 {
		if !q.hasAny("engine", "embed", "present") {
			return Link{Address: opening.Explore}, nil
		}
		others = []pair{{"preVote", "off"}}
	}
	return Link{Address: "sim:" + q.text(append(kept, others...))}, nil
}

// moment returns the time in the "at" parameter, or 0 if there is none.
func (q *query) moment() (raft.Time, error) {
	text := q.value("at")
	if text == "" {
		return 0, nil
	}
	at, err := strconv.ParseInt(text, 10, 64)
	if err != nil || at < 0 {
		return 0, fmt.Errorf("the link has at=%s, which is no number of microseconds", clip(text))
	}
	return raft.Time(at), nil
}

func clip(s string) string { return strings.ToValidUTF8(s[:min(len(s), 40)], "") }
