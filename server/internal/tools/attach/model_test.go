package attach

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// viewer applies events to a state in the same way as the UI.
type viewer struct {
	t     *testing.T
	state trace.State
	lines []string
}

func (v *viewer) take(events []trace.Event) {
	for i := range events {
		ev := &events[i]
		if ev.How != trace.Sampled {
			v.t.Errorf("%v says that it is exact", ev.Body.Kind())
		}
		// A key frame holds one member's full state. Merge it into the cluster state, as hub.Hub
		// does.
		if k, ok := ev.Body.(trace.KeyFrame); ok {
			n := k.State.Nodes[0]
			for id := raft.NodeID(len(v.state.Nodes)) + 1; id <= n.ID; id++ {
				v.state.Nodes = append(v.state.Nodes, trace.NodeState{ID: id})
			}
			n.Facts = v.state.Node(n.ID).Facts
			*v.state.Node(n.ID) = n
			continue
		}
		if eventtext.IconIn(ev, &v.state) != "" {
			text, _ := eventtext.Sentence(ev, &v.state, eventtext.Voice{})
			v.lines = append(v.lines, eventtext.Subject(ev).String()+" "+text)
		}
		world.Apply(&v.state, nil, ev)
	}
}

// three returns the members infra1, infra2 and infra3, with the IDs 1, 2 and 3.
func three() []etcd.Member {
	return []etcd.Member{{ID: 1, Name: "infra1"}, {ID: 2, Name: "infra2"}, {ID: 3, Name: "infra3"}}
}

func follower(id, lead etcd.ID, term, commit uint64) etcd.Raft {
	return etcd.Raft{ID: id, Term: term, Vote: lead, Lead: lead, State: "StateFollower", Commit: commit,
		Applied: commit}
}

func leader(id etcd.ID, term, commit uint64, matches ...uint64) etcd.Raft {
	r := follower(id, id, term, commit)
	r.State, r.Progress = "StateLeader", map[etcd.ID]etcd.Progress{}
	for i, m := range matches {
		r.Progress[etcd.ID(i+1)] = etcd.Progress{Match: m, Next: m + 1, State: "StateReplicate"}
	}
	return r
}

func TestAnElectionIsToldAsItWasFound(t *testing.T) {
	p, v := newModel(7), &viewer{t: t}
	p.setMembers(three())
	v.take(p.observe(leader(1, 2, 8, 8, 8, 8)))
	v.take(p.observe(follower(2, 1, 2, 8)))
	v.take(p.markSilent(1))
	v.take(p.markSilent(1))
	v.take(p.observe(leader(2, 3, 9, 8, 9, 8)))
	want := []string{"S1 has voted for S1 in term 2", "S1 leads term 2", "S2 has voted for S1 in term 2",
		"S2 follows S1 in term 2", "S1 is not responding: it may or may not be running",
		"S2 has voted for S2 in term 3", "S2 leads term 3"}
	if fmt.Sprint(v.lines) != fmt.Sprint(want) {
		t.Errorf("people read\n%q\nand not\n%q", v.lines, want)
	}
	if n := v.state.Node(1); !n.Silent || n.Role != raft.Leader || n.Term != 2 {
		t.Errorf("S1 is %+v", n)
	}
}

// TestTermsOfEntriesAreKnownOnlyWhereTheyFollow samples a leader twice. Only the entries appended
// between the two samples are known to have the leader's term.
func TestTermsOfEntriesAreKnownOnlyWhereTheyFollow(t *testing.T) {
	p := newModel(7)
	p.setMembers(three())
	for _, r := range []etcd.Raft{leader(1, 2, 8, 10, 8, 8), leader(1, 2, 12, 12, 11, 8),
		follower(2, 1, 2, 14), leader(3, 4, 15, 12, 14, 16), leader(3, 4, 17, 17, 17, 17)} {
		p.observe(r)
	}
	log := p.log.slice(8, 17)
	want := []trace.Run{{From: 9, To: 10}, {From: 11, To: 14, Term: 2}, {From: 15, To: 16},
		{From: 17, To: 17, Term: 4}}
	if fmt.Sprint(log.Runs) != fmt.Sprint(want) || log.Base.Index != 8 {
		t.Errorf("the log is %v behind %d; want %v", log.Runs, log.Base.Index, want)
	}
}

// TestViewersKnowWhatWasFound generates random samples, including changes that no incremental event
// can express, and checks that the UI's state matches each sample.
func TestViewersKnowWhatWasFound(t *testing.T) {
	testenv.SkipIfShort(t)
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	p, v := newModel(7), &viewer{t: t}
	members := three()
	p.setMembers(members)
	term, commit := uint64(1), uint64(100)
	states := []string{"StateFollower", "StateLeader", "StateCandidate", "StatePreCandidate"}
	for step := range 3000 {
		id := etcd.ID(1 + r.IntN(3))
		commit += uint64(r.IntN(3))
		if r.IntN(20) == 0 {
			term++
		}
		if r.IntN(50) == 0 {
			members[r.IntN(3)].Learner = r.IntN(2) == 0
			members[0].Learner = false
			p.setMembers(members)
		}
		if r.IntN(30) == 0 {
			v.take(p.markSilent(p.node(id)))
			continue
		}
		found := leader(id, term, commit-uint64(r.IntN(3)), commit, commit-1, commit-uint64(r.IntN(9)))
		if found.State = states[r.IntN(4)]; found.State != "StateLeader" {
			found.Lead, found.Progress = etcd.ID(r.IntN(4)), nil
		}
		found.Vote, found.Transferee = etcd.ID(r.IntN(4)), etcd.ID(r.IntN(4))
		v.take(p.observe(found))
		n := v.state.Node(p.node(id))
		if want := p.sampledState(p.node(id), p.views[p.node(id)]); !sameState(*n, want) {
			t.Fatalf("step %d: viewers have\n%+v\nof\n%+v", step, *n, want)
		}
		if uint64(n.Term) != found.Term || uint64(n.Commit) != found.Commit || n.Silent {
			t.Fatalf("step %d: viewers have\n%+v\nof\n%+v", step, *n, found)
		}
	}
}

// TestMembersWithTheSameLogAreNotSaidToDiffer checks that no log conflict is shown for a member
// that is first sampled late, or for a member that lags far behind.
func TestMembersWithTheSameLogAreNotSaidToDiffer(t *testing.T) {
	p, v := newModel(7), &viewer{t: t}
	p.setMembers(three())
	v.take(p.observe(leader(1, 2, 27, 27, 27, 5)))
	v.take(p.observe(leader(1, 2, 29, 29, 29, 5)))
	v.take(p.observe(follower(2, 1, 2, 29)))
	v.take(p.observe(follower(3, 1, 2, 5)))
	if _, why, _ := worldtest.Why(&v.state); strings.Contains(why, "different") {
		t.Errorf("the reason is %q", why)
	}
	two, three := v.state.Node(2).Log, v.state.Node(3).Log
	if at, _ := two.TermAt(29); at != 2 || two.Last().Index != 29 {
		t.Errorf("the log of S2 is %+v", two)
	}
	if three.Last().Index != 5 {
		t.Errorf("the log of S3 is %+v", three)
	}
	v.take(p.observe(leader(1, 2, 29, 29, 29, 28)))
	v.take(p.observe(follower(3, 1, 2, 28)))
	if three = v.state.Node(3).Log; three.Last().Index != 28 || len(three.Runs) != 2 {
		t.Errorf("the log of S3 is now %+v", three)
	}
}

func TestAnAlarmIsToldOnceAndStopsWrites(t *testing.T) {
	p, v := newModel(7), &viewer{t: t}
	p.setMembers(three())
	for id := range etcd.ID(3) {
		v.take(p.observe(follower(id+1, 1, 2, 8)))
	}
	v.take(p.observe(leader(1, 2, 8, 8, 8, 8)))
	if !worldtest.TakesWrites(&v.state) {
		t.Fatal("a healthy cluster is said to take no writes")
	}
	v.lines = nil
	s := etcd.Status{Version: "3.7.4", Size: 2_100_000_000, Quota: 2_147_483_648,
		Errors: []string{"memberID:1 alarm:NOSPACE "}}
	v.take(p.setFacts(1, facts(&s)))
	v.take(p.setFacts(1, facts(&s)))
	if len(v.lines) != 1 || v.lines[0] != "S1 reports: "+alarmOf(s.Errors) {
		t.Errorf("people read %q", v.lines)
	}
	if worldtest.TakesWrites(&v.state) {
		t.Error("a cluster with an alarm is said to take writes")
	}
	if _, why, _ := worldtest.Why(&v.state); !strings.Contains(why, "Alarm: "+alarmOf(s.Errors)) {
		t.Errorf("the reason is %q", why)
	}
	if got := factOf(v.state.Node(1), "Database"); got != "2.1 GB of 2.1 GB" {
		t.Errorf("the database is %s", got)
	}
	s.Errors = nil
	v.take(p.setFacts(1, facts(&s)))
	if !worldtest.TakesWrites(&v.state) {
		t.Error("the alarm does not end")
	}
}
