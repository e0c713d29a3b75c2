package loop

import (
	"log/slog"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/store"
)

// still is a node of three of which no goroutine runs: its turns are made by hand, and its clock
// does what a test says each time it is read.
type still struct {
	*Node
	read func() raft.Time
}

func newStill(t *testing.T) *still {
	t.Helper()
	s := &still{read: func() raft.Time { return raft.Second }}
	timing := raft.DefaultConfig()
	timing.Seed = 7
	timing.ID, timing.Boot, timing.Members = 1, 1, []raft.NodeID{1, 2, 3}
	log := slog.New(slog.DiscardHandler)
	st, sockets := store.NewMemory(), wsconn.NewSockets()
	sockets.Close() // its links dial nobody
	var im raft.Image
	gate, _, err := (&founders.Start{Settings: founders.Settings{Raft: timing}, Image: &im}).Open()
	if err != nil {
		t.Fatal(err)
	}
	s.Node, err = New(t.Context(), &Config{Gate: gate, OnViewChange: func(_, _ *founders.View) {},
		Raft: timing, Store: st, Machine: machine.NewKV(), Log: log,
		Meter: metrics.New(&metrics.Config{}), Clock: func() raft.Time { return s.read() },
		Peers: &peers.Peers{Self: peers.Hello{From: 1}, Log: log, Sockets: sockets,
			Book: address.New(1, log, nil, "", func() {}, nil, nil)}}, &im)
	if err != nil {
		t.Fatal(err)
	}
	s.disk = newDiskWorker()
	s.saves = store.NewCommitter(st, func(id raft.WriteID, err error) {
		s.mail.put(letter{kind: letterSaved, write: id, err: err})
	})
	t.Cleanup(func() {
		s.saves.Close()
		s.disk.close()
	})
	s.tick()
	s.host.Start(s.now, &im)
	s.turn(nil)
	if st := s.host.Node().Status(); st.Role != raft.Follower {
		t.Fatalf("it begins as %v", st.Role)
	}
	return s
}

// heartbeat puts a message of the leader into the mailbox.
func (s *still) heartbeat() {
	s.mail.put(letter{kind: letterMessage, msg: raft.Message{ID: 1, From: 2,
		FromBoot: 1, To: 1, Term: 1, Body: &raft.AppendEntries{}}})
}

// The process is stopped between reading the clock and reading the mailbox, and a heartbeat arrives
// meanwhile. The election timer has expired by a moment.
func TestTheClockIsReadBeforeTheMailbox(t *testing.T) {
	s := newStill(t)
	now := s.host.Wake() + 1
	s.read = func() raft.Time {
		s.heartbeat()
		return now
	}
	s.turn(nil)
	if st := s.host.Node().Status(); st.Role != raft.Follower || st.Leader != 2 {
		t.Errorf("it is %v, and follows %v", st.Role, st.Leader)
	}
}

// TestAReadThatComesAfterTheClockWasReadWaits: were the process stopped between the two, a lease
// that is judged at the earlier moment could be over.
func TestAReadThatComesAfterTheClockWasReadWaits(t *testing.T) {
	s := newStill(t)
	reply := make(replyChan, 1)
	read := &Request{Kind: raft.InputRead, Op: "get", Arrived: 3 * raft.Second, to: reply}
	s.read = func() raft.Time { return 2 * raft.Second }
	s.mail.put(letter{kind: letterRequest, request: read})
	s.turn(nil)
	if len(reply) != 0 || s.sleepTime() < 0 {
		t.Error("it was taken before it came")
	}
	select {
	case <-s.mail.wake:
	default:
		t.Error("the loop is not woken for it")
	}
	s.read = func() raft.Time { return 3 * raft.Second }
	s.turn(nil)
	if len(reply) != 1 {
		t.Error("it was not taken when it had come")
	}
}

func TestAServerWithASlowDiskIsNotBehindWhileItSyncs(t *testing.T) {
	s := newStill(t)
	s.applyLag.caughtUp.Store(true)
	s.applyLag.goal.Store(5)
	s.applyLag.since.Store(int64(raft.Second))
	s.read = func() raft.Time { return 3 * raft.Second }
	for timeout, behind := range map[raft.Time]bool{150 * raft.Millisecond: true,
		3 * raft.Second: false} {
		s.status.Store(&raft.Status{Applied: 4, ElectionTimeout: timeout})
		if s.Behind() != behind {
			t.Errorf("after 2 s, with an election timeout of %d us, it is behind: %v", timeout, !behind)
		}
	}
}
