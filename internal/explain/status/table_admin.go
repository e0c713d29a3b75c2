package status

// This file has the statements about membership changes and leadership transfers.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// wishes words the parts of a membership change, by their prefix in host.ChangeText.
var wishes = map[string]string{"+": "{server} as voter", "~": "{server} as learner",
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
		parts[i] = strings.Replace(wishes[part[:1]], "{server}", truncate(part[1:], maxData), 1)
	}
	return strings.Join(parts, ", ")
}

func awaited(c on) Statement { return Statement{Peer: c.r.Peer} }

// blockedLink returns the direction in which messages between a leader and the server that must
// catch up with it are lost. It returns the zero Statement if there is none.
func blockedLink(c on) Statement {
	switch peer := c.a.Server(c.r.Peer); {
	case !c.waits(assessment.ForCatchUp) || peer == nil:
	case !c.a.Delivers(c.s, peer):
		return Statement{Server: c.s.ID, Peer: peer.ID}
	case !c.a.Delivers(peer, c.s):
		return Statement{Server: peer.ID, Peer: c.s.ID}
	}
	return Statement{}
}

// What a change or a transfer is waiting for. The visitor's card shows the short wording.
var (
	AwaitsCatchUp = &Kind{name: "wait.catchUp", about: OfRequest, args: awaited,
		long: "{server} waits for {peer} to catch up with its log.", short: "needs the log",
		holds: func(c on) bool { return c.waits(assessment.ForCatchUp) }}
	CatchUpBlocked = &Kind{name: "wait.catchUpBlocked", about: OfRequest, args: blockedLink,
		long:  "The messages of {server} do not reach {peer}.",
		holds: func(c on) bool { return blockedLink(c).Server != 0 }}
	AwaitsElection = &Kind{name: "wait.election", about: OfRequest, section: "thesis 3.10",
		long:  "{server} has told {peer} to start an election, and waits for the result.",
		short: "needs votes", args: awaited,
		holds: func(c on) bool { return c.waits(assessment.ForElection) }}
	AwaitsConfiguration = &Kind{name: "wait.configuration", about: OfRequest, section: "6",
		long:  "{server} waits until the {text} configuration in entry {index} is committed.",
		short: "needs commit",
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
	peer := b.a.Server(r.Peer)
	if !b.first(of(peer), Stopped) && !b.first(Subject{Request: r}, CatchUpBlocked) &&
		peer != nil && peer.Disk.Blocks() {
		b.first(of(peer), DiskFault)
	}
}
