package export_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

var rewrite = flag.Bool("rewrite", false, "write the golden files anew")

const ms = raft.Millisecond

// wish is a command and its moment.
type wish struct {
	at  raft.Time
	cmd trace.Command
}

// saved plays a simulation in which this is done, and saves it as the page does.
func saved(t testing.TB, uri string, until raft.Time, wishes ...wish) ([]byte, *world.Timeline) {
	t.Helper()
	run, err := branch.OpenIn(sim.TypedAddress(uri), mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	l := world.NewTimeline(run.Header())
	to := func(until raft.Time) {
		for reached := raft.Time(-1); reached < until; {
			var got []trace.Event
			if got, reached, err = run.Next(until, make([]trace.Event, 0, 256)); err != nil {
				t.Fatal(err)
			}
			for i := range got {
				l.Append(&got[i])
			}
		}
	}
	for i, w := range wishes {
		to(w.at)
		w.cmd.ID = uint64(i) + 1
		if err := run.Do(w.cmd); err != nil {
			t.Fatal(err)
		}
	}
	to(until)
	h := run.Header()
	edge := trace.Position{Events: l.Edge().Events, At: l.Edge().At}
	if h.URI, err = run.Link(edge); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := l.Record(&b, h); err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), l
}

// small is a run of three servers without clients: an election, a write, a cut, a kill.
func small(t testing.TB) ([]byte, *world.Timeline) {
	return saved(t, "sim:?nodes=3&seed=5&clients=0", 420*ms,
		wish{10 * ms, trace.Command{Kind: trace.CommandCampaign, Node: 1}},
		wish{80 * ms, trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "7"}},
		wish{100 * ms, trace.Command{Kind: trace.CommandCut, From: 1, To: 3, Both: true}},
		wish{160 * ms, trace.Command{Kind: trace.CommandKill, Node: 1}},
		wish{165 * ms, trace.Command{Kind: trace.CommandHealAll}},
		wish{200 * ms, trace.Command{Kind: trace.CommandPause, Node: 3}},
		wish{260 * ms, trace.Command{Kind: trace.CommandResume, Node: 3}})
}

func open(t testing.TB, data []byte) *export.Recording {
	t.Helper()
	r, err := export.Open(data)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// all reads a recording to its end; err is what it ended with, nil for its end.
func all(r *export.Recording) (evs []trace.Event, err error) {
	for es := r.Events(); ; {
		var ev trace.Event
		switch err := es.Next(&ev); {
		case errors.Is(err, io.EOF):
			return evs, nil
		case err != nil:
			return evs, err
		}
		evs = append(evs, ev)
	}
}

// served reads a source to its end, in steps of time.
func served(t testing.TB, src trace.Source, step raft.Time, room int) (evs []trace.Event) {
	t.Helper()
	for until := raft.Time(0); ; {
		got, reached, err := src.Next(until, make([]trace.Event, 0, room))
		evs = append(evs, got...)
		if errors.Is(err, io.EOF) {
			return evs
		}
		if err != nil {
			t.Fatal(err)
		}
		if reached >= until || len(got) == 0 {
			until += step
		}
	}
}

func written(t testing.TB, format string, r *export.Recording) string {
	t.Helper()
	f, err := export.Named(format)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := f.Write(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestARunGoesRound saves a run with faults and opens it in both forms: the same events, hashes and
// states, however it is read.
func TestARunGoesRound(t *testing.T) {
	data, l := saved(t, "sim:?nodes=5&seed=9", 3*raft.Second,
		wish{300 * ms, trace.Command{Kind: trace.CommandKill, Node: 2}},
		wish{700 * ms, trace.Command{Kind: trace.CommandPartition,
			Groups: [][]raft.NodeID{{1, 3}, {4, 5}}}},
		wish{1500 * ms, trace.Command{Kind: trace.CommandRestart, Node: 2}},
		wish{1600 * ms, trace.Command{Kind: trace.CommandHealAll}})
	r := open(t, data)
	if r.Lost() != "" {
		t.Errorf("of a whole recording is lost: %s", r.Lost())
	}
	forms := map[string]*export.Recording{"binary": r,
		"ndjson": open(t, []byte(written(t, "ndjson", r))),
		"again":  open(t, []byte(written(t, "trace", r)))}
	for name, r := range forms {
		if !reflect.DeepEqual(r.Header(), forms["binary"].Header()) {
			t.Errorf("%s: the header is %+v", name, r.Header())
		}
		src := r.Source()
		h := src.Header()
		if h.Kind != trace.Recording || h.Clock != trace.Driven || h.Caps&trace.Hashed == 0 ||
			h.Caps&trace.CanKill != 0 || h.Why == "" {
			t.Errorf("%s: as a source it is %+v", name, h)
		}
		if err := src.Do(trace.Command{Kind: trace.CommandKill}); err == nil {
			t.Errorf("%s: it takes commands", name)
		}
		got := served(t, src, 7*ms, 13)
		if uint64(len(got)) != l.Len() {
			t.Fatalf("%s: %d events of %d", name, len(got), l.Len())
		}
		again := world.NewTimeline(h)
		for i := range got {
			want, _ := l.Event(uint64(i))
			if !reflect.DeepEqual(got[i], want) {
				t.Fatalf("%s: event %d is %+v and was %+v", name, i, got[i], want)
			}
			again.Append(&got[i])
		}
		for part := range uint64(7) {
			a, b := l.Cursor(), again.Cursor()
			a.SeekOrdinal(l.Len() * part / 6)
			b.SeekOrdinal(l.Len() * part / 6)
			if a.State().Hash != b.State().Hash || !reflect.DeepEqual(a.State(), b.State()) {
				t.Errorf("%s: behind %d events the states differ", name, a.Ordinal())
			}
		}
	}
}

// TestDamageAnywhereIsTold flips each byte of a small recording, and cuts it off at each: what can be
// read is a beginning of the run, and what is missing is said.
func TestDamageAnywhereIsTold(t *testing.T) {
	binary, _ := small(t)
	lines := []byte(written(t, "ndjson", open(t, binary)))
	want, _ := all(open(t, binary))
	for form, data := range map[string][]byte{"binary": binary, "ndjson": lines} {
		step := 1
		if form == "ndjson" {
			step = 61
		}
		for at := 0; at < len(data); at += step {
			flipped := bytes.Clone(data)
			flipped[at] ^= 0x21
			for how, broken := range map[string][]byte{"flipped": flipped, "cut off": data[:at]} {
				r, err := export.Open(broken)
				if err != nil {
					if len(err.Error()) > 400 {
						t.Errorf("%s, %s at %d: a long error: %s", form, how, at, err)
					}
					continue
				}
				got, err := all(r)
				if form == "ndjson" && how == "flipped" {
					continue // no checksum tells; it only must not panic
				}
				if form == "binary" && err != nil {
					t.Fatalf("%s, %s at %d: that was not seen at once: %v", form, how, at, err)
				}
				last := broken[bytes.LastIndexByte(broken, '\n')+1:]
				ends := form == "ndjson" && (len(last) == 0 || json.Valid(last))
				if err == nil && len(got) < len(want) && r.Lost() == "" && !ends {
					t.Fatalf("%s, %s at %d: %d events of %d, and nobody says so", form, how, at,
						len(got), len(want))
				}
				if len(got) > len(want) || len(got) > 0 && !reflect.DeepEqual(got, want[:len(got)]) {
					t.Fatalf("%s, %s at %d: %d events that are not the run's", form, how, at, len(got))
				}
			}
		}
	}
}

func TestWhatIsNoRecordingIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                           "empty",
		"PNG":                        "no recording",
		"{}":                         "format",
		"{\"format\":\"other\"}\n":   "format",
		"RAFTTRC9":                   "version",
		"RAFTTRC1" + "HHHHHHHHHHHHH": "header",
	} {
		if _, err := export.Open([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestWhatNobodyJudgedIsJudged opens the run of a bug, once as it was judged and once without what
// was found: both tell the same violations, once.
func TestWhatNobodyJudgedIsJudged(t *testing.T) {
	lesson, err := scenario.Named("vote-twice")
	if err != nil {
		t.Fatal(err)
	}
	played, err := lesson.Run()
	if err != nil {
		t.Fatal(err)
	}
	link, err := branch.Say(lesson.Config, lesson.Bug, trace.Position{}, sim.Redo{
		Actions: played.Actions})
	if err != nil {
		t.Fatal(err)
	}
	judged, l := saved(t, link, played.At)
	var b bytes.Buffer
	w, err := trace.NewWriter(&b, *l.Header())
	if err != nil {
		t.Fatal(err)
	}
	want := 0
	for k := range l.Len() {
		ev, _ := l.Event(k)
		if _, found := ev.Body.(trace.Violation); found {
			want++
		} else if err := w.Append(&ev); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil || want == 0 {
		t.Fatalf("%d violations, %v", want, err)
	}
	for name, data := range map[string][]byte{"judged": judged, "not judged": b.Bytes()} {
		var found []string
		for _, ev := range served(t, open(t, data).Source(), 50*ms, 7) {
			if v, ok := ev.Body.(trace.Violation); ok {
				found = append(found, v.Check)
			}
		}
		if len(found) != want {
			t.Errorf("%s: %v, and %d were found when it ran", name, found, want)
		}
	}
	test := written(t, "gotest", open(t, judged))
	if !strings.Contains(test, `wantBroken := []string{"`) {
		t.Errorf("the test of a run that breaks something expects nothing broken:\n%s", test)
	}
}

// TestAnOldClusterIsShownFromItsFirstEvent holds that nobody waits for days before a recording that
// began then.
func TestAnOldClusterIsShownFromItsFirstEvent(t *testing.T) {
	const begun = 48 * 3600 * raft.Second
	var b bytes.Buffer
	w, _ := trace.NewWriter(&b, trace.Header{Major: trace.Major, Kind: trace.Live})
	ev := trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: 1}, At: begun, Body: trace.Stopped{}}
	_ = w.Append(&ev)
	_ = w.Close()
	_, reached, err := open(t, b.Bytes()).Source().Next(0, make([]trace.Event, 0, 1))
	if reached != begun-1 || err != nil {
		t.Errorf("it is at %d, %v", reached, err)
	}
}

func golden(t *testing.T, path, got string) {
	t.Helper()
	if *rewrite {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s is otherwise now; -rewrite writes it anew", path)
	}
}

// TestFormats holds every form against its golden file. That of the Go test is a test itself.
func TestFormats(t *testing.T) {
	data, _ := small(t)
	for _, f := range export.Formats() {
		path := filepath.Join("testdata", "small"+f.Suffix)
		if f.Name == "gotest" {
			path = filepath.Join("recorded", "run_test.go")
		}
		if f.Name != "trace" {
			golden(t, path, written(t, f.Name, open(t, data)))
		}
	}
}
