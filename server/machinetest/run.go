package machinetest

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// run is the test of one seed.
type run struct {
	cfg      Config
	seed     uint64
	total    *summary
	watchdog watchdog

	workload *rand.Rand // for the user's generators
	rand     *rand.Rand // for the test's own choices
	length   raft.Index // of the log that the cluster should commit
	stride   int        // states are compared after one in this many entries
	queries  [][]byte   // part of every comparison, so that stale caches are hit

	reference *replica
	log       []record // by index; log[0] has the empty state and no entry

	dir    string     // contains the directories for Config.Open
	opened []*replica // those that have a directory, oldest first
	// closeLosesWrites is set if the machine loses its latest transactions even when it is closed.
	// Any position is then accepted after reopening, provided that it describes the data.
	closeLosesWrites bool

	// failure ends the run: after it is set, calls to the machine are skipped.
	failure *failure
	// snapshotFailure is the first difference in snapshot bytes alone. The cluster continues, to
	// see whether a result or a read differs later.
	snapshotFailure *failure
}

// record is a committed entry and its effect on the reference.
type record struct {
	entry  raft.Entry
	result []byte
	state  *state // nil if states are not compared at this index
}

// state is what can be observed of a machine.
type state struct {
	snapshot         []byte
	queries, answers [][]byte
}

func newRun(cfg Config, seed uint64, total *summary) *run {
	r := &run{cfg: cfg, seed: seed, total: total, length: 150, stride: 1,
		workload: rand.New(rand.NewPCG(seed, 1)), rand: rand.New(rand.NewPCG(seed, 2))}
	// Comparing after every entry finds the exact index. But some bugs need a large state, or
	// several entries with no Read or Snapshot between them.
	if seed%4 == 0 {
		r.length, r.stride = 2000, 40
	}
	if cfg.Open != nil { // each entry may cost an fsync on each replica
		r.length, r.stride = max(r.length/8, 60), min(r.stride, 5)
	}
	return r
}

// supervise executes the run under its watchdog.
func (r *run) supervise(t *testing.T, timeout time.Duration) error {
	if r.cfg.Open != nil {
		r.dir = t.TempDir()
	}
	err := r.watchdog.run(timeout, func() error { return r.execute(t) })
	// After a failure, Close may wait forever for a lock or a view. Report the cause.
	hung := r.watchdog.current.Load()
	if hung != nil && hung.method == "Close" && r.failure != nil {
		return r.report()
	}
	return err
}

func (r *run) execute(t *testing.T) error {
	defer r.closeFrom(0)

	r.reference = r.newReplica("the reference")
	r.reference.checkInterface()
	r.queries = r.newQueries()
	r.log = []record{{state: r.observe()}}
	if err := r.simulate(); err != nil {
		return err
	}

	r.checkStartsEmpty()
	r.checkPositions()
	r.checkBatches()
	r.checkMethods()

	r.failure = cmp.Or(r.failure, r.snapshotFailure)
	if r.failure != nil {
		r.diagnose()
	} else if !r.cfg.RealClock {
		r.checkClock(t)
	}

	r.checkCrashes()
	r.failure = cmp.Or(r.failure, r.snapshotFailure)
	if r.failure != nil {
		return r.report()
	}

	r.total.entries += int(r.last())
	return nil
}

// last returns the index of the last committed entry.
func (r *run) last() raft.Index { return raft.Index(len(r.log) - 1) }

// commit applies a newly committed entry to the reference, and records the effect.
func (r *run) commit(e raft.Entry) {
	r.log = append(r.log, record{entry: e})
	before, now := r.log[e.Index-1].state, &r.log[e.Index]
	now.result = r.reference.apply(e)
	if r.rand.IntN(r.stride) != 0 {
		return
	}
	now.state = r.observe()
	if e.Kind == raft.EntryCommand || before == nil || r.total.note != "" {
		return
	}
	for i, query := range r.queries {
		if !bytes.Equal(before.answers[i], now.state.answers[i]) {
			r.total.note = fmt.Sprintf("seed %d: entry %d is not a command, but changed the "+
				"answer to Read(%s). That is allowed; if it is unintended, check e.Kind in Apply.",
				r.seed, e.Index, quote(query, 0))
		}
	}
}

// observe returns the state of the reference, and checks that observing does not change it.
func (r *run) observe() *state {
	p := r.reference
	s := &state{snapshot: p.snapshot(), queries: slices.Concat(r.queries, r.newQueries())}
	p.compareSnapshot(s, unstableSnapshot)
	for _, query := range s.queries {
		s.answers = append(s.answers, p.read(query))
	}
	p.compareSnapshot(s, readChanges)
	return s
}

func (r *run) newQueries() (queries [][]byte) {
	for r.cfg.Query != nil && len(queries) < 4 {
		queries = append(queries, r.generate("Config.Query", r.cfg.Query))
	}
	return queries
}

func (r *run) newCommand() []byte { return r.generate("Config.Command", r.cfg.Command) }

func (r *run) generate(name string, generator func(*rand.Rand) []byte) (b []byte) {
	r.reference.call(name, func() { b = bytes.Clone(generator(r.workload)) })
	return b
}

// clean reports whether the run has found nothing so far.
func (r *run) clean() bool { return r.failure == nil && r.snapshotFailure == nil }
