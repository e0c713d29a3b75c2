package etcdraft

import (
	"bytes"
	"cmp"
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
)

// observer derives trace events from the inputs and outputs of a node. Between Ready and Advance,
// the program persists entries, sends messages and applies entries. Inputs that arrive during that
// time are recorded after Advance, to keep the events in causal order.
type observer struct {
	*adapter.Node
	why          raft.Reason             // the reason to record for the next election
	voteRequests map[raft.NodeID]request // the last vote request from each candidate
	lastSent     map[raft.NodeID]trace.EventID
	next         map[raft.NodeID]raft.Index // the index after the last entry sent to each member
	confs        []change                   // committed changes that are not yet applied
	pending      *pendingReady              // the Ready in progress; nil after Advance
	deferred     []func()                   // recording steps deferred until Advance
}

// request is a vote or pre-vote request received from a candidate.
type request struct {
	term raft.Term
	pre  bool
	last raft.Mark
}

// pendingReady summarizes the work in a Ready, which is recorded when the program calls Advance.
type pendingReady struct {
	saves bool
	sends []outgoing
	from  raft.Index // the first index to apply; 0 for none
	to    raft.Index
	loads *raft.SnapshotRef
}

// outgoing is a message in a Ready. If the message results from a decision, such as rejecting a
// vote, note describes that decision and is recorded together with the message.
type outgoing struct {
	message raft.Message
	size    int
	note    raft.Note
}

// change is a configuration change entry in the log.
type change struct {
	index raft.Index
	data  []byte
}

// maxDeferred limits the recording steps that are deferred while the program processes a Ready.
// Further steps are dropped.
const maxDeferred = 4096

const unsupported = "this program uses AsyncStorageWrites, with which it cannot be shown yet"

func newObserver(c *etcd.Config, st etcd.Status) *observer {
	w := &observer{Node: adapter.New(name(c.ID), "go.etcd.io/raft"), why: raft.WhyElectionTimeout,
		voteRequests: map[raft.NodeID]request{}, lastSent: map[raft.NodeID]trace.EventID{},
		next: map[raft.NodeID]raft.Index{}}
	if c.AsyncStorageWrites {
		w.Why = unsupported
		return w
	}
	w.Begin()
	defer w.End()
	w.start(c.Storage, &st)
	return w
}

// start records the node's initial state.
func (w *observer) start(disk etcd.Storage, st *etcd.Status) {
	log := logOf(disk)
	restart := log.Last().Index > 0
	// StartNode has appended and committed one bootstrap entry per peer, identically on all
	// members.
	if !restart && st.GetCommit() > 0 {
		log.Runs = []trace.Run{{From: 1, To: raft.Index(st.GetCommit()), Term: 1}}
	}
	conf := tracked(&st.Config)
	w.know(conf)
	w.Tell(trace.Started{Restart: restart, Term: raft.Term(st.GetTerm()),
		Vote: number(st.GetVote()), Base: log.Base, Runs: log.Runs,
		Snapshot: raft.SnapshotRef{Mark: log.Base}})
	packed := configuration(conf)
	w.Note(raft.Note{Kind: raft.NoteConfigured, Why: raft.WhyStarted, Index: log.Base.Index,
		Config: packed.Pack()})
	if to := raft.Index(st.GetCommit()); to > log.Base.Index {
		term, _ := log.TermAt(to)
		w.Note(raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhyStarted, Index: to,
			LogTerm: term})
	}
	if to := raft.Index(st.Applied); to > log.Base.Index {
		w.Tell(trace.Applied{From: log.Base.Index + 1, To: to})
	}
}

// logOf returns the index range and the terms of the log in a Storage. It stops at the first entry
// that cannot be read.
func logOf(disk etcd.Storage) (log trace.Log) {
	first, err := disk.FirstIndex()
	last, err2 := disk.LastIndex()
	if cmp.Or(err, err2) != nil || first == 0 {
		return log
	}

	term, err := disk.Term(first - 1)
	if err != nil {
		term = 0
	}
	log.Base = raft.Mark{Index: raft.Index(first - 1), Term: raft.Term(term)}

	for from := first; from <= last; {
		term, err := disk.Term(from)
		if err != nil {
			return log
		}

		// Terms never decrease, so binary search for the last entry of this term.
		to, end := from, last
		for to < end {
			mid := to + (end-to+1)/2
			if t, err := disk.Term(mid); err == nil && t == term {
				to = mid
			} else {
				end = mid - 1
			}
		}

		log.Runs = append(log.Runs, trace.Run{From: raft.Index(from), To: raft.Index(to),
			Term: raft.Term(term)})
		from = to + 1
	}
	return log
}

// know registers the names of all members in a configuration, so that the UI can display them.
func (w *observer) know(cs *raftpb.ConfState) {
	for _, ids := range [][]uint64{cs.GetVoters(), cs.GetVotersOutgoing(), cs.GetLearners(),
		cs.GetLearnersNext()} {
		for _, id := range ids {
			w.Know(name(id))
		}
	}
}

// ready records the role changes, appends and commits in a Ready. It stores the writes, messages
// and committed entries in w.pending, to be recorded when the program calls Advance.
func (w *observer) ready(rd *etcd.Ready) {
	if w.Why != "" {
		return
	}

	w.Begin()
	defer w.End()

	if !etcd.IsEmptySnap(rd.Snapshot) {
		w.install(rd.Snapshot)
	}
	w.recordDecisions(rd)

	d := &pendingReady{saves: rd.HardState != nil || len(rd.Entries) > 0 ||
		!etcd.IsEmptySnap(rd.Snapshot)}
	if !etcd.IsEmptySnap(rd.Snapshot) {
		ref := snapshot(rd.Snapshot)
		d.loads = &ref
	}
	for _, m := range rd.Messages {
		w.prepare(d, m)
	}

	for _, e := range rd.CommittedEntries {
		d.to = raft.Index(e.GetIndex())
		if d.from == 0 {
			d.from = d.to
		}
		if e.GetType() != raftpb.EntryNormal {
			w.confs = append(w.confs, change{d.to, e.GetData()})
		}
	}

	w.pending = d
}

// advance records that the program has persisted, sent and applied the contents of the last Ready.
func (w *observer) advance() {
	if w.Why != "" {
		return
	}

	w.Begin()
	defer w.End()

	d := w.pending
	w.pending = nil
	if d == nil {
		return
	}

	if d.saves {
		s := w.State()
		w.Tell(trace.Saved{Term: s.Term, Vote: s.Vote, Last: s.Log.Last()})
		w.ownVote(s)
	}
	for i := range d.sends {
		w.sent(&d.sends[i])
	}

	if d.loads != nil {
		w.Tell(trace.Loaded{Snapshot: *d.loads})
	}
	if d.from != 0 {
		w.Tell(trace.Applied{From: d.from, To: d.to})
	}

	for _, record := range w.deferred {
		record()
	}
	w.deferred = nil
}

// after calls record immediately, or defers it until Advance if the program is processing a Ready.
func (w *observer) after(record func()) {
	switch {
	case w.pending == nil:
		record()
	case len(w.deferred) < maxDeferred:
		w.deferred = append(w.deferred, record)
	}
}

// campaign records that the next election was requested by the program and not caused by a timeout.
func (w *observer) campaign() {
	w.Begin()
	defer w.End()
	w.why = raft.WhyAsked
}

// configured records the configuration cs that results from applying the change cc.
func (w *observer) configured(cc raftpb.ConfChangeI, cs *raftpb.ConfState) {
	if w.Why != "" || cs == nil {
		return
	}
	w.Begin()
	defer w.End()
	w.know(cs)
	index := raft.Index(0) // 0 if the change's log index is unknown
	if _, data, err := raftpb.MarshalConfChange(cc); err == nil {
		k := slices.IndexFunc(w.confs, func(c change) bool { return bytes.Equal(c.data, data) })
		if k >= 0 { // drop earlier changes too: the program chose not to apply them
			index, w.confs = w.confs[k].index, w.confs[k+1:]
		}
	}
	conf := configuration(cs)
	if packed := conf.Pack(); packed != w.State().Config {
		w.Note(raft.Note{Kind: raft.NoteConfigured, Index: index, Config: packed})
	}
}

// unreachable records the last message sent to a member as dropped.
func (w *observer) unreachable(id uint64) {
	if w.Why != "" {
		return
	}
	w.Begin()
	defer w.End()
	w.after(func() {
		if sent := w.lastSent[number(id)]; !sent.None() {
			w.Tell(trace.Dropped{Msg: sent, Why: trace.DropClosed})
			delete(w.lastSent, number(id))
		}
	})
}

// stopped records that the node has stopped, and ends its event stream.
func (w *observer) stopped() {
	if w.Why == "" {
		w.Begin()
		w.Tell(trace.Stopped{})
		w.End()
		w.Close()
	}
}
