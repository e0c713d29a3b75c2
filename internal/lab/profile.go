package lab

import (
	"cmp"
	"context"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Options configures a Lab.
type Options struct {
	Nodes   int             // cluster size; 0 chooses 3 or 5 for each seed
	Mapping dialect.Mapping // overrides the recognised message formats; may be nil
	// Exercise, if set, states what the program must do, whatever its trial run shows.
	Exercise *Exercise
	// RunLimit, if set, limits each run that is not part of a search or of an explanation, such as
	// the trial runs.
	RunLimit RunLimit
	// Shrinking, if set, is called after each replay in Explain, with the percentage of the
	// shrinking budget that has been used.
	Shrinking func(percent int)
}

const (
	// firstElection is how long the trial run waits for its first leader.
	firstElection = 12 * raft.Second
	// minTimeout is the lower bound on the measured election timeout.
	minTimeout = 200 * raft.Millisecond
	// trialSeed is the seed of the trial run. The search repeats this run as its first seed.
	trialSeed = 1
	// trialName is the name of the trial run among the fault scripts.
	trialName = "a change of leader"
)

// trial holds the state of the trial run, which detects a program's features and message formats.
type trial struct {
	*driver
	phase      dialect.Phase
	samples    []*dialect.Sample
	output     []string // the first lines that were printed
	lastOutput string
	// ownSnapshotsWork is true if the program has its own protocol for snapshots, and it worked.
	ownSnapshotsWork bool
	outcome          Outcome // see retainEvents
}

// New performs the trial run of a program, and returns a Lab that tests the program.
func New(ctx context.Context, program step.Program, opt Options) (*Lab, error) {
	l := &Lab{Program: program, nodes: opt.Nodes, shrinkBudget: shrinkBudget,
		exercise: opt.Exercise, runLimit: opt.RunLimit, shrinking: opt.Shrinking,
		Dialect: &dialect.Dialect{Mapping: opt.Mapping}, Timeout: raft.Second}
	if l.hasHandlers() {
		l.Dialect = dialect.Handlers()
	}

	t, err := l.runTrial(ctx)
	if err != nil {
		return nil, err
	}

	l.noSnapshots = t.whyNoSnapshots()
	if l.noSnapshots != "" &&
		noted(&t.session.Observed, step.NoteNoSnapshots) == "" {
		// The snapshots may have disturbed the trial run, so repeat it without them.
		if f := t.finding(); noted(&t.session.Observed, step.NoteOwnSnapshots) == "" {
			l.keepTermination(t.driver, &t.outcome)
		} else if hasTerminated(f) {
			l.noSnapshots += "; a server crashed in a trial run with snapshots, which the lab " +
				"may have caused"
		}
		if t, err = l.runTrial(ctx); err != nil {
			return nil, err
		}
	}

	seen := &t.session.Observed
	if err := cmp.Or(l.understood(seen, t.finding()), t.checkSandbox(), t.check()); err != nil {
		return nil, err
	}
	if t.session.Steps > engine.MaxSteps && t.finding() == nil {
		return nil, fmt.Errorf("%s woke up more than %d times in the first %d ms of its "+
			"trial run, which exceeds its budget: let it sleep longer between polls",
			program.Info().Name, engine.MaxSteps, t.Now()/raft.Millisecond)
	}

	l.usesPreVotes = seen.PreVotes
	l.Timeout, l.Replicates = t.timeout, seen.Applies || seen.Entries
	if !l.hasHandlers() {
		l.Dialect = dialect.Calibrate(t.samples, t.written, opt.Mapping)
		l.Replicates = l.Replicates || l.Dialect.Logs
	}
	l.Persists = seen.Saves
	l.Snapshots = (seen.Snapshots || seen.Installs) && l.noSnapshots == ""
	l.noRestarts, l.Warnings = noted(seen, step.NoteNoRestarts), warnings(seen)
	if guess := noted(seen, step.NoteGuessed); guess != "" {
		l.Warnings = append(l.Warnings, guess+".")
	}

	if err := l.require(t); err != nil {
		return nil, err
	}
	l.keepTermination(t.driver, &t.outcome)
	if err := l.keepConfirmed(ctx, t.driver); err != nil {
		return nil, err
	}
	if err := l.findFields(ctx); err != nil {
		return nil, err
	}
	return l, l.findPausePoints(ctx)
}

// newTrialRun returns the configuration of the trial run.
func (l *Lab) newTrialRun(nodes int) Run {
	r := l.newRun(trialSeed, nodes)
	if l.noSnapshots == "" {
		r.snapshotEvery = 3
	}
	return r
}

// runTrial performs the trial run, and stops its processes.
func (l *Lab) runTrial(ctx context.Context) (*trial, error) {
	limited, cancel := l.limitRun(ctx)
	defer cancel()

	t, r := &trial{}, l.newTrialRun(3)
	var cfg engine.Config
	if !l.hasHandlers() { // otherwise the message format is known
		cfg.Sample, cfg.Print = t.sample, t.print
	}
	c, err := l.start(limited, &r, cfg)
	if err != nil {
		return nil, err
	}
	defer c.session.Close()

	l.retainEvents(c, &t.outcome)
	t.driver = l.newDriver(limited, c, &r)
	t.onlyCrashes = true
	t.play()

	seen := &c.session.Observed
	switch {
	case r.snapshotEvery == 0:
	case noted(seen, step.NoteOwnSnapshots) != "":
		t.ownSnapshotsWork = t.followerCatchesUp()
	case seen.Applies && seen.Saves && !seen.Snapshots && !l.hasHandlers():
		t.provokeSnapshot()
	}
	return t, c.interruption(ctx, limited)
}

func (t *trial) sample(s *dialect.Sample) {
	s.Phase = t.phase
	t.samples = append(t.samples, s)
}

func (t *trial) print(p verdict.Print) {
	t.lastOutput = p.Text
	if len(t.output) < 100 {
		t.output = append(t.output, p.Text)
	}
}

// play runs the phases that dialect.Calibrate expects. It does not force elections, because the
// program's election timeout is not known yet.
func (t *trial) play() {
	d := t.driver
	leader := d.firstLeader()
	if leader == 0 {
		return
	}

	d.timeout = max(d.Now(), minTimeout)
	d.wait(d.timeout / 4)
	for range 3 {
		d.commit(d.leader(), 1)
	}
	d.commit(d.leader(), 2)
	d.wait(d.timeout + d.timeout/2) // let heartbeats carry the commit index

	leader = d.leader()
	if leader == 0 {
		return
	}

	lagging := d.randomServer(leader)
	t.phase = dialect.Campaign
	d.isolate(lagging)
	from := d.Now()
	timedOut := []trace.Class{trace.ClassVote, trace.ClassPreVote, trace.ClassOther}
	if d.exercise != nil && d.exercise.NeedsNoVotes {
		// In this exercise, a server may become leader without asking for votes. So an append or a
		// heartbeat is also taken as a sign that the isolated server's election timeout has
		// expired.
		timedOut = append(timedOut, appends...)
	}
	if d.await(firstElection, sends(lagging, 0, timedOut...)) != nil {
		d.timeout = max(d.timeout, d.Now()-from)
	}

	t.phase = dialect.Disturbed
	d.commit(leader, 2)
	d.isolate(leader)
	if d.runUntil(10*d.timeout, func() bool { return d.leader() != leader && d.leader() != 0 }) {
		d.commit(d.leader(), 1)
	}
}

// provokeSnapshot keeps the first leader isolated until it is so far behind that it needs a
// snapshot. That reveals a program that takes snapshots but never saves them.
func (t *trial) provokeSnapshot() {
	if t.leader() == 0 {
		return
	}
	t.commit(t.leader(), 3*t.run.snapshotEvery)
	t.heal()
	t.runUntil(2*t.timeout, func() bool { return t.session.Installs })
}

// firstLeader waits for the first leader and returns its ID, or 0. If the program's messages do not
// reveal a leader, firstLeader sends writes and treats a server that acknowledges a write as the
// leader.
func (d *driver) firstLeader() raft.NodeID {
	for d.Now() < firstElection && !d.stopped() {
		if d.runUntil(raft.Second, func() bool { return d.leader() != 0 }) {
			return d.leader()
		}
		if d.session.Messages > 0 && !d.isCourse() && d.Now() >= 5*raft.Second {
			d.write(d.randomServer())
		}
	}
	return 0
}
