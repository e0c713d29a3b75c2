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

func awaited(c on) Statement {
	return Statement{Server: c.r.Worker, Term: c.a.Server(c.r.Worker).Term, Peer: c.r.Peer}
}

// What a change or a transfer is waiting for. The visitor's card shows the short wording.
var (
	AwaitsCatchUp = &Kind{name: "wait.catchUp", about: OfRequest,
		long: "{server} waits for {peer} to {text} its log.", short: "waits for {peer}",
		holds: func(c on) bool { return c.waits(assessment.ForCatchUp) },
		args: func(c on) Statement {
			s, peer := awaited(c), c.a.Server(c.r.Peer)
			s.Text = "catch up with"
			if peer != nil && peer.Holds(c.a.Server(c.r.Worker).Last) {
				s.Text = "acknowledge"
			}
			return s
		}}
	AwaitsElection = &Kind{name: "wait.election", about: OfRequest, section: "thesis 3.10",
		long:  "{server} has told {peer} to start an election, and waits for the result.",
		short: "waits for {peer}", args: awaited,
		holds: func(c on) bool { return c.waits(assessment.ForElection) }}
	AwaitsNewLeader = &Kind{name: "wait.newLeader", about: OfRequest, section: "5.1",
		long:  "It went to {server}, which does not know that {peer} has won.",
		short: "{peer} has won", args: awaited,
		holds: func(c on) bool { return c.waits(assessment.ForNewLeader) }}
	AwaitsConfiguration = &Kind{name: "wait.configuration", about: OfRequest, section: "6",
		long:  "{server} waits until the {text} configuration in entry {index} is committed.",
		short: "uncommitted",
		holds: func(c on) bool { return c.waits(assessment.ForConfiguration) },
		args: func(c on) Statement {
			s := awaited(c)
			s.Text = "new"
			if c.a.Server(c.r.Worker).Config.Joint() {
				s.Text = "joint"
			}
			return s
		}}
)

// adminFaults names the faults of the servers that a change or a transfer needs, if there are any.
func (b *builder) adminFaults(r *assessment.Request) {
	worker, peer := b.a.Server(r.Worker), b.a.Server(r.Peer)
	switch {
	case r.Refusal.Why == raft.WhyWouldStall && b.has(AttemptRefused):
		b.absent(b.a.Leader)
	case peer == nil, b.first(of(peer), Stopped):
	case !b.a.Linked(worker, peer):
		b.add(describe(b.a, worker, []assessment.Fault{b.a.FaultBetween(worker, peer)})[0])
	case peer.Disk.Blocks():
		b.first(of(peer), DiskFault)
	}
}
