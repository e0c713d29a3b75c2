package trial

import (
	"testing"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// Cluster is three servers of an example.
type Cluster interface {
	Start(i int)                  // starts the server i, or starts it again
	Kill(i int)                   // ends it as a crash does
	Put(i int, value string) bool // writes a value there; false if it was not taken
	Compact(i int)                // puts all that a server has applied into a snapshot
}

// Run kills the leader of a cluster, starts it again, cuts the next one off and heals the links. It
// looks at the cluster through one URL, and holds our checks against what is seen.
func Run(t *testing.T, c Cluster, links []*Place, url string) {
	v := Look(t, url) // it names the others
	v.Until("a leader that two follow", func() bool { return v.Leader(2) != nil })
	write := func(at int) {
		t.Helper()
		before := v.State.Nodes[at].Applied
		if !c.Put(at, "value") {
			t.Fatal("a write was not taken")
		}
		v.Until("a write that all have applied", func() bool {
			for i := range v.State.Nodes {
				if v.State.Nodes[i].Applied <= before {
					return false
				}
			}
			return true
		})
	}
	for i := range 3 {
		write(i)
	}

	first := v.Leader(2)
	killed, term := int(first.ID)-1, first.Term
	c.Kill(killed)
	v.Until("another leader", func() bool {
		l := v.Leader(1)
		return l != nil && l.Term > term && v.State.Nodes[killed].Silent
	})
	next := int(v.Leader(1).ID) - 1
	applied := v.State.Nodes[next].Applied
	if !c.Put(next, "value") {
		t.Fatal("two servers of three take no write")
	}
	v.Until("a write at two", func() bool { return v.State.Nodes[next].Applied > applied })
	c.Compact(next) // the other one needs a snapshot
	c.Start(killed)
	v.Until("three of them again", func() bool { return v.Leader(2) != nil })
	write(killed)

	second := v.Leader(2)
	alone, term := int(second.ID)-1, second.Term
	cut := func(is bool) {
		for i, p := range links {
			if i != alone {
				Cut(links[alone], p, is)
			}
		}
	}
	cut(true)
	v.Until("a leader of the others", func() bool {
		l := v.Leader(1)
		return l != nil && l.Term > term
	})
	cut(false)
	v.Until("one leader for all", func() bool { return v.Leader(2) != nil })
	write(alone)
	v.judge()
}

// judge looks whether all kinds of messages were seen, and what the checks say.
func (v *Viewer) judge() {
	for _, class := range []trace.Class{trace.ClassHeartbeat, trace.ClassAppend,
		trace.ClassAppendReply, trace.ClassPreVote, trace.ClassPreVoteReply, trace.ClassVote,
		trace.ClassVoteReply, trace.ClassSnapshot} {
		if v.Seen[class] == 0 {
			v.t.Errorf("no message was seen of the class %v", class)
		}
	}
	for _, b := range v.State.Broken { // as the hub judges
		v.t.Errorf("%s: %s", b.Check, b.Text)
	}
	for _, r := range v.Checker.Report() {
		judged := r.Status != check.NotObservable
		if r.Status == check.Broken || !judged && !unjudged[r.Name] {
			v.t.Errorf("%s: %v", r.Name, r.Status)
		}
	}
}

// unjudged are the properties that cannot be judged of every program: exact times are not known,
// etcd uses a configuration from when it is applied, and adapters do not see clients' requests.
var unjudged = map[string]bool{"termsUndisturbed": true, "timeoutsLawful": true,
	"configInForce": true, "readsFresh": true, "readsProven": true, "writesKept": true,
	"oneOutcome": true}
