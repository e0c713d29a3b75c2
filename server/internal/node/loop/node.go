// Package loop runs a node of the cluster. One goroutine, the node loop, owns the core. All others
// put letters into its mailbox: messages of peers, requests of clients (requests.go), and results
// of the disk. The loop takes all letters at hand in one step of the core (turn.go), which is where
// batches come from, and hands out what the core asks for (env.go).
package loop

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/stream"
	"github.com/raftarium/raftarium/server/internal/node/watch"
	"github.com/raftarium/raftarium/store"
)

// Node is the node loop: one goroutine that owns the host, and what others may use of it.
type Node struct {
	*Config
	id   raft.NodeID
	mail *mailbox

	// What others may read.
	status   atomic.Pointer[raft.Status]
	reign    atomic.Pointer[reign]
	pace     pace
	grown    bell
	failed   chan struct{} // closed when the node can do nothing more, err says why
	failing  sync.Once
	err      error
	quit     chan struct{}
	ended    chan struct{}  // closed when the loop is over
	watching sync.WaitGroup // goroutines that look after the disk and the leader

	changes       *watch.Feed  // nil unless the machine has keys
	leaderContact atomic.Int64 // when a leader's heartbeat last arrived, or was not needed

	// What belongs to the loop.
	host     *host.Host
	kv       *machine.KV // the host's machine, if it has keys
	saves    *store.Committer
	disk     *diskWorker
	Recorder *stream.Recorder // of the events, for hubs
	journal  *journal
	work     work // of the present turn

	now      raft.Time
	waiting  map[raft.Ref]*Request
	answered []Answers // what took replies in this turn
	drops    []dropped
	cutFrom  map[raft.NodeID]bool
	asked    raft.WriteID // the last write that was begun
	durable  raft.WriteID
	room     shortage      // what is free on the disk
	handing  chan struct{} // closed when leadership is handed over; nil while the node works
	draining chan struct{} // closed when all is saved; nil while the node works

	progress     progressCounter // the store, if it reports progress; else nil
	progressSeen uint64
}

// dropped is a message that did not get onto its link.
type dropped struct {
	msg trace.EventID
	why trace.DropWhy
}

// run is the loop. It takes all letters at hand, steps the core once (turn.go), and sleeps until a
// letter comes or the core wants to be woken.
func (n *Node) run() {
	defer close(n.ended)
	var letters []letter
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		letters = n.turn(letters)
		timer.Reset(n.sleep())
		select {
		case <-n.mail.wake:
		case <-timer.C:
		case <-n.quit:
			n.end()
			return
		}
	}
}

// tick looks at the clock.
func (n *Node) tick() { n.now = max(n.now, n.Clock()) }

// sleep gives how long nothing is to be done unless a letter comes. The Go runtime waits for whole
// milliseconds, rounded down, and then wakes a second time for the rest. So long times are rounded
// up to a little more than whole ones.
func (n *Node) sleep() time.Duration {
	const most, more = time.Minute, 60 * time.Microsecond
	left := min(max(duration(n.host.Wake()-n.Clock()), 0), most)
	if left < 10*time.Millisecond {
		return left
	}
	return (left + time.Millisecond - 1).Truncate(time.Millisecond) + more
}

// receive hands a letter to the host.
func (n *Node) receive(l *letter) {
	switch l.kind {
	case letterMessage:
		n.deliver(&l.msg)
	case letterRequest:
		if n.early(l.request) {
			n.mail.put(*l)
			return
		}
		n.take(l.request)
	case letterRequests:
		for i := range l.requests {
			if r := &l.requests[i]; n.early(r) {
				n.mail.put(letter{kind: letterRequest, request: r})
			} else {
				n.take(r)
			}
		}
	case letterSaved:
		n.saved(l.write, l.err)
	case letterDo:
		l.do(n.now)
	}
}

// early reports whether a read must wait for the next turn. A lease is judged at the moment that
// this turn has read, and the read came later: much later if the process was stopped in between.
func (n *Node) early(r *Request) bool { return r.Kind == raft.InputRead && r.Came > n.now }

// take hands a request to the host.
func (n *Node) take(r *Request) {
	n.work.requests++
	n.waiting[r.handTo(n.host, n.now)] = r
}

// deliver takes a peer's message, unless that direction is cut.
func (n *Node) deliver(m *raft.Message) {
	switch {
	case n.draining != nil:
		return
	case n.cutFrom[m.From]:
		id := trace.EventID{Node: m.From, Boot: m.FromBoot, N: m.ID}
		n.host.Tell(n.now, id, trace.Dropped{Msg: id, Why: trace.DropCut})
		return
	}
	n.work.messages++
	n.Meter.Received(m)
	n.pace.hear(m)
	if _, fromLeader := m.Body.(*raft.AppendEntries); fromLeader {
		n.leaderContact.Store(int64(n.now))
	}
	n.Recorder.Receiving(m)
	n.host.Deliver(n.now, *m, 0)
	n.Recorder.Receiving(nil)
}

// saved takes what the disk says. A disk that failed ends the node.
func (n *Node) saved(id raft.WriteID, err error) {
	if err != nil {
		n.host.SaveFailed(n.now, id, err.Error())
		n.fail(fmt.Errorf("%v could not write to its store: %w", n.id, err))
		return
	}
	n.durable = max(n.durable, id)
	n.host.Saved(n.now, id)
	n.heedRoom(n.now)
}

// step lets the core take what has come, and tells afterwards what its messages met.
func (n *Node) step() {
	n.reportProgress()
	if n.Raft.QuiesceAfter > 0 && n.mustStayAwake() {
		n.host.Unquiesce()
	}
	n.host.Do(n.now)
	if n.changes != nil {
		n.changes.Publish(n.kv)
	}
	for _, d := range n.drops {
		n.host.Tell(n.now, d.msg, trace.Dropped{Msg: d.msg, Why: d.why})
	}
	n.drops = n.drops[:0]
	st := n.host.Node().Status()
	if st != *n.status.Load() {
		n.changed(n.status.Load(), &st)
	}
	n.pace.step(n.now, &st)
	if n.handing != nil && n.handedOver() {
		closeOnce(n.handing)
	}
	if n.draining != nil && (n.durable >= n.asked || n.err != nil) {
		closeOnce(n.draining)
	}
	n.flush()
	n.Recorder.Flush()
}

// changed takes note of how the node stands now.
func (n *Node) changed(was, is *raft.Status) {
	n.follow(is.Leader)
	n.journal.following(is.Leader, is.Term)
	n.skipped(was, is)
	n.Meter.Timeouts(was, is)
	if was.Unlisted != is.Unlisted {
		n.logUnlisted(is.Unlisted)
	}
	if was.Doubtful && !is.Doubtful {
		n.tellTrusted(is)
	}
	if needsNoLeader(was) {
		n.leaderContact.Store(int64(n.now))
	}
	n.Peers.Configure(n.now, is.Config)
	n.status.Store(is)
	n.grown.ring()
}

// skipped logs that the node was so far behind that its ledger now starts at a later entry.
func (n *Node) skipped(was, is *raft.Status) {
	if is.Base.Index > was.Applied && n.ledger() {
		n.Log.Warn("the node lacked entries that the ledger no longer keeps; its ledger now "+
			"begins after them",
			"node", n.id.String(), "had", uint64(was.Applied), "index", uint64(is.Base.Index+1),
			"position", is.Base.Pos)
	}
}

// handedOver reports whether a node that was told to step down has done so.
func (n *Node) handedOver() bool {
	st := n.status.Load()
	return st.Role != raft.Leader && st.Transfer == 0 || st.Stopped || n.err != nil
}

// follow takes note of who leads.
func (n *Node) follow(leader raft.NodeID) {
	if old := n.reign.Load(); leader != 0 && leader != old.leader {
		n.reign.Store(newReign(leader))
		old.end(ErrDeposed)
	}
}

// fail ends the node's service: what waits is unknown, and nothing more is promised.
func (n *Node) fail(err error) {
	n.failing.Do(func() {
		n.err = err
		n.Log.Error("the node has stopped", "node", n.id.String(), "why", err.Error())
		close(n.failed)
		if n.Fatal != nil {
			n.Fatal(err)
		}
	})
	n.host.RefuseHeld(raft.WhySaveFailed)
	for ref, a := range n.waiting {
		n.answer(a, Reply{Answered: trace.Answered{Outcome: raft.OutcomeUnknown,
			Why: raft.WhySaveFailed}})
		delete(n.waiting, ref)
	}
	n.flush()
}

// end is the last act of the loop: everybody who waits is told.
func (n *Node) end() {
	n.tick()
	n.host.RefuseHeld(raft.WhyStopping)
	if n.err == nil {
		n.host.Tell(n.now, trace.EventID{}, trace.Stopped{})
	}
	n.Recorder.Finish()
	stopping := trace.Answered{Outcome: raft.OutcomeRefused, Why: raft.WhyStopping}
	for _, l := range n.mail.close() {
		if l.kind == letterRequest {
			n.answer(l.request, Reply{Answered: stopping})
		}
		for i := range l.requests {
			n.answer(&l.requests[i], Reply{Answered: stopping})
		}
	}
	for _, a := range n.waiting {
		n.answer(a, Reply{Answered: trace.Answered{Outcome: raft.OutcomeUnknown,
			Why: raft.WhyStopping}})
	}
	n.waiting = nil
	n.flush()
}

func closeOnce(c chan struct{}) {
	select {
	case <-c:
	default:
		close(c)
	}
}
