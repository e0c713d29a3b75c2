package loop

import (
	"context"
	"log/slog"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/history/historyfile"
	"github.com/raftarium/raftarium/server/internal/events/stream"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Config has what a node needs.
type Config struct {
	Raft    raft.Config // with the number of this incarnation
	Store   store.Store
	Machine machine.StateMachine
	Peers   *peers.Peers // New sets the functions by which it reaches the node
	Meter   *metrics.Meter
	Log     *slog.Logger
	Clock   func() raft.Time

	SnapshotEvery uint64 // applied entries between snapshots
	SnapshotBytes uint64 // bytes of the log between snapshots
	RetainBytes   uint64 // of a ledger, see server.Config
	RetainAge     time.Duration
	Withhold      bool     // leave values out of the stream of events
	Cut           wire.Cut // the links that are cut from the first message on

	Dir string   // the data directory; empty for a store in memory
	FS  store.FS // holds Dir
	// Past keeps the important events there; nil for a store in memory.
	Past *historyfile.File
	// Space returns the size of the disk that holds the data and its free space, in bytes.
	Space   func() (size, free uint64, err error)
	Further bool // the server has another group, which is its first
	// Fatal is called when the node has stopped by itself; it may be nil.
	Fatal func(err error)
}

// New returns a node with what was saved in im. Nothing runs before Start.
func New(c *Config, im *raft.Image) (*Node, error) {
	n := &Node{Config: c, id: c.Raft.ID, mail: newMailbox(), failed: make(chan struct{}),
		quit: make(chan struct{}), ended: make(chan struct{}), waiting: map[raft.Ref]*Request{},
		cutFrom: map[raft.NodeID]bool{}}
	n.Recorder = &stream.Recorder{Withhold: c.Withhold, Past: recalled(c),
		Core: func() *raft.Node { return n.host.Node() }, Last: func() (trace.EventID, raft.Time) {
			return trace.EventID{Node: n.id, Boot: c.Raft.Boot, N: n.host.Events()}, n.now
		}}
	cfg := c.Raft
	opt := host.Options{Store: c.Store.Kind(), Restart: im.Term > 0,
		SnapshotEvery: c.SnapshotEvery, SnapshotBytes: c.SnapshotBytes, Batch: true,
		FirstAnswers: true,
		RetainBytes:  c.RetainBytes, RetainAge: raft.Time(c.RetainAge.Microseconds())}
	if c.Store.Kind() == store.KindMemory {
		opt.LongestLog = c.SnapshotBytes / 4 // the store must hold two snapshots beside the log
	}
	if m, ok := c.Machine.(machine.Freer); ok {
		cfg.Frees = m.Frees
		n.room.space = c.Space
	}
	if n.ledger() {
		// The bodies stay in the log alone, and who is behind it begins where it does.
		opt.SnapshotEvery, cfg.Trailing = 0, 0
	}
	n.journal = newJournal(c, func() raft.Packed { return n.status.Load().Config })
	var outside host.Env = env{n}
	if st, ok := c.Store.(store.Receiver); ok {
		outside = receivingEnv{env{n}, st}
	}
	h, err := host.New(cfg, opt, *im, nil, newHosted(c.Machine, c.Store, &n.work), outside)
	if err != nil {
		return nil, err
	}
	n.host = h
	n.keepChanges()
	status := h.Node().Status()
	n.status.Store(&status)
	c.Meter.Timeouts(&raft.Status{}, &status)
	n.progress, _ = c.Store.(progressCounter)
	n.reign.Store(newReign(status.Leader))
	c.Peers.Deliver = func(m raft.Message) bool {
		return n.mail.put(letter{kind: letterMessage, msg: m})
	}
	c.Peers.Disconnected = n.connectionLost
	c.Peers.Post, c.Peers.Lost, c.Peers.Unsent, c.Peers.Silent = n.Post, n.lost, n.unsent, n.unheard
	return n, nil
}

// ledger reports whether the node runs a ledger.
func (n *Node) ledger() bool { return n.Machine.Name() == "ledger" }

// Start lets the node take part.
func (n *Node) Start(im *raft.Image) {
	n.disk = newDiskWorker()
	n.saves = store.NewCommitter(n.Store, func(id raft.WriteID, err error) {
		n.mail.put(letter{kind: letterSaved, write: id, err: err})
	})
	n.saves.Observe(n.journal.saved)
	n.cutOff(&n.Cut)
	n.Peers.Configure(n.now, n.status.Load().Config)
	n.tick()
	n.host.Start(n.now, im)
	go n.run()
	n.watching.Go(n.watchLeader)
	n.watching.Go(n.watchSpace)
	if n.changes != nil {
		n.watching.Go(func() { n.changes.Run(n.quit) })
	}
	if r, ok := n.Store.(reserver); ok {
		n.watching.Go(func() { n.keepRoom(r) })
	}
}

// StepDown hands leadership over, if the node leads, and waits until another has taken it or it is
// seen that none does; or until ctx ends.
func (n *Node) StepDown(ctx context.Context) {
	handed := make(chan struct{})
	n.Do(ctx.Done(), func(raft.Time) {
		n.host.StepDown()
		n.handing = handed
	})
	select {
	case <-handed:
	case <-n.failed: // it does nothing any more
	case <-ctx.Done():
	}
}

// Stop waits until all that the node has begun to save is saved, or ctx ends, and ends the loop.
func (n *Node) Stop(ctx context.Context) {
	saved := make(chan struct{})
	n.Do(ctx.Done(), func(raft.Time) { n.draining = saved })
	select {
	case <-saved:
	case <-ctx.Done():
	}
	close(n.quit)
	<-n.ended
}

// Flush waits for the disk, after stop.
func (n *Node) Flush() {
	n.saves.Close()
	n.disk.close()
	n.watching.Wait()
	n.keepPast()
}
