package etcdengine

import (
	"errors"
	"fmt"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
)

// core adapts etcd's raft.RawNode to the host.Engine interface. It has the same inputs and outputs
// as Raftarium's raft.Node, so the simulator and the safety checks treat both engines alike.
//
// etcd randomizes election timeouts with crypto/rand, which cannot be seeded. To stay
// deterministic, core runs its own election timer and calls Campaign when it expires.
type core struct {
	cfg   raft.Config
	fault fault
	node  *etcd.RawNode
	disk  disk
	rand  rng.Rand

	log        log
	confs      []confAt // configurations applied since the snapshot, oldest first
	snapshot   raft.SnapshotRef
	noted      roleState                   // the last reported term, vote, role and leader
	votes      []raft.NodeID               // the votes that this candidate has received
	rejections map[raft.NodeID]raft.Reason // why each candidate's last vote request failed
	commit     raft.Index
	hardCommit raft.Index // the commit index in the last HardState to persist
	doubtful   bool       // whether the store may have lost data before this start
	stopping   bool       // set during a graceful shutdown, to prevent campaigning
	stopped    bool

	ticked   raft.Time // the time up to which the node has been ticked
	deadline raft.Time // when the election timeout expires

	manualElections bool // see raft.Timers

	lastWrite raft.WriteID
	durable   raft.WriteID
	saved     raft.Index
	unsaved   []unsaved
	applies   []raftpb.Message // committed entries that wait until a snapshot is loaded
	applying  []raftpb.Message // entries that the state machine is applying
	arriving  *raft.InstallSnapshot
	install   raft.WriteID // the write that persists a received snapshot; 0 for none
	loading   bool         // whether a received snapshot is being saved or loaded

	requests

	// The fields below are only valid during a call of Step.
	now      raft.Time
	out      *raft.Output
	cause    raft.Ref
	why      raft.Reason // the reason to report for a role change
	received raft.Message
	cutFrom  raft.Index
	newFrom  raft.Index
}

var _ host.Engine = (*core)(nil)

// unsaved is a MsgStorageAppend from etcd that is not durable yet, and the write that persists it.
type unsaved struct {
	write raft.WriteID
	msg   raftpb.Message
}

// heartbeatTicks is the heartbeat interval in etcd ticks.
const heartbeatTicks = 4

func (c *core) tick() raft.Time { return max(c.cfg.Heartbeat/heartbeatTicks, 1) }

// electionTicks returns the minimum election timeout in etcd ticks. It rounds up and adds one tick,
// because the first tick may come immediately.
func (c *core) electionTicks() int { return int(c.cfg.ElectionMin/c.tick()) + 2 }

// Name identifies this engine in the URL of a simulation.
const Name = "etcd"

// New returns an engine that runs etcd's Raft library, starting from the persisted state im.
func New(cfg raft.Config, im raft.Image) (host.Engine, error) { return newCore(cfg, im, noFault) }

// newCore is like New, but injects the fault f for tests.
func newCore(cfg raft.Config, im raft.Image, f fault) (*core, error) {
	c := &core{cfg: cfg, fault: f, snapshot: im.Snapshot, commit: im.Snapshot.Index,
		hardCommit: im.Commit, rejections: map[raft.NodeID]raft.Reason{}, doubtful: im.Doubtful,
		rand:  rng.New(cfg.Seed).Split("election", uint64(cfg.ID)<<32|uint64(cfg.Boot)),
		noted: roleState{term: im.Term, vote: im.Vote}}
	c.log.restore(&im)
	c.saved = c.log.last().Index

	conf, err := snapshotConf(&cfg, im.Snapshot.Config)
	if err != nil {
		return nil, err
	}
	c.confs = []confAt{{im.Snapshot.Index, conf}}
	if c.disk, err = restoredDisk(&im, conf); err != nil {
		return nil, err
	}

	limit := uint64(cfg.MaxBytes)
	if cfg.MaxBatch == 1 {
		limit = 0 // etcd sends one entry per message if the size limit is 0
	}
	c.node, err = etcd.NewRawNode(&etcd.Config{ID: uint64(cfg.ID), Storage: c.disk,
		ElectionTick: c.electionTicks(), HeartbeatTick: heartbeatTicks,
		Applied:       uint64(im.Snapshot.Index),
		MaxSizePerMsg: limit, MaxCommittedSizePerReady: 1 << 20, MaxInflightMsgs: cfg.MaxInflight,
		PreVote: cfg.PreVote, CheckQuorum: cfg.CheckQuorum, DisableProposalForwarding: true,
		AsyncStorageWrites: true, StepDownOnRemoval: true, Logger: silent{}})
	return c, err
}

// Step implements host.Engine.
func (c *core) Step(now raft.Time, in []raft.Input, out *raft.Output) {
	defer c.convertPanic()

	out.Reset()
	started := c.out != nil
	c.now, c.out, c.cutFrom, c.newFrom = now, out, 0, 0
	if !started {
		c.start()
	}

	c.tickFollower()
	for i := range in {
		c.cause, c.why = in[i].Ref, raft.WhyAsked
		if c.stopped {
			c.refuseStopped(&in[i])
			continue
		}
		c.handleInput(&in[i])
		if !c.stopped {
			c.processReady()
		}
	}

	c.cause, c.why = 0, raft.WhyElectionTimeout
	if !c.stopped {
		c.timers()
		c.processReady()
		c.answerReads()
	}

	c.finishWrite()
	out.Wake = c.wake()
}

// start initializes the timers. If the store found a torn write at startup, the node may have lost
// data that it had acknowledged (NoteDoubtful). etcd assumes that a torn write was never
// acknowledged and carries on normally, so start immediately reports the node as recovered
// (NoteTrusted).
func (c *core) start() {
	c.ticked, c.deadline = c.now, c.now+c.randomTimeout()
	if c.doubtful {
		c.note(raft.Note{Kind: raft.NoteDoubtful, Why: raft.WhyStarted, Index: c.log.last().Index})
		c.note(raft.Note{Kind: raft.NoteTrusted, Why: raft.WhyStarted, Index: c.log.last().Index})
	}
}

// convertPanic is deferred to convert a panic in etcd's library to raft.Broken, which the host
// reports as a violated invariant.
func (c *core) convertPanic() {
	switch p := recover().(type) {
	case nil:
	case string:
		panic(raft.Broken{Node: c.cfg.ID, What: "etcd's core gives up: " + p})
	default:
		panic(p)
	}
}

func (c *core) handleInput(in *raft.Input) {
	switch in.Kind {
	case raft.InputReceive:
		if in.Err == "" {
			c.receive(&in.Message)
		}
	case raft.InputPropose:
		c.propose(in.Data)
	case raft.InputCampaign:
		c.must(c.node.Campaign())
	case raft.InputSaved:
		c.handleSaved(in.Write)
	case raft.InputSaveFailed:
		c.stop()
	case raft.InputApplied:
		c.handleApplied(in.Index)
	case raft.InputSnapshotted:
		c.snapshotted(*in.Snapshot)
	case raft.InputChunk:
		c.sendSnapshot(in.Chunk)
	case raft.InputInstalled:
		c.loading = false
	case raft.InputStepDown:
		c.stopping = true
		if c.leads() && c.transferring.to == 0 {
			c.transferTo(c.transferTarget(c.conf()))
		}
	case raft.InputRead:
		c.read()
	case raft.InputTransfer:
		c.transfer(in.Peer)
	case raft.InputChange:
		c.change(in.Change)
	}
}

// must panics with raft.Broken if err is not nil. It ignores ErrStepPeerNotFound, which is normal
// for messages from removed members.
func (c *core) must(err error) {
	if err != nil && !errors.Is(err, etcd.ErrStepPeerNotFound) {
		panic(raft.Broken{Node: c.cfg.ID, What: fmt.Sprintf("etcd's core fails: %v", err)})
	}
}

func (c *core) leads() bool { return c.node.BasicStatus().RaftState == etcd.StateLeader }

// randomTimeout returns a random election timeout from the seeded generator.
func (c *core) randomTimeout() raft.Time {
	return raft.Time(c.rand.Between(int64(c.cfg.ElectionMin), int64(c.cfg.ElectionMax)))
}

// tickFollower advances etcd's election clock on a non-leader without starting an election. etcd
// needs that clock because it rejects vote requests for one election timeout after it last heard
// from the leader.
func (c *core) tickFollower() {
	if c.leads() {
		return
	}
	c.ticked = max(c.ticked, c.now-raft.Time(2*c.electionTicks())*c.tick())
	for ; c.ticked+c.tick() <= c.now; c.ticked += c.tick() {
		c.node.TickQuiesced()
	}
}

// timers ticks a leader, starts an election if the timeout has expired, and expires requests. After
// a pause, a leader receives at most one heartbeat interval's worth of missed ticks. This mimics
// real programs, whose time.Ticker drops missed ticks.
func (c *core) timers() {
	c.ticked = max(c.ticked, c.now-heartbeatTicks*c.tick())
	for c.leads() && c.ticked+c.tick() <= c.now {
		c.ticked += c.tick()
		c.node.Tick()
		c.processReady()
	}
	if !c.leads() && c.now >= c.deadline && !c.stopping && !c.manualElections {
		c.deadline = c.now + c.randomTimeout()
		c.must(c.node.Campaign())
	}
	c.requestTimers()
}

func (c *core) wake() raft.Time {
	const never = raft.Time(1) << 62
	switch {
	case c.stopped:
		return never
	case c.leads():
		return c.ticked + c.tick()
	case c.stopping, c.manualElections:
		return min(never, c.nextReadDeadline())
	}
	return min(c.deadline, c.nextReadDeadline())
}

func (c *core) stop() {
	c.note(raft.Note{Kind: raft.NoteStopped, Why: raft.WhySaveFailed})
	c.stopped, c.out.Send = true, c.out.Send[:0]
	c.dropRequests(raft.WhySaveFailed)
}

// Status implements host.Engine.
func (c *core) Status() raft.Status {
	st, conf := c.node.BasicStatus(), c.conf()
	return raft.Status{ID: c.cfg.ID, Boot: c.cfg.Boot, Role: c.role(&st), Term: raft.Term(st.Term),
		Vote: raft.NodeID(st.Vote), Leader: raft.NodeID(st.Lead), Commit: c.commit,
		Applied: raft.Index(st.Applied), Last: c.log.last(), Saved: c.saved, Base: c.log.base,
		Snapshot: c.snapshot, Waiting: len(c.proposals), Reads: len(c.reads), Config: conf.Pack(),
		Joint: conf.Joint(), Transfer: c.transferring.to, Stopped: c.stopped}
}

// MarkAt implements host.Engine.
func (c *core) MarkAt(i raft.Index) (raft.Mark, bool) { return c.log.mark(i) }
