package eventtext

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// requestAt finds the request that stands at an index of a leader's log, or is about to.
func requestAt(s *trace.State, id raft.NodeID, i raft.Index) *trace.Request {
	if s == nil {
		return nil
	}
	me := facts.Node(s, id)
	for k := range s.Requests {
		if r := &s.Requests[k]; r.Node == id && r.Index == i && stands(r, me) {
			return r
		}
	}
	return world.WaitingAt(s, id)
}

// stands reports whether a request that a leader gave a place is still there. What it took before
// it led this time may be gone, with another entry in its place: so it was answered that what
// becomes of it is unknown, or the server has restarted and forgotten it.
func stands(r *trace.Request, me *trace.NodeState) bool {
	if !r.Taken || r.Outcome == raft.OutcomeRefused {
		return false
	}
	return r.Outcome == 0 || me != nil && r.At >= me.Since
}

// committedText tells of a commit: how far, and on whose word or disks. Only a leader that counts
// commits; others learn what is committed, and so does a new leader of the entries before its own.
func committedText(n *raft.Note, s *trace.State, me *trace.NodeState, v Voice) string {
	from := raft.Index(1)
	if me != nil {
		from = min(me.Commit+1, n.Index)
	}
	switch {
	case n.Why == raft.WhyLeaderCommitted && n.Peer != 0:
		return fmt.Sprintf("learns from %v that %s", n.Peer, areCommitted(from, n.Index))
	case n.Why == raft.WhyLeaderCommitted: // etcd's engine has restarted with a saved commit index
		return sampledText(n)
	case n.Why != raft.WhyQuorumSaved:
		return fmt.Sprintf("knows that %s: %s", areCommitted(from, n.Index), n.Why)
	case me == nil:
		return v.reasoned(n, fmt.Sprintf("commits entries up to %d", n.Index),
			"they are saved on "+ofAll(n.Count, s, me, "server", "servers"))
	}
	return countedText(n, s, me, from, v)
}

// areCommitted says that entries are committed.
func areCommitted(from, to raft.Index) string {
	if from >= to {
		return entries(from, to) + " is committed"
	}
	return entries(from, to) + " are committed"
}

// countedText tells of a commit by counting. It says only what is so: a leader with a wrong rule
// may count what nobody has, and what it may not count.
func countedText(n *raft.Note, s *trace.State, me *trace.NodeState, from raft.Index,
	v Voice) string {
	who := savedOn(me, n.Index)
	where := ofAll(n.Count, s, me, "server", "servers")
	text := "commits " + entries(from, n.Index)
	if voters := electorateFor(s, me); voters.Joint() {
		if !slices.ContainsFunc(me.Progress, func(p trace.Progress) bool { return p.Match > 0 }) {
			return text // the engine does not report which followers it has counted
		}
		where = voters.share(who, "")
	} else if len(who) == int(n.Count) && len(who) <= mostNames {
		where = wordlist.Servers(who)
	}
	var own raft.Index // the first entry of that term
	ofTerm := func(r trace.Run) bool { return r.Term == n.LogTerm }
	if i := slices.IndexFunc(me.Log.Runs, ofTerm); i >= 0 {
		own = me.Log.Runs[i].From
	}
	r := requestAt(s, me.ID, n.Index)
	why := "it is from this term and saved on " + where
	switch lacks := lacking(s, who, n.Index, n.LogTerm); {
	case len(lacks) == 1:
		why = fmt.Sprintf("it counts %s, but %s is not known to have saved entry %d", where,
			wordlist.Servers(lacks), n.Index)
	case len(lacks) > 1:
		why = fmt.Sprintf("it counts %s, but %s are not known to have saved entry %d", where,
			namesOrCount(lacks), n.Index)
	case n.LogTerm != 0 && n.LogTerm != me.Term:
		why = fmt.Sprintf("entry %d is saved on %s, but it is from term %d, and the current "+
			"term is %d", n.Index, where, n.LogTerm, me.Term)
	case from < own && own <= n.Index:
		text = fmt.Sprintf("commits %s, and now knows that %s", entries(own, n.Index),
			areCommitted(from, own-1))
		why = fmt.Sprintf("entry %d is from this term and saved on %s", n.Index, where)
	case from < n.Index:
		why = "they are saved on " + where
	case r != nil && r.Index == n.Index:
		why = fmt.Sprintf("%s is saved on %s", status.Command(r.Op, r.Key, r.Value), where)
	}
	return v.reasoned(n, text, why)
}

// savedOn gives the servers of which a leader knows that they have saved the log up to an index.
func savedOn(me *trace.NodeState, i raft.Index) []raft.NodeID {
	var who []raft.NodeID
	if me.SavedLast.Index >= i {
		who = append(who, me.ID)
	}
	for k := range me.Progress {
		if p := &me.Progress[k]; p.Match >= i {
			who = insert(who, p.Peer)
		}
	}
	return who
}

// lacking gives those of some servers that, for all that is known, have not saved an entry. Of whom
// nothing is known nothing is said.
func lacking(s *trace.State, who []raft.NodeID, i raft.Index, term raft.Term) []raft.NodeID {
	var lacks []raft.NodeID
	for _, id := range who {
		n := facts.Node(s, id)
		if n == nil || !n.Known || n.Silent {
			continue
		}
		if t, held := n.Log.TermAt(i); n.SavedLast.Index < i || held && term != 0 && t != term {
			lacks = append(lacks, id)
		}
	}
	return lacks
}
