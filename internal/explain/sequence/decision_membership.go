package sequence

// This file builds the texts of the notes about membership changes.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

func (d *decision) describeConfiguration() note {
	config, err := d.Config.Unpack()
	old := d.before.Configuration()
	if err != nil || config.Pack() == old.Pack() {
		return note{}
	}
	n := note{text: fmt.Sprintf("voters %s", d.list(config.Voters))}
	if config.Joint() {
		n.text = fmt.Sprintf("joint voters %s and %s",
			d.list(config.Outgoing), d.list(config.Voters))
	}
	if len(config.Learners) > 0 {
		n.text = fmt.Sprintf("%s, learners %s", n.text, d.list(config.Learners))
	}
	// A summary names the change once, at the leader. The followers' boxes show its entry.
	n.minor = d.before.Role != raft.Leader && !d.isPolled()
	if d.isCurrent && !n.minor {
		n.summary = d.configurationChange(&old, &config)
	}
	return n
}

// configurationChange describes the difference between two configurations. It returns "" if that
// concerns more than one server.
func (d *decision) configurationChange(old, next *raft.Configuration) string {
	if old.Joint() && !next.Joint() {
		return "ends joint consensus"
	}
	var changes []string
	ids := slices.Concat(old.Members(), next.Members())
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		votes, learns := slices.Contains(next.Voters, id), slices.Contains(next.Learners, id)
		switch {
		case votes && !slices.Contains(old.Voters, id):
			changes = append(changes, fmt.Sprintf("makes %s a voter", d.name(id)))
		case learns && !slices.Contains(old.Learners, id):
			changes = append(changes, fmt.Sprintf("makes %s a learner", d.name(id)))
		case !votes && !learns:
			changes = append(changes, fmt.Sprintf("removes %s", d.name(id)))
		}
	}
	switch {
	case len(changes) != 1:
		return ""
	case next.Joint():
		return fmt.Sprintf("%s, by joint consensus", changes[0])
	}
	return changes[0]
}

// list returns a set of servers, such as "{S1, S2}".
func (d *decision) list(ids []raft.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = d.name(id)
	}
	return "{" + strings.Join(names, ", ") + "}"
}
