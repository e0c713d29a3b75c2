package lab

import (
	"context"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// driver runs a fault script against a cluster. Scripts react to the program's behaviour, so the
// driver records each command with its time. The run can then be replayed and shrunk from the
// recorded commands, without the script.
type driver struct {
	*Lab
	*cluster
	ctx     context.Context
	run     *Run
	rand    rng.Rand
	timeout raft.Time
	written []int64
	// onlyCrashes makes the script continue after any violation except a crash of the program. It
	// is set for the trial run.
	onlyCrashes bool
	reveals     int // number of calls to revealLog for servers suspected of losing entries
}

// key is the only key that the lab's clients write and read.
const key = "x"

// maxWrites limits the writes in a run. It keeps logs short enough for a program that repairs only
// one entry per heartbeat.
const maxWrites = 50

func (l *Lab) newDriver(ctx context.Context, c *cluster, r *Run) *driver {
	c.KeepActions()
	return &driver{Lab: l, cluster: c, ctx: ctx, run: r, timeout: l.Timeout,
		rand: rng.New(r.Config.Seed).Split("script", 0)}
}

// finish stores the recorded commands and the end time in the run.
func (d *driver) finish() {
	d.run.Actions = d.Actions()
	for i := range d.run.Actions {
		d.run.Actions[i].Events = 0 // a replay schedules commands by time, not by event count
	}
	d.run.End.At = d.Now() + 1
}

func (d *driver) stopped() bool {
	f := d.finding()
	if d.ctx.Err() != nil || d.session.OverBudget() {
		return true
	}
	return f != nil && (!d.onlyCrashes || f.Rule.Kind == verdict.Crash)
}

func (d *driver) coinFlip() bool { return d.rand.Below(2) == 0 }

func (d *driver) between(lo, hi int) int { return int(d.rand.Between(int64(lo), int64(hi))) }

// runUntil runs the cluster until done returns true or limit has elapsed, and reports whether done
// returned true. In that case it also runs the remaining events of the current microsecond, so that
// the next command gets a later timestamp than all events so far.
func (d *driver) runUntil(limit raft.Time, done func() bool) bool {
	deadline, reached := d.Now()+limit, done()
	for !reached && !d.stopped() && d.step(deadline) {
		reached = done()
		id := d.session.Judge.TakeSuspect()
		if id != 0 && !reached && d.reveals < 2 && !d.onlyCrashes {
			d.reveals++
			d.runUntil(0, func() bool { return true })
			d.revealLog(id)
		}
	}
	for next := d.Now() + 1; reached && !d.stopped() && d.step(next); {
	}
	return reached && !d.stopped()
}

func (d *driver) wait(span raft.Time) { d.runUntil(span, func() bool { return false }) }

// await runs the cluster until an event matches, and returns that event. It returns nil on timeout.
func (d *driver) await(limit raft.Time, match func(*trace.Event) bool) (found *trace.Event) {
	outer := d.observe
	d.observe = func(ev *trace.Event) {
		if outer != nil {
			outer(ev)
		}
		if found == nil && match(ev) {
			copied := *ev
			found = &copied
		}
	}
	defer func() { d.observe = outer }()
	if !d.runUntil(limit, func() bool { return found != nil }) {
		return nil
	}
	return found
}

// sends returns a predicate that matches the sending of a message of one of the given classes. A
// from or to of 0 matches any server.
func sends(from, to raft.NodeID, classes ...trace.Class) func(*trace.Event) bool {
	return func(ev *trace.Event) bool {
		b, ok := ev.Body.(trace.Sent)
		if !ok {
			return false
		}
		isFromSender := from == 0 || b.Message.From == from
		isToReceiver := to == 0 || b.Message.To == to
		return isFromSender && isToReceiver && slices.Contains(classes, trace.ClassOf(&b.Message))
	}
}

func (d *driver) command(cmd trace.Command) {
	if !d.stopped() {
		d.do(cmd)
	}
}

func (d *driver) nodeCommand(kind trace.CommandKind, id raft.NodeID) {
	d.command(trace.Command{Kind: kind, Node: id})
}

// servers returns the IDs of all servers except the given ones.
func (d *driver) servers(except ...raft.NodeID) []raft.NodeID {
	var ids []raft.NodeID
	for id := raft.NodeID(1); int(id) <= d.run.Config.Nodes; id++ {
		if !slices.Contains(except, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// randomServer returns a random server that is not in except. It returns S1 if all are excluded.
func (d *driver) randomServer(except ...raft.NodeID) raft.NodeID {
	ids := d.servers(except...)
	if len(ids) == 0 {
		return 1
	}
	return ids[d.rand.Below(int64(len(ids)))]
}

// leader returns the leader of the highest term, or 0. If the lab does not recognise the
// program's elections, it falls back to the server that last acknowledged a write.
func (d *driver) leader() raft.NodeID {
	if id := d.session.Judge.Leader(); id != 0 || d.seesElections() {
		return id
	}
	return d.session.Acknowledger
}

// seesElections reports whether the lab recognises both candidates and leaders.
func (d *driver) seesElections() bool { return d.Dialect.Votes && d.session.Judge.SeesLeaders() }

// awaitLeader waits for a leader other than old and returns it. It returns 0 on timeout.
func (d *driver) awaitLeader(old raft.NodeID) raft.NodeID {
	if d.runUntil(8*d.timeout, func() bool { return d.leader() != 0 && d.leader() != old }) {
		return d.leader()
	}
	return 0
}

// write sends a write with a new, unique value to a server, and returns the value.
func (d *driver) write(at raft.NodeID) int64 {
	value := engine.FirstValue + int64(len(d.written))
	d.written = append(d.written, value)
	d.command(trace.Command{Kind: trace.CommandPropose, Node: at, Key: key,
		Value: strconv.FormatInt(value, 10)})
	return value
}

// clientDelay is slightly longer than a client's request takes to reach its server.
const clientDelay = 9 * raft.Millisecond

// writeN sends n writes to a server, waits until they have arrived, and returns the last value.
func (d *driver) writeN(at raft.NodeID, n int) (last int64) {
	writes := d.Replicates || d.onlyCrashes
	if d.exercise != nil {
		writes = d.exercise.Replicates
	}
	for i := 0; i < n && len(d.written) < maxWrites && writes; i++ {
		last = d.write(at)
		d.wait(raft.Millisecond)
	}
	d.wait(clientDelay)
	return last
}

// commit sends n writes to a server, and waits until the last write is committed.
func (d *driver) commit(at raft.NodeID, n int) {
	if last := d.writeN(at, n); last != 0 {
		d.runUntil(2*d.timeout, func() bool { return d.session.Done(last) })
	}
}

func (d *driver) read(at raft.NodeID) {
	if d.Replicates && d.hasReads() {
		d.command(trace.Command{Kind: trace.CommandRead, Node: at, Key: key})
	}
}

// isolate partitions the network into two groups: the given servers, and all other servers.
func (d *driver) isolate(ids ...raft.NodeID) {
	d.command(trace.Command{Kind: trace.CommandPartition,
		Groups: [][]raft.NodeID{ids, d.servers(ids...)}})
}

func (d *driver) heal() { d.command(trace.Command{Kind: trace.CommandHealAll}) }

// cutOutbound cuts the links from one server to the given servers. The reverse links keep working.
func (d *driver) cutOutbound(from raft.NodeID, to ...raft.NodeID) {
	for _, id := range to {
		d.command(trace.Command{Kind: trace.CommandCut, From: from, To: id})
	}
}

// handleMessages holds or releases the matching in-flight messages. A from or to of 0 matches any
// server.
func (d *driver) handleMessages(act trace.HandAct, from, to raft.NodeID, classes ...trace.Class) {
	d.command(trace.Command{Kind: trace.CommandMessage, From: from, To: to,
		Hand: trace.Handling{Act: act, Classes: trace.ClassesOf(classes...)}})
}

// holdCopy duplicates a message that was just sent, and holds the copy back until it is released.
func (d *driver) holdCopy(sent *trace.Event) {
	hand := trace.Handling{Act: trace.HandDuplicate, Message: sent.ID}
	d.command(trace.Command{Kind: trace.CommandMessage, Hand: hand})
	for i := range d.buffer {
		if b, ok := d.buffer[i].Body.(trace.Duplicated); ok {
			hand.Act, hand.Copy = trace.HandHold, b.Copy
		}
	}
	if hand.Act == trace.HandHold {
		d.command(trace.Command{Kind: trace.CommandMessage, Hand: hand})
	}
}

// roundTrip is slightly longer than a round trip between two servers.
const roundTrip = 10 * raft.Millisecond

// release delivers the messages that are held for a server, and waits for that server's reply.
func (d *driver) release(to raft.NodeID) {
	d.handleMessages(trace.HandRelease, 0, to)
	d.await(roundTrip, sends(to, 0, trace.ClassAppendReply, trace.ClassVoteReply,
		trace.ClassSnapshotReply))
}

// crashAndRestart kills a server and restarts it. It does nothing if the program persists no state.
func (d *driver) crashAndRestart(id raft.NodeID) {
	if d.Persists {
		d.nodeCommand(trace.CommandKill, id)
		d.nodeCommand(trace.CommandRestart, id)
		d.wait(raft.Millisecond)
	}
}

// campaign forces a server to start an election. The timers of a program that runs in real time
// cannot be forced, so in that case campaign waits for the election timeout.
func (d *driver) campaign(id raft.NodeID) {
	if d.isRealTime() {
		d.await(3*d.timeout, sends(id, 0, trace.ClassVote, trace.ClassPreVote))
	} else {
		d.nodeCommand(trace.CommandCampaign, id)
	}
}

// revealLog forces a server to campaign. Its vote requests then disclose its last log entry, which
// lets the judge check whether the server has lost entries.
func (d *driver) revealLog(id raft.NodeID) {
	if d.isRealTime() {
		d.isolate(id)
		defer d.heal()
	}
	d.campaign(id)
}

// elect tries up to three times to get a server elected, and reports whether it is now the leader.
func (d *driver) elect(id raft.NodeID) bool {
	for range 3 {
		if d.leader() == id {
			break
		}
		d.campaign(id)
		d.runUntil(d.timeout/3, func() bool { return d.leader() == id })
	}
	return d.leader() == id
}

// replaceLeader elects a successor to the isolated leader old, if possible the preferred server. It
// returns the new leader, or 0 on timeout.
func (d *driver) replaceLeader(old, preferred raft.NodeID) raft.NodeID {
	if d.elect(preferred) {
		return preferred
	}
	return d.awaitLeader(old)
}

// endFaults resumes or restarts all servers, restores all links, and releases all held messages.
func (d *driver) endFaults() {
	d.resumeThreads()
	d.heal()
	for _, id := range d.servers() {
		d.nodeCommand(trace.CommandResume, id)
		d.nodeCommand(trace.CommandRestart, id)
	}
	for _, link := range d.session.AbnormalLinks() {
		d.command(trace.Command{Kind: trace.CommandLink, From: link[0], To: link[1],
			Link: normalLink})
	}
	d.handleMessages(trace.HandRelease, 0, 0)
}

// awaitRecovery ends all faults, and then sends writes until the cluster has recovered or the
// judge's liveness timeout has expired.
func (d *driver) awaitRecovery() {
	d.endFaults()
	j := d.session.Judge
	recovered := j.Recovered
	if !d.Replicates {
		recovered = j.Settled
	}

	limit := d.Now() + 5*j.Patience()
	if !j.SeesLeaders() {
		limit = d.Now() + 4*d.timeout // progress is not checked
	}

	for !d.stopped() && !recovered() && d.Now() < limit {
		if d.leader() == 0 && d.seesElections() {
			d.awaitLeader(0)
		}
		// In an exercise, a leader must commit a write without the help of a later write. So send
		// no second write while the judge waits for the current leader to commit the first.
		if at := d.leader(); d.Replicates && !j.Commits() &&
			(d.exercise == nil || !j.AwaitsOnlyWrite()) {
			if at == 0 {
				at = d.randomServer()
			}
			d.write(at)
		}
		d.runUntil(2*d.timeout, recovered)
	}

	d.read(d.randomServer())
	if !d.isCourse() && d.Replicates {
		d.await(d.timeout, func(ev *trace.Event) bool {
			return ev.Body.Kind() == trace.KindReturned
		})
	} else if d.Replicates && d.hasReads() {
		d.awaitRead()
	}
}

// nemesis returns the weights of the random faults that the program is expected to survive.
func (d *driver) nemesis() *sim.Nemesis {
	n := &sim.Nemesis{Pause: 1, Resume: 3, Cut: 2, OneWay: 2, Partition: 4, Heal: 4, Noise: 1,
		Shape: 2, Link: 3}
	if d.Persists {
		n.Crash, n.Restart = 3, 8
	}
	if !d.isRealTime() && d.coinFlip() {
		n.Campaign = 5
	}
	return n
}
