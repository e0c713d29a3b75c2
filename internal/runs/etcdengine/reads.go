package etcdengine

import (
	"slices"

	etcd "go.etcd.io/raft/v3"

	"github.com/raftarium/raftarium/raft"
)

// pendingRead is a linearizable read in progress. The index field holds its read index, and is
// valid only if the known field is true.
type pendingRead struct {
	ref   raft.Ref
	id    uint64
	since raft.Time
	known bool
	index raft.Index
}

// read starts a linearizable read with etcd's ReadIndex.
func (c *core) read() {
	if c.node.BasicStatus().Lead == 0 || c.readsUnsafe() {
		c.refuse(raft.WhyNoLeader)
		return
	}
	c.reads = append(c.reads, pendingRead{ref: c.cause, since: c.now, index: c.commit,
		known: c.fault == localReads && c.leads()})
	c.requestReadIndex(&c.reads[len(c.reads)-1])
}

// requestReadIndex calls ReadIndex for a read, with a new unique ID.
func (c *core) requestReadIndex(r *pendingRead) {
	c.seq++
	r.id = uint64(c.cfg.ID)<<48 | uint64(c.cfg.Boot)<<24 | c.seq
	c.node.ReadIndex(encodeID(r.id))
}

// retryReads repeats the ReadIndex requests that the previous leader did not answer.
func (c *core) retryReads() {
	for k := range c.reads {
		if !c.reads[k].known && !c.readsUnsafe() { // a read that is not retried times out
			c.requestReadIndex(&c.reads[k])
		}
	}
}

// readsUnsafe reports whether this node is the leader and only voter, and has not yet committed an
// entry in its term. In that state etcd answers ReadIndex immediately, with a commit index that may
// be older than an acknowledged write.
func (c *core) readsUnsafe() bool {
	m, _ := c.log.mark(c.commit)
	return c.leads() && len(c.conf().Voters) == 1 && m.Term != c.noted.term
}

// handleReadStates stores the read indexes that etcd has confirmed.
func (c *core) handleReadStates(states []etcd.ReadState) {
	for _, s := range states {
		id := decodeID(s.RequestCtx)
		if c.noted.role == raft.Leader {
			c.noteReadConfirmed(id)
		}
		for k := range c.reads {
			if c.reads[k].id == id {
				c.reads[k].known, c.reads[k].index = true, raft.Index(s.Index)
			}
		}
	}
}

// answerReads completes the reads whose read index has been applied, and fails those that have
// timed out.
func (c *core) answerReads() {
	have := raft.Index(c.node.BasicStatus().Applied)
	if k := len(c.out.Apply); k > 0 {
		have = c.out.Apply[k-1].Index
	}
	c.reads = slices.DeleteFunc(c.reads, func(r pendingRead) bool {
		switch {
		case r.known && r.index <= have && !c.loading:
			m, _ := c.log.mark(r.index)
			c.answer(raft.Answer{Ref: r.ref, Outcome: raft.OutcomeOK, Index: r.index, Term: m.Term})
		case c.now >= r.since+c.cfg.ElectionMax:
			c.answer(raft.Answer{Ref: r.ref, Outcome: raft.OutcomeRefused, Why: raft.WhyTimeout})
		default:
			return false
		}
		return true
	})
}

// roundOf maps the ReadIndex context of a heartbeat to a round number, and emits NoteReadBegun when
// a new round starts. Round 1 is used for heartbeats without a context.
func (c *core) roundOf(read []byte) uint64 {
	if len(read) == 0 {
		return 1
	}
	id := decodeID(read)
	if k := slices.Index(c.rounds, id); k >= 0 {
		return uint64(k) + 2
	}
	c.rounds = append(c.rounds, id)
	round := uint64(len(c.rounds)) + 1
	c.note(raft.Note{Kind: raft.NoteReadBegun, Index: c.commit, Round: round})
	return round
}

// contextOf returns the ReadIndex context of a heartbeat round. It is the inverse of roundOf.
func (c *core) contextOf(round uint64) []byte {
	if round < 2 || round > uint64(len(c.rounds))+1 {
		return nil
	}
	return encodeID(c.rounds[round-2])
}

// noteReadConfirmed reports in a raft.Note that a quorum has acknowledged the heartbeats for a
// read.
func (c *core) noteReadConfirmed(id uint64) {
	c.note(raft.Note{Kind: raft.NoteReadConfirmed, Why: raft.WhyQuorumAnswered, Index: c.commit,
		Round: c.roundOf(encodeID(id))})
}
