package check_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// These tests turn a simulation into the stream that a recorder of real servers receives, and cut
// random gaps out of it.

var (
	gapSeeds     = flag.Uint64("gap-seeds", 40, "number of runs from which gaps are cut")
	firstGapSeed = flag.Uint64("gap-first", 1, "the first of their seeds")
)

const (
	gapRunLength = 8 * raft.Second
	cutsPerRun   = 6
)

var realHeader = trace.Header{Kind: trace.Live, Epoch: 1, Engine: "raftarium"}

// forEachGapSeed runs a subtest for each seed.
func forEachGapSeed(t *testing.T, run func(t *testing.T, seed uint64)) {
	test := t.Name()
	for seed := *firstGapSeed; seed < *firstGapSeed+*gapSeeds; seed++ {
		if !t.Run(fmt.Sprint(seed), func(t *testing.T) { run(t, seed) }) {
			t.Logf("repeat it with: go test ./raft/check -run %s -gap-first %d -gap-seeds 1", test, seed)
		}
	}
}

// restartingCluster returns the settings of real servers that are restarted and partitioned.
func restartingCluster(seed uint64) sim.Config {
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nodes, cfg.Raft = seed, 3+2*int(seed%3/2), host.ServerConfig(cfg.Raft)
	cfg.Think, cfg.SnapshotEvery, cfg.ReadAnywhere = 40*raft.Millisecond, 60, true
	cfg.Nemesis = sim.Nemesis{Every: 500 * raft.Millisecond, Crash: 2, Restart: 6, Bounce: 3, Stop: 2,
		Partition: 2, Heal: 4, Pause: 1, Resume: 3, Transfer: 1, Campaign: 1, Link: 1, Change: 1,
		Disk: 1}
	return cfg
}

// serverEvents runs a simulation and returns the events that its servers report themselves. Like a
// recording of real servers, they do not mention kills or what happens to disks.
func serverEvents(t *testing.T, cfg sim.Config) (events []trace.Event) {
	t.Helper()
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	buf := make([]trace.Event, 0, 1024)
	for reached := raft.Time(0); reached < gapRunLength; {
		if buf, reached, err = c.Next(gapRunLength, buf[:0]); err != nil {
			t.Fatal(err)
		}
		for _, ev := range buf {
			if ev.ID.Node < raft.FirstOutsider {
				events = append(events, ev)
			}
		}
	}
	return events
}

// gap is a period in which the events of one server are missing.
type gap struct {
	server    raft.NodeID
	from, to  raft.Time
	announced bool // a Missed event precedes the server's next event
	keyFrame  bool // a key frame does, too
	// newHub makes key frames show the server as unknown during the gap, instead of unchanged.
	newHub bool
}

// randomGaps returns one to three outages, each of which affects one server or, for different
// lengths of time, all of them.
func randomGaps(r *rng.Rand, servers int) (gaps []gap) {
	length := func() raft.Time { // from a millisecond to four seconds
		return raft.Time(r.Between(500, 1000)<<r.Between(1, 12)) * raft.Microsecond
	}
	for range r.Between(1, 3) {
		from, common := raft.Time(r.Below(int64(gapRunLength))), length()
		only := raft.NodeID(r.Below(2) * r.Between(1, int64(servers)))
		announced, newHub := r.Below(3) == 0, r.Below(2) == 0
		for id := raft.NodeID(1); int(id) <= servers; id++ {
			if only == 0 || only == id {
				gaps = append(gaps, gap{server: id, from: from, to: from + common + length()/4,
					announced: announced, keyFrame: r.Below(4) > 0, newHub: newHub})
			}
		}
	}
	return gaps
}

// gapCutter plays the part of the hubs that a recorder reads from.
type gapCutter struct {
	truth, heard trace.State
	open         map[raft.NodeID]gap // the servers whose latest event was cut
	stream       []trace.Event
	hub          trace.EventID
	// noticeable is set if an event was kept after an earlier one of the same process was cut.
	noticeable bool
}

// cutGaps returns the stream without the events in gaps, and with key frames.
func cutGaps(events []trace.Event, gaps []gap) (stream []trace.Event, noticeable bool) {
	c := gapCutter{open: map[raft.NodeID]gap{}, hub: trace.EventID{Node: trace.FirstHub, Boot: 100}}
	const keyFrameInterval = 700 * raft.Millisecond
	for i := range events {
		ev := &events[i]
		if i > 0 && ev.At/keyFrameInterval != events[i-1].At/keyFrameInterval {
			c.addKeyFrame(ev.At)
		}

		k := slices.IndexFunc(gaps, func(g gap) bool {
			return g.server == ev.ID.Node && g.from <= ev.At && ev.At < g.to
		})
		if k >= 0 {
			c.hide(gaps[k])
		} else {
			c.closeGap(ev)
			c.stream = append(c.stream, *ev)
		}

		world.Apply(&c.truth, nil, ev)
		if k < 0 {
			world.Apply(&c.heard, nil, ev)
		}
	}

	for _, id := range slices.Sorted(maps.Keys(c.open)) {
		c.stream = append(c.stream, trace.Event{At: gapRunLength, Body: trace.Silent{Node: id}})
	}
	return c.stream, c.noticeable
}

func (c *gapCutter) hide(g gap) {
	if _, isOpen := c.open[g.server]; !isOpen && g.newHub {
		c.hub.Boot++
		if n := c.heard.Node(g.server); n != nil {
			*n = trace.NodeState{ID: n.ID}
		}
	}
	c.open[g.server] = g
}

// closeGap ends the gap of a server before its next event, if it has one.
func (c *gapCutter) closeGap(next *trace.Event) {
	g, isOpen := c.open[next.ID.Node]
	if !isOpen {
		return
	}
	delete(c.open, g.server)
	c.noticeable = c.noticeable || g.announced || next.ID.N > 1

	actual := c.truth.Clone().Node(g.server)
	if g.announced {
		c.stream = append(c.stream, trace.Event{At: next.At, Body: trace.Missed{Count: 1},
			ID: trace.EventID{Node: g.server, Boot: actual.Boot, N: actual.LastN}})
	}
	if next.ID.N == 1 { // a start tells the whole state
		return
	}

	if c.heard.Node(g.server) == nil {
		world.Apply(&c.heard, nil, &trace.Event{Body: trace.Silent{Node: g.server}})
	}
	*c.heard.Node(g.server) = *actual
	if g.keyFrame {
		c.addKeyFrame(next.At)
	}
}

func (c *gapCutter) addKeyFrame(at raft.Time) {
	c.hub.N++
	state := trace.State{Nodes: c.heard.Nodes}
	c.stream = append(c.stream, trace.Event{ID: c.hub, At: at, Body: trace.KeyFrame{State: state.Clone()}})
}

// incomplete are the limits that keep 'raftarium check' from saying that all properties hold.
const incomplete = check.Gaps | check.ElectionGaps | check.MidRun | check.ServerUnknown |
	check.ServerSilent | check.RestartedInDoubt

// checkStream returns the violations and the limits of a stream. It fails the test if the web UI,
// which has only a Coverage, would call a stream with noticeable gaps complete.
func checkStream(t *testing.T, stream []trace.Event, noticeable bool) ([]trace.Violation, check.Limits) {
	t.Helper()
	var found []trace.Violation
	checker, coverage := check.New(realHeader), check.NewCoverage(realHeader)
	for i := range stream {
		found = append(found, checker.Observe(&stream[i])...)
		coverage.Observe(&stream[i])
	}
	isComplete := checker.Limits()&incomplete == 0
	looksComplete := coverage.Limits()&incomplete == 0 && checker.Limits()&check.ServerUnknown == 0
	if noticeable && (isComplete || looksComplete) {
		t.Errorf("a gap was not noticed: the limits are %b, and %b in the web UI", checker.Limits(),
			coverage.Limits())
	}
	return found, checker.Limits()
}

func isRestartInDoubt(ev trace.Event) bool {
	d, ok := ev.Body.(trace.Decided)
	return ok && d.Note.Kind == raft.NoteDoubtful && ev.ID.Boot > 1
}

func TestGapsInAHealthyRunAreNoViolations(t *testing.T) {
	forEachGapSeed(t, func(t *testing.T, seed uint64) {
		cfg := restartingCluster(seed)
		loseDisks := seed%4 == 0 // in ways that the servers notice and report
		if loseDisks {
			cfg.Nemesis.Exchange, cfg.Nemesis.Damage, cfg.DetectCopies = 4, 1, true
		}
		events := serverEvents(t, cfg)

		whole, _ := cutGaps(events, nil)
		found, limits := checkStream(t, whole, false)
		if slices.ContainsFunc(events, isRestartInDoubt) { // for example, after a failed write
			limits &^= check.RestartedInDoubt
		}
		if len(found) > 0 || (!loseDisks && limits&incomplete != 0) {
			t.Fatalf("without gaps, the limits are %b, and it reported %v", limits, found)
		}

		r := rng.New(seed)
		for range cutsPerRun {
			gaps := randomGaps(&r, cfg.Nodes)
			stream, noticeable := cutGaps(events, gaps)
			if found, _ := checkStream(t, stream, noticeable); len(found) > 0 {
				t.Errorf("with the gaps %v it reported %v", gaps, found)
			}
		}
	})
}

// rollbackIsRecorded reports whether a stream shows that a server had saved and applied an index,
// and that it later started with a shorter log and without reporting doubt.
func rollbackIsRecorded(stream []trace.Event) bool {
	type server struct {
		saved, applied raft.Index
		shortStart     trace.EventID
	}
	servers := map[raft.NodeID]*server{}
	for i := range stream {
		ev := &stream[i]
		if servers[ev.ID.Node] == nil {
			servers[ev.ID.Node] = &server{}
		}
		s := servers[ev.ID.Node]

		switch b := ev.Body.(type) {
		case trace.Saved:
			s.saved = b.Last.Index
		case trace.Applied:
			s.applied = b.To
		case trace.Started:
			if end := (&trace.Log{Base: b.Base, Runs: b.Runs}).Last(); end.Index < min(s.saved, s.applied) {
				s.shortStart = ev.ID
			}
			s.saved, s.applied = 0, 0
		case trace.Decided:
			isFirstWords := b.Note.Kind != raft.NoteConfigured && b.Note.Kind != raft.NoteBecameLearner
			if isFirstWords && s.shortStart.Boot == ev.ID.Boot {
				if b.Note.Kind != raft.NoteDoubtful && ev.ID.N < 8 {
					return true
				}
				s.shortStart = trace.EventID{}
			}
		}
	}
	return false
}

func TestARollbackIsFoundAcrossGaps(t *testing.T) {
	recorded := 0
	forEachGapSeed(t, func(t *testing.T, seed uint64) {
		cfg := restartingCluster(seed)
		cfg.Nemesis = sim.Nemesis{Every: 400 * raft.Millisecond, Exchange: 6, Restart: 6, Bounce: 1, Campaign: 1}
		events := serverEvents(t, cfg)

		r := rng.New(seed)
		for i := range events {
			if started, ok := events[i].Body.(trace.Started); !ok || !started.Restart {
				continue
			}

			// Hide what the server did before this restart, in addition to random gaps.
			start := &events[i]
			gaps := append(randomGaps(&r, cfg.Nodes), gap{server: start.ID.Node, to: start.At,
				from: start.At - raft.Time(r.Between(1, 300))*raft.Millisecond, announced: r.Below(2) == 0})
			stream, noticeable := cutGaps(events, gaps)
			found, _ := checkStream(t, stream, noticeable)
			if !rollbackIsRecorded(stream) {
				continue
			}
			recorded++
			if !slices.ContainsFunc(found, func(v trace.Violation) bool { return v.Check == "restartsTrue" }) {
				t.Errorf("with the gaps %v it reported only %v", gaps, found)
			}
		}
	})
	if recorded == 0 && *gapSeeds > 10 {
		t.Error("no stream had a rollback")
	}
}

func TestARunWithABugNeverHoldsBecauseOfGaps(t *testing.T) {
	broken, mutants := 0, mutant.All()
	forEachGapSeed(t, func(t *testing.T, seed uint64) {
		cfg := restartingCluster(seed)
		cfg.Nemesis.Every /= 3
		mutants[seed%uint64(len(mutants))].Break(&cfg)
		events := serverEvents(t, cfg)

		// Hide the event that shows the first violation.
		checker := check.New(realHeader)
		i := slices.IndexFunc(events, func(ev trace.Event) bool { return len(checker.Observe(&ev)) > 0 })
		if i < 0 {
			return
		}
		broken++

		r := rng.New(seed)
		for range cutsPerRun {
			margin := raft.Time(r.Between(1, 500)) * raft.Millisecond
			g := gap{server: events[i].ID.Node, from: events[i].At - margin, to: events[i].At + margin,
				keyFrame: r.Below(2) == 0, newHub: true}
			stream, noticeable := cutGaps(events, []gap{g})
			found, limits := checkStream(t, stream, noticeable)
			if len(found) == 0 && limits&incomplete == 0 {
				t.Errorf("with the gap %v all properties hold", g)
			}
		}
	})
	if broken == 0 && *gapSeeds > 10 {
		t.Error("no bug caused a violation")
	}
}
