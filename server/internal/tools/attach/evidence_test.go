package attach

// These tests use responses of healthy clusters whose fields are stale, or do not mean what their
// names suggest.

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// Until a new leader's first entry is applied, etcd's status has the previous leader's term.
func TestANewLeaderWithTheOldAppliedTermIsNoViolation(t *testing.T) {
	t.Parallel()
	m := newMock(t, leader(1, 2, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	m.statusOnly.Store(true)
	var out printed
	c := begin(t, Config{URLs: []string{m.servers[0].URL}, Tell: out.add})
	await := func(roles, line string) {
		t.Helper()
		until(t, c, roles+" and "+line, func(s *trace.State) bool {
			if len(s.Broken) > 0 || strings.Contains(out.String(), "new history") {
				t.Fatalf("a false report: %v\n%s", s.Broken, &out)
			}
			return summarize(s) == roles && strings.Contains(out.String(), line)
		})
	}
	await("Lff", "S1 (infra1) leads term 2 or later")
	m.set(1, false, leader(2, 2, 8))
	await("LLf", "")
	m.set(0, false, follower(1, 2, 3, 9))
	m.set(1, false, leader(2, 3, 9))
	await("fLf", "S2 (infra2) leads term 3 or later")
}

func TestOnlyAppliedEntriesGetTheTermOfAStatus(t *testing.T) {
	p := newModel(1)
	p.setMembers(three())
	// Entry 11 is the first of term 3. It is committed before it is applied.
	for _, s := range []struct{ term, commit, applied uint64 }{{2, 8, 8}, {2, 9, 9}, {2, 11, 10},
		{3, 11, 11}} {
		p.observe(etcd.Raft{ID: 1, Lead: 1, State: "StateLeader", Term: s.term, Commit: s.commit,
			Applied: s.applied, Lagging: true})
	}
	if got := fmt.Sprint(p.log.termAt(9), p.log.termAt(10), p.log.termAt(11)); got != "2 2 3" {
		t.Errorf("the entries 9 to 11 have the terms %s, want 2 2 3", got)
	}
}

func TestUncommittedEntriesOfVaultAreNotShownAsCommitted(t *testing.T) {
	t.Parallel()
	r := recorded(t, "vault/testdata/vault")
	played := probetest.Serve(t, 3, r)
	c := begin(t, Config{URLs: played.URLs})
	until(t, c, "the leader", func(s *trace.State) bool { return node(s, 1).Commit == 75 })
	played.Play(r.Edit(`"raft_committed_index":75`, `"raft_committed_index":95`))
	until(t, c, "20 uncommitted entries of an unknown term", func(s *trace.State) bool {
		n := node(s, 1)
		if n.Commit != 75 {
			t.Fatalf("the commit index is %d, want 75", n.Commit)
		}
		return n.Log.Last() == raft.Mark{Index: 95}
	})
}

func TestEntriesOfOtherTermsDoNotCountAsCommitted(t *testing.T) {
	o, _ := observeReport("", []probe.Member{
		{Voter: probe.Yes, LastIndex: 90, LastTerm: 5, Leader: true},
		{Voter: probe.Yes, LastIndex: 95, LastTerm: 4},
		{Voter: probe.Yes, LastIndex: 80, LastTerm: 5}})
	if o.commit != 80 {
		t.Errorf("the commit index is %d, want 80", o.commit)
	}
}

// A restarted etcd member serves an incomplete member list on its peer port while it replays its
// log. Here, the first list is empty, and the second and the fourth are incomplete.
func TestAnIncompleteMemberListIsNotBelieved(t *testing.T) {
	t.Parallel()
	var lists atomic.Int64
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Etcd-Cluster-Id", "9")
		body := `{"etcdserver":"3.4.23"}`
		if r.URL.Path == "/members" {
			body = `[{"id":1,"name":"S1"},{"id":2,"name":"S2"}]`
			switch lists.Add(1) {
			case 1:
				body = `[]`
			case 2, 4:
				body = `[{"id":2,"name":"S2"}]`
			}
		}
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(peer.Close)
	var out printed
	begin(t, Config{Relays: []Relay{{Listener: listen(t), Peer: peer.Listener.Addr().String()}},
		Members: map[string]string{"S1": "http://" + reservePort(t)}, Tell: out.add})
	eventually(t, "the fifth member list", func() bool { return lists.Load() >= 5 })
	if strings.Contains(out.String(), "no member any more") {
		t.Errorf("a member is reported as removed:\n%s", &out)
	}
}
