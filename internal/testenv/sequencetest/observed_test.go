package sequencetest

// These tests show that a diagram has only what its source observed.

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

func newLab(t *testing.T, v reference.Variant, i step.Interface) *lab.Lab {
	t.Helper()
	l, err := lab.New(t.Context(), reference.InProcess(v, i), lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func countEvents(r *Run, matches func(*trace.Event) bool) (n int) {
	for k := range r.Events {
		if matches(&r.Events[k]) {
			n++
		}
	}
	return n
}

func TestALabRunShowsNoInventedEvents(t *testing.T) {
	for _, i := range []step.Interface{step.Course, step.Maelstrom} {
		l := newLab(t, reference.Variant{Stage: reference.NoPersistence}, i)
		for seed := range testenv.Size[uint64](30, 1) {
			source, err := l.OpenSeed(t.Context(), seed+1)
			if err != nil {
				t.Fatal(err)
			}
			v := NewVisitor(t, source)
			v.Seek(3 * raft.Second)
			if err := source.Close(); err != nil {
				t.Fatal(err)
			}
			checkViews(t, v.Run, seed, englishOnly)
			checkInventions(t, v.Run, seed == 0)
			if t.Failed() {
				t.Fatalf("with the interface %v and the seed %d", i, seed+1)
			}
		}
	}
}

// checkInventions checks a lab run with nothing folded. If complete is set, the run must have the
// invented events, and inferred notes.
func checkInventions(t *testing.T, r *Run, complete bool) {
	t.Helper()
	text := describe(r.Recorder(0, len(r.Events)).Diagram(sequence.Options{
		Unfold: []sequence.Range{{To: uint64(len(r.Events))}}}))
	for _, word := range []string{"fsync", "nextIndex", "matchIndex"} {
		if strings.Contains(text, word) {
			t.Errorf("the diagram mentions %s:\n%s", word, text)
		}
	}
	saved := countEvents(r, func(ev *trace.Event) bool { return ev.Body.Kind() == trace.KindSaved })
	progress := countEvents(r, func(ev *trace.Event) bool {
		return noteOf(ev) != nil && noteOf(ev).Kind == raft.NoteProgress
	})
	if complete && (saved == 0 || progress == 0 || !strings.Contains(text, "inferred")) {
		t.Errorf("want Saved and progress events and an inferred note, got %d and %d events:\n%s",
			saved, progress, text)
	}
}

func TestAFailingLabRunShowsItsViolation(t *testing.T) {
	for _, bug := range testenv.Sample([]string{"vote-not-saved", "truncate-always",
		"commit-old-term-by-counting", "ack-not-saved", "log-kept-behind-snapshot"}, 5) {
		t.Run(bug, func(t *testing.T) {
			l, seed := newLab(t, reference.Variant{Bug: bug, NoNoop: true}, step.Course), uint64(0)
			outcome, _, err := l.Search(t.Context(), lab.Search{Next: func() (uint64, bool) {
				seed++
				return seed, seed <= 200
			}})
			if outcome == nil || err != nil {
				t.Fatalf("the lab did not find the bug: %v", err)
			}
			failure, err := l.Describe(t.Context(), outcome)
			if err != nil {
				t.Fatal(err)
			}
			var recording bytes.Buffer
			if err := failure.Record(t.Context(), &recording); err != nil {
				t.Fatal(err)
			}
			r := readRecording(t, recording.Bytes())
			checkViews(t, r, 0, englishOnly)
			text := describe(r.Recorder(0, len(r.Events)).Diagram(sequence.Options{}))
			if !strings.Contains(text, failure.Verdict.Title) {
				t.Errorf("the diagram does not say %q:\n%s", failure.Verdict.Title, text)
			}
		})
	}
}

// The recordings are of real servers: ours, and a polled etcd.
func TestDiagramsOfRecordingsAreTrue(t *testing.T) {
	for _, name := range testenv.Sample([]string{"etcd", "etcd-hidden", "live", "etcd-outage",
		"servers"}, 2) {
		t.Run(name, func(t *testing.T) {
			r := readRecordingFile(t, filepath.Join("../statustest/testdata", name+".raftrace"))
			for seed := range testenv.Size[uint64](10, 1) {
				checkViews(t, r, seed, englishOnly)
			}
		})
	}
}

func TestAPolledClusterHasOnlyNotes(t *testing.T) {
	r := readRecordingFile(t, "../statustest/testdata/etcd.raftrace")
	d := r.Recorder(0, len(r.Events)).Diagram(sequence.Options{})
	text := describe(d)
	if len(d.Arrows) > 0 || !strings.Contains(text, "leader") || strings.Contains(text, "fsync") {
		t.Errorf("want an election without arrows or an fsync, got:\n%s", text)
	}
	document := sequencesvg.Draw(d, sequencesvg.View{Width: 1550}).Document()
	if !strings.Contains(document, "This cluster is polled") {
		t.Errorf("the picture does not say that the cluster is polled; the notices are %q", d.Notices)
	}
}

// sampledRun returns a run with a lossy network, in which the first leader does not report its
// events for a while. It marks that stretch as a live server under load does.
func sampledRun(t *testing.T, seed uint64) (r *Run, omitted int) {
	const stretch = 300 * raft.Millisecond
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Link.Loss = seed, 50_000
	v := simulate(t, cfg)
	v.Seek(2 * stretch)
	v.Await("a server leads", func(s *trace.State) bool { return s.Node(1).Leader != 0 })
	leader, start := v.state.Node(1).Leader, len(v.Events)
	v.Do(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"})
	v.Seek(v.now + stretch)
	end, state := len(v.Events), v.state.Clone()
	v.Do(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "2"})
	v.Seek(v.now + stretch)

	reported := slices.DeleteFunc(slices.Clone(v.Events[start:end]), func(ev trace.Event) bool {
		return ev.ID.Node == leader
	})
	omitted = end - start - len(reported)
	missed := func(at raft.Time, count int) trace.Event {
		return trace.Event{ID: trace.EventID{Node: leader, Boot: 1, N: 1<<32 + uint64(count)}, At: at,
			Body: trace.Missed{Count: uint64(count), Why: trace.WhySampled}}
	}
	return NewRun(v.Header, slices.Concat(v.Events[:start],
		[]trace.Event{missed(v.Events[start].At, 0)}, reported,
		[]trace.Event{missed(state.At, omitted), {ID: trace.EventID{Node: trace.FirstHub, N: 1},
			At: state.At, Body: trace.KeyFrame{State: state}}},
		v.Events[end:])...), omitted
}

func TestASampledStretchSaysSoAndLosesNoMessageOfUnknownFate(t *testing.T) {
	for seed := range testenv.Size[uint64](20, 1) {
		r, omitted := sampledRun(t, seed+1)
		d := r.Recorder(0, len(r.Events)).Diagram(sequence.Options{
			Unfold: []sequence.Range{{To: uint64(len(r.Events))}}})
		if err := r.Check(d); err != nil {
			t.Errorf("seed %d: %v", seed+1, err)
		}
		var open, lost int
		for _, a := range d.Arrows {
			if a.IsLost() {
				lost++
			}
			if !a.Head.Seen {
				open++
			}
			if strings.HasPrefix(a.Fate, "lost") && !a.Head.Seen {
				t.Errorf("seed %d: the end of %+v was not seen", seed+1, a)
			}
		}
		if text := describe(d); omitted == 0 || open == 0 || lost == 0 ||
			!strings.Contains(text, "sampled") {
			t.Errorf("seed %d: want a sampled stretch with open and lost arrows, got %d and %d:\n%s",
				seed+1, open, lost, text)
		}
	}
}

func TestOnlyTheFileStoreHasAnFsync(t *testing.T) {
	for store, want := range map[string]bool{"file": true, "memory": false} {
		cfg := sim.DefaultConfig()
		cfg.Store = store
		v := simulate(t, cfg)
		v.Seek(raft.Second)
		text := describe(v.Recorder(0, len(v.Events)).Diagram(sequence.Options{}))
		if strings.Contains(text, "fsync") != want || !strings.Contains(text, "votedFor") {
			t.Errorf("the %s store has this diagram:\n%s", store, text)
		}
	}
}
