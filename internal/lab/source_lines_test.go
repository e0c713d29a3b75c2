package lab

import (
	"bytes"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// echoing gives a program artificial traces. Each step runs one line of step.go, which counts the
// steps, and then one line of send.go for each message, which stores the message in a variable.
type echoing struct{ step.Program }

func (p echoing) Info() step.Info {
	info := p.Program.Info()
	info.Source = func(string) (string, bool) { return "", true }
	return info
}

func (p echoing) Start(boot step.Boot) (step.Process, error) {
	process, err := p.Program.Start(boot)
	if !boot.Trace {
		return process, err
	}
	return &echoingProcess{Process: process}, err
}

type echoingProcess struct {
	step.Process
	steps int
}

func (p *echoingProcess) Step(now raft.Time, messages [][]byte) step.Result {
	result := p.Process.Step(now, messages)
	p.steps++
	t := &step.Trace{Lines: []step.Line{{File: "step.go", Number: 1,
		Changes: []step.Change{{Name: "steps", New: strconv.Itoa(p.steps)}}}}}
	for _, m := range result.Messages {
		t.SentBy = append(t.SentBy, len(t.Lines))
		t.Lines = append(t.Lines, step.Line{File: "send.go", Number: 2,
			Changes: []step.Change{{Name: "message", New: string(m)}}})
	}
	result.Trace = t
	return result
}

// branchedRun plays a cluster in which the user restarts a server, and returns a branch in which
// the user also forces an election, with all events of that branch.
func branchedRun(t *testing.T) (*source, []trace.Event) {
	l := labFor(t, reference.Variant{}, step.Course)
	l.Program = echoing{l.Program}
	run, err := l.Play(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	events := eventsTo(t, run, raft.Second)
	_ = run.Do(trace.Command{Kind: trace.CommandKill, Node: 1})
	_ = run.Do(trace.Command{Kind: trace.CommandRestart, Node: 1})
	events = inRun(append(events, eventsTo(t, run, 2*raft.Second)...))
	eventsTo(t, run, 3*raft.Second)
	branch, err := run.(trace.Forker).Fork(trace.Position{Events: uint64(len(events)), At: 2 * raft.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { branch.Close() })
	_ = branch.Do(trace.Command{Kind: trace.CommandCampaign, Node: 1})
	_ = branch.Do(trace.Command{Kind: trace.CommandCampaign, Node: 2})
	return branch.(*source), append(events, eventsTo(t, branch, 3*raft.Second)...)
}

func answer(t *testing.T, r *linelog.Reader, q linelog.Query) linelog.Answer {
	t.Helper()
	a, err := r.Answer(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func eventQuery(ev *trace.Event) linelog.Query {
	return linelog.Query{Find: linelog.Event, Event: ev.ID, At: ev.At}
}

func TestEachMessageLeadsToTheLinesThatSentAndReceivedIt(t *testing.T) {
	s, events := branchedRun(t)
	senders, arrivals := map[trace.EventID]linelog.Position{}, 0
	for _, ev := range events {
		a := answer(t, &s.lines, eventQuery(&ev))
		switch b := ev.Body.(type) {
		case trace.Sent:
			if a.Position == nil || a.Position.Server != b.Message.From || a.Position.At != ev.At {
				t.Fatalf("%+v leads to %+v", ev, a.Position)
			}
			sent := dialect.Parse([]byte(a.Execution.Lines[a.Position.Index].Changes[0].New))
			if sent == nil || sent.Dest != "n"+strconv.Itoa(int(b.Message.To)-1) {
				t.Fatalf("%+v leads to the line that sent %+v", ev, sent)
			}
			for other, p := range senders {
				if p == *a.Position {
					t.Fatalf("%+v and %+v lead to the same line", ev.ID, other)
				}
			}
			senders[ev.ID] = *a.Position
		case trace.Delivered:
			if a.Position == nil {
				continue // a reply to a process that has been restarted
			}
			arrivals++
			if a.Position.Server != ev.ID.Node || a.Position.Index != 0 ||
				!slices.ContainsFunc(a.Execution.Received, func(m linelog.Message) bool {
					return m.Other != nil && *m.Other == senders[b.Msg]
				}) {
				t.Fatalf("%+v leads to %+v, which received %+v", ev, a.Position, a.Execution.Received)
			}
		case trace.Started: // a new process has none of the old one's variables
			if a.Position == nil || len(a.Execution.Variables) > 0 {
				t.Fatalf("%+v leads to %+v", ev, a.Execution)
			}
		case trace.Crashed:
			if a.Position != nil {
				t.Fatalf("a crash that the user caused leads to %+v", a.Position)
			}
		}
	}
	if arrivals < 100 || arrivals < len(senders)-10 {
		t.Errorf("%d messages were sent, and %d arrivals have lines", len(senders), arrivals)
	}
}

func TestEvictedLinesAreFoundByReplayingTheBranch(t *testing.T) {
	s, events := branchedRun(t)
	replays := 0
	small := linelog.Reader{Log: linelog.New(3, 60_000),
		Replay: func(into *linelog.Log, done func(raft.Time) bool) error {
			replays++
			return s.replayLines(into, done)
		}}
	if err := s.replayLines(small.Log, func(raft.Time) bool { return false }); err != nil {
		t.Fatal(err)
	}
	same := func(q linelog.Query) *linelog.Position {
		want, got := answer(t, &s.lines, q), answer(t, &small, q)
		if !reflect.DeepEqual(got.Position, want.Position) || want.Execution != nil &&
			!reflect.DeepEqual(got.Execution.Variables, want.Execution.Variables) {
			t.Fatalf("%+v: got %+v, want %+v", q, got.Position, want.Position)
		}
		return want.Position
	}
	for _, ev := range inRun(events) {
		same(eventQuery(&ev))
	}
	at, steps := same(linelog.Query{Find: linelog.Latest, Server: 1, At: s.Now()}), 0
	for _, find := range []linelog.Kind{linelog.Previous, linelog.Next} {
		for p := at; p != nil; p = same(linelog.Query{Find: find, Position: *p}) {
			at, steps = p, steps+1
			same(linelog.Query{Find: linelog.Assignment, Position: *p, Name: "message"})
		}
	}
	if replays < 3 || replays > 60 || steps < 200 {
		t.Errorf("%d replays for %d events and %d steps", replays, len(events), steps)
	}
}

func TestARecordingHasLineNumbersButNoVariables(t *testing.T) {
	f := failureOf(t, "truncate-always")
	f.lab.Program = echoing{f.lab.Program}
	wrong := slices.IndexFunc(f.Verdict.Story, verdict.Step.Marked)
	f.Verdict.Story[wrong].Lines = []verdict.Line{{File: "raft.go", Number: 250, Effect: "secret: 3 -> 1"}}
	var file bytes.Buffer
	if err := f.Record(t.Context(), &file); err != nil {
		t.Fatal(err)
	}
	recording, err := trace.OpenRecording(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	text := ""
	for _, ev := range eventsTo(t, recording, raft.Time(f.Verdict.End)) {
		if v, ok := ev.Body.(trace.Violation); ok {
			text += v.Text
		}
	}
	if !strings.HasSuffix(text, " (raft.go:250).") || strings.Contains(text, "secret") {
		t.Errorf("the recorded violation is %q", text)
	}
}
