package lab

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/statereader"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// realState is the state of the core in a process of the reference implementation.
type realState struct {
	raft.Status
	now   raft.Time
	base  int
	terms []raft.Term // from the index base on
}

// layout presents a state as variables. A name that ends with # is a length.
type layout func(s realState) map[string]any

// exposing gives the reference implementation traces in which its state has a layout.
type exposing struct {
	step.Program
	layout layout
	latest map[raft.NodeID]realState
}

func (p exposing) Info() step.Info {
	info := p.Program.Info()
	info.Source = func(string) (string, bool) { return "", true }
	return info
}

func (p exposing) Start(boot step.Boot) (step.Process, error) {
	process, err := p.Program.Start(boot)
	if !boot.Trace {
		return process, err
	}
	return &exposingProcess{Process: process, program: p}, err
}

type exposingProcess struct {
	step.Process
	program   exposing
	variables map[string]any
}

func (p *exposingProcess) Step(now raft.Time, messages [][]byte) step.Result {
	result := p.Process.Step(now, messages)
	node := reference.NodeOf(p.Process)
	s := realState{Status: node.Status(), now: now}
	for i := int(s.Last.Index); i >= 0; i-- {
		if m, ok := node.MarkAt(raft.Index(i)); ok {
			s.base, s.terms = i, slices.Insert(s.terms, 0, m.Term)
		}
	}
	p.program.latest[s.ID] = s
	before := p.variables
	p.variables = p.program.layout(s)
	var line step.Line
	change := func(key, value string) {
		name, length := strings.CutSuffix(key, "#")
		line.Changes = append(line.Changes, step.Change{Name: name, Length: length, New: value})
	}
	for _, key := range slices.Sorted(maps.Keys(before)) {
		if p.variables[key] == nil {
			change(key, "")
		}
	}
	for _, key := range slices.Sorted(maps.Keys(p.variables)) {
		if p.variables[key] != before[key] {
			change(key, fmt.Sprint(p.variables[key]))
		}
	}
	result.Trace = &step.Trace{Lines: []step.Line{line}}
	return result
}

// courseLayout has a dummy entry, and variables that are easily mistaken for the right ones.
func courseLayout(s realState) map[string]any {
	v := map[string]any{"currentTerm": int(s.Term), "votedFor": int(s.Vote) - 1, "me": int(s.ID) - 1,
		"leader": int(s.Leader) - 1, "lastTerm": int(s.Last.Term), "commitIndex": int(s.Commit),
		"applied": int(s.Commit), "log#": len(s.terms), "lastIncludedIndex": s.base, "zero": 0}
	for i, term := range s.terms {
		v[fmt.Sprintf("log[%d].Term", i)] = int(term)
	}
	return v
}

// indexedLayout stores the index in each entry, and names servers as Maelstrom does.
func indexedLayout(s realState) map[string]any {
	v := map[string]any{"s.epoch": int(s.Term), "s.choice": "None", "s.safe": int(s.Commit) - 1,
		"s.items#": len(s.terms)}
	if s.Vote != 0 {
		v["s.choice"] = strconv.Quote(fmt.Sprint("n", int(s.Vote)-1))
	}
	for i, term := range s.terms {
		v[fmt.Sprintf("s.items[%d][0]", i)], v[fmt.Sprintf("s.items[%d][1]", i)] = s.base+i, int(term)
	}
	return v
}

// bareLayout has a log of terms without a dummy entry, and nothing else.
func bareLayout(s realState) map[string]any {
	v := map[string]any{"terms#": len(s.terms) - 1, "next": s.base + 1}
	for i, term := range s.terms[1:] {
		v[fmt.Sprintf("terms[%d]", i)] = int(term)
	}
	return v
}

func exposedLab(t *testing.T, bug string, how layout) (*Lab, map[raft.NodeID]realState) {
	t.Helper()
	p := exposing{reference.InProcess(reference.Variant{Bug: bug, NoNoop: true}, step.Course), how,
		map[raft.NodeID]realState{}}
	l, err := New(t.Context(), p, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return l, p.latest
}

// watchRun replays a seed, and calls check after each step with the step's events applied.
func watchRun(t *testing.T, l *Lab, seed uint64, check func(*trace.State, []trace.Event)) {
	t.Helper()
	o, err := l.Try(t.Context(), seed)
	if err != nil {
		t.Fatal(err)
	}
	s, err := l.open(t.Context(), &o.Run, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var state trace.State
	for s.advance(o.Run.End.At) {
		for i := range s.outbox {
			world.Apply(&state, nil, &s.outbox[i])
		}
		check(&state, s.outbox)
		s.outbox = nil
	}
}

func TestAReplayShowsTheRealState(t *testing.T) {
	testenv.Slow(t)
	for want, how := range map[string]layout{
		"the term from currentTerm, the vote from votedFor, the log from log and " +
			"lastIncludedIndex, the commit index from commitIndex": courseLayout,
		"the term from s.epoch, the vote from s.choice, the log from s.items, " +
			"the commit index from s.safe": indexedLayout,
		"the log from terms and next": bareLayout,
	} {
		l, latest := exposedLab(t, "", how)
		if got := strings.Join(l.Fields.Describe(), ", "); got != want {
			t.Fatalf("the lab reads %s, want %s", got, want)
		}
		logOnly, snapshots := !strings.Contains(want, "vote"), 0
		for seed := uint64(1); seed <= uint64(len(l.usableTraps())); seed += 2 {
			clear(latest)
			watchRun(t, l, seed, func(state *trace.State, events []trace.Event) {
				for id, s := range latest {
					n := state.Node(id)
					if !n.Known || n.Log.Last().Index != s.Last.Index || int(n.Log.Base.Index) != s.base ||
						n.Log.Last().Term != s.Last.Term || !logOnly && (n.Term != s.Term ||
						n.Vote != s.Vote || n.Commit != s.Commit && n.Boot == s.Boot) {
						t.Fatalf("%s, seed %d: shown %+v\nreal %+v", want, seed, *n, s)
					}
					snapshots += s.base
				}
				clear(latest)
				for _, ev := range events {
					if d, ok := ev.Body.(trace.Decided); ok && ev.How != wantedHow(&d.Note, logOnly) &&
						d.Note.Kind != raft.NoteVoteCounted {
						t.Fatalf("%s, seed %d: the event has the wrong label: %+v", want, seed, ev)
					}
				}
			})
		}
		if snapshots == 0 {
			t.Error("no run had a snapshot")
		}
	}
}

func wantedHow(n *raft.Note, logOnly bool) trace.How {
	switch n.Kind {
	case raft.NoteCreated, raft.NoteAppended, raft.NoteTruncated, raft.NoteSnapshotInstalled:
		return trace.Sampled
	case raft.NoteTermAdvanced, raft.NoteVoteGranted, raft.NoteCommitAdvanced:
		if !logOnly {
			return trace.Sampled
		}
	}
	return trace.Inferred
}

func TestVariablesThatContradictTheMessagesAreNoLongerShown(t *testing.T) {
	frozen := map[raft.NodeID]realState{}
	freeze := false
	l, latest := exposedLab(t, "", func(s realState) map[string]any {
		if _, ok := frozen[s.ID]; !ok || !freeze {
			frozen[s.ID] = s
		}
		return courseLayout(frozen[s.ID])
	})
	freeze = true
	clear(frozen)
	var state *trace.State
	watchRun(t, l, trialSeed, func(s *trace.State, events []trace.Event) {
		state = s
		for _, ev := range events {
			if ev.How == trace.Sampled {
				t.Errorf("an event is labelled as observed: %+v", ev)
			}
		}
	})
	led := false
	for id, s := range latest {
		led = led || s.Role == raft.Leader
		if n := state.Node(id); s.Role == raft.Leader && (n.Role != raft.Leader || n.Term != s.Term ||
			n.Log.Last().Index != s.Last.Index || n.Commit == 0) {
			t.Errorf("shown %+v\nreal %+v", *n, s)
		}
	}
	if !led {
		t.Fatal("the run ends without a leader")
	}
}

func TestRealValuesChangeNeitherTheRunNorTheVerdict(t *testing.T) {
	l, _ := exposedLab(t, "truncate-always", courseLayout)
	failed, _ := search(t, l, 200)
	f, err := l.Explain(t.Context(), failed)
	if err != nil {
		t.Fatal(err)
	}
	var hashes [2]uint64
	var truncated [2]trace.How
	for i, fields := range []statereader.Fields{l.Fields, {}} {
		l.Fields = fields
		var file bytes.Buffer
		if err := f.Record(t.Context(), &file); err != nil {
			t.Fatal(err)
		}
		recording, err := trace.OpenRecording(file.Bytes())
		if err != nil {
			t.Fatal(err)
		}
		for _, ev := range eventsTo(t, recording, raft.Time(f.Verdict.End)) {
			switch b := ev.Body.(type) {
			case trace.Decided:
				if b.Note.Kind == raft.NoteTruncated && int64(ev.At) == f.Verdict.At {
					truncated[i] = ev.How
				}
			case trace.Saved, trace.Applied, trace.Loaded, trace.Started:
			default:
				hashes[i] = trace.HashEvent(hashes[i], &ev)
			}
		}
	}
	if hashes[0] != hashes[1] || truncated != [2]trace.How{trace.Sampled, trace.Inferred} {
		t.Errorf("the hashes are %x, and the deletions are marked %v", hashes, truncated)
	}
}
