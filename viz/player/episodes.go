package player

// This file finds the parts of a live cluster's run that can be replayed.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// EpisodeKind says what happened in an Episode.
type EpisodeKind string

// The kinds of episode.
const (
	EpisodeWrite    EpisodeKind = "write"
	EpisodeRead     EpisodeKind = "read"
	EpisodeElection EpisodeKind = "election"
	EpisodeRepair   EpisodeKind = "repair"   // a follower receives the entries that it missed
	EpisodeSnapshot EpisodeKind = "snapshot" // a repair that needs a snapshot
)

const (
	maxFailover = 5 * raft.Second // an election's episode includes a fault that is this recent
	// maxTriggerAge limits how long before its arrival the first message of a repair is followed.
	// A message to a paused server can be much older.
	maxTriggerAge = 100 * raft.Millisecond
	// A cluster is under load after busyRequests, or sampled events, within busyWindow.
	busyRequests = 10
	busyWindow   = 2 * raft.Second
)

// Episode is a completed operation of a live cluster, which can be replayed.
type Episode struct {
	Kind       EpisodeKind
	Node       raft.NodeID // the server that got the request, won the election or caught up
	Start, End raft.Time

	trigger  trace.EventID // the request, or the first message of a repair
	election Election
	sampled  bool // servers were sampling their events
}

func (e *Episode) isRequest() bool { return e.Kind == EpisodeWrite || e.Kind == EpisodeRead }

// episodes tracks the episodes that have started, and the latest completed one.
type episodes struct {
	latest    Episode
	invoked   Episode // the latest request from a page
	requested Episode // the latest request that a server has reported
	repairs   []repair
	returned  []raft.NodeID // servers that are reachable again, and have not heard from the leader

	requests     []raft.Time // the times of the last busyRequests requests
	busyUntil    raft.Time
	sampledUntil raft.Time
}

// repair is an episode that ends when the leader knows that the follower has the entry at goal.
type repair struct {
	Episode
	goal raft.Index
}

// observeEpisodes processes the k-th event, before it is appended to the timeline.
func (p *Player) observeEpisodes(k uint64, ev *trace.Event) {
	e := p.episodes.observeRequest(ev)
	if e.Kind == "" {
		e = p.episodes.observeRepair(ev, p.line.Edge())
	}
	p.complete(e, ev.At)
}

// complete offers an episode that has just ended for replay. It ignores the zero Episode.
func (p *Player) complete(e Episode, at raft.Time) {
	t := &p.episodes
	e.End = at
	// A hub of release 0.8 or older reports all events from before its start at time 0.
	if e.Kind == "" || e.End == 0 {
		return
	}
	e.sampled = e.Start < t.sampledUntil
	// Under load, a request would replace an election before anyone could ask for its replay.
	if !e.isRequest() || at >= t.busyUntil || t.latest.Kind == "" || t.latest.isRequest() {
		t.latest = e
	}
	p.auto.offer(e)
}

// observeRequest returns the successful request that ev completes, or the zero Episode.
func (t *episodes) observeRequest(ev *trace.Event) Episode {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		t.invoked = Episode{Kind: requestKind(b.Op), Node: b.Node, Start: ev.At, trigger: ev.ID}
	case trace.Requested:
		t.requested = Episode{Kind: requestKind(b.Op), Node: ev.ID.Node, Start: ev.At,
			trigger: ev.ID}
		t.requests = append(t.requests, ev.At)
		if len(t.requests) == busyRequests {
			t.busyUntil = max(t.busyUntil, t.requests[0]+busyWindow)
			t.requests = slices.Delete(t.requests, 0, 1)
		}
	case trace.Missed:
		if b.Why == trace.WhySampled {
			t.busyUntil, t.sampledUntil = ev.At+busyWindow, ev.At+raft.Second/2
		}
	case trace.Answered:
		if b.Request == t.requested.trigger && b.Outcome == raft.OutcomeOK {
			return t.requested
		}
	case trace.Returned:
		// If no server has reported the request, as in a polled cluster, there is nothing to show.
		if b.Request == t.invoked.trigger && b.Outcome == raft.OutcomeOK &&
			t.requested.Start >= t.invoked.Start {
			return t.invoked
		}
	}
	return Episode{}
}

func requestKind(op string) EpisodeKind {
	switch op {
	case "get", "read":
		return EpisodeRead
	case "transfer", "change":
		return ""
	}
	return EpisodeWrite
}

// observeRepair returns the repair that ev completes, or the zero Episode.
func (t *episodes) observeRepair(ev *trace.Event, before *trace.State) Episode {
	switch b := ev.Body.(type) {
	case trace.Started:
		t.markReturned(ev.ID.Node)
	case trace.Resumed:
		t.markReturned(b.Node)
	case trace.LinkSet:
		if !b.Link.Cut && before.Link(b.From, b.To).Cut {
			t.markReturned(b.To)
		}
	case trace.Delivered:
		if i := slices.Index(t.returned, ev.ID.Node); i >= 0 && t.startRepair(ev, b.Msg, before) {
			t.returned = slices.Delete(t.returned, i, i+1)
		}
	case trace.Decided:
		switch n := &b.Note; n.Kind {
		case raft.NoteAppendRefused, raft.NoteSnapshotProgress:
			t.startRepair(ev, trace.EventID{Node: n.Peer}, before)
		case raft.NoteSnapshotInstalled:
			if i := t.repairOf(ev.ID.Node); i >= 0 {
				t.repairs[i].Kind = EpisodeSnapshot
			}
		case raft.NoteProgress:
			if i := t.repairOf(n.Peer); i >= 0 && n.Match >= t.repairs[i].goal {
				e := t.repairs[i].Episode
				t.repairs = slices.Delete(t.repairs, i, i+1)
				return e
			}
		}
	}
	return Episode{}
}

func (t *episodes) repairOf(id raft.NodeID) int {
	return slices.IndexFunc(t.repairs, func(r repair) bool { return r.Node == id })
}

func (t *episodes) markReturned(id raft.NodeID) {
	if i := t.repairOf(id); i >= 0 {
		t.repairs = slices.Delete(t.repairs, i, i+1) // it was interrupted
	}
	if !slices.Contains(t.returned, id) {
		t.returned = append(t.returned, id)
	}
}

// startRepair starts a repair if the server of ev, which has received msg, lacks a committed entry.
// It returns false if the sender is not its leader.
func (t *episodes) startRepair(ev *trace.Event, msg trace.EventID, s *trace.State) bool {
	leader, n := s.Node(msg.Node), s.Node(ev.ID.Node)
	if leader == nil || n == nil || leader.Role != raft.Leader || leader.Term < n.Term {
		return false
	}
	want, _ := leader.Log.TermAt(leader.Commit)
	got, ok := n.Log.TermAt(leader.Commit)
	if (ok && got == want) || n.Commit >= leader.Commit || t.repairOf(n.ID) >= 0 {
		return true
	}
	e := Episode{Kind: EpisodeRepair, Node: n.ID, Start: ev.At, trigger: msg}
	for i := range s.Flights {
		if f := &s.Flights[i]; f.Msg == msg && ev.At-f.SentAt <= maxTriggerAge {
			e.Start = f.SentAt
		}
	}
	t.repairs = append(t.repairs, repair{e, leader.Commit})
	return true
}
