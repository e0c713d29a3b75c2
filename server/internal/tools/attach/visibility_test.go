package attach

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// throughOnePort returns a model of three members, of which only one can be polled.
func throughOnePort(t *testing.T, reached raft.NodeID) (*model, *viewer) {
	p, v := newModel(7), &viewer{t: t}
	v.state.Nodes = []trace.NodeState{{ID: 1}, {ID: 2}, {ID: 3}}
	p.setMembers(three())
	for _, m := range three() {
		if id := p.node(m.ID); id != reached {
			v.take(p.notVisible(id, "the connection fails", memberFlag(m.Name)))
		}
	}
	return p, v
}

func (v *viewer) wantWhy(title, text string) {
	v.t.Helper()
	gotTitle, gotText, _ := worldtest.Why(&v.state)
	if gotTitle != title || !strings.Contains(gotText, text) {
		v.t.Errorf("got %q: %q\nwant %q with %q", gotTitle, gotText, title, text)
	}
}

func (v *viewer) wantReport(id raft.NodeID, want string) {
	v.t.Helper()
	if got := worldtest.Reported(&v.state, v.state.Node(id)); got != want {
		v.t.Errorf("the leader reports %v as %q, want %q", id, got, want)
	}
}

func TestAFollowerNamesTheLeaderThatIsNotVisible(t *testing.T) {
	p, v := throughOnePort(t, 1)
	v.take(p.observe(follower(1, 2, 2, 8)))
	v.wantWhy("S2 leads term 2", "--member infra2=URL")
	if again := p.notVisible(2, "the connection fails", memberFlag("infra2")); again != nil {
		t.Errorf("an unchanged failure makes events: %v", again)
	}
	v.take(p.observe(follower(1, 0, 2, 8)))
	v.wantWhy("No leader is known here", "S1 reports that it has no leader.")
	v.take(p.observe(leader(2, 3, 9, 9, 9, 9)))
	v.take(p.observe(follower(1, 2, 3, 9)))
	v.take(p.observe(follower(3, 2, 3, 9)))
	v.wantWhy("S2 leads term 3", "It commits a new entry once 2 of 3 servers have saved it.")
}

func TestTheLeadersProgressDrawsTheWholeCluster(t *testing.T) {
	const title = "S2 leads term 2"
	p, v := throughOnePort(t, 2)
	for commit := uint64(8); commit < 20; commit += 2 { // S3 trails by one entry
		v.take(p.observe(leader(2, 2, commit, commit, commit, commit-1)))
		v.wantReport(3, trace.ReportedActive)
	}
	if n := v.state.Node(3); !n.Known || n.Silent || n.Leader != 2 || n.Log.Last().Index != 17 {
		t.Errorf("S3 is %+v", n)
	}
	stuck := leader(2, 2, 20, 20, 20, 17)
	for range laggingSamples {
		v.take(p.observe(stuck))
	}
	v.wantWhy(title, "The leader reports S3 as behind.")
	stuck.Progress[3] = etcd.Progress{Match: 17, Next: 18, State: "StateProbe"}
	v.take(p.observe(stuck))
	v.wantWhy(title, "The leader reports no response from S3.")
	v.take(p.observe(leader(2, 2, 20, 20, 20, 20)))
	v.wantReport(3, trace.ReportedActive)
}

func TestProbingAfterAnElectionIsNoTrouble(t *testing.T) {
	p, v := throughOnePort(t, 2)
	r := leader(2, 2, 8, 0, 9, 0)
	r.Progress[1], r.Progress[3] = etcd.Progress{State: "StateProbe"},
		etcd.Progress{State: "StateProbe"}
	v.take(p.observe(r))
	if s := worldtest.Summarize(&v.state); s.Trouble || s.Title != "S2 leads term 2" {
		t.Errorf("the summary is %+v", s)
	}
}

func TestReportsEndWithTheirLeader(t *testing.T) {
	for title, end := range map[string]func(*model) []trace.Event{
		"No server is visible from here": func(p *model) []trace.Event {
			return p.notVisible(2, "it takes too long", "")
		},
		"No leader is known here": func(p *model) []trace.Event {
			return p.observe(follower(2, 0, 2, 8))
		},
	} {
		p, v := throughOnePort(t, 2)
		v.take(p.observe(leader(2, 2, 8, 8, 8, 8)))
		v.take(end(p))
		v.wantWhy(title, "")
		if n := v.state.Node(1); !n.Silent || worldtest.Reported(&v.state, n) != "" {
			t.Errorf("%s: the report on S1 is still current: %+v", title, n)
		}
	}
}

func TestOurOwnMembersAreKnownToFail(t *testing.T) {
	p, v := newModel(7), &viewer{t: t}
	p.managed = true
	p.setMembers(three())
	v.take(p.observe(leader(1, 2, 8, 8, 8, 8)))
	for _, id := range []etcd.ID{2, 3} {
		v.take(p.observe(follower(id, 1, 2, 8)))
		v.take(p.notVisible(p.node(id), "the connection fails", ""))
	}
	v.wantWhy("S1 leads term 2", "The state of S2 and S3 is not known here.")
	if why := factOf(v.state.Node(2), trace.FactNoAnswer); why != "the connection fails" {
		t.Errorf("the reason why S2 does not answer is %q", why)
	}
}

func TestAURLOfSeveralMembersIdentifiesNone(t *testing.T) {
	shared := sharedURLs([][]string{{"http://a:2379", "http://a:2379", "http://service:2379/"},
		{"http://b:2379", "http://service:2379", ""}, {""}})
	want := []string{"http://service:2379", "http://service:2379/"}
	if got := slices.Sorted(maps.Keys(shared)); !slices.Equal(got, want) {
		t.Errorf("shared are %q, want %q", got, want)
	}
}
