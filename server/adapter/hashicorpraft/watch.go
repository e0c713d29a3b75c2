package hashicorpraft

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	ours "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
)

// watch tells what a node does. It sees the messages of the node, what it saves, and what it tells
// observers. Commit and applied index are read where one of these happens.
type watch struct {
	*adapter.Node
	id   raft.ServerID
	over chan struct{} // closed when the node has stopped
	end  sync.Once

	// These are used between Begin and End.
	raft     *raft.Raft // nil until Started is told
	standing bool       // the node is a candidate, which may ask for pre-votes first
	campaign any        // its newest request for pre-votes
	handed   bool       // the leader has told it to stand
	ids      map[string]raft.ServerID
	next     map[ours.NodeID]ours.Index // behind what was sent to each member
	confs    []configured               // the newest two at most: a leader may take back one
	receives *raft.InstallSnapshotRequest
}

// configured is a configuration and the index of its entry.
type configured struct {
	index  ours.Index
	packed ours.Packed
}

func newWatch(id raft.ServerID, at []byte) *watch {
	return &watch{Node: adapter.New(string(id), "github.com/hashicorp/raft"), id: id,
		over: make(chan struct{}), ids: map[string]raft.ServerID{string(at): id},
		next: map[ours.NodeID]ours.Index{}}
}

func number(id raft.ServerID) ours.NodeID { return adapter.Number(string(id)) }

// begin tells what the node has begun with, as its stores say. What was done there since, and is
// told later, is not told again.
func (w *watch) begin(r *raft.Raft, logs raft.LogStore, stable raft.StableStore,
	snaps raft.SnapshotStore) {
	w.Begin()
	defer w.End()
	w.raft = r
	conf := ours.Packed("")
	if f := r.GetConfiguration(); f.Error() == nil {
		conf = w.know(f.Configuration())
	}
	start := trace.Started{Term: ours.Term(r.CurrentTerm())}
	if all, err := snaps.List(); err == nil && len(all) > 0 {
		start.Snapshot = ours.SnapshotRef{Size: uint64(all[0].Size), Mark: ours.Mark{
			Index: ours.Index(all[0].Index), Term: ours.Term(all[0].Term)}}
	}
	log := logOf(logs, start.Snapshot.Mark)
	start.Base, start.Runs = log.Base, log.Runs
	start.Restart = log.Last().Index > 1 || start.Term > 1 // else it was just founded
	term, err := stable.GetUint64([]byte(lastVoteTerm))
	if candidate, e := stable.Get([]byte(lastVoteCand)); err == nil && e == nil &&
		ours.Term(term) == start.Term {
		start.Vote = number(w.ids[string(candidate)])
	}
	w.Tell(start)
	w.configure(0, conf, ours.WhyStarted)
	if state := r.State(); state != raft.Follower {
		w.become(state)
	}
	w.look()
}

// logOf returns the log in a store. What lies before it, or before a gap, is in the snapshot.
func logOf(logs raft.LogStore, snapshot ours.Mark) (log trace.Log) {
	log.Base = snapshot
	first, err := logs.FirstIndex()
	last, err2 := logs.LastIndex()
	if err != nil || err2 != nil || first == 0 || ours.Index(last) <= snapshot.Index {
		return log
	}
	if ours.Index(first) <= snapshot.Index {
		// Restoring or installing a snapshot leaves older entries in the store, before a gap.
		whole := trace.Log{Base: ours.Mark{Index: ours.Index(first - 1)},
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

// runsOf returns the terms of a range of entries, by binary search. If it meets an entry that is
// missing, the last run has term 0.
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
		for to < end { // terms only grow: the last entry of this one is in between
			if mid := to + (end-to+1)/2; termAt(mid) == term {
				to = mid
			} else {
				end = mid - 1
			}
		}
		runs = append(runs, trace.Run{From: ours.Index(from), To: ours.Index(to),
			Term: ours.Term(term)})
		from = to + 1
	}
	return runs
}

// know remembers who takes part, and returns it in our words.
func (w *watch) know(c raft.Configuration) ours.Packed {
	var conf ours.Configuration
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

// configure tells the configuration that the node uses from now on.
func (w *watch) configure(index ours.Index, conf ours.Packed, why ours.Reason) {
	w.confs = append(w.confs, configured{index, conf})
	if len(w.confs) > 2 {
		w.confs = w.confs[1:]
	}
	w.Note(ours.Note{Kind: ours.NoteConfigured, Why: why, Index: index, Config: conf})
}

// tell calls f between Begin and End, if Started was told.
func (w *watch) tell(f func()) {
	w.Begin()
	defer w.End()
	if w.raft != nil {
		f()
	}
}

// lookTime is how often the indexes are read at least.
const lookTime = 50 * time.Millisecond

// look tells how far the node has committed and applied its log.
func (w *watch) look() {
	s := w.State()
	last := s.Log.Last().Index
	applied := min(ours.Index(w.raft.AppliedIndex()), last)
	if to := min(max(ours.Index(w.raft.CommitIndex()), applied), last); to > s.Commit {
		term, _ := s.Log.TermAt(to)
		n := ours.Note{Kind: ours.NoteCommitAdvanced, Why: ours.WhyLeaderCommitted, Peer: s.Leader,
			Index: to, LogTerm: term}
		if s.Role == ours.Leader && term == s.Term {
			n.Why, n.Peer, n.Count = ours.WhyQuorumSaved, 0, w.have(to)
		}
		w.Note(n)
	}
	if applied > s.Applied {
		w.Tell(trace.Applied{From: s.Applied + 1, To: applied})
	}
}

// lookOn looks again and again: nothing tells when the last entries are committed.
func (w *watch) lookOn() {
	t := time.NewTicker(lookTime)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			w.tell(w.look)
		case <-w.over:
			return
		}
	}
}

// have returns how many voters have saved an entry, as far as this leader knows.
func (w *watch) have(i ours.Index) (count uint32) {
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

// observe takes what the node tells observers.
func (w *watch) observe(what any) {
	w.tell(func() {
		switch o := what.(type) {
		case raft.RaftState:
			w.become(o)
		case raft.LeaderObservation:
			s := w.State()
			if id := number(o.LeaderID); o.LeaderID != "" && id != w.ID && id != s.Leader &&
				(s.Role == ours.Follower || s.Role == ours.Learner) {
				w.follow(id, ours.WhyLeaderFound)
			}
		}
	})
	if what == raft.Shutdown {
		w.stop()
	}
}

// become tells what the node is now.
func (w *watch) become(state raft.RaftState) {
	s := w.State()
	w.standing = state == raft.Candidate
	switch state {
	case raft.Follower:
		if s.Role != ours.Follower && s.Role != ours.Learner {
			w.follow(0, ours.WhyNone)
		}
	case raft.Leader:
		count := uint32(0)
		for _, b := range s.Tally {
			if b.Granted {
				count++
			}
		}
		w.Note(ours.Note{Kind: ours.NoteBecameLeader, Term: s.Term, Count: count})
	case raft.Shutdown:
		w.Tell(trace.Stopped{})
	}
}

func (w *watch) follow(leader ours.NodeID, why ours.Reason) {
	s := w.State()
	n := ours.Note{Kind: ours.NoteBecameFollower, Why: why, Term: s.Term, Peer: leader}
	if conf := s.Configuration(); len(conf.Voters) > 0 && !conf.Voter(w.ID) {
		n.Kind = ours.NoteBecameLearner
	}
	w.Note(n)
}

// stop ends what watches a node that has stopped.
func (w *watch) stop() {
	w.end.Do(func() {
		close(w.over)
		w.Close()
	})
}
