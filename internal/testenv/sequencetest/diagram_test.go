package sequencetest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

var runs = flag.Uint64("runs", 0, "the number of random runs; by default 1000, or 12 with -short")

var allViews = flag.Bool("all", false, "draw each run at both levels in every language at every width")

// widths are those of a phone held upright and sideways, a laptop and a large screen.
var widths = []int{360, 844, 1000, 1550}

func TestDiagramsOfRandomRunsAreTrue(t *testing.T) {
	count := *runs
	if count == 0 {
		count = testenv.Size[uint64](1000, 12)
	}
	// The runs allocate much and keep little, so the default would collect garbage all the time.
	previous := debug.SetGCPercent(400)
	t.Cleanup(func() { debug.SetGCPercent(previous) })
	languages := pageLanguages(t)
	for seed := range count {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			checkViews(t, randomRun(t, seed), seed, languages)
			if t.Failed() {
				t.Logf("seed %d; repeat it with: go test ./internal/testenv/sequencetest "+
					"-run 'RandomRuns/^%[1]d$' -runs %d", seed, seed+1)
			}
		})
	}
}

func TestDiagramsOfBugsHaveTheirEvidence(t *testing.T) {
	exhibits, err := museum.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range testenv.Sample(exhibits, 12) {
		t.Run(e.Bug.Name, func(t *testing.T) {
			t.Parallel()
			if err := play(t, e.Run).CheckLevels(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestDiagramsOfLargeClustersAreTrue(t *testing.T) {
	for seed := range testenv.Size[uint64](5, 1) {
		cfg := sim.DefaultConfig()
		cfg.Nodes, cfg.Seed = 25, seed+1
		v := simulate(t, cfg)
		v.Seek(400 * raft.Millisecond)
		v.Do(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"})
		v.Do(trace.Command{Kind: trace.CommandKill, Node: 25})
		v.Do(trace.Command{Kind: trace.CommandPartition,
			Groups: [][]raft.NodeID{{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13}, {14, 15}}})
		v.Seek(800 * raft.Millisecond)
		if checkViews(t, v.Run, seed, englishOnly); t.Failed() {
			t.Fatalf("with the seed %d", cfg.Seed)
		}
	}
}

// checkViews checks the summary and the details of a run: the whole diagram, its pictures, and the
// diagrams of random parts.
func checkViews(t *testing.T, r *Run, seed uint64, languages []language) {
	t.Helper()
	v := views{Run: r, t: t, whole: r.Recorder(0, len(r.Events)),
		random: rand.New(rand.NewPCG(seed, 1)), languages: languages}
	v.turn = v.random.IntN(2 * len(languages))
	for _, v.isSummary = range []bool{false, true} {
		d := v.checked("the whole run", v.whole, sequence.Options{})
		if want := (sequence.Range{To: uint64(len(r.Events))}); d.Events != want {
			t.Errorf("the diagram covers %v, want %v", d.Events, want)
		}
		v.checkPictures(d)
		v.checkUntil()
		v.checkLateStart()
		v.checkMaxEvents(d)
		v.checkUnfold(d)
		v.checkSlice(d)
	}
}

// views derives diagrams from one run, with random options.
type views struct {
	*Run
	t         *testing.T
	whole     *sequence.Recorder
	random    *rand.Rand
	languages []language
	isSummary bool
	turn      int // decides which level and language each width has
}

func (v *views) checked(what string, r *sequence.Recorder, o sequence.Options) *sequence.Diagram {
	v.t.Helper()
	o.Summary = v.isSummary
	d := r.Diagram(o)
	if err := v.Check(d, o.Unfold...); err != nil {
		v.t.Errorf("%s, with %+v:\n%v", what, o, err)
	}
	return d
}

// checkPictures draws a diagram at each width. Levels and languages take turns, unless -all is set.
func (v *views) checkPictures(d *sequence.Diagram) {
	for i, width := range widths {
		for k, l := range v.languages {
			if !v.hasTurn(i) || !*allViews && k != (v.turn+i)%len(v.languages) {
				continue
			}
			view := sequencesvg.View{Width: width, Translate: l.translate, Now: &v.state}
			if err := CheckPicture(d, view); err != nil {
				v.t.Errorf("in %s, with Summary %t, %v", l.code, d.IsSummary, err)
			}
		}
	}
}

// hasTurn reports whether the i-th of several expensive checks is made at the current level.
func (v *views) hasTurn(i int) bool { return *allViews || v.isSummary == ((v.turn+i)%2 == 0) }

func (v *views) randomView() sequencesvg.View {
	return sequencesvg.View{Width: widths[v.random.IntN(len(widths))],
		Translate: v.languages[v.random.IntN(len(v.languages))].translate}
}

// checkUntil checks that later events do not change the diagram of a playback position.
func (v *views) checkUntil() {
	until := 1 + v.random.IntN(len(v.Events))
	got := v.checked("a playback position", v.whole, sequence.Options{Until: uint64(until)})
	want := v.Recorder(0, until).Diagram(sequence.Options{Summary: v.isSummary})
	if diff := difference(got, want); diff != "" {
		v.t.Errorf("Until %d differs from a recorder that stopped there: %s", until, diff)
	}
}

// checkLateStart checks recorders that skip the start of the run, or start from a state.
func (v *views) checkLateStart() {
	from := v.random.IntN(len(v.Events))
	to := from + 1 + v.random.IntN(len(v.Events)-from)
	what := fmt.Sprintf("the events from %d to %d", from, to)
	skipped := v.checked(what+" after Skip", v.Recorder(from, to), sequence.Options{})
	if want := (sequence.Range{From: uint64(from), To: uint64(to)}); skipped.Events != want {
		v.t.Errorf("%s are drawn as %v", what, skipped.Events)
	}

	var state trace.State
	var log receipts.Log
	for k := range from {
		world.Apply(&state, nil, &v.Events[k])
		log.Observe(uint64(k), &v.Events[k], &state)
	}
	recorder := sequence.NewRecorder(&v.Header, &state, uint64(from))
	recorder.UseReceipts(&log)
	for k := from; k < to; k++ {
		// The page also updates its own state and receipts before the recorder sees an event.
		world.Apply(&state, nil, &v.Events[k])
		log.Observe(uint64(k), &v.Events[k], &state)
		recorder.Observe(&v.Events[k])
	}
	v.checked(what+" after a state", recorder, sequence.Options{})
}

func (v *views) checkMaxEvents(whole *sequence.Diagram) {
	limit := 30 + v.random.IntN(300)
	d := v.checked("the newest events", v.whole, sequence.Options{MaxEvents: limit})
	drawn := map[uint64]bool{}
	for _, a := range d.Arrows {
		drawn[a.Ordinal()] = true
	}
	for _, row := range d.Rows {
		for _, note := range row.Notes {
			for _, p := range note.Phrases {
				drawn[p.Ordinals[0]] = true
			}
		}
	}
	if len(drawn) > limit || d.Events.To != whole.Events.To ||
		len(d.Rows) == 0 && len(whole.Rows) > 0 {
		v.t.Errorf("with MaxEvents %d, %d events of %v are drawn in %d rows", limit, len(drawn),
			d.Events, len(d.Rows))
	}
}

// checkUnfold opens one fold as a click does, and then all of them.
func (v *views) checkUnfold(whole *sequence.Diagram) {
	folds := slices.DeleteFunc(slices.Clone(whole.Rows), func(row sequence.Row) bool {
		return row.Fold.Messages() == 0
	})
	if len(folds) > 0 {
		fold := folds[v.random.IntN(len(folds))].Fold
		d := v.checked("an opened fold", v.whole,
			sequence.Options{Unfold: []sequence.Range{fold.Opens}})
		if fold.Messages() > fold.Other && len(d.Arrows) <= len(whole.Arrows) {
			v.t.Errorf("opening %+v adds no arrow", fold)
		}
	}
	if !v.hasTurn(0) {
		return
	}
	d := v.checked("no folds", v.whole, sequence.Options{Until: uint64(min(len(v.Events), 1000)),
		Unfold: []sequence.Range{whole.Events}})
	for i, row := range d.Rows {
		if row.Fold.Messages() > row.Fold.Other {
			v.t.Errorf("row %d is still folded: %+v", i, row.Fold)
		}
	}
	if err := CheckPicture(d, v.randomView()); err != nil {
		v.t.Errorf("without folds: %v", err)
	}
}

// checkSlice checks that a slice has the rows, states and ends of arrows of the whole diagram.
func (v *views) checkSlice(whole *sequence.Diagram) {
	if len(whole.Rows) == 0 {
		return
	}
	from := v.random.IntN(len(whole.Rows))
	to := min(from+1+v.random.IntN(25), len(whole.Rows))
	d := whole.Slice(from, to)
	if len(d.Rows) != to-from {
		v.t.Fatalf("the slice from %d to %d has %d rows", from, to, len(d.Rows))
	}
	// An arrow that leaves the rows is drawn with an open end, or else mentioned in a notice.
	kept := *whole
	kept.Arrows = slices.DeleteFunc(slices.Clone(whole.Arrows), func(a sequence.Arrow) bool {
		isDrawn := slices.ContainsFunc(d.Arrows, func(open sequence.Arrow) bool {
			return open.Tail.Ordinal == a.Tail.Ordinal && open.Fate == "outcome not shown"
		})
		return from <= a.Tail.Row && a.Tail.Row < to && a.Head.Row >= to && !isDrawn
	})
	if omitted := len(whole.Arrows) - len(kept.Arrows); omitted > 0 &&
		!strings.Contains(fmt.Sprint(d.Notices), "end after these rows") {
		v.t.Errorf("the slice from %d to %d omits %d arrows, and says %q", from, to, omitted, d.Notices)
	}
	for i := range to - from {
		if got, want := contents(d, i), contents(&kept, from+i); !slices.Equal(got, want) {
			v.t.Errorf("row %d of the slice from %d to %d has\n%q, want\n%q", i, from, to, got, want)
			break
		}
	}
	for _, a := range d.Arrows {
		if a.Fate == "" && !a.Head.Seen || a.Tail.Row < 0 || a.Head.Row >= len(d.Rows) {
			v.t.Errorf("the slice from %d to %d has the arrow %+v", from, to, a)
		}
	}
	if err := CheckPicture(d, v.randomView()); err != nil {
		v.t.Errorf("the slice from %d to %d: %v", from, to, err)
	}
	if err := CheckDocument(d, sequencesvg.View{Translate: v.randomView().Translate}); err != nil {
		v.t.Errorf("the document of the slice from %d to %d: %v", from, to, err)
	}
}

// contents lists everything that a row shows, without row numbers.
func contents(d *sequence.Diagram, row int) []string {
	r := d.Rows[row]
	all := []string{fmt.Sprint(r.Kind, r.At, r.Notes, r.Wait, r.Fold.Messages())}
	for _, a := range d.Arrows {
		if a.Tail.Seen && a.Tail.Row == row {
			all = append(all, fmt.Sprint("tail ", a.From, a.To, a.Label, a.Tail.Ordinal))
		}
		if a.Head.Seen && a.Head.Row == row {
			all = append(all, fmt.Sprint("head ", a.From, a.To, a.Label, a.Head.Ordinal, a.Fate))
		}
	}
	for _, b := range d.Bars {
		if b.From <= row && row <= b.To {
			all = append(all, fmt.Sprint("bar ", b.Lifeline, b.From == row, b.To == row))
		}
	}
	for _, l := range d.Lifelines {
		for _, span := range slices.Backward(l.Spans) {
			if span.Row <= row {
				all = append(all, fmt.Sprint("span ", l.ID, span.Status))
				break
			}
		}
	}
	slices.Sort(all)
	return all
}

// difference describes the first difference between two diagrams, or returns "".
func difference(got, want *sequence.Diagram) string {
	if reflect.DeepEqual(got, want) {
		return ""
	}
	for i := range min(len(got.Rows), len(want.Rows)) {
		if g, w := contents(got, i), contents(want, i); !slices.Equal(g, w) {
			return fmt.Sprintf("row %d has\n%q, want\n%q", i, g, w)
		}
	}
	return fmt.Sprintf("it has %d rows, %d lifelines and the notices %q, want %d, %d and %q",
		len(got.Rows), len(got.Lifelines), got.Notices, len(want.Rows), len(want.Lifelines),
		want.Notices)
}
