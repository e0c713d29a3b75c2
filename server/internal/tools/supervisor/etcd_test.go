package supervisor

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"

	"github.com/raftarium/raftarium/internal/testenv"
)

// delivered reports whether a message of the given class was sent and delivered in
// v.events[since:].
func (v *page) delivered(since int, class trace.Class) bool {
	sent := map[trace.EventID]bool{}
	for i := since; i < len(v.events); i++ {
		switch b := v.events[i].Body.(type) {
		case trace.Sent:
			sent[v.events[i].ID] = trace.ClassOf(&b.Message) == class
		case trace.Delivered:
			if sent[b.Msg] {
				return true
			}
		}
	}
	return false
}

// settled reads events until all members follow the same leader and have the same applied index.
func (v *page) settled() (leader raft.NodeID) {
	v.t.Helper()
	leader = v.leader(0)
	v.until("all members follow "+leader.String(), func() bool {
		leader = 0
		for i := range v.state.Nodes {
			if n := &v.state.Nodes[i]; n.Role == raft.Leader {
				leader = n.ID
			}
		}
		for i := range v.state.Nodes {
			n := &v.state.Nodes[i]
			if !n.Known || !n.Alive || n.Paused || n.Silent || n.Leader != leader ||
				n.Applied != v.state.Nodes[0].Applied {
				return false
			}
		}
		return leader != 0
	})
	return leader
}

// This test injects each fault that the web UI offers into three real etcd processes, and checks
// the Raft messages that result.
func TestARealEtcdIsRunAndBroken(t *testing.T) {
	testenv.SkipIfShort(t) // waits for several elections of etcd
	dir, args := t.TempDir(), []string{"--engine", "etcd", "--etcd", testenv.Etcd(t)}
	p := run(t, dir, args...)
	v := p.own()
	leader, began := v.settled(), len(v.events)
	v.must(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"})
	v.awaitReceipt("put x=1 confirmed")
	v.until("the write on its way", func() bool { return v.delivered(began, trace.ClassAppend) })

	began = len(v.events)
	v.must(trace.Command{Kind: trace.CommandKill, Node: leader})
	if n := v.node(leader); n.Alive || n.Down != "killed" || !n.Stays {
		t.Errorf("after the kill, %v is %+v", leader, n)
	}
	next := v.leader(leader)
	for _, class := range []trace.Class{trace.ClassVote, trace.ClassVoteReply} {
		if !v.delivered(began, class) {
			t.Errorf("there was an election without a %v", class)
		}
	}
	v.until("by whose votes "+next.String()+" leads", func() bool { return len(v.node(next).Tally) > 1 })
	v.must(trace.Command{Kind: trace.CommandRestart, Node: leader})
	leader = v.settled()

	v.must(trace.Command{Kind: trace.CommandPause, Node: leader})
	v.leader(leader)
	if n := v.node(leader); !n.Paused || n.Silent {
		t.Errorf("while it is paused, %v is %+v", leader, n)
	}
	v.must(trace.Command{Kind: trace.CommandResume, Node: leader})
	leader = v.settled()

	v.partitioned(leader)
	if len(v.state.Broken) > 0 {
		t.Errorf("these promises are said to be broken: %+v", v.state.Broken)
	}
	term := v.node(leader).Term
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	if status := p.wait(); status != 0 {
		t.Errorf("it ends with status %d: %s", status, p.stderr)
	}
	p = run(t, dir, args...)
	v = p.own()
	if leader = v.settled(); v.node(leader).Term <= term {
		t.Errorf("after another start the term is %d, and was %d", v.node(leader).Term, term)
	}
}

// partitioned isolates the leader and then heals the partition. It checks that no message crosses
// the partition in either direction.
func (v *page) partitioned(leader raft.NodeID) {
	v.t.Helper()
	a, b := leader%3+1, (leader+1)%3+1
	v.must(trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{leader}, {a, b}}})
	began := len(v.events)
	v.leader(leader)
	lost := map[raft.NodeID]bool{}
	v.until("messages lost in both directions", func() bool {
		for _, ev := range v.events[began:] {
			if d, ok := ev.Body.(trace.Dropped); ok && d.Why == trace.DropCut {
				lost[d.Msg.Node] = true
			}
		}
		return lost[leader] && (lost[a] || lost[b])
	})
	// Relays report messages through a queue, so a message that passed before the partition may be
	// reported after the command has returned. The first dropped message marks the start of the
	// partition in that queue.
	sent, cut := map[trace.EventID]bool{}, false
	for _, ev := range v.events[began:] {
		switch e := ev.Body.(type) {
		case trace.Dropped:
			cut = cut || e.Why == trace.DropCut
		case trace.Sent:
			sent[ev.ID] = cut && (e.Message.From == leader) != (e.Message.To == leader)
		case trace.Delivered:
			if sent[e.Msg] {
				v.t.Errorf("message %v has passed the cut", e.Msg)
			}
		}
	}
	v.must(trace.Command{Kind: trace.CommandHealAll})
	v.settled()
}

// 'raftarium run --engine etcd' must explain why it rejects an unusable binary, flag or data
// directory.
func TestWhatCannotRunAsEtcdIsExplained(t *testing.T) {
	ours := t.TempDir()
	if err := os.WriteFile(ours+"/cluster.json", []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	old := t.TempDir() + "/etcd"
	script := "#!/bin/sh\necho 'etcd Version: 3.3.25'\n"
	if err := os.WriteFile(old, []byte(script), 0o700); err != nil { //nolint:gosec // it is run
		t.Fatal(err)
	}
	for _, c := range []struct {
		says string
		args []string
	}{
		{"there is no etcd on the PATH: install one", nil},
		{"--etcd nowhere: ", []string{"--etcd", "nowhere"}},
		{"version 3.3.25, which is too old: use etcd 3.4", []string{"--etcd", old}},
		{"does not answer as an etcd does", []string{"--etcd", built.path}},
		{"--store cannot be used with --engine etcd", []string{"--store", "memory"}},
	} {
		cmd := exec.CommandContext(t.Context(), built.path, append([]string{"run", "--engine", "etcd",
			"--listen", "127.0.0.1:0", "--data", ours}, c.args...)...)
		cmd.Env = []string{"PATH=" + ours, "HOME=" + ours}
		said, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(said), c.says) {
			t.Errorf("%v: it says %q, %v; want %q", c.args, said, err, c.says)
		}
	}
	theirs := t.TempDir()
	if err := os.WriteFile(theirs+"/etcd.json", []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := checkDir(theirs); err == nil || !strings.Contains(err.Error(), "--engine etcd") {
		t.Errorf("a directory of etcd: %v", err)
	}
}
