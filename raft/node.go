package raft

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft/rng"
)

// Node is one Raft server. It is made by New, moved by Step and read by Status; it does nothing by
// itself. It is not safe for use by several goroutines at once.
type Node struct {
	cfg   Config
	rules *Rules
	rand  rng.Rand

	// What Figure 2 calls persistent state; it leads the disk by the writes that are under way.
	term Term
	vote NodeID
	log  log

	role     Role
	leader   NodeID // of the current term; 0 for nobody known
	commit   Index
	applying Index // handed out to be applied
	applied  Index // applied, as the host says
	queued   Index // see InputQueued
	snapshot SnapshotRef

	configs []configAt // of the log, the newest last; see configs.go
	ballots []ballot   // of the campaign under way
	// learnersAsked says that a vote is doubtful, so that learners are asked too.
	learnersAsked bool
	// needed says that this server, a learner, has refused a candidate whose log is behind its own:
	// the voters may have lost what it holds, and then nobody else can win. It is cleared when a
	// leader is known and, with Config.LimitCampaigns, when a removed server starts a campaign.
	needed  bool
	peers   []progress
	waiting []proposal // not yet committed, in order of their index

	incoming   incoming // a snapshot on its way in
	installing bool     // a whole snapshot is being saved and loaded
	refused    refused  // a snapshot that the machine cannot read

	change   *changing // leader: a change of the configuration under way
	transfer transfer

	reads     []read  // leader: reads that wait for a round
	asks      []ask   // others: reads that wait for the leader's index
	readies   []ready // reads that wait for the machine
	readSeq   uint64
	askLeader bool
	round     uint64    // leader: the newest round of heartbeats
	rounds    []roundAt // those whose answers are waited for
	leaseFrom Time      // when the newest round that a quorum answered was sent; 0 for none
	leaseBase Time      // the timeout from which the lease that began at leaseFrom is derived
	leaseHold Index     // no lease before this is committed

	doubtful bool // see doubt.go
	forgot   bool // see forgot.go
	listenTo Time // having forgotten, it takes no part in elections before
	// The ends of the logs that it has heard of since: the most current one that was saved, and
	// those that may not have been.
	heardLog     Mark
	heardFrom    NodeID // the server that has heardLog
	heardUnsaved []unsavedLog
	doubtTerm    Term
	doubtFrom    NodeID
	doubtUntil   Index
	doubtProven  Index
	caution      caution // see caution.go
	startTerm    Term    // the term at the start of this incarnation; see reelect.go
	lastLed      Mark    // the end of the log when this incarnation last stepped down as leader

	preferAt   Time // not before this another preferred server is looked for
	preferWait Time

	electionAt  Time   // when to stand for election; unless leader
	deadlineOf  NodeID // whose word began the time-out that runs
	heardAt     Time   // when the leader of this term last sent word
	promisedTo  Time   // with leases: until then it votes for nobody
	heartbeatAt Time   // leader: when to send word
	beatLast    Index  // leader: the last index at the last heartbeat
	quorumAt    Time   // leader: when to count who was heard

	manualElections bool // see Timers
	requestedAt     Time // when a requested campaign that had to wait for a lease starts

	adaptation adaptation // see timeouts.go
	latency    latency    // see latency.go
	quiescence quiescence // see quiesce.go

	succession   succession   // see backoff.go
	slowness     slowness     // see slowleader.go
	diskProbe    diskProbe    // see slowleader.go
	ownMachine   ownMachine   // see slowmachine.go
	availability availability // see availability.go
	deletion     deletion     // see deleted_log.go

	lastWrite  WriteID
	durable    WriteID
	hardWrite  WriteID // the last write that changed term or vote
	cutWrite   WriteID // the newest write of what the last cut took away
	writeSince Time    // when the oldest write under way was asked for
	startLast  Index   // where the log ended at the start
	cutLast    Index   // the highest index that was ever cut off
	held       []heldMessage

	room // on the disks, here and at the members

	started  bool
	stopping bool // gives way: does not stand for election any more
	leaving  bool // see InputLeave
	stopped  bool

	joining    InputKind // the last of the inputs in join.go
	deferredIn Term      // the term in which a requested campaign was deferred, or 0

	// During a step.
	now     Time
	out     *Output
	cause   Ref
	cutFrom Index          // lowest index truncated in this step; 0 for none
	newFrom Index          // lowest index appended in this step; 0 for none
	acks    [2]ack         // see acknowledge
	formed  *AppendEntries // the last append of this step, for the next member that stands alike
	matches [2][]Index     // see roomToCount
	bodies  bodies

	// unreadable says that the message completes a snapshot that the machine cannot read.
	unreadable bool
}

// proposal is a client's wish that is in the log and not yet committed.
type proposal struct {
	index Index
	term  Term
	ref   Ref
}

// ack is an acknowledgement that will leave with the end of the step.
type ack struct {
	leader NodeID // 0 for none
	term   Term
	match  Index
	round  uint64
	need   WriteID
	cause  Ref
}

// New gives a node that goes on from what it had saved. A fresh node has the zero Image. The errors
// say what is wrong with the configuration or why the image cannot be what a node saved.
func New(cfg Config, image Image) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if err := image.validate(); err != nil {
		return nil, fmt.Errorf("raft: restoring %v: %w", cfg.ID, err)
	}
	cfg = cfg.WithFixes()
	cfg.Members, cfg.Adaptive = slices.Clone(cfg.Members), cfg.Adaptive && cfg.PreVote
	n := &Node{
		cfg: cfg, rules: cfg.Rules,
		rand: rng.New(cfg.Seed).Split("election", uint64(cfg.ID)<<32|uint64(cfg.Boot)),
		term: image.Term, vote: image.Vote, log: newLog(&image),
		applying: image.Snapshot.Index, applied: image.Snapshot.Index, snapshot: image.Snapshot,
		doubtful: image.Doubtful || image.Forgot, forgot: image.Forgot, startTerm: image.Term,
	}
	if n.rules == nil {
		n.rules = Standard()
	}
	if cfg.Adaptive && cfg.ElectionMin != DefaultMinTimeout {
		n.latency.plain = &Timing{MinTimeout: cfg.ElectionMin}
	}
	n.startLast, n.commit = n.log.lastIndex(), n.rules.CommitAtStart(image.Snapshot.Index)
	n.readSeq = n.rules.FirstQuestion(cfg.Boot)
	if err := n.restoreConfigs(&image); err != nil {
		return nil, fmt.Errorf("raft: restoring %v: %w", cfg.ID, err)
	}
	n.role = n.restingRole()
	return n, nil
}

func (im *Image) validate() error {
	if s := im.Snapshot; s.Index < im.Base.Index {
		return fmt.Errorf("the log begins after index %d, but no snapshot reaches that far "+
			"(newest: %d)", im.Base.Index, s.Index)
	}
	m := im.Base
	for i, e := range im.Entries {
		if e.Index != m.Index+1 || e.Term < m.Term {
			return fmt.Errorf("entry %d of the log has index %d and term %d, but follows index "+
				"%d and term %d",
				i, e.Index, e.Term, m.Index, m.Term)
		}
		if e.Away > 0 && (e.Kind == EntryConfig || len(im.Digests) != len(im.Entries)) {
			return fmt.Errorf("entry %d of the log has neither its body nor a digest", i)
		}
		m = Mark{Index: e.Index, Term: e.Term}
	}
	if m.Index < im.Snapshot.Index {
		return fmt.Errorf("the log ends at %d, before the snapshot at %d", m.Index,
			im.Snapshot.Index)
	}
	if m.Term > im.Term || im.Snapshot.Term > im.Term {
		return fmt.Errorf("the log ends in term %d, above the saved term %d", m.Term, im.Term)
	}
	return nil
}

// Clone copies a node at rest. The copy goes on by itself; entries are shared, as nobody changes
// them.
func (n *Node) Clone() *Node {
	c := *n
	c.log = n.log.clone()
	c.ballots = slices.Clone(n.ballots)
	c.heardUnsaved = slices.Clone(n.heardUnsaved)
	c.peers = slices.Clone(n.peers)
	for i := range c.peers {
		c.peers[i].inflight = slices.Clone(n.peers[i].inflight)
	}
	c.succession.failures = slices.Clone(n.succession.failures)
	c.waiting = slices.Clone(n.waiting)
	c.held = slices.Clone(n.held)
	c.configs = slices.Clone(n.configs)
	c.reads, c.asks = slices.Clone(n.reads), slices.Clone(n.asks)
	c.readies = slices.Clone(n.readies)
	c.rounds = slices.Clone(n.rounds)
	if n.change != nil {
		ch := *n.change
		ch.newcomers = slices.Clone(ch.newcomers)
		c.change = &ch
	}
	c.out, c.matches, c.bodies = nil, [2][]Index{}, bodies{}
	return &c
}

// Step takes everything that has happened to a node and says in out, which it empties first, what
// follows. now never goes back.
func (n *Node) Step(now Time, in []Input, out *Output) {
	out.Reset()
	n.now, n.out, n.cutFrom, n.newFrom, n.formed = now, out, 0, 0, nil
	n.claimed = 0
	if n.cfg.Adaptive {
		n.detectStall()
	}
	if !n.started {
		n.start()
	}
	for i := range in {
		n.cause = in[i].Ref
		if n.stopped {
			n.takeStopped(&in[i])
		} else {
			n.take(&in[i])
		}
	}
	n.cause = 0
	if !n.stopped {
		n.timers()
		n.lead()
		n.sendAck(&n.acks[0])
		n.sendAck(&n.acks[1])
		n.handOut()
		if len(n.readies) > 0 {
			n.finishReads()
		}
		n.finishWrite()
		if len(n.held) > 0 {
			n.release()
		}
		if n.cfg.KeepBytes > 0 {
			n.shed()
		}
	} else {
		n.finishWrite() // if this step has asked for one before it stopped the node
	}
	if n.cfg.SelfCheck {
		n.checkPeers()
	}
	out.Wake = n.wake()
	if n.cfg.Adaptive {
		n.noteTimeout()
		n.adaptation.wakeAt, n.latency.echoTo = out.Wake, 0
	}
	n.out = nil
}

// start is the first step of an incarnation.
func (n *Node) start() {
	n.started = true
	if n.confIndex() > 0 {
		n.note(Note{Kind: NoteConfigured, Why: WhyStarted, Index: n.confIndex(),
			Config: n.packed()})
	}
	if n.role == Learner {
		n.rest(WhyStarted, 0)
	}
	n.beginInDoubt()
	if n.cfg.LeaseReads { // it may have told a leader so before it went down
		n.promisedTo = n.now + n.promiseAtStart()
	}
	n.setDeadline(0, WhyStarted)
}

// lead does, at the end of a step, what a leader does: it forms the messages, each peer's once.
func (n *Node) lead() {
	n.cause = 0
	if n.role != Leader {
		n.sendAsks()
		return
	}
	n.abandonWithoutIntactQuorum()
	n.beginReads()
	if n.transfer.active() {
		n.steerTransfer()
	}
	n.steerChange()
	n.sendAll()
	n.settlePeers()
	n.leaveWhenRemoved()
}

// take dispatches one input. What depends on the role is decided in the functions that it calls.
func (n *Node) take(in *Input) {
	if n.cfg.QuiesceAfter > 0 && n.wakes(in) {
		n.stayAwake(WhyHasWork)
	}
	switch in.Kind {
	case InputReceive:
		n.unreadable = in.Err != ""
		n.receive(&in.Message)
	case InputPropose:
		n.propose(in.Data)
	case InputCampaign:
		n.campaignAsked()
	case InputSaved:
		n.saved(in.Write)
	case InputSaveFailed:
		n.lastWord(WhySaveFailed)
		n.stop(WhySaveFailed)
	case InputApplied:
		n.machineApplied(in.Index)
	case InputQueued:
		n.queued = max(n.queued, in.Index)
		if n.installing && in.Index == n.snapshot.Index {
			n.installing, n.applying = false, in.Index
		}
	case InputSnapshotted:
		n.snapshotted(*in.Snapshot)
	case InputCompact:
		if !n.installing {
			n.stopRetaining(WhyAsked)
			n.compactLog(0)
		}
	case InputLowSpace:
		if !n.installing {
			n.stopRetaining(WhyDiskFull)
			n.compactLog(0)
		}
	case InputServedReads:
		n.machineServedReads(in.Took)
	case InputMachineBusy:
		n.machineWasBusy(in.Took)
	case InputStuckRead:
		n.probeMachines()
	case InputChunk:
		n.sendChunk(in.Chunk)
	case InputInstalled:
		n.installed(*in.Snapshot)
	case InputLeave:
		n.leaving = true
	case InputStepDown:
		n.stepDown()
	case InputFull, InputRoom:
		n.roomChanged(in.Kind == InputFull)
	case InputShort:
		n.roomShort(in.Spare)
	case InputLogDeleted:
		n.deletion = deletion{own: true, seen: true}
	case InputUnsent:
		n.unsent(in.Peer)
	case InputProgress:
		n.latency.progressAt = n.now
	case InputRead:
		n.readAsked()
	case InputTransfer:
		n.transferAsked(in.Peer, WhyAsked)
	case InputChange:
		n.changeAsked(in.Change)
	case InputPeerEmpty, InputAbstain, InputJoin, InputSuspend, InputFound, InputStandIn:
		n.takeJoining(in)
	}
}

// stepDown gives leadership to whoever is best, if anybody is, and stands for no election any more
// (thesis 3.10).
func (n *Node) stepDown() {
	n.stopping = true
	if n.role == Leader && !n.transfer.active() {
		if p := n.bestPeer(); p != nil && n.mayTransfer(p.id) == WhyNone {
			n.cause = 0
			n.transferAsked(p.id, WhyStopping)
			return
		}
	}
	if n.role == Leader && n.transfer.active() {
		return
	}
	if n.role != n.restingRole() {
		n.becomeFollower(n.term, 0, WhyStopping)
	}
}

// takeStopped refuses what waits for an answer: a stopped node does nothing.
func (n *Node) takeStopped(in *Input) {
	switch in.Kind {
	case InputPropose, InputRead, InputTransfer, InputChange:
		n.answer(Answer{Ref: in.Ref, Outcome: OutcomeRefused, Why: WhyStopping})
	}
}

func (n *Node) note(note Note) {
	note.Cause = n.cause
	n.out.Notes = append(n.out.Notes, note)
}

// newNote is note for what is noted all the time: it gives the note's place, to be filled in.
func (n *Node) newNote(kind NoteKind) *Note {
	k := len(n.out.Notes)
	if k == cap(n.out.Notes) {
		n.out.Notes = slices.Grow(n.out.Notes, 1)
	}
	n.out.Notes = n.out.Notes[:k+1]
	t := &n.out.Notes[k]
	if t.Kind != 0 { // Reset has emptied it, unless the host has cut the slice itself
		*t = Note{}
	}
	t.Kind, t.Cause = kind, n.cause
	return t
}

func (n *Node) answer(a Answer) { n.out.Answers = append(n.out.Answers, a) }

// stop ends the node: it will promise nothing more.
func (n *Node) stop(why Reason) {
	n.note(Note{Kind: NoteStopped, Why: why})
	n.stopped, n.held = true, nil
	n.dropProposals(why)
	n.dropReads(why)
	n.dropReadies(why)
	n.dropSteering()
}
