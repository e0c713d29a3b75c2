package lab

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// eventsTo reads the events of src up to a time, in small batches.
func eventsTo(t *testing.T, src trace.Source, until raft.Time) (all []trace.Event) {
	t.Helper()
	for reached := raft.Time(-1); reached < until; {
		var got []trace.Event
		var err error
		got, reached, err = src.Next(until, make([]trace.Event, 0, 7))
		if all = append(all, got...); err != nil {
			break
		}
	}
	return all
}

func inRun(events []trace.Event) []trace.Event {
	return slices.DeleteFunc(slices.Clone(events), func(ev trace.Event) bool {
		return !ev.Body.Kind().InRun()
	})
}

func hashOf(hash uint64, events []trace.Event) uint64 {
	for _, ev := range inRun(events) {
		hash = trace.HashEvent(hash, &ev)
	}
	return hash
}

func TestTheInferredLogShowsTheDeletionWhenItHappens(t *testing.T) {
	f := failureOf(t, "truncate-always")
	v := f.Verdict
	var file bytes.Buffer
	if err := f.Record(t.Context(), &file); err != nil {
		t.Fatal(err)
	}
	recording, err := trace.OpenRecording(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	var state trace.State
	var longest, atDecision raft.Index
	prints := 0
	for _, ev := range eventsTo(t, recording, raft.Time(v.End)) {
		world.Apply(&state, nil, &ev)
		if n := state.Node(raft.NodeID(v.Server)); n != nil && int64(ev.At) <= v.At {
			atDecision = n.Log.Last().Index
			longest = max(longest, atDecision)
		}
		if ev.Body.Kind() == trace.KindPrinted {
			prints++
		}
		if ev.Body.Kind() == trace.KindDecided && ev.How != trace.Inferred {
			t.Fatalf("a decision is not marked as inferred: %+v", ev)
		}
	}
	if atDecision >= longest || prints == 0 || len(state.Broken) != 1 || state.Odd != 0 {
		t.Errorf("the log went from %d to %d entries; %d prints; violations %v; %d odd events",
			longest, atDecision, prints, state.Broken, state.Odd)
	}
}

func TestAForkReplaysTheUsersCommandsAndContinuesIdentically(t *testing.T) {
	src, err := labFor(t, reference.Variant{}, step.Course).Play(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer src.Close()
	var events []trace.Event
	for i, cmd := range []trace.Command{{Kind: trace.CommandKill, Node: 1},
		{Kind: trace.CommandPropose, Key: "y", Value: "text"}, {Kind: trace.CommandRestart, Node: 1},
		{Kind: trace.CommandCampaign, Node: 2}} {
		events = append(events, eventsTo(t, src, raft.Time(i+1)*700*raft.Millisecond)...)
		if err := src.Do(cmd); err != nil {
			t.Fatal(err)
		}
	}
	const end = 5 * raft.Second
	events = inRun(append(events, eventsTo(t, src, end)...))
	last := slices.IndexFunc(events, func(ev trace.Event) bool { return ev.At > 3*raft.Second })
	for k := last; k < last+20; k++ {
		branch, err := src.(trace.Forker).Fork(trace.Position{Events: uint64(k), At: events[k-1].At})
		if err != nil {
			t.Fatal(err)
		}
		count, hash := branch.(trace.Placed).Began()
		if count != uint64(k) || hashOf(hash, eventsTo(t, branch, end)) != hashOf(0, events) {
			t.Errorf("the branch after event %d began after %d, or went on differently", k, count)
		}
		branch.Close()
	}
}

func TestAServerThatSavesNothingIsNotRestarted(t *testing.T) {
	src, err := labFor(t, reference.Variant{Stage: reference.NoPersistence}, step.Course).Play(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer src.Close()
	_ = src.Do(trace.Command{Kind: trace.CommandKill, Node: 1})
	_ = src.Do(trace.Command{ID: 7, Kind: trace.CommandRestart, Node: 1})
	if !slices.ContainsFunc(eventsTo(t, src, raft.Second), func(ev trace.Event) bool {
		refused, ok := ev.Body.(trace.Refused)
		return ok && refused.Command == 7
	}) {
		t.Error("the restart was not refused")
	}
}

func TestTheLabAcceptsOnlyTheCommandsThatItLists(t *testing.T) {
	s := source{lab: labFor(t, reference.Variant{}, step.Maelstrom)}
	s.lab.Persists = true
	var accepted []string
	for number := range 256 {
		if cmd := (trace.Command{Kind: trace.CommandKind(number)}); s.refusal(&cmd) == "" {
			accepted = append(accepted, cmd.Kind.String())
		}
	}
	want := []string{"kill", "restart", "pause", "resume", "cut", "heal", "partition", "healAll",
		"propose", "campaign", "link", "read", "message"}
	if !slices.Equal(accepted, want) {
		t.Errorf("the lab accepts %q, want %q. If every correct program survives a new command, add "+
			"it here, and to episodesOf if a fault script uses it", accepted, want)
	}
}

func TestCancellingStopsAReplay(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	src, err := labFor(t, reference.Variant{}, step.Course).Play(ctx, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer src.Close()
	cancel()
	events, _, err := src.Next(raft.Second, nil)
	if len(events) != 0 || !errors.Is(err, context.Canceled) {
		t.Errorf("got %d events and %v", len(events), err)
	}
}
