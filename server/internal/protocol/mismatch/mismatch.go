// Package mismatch compares the records of two servers (wire.Record), and describes a difference to
// the operator. Servers use it when they connect, and administrative commands use it before they
// add a member.
package mismatch

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Server is one side of a comparison.
type Server struct {
	ID raft.NodeID
	wire.Record
}

// BuiltIn reports whether a name in a Record is that of a built-in state machine.
func BuiltIn(machine string) bool { return machine == "kv" || machine == "ledger" }

// KindsDiffer reports whether two state machines cannot apply the same log. All custom machines are
// of one kind, because a program may rename its machine.
func KindsDiffer(a, b *wire.Record) bool {
	switch {
	case a.Machine == b.Machine, !BuiltIn(a.Machine) && !BuiltIn(b.Machine):
		return false
	case BuiltIn(a.Machine):
		return b.Wraps != a.Machine
	}
	return a.Wraps != b.Machine
}

// VotersDiffer reports whether both records have initial voters, and not the same ones.
func VotersDiffer(a, b *wire.Record) bool {
	return len(a.Voters) > 0 && len(b.Voters) > 0 && !slices.Equal(a.Voters, b.Voters)
}

// Machine describes a state machine by its name in a Record.
func Machine(name string) string {
	switch name {
	case "kv":
		return "the key-value state machine (kv)"
	case "ledger":
		return "the ledger state machine"
	}
	return fmt.Sprintf("the custom state machine %.100q", name)
}

// Compare returns the most serious difference between self and peer, or nil if there is none. The
// text is the same on both servers.
func Compare(self, peer Server) *wire.Mismatch {
	a, b := self, peer // a is the one with data, or else the one with the lower ID
	if (b.HasData && !a.HasData) || (a.HasData == b.HasData && b.ID < a.ID) {
		a, b = b, a
	}

	m := &wire.Mismatch{Peer: peer.ID, Empty: !b.HasData}
	switch voters := VotersDiffer(&a.Record, &b.Record); {
	case KindsDiffer(&a.Record, &b.Record):
		m.Refused, m.Text = true, machinesText(&a, &b)
	case voters && b.HasData:
		m.Refused, m.Text = true, twoClustersText(&a, &b)
	case voters && a.HasData:
		m.Text = fmt.Sprintf("%v is empty and lists the initial voters %s, but the servers with "+
			"data started with %s. %s", b.ID, humanize.List(b.Voters), humanize.List(a.Voters),
			waitingAdvice(b.ID, a.Members))
	case voters:
		m.Text = fmt.Sprintf("%v lists the initial voters %s, but %v lists %s. Both are empty, "+
			"and may form two clusters. Give all servers the same --peers or Config.Members", a.ID,
			humanize.List(a.Voters), b.ID, humanize.List(b.Voters))
	case a.Machine != b.Machine:
		m.Text = fmt.Sprintf("%v runs %s, but %v runs %s. Unless both apply commands in the same "+
			"way, stop the one that is wrong", a.ID, Machine(a.Machine), b.ID, Machine(b.Machine))
	default:
		return nil
	}
	return m
}

// twoClustersText describes two servers with data and different initial voters. A list that release
// 0.7 has guessed looks like any other, so only the operator can choose the remedy.
func twoClustersText(a, b *Server) string {
	return fmt.Sprintf("%v has data of a cluster that started with %s, and %v of one that started "+
		"with %s, so they refuse each other. If only one cluster was ever founded with this "+
		"UUID, and it has run release 0.6, then release 0.7 has recorded a wrong list. In that "+
		"case, stop the server whose list differs from the cluster's original --peers, move the "+
		"file 'founders' out of its data directory (for an additional group, out of "+
		"groups/NAME), and start it again. It keeps its data. In any other "+
		"case, their logs cannot be merged: decide which data to keep, and %s",
		a.ID, humanize.List(a.Voters), b.ID, humanize.List(b.Voters),
		RejoinAdvice("each of the other servers"))
}

func machinesText(a, b *Server) string {
	text := fmt.Sprintf("%v runs %s, but %v runs %s, so they refuse each other. ", a.ID,
		Machine(a.Machine), b.ID, Machine(b.Machine))
	switch {
	case a.HasData && !b.HasData:
		return text + fmt.Sprintf("Restart %v with %s", b.ID, MachineSetting(a.Machine))
	case a.HasData:
		return text + "Stop the one that is wrong, move its data directory aside, and start it " +
			"with the other one's machine"
	}
	return text + "Restart the one that is wrong with the other one's machine"
}

// MachineSetting names the setting that selects a state machine.
func MachineSetting(name string) string {
	if BuiltIn(name) {
		return fmt.Sprintf("--machine %s, or with Config.Machine %q and no other registered "+
			"machine", name, name)
	}
	return "a program that passes that machine to RegisterStateMachine"
}

// waitingAdvice says what happens to an empty server whose initial voters differ from those of a
// cluster. members are that cluster's current members.
func waitingAdvice(id raft.NodeID, members []raft.NodeID) string {
	if slices.Contains(members, id) {
		return fmt.Sprintf("%v is a member, and will take the cluster's initial voters and its "+
			"data from a leader", id)
	}
	return fmt.Sprintf("Unless it is a member already, %v neither votes nor campaigns until it is "+
		"added, with 'raftarium members add %d=HOST:PORT' or Client.AddMember. To form a separate "+
		"cluster instead, give it another cluster UUID and a new data directory", id, uint32(id))
}

// RejoinAdvice says how to add a server that has data of its own.
func RejoinAdvice(who string) string {
	return "stop " + who + ", move its data directory aside, and start it with the cluster's " +
		"initial voters in --peers or Config.Members. If it is not one of them, list it in " +
		"--joined or Config.Joined. Then add it, unless it is a member"
}

// OlderCopyAdvice says what to do with the volume of a server that has voted or received entries
// without it. Starting on that volume would be a rollback that the server cannot detect.
const OlderCopyAdvice = "set the volume's contents aside, and never start on them"

// VolumeAdvice says what to do if a server is running without its volume. The server must be
// stopped before the check, because it can vote or receive entries at any moment.
func VolumeAdvice(who string) string {
	return "If the volume of " + who + " is not mounted, stop that server. If it has neither " +
		"voted nor received entries ('raftarium doctor DIR' then calls its directory unused), " +
		"mount the volume and start the server. Otherwise the volume is an older copy: " +
		OlderCopyAdvice
}
