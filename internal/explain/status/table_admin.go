package status

// This file has the statements about membership changes and leadership transfers.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// changeLabels maps each prefix in host.ChangeText to the text for that part of a change.
var changeLabels = map[string]string{"+": "{server} as voter", "~": "{server} as learner",
	"-": "remove {server}"}

// Wish returns what a membership change or a leadership transfer asks for, such as "S6 as voter".
func Wish(op, key, value string) string {
	switch {
	case op == "transfer" && key == raft.NodeID(0).String():
		return "another leader"
	case op == "transfer":
		return truncate(key, maxData) + " as leader"
	}
	parts := strings.Fields(value)
	if len(parts) == 0 || len(parts) > maxNames {
		return "change members"
	}
	for i, part := range parts {
		label, id := changeLabels[part[:1]], truncate(part[1:], maxData)
		parts[i] = strings.Replace(label, "{server}", id, 1)
	}
	return strings.Join(parts, ", ")
}

func awaited(c on) Statement { return Statement{Peer: c.r.Peer} }

// What a change or a transfer is waiting for. The visitor's card shows the short wording.
var (
	AwaitsCatchUp = &Kind{name: "wait.catchUp", about: OfRequest, args: awaited,
		long: "{server} waits for {peer} to catch up with its log.", short: "catching up",
		holds: func(c on) bool { return c.waits(assessment.ForCatchUp) }}
	AwaitsElection = &Kind{name: "wait.election", about: OfRequest, section: "thesis 3.10",
		long:  "{server} has told {peer} to start an election, and waits for the result.",
		short: "campaigning", args: awaited,
		holds: func(c on) bool { return c.waits(assessment.ForElection) }}
	AwaitsConfiguration = &Kind{name: "wait.configuration", about: OfRequest, section: "6",
		long:  "{server} waits until the {text} configuration in entry {index} is committed.",
		short: "uncommitted",
		holds: func(c on) bool { return c.waits(assessment.ForConfiguration) },
		args: func(c on) Statement {
			if c.s.Config.Joint() {
				return Statement{Text: "joint"}
			}
			return Statement{Text: "new"}
		}}
)

// awaitedPeer names the fault of the server that a change or a transfer is waiting for, if any.
func (b *builder) awaitedPeer(r *assessment.Request) {
	leader, peer := b.a.Server(r.Server), b.a.Server(r.Peer)
	switch {
	case peer == nil, b.first(of(peer), Stopped):
	case r.Wait == assessment.ForCatchUp && !b.a.Linked(leader, peer):
		b.add(describe(b.a, leader, []assessment.Fault{b.a.FaultBetween(leader, peer)})[0])
	case peer.Disk.Blocks():
		b.first(of(peer), DiskFault)
	}
}
