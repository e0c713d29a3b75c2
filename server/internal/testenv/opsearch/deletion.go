package opsearch

// This file deletes the directory of a running server, and checks what clients are told afterwards.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

// deletionPollInterval is how long an idle server takes to notice a deletion.
const deletionPollInterval = 500 * raft.Millisecond

// savedEntry identifies an entry that a server has written to a file that existed.
type savedEntry struct {
	server raft.NodeID
	group  int
	index  raft.Index
	term   raft.Term
}

// deleteLog deletes the directory of a running server. The server notices that at its next fsync or
// poll, and loses its data when it stops.
func (s *server) deleteLog() {
	s.logDeleted = true
	s.replicas[0].later(deletionPollInterval, s.noticeDeletion)
}

// noticeDeletion informs all groups of the server, if its log was deleted.
func (s *server) noticeDeletion() {
	for _, r := range s.replicas {
		if r != nil && s.logDeleted {
			r.host.LogDeleted()
		}
	}
}

// recordSaved remembers which entries have reached a file that exists.
func (r *replica) recordSaved(w *raft.Write) {
	if r.server.logDeleted {
		return
	}
	for _, e := range w.Entries {
		r.saved[savedEntry{r.server.id, r.group, e.Index, e.Term}] = true
	}
}

// checkAcknowledged checks that a quorum of the voters has saved an acknowledged command in files
// that existed.
func (r *replica) checkAcknowledged(a *trace.Answered) {
	isOnDisk := map[raft.NodeID]bool{}
	for _, s := range r.servers {
		isOnDisk[s.id] = r.saved[savedEntry{s.id, r.group, a.Index, a.Term}]
	}

	// The step that has committed the entry may also have changed the configuration.
	next, _ := r.host.Status().Config.Unpack() // the core has validated it
	for _, config := range []raft.Configuration{r.config, next} {
		if survey.HasQuorum(config.Voters, config.Outgoing, isOnDisk) {
			return
		}
	}
	r.fail("safe", "%v has acknowledged entry %d of group %d, which no quorum has on a disk",
		r.server.id, a.Index, r.group)
}

// hasIntactQuorum reports whether a quorum of the replica's voters has its files.
func (r *replica) hasIntactQuorum() bool {
	isIntact := map[raft.NodeID]bool{}
	for _, s := range r.servers {
		isIntact[s.id] = !s.logDeleted
	}
	return survey.HasQuorum(r.config.Voters, r.config.Outgoing, isIntact)
}

// recoverFromDeletion follows the advice for deleted logs, once all members are running. A backup
// must be possible, and writes must succeed exactly if a quorum has its files.
func (c *cluster) recoverFromDeletion() {
	isAffected := func(s *server) bool { return s.logDeleted && c.isMember(s.id) }
	if !slices.ContainsFunc(c.servers, isAffected) {
		return
	}
	c.runUntil(recoveryTime, c.recovered)
	c.runUntil(moveTime, func() bool { return false }) // an affected leader may still hand over
	leader := c.leader(0)
	if leader == nil {
		return // another fault needs its remedy first
	}

	read := leader.outcomeOf(leader.host.Barrier(c.now, trace.EventID{}, "backup"))
	write := leader.outcomeOf(leader.write())
	switch isIntact := leader.hasIntactQuorum(); {
	case read.Outcome != raft.OutcomeOK:
		c.fail("no dead end", "a backup fails after a deletion: %v", read.Why)
	case isIntact && write.Outcome != raft.OutcomeOK:
		c.fail("no dead end", "a quorum has its files, but a write fails: %v", write.Why)
	case isIntact:
		c.restartAffected()
	case write.Outcome != raft.OutcomeRefused || write.Why != raft.WhyLogDeleted:
		c.fail("honest", "no quorum has its files, but a write returns %v: %v", write.Outcome,
			write.Why)
	default:
		c.logf("REMEDY: restore a backup from %v", leader.server.id)
		c.restore(leader.server)
	}
	c.result.Remedies++
}

// restartAffected restarts each server whose log was deleted, and lets it catch up.
func (c *cluster) restartAffected() {
	for _, s := range c.servers {
		if s.logDeleted {
			c.logf("REMEDY: restart %v", s.id)
			s.restart()
			c.runUntil(recoveryTime, c.recovered)
		}
	}
}

// outcomeOf runs the cluster until a request is answered. It returns the zero value after a
// timeout.
func (r *replica) outcomeOf(request raft.Ref) trace.Answered {
	r.step()
	r.runUntil(moveTime, func() bool { return r.answers[request].Outcome != 0 })
	return r.answers[request]
}
