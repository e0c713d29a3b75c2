package host_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

const clusterID = "6f3b2c1a-0d4e-4f5a-8b6c-7d8e9fa0b1c2"

// indexMachine has the index of its last entry as its state.
type indexMachine struct {
	machine.StateMachine // nil, so that a call of Apply panics

	t        *testing.T
	index    raft.Index
	position machine.Position
	batches  []int // their sizes
	missing  int   // how many results it omits
}

func (m *indexMachine) Name() string                { return "index" }
func (m *indexMachine) Read([]byte) []byte          { return nil }
func (m *indexMachine) Snapshot() []byte            { return []byte(strconv.Itoa(int(m.index))) }
func (m *indexMachine) Clone() machine.StateMachine { return new(*m) }

func (m *indexMachine) Restore(b []byte) error {
	n, err := strconv.Atoi(string(b))
	m.index, m.position = raft.Index(n), ""
	return err
}

func (m *indexMachine) ApplyBatch(entries []raft.Entry, last machine.Position) [][]byte {
	for _, e := range entries {
		if e.Index != m.index+1 || e.Away != 0 {
			m.t.Errorf("got entry %d after entry %d, without %d bytes", e.Index, m.index, e.Away)
		}
		m.index = e.Index
	}
	m.position, m.batches = last, append(m.batches, len(entries))
	return make([][]byte, len(entries)-m.missing)
}

// logOf returns an image with one entry for each term, and the marks by index.
func logOf(terms ...raft.Term) (im raft.Image, marks []raft.Mark) {
	marks = []raft.Mark{{}}
	for i, term := range terms {
		e := raft.Entry{Index: raft.Index(i + 1), Term: term, Pos: uint64(i), Data: []byte("x")}
		im.Term, im.Entries, marks = term, append(im.Entries, e), append(marks, marks[i].After(e))
	}
	return im, marks
}

func (g *group) addDatabase(cfg raft.Config, opt host.Options, im raft.Image) (*outside, *indexMachine) {
	o, m := &outside{}, &indexMachine{t: g.t, index: opt.Resume.Index}
	opt.Cluster, im.Entries = clusterID, slices.Clone(im.Entries)
	h, err := host.New(cfg, opt, im, nil, m, manualRunner{o, map[raft.Index][]byte{}})
	if err != nil {
		g.t.Fatal(err)
	}
	o.h, g.out = h, append(g.out, o)
	h.Start(0, &im)
	return o, m
}

func TestBatchesAreLimited(t *testing.T) {
	for name, c := range map[string]struct {
		commands, size int
		snapshotEvery  uint64
		want           []int
	}{
		"by count":            {commands: 300, want: []int{1, 256, 44}},
		"by bytes on disk":    {commands: 9, size: 1_000_000, want: []int{1, 4, 4, 1}},
		"by the due snapshot": {commands: 9, snapshotEvery: 7, want: []int{1, 6, 3}},
	} {
		t.Run(name, func(t *testing.T) {
			cfg, g := config(1, 1), &group{t: t}
			cfg.KeepBytes = 1
			o, m := g.addDatabase(cfg, host.Options{SnapshotEvery: c.snapshotEvery}, raft.Image{})
			g.elect()
			for range c.commands {
				g.put(o, "k", strings.Repeat("v", c.size))
			}
			g.runJobs(o.h)
			if !slices.Equal(m.batches, c.want) || len(o.answers) != c.commands {
				t.Errorf("batches %v and %d answers, want %v", m.batches, len(o.answers), c.want)
			}
			if want := host.PositionOf(clusterID, o.h.Status().Last); m.position != want {
				t.Errorf("the position is %s, want %s", m.position, want)
			}
			if c.snapshotEvery > 0 && (o.taken[0].ref.Index != 7 || string(o.taken[0].data) != "7") {
				t.Errorf("snapshots: %+v", o.taken)
			}
		})
	}
}

func TestReadsDoNotDivideABatch(t *testing.T) {
	g := &group{t: t}
	o, m := g.addDatabase(config(1, 1), host.Options{}, raft.Image{})
	g.elect()
	for range 3 {
		g.put(o, "k", "v")
		o.h.Read(0, trace.EventID{}, "read", "", nil)
		g.settle()
	}
	g.runJobs(o.h)
	var indexes []raft.Index
	for _, a := range o.answers {
		indexes = append(indexes, a.body.Index)
	}
	if !slices.Equal(m.batches, []int{1, 3}) || !slices.Equal(indexes, []raft.Index{2, 3, 4, 4, 4, 4}) {
		t.Errorf("batches %v, and answers at %v", m.batches, indexes)
	}
}

func TestNoEntryOfAFailedBatchCountsAsApplied(t *testing.T) {
	g := &group{t: t}
	o, m := g.addDatabase(config(1, 1), host.Options{SnapshotEvery: 4}, raft.Image{})
	g.elect()
	for range 3 {
		g.put(o, "k", "v")
	}
	g.runOneJob(o.h)
	m.missing = 1
	g.runJobs(o.h)
	const want = "its state machine failed in the batch of entries 2 to 4: ApplyBatch returned 2 results for 3 entries"
	if len(o.broken) != 1 || o.broken[0].What != want || o.h.Applied() != 1 || len(o.answers)+len(o.taken) > 0 {
		t.Errorf("failures %v, applied %d, answers %v, snapshots %v", o.broken, o.h.Applied(), o.answers, o.taken)
	}
}

func TestAnInlineMachineGetsBatchesOfOne(t *testing.T) {
	g, m := &group{t: t}, &indexMachine{t: t}
	o := g.addWith(config(1, 1), host.Options{Cluster: clusterID}, m)
	g.put(g.elect(), "k", "v")
	if !slices.Equal(m.batches, []int{1, 1}) || m.position != host.PositionOf(clusterID, o.h.Status().Last) {
		t.Errorf("batches %v up to %s", m.batches, m.position)
	}
}

func TestABarrierWaitsForEarlierEntriesOnly(t *testing.T) {
	cfg, g := config(1, 1), &group{t: t}
	cfg.MaxReads = 2
	o, _ := g.addDatabase(cfg, host.Options{}, raft.Image{})
	g.elect()
	var refs []raft.Ref
	for range 3 {
		refs = append(refs, o.h.Barrier(0, trace.EventID{}, "read"))
		g.settle()
	}
	o.h.Abandon(0, refs[0])
	g.put(o, "k", "v")
	if a := o.answers; len(a) != 2 || a[0].body.Why != raft.WhyTooMany || a[1].body.Why != raft.WhyAbandoned {
		t.Fatalf("answers before entry 1 is applied: %+v", a)
	}
	g.runOneJob(o.h)
	if a := o.answers[2:]; len(a) != 1 || a[0].ref != refs[1] || a[0].body.Outcome != raft.OutcomeOK {
		t.Errorf("answers while entry 2 is being applied: %+v", a)
	}
}

func TestCheckPosition(t *testing.T) {
	im, marks := logOf(1, 1, 1, 2, 2, 2)
	uncompacted, other := logOf(1, 2, 2, 2, 2, 2)
	im.Base, im.Snapshot.Mark, im.Entries = marks[2], marks[4], im.Entries[2:]
	at := func(m raft.Mark) machine.Position { return host.PositionOf(clusterID, m) }
	for _, c := range []struct {
		position machine.Position
		im       raft.Image
		resume   raft.Mark
		reason   machine.ResetReason
	}{
		{position: at(marks[4]), im: im, resume: marks[4]},
		{position: at(marks[6]), im: im, resume: marks[6]},
		// A sample of the stored format, which later versions must read.
		{position: "p1:" + clusterID + ":5:2:5:12188775264099488858", im: im, resume: marks[5]},
		{position: at(marks[3]), im: im, reason: machine.ResetOutdated},
		{position: at(marks[1]), im: im, reason: machine.ResetOutdated},
		{position: at(other[5]), im: im, reason: machine.ResetLogMismatch},
		{position: at(other[3]), im: im, reason: machine.ResetLogMismatch},
		{position: at(raft.Mark{Index: 7, Term: 2}), im: im, reason: machine.ResetAheadOfLog},
		{position: host.PositionOf("another", marks[5]), im: im, reason: machine.ResetOtherCluster},
		{position: at(marks[5]), im: raft.Image{Term: 3}, reason: machine.ResetEmptyLog},
		{position: "", reason: machine.ResetEmptyLog},
		{position: "", im: im, reason: machine.ResetNoPosition},
		{position: "", im: uncompacted, reason: machine.ResetUnknownOrigin},
		{position: "5", im: im, reason: machine.ResetInvalidPosition},
		{position: at(marks[5]) + "\n", im: im, reason: machine.ResetInvalidPosition},
		{position: at(marks[0]), im: im, reason: machine.ResetInvalidPosition},
	} {
		if resume, reason := host.CheckPosition(c.position, clusterID, &c.im); resume != c.resume || reason != c.reason {
			t.Errorf("%q: got %+v and %q, want %+v and %q", c.position, resume, reason, c.resume, c.reason)
		}
	}
}

func TestNothingObservesAResumedStateBeforeItsIndex(t *testing.T) {
	im, marks := logOf(1, 1, 1, 1, 1, 1)
	cfg, g := config(1, 1), &group{t: t}
	cfg.MaxApply = 1
	o, m := g.addDatabase(cfg, host.Options{Resume: marks[5], SnapshotEvery: 2}, im)
	if st := o.h.Status(); st.Commit != 0 || st.Applied != 0 {
		t.Errorf("the core has learned of the kept state: %+v", st)
	}
	var inspected []raft.Index
	o.h.Inspect(func(_ machine.StateMachine, at raft.Mark) { inspected = []raft.Index{at.Index, m.index} })
	o.h.Campaign(0)
	for range 20 {
		o.h.SnapshotNow()
		g.one(o)
		g.runJobs(o.h)
	}
	if len(o.taken) != 1 || o.taken[0].ref.Index < 5 || string(o.taken[0].data) != strconv.Itoa(int(o.taken[0].ref.Index)) {
		t.Errorf("snapshots: %+v", o.taken)
	}
	if m.index != 7 || inspected[0] != inspected[1] {
		t.Errorf("the machine is at %d, and the inspection saw the index and state %v", m.index, inspected)
	}
	next := raft.Index(1)
	for _, ev := range o.of(trace.KindApplied) {
		applied := ev.Body.(trace.Applied)
		if applied.From != next {
			t.Errorf("%+v follows entry %d", applied, next-1)
		}
		next = applied.To + 1
	}
}

func (g *group) deliverFromS2(o *outside, term raft.Term, body raft.Body) {
	o.h.Deliver(0, raft.Message{Group: 1, From: 2, FromBoot: 1, To: 1, Term: term, Body: body}, 0)
	o.h.Do(0)
	g.settle()
	g.runJobs(o.h)
	g.settle()
	g.runJobs(o.h)
}

func TestAnOlderSnapshotFromTheLeaderEndsTheSkipping(t *testing.T) {
	im, marks := logOf(1, 1, 1, 1, 1, 1)
	g := &group{t: t}
	o, m := g.addDatabase(config(1, 3), host.Options{Resume: marks[5]}, im)
	data := []byte("3")
	g.deliverFromS2(o, 1, &raft.InstallSnapshot{Snapshot: o.h.SnapshotRef(marks[3], data), Data: data, Done: true})
	g.deliverFromS2(o, 1, &raft.AppendEntries{PrevIndex: 6, PrevTerm: 1, Commit: 6})
	if m.index != 6 || !slices.Equal(m.batches, []int{3}) {
		t.Errorf("the machine is at %d after the batches %v", m.index, m.batches)
	}
}

func TestAServerStopsIfTheLeaderReplacesWhatItsMachineHasKept(t *testing.T) {
	im, marks := logOf(1, 1, 1)
	leaders, _ := logOf(1, 1, 2, 2)
	g := &group{t: t}
	o, m := g.addDatabase(config(1, 3), host.Options{Resume: marks[3]}, im)
	g.deliverFromS2(o, 2, &raft.AppendEntries{PrevIndex: 2, PrevTerm: 1, Entries: leaders.Entries[2:], Commit: 4})
	if len(o.broken) != 1 || !strings.Contains(o.broken[0].What, "had applied entry 3") || len(m.batches) > 0 {
		t.Errorf("failures %v, batches %v", o.broken, m.batches)
	}
}

func TestOnlyALeaderTakesASnapshotOfItsResumedStateWithoutACommit(t *testing.T) {
	for name, request := range map[string]func(*host.Host){
		"a lost snapshot": func(h *host.Host) { h.SnapshotLost(h.Status().Snapshot) },
		"a full disk":     (*host.Host).SnapshotNow,
	} {
		im, marks := logOf(1, 1, 1, 1, 1, 1)
		cfg, g := config(1, 3), &group{t: t}
		cfg.MaxApply = 1
		members := raft.Configuration{Voters: cfg.Members}
		im.Snapshot = host.SnapshotRef(marks[2], members.Pack(), []byte("2"))
		o, _ := g.addDatabase(cfg, host.Options{Resume: marks[5]}, im)
		request(o.h)
		o.h.Campaign(0)
		o.h.Do(0)
		g.settle()
		if commit := o.h.Status().Commit; commit != 2 || o.h.Job() != nil {
			t.Errorf("%s: a candidate has the commit index %d and the job %v", name, commit, o.h.Job())
		}
		g.deliverFromS2(o, 2, &raft.RequestVoteReply{ForTerm: 2, Granted: true})
		if len(o.taken) != 1 || o.taken[0].ref.Mark != marks[5] || string(o.taken[0].data) != "5" ||
			o.h.Status().Commit != 5 {
			t.Errorf("%s: snapshots %+v, status %+v", name, o.taken, o.h.Status())
		}
	}
}
