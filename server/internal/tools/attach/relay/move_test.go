package relay

import (
	"math"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
)

// watch returns a browser that may act, and whose events come through S1.
func (n *network) watch() (*Relay, *browser) {
	r, b := control(n.t, n.servers, "/v1/watch")
	b.until("all servers to run", func() bool { return b.running(1) && b.running(2) && b.running(3) })
	if !b.isAt(1) {
		n.t.Fatalf("the stream is %s", b.Header().Title)
	}
	return r, b
}

func (b *browser) isAt(id raft.NodeID) bool { return b.Header().Title == "seen from "+id.String() }

func (b *browser) hasAnswersFact(id raft.NodeID) bool {
	return b.state.Node(id).Fact(trace.FactAnswers) == "yes"
}

// awaitIsolated waits until one server is silent but responds, and the others are running.
func (b *browser) awaitIsolated(isolated raft.NodeID) {
	b.t.Helper()
	b.until(isolated.String()+" to be shown as isolated", func() bool {
		return !slices.ContainsFunc(b.state.Nodes, func(n trace.NodeState) bool {
			is := n.ID == isolated
			return n.Silent != is || b.running(n.ID) == is || b.hasAnswersFact(n.ID) != is ||
				n.Fact("Address") == ""
		})
	})
}

func TestAViewerLeavesAnIsolatedServerWithItsReceiptsAndCuts(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	r, b := n.watch()
	b.request(write)
	b.act(trace.Command{Kind: trace.CommandCut, From: 1, To: 2})
	b.until("the cut", func() bool { return b.state.Link(1, 2).Cut })
	receipts, cuts := b.receipts.At(nil, math.MaxUint64, b.latest), cutsAt(n.servers)

	n.set(false, 1, 2, 3)
	b.awaitIsolated(1)
	b.awaitLeader(1)
	if !b.state.Link(1, 2).Cut || cutsAt(n.servers) != cuts {
		t.Errorf("the cut was lost: %v", b.state.Links)
	}
	if got := b.request(trace.Command{Kind: trace.CommandRead, Key: write.Key}); got != write.Value {
		t.Errorf("the read returned %q", got)
	}
	last := len(receipts) - 1
	if got := b.receipts.At(nil, math.MaxUint64, b.latest)[last]; got.Status != receipts[last].Status || got.IsRead() {
		t.Errorf("the receipt of the write has become %+v", got)
	}

	late := watch(t, r)
	late.until("the header", late.Ready)
	if late.isAt(1) {
		t.Error("a new viewer starts at the isolated server")
	}

	n.set(true, 1, 2, 3)
	b.until("S1 to return", func() bool { return b.running(1) && !b.hasAnswersFact(1) })
}

func TestAMoveAroundADeadLinkMarksNoServer(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	_, b := n.watch()
	n.set(false, 1, 2)
	until := func(text string, done func() bool) {
		b.until(text, func() bool {
			if b.silent == 1 || b.state.Node(1).Silent || b.hasAnswersFact(1) {
				t.Fatalf("S1 is marked: %+v", b.state.Node(1))
			}
			return done()
		})
	}
	until("S2 to be silent", func() bool { return b.state.Node(2).Silent })
	until("the move", func() bool { return b.isAt(3) && b.running(1) && b.running(2) })
	moved := b.Edge()
	until("the stream to continue", func() bool { return b.Edge() > moved+3*raft.Second })
	if !b.isAt(3) || b.hasAnswersFact(2) || b.state.Node(3).Fact("Process") == "" {
		t.Errorf("the stream is %s, with %+v", b.Header().Title, b.state.Nodes)
	}
}

// The hub of S1 has fewer events of S2 than the viewer, and would withhold key frames for 10 s.
func TestAViewerMovesBackToAHubThatRanBefore(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	_, b := n.watch()
	n.set(false, 1, 2, 3)
	b.awaitIsolated(1)
	n.set(true, 1, 2, 3)
	b.until("S1 to return", func() bool { return b.running(1) })
	second := raft.NodeID(2)
	if b.isAt(3) {
		second = 3
	}

	n.set(false, second, 1, 5-second)
	b.until("the move", func() bool { return b.isAt(1) })
	moved := b.Edge()
	b.awaitIsolated(second)
	if took := b.Edge() - moved; took > 8*raft.Second {
		t.Errorf("the state of the hub arrived after %v", took)
	}
}

func TestOnlyASilentServerThatRespondsHasTheFact(t *testing.T) {
	t.Parallel()
	var third *hangingListener
	n := startNetwork(t, func(cfg *server.Config) {
		if cfg.ID == 3 {
			third = &hangingListener{Listener: cfg.Listener}
			cfg.Listener = third
		}
	})
	_, b := n.watch()
	n.set(false, 3, 1, 2)
	b.awaitIsolated(3)
	before := b.keyFrames
	b.until("a key frame", func() bool { return b.keyFrames > before })
	if !b.keyFrame.Node(3).Silent || b.keyFrame.Node(3).Fact(trace.FactAnswers) == "" {
		t.Errorf("the key frame has %+v", b.keyFrame.Node(3))
	}

	third.Lock()
	defer third.Unlock()
	b.until("the fact to be removed", func() bool { return !b.hasAnswersFact(3) })
	if !b.isAt(1) {
		t.Errorf("the viewer has moved between equal servers: %s", b.Header().Title)
	}
}

// The viewer receives its events through S1, which is partitioned from the other servers. The
// response to a write at S2 therefore arrives before any event about that write.
func TestAReceiptGetsItsIndexAndTermFromTheResponse(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, func(cfg *server.Config) {
		cfg.Raft = raft.DefaultConfig()
		if cfg.ID == 1 { // keep S1 from campaigning, so that the leader is in the majority
			cfg.Raft.ElectionMin, cfg.Raft.ElectionMax = 600*raft.Second, 1200*raft.Second
		}
	})
	_, b := n.watch()

	n.set(false, 1, 2, 3)
	atS2 := write
	atS2.Node = 2
	b.request(atS2)

	receipt := b.receipts.Find((*receipts.Receipt).IsWrite)
	b.until("the entry of the receipt to be committed", func() bool {
		return receipt.Entry().CommittedOn(b.state.Node(2))
	})
}
