package inspect_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/testenv/momenttest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// replay returns the timeline of a recording.
func replay(t *testing.T, recording []byte) *world.Timeline {
	t.Helper()
	source, err := trace.OpenRecording(recording)
	if err != nil {
		t.Fatal(err)
	}
	line := world.NewTimeline(source.Header())
	for {
		events, _, err := source.Next(1<<60, make([]trace.Event, 0, 256))
		for i := range events {
			line.Append(&events[i])
		}
		if errors.Is(err, io.EOF) {
			return line
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

// liveCluster returns the events of three real servers, which 'raftarium record' has captured during
// concurrent writes and leadership transfers.
func liveCluster(t *testing.T) *world.Timeline {
	t.Helper()
	recording, err := os.ReadFile("testdata/live.raftrace")
	if err != nil {
		t.Fatal(err)
	}
	return replay(t, recording)
}

// rewritten returns a copy of a timeline with another header, and without the omitted events.
func rewritten(line *world.Timeline, h trace.Header, omit func(k uint64) bool) *world.Timeline {
	other := world.NewTimeline(h)
	for k := range line.Len() {
		if ev, _ := line.Event(k); omit == nil || !omit(k) {
			other.Append(&ev)
		}
	}
	return other
}

func simulated(t *testing.T, seed uint64) *world.Timeline {
	run := momenttest.NewRun(t, seed)
	for range run.Moments() {
	}
	return run.Player.Line()
}

// lastArrival returns the last delivery whose story contains a text.
func lastArrival(t *testing.T, line *world.Timeline, story string) *arrival {
	t.Helper()
	for _, a := range slices.Backward(arrivals(line)) {
		if strings.Contains(a.story(), story) {
			return a
		}
	}
	t.Fatalf("no delivery has %q", story)
	return nil
}

func hasNotice(r *inspect.Report, text string) bool {
	return slices.ContainsFunc(r.Notices, func(n string) bool { return strings.Contains(n, text) })
}

func TestARecordingHasTheSameReportsAsItsRun(t *testing.T) {
	line := simulated(t, 3)
	var file bytes.Buffer
	if err := line.Record(&file, *line.Header()); err != nil {
		t.Fatal(err)
	}
	recorded := replay(t, file.Bytes())
	for _, story := range []string{"voteGranted", "voteCounted", "appended", "quorumSaved"} {
		s := lastArrival(t, line, story).selection
		want, got := reportAt(line, line.Len(), s), reportAt(recorded, recorded.Len(), s)
		if diff := cmp.Diff(want, got); diff != "" || len(got.Checks) == 0 {
			t.Errorf("%s: %d checks, and the difference\n%s", story, len(got.Checks), diff)
		}
	}
}

func TestTheChecksOfALiveClusterAgreeWithItsNotes(t *testing.T) {
	seen := map[string]int{}
	checkRun(t, liveCluster(t), 1000, seen)
	for _, want := range []string{"done Append the new entries", "passed Do I have a majority?",
		"passed Is it from the leader’s current term?"} {
		if seen[want] == 0 {
			t.Errorf("the recording has no check %q", want)
		}
	}
}

func TestEventsThatASampleOmitsAreUnknown(t *testing.T) {
	line := liveCluster(t)
	a := lastArrival(t, line, "appended")
	report := func(omit func(k uint64, ev *trace.Event) bool) *inspect.Report {
		sample := rewritten(line, *line.Header(), func(k uint64) bool {
			ev, _ := line.Event(k)
			return ev.ID.Node == a.message.To && omit(k, &ev)
		})
		return reportAt(sample, sample.Len(), a.selection)
	}
	delivered, _ := line.Event(a.ordinal)

	r := report(func(k uint64, _ *trace.Event) bool { return k == a.ordinal })
	if !hasNotice(r, "outcome is unknown") || len(r.Checks) > 0 {
		t.Errorf("without the delivery: %+v", r)
	}
	r = report(func(_ uint64, ev *trace.Event) bool {
		return ev.Cause == delivered.ID && ev.Body.Kind() == trace.KindDecided
	})
	if !hasNotice(r, "did not report") || r.Checks[3].Result != inspect.Unknown {
		t.Errorf("without the notes: %+v", r)
	}
	r = report(func(_ uint64, ev *trace.Event) bool { return ev.ID.N == delivered.ID.N-1 })
	if c := r.Checks[3]; !hasNotice(r, "state at that moment is unknown") || c.Values != "" ||
		c.Result != inspect.Done {
		t.Errorf("without an earlier event: %+v", r)
	}
}

func TestOtherEnginesHaveOutcomesButNoResultsOrCode(t *testing.T) {
	line := simulated(t, 3)
	s := lastArrival(t, line, "voteGranted").selection
	for engine, hasValues := range map[string]bool{"etcd": true, trace.LabEngine: false} {
		h := *line.Header()
		h.Engine = engine
		other := rewritten(line, h, nil)
		r := reportAt(other, other.Len(), s)
		if r.Code != (inspect.Code{}) || len(r.Outcome) == 0 || len(r.Checks) != 3 {
			t.Errorf("%s: %+v", engine, r)
		}
		for _, c := range r.Checks {
			if c.Result != inspect.Unknown || c.Deciding || c.Values != "" != hasValues {
				t.Errorf("%s: %+v", engine, c)
			}
		}
	}
}

// reportUnder returns the report about a delivery with a story, as if the run had another header.
func reportUnder(t *testing.T, h trace.Header, story string) *inspect.Report {
	line := rewritten(simulated(t, 3), h, nil)
	return reportAt(line, line.Len(), lastArrival(t, line, story).selection)
}

func TestAnotherEnginesMatchIndexIsNotCompared(t *testing.T) {
	r := reportUnder(t, trace.Header{Engine: "etcd"}, "progress/ commitAdvanced")
	i := slices.IndexFunc(r.Checks, func(c inspect.Check) bool { return c.Text == "Advance matchIndex" })
	if i < 0 || r.Checks[i].Values != "" {
		t.Errorf("got %+v, want no values for matchIndex", r.Checks)
	}
}

func TestACheckThatABugRemovesIsSkipped(t *testing.T) {
	r := reportUnder(t, trace.Header{Engine: "raftarium", URI: "sim:?bug=log-not-compared"}, "voteGranted")
	if c := r.Checks[len(r.Checks)-1]; c.Result != inspect.Skipped || c.Deciding {
		t.Errorf("got %+v, want the comparison of the logs to be skipped", c)
	}
}

func TestAMessageHasNoOutcomeUntilItArrives(t *testing.T) {
	line := simulated(t, 3)
	a := lastArrival(t, line, "appendRefused/logTooShort")
	if r := reportAt(line, a.ordinal, a.selection); len(r.Checks) > 0 || len(r.Outcome) > 0 ||
		!hasNotice(r, "no outcome yet") || r.Code.Message != "AppendEntries" {
		t.Errorf("before the delivery: %+v", r)
	}
	r := reportAt(line, a.ordinal+1, a.selection)
	previous := a.message.Body.(*raft.AppendEntries).PrevIndex
	if r.Code != (inspect.Code{Note: "appendRefused", Reason: "logTooShort", Message: "AppendEntries"}) ||
		r.Compared.B != (inspect.Position{Node: a.message.To, Index: previous}) {
		t.Errorf("after the delivery: %+v", r)
	}
}

func TestKeysRoundTrip(t *testing.T) {
	id := trace.EventID{Node: 1, Boot: 2, N: 57}
	for key, want := range map[string]inspect.Selection{"S2": {Server: 2}, "m1.2.57": {Event: id},
		"e2@3": {Entry: facts.Entry{Index: 2, Term: 3}}, "m1.2.57.1": {Event: id, Copy: 1}} {
		for _, typed := range []string{key, " " + strings.ToUpper(key), strings.ToLower(key) + "\n"} {
			if got, ok := inspect.ParseKey(typed); !ok || got != want || got.Key() != key {
				t.Errorf("ParseKey(%q) = %v, %t; want %v", typed, got, ok, want)
			}
		}
	}
	for _, key := range []string{"", "S", "S0", "S-1", "S99999999999", "e2", "e0@1", "m1.2", "x1", "é"} {
		if got, ok := inspect.ParseKey(key); ok {
			t.Errorf("ParseKey(%q) = %v", key, got)
		}
	}
}
