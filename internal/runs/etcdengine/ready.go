package etcdengine

import (
	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
)

// processReady handles the etcd node's Ready structs until it has no more work.
func (c *core) processReady() {
	for again := true; again; again = c.node.HasReady() {
		if c.node.HasReady() {
			ready := c.node.Ready()
			c.noteRole()
			for _, m := range ready.Messages {
				switch m.To {
				case etcd.LocalAppendThread:
					c.append(m)
				case etcd.LocalApplyThread:
					c.applies = append(c.applies, m)
				}
			}

			c.noteCommit()
			c.handleReadStates(ready.ReadStates)

			for _, m := range ready.Messages {
				switch {
				case m.To == etcd.LocalAppendThread, m.To == etcd.LocalApplyThread:
				// As in Raftarium's core, a candidate requests votes only after persisting its own
				// vote.
				case m.Type == raftpb.MsgVote:
					c.sendSaved(m)
				default:
					c.send(m)
				}
			}
		}

		c.apply()
	}
}

// save returns the current step's raft.Write, and creates it on first use.
func (c *core) save() *raft.Write {
	w := &c.out.Save
	if w.ID == 0 {
		c.lastWrite++
		w.ID, w.Cause = c.lastWrite, c.cause
	}
	return w
}

// append adds a MsgStorageAppend to the current step's write. The message's responses are sent once
// the write is durable.
func (c *core) append(m raftpb.Message) {
	w := c.save()
	if m.Term != 0 {
		w.HardState, c.hardCommit = true, raft.Index(m.Commit)
	}
	if m.Snapshot != nil {
		c.installSnapshot(w)
	} else if len(m.Entries) > 0 {
		c.extend(m.Entries)
	}
	for i := range m.Responses {
		c.noteRejection(&m.Responses[i])
	}
	now, later := c.fault.split(m.Responses)
	m.Responses = later
	c.unsaved = append(c.unsaved, unsaved{w.ID, m})
	for _, r := range now {
		c.send(r)
	}
}

// extend appends entries to the log, after truncating any entries that they overwrite.
func (c *core) extend(entries []raftpb.Entry) {
	from, last := raft.Index(entries[0].Index), c.log.last().Index
	if from <= last {
		m, _ := c.log.mark(from - 1)
		old, _ := c.log.mark(from)
		c.log.cut(from)
		c.note(raft.Note{Kind: raft.NoteTruncated, Why: raft.WhyLogConflict, Peer: c.noted.leader,
			LogTerm: old.Term, From: from, To: last, Digest: m.Digest, Pos: m.Pos})
		c.cutFrom = minNonzero(c.cutFrom, from)
	}
	c.newFrom = minNonzero(c.newFrom, from)
	for i := range entries {
		c.log.add(c.fromEtcdEntry(&entries[i]))
		c.noteEntry()
	}
}

// minNonzero returns the lower of two indexes, ignoring an index that is 0.
func minNonzero(a, b raft.Index) raft.Index {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// fromEtcdEntry converts an etcd entry to a raft.Entry. On the leader, a configuration entry
// contains etcd's ConfChangeV2 and is converted to a full configuration. On followers it is already
// in that form.
func (c *core) fromEtcdEntry(p *raftpb.Entry) raft.Entry {
	e := raft.Entry{Index: raft.Index(p.Index), Term: raft.Term(p.Term), Data: p.Data}
	switch {
	case p.Type == raftpb.EntryConfChangeV2 && c.noted.role == raft.Leader:
		var cc raftpb.ConfChangeV2
		c.must(cc.Unmarshal(p.Data))
		next, err := configAfter(c.conf(), cc)
		c.must(err)
		e.Kind, e.Data = raft.EntryConfig, []byte(next.Pack())
	case p.Type == raftpb.EntryConfChangeV2:
		e.Kind = raft.EntryConfig
	case len(p.Data) == 0:
		e.Kind = raft.EntryNoop
	}
	return e
}

// finishWrite completes the step's write with the final term, vote, commit index and entries.
func (c *core) finishWrite() {
	w := &c.out.Save
	if w.ID == 0 {
		return
	}
	st := c.node.BasicStatus()
	w.Term = raft.Term(st.Term)
	w.Vote = raft.NodeID(st.Vote)
	w.Commit = c.hardCommit
	if c.fault == forgetsCommits {
		w.Commit = 0
	}
	if c.fault == forgetsVotes {
		w.Vote = 0
	}
	w.TruncateFrom = c.cutFrom
	if c.fault == keepsTails {
		w.TruncateFrom = 0
	}
	if from := minNonzero(c.newFrom, c.cutFrom); from != 0 {
		w.Entries = c.log.from(max(from, c.log.base.Index+1))
	}
}

// handleSaved copies the writes that are now durable to etcd's Storage, and delivers the responses
// that waited for them.
func (c *core) handleSaved(id raft.WriteID) {
	c.durable = id
	for len(c.unsaved) > 0 && c.unsaved[0].write <= id {
		m := c.unsaved[0].msg
		c.unsaved = c.unsaved[1:]
		if m.Snapshot != nil {
			c.must(c.disk.ApplySnapshot(*m.Snapshot))
		}
		if m.Term != 0 {
			c.must(c.disk.SetHardState(raftpb.HardState{Term: m.Term, Vote: m.Vote,
				Commit: m.Commit}))
		}
		c.must(c.disk.Append(m.Entries))
		c.respond(m.Responses)
	}
	last, err := c.disk.LastIndex()
	c.must(err)
	c.saved = raft.Index(last)
	if c.install != 0 && c.install <= id {
		ref := c.snapshot
		c.out.Install, c.install = &ref, 0
	}
}

func (c *core) respond(responses []raftpb.Message) {
	for _, r := range responses {
		if raft.NodeID(r.To) == c.cfg.ID {
			c.noteVote(&r)
			c.must(c.node.Step(r))
		} else {
			c.send(r)
		}
	}
}

// apply passes committed entries to the state machine. It holds them back while a snapshot is being
// loaded.
func (c *core) apply() {
	for len(c.applies) > 0 && !c.loading {
		m := c.applies[0]
		c.applies, c.applying = c.applies[1:], append(c.applying, m)
		for i := range m.Entries {
			e := c.log.from(raft.Index(m.Entries[i].Index))[0]
			c.out.Apply = append(c.out.Apply, e)
			c.committed(&e)
			if e.Kind == raft.EntryConfig {
				c.applyConf(&e)
			}
		}
	}
}

// handleApplied notifies the etcd node that the state machine has applied the entries up to index
// i.
func (c *core) handleApplied(i raft.Index) {
	for len(c.applying) > 0 {
		m := c.applying[0]
		if raft.Index(m.Entries[len(m.Entries)-1].Index) > i {
			return
		}
		c.applying = c.applying[1:]
		c.respond(m.Responses)
	}
	c.resumeChange()
}
