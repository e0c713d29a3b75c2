package attach

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"

	"github.com/raftarium/raftarium/internal/testenv"
)

// realCluster is a cluster of three real etcd processes.
type realCluster struct {
	t         *testing.T
	urls      []string
	processes []*exec.Cmd
}

// startEtcd starts three members. If relays are given, the members advertise the relays' addresses
// as their peer URLs.
func startEtcd(t *testing.T, relays ...Relay) *realCluster {
	t.Helper()
	program := testenv.Etcd(t)
	c := &realCluster{t: t}
	ports := freePorts(t, 6)
	var peers, announced []string
	for i := range 3 {
		c.urls = append(c.urls, "http://"+ports[i])
		announced = append(announced, "http://"+ports[3+i])
		if relays != nil {
			relays[i].Peer, announced[i] = ports[3+i], "http://"+relays[i].Listener.Addr().String()
		}
		peers = append(peers, fmt.Sprintf("infra%d=%s", i+1, announced[i]))
	}
	for i, url := range c.urls {
		peer := "http://" + ports[3+i]
		cmd := exec.Command(program, "--name", fmt.Sprintf("infra%d", i+1), "--data-dir",
			filepath.Join(t.TempDir(), "data"), "--listen-client-urls", url,
			"--advertise-client-urls",
			url, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", announced[i],
			"--initial-cluster", strings.Join(peers, ","), "--log-level", "error")
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		c.processes = append(c.processes, cmd)
		t.Cleanup(func() { c.kill(i) })
	}
	return c
}

// kill kills a member's process to simulate a crash.
func (c *realCluster) kill(i int) {
	if p := c.processes[i]; p != nil {
		_ = p.Process.Kill()
		_ = p.Wait()
		c.processes[i] = nil
	}
}

func freePorts(t *testing.T, n int) []string { return ports.MustReserve(t, n) }

// put writes a key through member i and reports whether the write succeeded.
func (c *realCluster) put(i int) bool {
	r, err := http.Post(c.urls[i]+"/v3/kv/put", "application/json",
		bytes.NewReader([]byte(`{"key":"eA==","value":"MQ=="}`)))
	if err != nil {
		return false
	}
	defer r.Body.Close()
	return r.StatusCode == http.StatusOK
}

// TestARealEtcdIsSeen attaches to three real members, writes a key and kills the leader.
func TestARealEtcdIsSeen(t *testing.T) {
	r := startEtcd(t)
	var c *Cluster
	// retry until the cluster has elected its first leader
	for end := time.Now().Add(testTimeout); c == nil; {
		got, err := Open(t.Context(), Config{URLs: r.urls})
		if err != nil && time.Now().After(end) {
			t.Fatal(err)
		}
		c = got
	}
	t.Cleanup(c.Close)
	var first *trace.NodeState
	until(t, c, "a leader that two follow", func(s *trace.State) bool {
		first = leads(s)
		return first != nil && following(s, first.ID) == 2 && len(first.Progress) == 2
	})
	before := first.Commit
	for end := time.Now().Add(testTimeout); !r.put(0); {
		if time.Now().After(end) {
			t.Fatal("the etcd takes no writes")
		}
	}
	until(t, c, "the entry at all members", func(s *trace.State) bool {
		for i := range s.Nodes {
			if s.Nodes[i].Applied <= before || len(s.Nodes[i].Facts) == 0 {
				return false
			}
		}
		return true
	})
	k := -1
	for i, url := range r.urls {
		if strings.HasSuffix(url, factOf(c.hub.State().Node(first.ID), "Address")) {
			k = i
		}
	}
	r.kill(k)
	until(t, c, "the silent leader, and the next one", func(s *trace.State) bool {
		next := leads(s)
		return notSeen(s, first.ID) && next != nil && next.ID != first.ID &&
			next.Term > first.Term &&
			following(s, next.ID) >= 1
	})
}

// TestTheMessagesOfARealEtcdAreSeen routes the peer traffic of three real members through relays,
// and partitions the leader.
func TestTheMessagesOfARealEtcdAreSeen(t *testing.T) {
	relays := make([]Relay, 3)
	for i := range relays {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		relays[i].Listener = l
		t.Cleanup(func() { _ = l.Close() })
	}
	r := startEtcd(t, relays...)
	c := begin(t, Config{Relays: relays})
	elected := func(not raft.NodeID) (id raft.NodeID) {
		until(t, c, "a leader by votes that were seen", func(s *trace.State) bool {
			l := leads(s)
			if l == nil || l.ID == not || len(l.Tally) < 2 || following(s, l.ID) < 1 {
				return false
			}
			id = l.ID
			return true
		})
		return id
	}
	first := elected(0)
	alone := trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{first},
		{first%3 + 1, (first+1)%3 + 1}}}
	if err := c.act(t.Context(), alone); err != nil {
		t.Fatal(err)
	}
	next := elected(first)
	until(t, c, "the old leader without followers", func(s *trace.State) bool {
		return s.Node(first).Leader != next && s.Link(first, next).Cut && s.Link(next, first).Cut
	})
	if err := c.act(t.Context(), trace.Command{Kind: trace.CommandHealAll}); err != nil {
		t.Fatal(err)
	}
	until(t, c, "all three together again", func(s *trace.State) bool {
		l := leads(s)
		return l != nil && following(s, l.ID) == 2 && r.put(0)
	})
	if err := c.act(t.Context(), trace.Command{Kind: trace.CommandKill, Node: first}); err == nil {
		t.Error("a process that is not ours was killed")
	}
}

// leads returns the leader with the highest term, or nil if there is no leader.
func leads(s *trace.State) (lead *trace.NodeState) {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Role == raft.Leader && !n.Silent && (lead == nil || n.Term > lead.Term) {
			lead = n
		}
	}
	return lead
}

func following(s *trace.State, lead raft.NodeID) (n int) {
	for i := range s.Nodes {
		if s.Nodes[i].Leader == lead && s.Nodes[i].ID != lead && !s.Nodes[i].Silent {
			n++
		}
	}
	return n
}
