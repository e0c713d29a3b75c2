package attach

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

func recorded(t *testing.T, name string) probetest.Recording {
	return probetest.Read(t, name+".json")
}

// summarize returns a short summary of the state of each responsive node.
func summarize(s *trace.State) (text string) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		switch {
		case !n.Known:
			text += "?"
		case n.Silent:
			text += "-"
		case n.Role == raft.Leader:
			text += "L"
		default:
			text += "f"
		}
	}
	return text
}

// TestAKilledLeaderOfConsulIsSeen replays responses recorded from a real cluster while its leader
// was killed. It attaches twice: once with the URLs of all servers, and once with only the first
// URL.
func TestAKilledLeaderOfConsulIsSeen(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	played := probetest.Serve(t, 3, recorded(t, "consul/testdata/consul"))
	var mu sync.Mutex
	var lines []string
	all := begin(t, Config{URLs: played.URLs, Tell: func(line string) {
		mu.Lock()
		defer mu.Unlock()
		lines = append(lines, line)
	}})
	one := begin(t, Config{URLs: played.URLs[:1]})
	until(t, all, "three servers", func(s *trace.State) bool {
		return summarize(s) == "fLf" && s.Nodes[0].Commit == 40 && s.Nodes[2].Commit == 40 &&
			s.Nodes[1].Log.Last().Index == 40 && s.Nodes[1].Term == 2 && s.Nodes[0].Leader == 2
	})
	until(t, one, "one server, and what it knows of the others", func(s *trace.State) bool {
		return summarize(s) == "fLf" && s.Nodes[0].Commit == 40 && !s.Nodes[0].CommitUntold() &&
			s.Nodes[1].CommitUntold() && s.Nodes[1].Log.Last().Index == 40 &&
			s.Nodes[1].Term == 2 &&
			factOf(&s.Nodes[2], "Health") == "healthy"
	})
	played.Play(recorded(t, "consul/testdata/consul-leaderless"))
	until(t, all, "that S2 is silent", func(s *trace.State) bool { return summarize(s) == "f-f" })
	until(t, one, "that nobody tells of "+
		"others", func(s *trace.State) bool { return summarize(s) == "f--" })
	played.Play(recorded(t, "consul/testdata/consul-elected"))
	for _, c := range []*Cluster{all, one} {
		until(t, c, "that S3 leads", func(s *trace.State) bool {
			return strings.HasSuffix(summarize(s), "L") && s.Nodes[2].Term == 4 &&
				s.Nodes[0].Leader == 3
		})
		if broken := c.hub.State().Broken; len(broken) > 0 {
			t.Errorf("a promise is said to be broken: %v", broken)
		}
	}
	played.Play(recorded(t, "consul/testdata/consul-rejoined"))
	until(t, all, "that S2 is back", func(s *trace.State) bool {
		return summarize(s) == "ffL" && len(s.Nodes[0].Configuration().Voters) == 3
	})
	mu.Lock()
	defer mu.Unlock()
	told := strings.Join(lines, "\n")
	for _, want := range []string{"S2 (consul-2) leads term 2",
		"S2 (consul-2) is not visible from here",
		"S3 (consul-3) leads term 4"} {
		if !strings.Contains(told, want) {
			t.Errorf("people read %q, without %q", lines, want)
		}
	}
}

// TestAServerThatHangsDoesNotFreezeTheOthers makes the leader accept requests without responding.
func TestAServerThatHangsDoesNotFreezeTheOthers(t *testing.T) {
	testenv.SkipIfShort(t) // waits for long timeouts
	t.Parallel()
	played := probetest.Serve(t, 3, recorded(t, "consul/testdata/consul"))
	played.Hang(2)
	c := begin(t, Config{URLs: played.URLs})
	until(t, c, "the two others", func(s *trace.State) bool {
		return summarize(s) == "fLf" && hidden(s) == "S2"
	})
	played.Hang(0)
	until(t, c, "all", func(s *trace.State) bool { return summarize(s) == "fLf" && hidden(s) == "" })
	played.Hang(1)
	until(t, c, "S1 as the leader reports it", func(s *trace.State) bool {
		return summarize(s) == "fLf" && hidden(s) == "S1"
	})
}

// TestTermsThatServersTellCountForAll checks that the last log term reported by one server fills in
// unknown terms in the shared log.
func TestTermsThatServersTellCountForAll(t *testing.T) {
	l := inferredLog{started: true, base: 10, commit: 20}
	l.extend(20, 0)
	for _, at := range []raft.Mark{{Index: 12, Term: 3}, {Index: 15, Term: 3}, {Index: 18, Term: 4},
		{Index: 21, Term: 9}, {Index: 10, Term: 3}} {
		l.setTerm(at)
	}
	want := []trace.Run{{From: 11, To: 11}, {From: 12, To: 15, Term: 3}, {From: 16, To: 17},
		{From: 18, To: 18, Term: 4},
		{From: 19, To: 20}}
	if !slices.Equal(l.runs, want) {
		t.Errorf("the terms are %v; want %v", l.runs, want)
	}
}

// TestAKilledLeaderOfVaultIsSeen attaches to one server, and discovers the other servers from its
// responses.
func TestAKilledLeaderOfVaultIsSeen(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 3, recorded(t, "vault/testdata/vault"))
	var program string
	c := begin(t, Config{URLs: played.URLs[:1], Token: func(of string) string {
		program = of
		return "secret"
	}})
	if program != "Vault" {
		t.Errorf("it got the token of %q", program)
	}
	until(t, c, "three servers", func(s *trace.State) bool {
		return summarize(s) == "Lff" && s.Nodes[1].Commit == 75 && s.Nodes[2].Term == 3
	})
	played.Play(recorded(t, "vault/testdata/vault-leaderless"))
	until(t, c, "that S1 is silent", func(s *trace.State) bool { return summarize(s) == "-ff" })
	played.Play(recorded(t, "vault/testdata/vault-elected"))
	until(t, c, "that S2 leads", func(s *trace.State) bool {
		return summarize(s) == "-Lf" && s.Nodes[1].Commit == 80 && s.Nodes[1].Term > 3
	})
}

func TestTheNodesOfRqliteAreSeen(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 3, recorded(t, "rqlite/testdata/rqlite"))
	c := begin(t, Config{URLs: played.URLs[1:2]})
	until(t, c, "three nodes, of which one has no vote", func(s *trace.State) bool {
		if summarize(s) != "Lff" {
			return false
		}
		conf := s.Nodes[0].Configuration()
		return s.Nodes[2].Role == raft.Learner && s.Nodes[0].Commit == 9 &&
			len(conf.Voters) == 2 && len(conf.Learners) == 1
	})
}

// TestProductsCannotSendUsElsewhere checks that an advertised URL on another host is not polled.
func TestProductsCannotSendUsElsewhere(t *testing.T) {
	t.Parallel()
	r := recorded(t, "rqlite/testdata/rqlite")
	for key, a := range r {
		a.Body = []byte(strings.ReplaceAll(string(a.Body), "http://server-3",
			"http://c.invalid:4001"))
		r[key] = a
	}
	played := probetest.Serve(t, 2, r)
	lines := make(chan string, 64)
	c := begin(t, Config{URLs: played.URLs[:1], Tell: func(line string) { lines <- line }})
	until(t, c, "two nodes, and the third as they report it", func(s *trace.State) bool {
		return summarize(s) == "Lff" && hidden(s) == "S3"
	})
	for line := range lines {
		if strings.Contains(line, "S3 (node3) "+notVisibleLine(reasonOtherHost,
			nameURL("http://c.invalid:4001"))) {
			return
		}
	}
}
