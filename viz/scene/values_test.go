//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// oracle is the reference implementation: it applies each server's entries to a real state machine,
// event by event.
type oracle struct {
	machines  map[raft.NodeID]*machine.KV
	snapshots map[raft.Mark]*machine.KV
}

func (o *oracle) observe(p *playback, ev *trace.Event) {
	n := p.state.Node(ev.ID.Node)
	restore := func(m raft.Mark) {
		o.machines[n.ID] = machine.NewKV()
		if kv := o.snapshots[raft.Mark{Index: m.Index, Term: m.Term}]; kv != nil {
			o.machines[n.ID] = kv.Clone().(*machine.KV)
		}
	}
	switch body := ev.Body.(type) {
	case trace.Started:
		restore(body.Snapshot.Mark)
	case trace.Loaded:
		restore(body.Snapshot.Mark)
	case trace.Applied:
		for i := body.From; i <= body.To; i++ {
			term, _ := n.Log.TermAt(i)
			e, _ := p.bodies.Get(i, term)
			o.machines[n.ID].Apply(e)
			o.snapshots[raft.Mark{Index: i, Term: term}] = o.machines[n.ID].Clone().(*machine.KV)
		}
	}
}

// The displayed values must be correct after every event of every scenario, across crashes,
// truncations and snapshots. That also holds for a new Picture that has not seen the earlier
// frames.
func TestValuesAreThoseOfTheStateMachines(t *testing.T) {
	testenv.Slow(t)
	all, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	known, unknown := 0, 0
	for _, s := range all {
		if s.Bug != "" {
			continue
		}
		p := play(t, s, scene.LayoutRows)
		o := oracle{machines: map[raft.NodeID]*machine.KV{}, snapshots: map[raft.Mark]*machine.KV{}}
		for len(p.events) > 0 {
			ev := p.events[0]
			p.step()
			o.observe(p, &ev)
			n := p.state.Node(ev.ID.Node)
			if n == nil || !n.Alive || !n.Known || n.Applied > n.Log.Last().Index {
				continue
			}
			for _, pic := range []*scene.Picture{&p.picture, {}} {
				texts, keys, ok := scene.ValuesOf(pic, n, &p.bodies)
				if !ok {
					unknown++
					continue
				}
				known++
				checkValues(t, s.Name+", "+n.ID.String(), o.machines[n.ID], texts, keys)
			}
		}
	}
	if known < 10_000 || unknown > 0 {
		t.Errorf("the values were known %d times, and unknown %d times", known, unknown)
	}
}

func checkValues(t *testing.T, where string, kv *machine.KV, texts []string, keys int) {
	t.Helper()
	if keys != kv.Len() || len(texts) != min(keys, 3) {
		t.Fatalf("%s shows %q of %d keys, and has %d keys", where, texts, keys, kv.Len())
	}
	for _, text := range texts {
		key, value, _ := strings.Cut(strings.TrimSuffix(text, "…"), " = ")
		if want, _ := kv.Get(key); !strings.HasPrefix(want, value) {
			t.Fatalf("%s shows %q, and has %q", where, text, want)
		}
	}
}

func TestValuesStandInPlaceOfHiddenLogs(t *testing.T) {
	p := script(t, 1, "campaign S1\nrun 100ms\npropose x=5\nrun 100ms\nkill S1\nrun 10ms\n",
		scene.LayoutRing)
	p.view.Hidden = scene.ParseHidden("logs,client")
	var seen []string
	for p.step() {
		for _, text := range []string{"empty", "x = 5", "Down"} {
			for _, s := range saying(p.draw(), text) {
				if seen = append(seen, text); text == "x = 5" && s.Size < 20 {
					t.Fatalf("the value has size %d", s.Size)
				}
			}
		}
	}
	if seen = slices.Compact(seen); !slices.Equal(seen, []string{"empty", "x = 5", "Down"}) {
		t.Errorf("the server showed %q", seen)
	}
}

func TestValuesAreNotShownIfABodyIsMissingOrWrong(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRows).finish()
	first, _ := p.bodies.Get(1, 1)
	second, _ := p.bodies.Get(2, 1)
	wrong := machine.Command{Op: machine.OpPut, Key: "x", Value: "6"}.Encode()
	for _, data := range [][]byte{nil, wrong} {
		var bodies trace.Bodies
		second.Data = data
		bodies.Put(first)
		bodies.Put(second)
		if texts, _, ok := scene.ValuesOf(&scene.Picture{}, p.state.Node(1), &bodies); ok {
			t.Errorf("with the body %q the values are %q", data, texts)
		}
	}
}

func TestASnapshotWhoseEntriesWereNotSeenSaysThatItsValuesAreNotShown(t *testing.T) {
	const steps = "campaign S1\nrun 100ms\npropose x=5\nrun 200ms\nsnapshot\nrun 200ms\n" +
		"propose y=6\nrun 200ms\n"
	for _, layout := range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
		p := script(t, 3, steps, layout).finish()
		if got := len(saying(p.draw(), "values not shown")); got != 0 {
			t.Errorf("layout %v: %d snapshots lack values that are known", layout, got)
		}
		newest := p.bodies.Newest(1)[0]
		p.view.Bodies = &trace.Bodies{}
		p.view.Bodies.Put(newest)
		if got := len(saying(p.draw(), "values not shown")); got != 3 {
			t.Errorf("layout %v: %d of 3 snapshots say that their values are not shown", layout, got)
		}
	}
}

// Two leaders of one term create different entries with the same index and term.
func TestRivalEntriesAreToldApart(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRows).finish()
	rival, _ := p.bodies.Get(2, 1)
	rival.Data = machine.Command{Op: machine.OpPut, Key: "x", Value: "6"}.Encode()
	p.bodies.Put(rival)
	p.state.Node(2).Log.Runs[0].Digest = raft.Digest(0).Append(1, raft.EntryNoop, nil).
		Append(1, rival.Kind, rival.Data)
	for id, want := range map[raft.NodeID]string{1: "x = 5", 2: "x = 6", 3: "x = 5"} {
		cells := cellTexts(p.draw(), id)
		values, _, _ := scene.ValuesOf(&p.picture, p.state.Node(id), &p.bodies)
		if cells[0] != want || !slices.Equal(values, []string{want}) {
			t.Errorf("%v has the cells %q and the values %q, want %s", id, cells, values, want)
		}
	}
}

func TestALongReplayIsSpreadOverFrames(t *testing.T) {
	steps := "campaign S1\nrun 100ms\n" + strings.Repeat("propose x=1\nrun 20ms\n", 450) +
		"propose x=2\nrun 200ms\n"
	p := script(t, 3, steps, scene.LayoutRing).finish()
	p.view.Wall, p.view.Hidden = raft.Second, scene.ParseHidden("logs,client")
	frames := 1
	for ; p.draw().Animating() && frames < 100; frames++ {
		if len(saying(&p.picture, "x = 1")) > 0 {
			t.Fatal("an old value is shown while the replay is behind")
		}
	}
	if got := len(saying(&p.picture, "x = 2")); got != 3 || frames != 3 {
		t.Errorf("after %d frames %d servers show the value", frames, got)
	}
}
