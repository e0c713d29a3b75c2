package loop

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

// This file passes inputs to the node's founders.Gate, and carries out its decisions. Only the node
// loop uses the gate. Other goroutines read its published view.

// openGate gives the gate its first input, and saves its file. It must be called only after the
// state machine has restored the snapshot, which shows that the machine fits the data.
func (n *Node) openGate(st *raft.Status) {
	n.Gate.Observe(n.Clock(), st)
	if file := n.Gate.NextSave(); file != nil {
		n.fileSaved(file.Write(n.FS, n.Dir)) // a server must start even on a full disk
	}
	n.Gate.Steer(n.host)
	n.gateView.Store(n.Gate.View())
}

// Meet passes a peer's record to the gate. record is nil if the peer has announced none.
func (n *Node) Meet(id raft.NodeID, incarnation uint32, record *wire.Record) {
	n.postToGate(func() { n.Gate.Meet(id, incarnation, record) })
}

// FollowFirst passes the current view of the server's first group to the gate.
func (n *Node) FollowFirst() { n.postToGate(func() { n.Gate.FollowFirst(n.First.View()) }) }

// RecordGroup adds an additional group to the inventory in the first group's gate.
func (n *Node) RecordGroup(name string) { n.postToGate(func() { n.Gate.RecordGroup(name) }) }

// ConfirmNew passes to the gate that an operator has confirmed that the group is new.
func (n *Node) ConfirmNew() { n.postToGate(n.Gate.ConfirmNew) }

func (n *Node) postToGate(input func()) {
	n.Post(func(raft.Time) {
		n.prepareGate()
		input()
		n.followGate()
	})
}

// admit asks the gate what to do with a message.
func (n *Node) admit(m *raft.Message) founders.Verdict {
	n.prepareGate()
	verdict := n.Gate.Admit(m)
	n.followGate()
	return verdict
}

// prepareGate brings the gate of an empty node up to date. Earlier inputs of this iteration may win
// an election, and so create the first entry.
func (n *Node) prepareGate() {
	if !n.Gate.View().Record.HasData {
		n.stepHost()
		n.Gate.Observe(n.now, new(n.currentStatus()))
	}
}

// followGate carries out what the gate has decided.
func (n *Node) followGate() {
	n.Gate.Steer(n.host)
	if file := n.Gate.NextSave(); file != nil {
		n.background.Go(func() {
			err := file.Write(n.FS, n.Dir)
			n.Post(func(raft.Time) { n.fileSaved(err) })
		})
	}
	was, is := n.View(), n.Gate.View()
	if was == is {
		return
	}
	n.gateView.Store(is)
	n.configurePeers(n.status.Load().Config)
	for _, m := range is.Differences {
		switch {
		case slices.Contains(was.Differences, m):
		case m.Refused:
			n.Log.Error(m.Text, "node", n.id.String(), "peer", m.Peer.String())
		default:
			n.Log.Warn(m.Text, "node", n.id.String(), "peer", m.Peer.String())
		}
	}
	n.OnViewChange(was, is)
}

// configurePeers connects the node to its members. A waiting node also connects to its holders,
// because a holder that has lost its data may no longer know of this node.
func (n *Node) configurePeers(config raft.Packed) {
	if holders := n.View().Holders; holders != nil {
		conf, _ := config.Unpack() // the core has validated it
		conf.Learners = append(conf.Learners, holders...)
		config = (&raft.Configuration{Voters: conf.Members()}).Pack()
	}
	n.Peers.Configure(n.now, config)
}

// fileSaved handles the result of writing the founders file.
func (n *Node) fileSaved(err error) {
	if err != nil && !n.gateFailing {
		n.Log.Warn("could not record the cluster's initial voters and its state machine; the "+
			"server keeps trying", "node", n.id.String(), "err", err.Error())
	}
	n.gateFailing = err != nil
	for _, m := range n.Gate.Saved(err) {
		n.deliver(&m)
	}
}

// View returns the latest view of the node's gate.
func (n *Node) View() *founders.View { return n.gateView.Load() }

// Record returns a copy of the record of this node's group.
func (n *Node) Record() *wire.Record {
	record := n.View().Record
	record.Voters, record.Members = slices.Clone(record.Voters), slices.Clone(record.Members)
	record.Groups = slices.Clone(record.Groups)
	return &record
}

// Mismatches returns the differences between this node's record and those of its peers. For an
// additional group, those of the first group take precedence.
func (n *Node) Mismatches() (all []wire.Mismatch) {
	if n.First != nil {
		all = n.First.Mismatches()
	}
	if len(all) == 0 {
		all = n.View().Mismatches(n.Peers.Connected)
	}
	return all
}

// MemberStatus returns a member's address and, if the member is unreachable or refused, the reason.
func (n *Node) MemberStatus(id raft.NodeID) wire.MemberStatus {
	m := n.Peers.Status(id)
	if m.Unreachable == "" {
		m.Unreachable = n.mismatchWith(id)
	}
	return m
}

// mismatchWith returns why this node refuses a peer's messages, or "" if it accepts them.
func (n *Node) mismatchWith(id raft.NodeID) string {
	refuses := func(d wire.Mismatch) bool { return d.Peer == id && d.Refused }
	if !slices.ContainsFunc(n.Mismatches(), refuses) {
		return ""
	}
	return "it has a different state machine or different initial voters than " + n.id.String()
}
