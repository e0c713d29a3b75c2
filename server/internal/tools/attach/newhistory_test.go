package attach

import (
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// awaitNewHistory waits until the terminal has announced one new history and then its leader.
func awaitNewHistory(t *testing.T, c *Cluster, out *printed, why string) {
	t.Helper()
	defer func() { t.Log(out) }()
	eventually(t, "a new history with a leader", func() bool {
		_, after, _ := strings.Cut(out.String(), "a new history begins: "+why)
		return strings.Contains(after, " leads term ") && leads(c.hub.State()) != nil
	})
	if text := out.String(); strings.Count(text, "new history") != 1 ||
		strings.Contains(text, "no member any more") {
		t.Error("the terminal reports more than one new history")
	}
}

func TestARestoredEtcdIsCheckedAnew(t *testing.T) {
	t.Parallel()
	m := newMock(t, leader(1, 2, 80, 80, 80, 80), follower(2, 1, 2, 80), follower(3, 1, 2, 80))
	var out printed
	c := begin(t, Config{URLs: []string{m.servers[0].URL}, Tell: out.add})
	until(t, c, "three members", func(s *trace.State) bool {
		return summarize(s) == "Lff" && hidden(s) == ""
	})
	m.mu.Lock()
	m.found[0], m.found[1] = follower(1, 2, 2, 8), leader(2, 2, 8, 8, 8)
	m.gone, m.hangs[2] = 3, true
	m.mu.Unlock()
	until(t, c, "two members", func(s *trace.State) bool {
		if len(s.Broken) > 0 {
			t.Fatalf("false violations: %v", s.Broken)
		}
		return summarize(s) == "fL" && hidden(s) == "" && s.Nodes[1].Commit == 8
	})
	awaitNewHistory(t, c, &out, "the log index went back from 80 to 8")
	m.set(0, false, leader(1, 2, 8, 8, 8))
	until(t, c, "a real violation", func(s *trace.State) bool {
		return len(s.Broken) == 1 && s.Nodes[0].Role == raft.Leader
	})
}

// A wiped Consul server has a new ID. Its terms must not be attributed to the old member.
func TestANewServerAtAnOldAddressIsNotTheOldMember(t *testing.T) {
	found := &probe.Server{ID: "new", Address: "a:1"}
	if isFrom(found, &probe.Member{ID: "old", Address: "a:1"}) {
		t.Error("the address has overridden the ID")
	}
	if !isFrom(found, &probe.Member{ID: "a:1", Address: "a:1"}) {
		t.Error("a member of Raft protocol 2 is not recognised")
	}
}

// The setups run concurrently, because they spend most of their time waiting.
func TestAReplacedProductBeginsANewHistory(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var all sync.WaitGroup
	defer all.Wait()
	for _, test := range []struct {
		name, file string
		visible    int
		before     []string // edits that turn the recording into the old cluster
		why        string
	}{
		{"Consul", "consul/testdata/consul", 3,
			[]string{`term":"2"`, `term":"7"`, `Term":2`, `Term":7`}, "the term went back"},
		{"Consul through a follower", "consul/testdata/consul", 1,
			[]string{`"40"`, `"90"`, `Index":40`, `Index":90`}, "the log index went back"},
		{"Nomad with new IDs", "consul/testdata/nomad", 3,
			[]string{"57f9c34a", "1", "0b4d3bcb", "2", "8cd2e76c", "3"}, whyMemberIDs},
		{"Vault with a new ID", "vault/testdata/vault", 3, []string{"e0b40777", "1"}, whyClusterID},
		{"Vault with the same ID", "vault/testdata/vault", 3,
			[]string{`term":3`, `term":7`}, "the term went back"},
		{"rqlite with a higher term", "rqlite/testdata/rqlite10", 4,
			[]string{`term":2`, `term":1`, `index":6`, `index":60`}, "the log index went back"},
		{"rqlite with new IDs", "rqlite/testdata/rqlite10", 4, []string{`"node1"`, `"a"`,
			`"node2"`, `"b"`, `"node3"`, `"c"`, `"node4"`, `"d"`}, whyMemberIDs},
	} {
		all.Go(func() {
			t.Run(test.name, func(t *testing.T) {
				r := recorded(t, test.file)
				played := probetest.Serve(t, test.visible, r.Edit(test.before...))
				var out printed
				c := begin(t, Config{URLs: played.URLs, Tell: out.add})
				until(t, c, "a leader", func(s *trace.State) bool {
					return leads(s) != nil && !strings.Contains(summarize(s), "?")
				})
				played.Play(r)
				awaitNewHistory(t, c, &out, test.why)
			})
		})
	}
}
