package etcdengine

import (
	"slices"

	"go.etcd.io/raft/v3/confchange"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/raftarium/raftarium/raft"
)

// A Raftarium configuration entry contains the complete new configuration, while etcd's contains
// only the difference from the previous one. The log stores Raftarium's form, and applyConf
// computes the difference for etcd when the entry is applied.

// confAt is a configuration and the log index of its entry.
type confAt struct {
	index raft.Index
	conf  raft.Configuration
}

func snapshotConf(cfg *raft.Config, p raft.Packed) (raft.Configuration, error) {
	if p == "" {
		return raft.Configuration{Voters: cfg.Members}, nil
	}
	return p.Unpack()
}

// conf returns the active configuration. In etcd this is the latest applied configuration, not the
// latest appended one.
func (c *core) conf() *raft.Configuration { return &c.confs[len(c.confs)-1].conf }

// ConfigAt implements host.Engine.
func (c *core) ConfigAt(i raft.Index) raft.Packed {
	k := len(c.confs) - 1
	for k > 0 && c.confs[k].index > i {
		k--
	}
	return c.confs[k].conf.Pack()
}

func (c *core) useConf(i raft.Index, conf raft.Configuration) {
	c.confs = append(c.confs, confAt{i, conf})
	c.note(raft.Note{Kind: raft.NoteConfigured, Index: i, Config: conf.Pack()})
}

// applyConf applies a configuration entry to the etcd node. If the entry removes the leader from
// the voters, etcd's leader only steps down. To match Raftarium's raft.Node, applyConf also
// transfers the leadership in that case.
func (c *core) applyConf(e *raft.Entry) {
	next, err := raft.Packed(e.Data).Unpack()
	c.must(err)
	if c.leads() && !next.Voter(c.cfg.ID) {
		if to := c.transferTarget(&next); to != c.cfg.ID {
			defer c.send(raftpb.Message{Type: raftpb.MsgTimeoutNow, To: uint64(to),
				Term: uint64(c.noted.term)})
		}
	}
	c.node.ApplyConfChange(difference(c.conf(), &next))
	c.useConf(e.Index, next)
}

// difference returns the etcd configuration change that transforms the old configuration (was) into
// the new one (next).
func difference(was, next *raft.Configuration) (cc raftpb.ConfChangeV2) {
	if was.Joint() {
		return cc // in etcd, an empty change exits joint consensus
	}

	add := func(kind raftpb.ConfChangeType, id raft.NodeID) {
		cc.Changes = append(cc.Changes, raftpb.ConfChangeSingle{Type: kind, NodeID: uint64(id)})
	}

	for _, id := range next.Voters {
		if !slices.Contains(was.Voters, id) {
			add(raftpb.ConfChangeAddNode, id)
		}
	}
	for _, id := range next.Learners {
		if !slices.Contains(was.Learners, id) {
			add(raftpb.ConfChangeAddLearnerNode, id)
		}
	}
	for _, id := range was.Members() {
		if !slices.Contains(next.Voters, id) && !slices.Contains(next.Learners, id) {
			add(raftpb.ConfChangeRemoveNode, id)
		}
	}

	// By default, etcd skips joint consensus if a change is simple enough. With
	// ConfChangeTransitionJointImplicit, etcd always uses joint consensus.
	if next.Joint() {
		cc.Transition = raftpb.ConfChangeTransitionJointImplicit
	}
	return cc
}

// toConfChange converts a requested membership change to etcd's type.
func toConfChange(ch *raft.Change) (cc raftpb.ConfChangeV2) {
	for _, part := range [...]struct {
		kind raftpb.ConfChangeType
		ids  []raft.NodeID
	}{{raftpb.ConfChangeAddNode, ch.Vote}, {raftpb.ConfChangeAddLearnerNode, ch.Learn},
		{raftpb.ConfChangeRemoveNode, ch.Remove}} {
		for _, id := range part.ids {
			cc.Changes = append(cc.Changes,
				raftpb.ConfChangeSingle{Type: part.kind, NodeID: uint64(id)})
		}
	}
	if ch.Joint || len(cc.Changes) > 1 {
		cc.Transition = raftpb.ConfChangeTransitionJointImplicit
	}
	return cc
}

// configAfter returns the configuration that results from applying the change cc to a
// configuration, by etcd's rules.
func configAfter(was *raft.Configuration, cc raftpb.ConfChangeV2) (raft.Configuration, error) {
	t := tracker.MakeProgressTracker(1, 0)
	var err error
	t.Config, t.Progress, err = confchange.Restore(confchange.Changer{Tracker: t}, confState(was))
	if err != nil {
		return raft.Configuration{}, err
	}
	changer := confchange.Changer{Tracker: t}
	if cc.LeaveJoint() {
		t.Config, t.Progress, err = changer.LeaveJoint()
	} else if auto, joint := cc.EnterJoint(); joint {
		t.Config, t.Progress, err = changer.EnterJoint(auto, cc.Changes...)
	} else {
		t.Config, t.Progress, err = changer.Simple(cc.Changes...)
	}
	return configuration(t.ConfState()), err
}

// confState converts a configuration to etcd's ConfState. A voter that is being demoted appears in
// both Outgoing and Learners, and etcd lists it in LearnersNext.
func confState(conf *raft.Configuration) (cs raftpb.ConfState) {
	cs.Voters, cs.VotersOutgoing = numbers(conf.Voters), numbers(conf.Outgoing)
	cs.AutoLeave = conf.Joint()
	for _, id := range conf.Learners {
		if slices.Contains(conf.Outgoing, id) {
			cs.LearnersNext = append(cs.LearnersNext, uint64(id))
		} else {
			cs.Learners = append(cs.Learners, uint64(id))
		}
	}
	return cs
}

func configuration(cs raftpb.ConfState) raft.Configuration {
	return raft.Configuration{Voters: servers(cs.Voters), Outgoing: servers(cs.VotersOutgoing),
		Learners: servers(slices.Concat(cs.Learners, cs.LearnersNext))}
}

func numbers(ids []raft.NodeID) (all []uint64) {
	for _, id := range ids {
		all = append(all, uint64(id))
	}
	return all
}

func servers(ids []uint64) (all []raft.NodeID) {
	for _, id := range slices.Sorted(slices.Values(ids)) {
		all = append(all, raft.NodeID(id))
	}
	return all
}
