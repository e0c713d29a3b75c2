package player

import (
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// came is a set of what can become so by an event.
type came uint16

const (
	cameLeader    came = 1 << iota // a server is elected
	cameNobody                     // nobody leads any more
	cameTerm                       // a term begins
	cameCommit                     // a leader commits, or whom it is about
	cameAble                       // a leader commits for the first time in its term
	cameConfig                     // a configuration is committed
	cameTruncate                   // entries are cut off a log
	cameFault                      // something is cut, killed or paused, or fails
	cameViolation                  // a promise is broken
)

// untils are the names that the page's API has for it. A moment is what is worth a stop.
var untils = [...]struct {
	name string
	of   came
}{
	{"leader", cameLeader}, {"noLeader", cameNobody}, {"term", cameTerm}, {"commit", cameCommit},
	{"config", cameConfig}, {"truncate", cameTruncate}, {"fault", cameFault},
	{"violation", cameViolation}, {"moment", ^(cameTerm | cameCommit)},
}

func cameNamed(name string) came {
	for i := range untils {
		if untils[i].name == name {
			return untils[i].of
		}
	}
	return 0
}

// seen is what is compared before and behind an event.
type seen struct {
	led     bool       // somebody leads, or whom it is about does
	up      bool       // who it is about works
	term    raft.Term  // the highest, or of whom it is about
	most    raft.Index // that is committed, likewise
	commit  raft.Index // of the event's node
	settled raft.Term  // of the entry there
	own     raft.Term  // that the node is in
	config  raft.Index // that it goes by
}

func sight(s *trace.State, who, about raft.NodeID) (v seen) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if about == 0 || n.ID == about {
			v.up = n.Alive && !n.Paused
			v.led = v.led || v.up && n.Role == raft.Leader
			v.term, v.most = max(v.term, n.Term), max(v.most, n.Commit)
		}
		if n.ID == who {
			v.commit, v.own, v.config = n.Commit, n.Term, n.ConfigIndex
			v.settled, _ = n.Log.TermAt(n.Commit)
		}
	}
	return v
}

// came gives what became so by an event. What it is the list of events says too, by its sign.
func (h *hunt) came(ev *trace.Event, was, now *seen) (set came) {
	u, sign := &h.until, eventtext.Icon(ev)
	if u.Node == 0 || u.Node == ev.ID.Node {
		set = cameNamed(sign) & (cameLeader | cameTruncate | cameViolation)
		if now.commit > was.commit && (sign == eventicon.Commit || u.Node != 0) {
			set = h.commits(sign, was, now)
		}
	}
	fault := was.up && !now.up
	if u.Node == 0 {
		fault = sign == eventicon.Cut || sign == eventicon.Kill ||
			ev.Body.Kind() == trace.KindPaused
	}
	if fault && !(u.Back && ev.At == h.from) {
		set |= cameFault
	}
	if was.led && !now.led {
		set |= cameNobody
	}
	if now.term > was.term && uint64(now.term) >= u.Value {
		set |= cameTerm
	}
	return set
}

// commits gives what became so by a commit.
func (h *hunt) commits(sign string, was, now *seen) (set came) {
	if uint64(now.commit) >= h.until.Value {
		set = cameCommit
	}
	if was.commit < now.config && now.config <= now.commit {
		set |= cameConfig
	}
	if was.settled < now.own && sign == eventicon.Commit {
		set |= cameAble
	}
	return set
}
