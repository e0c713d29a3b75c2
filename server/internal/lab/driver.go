package lab

import (
	"context"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/lab/engine"
	"github.com/raftarium/raftarium/server/internal/lab/verdict"
)

// driver plays a script against a running cluster. It reacts to what the program does, and records
// its commands with their times, so that the run can be replayed and shrunk without it.
type driver struct {
	*Lab
	*cluster
	ctx     context.Context
	run     *Run
	rand    rng.Rand
	timeout raft.Time
	written []int64
	// onlyCrashes lets the script go on after a finding, unless a server has crashed.
	onlyCrashes bool
	audits      int // of suspects
}

// key is the key of all writes and reads.
const key = "x"

// maxWrites keeps logs short enough for a program that repairs one entry with each heartbeat.
const maxWrites = 50

func (l *Lab) newDriver(ctx context.Context, c *cluster, r *Run) *driver {
	c.KeepActions()
	return &driver{Lab: l, cluster: c, ctx: ctx, run: r, timeout: l.Timeout,
		rand: rng.New(r.Config.Seed).Split("script", 0)}
}

// finish stores the commands in the run.
func (d *driver) finish() {
	d.run.Actions = d.Actions()
	for i := range d.run.Actions {
		d.run.Actions[i].Events = 0 // they are placed by their times alone
	}
	d.run.End.At = d.Now() + 1
}

func (d *driver) over() bool {
	f := d.finding()
	return d.ctx.Err() != nil || f != nil && (!d.onlyCrashes || f.Rule.Kind == verdict.Crash)
}

func (d *driver) chance() bool { return d.rand.Below(2) == 0 }

func (d *driver) between(lo, hi int) int { return int(d.rand.Between(int64(lo), int64(hi))) }

// until runs the cluster until done returns true, or for at most the given time. It then finishes
// that microsecond, so that the next command has a time of its own.
func (d *driver) until(limit raft.Time, done func() bool) bool {
	deadline, reached := d.Now()+limit, done()
	for !reached && !d.over() && d.step(deadline) {
		reached = done()
		id := d.session.Judge.TakeSuspect()
		if id != 0 && !reached && d.audits < 2 && !d.onlyCrashes {
			d.audits++
			d.until(0, func() bool { return true })
			d.audit(id)
		}
	}
	for next := d.Now() + 1; reached && !d.over() && d.step(next); {
	}
	return reached && !d.over()
}

func (d *driver) wait(span raft.Time) { d.until(span, func() bool { return false }) }

// await runs the cluster until an event matches, and returns it; nil if there is none in time.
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
	if !d.until(limit, func() bool { return found != nil }) {
		return nil
	}
	return found
}

// sends matches a message of one of the classes. A server of 0 matches any.
func sends(from, to raft.NodeID, classes ...trace.Class) func(*trace.Event) bool {
	return func(ev *trace.Event) bool {
		b, ok := ev.Body.(trace.Sent)
		return ok && (from == 0 || b.Message.From == from) && (to == 0 || b.Message.To == to) &&
			slices.Contains(classes, trace.ClassOf(&b.Message))
	}
}

func (d *driver) command(cmd trace.Command) {
	if !d.over() {
		d.do(cmd)
	}
}

func (d *driver) at(kind trace.CommandKind, id raft.NodeID) {
	d.command(trace.Command{Kind: kind, Node: id})
}

// servers returns all servers but the given ones.
func (d *driver) servers(except ...raft.NodeID) []raft.NodeID {
	var ids []raft.NodeID
	for id := raft.NodeID(1); int(id) <= d.run.Config.Nodes; id++ {
		if !slices.Contains(except, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// other returns a random server that is none of the given ones; S1 if there is none.
func (d *driver) other(except ...raft.NodeID) raft.NodeID {
	ids := d.servers(except...)
	if len(ids) == 0 {
		return 1
	}
	return ids[d.rand.Below(int64(len(ids)))]
}

// leader returns the leader of the highest term, or 0.
func (d *driver) leader() raft.NodeID {
	if id := d.session.Judge.Leader(); id != 0 || d.Dialect.Votes {
		return id
	}
	return d.session.Acknowledger
}

// awaitLeader waits until there is a leader other than old, and returns it or 0.
func (d *driver) awaitLeader(old raft.NodeID) raft.NodeID {
	if d.until(8*d.timeout, func() bool { return d.leader() != 0 && d.leader() != old }) {
		return d.leader()
	}
	return 0
}

// write sends a new value to a server, and returns it.
func (d *driver) write(at raft.NodeID) int64 {
	value := engine.FirstValue + int64(len(d.written))
	d.written = append(d.written, value)
	d.command(trace.Command{Kind: trace.CommandPropose, Node: at, Key: key,
		Value: strconv.FormatInt(value, 10)})
	return value
}

// clientDelay is a little more than the time that a request takes to reach its server.
const clientDelay = 9 * raft.Millisecond

// writes sends n values to a server, waits until they have arrived, and returns the last.
func (d *driver) writes(at raft.NodeID, n int) (last int64) {
	for i := 0; i < n && len(d.written) < maxWrites && (d.Replicates || d.onlyCrashes); i++ {
		last = d.write(at)
		d.wait(raft.Millisecond)
	}
	d.wait(clientDelay)
	return last
}

// commit sends n values to a server, and waits until the last is committed.
func (d *driver) commit(at raft.NodeID, n int) {
	if last := d.writes(at, n); last != 0 {
		d.until(2*d.timeout, func() bool { return d.session.Done(last) })
	}
}

func (d *driver) read(at raft.NodeID) {
	if d.Replicates && !d.course() {
		d.command(trace.Command{Kind: trace.CommandRead, Node: at, Key: key})
	}
}

// isolate lets the given servers reach only each other, and the others too.
func (d *driver) isolate(ids ...raft.NodeID) {
	d.command(trace.Command{Kind: trace.CommandPartition,
		Groups: [][]raft.NodeID{ids, d.servers(ids...)}})
}

func (d *driver) heal() { d.command(trace.Command{Kind: trace.CommandHealAll}) }

// mute cuts the links from a server to the given ones, but not those back.
func (d *driver) mute(from raft.NodeID, to ...raft.NodeID) {
	for _, id := range to {
		d.command(trace.Command{Kind: trace.CommandCut, From: from, To: id})
	}
}

// messages acts on the messages that are on their way. A server of 0 matches any.
func (d *driver) messages(act trace.HandAct, from, to raft.NodeID, classes ...trace.Class) {
	d.command(trace.Command{Kind: trace.CommandMessage, From: from, To: to,
		Hand: trace.Handling{Act: act, Classes: trace.ClassesOf(classes...)}})
}

// holdCopy duplicates a message that was just sent, and holds the copy.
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

// flightTime is a little more than a round trip.
const flightTime = 10 * raft.Millisecond

// release lets the held messages to a server go on, and waits until it has replied.
func (d *driver) release(to raft.NodeID) {
	d.messages(trace.HandRelease, 0, to)
	d.await(flightTime, sends(to, 0, trace.ClassAppendReply, trace.ClassVoteReply,
		trace.ClassSnapshotReply))
}

// bounce kills a server and starts it again, if the program saves its state.
func (d *driver) bounce(id raft.NodeID) {
	if d.Persists {
		d.at(trace.CommandKill, id)
		d.at(trace.CommandRestart, id)
		d.wait(raft.Millisecond)
	}
}

// campaign makes a server ask for votes. In real time it can only wait for that.
func (d *driver) campaign(id raft.NodeID) {
	if d.realTime() {
		d.await(3*d.timeout, sends(id, 0, trace.ClassVote, trace.ClassPreVote))
	} else {
		d.at(trace.CommandCampaign, id)
	}
}

// audit makes a server show where its log ends, in a vote request.
func (d *driver) audit(id raft.NodeID) {
	if d.realTime() {
		d.isolate(id)
		defer d.heal()
	}
	d.campaign(id)
}

// elect tries to make a server the leader, and reports whether it has become one.
func (d *driver) elect(id raft.NodeID) bool {
	for range 3 {
		if d.leader() == id {
			break
		}
		d.campaign(id)
		d.until(d.timeout/3, func() bool { return d.leader() == id })
	}
	return d.leader() == id
}

// replace elects a new leader while the old one is cut off, preferably the given server.
func (d *driver) replace(old, preferred raft.NodeID) raft.NodeID {
	if d.elect(preferred) {
		return preferred
	}
	return d.awaitLeader(old)
}

// endFaults makes all servers run, and all links and messages normal.
func (d *driver) endFaults() {
	d.heal()
	for _, id := range d.servers() {
		d.at(trace.CommandResume, id)
		d.at(trace.CommandRestart, id)
	}
	for _, link := range d.session.AbnormalLinks() {
		d.command(trace.Command{Kind: trace.CommandLink, From: link[0], To: link[1],
			Link: normalLink})
	}
	d.messages(trace.HandRelease, 0, 0)
}

// recover ends all faults, and keeps writing until the cluster works again or the judge has waited
// long enough.
func (d *driver) recover() {
	d.endFaults()
	j := d.session.Judge
	well := j.Recovered
	if !d.Replicates {
		well = j.Settled
	}
	limit := d.Now() + 5*j.Patience()
	for !d.over() && !well() && d.Now() < limit {
		if d.leader() == 0 && d.Dialect.Votes {
			d.awaitLeader(0)
		}
		if at := d.leader(); d.Replicates && !j.Commits() {
			if at == 0 {
				at = d.other()
			}
			d.write(at)
		}
		d.until(2*d.timeout, well)
	}
	d.read(d.other())
	if !d.course() && d.Replicates {
		d.await(d.timeout, func(ev *trace.Event) bool {
			return ev.Body.Kind() == trace.KindReturned
		})
	}
}

// accidents returns the simulator's random faults that the program must survive.
func (d *driver) accidents() *sim.Nemesis {
	n := &sim.Nemesis{Pause: 1, Resume: 3, Cut: 2, OneWay: 2, Partition: 4, Heal: 4, Noise: 1,
		Shape: 2, Link: 3}
	if d.Persists {
		n.Crash, n.Restart = 3, 8
	}
	if !d.realTime() && d.chance() {
		n.Campaign = 5
	}
	return n
}
