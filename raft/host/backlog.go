package host

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// A slow state machine must not delay heartbeats. If the Env is a MachineRunner, the host therefore
// never calls the machine during a step. It records the work in a backlog, and passes it to the Env
// one Job at a time (job.go), in this order:
//
//  1. Restoring a snapshot that has replaced the log.
//  2. The trial restore of an incoming snapshot (trial.go).
//  3. A snapshot that was requested.
//  4. Entries, reads and inspections, in the order in which an inline machine would get them. A
//     read follows all entries up to its read index, so it remains linearizable. For a machine
//     that applies batches, see apply_batch.go.
//
// The backlog is bounded. It holds no entries, because they are still in the core's log, and their
// bodies may be on disk only. Proposals and reads are refused while MaxPending or MaxReads of them,
// or Options.MaxBacklogBytes, are waiting for the machine.

// MachineRunner is an Env that can run the state machine outside the Raft loop. A Job calls the
// Env's LoadBody, Load, OpenSnapshot and OpenIncoming from the goroutine that runs it.
//
// If it also has the method Applying() bool, which reports whether the machine is in a call of
// Apply or ApplyBatch, a read or a snapshot may run for 15 s before it causes a leadership
// transfer.
type MachineRunner interface {
	// RunsMachine reports whether the Env runs this host's machine. It is called once, by New. If
	// it returns true, the host treats the machine as opaque: it manages no sessions or TTLs.
	RunsMachine() bool
	// RunMachine signals that Host.Job has work. The Env must later call Job.Run, on any goroutine,
	// and then Host.JobDone. RunMachine is not called again before that.
	RunMachine()
	// LoadBody reads the body of a log entry that is not in memory (raft.Entry.Away).
	LoadBody(e raft.Entry) ([]byte, error)
}

const (
	// maxCalls is the maximum number of calls in a Job.
	maxCalls = 256
	// maxJobBytes limits the commands of a Job, which stay in memory for as long as it runs.
	maxJobBytes = 4 << 20
)

// backlog is the work that is waiting for the state machine.
type backlog struct {
	committed raft.Index    // the last entry that the core has released for applying
	writes    []raft.Answer // committed proposals that need the machine's result, in log order
	queries   []query       // in order of arrival
	barriers  []raft.Answer // confirmed barriers that wait for their read index, oldest first

	writeBytes, queryBytes uint64 // the total size of the commands in writes, and of the queries

	restore  raft.SnapshotRef // the snapshot to restore; index 0 for none
	trial    *raft.Input      // the last chunk of a snapshot, held back until its trial has ended
	snapshot bool             // a snapshot was requested

	job        Job // in progress if it has calls
	jobQueries int // how many of the first queries are part of the Job
	jobBegan   raft.Time

	readsDue raft.Time // see watchReads; 0 unless the Job has reads or a busyWatch
	busy     busyWatch

	handingOver, handoverFailed bool // see observeHandover
}

// query is a read or an inspection.
type query struct {
	after   raft.Index // the entry that must be applied first
	answer  raft.Answer
	inspect func(machine.StateMachine, raft.Mark) // nil for a read
}

func (b *backlog) clone() backlog {
	c := *b
	c.writes, c.queries = slices.Clone(b.writes), slices.Clone(b.queries)
	c.barriers = slices.Clone(b.barriers)
	// A prepared restore is bound to the original machine, so the copy loads the snapshot instead.
	c.job.calls, c.job.prepared = slices.Clone(b.job.calls), nil
	return c
}

// backlogFull reports whether a request must be refused because too many others of its kind are
// waiting for the machine.
func (h *Host) backlogFull(kind raft.InputKind) bool {
	b, limit := &h.backlog, h.opt.MaxBacklogBytes
	switch {
	case h.runner == nil:
		return false
	case kind == raft.InputPropose:
		return len(b.writes) >= h.cfg.MaxPending || (limit > 0 && b.writeBytes >= limit)
	case kind == raft.InputRead:
		return len(b.queries)+len(b.barriers) >= h.cfg.MaxReads ||
			(limit > 0 && b.queryBytes >= limit)
	}
	return false
}

// deferAnswer adds an answer of the core to the backlog if it needs a result from the machine, and
// reports whether it did.
func (h *Host) deferAnswer(a *raft.Answer, r *request) bool {
	switch b := &h.backlog; {
	case h.runner == nil || a.Outcome != raft.OutcomeOK:
		return false
	case r.kind == raft.InputPropose:
		b.writes = append(b.writes, *a)
		b.writeBytes += r.size
	case r.barrier:
		b.barriers = append(b.barriers, *a)
	case r.kind == raft.InputRead:
		b.queries = append(b.queries, query{after: b.committed, answer: *a})
		b.queryBytes += r.size
	default:
		return false
	}
	return true
}

// deferRestore adds the restore of an installed snapshot to the backlog. The core resumes
// replication at once, because its leader may need this server's responses for a quorum.
func (h *Host) deferRestore(ref raft.SnapshotRef) {
	b := &h.backlog
	// The snapshot includes the proposals, so this machine will never produce their results.
	h.giveUpWrites(raft.WhyInstalling)
	b.restore, b.committed = ref, ref.Index
	h.queue = append(h.queue, raft.Input{Kind: raft.InputQueued, Index: ref.Index})
}

// giveUpWrites answers all proposals that are waiting for the machine with an unknown outcome.
func (h *Host) giveUpWrites(why raft.Reason) {
	b := &h.backlog
	for _, a := range b.writes {
		a.Outcome, a.Why = raft.OutcomeUnknown, why
		h.reply(&a, result{})
	}
	b.writes, b.writeBytes = nil, 0
}

// Inspect calls f with the state machine and the mark of the last entry that it has applied. The
// mark is zero while a snapshot is replacing the log. f must not modify the machine or panic. With
// a MachineRunner, f runs in a later Job, or never if the host stops first. Inspect returns false
// if the backlog is full or the host has stopped. The caller must call Do afterwards.
func (h *Host) Inspect(f func(m machine.StateMachine, applied raft.Mark)) bool {
	switch b := &h.backlog; {
	case h.broken || h.backlogFull(raft.InputRead):
		return false
	case h.runner != nil:
		b.queries = append(b.queries, query{after: b.committed, inspect: f})
	default:
		applied, _ := h.node.MarkAt(h.applied)
		f(h.machine, applied)
	}
	return true
}

// dispatch starts the next Job, unless one is in progress or there is no work.
func (h *Host) dispatch() {
	b, j := &h.backlog, &h.backlog.job
	if len(j.calls) > 0 {
		return
	}

	st := h.node.Status()
	if b.trial != nil && !h.needsTrial(&b.trial.Message) {
		b.trial = nil // the leader sends the chunk again if it still needs a response
	}
	b.snapshot = b.snapshot && h.saving == 0

	switch {
	case st.Stopped:
	case b.restore.Index != 0:
		j.calls = append(j.calls, call{kind: callRestore})
		j.restore, j.prepared, h.restore = b.restore, h.restore, nil
	case h.applied < st.Snapshot.Index: // a snapshot has replaced the log, but is not durable yet
	case b.trial != nil:
		j.calls = append(j.calls, call{kind: callTrial})
		j.incoming, j.chunk = h.arriving.clone(), b.trial.Message.Body.(*raft.InstallSnapshot)
	case h.skipping(): // the state is ahead of the applied index, so nothing may observe it
	case b.snapshot:
		j.calls, b.snapshot = append(j.calls, call{kind: callSnapshot}), false
		j.replaces = h.applied == st.Snapshot.Index
	case h.appliesBatches:
		h.planBatch()
	default:
		h.planCalls()
	}

	if len(j.calls) > 0 {
		b.jobBegan = h.now
		h.watchBusy()
		h.runner.RunMachine()
	}
}

// planCalls fills the Job with the next entries and queries. If a snapshot becomes due, the Job
// ends with it.
func (h *Host) planCalls() {
	j, core := &h.backlog.job, h.Node()
	last, snapshot := h.lastEntryOfJob()
	for index, bytes := h.applied, 0; len(j.calls) < maxCalls && bytes < maxJobBytes; {
		switch {
		case h.queryIsReady(index):
			h.planQuery(index)
		case index < last:
			index++
			e, _ := core.Entry(index)
			j.calls = append(j.calls, call{kind: callApply, entry: e})
			bytes += len(e.Data)
			if index == last && snapshot {
				j.calls = append(j.calls, call{kind: callSnapshot})
				return
			}
		default:
			return
		}
	}
}

// queryIsReady reports whether the first query that is not in the Job may run after the given
// entry.
func (h *Host) queryIsReady(index raft.Index) bool {
	b := &h.backlog
	return b.jobQueries < len(b.queries) && b.queries[b.jobQueries].after <= index
}

// planQuery adds the next query to the Job, to run after the given entry.
func (h *Host) planQuery(index raft.Index) {
	b := &h.backlog
	q := &b.queries[b.jobQueries]
	at, _ := h.node.MarkAt(index)
	b.job.calls = append(b.job.calls, call{kind: callQuery, at: at, inspect: q.inspect,
		data: h.requests[q.answer.Ref].query})
	b.jobQueries++
	if h.cfg.TrackMachines && q.inspect == nil {
		b.readsDue = h.now + maxReadTime
	}
	if h.appliesBatches {
		q.answer.Index = index // the client learns which state it has read
	}
}

// lastEntryOfJob returns the last entry that the next Job may apply, and whether a snapshot is due
// after that entry.
func (h *Host) lastEntryOfJob() (last raft.Index, snapshot bool) {
	count := int(min(h.backlog.committed-h.applied, maxCalls))
	dueAfter := func(k int) bool {
		e, _ := h.Node().Entry(h.applied + raft.Index(k+1))
		return h.due(&e)
	}
	snapshot = count > 0 && dueAfter(count-1) && h.claimSnapshot()
	if snapshot {
		count = sort.Search(count, dueAfter) + 1
	}
	return h.applied + raft.Index(count), snapshot
}
