package etcdengine

import (
	"slices"

	etcd "go.etcd.io/raft/v3"

	"github.com/raftarium/raftarium/raft"
)

// snapshotted registers a snapshot of this node's state machine with etcd, and compacts the log.
func (c *core) snapshotted(s raft.SnapshotRef) {
	if s.Index <= c.snapshot.Index || c.loading {
		return
	}
	conf, err := s.Config.Unpack()
	c.must(err)
	state := confState(&conf)
	_, err = c.disk.CreateSnapshot(uint64(s.Index), &state, nil)
	c.must(err)
	c.snapshot = s
	c.note(raft.Note{Kind: raft.NoteSnapshotTaken, Index: s.Index, LogTerm: s.Term,
		Digest: s.Digest, Pos: s.Pos, Size: s.Size})
	to := s.Index - min(raft.Index(c.cfg.Trailing), s.Index)
	m, ok := c.log.mark(to)
	if !ok || to <= c.log.base.Index {
		return
	}
	c.must(c.disk.Compact(uint64(to)))
	c.log.compact(m)
	c.save().CompactTo = m
	c.confs = slices.Delete(c.confs, 0, max(0, slices.IndexFunc(c.confs, func(a confAt) bool {
		return a.index > s.Index
	})-1))
	c.note(raft.Note{Kind: raft.NoteCompacted, Index: m.Index, LogTerm: m.Term, Digest: m.Digest,
		Pos: m.Pos})
}

// installSnapshot replaces the log with a snapshot received from the leader.
func (c *core) installSnapshot(w *raft.Write) {
	a := c.arriving
	s := a.Snapshot
	w.Chunk = &raft.Chunk{Snapshot: s, Size: s.Size, To: c.cfg.ID,
		Data: a.Data}
	w.Finish = &raft.FinishedSave{Snapshot: s}
	c.log.compact(s.Mark)
	c.log.cut(s.Index + 1)
	c.cutFrom, c.newFrom = 0, 0
	c.snapshot, c.install, c.loading, c.commit = s, w.ID, true, s.Index
	c.applies = nil
	c.note(raft.Note{Kind: raft.NoteSnapshotInstalled, Why: raft.WhySnapshotResets,
		Peer: c.noted.leader, Index: s.Index, LogTerm: s.Term, Digest: s.Digest, Pos: s.Pos,
		Size: s.Size})
	c.note(raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhySnapshotHolds, Index: s.Index,
		LogTerm: s.Term})
	conf, err := snapshotConf(&c.cfg, s.Config)
	c.must(err)
	c.confs = nil
	c.useConf(s.Index, conf)
}

// sentSnapshot is a snapshot that the follower has not acknowledged yet. etcd pauses replication to
// that follower until ReportSnapshot is called.
type sentSnapshot struct {
	to    raft.NodeID
	index raft.Index
	until raft.Time
}

// sendSnapshot sends a snapshot to a follower after the host has read it from disk.
func (c *core) sendSnapshot(p *raft.Chunk) {
	if !c.leads() {
		return
	}
	if p.Gone {
		c.node.ReportSnapshot(uint64(p.To), etcd.SnapshotFailure)
		return
	}
	c.sent = append(c.sent, sentSnapshot{p.To, p.Snapshot.Index, c.now + 2*c.cfg.ElectionMax})
	c.out.Send = append(c.out.Send, raft.Message{Group: c.cfg.Group, From: c.cfg.ID,
		FromBoot: c.cfg.Boot, To: p.To, Term: c.noted.term, Cause: c.cause,
		Body: &raft.InstallSnapshot{Snapshot: p.Snapshot, Data: p.Data, Done: true}})
}

// snapshotAcked reports a sent snapshot to etcd as delivered once the follower has acknowledged an
// index that covers it.
func (c *core) snapshotAcked(id raft.NodeID, i raft.Index) {
	c.sent = slices.DeleteFunc(c.sent, func(s sentSnapshot) bool {
		if s.to != id || i < s.index {
			return false
		}
		c.node.ReportSnapshot(uint64(id), etcd.SnapshotFinish)
		return true
	})
}
