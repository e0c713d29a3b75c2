package trial

import (
	"testing"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// Cluster is a three-server example cluster under test.
type Cluster interface {
	Start(i int)                  // starts or restarts server i
	Kill(i int)                   // stops server i as if it had crashed
	Put(i int, value string) bool // writes through server i and reports success
	Compact(i int)                // makes server i snapshot its applied state
}

// Run tests an example cluster. It kills and restarts the leader, then partitions the next leader
// and heals the partition. It observes the cluster through url, and fails the test if a safety
// check is violated.
func Run(t *testing.T, c Cluster, links []*Place, url string) {
	v := Look(t, url) // the first server advertises the URLs of the other servers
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
	c.Compact(next) // so that the killed server needs a snapshot to catch up
	// An adapter records messages only while a viewer is subscribed, so the snapshot must not
	// arrive before the viewer has reconnected.
	isolate(links, killed, true)
	c.Start(killed)
	v.Until("the restarted server is seen", func() bool { return !v.State.Nodes[killed].Silent })
	isolate(links, killed, false)
	v.Until("three of them again", func() bool { return v.Leader(2) != nil })
	write(killed)

	second := v.Leader(2)
	alone, term := int(second.ID)-1, second.Term
	isolate(links, alone, true)
	v.Until("a leader of the others", func() bool {
		l := v.Leader(1)
		return l != nil && l.Term > term
	})
	isolate(links, alone, false)
	v.Until("one leader for all", func() bool { return v.Leader(2) != nil })
	write(alone)
	v.verify()
}

// isolate cuts or heals the links between one server and all others.
func isolate(links []*Place, server int, cut bool) {
	for i, p := range links {
		if i != server {
			Cut(links[server], p, cut)
		}
	}
}

// verify checks that every class of message was observed, and that no safety check failed or was
// unexpectedly skipped.
func (v *Viewer) verify() {
	for _, class := range []trace.Class{trace.ClassHeartbeat, trace.ClassAppend,
		trace.ClassAppendReply, trace.ClassPreVote, trace.ClassPreVoteReply, trace.ClassVote,
		trace.ClassVoteReply, trace.ClassSnapshot} {
		if v.Seen[class] == 0 {
			v.t.Errorf("no message was seen of the class %v", class)
		}
	}
	for _, b := range v.State.Broken { // violations detected on the server side
		v.t.Errorf("%s: %s", b.Check, b.Text)
	}
	for _, r := range v.Checker.Report() {
		observed := r.Status != check.NotObservable
		if r.Status == check.Broken || (!observed && !unobservable[r.Name]) {
			v.t.Errorf("%s: %v", r.Name, r.Status)
		}
	}
}

// unobservable lists the safety checks that may be skipped for programs with an adapter. These
// checks need exact times or client requests, which adapters do not see, or they assume that a
// configuration takes effect when it is appended, whereas etcd waits until it is applied.
var unobservable = map[string]bool{"termsUndisturbed": true, "timeoutsLawful": true,
	"configInForce": true, "readsFresh": true, "readsProven": true, "writesKept": true,
	"oneOutcome": true}
