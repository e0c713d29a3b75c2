package branch

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// varied stands in an address whose run= was shared by another configuration: what was done then is
// done at the same times, and no rung is held against it. So one sees what a switch is good for. An
// act on a single message finds it for as long as both runs have sent the same.
const varied = "varied=1"

// switches are what an address may turn on or off, whatever its run= says.
var switches = [...]struct {
	key  string
	part func(*raft.Config) *bool
}{
	{"preVote", func(c *raft.Config) *bool { return &c.PreVote }},
	{"checkQuorum", func(c *raft.Config) *bool { return &c.CheckQuorum }},
	{"leaseReads", func(c *raft.Config) *bool { return &c.LeaseReads }},
}

// isSwitch reports whether a part of an address turns something on or off.
func isSwitch(pair string) bool {
	key, _, _ := strings.Cut(pair, "=")
	for i := range switches {
		if switches[i].key == key {
			return true
		}
	}
	return false
}

// turn sets what the address turns on or off.
func (l *link) turn(cfg *sim.Config) error {
	for _, pair := range l.switches {
		key, value, _ := strings.Cut(pair, "=")
		if value != "on" && value != "off" {
			return fmt.Errorf("%s is on or off, and the address has %q", key,
				value[:min(len(value), 40)])
		}
		for i := range switches {
			if switches[i].key == key {
				*switches[i].part(&cfg.Raft) = value == "on"
			}
		}
	}
	return nil
}

// vary forgets what only the run that was shared can have: its hashes, and how many events lay
// before each action.
func (l *link) vary() { l.redo.Rungs, l.redo.ByTime = nil, true }
