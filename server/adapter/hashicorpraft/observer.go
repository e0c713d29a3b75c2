package hashicorpraft

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
)

// observer derives trace events from a node's RPCs, its writes to the stores and its raft.Observer
// notifications. The library has no hook for the commit and applied indexes, so they are polled.
type observer struct {
	*adapter.Node
	id       raft.ServerID
	stopped  chan struct{} // closed when the node has stopped
	stopOnce sync.Once

	// The fields below are guarded by the lock that Begin and End hold.
	raft         *raft.Raft // nil until trace.Started has been recorded
	campaigning  bool       // in the library's Candidate state, which includes pre-vote
	lastPreVote  any        // the latest pre-vote request
	transferring bool       // a TimeoutNow was received, so the next election is a transfer
	ids          map[string]raft.ServerID
	next         map[core.NodeID]core.Index // the index after the last entry sent to each member
	// confs holds the two latest configurations. If the entry of the latest configuration is
	// truncated, the node reverts to the previous configuration.
	confs      []configured
	installing *raft.InstallSnapshotRequest
}

// configured is a configuration and the log index of its entry.
type configured struct {
	index  core.Index
	packed core.Packed
}

func newObserver(id raft.ServerID, at []byte) *observer {
	return &observer{Node: adapter.New(string(id), "github.com/hashicorp/raft"), id: id,
		stopped: make(chan struct{}), ids: map[string]raft.ServerID{string(at): id},
		next: map[core.NodeID]core.Index{}}
}

func number(id raft.ServerID) core.NodeID { return adapter.Number(string(id)) }

// start records the node's initial state from its stores. The node is already running, so a write
// that is included in this state may be observed again later; such writes are not recorded twice.
func (w *observer) start(r *raft.Raft, logs raft.LogStore, stable raft.StableStore,
	snaps raft.SnapshotStore) {
	w.Begin()
	defer w.End()

	w.raft = r
	conf := core.Packed("")
	if f := r.GetConfiguration(); f.Error() == nil {
		conf = w.know(f.Configuration())
	}

	started := trace.Started{Term: core.Term(r.CurrentTerm())}
	if all, err := snaps.List(); err == nil && len(all) > 0 {
		started.Snapshot = core.SnapshotRef{Size: uint64(all[0].Size),
			Index: core.Index(all[0].Index), Term: core.Term(all[0].Term)}
	}
	log := logOf(logs, started.Snapshot.Mark)
	started.Base, started.Runs = log.Base, log.Runs
	started.Restart = log.Last().Index > 1 || started.Term > 1 // false after a bootstrap

	term, err := stable.GetUint64([]byte(lastVoteTerm))
	if candidate, e := stable.Get([]byte(lastVoteCand)); err == nil && e == nil &&
		core.Term(term) == started.Term {
		started.Vote = number(w.ids[string(candidate)])
	}

	w.Tell(started)
	w.configure(0, conf, core.WhyStarted)
	if state := r.State(); state != raft.Follower {
		w.become(state)
	}
	w.pollIndexes()
}

// logOf returns the index range and the terms of the log in a store. If the store has a gap, the
// log starts at the snapshot.
func logOf(logs raft.LogStore, snapshot core.Mark) (log trace.Log) {
	log.Base = snapshot
	first, err := logs.FirstIndex()
	last, err2 := logs.LastIndex()
	if err != nil || err2 != nil || first == 0 || core.Index(last) <= snapshot.Index {
		return log
	}
	if core.Index(first) <= snapshot.Index {
		// Restoring or installing a snapshot leaves older entries in the store, followed by a gap.
		whole := trace.Log{Base: core.Mark{Index: core.Index(first - 1)},
			Runs: runsOf(logs, first, last)}
		missing := slices.ContainsFunc(whole.Runs, func(r trace.Run) bool { return r.Term == 0 })
		if term, _ := whole.TermAt(snapshot.Index); !missing && term == snapshot.Term {
			return whole
		}
		first = uint64(snapshot.Index) + 1
	}
	log.Runs = runsOf(logs, first, last)
	return log
}

// runsOf returns the terms of the entries from first to last as runs, which are ranges of entries
// with the same term. It uses binary search. If it finds a missing entry, the last run has term 0.
func runsOf(logs raft.LogStore, first, last uint64) (runs []trace.Run) {
	termAt := func(i uint64) uint64 {
		var l raft.Log
		if logs.GetLog(i, &l) != nil {
			return 0
		}
		return l.Term
	}
	for from := first; from <= last; {
		term, to, end := termAt(from), from, last
		if term == 0 {
			to = last
		}
		for to < end { // terms never decrease, so binary search for the end of this run
			if mid := to + (end-to+1)/2; termAt(mid) == term {
				to = mid
			} else {
				end = mid - 1
			}
		}
		runs = append(runs, trace.Run{From: core.Index(from), To: core.Index(to),
			Term: core.Term(term)})
		from = to + 1
	}
	return runs
}

// know registers the names and addresses of the servers in c, and returns c as a packed Raftarium
// configuration.
func (w *observer) know(c raft.Configuration) core.Packed {
	var conf core.Configuration
	for _, s := range c.Servers {
		w.ids[string(s.Address)] = s.ID
		w.Know(string(s.ID))
		if s.Suffrage == raft.Voter {
			conf.Voters = append(conf.Voters, number(s.ID))
		} else {
			conf.Learners = append(conf.Learners, number(s.ID))
		}
	}
	slices.Sort(conf.Voters)
	slices.Sort(conf.Learners)
	return conf.Pack()
}

// configure records that the node has switched to a new configuration.
func (w *observer) configure(index core.Index, conf core.Packed, why core.Reason) {
	w.confs = append(w.confs, configured{index, conf})
	if len(w.confs) > 2 {
		w.confs = w.confs[1:]
	}
	w.Note(core.Note{Kind: core.NoteConfigured, Why: why, Index: index, Config: conf})
}

// record calls f between Begin and End. It does nothing before trace.Started has been recorded.
func (w *observer) record(f func()) {
	w.Begin()
	defer w.End()
	if w.raft != nil {
		f()
	}
}

// pollInterval is the maximum time between two reads of the commit and applied indexes.
const pollInterval = 50 * time.Millisecond

// pollIndexes records any increase of the node's commit and applied indexes.
func (w *observer) pollIndexes() {
	s := w.State()
	last := s.Log.Last().Index
	applied := min(core.Index(w.raft.AppliedIndex()), last)
	if to := min(max(core.Index(w.raft.CommitIndex()), applied), last); to > s.Commit {
		term, _ := s.Log.TermAt(to)
		n := core.Note{Kind: core.NoteCommitAdvanced, Why: core.WhyLeaderCommitted, Peer: s.Leader,
			Index: to, LogTerm: term}
		if s.Role == core.Leader && term == s.Term {
			n.Why, n.Peer, n.Count = core.WhyQuorumSaved, 0, w.countSaved(to)
		}
		w.Note(n)
	}
	if applied > s.Applied {
		w.Tell(trace.Applied{From: s.Applied + 1, To: applied})
	}
}

// pollLoop calls pollIndexes periodically, because the library has no notification for commits.
func (w *observer) pollLoop() {
	t := time.NewTicker(pollInterval)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			w.record(w.pollIndexes)
		case <-w.stopped:
			return
		}
	}
}

// countSaved returns how many voters have persisted index i, according to this leader's replication
// progress.
func (w *observer) countSaved(i core.Index) (count uint32) {
	s := w.State()
	conf := s.Configuration()
	if conf.Voter(w.ID) {
		count++
	}
	for _, p := range s.Progress {
		if p.Match >= i && conf.Voter(p.Peer) {
			count++
		}
	}
	return count
}

// observe records a notification from the library's raft.Observer.
func (w *observer) observe(what any) {
	w.record(func() {
		switch o := what.(type) {
		case raft.RaftState:
			w.become(o)
		case raft.LeaderObservation:
			s := w.State()
			id := number(o.LeaderID)
			isNewLeader := o.LeaderID != "" && id != w.ID && id != s.Leader
			if isNewLeader && (s.Role == core.Follower || s.Role == core.Learner) {
				w.follow(id, core.WhyLeaderFound)
			}
		}
	})
	if what == raft.Shutdown {
		w.stop()
	}
}

// become records a change of the node's role.
func (w *observer) become(state raft.RaftState) {
	s := w.State()
	w.campaigning = state == raft.Candidate
	switch state {
	case raft.Follower:
		if s.Role != core.Follower && s.Role != core.Learner {
			w.follow(0, core.WhyNone)
		}
	case raft.Leader:
		count := uint32(0)
		for _, b := range s.Tally {
			if b.Granted {
				count++
			}
		}
		w.Note(core.Note{Kind: core.NoteBecameLeader, Term: s.Term, Count: count})
	case raft.Shutdown:
		w.Tell(trace.Stopped{})
	}
}

func (w *observer) follow(leader core.NodeID, why core.Reason) {
	s := w.State()
	n := core.Note{Kind: core.NoteBecameFollower, Why: why, Term: s.Term, Peer: leader}
	if conf := s.Configuration(); len(conf.Voters) > 0 && !conf.Voter(w.ID) {
		n.Kind = core.NoteBecameLearner
	}
	w.Note(n)
}

// stop stops the observer's goroutines and ends its event stream. It is idempotent.
func (w *observer) stop() {
	w.stopOnce.Do(func() {
		close(w.stopped)
		w.Close()
	})
}
