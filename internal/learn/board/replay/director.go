package replay

// This file drives the simulator, and observes its state.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// tick is how often the director looks at the cluster. It is less than half the network delay,
	// so a partition still stops a message that was sent since the previous tick.
	tick = 2 * raft.Millisecond
	// maxWait bounds each wait. The longest one is the repair of a log, entry by entry.
	maxWait = 2 * raft.Second
)

// config returns the settings of all runs: the Raft of Figure 2, with the usual timeouts.
func config(servers int) sim.Config {
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Clients, cfg.SkipNoop = servers, 0, true
	cfg.Raft.PreVote, cfg.Raft.CheckQuorum = false, false
	// One entry at a time lets a follower stop at any index. Without jitter, every server receives
	// a request for its vote before the election is decided. A retry would append a second entry.
	cfg.Raft.MaxBatch, cfg.Raft.MaxInflight = 1, 1
	cfg.Link.Jitter, cfg.OneTry = 0, true
	return cfg
}

// director issues commands to a cluster. After the first error, it does nothing.
type director struct {
	cluster  *sim.Cluster
	checked  *check.Watched
	state    trace.State
	assessor assessment.Assessor
	events   []trace.Event
	servers  []raft.NodeID
	labels   *labels.Labels // for the captions
	err      error

	cutOff []raft.NodeID // the servers that are to be separated from the leader
	cuts   int           // how many of them the last partition command has separated
	writes int
	steps  []Step
}

func newDirector(p *board.Position) (*director, error) {
	cluster, err := sim.New(config(len(p.Logs)))
	if err != nil {
		return nil, err
	}
	cluster.KeepActions()
	d := &director{cluster: cluster, checked: check.Watch(cluster), servers: p.Servers(),
		labels: p.ForRun(), events: make([]trace.Event, 0, 64)}
	d.run(0)
	d.do(trace.Command{Kind: trace.CommandSet, Setting: trace.SettingElections,
		Settings: trace.Settings{ManualElections: true}})
	d.run(tick)
	return d, nil
}

func (d *director) fail(detail string) {
	if d.err == nil {
		d.err = userError(fmt.Sprintf("The simulator did not follow the plan: %s", detail))
	}
}

func (d *director) do(c trace.Command) {
	if d.err == nil {
		d.err = d.checked.Do(c)
		d.run(0)
	}
}

func (d *director) command(kind trace.CommandKind, id raft.NodeID) {
	d.do(trace.Command{Kind: kind, Node: id})
}

// run advances the cluster by a duration.
func (d *director) run(duration raft.Time) {
	until := d.cluster.Now() + duration
	for d.err == nil {
		var events []trace.Event
		if events, _, d.err = d.checked.Next(until, d.events); len(events) == 0 {
			return
		}
		for i := range events {
			world.Apply(&d.state, nil, &events[i])
			switch body := events[i].Body.(type) {
			case trace.Refused:
				d.fail(body.Why)
			case trace.Violation:
				d.fail(body.Text)
			}
		}
	}
}

// await runs the cluster until a condition holds.
func (d *director) await(condition func() bool) {
	for waited := raft.Time(0); d.err == nil && !condition(); waited += tick {
		if waited > maxWait {
			d.fail("timeout")
		}
		d.partition()
		d.run(tick)
	}
}

func (d *director) sending() bool {
	return slices.ContainsFunc(d.state.Flights,
		func(f trace.Flight) bool { return f.Fate == trace.Flying })
}

// quiet reports whether no message or response is in flight, and no disk is busy.
func (d *director) quiet() bool {
	for i := range d.state.Nodes {
		if n := &d.state.Nodes[i]; n.Alive &&
			(n.SavedTerm != n.Term || n.SavedVote != n.Vote || n.SavedLast != n.Log.Last()) {
			return false
		}
	}
	return !d.sending() && !slices.ContainsFunc(d.state.Requests,
		func(r trace.Request) bool { return r.Back > d.cluster.Now() })
}

// awaitHeartbeat runs until the leader's next heartbeat has been answered. The followers then know
// the commit index, and an election can finish before the heartbeat after that changes any log.
func (d *director) awaitHeartbeat() {
	d.await(d.quiet)
	if len(d.servers) == 1 {
		d.run(downtime) // it sends no heartbeats, but its caption needs time
	} else if d.leader() != 0 {
		d.await(d.sending)
		d.await(d.quiet)
	}
}

// leader returns the running leader, or 0.
func (d *director) leader() raft.NodeID {
	if n := d.assessor.AssessSimulation(assessment.Input{State: &d.state}).Leader; n.Runs() {
		return n.ID
	}
	return 0
}

func (d *director) log(id raft.NodeID) (log board.Log) {
	for _, run := range d.state.Node(id).Log.Runs {
		for range run.To - run.From + 1 {
			log = log.Append(run.Term)
		}
	}
	return log
}

// partition applies cutOff. It is called just before time advances, so that all servers that are
// cut off at one moment share one command.
func (d *director) partition() {
	if d.cuts == len(d.cutOff) {
		return
	}
	d.cuts = len(d.cutOff)
	cutOff := facts.Select(d.servers, d.isCutOff)
	others := facts.Select(d.servers, func(id raft.NodeID) bool { return !d.isCutOff(id) })
	d.do(trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{others, cutOff}})
}

func (d *director) isCutOff(id raft.NodeID) bool { return slices.Contains(d.cutOff, id) }

func (d *director) heal() {
	if len(d.cutOff) > 0 {
		d.do(trace.Command{Kind: trace.CommandHealAll})
		d.cutOff, d.cuts = nil, 0
	}
}

// verify compares the logs on the simulated disks with the expected ones.
func (d *director) verify(logs []board.Log) {
	for i, disk := range d.cluster.Disks() {
		var saved board.Log
		for _, e := range disk.Image.Entries {
			saved = saved.Append(e.Term)
		}
		if saved != logs[i] || d.log(d.servers[i]) != saved {
			d.fail(d.servers[i].String())
		}
	}
}

// link returns a share link of the run so far. It includes the hash of the events, so the page
// reports an error if its replay differs from this run.
func (d *director) link(at raft.Time) (string, error) {
	if d.err != nil {
		return "", d.err
	}
	events, hash := d.cluster.Run()
	return branch.Say(d.cluster.Config(), "", trace.Position{At: at},
		sim.Redo{Actions: d.cluster.Actions(), Rungs: []sim.Rung{{Events: events, Hash: hash}}})
}
