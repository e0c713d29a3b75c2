package lab

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// source is a trace.Source that replays a run for the page. A process cannot be cloned, so Fork
// replays the run from its start. The run's scripted faults and writes continue in a fork.
type source struct {
	ctx  context.Context // cancelling it stops the replay
	lab  *Lab
	run  *Run
	loss *judge.Loss
	*cluster
	verdict *verdict.Verdict // nil if the run is not a failing one
	lines   linelog.Reader   // its Log is nil if no lines are recorded

	actionsDone int             // number of run.Actions executed so far
	commands    []viewerCommand // commands that the user issued from the page
	outbox      []trace.Event
	lastExtraID uint64 // sequence number of the last event created by emit
	printed     int    // lines printed in the current step
	reported    bool

	events, hash uint64 // count and hash of the simulation events that Next has returned
	origin       sim.Rung
}

// viewerCommand is a command from the page, with the exact position at which Fork must repeat it.
type viewerCommand struct {
	trace.Command
	steps       uint64
	actionsDone int
	at          raft.Time
}

var (
	_ trace.Source = (*source)(nil)
	_ trace.Forker = (*source)(nil)
	_ trace.Placed = (*source)(nil)
)

// maxPrintsInStep limits the number of printed lines per step that become events.
const maxPrintsInStep = 40

// extraEventBoot is the Boot field in the IDs of events that the lab adds, such as prints and
// violations. It keeps those IDs distinct from the IDs of the simulator's events.
const extraEventBoot = 3

// open starts a run. If lines is not nil, it receives the executed lines and the events.
func (l *Lab) open(ctx context.Context, r *Run, loss *judge.Loss,
	lines *linelog.Log) (*source, error) {
	s := &source{ctx: ctx, lab: l, run: r, loss: loss}
	cfg := engine.Config{Loss: loss, Print: func(p verdict.Print) {
		s.printed++
		if s.printed <= maxPrintsInStep {
			s.emit(raft.Time(p.At), printEvent(p))
		}
	}}
	if lines != nil {
		cfg.Executed = lines.Executed
	}
	c, err := l.startShown(ctx, r, cfg, func(ev *trace.Event) {
		s.outbox = append(s.outbox, *ev)
		if lines != nil {
			lines.Observe(ev)
		}
	})
	if err != nil {
		return nil, err
	}
	s.cluster = c
	c.flush()
	return s, nil
}

// Play returns a source for a fault-free cluster of the program, in which a client writes once per
// election timeout.
func (l *Lab) Play(ctx context.Context, seed uint64) (trace.Source, error) {
	const writes = 1000
	r := l.newRun(seed, cmp.Or(l.nodes, 3))
	if l.Snapshots {
		r.snapshotEvery = 10
	}
	for i := 0; i < writes && l.Replicates; i++ {
		r.Actions = append(r.Actions, sim.Action{
			At: raft.Time(i+2) * l.Timeout,
			Command: trace.Command{Kind: trace.CommandPropose, Key: key,
				Value: strconv.Itoa(engine.FirstValue + i)}})
	}
	return l.openWithLines(ctx, &r, nil, nil)
}

// markInferred returns a copy of ev. If ev describes an internal decision of a server, the copy is
// marked as inferred, because the lab only deduces such decisions from the program's messages.
func markInferred(ev *trace.Event) trace.Event {
	out := *ev
	if ev.Body.Kind() == trace.KindDecided {
		out.How = trace.Inferred
	}
	return out
}

func printEvent(p verdict.Print) trace.Body {
	return trace.Printed{Node: raft.NodeID(p.Server), Text: trace.PlainText(p.Text)}
}

// violation returns the event for a finding; nil for a crash, which the simulator reports itself.
func (s *source) violation(f *judge.Finding) trace.Body {
	if f.Rule.Kind == verdict.Crash {
		return nil
	}
	v := trace.Violation{Check: f.Rule.Check, Section: f.Rule.Section,
		Text: f.Title + locations(s.verdict, f) + "."}
	if f.Server != 0 {
		v.Nodes = []raft.NodeID{f.Server}
	}
	return v
}

func (s *source) emit(at raft.Time, body trace.Body) {
	s.lastExtraID++
	if body != nil {
		s.outbox = append(s.outbox, trace.Event{At: at, Body: body,
			ID: trace.EventID{Node: trace.Checker, Boot: extraEventBoot, N: s.lastExtraID}})
	}
}

func (l *Lab) header(c *cluster) trace.Header {
	h := c.Header()
	h.Title, h.URI, h.Heartbeat = l.Program.Info().Name, "", l.Timeout/4
	h.Members = l.names(len(h.Members))
	h.Caps |= trace.CanFork
	if l.isRealTime() {
		h.Caps &^= trace.CanFork | trace.CanCampaign
	}
	return h
}

// Header implements trace.Source.
func (s *source) Header() trace.Header { return s.lab.header(s.cluster) }

// Began implements trace.Placed.
func (s *source) Began() (events, hash uint64) { return s.origin.Events, s.origin.Hash }

// advance runs the next simulation step or scripted command that is due at or before until, and
// reports whether there was any.
func (s *source) advance(until raft.Time) bool {
	if s.ctx.Err() != nil {
		return false
	}
	s.printed = 0
	happened := true
	if s.actionsDone < len(s.run.Actions) && s.run.Actions[s.actionsDone].At <= until {
		if a := &s.run.Actions[s.actionsDone]; !s.step(a.At) {
			s.actionsDone++
			s.do(a.Command)
		}
	} else {
		happened = s.stepTo(until)
		s.session.Tick(s.Now())
	}
	if f := s.finding(); f != nil && !s.reported {
		s.reported = true
		s.emit(s.Now(), s.violation(f))
	}
	return happened
}

// Next implements trace.Source.
func (s *source) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	if len(dst) == cap(dst) {
		dst = slices.Grow(dst, 256)
	}
	for more := true; ; more = s.advance(until) {
		if err := s.ctx.Err(); err != nil {
			return dst, s.Now(), err // the events of an interrupted step are incomplete
		}
		for len(s.outbox) > 0 && len(dst) < cap(dst) {
			dst = append(dst, s.take())
		}
		if len(dst) == cap(dst) {
			return dst, max(s.Now()-1, 0), nil
		}
		if !more {
			return dst, s.Now(), nil
		}
	}
}

// take removes and returns the next event in the outbox.
func (s *source) take() trace.Event {
	ev := s.outbox[0]
	s.outbox = s.outbox[1:]
	if ev.Body.Kind().InRun() {
		s.events, s.hash = s.events+1, trace.HashEvent(s.hash, &ev)
	}
	return ev
}

// Do implements trace.Source.
func (s *source) Do(cmd trace.Command) error {
	if why := s.refusal(&cmd); why != "" {
		s.emit(s.Now(), trace.Refused{Command: cmd.ID, Why: why})
		return nil
	}
	s.commands = append(s.commands, viewerCommand{cmd, s.steps, s.actionsDone, s.Now()})
	s.do(cmd)
	return nil
}

// refusal returns why the lab does not run a viewer's command, or an empty string. It accepts only
// the kinds listed here, because a correct program need not survive any other fault, such as a disk
// that loses data.
func (s *source) refusal(cmd *trace.Command) string {
	switch cmd.Kind {
	case trace.CommandKill, trace.CommandPause, trace.CommandResume, trace.CommandCut,
		trace.CommandHeal, trace.CommandPartition, trace.CommandHealAll, trace.CommandLink,
		trace.CommandMessage, trace.CommandPropose:
	case trace.CommandRestart:
		if !s.lab.Persists {
			return "this program does not save its state, so a server cannot be restarted"
		}
	case trace.CommandRead:
		if s.lab.hasHandlers() {
			return "this Raft has no reads"
		}
		if s.lab.isCourse() {
			return "the Raft of the MIT lab has no reads"
		}
	case trace.CommandCampaign:
		if s.lab.isRealTime() {
			return "this program runs in real time, so its timeouts cannot be forced"
		}
	default:
		return fmt.Sprintf("the lab does not have the command %v", cmd.Kind)
	}
	return ""
}

// Fork implements trace.Forker.
func (s *source) Fork(at trace.Position) (trace.Source, error) {
	if s.lab.isRealTime() || at.Events > s.events || at.At > s.Now() {
		return nil, fmt.Errorf("this run cannot be replayed up to event %d", at.Events)
	}
	b, err := s.lab.openWithLines(s.ctx, s.run, s.loss, s.verdict)
	if err != nil {
		return nil, err
	}
	if !b.replayTo(at, s.commands) {
		b.Close()
		return nil, fmt.Errorf("the program behaved differently when its run was replayed")
	}
	b.origin = sim.Rung{Events: b.events, Hash: b.hash}
	return b, nil
}

// replayTo replays the run and the user's commands up to a position, and discards the events. It
// returns false if the replay diverges and does not reach the position.
func (s *source) replayTo(at trace.Position, commands []viewerCommand) bool {
	for s.events < at.Events {
		if len(s.outbox) > 0 {
			s.take()
		} else if !s.replayStep(at.At, &commands) && len(s.outbox) == 0 {
			return false
		}
	}
	if len(s.outbox) == 0 && (s.actionsDone == len(s.run.Actions) ||
		s.run.Actions[s.actionsDone].At > at.At) {
		s.idleTo(at.At)
	}
	return true
}

// replayStep removes and repeats the first of the user's commands if it is due. Otherwise it calls
// advance. It reports whether anything happened.
func (s *source) replayStep(until raft.Time, commands *[]viewerCommand) bool {
	if len(*commands) == 0 || (*commands)[0].steps != s.steps ||
		(*commands)[0].actionsDone != s.actionsDone {
		return s.advance(until)
	}
	cmd := (*commands)[0]
	s.Wait(cmd.at)
	cmd.ID, *commands = 0, (*commands)[1:] // no client awaits this command's result
	_ = s.Do(cmd.Command)
	return true
}

// idleTo advances the clock to at. It stops early at the first step that produces events.
func (s *source) idleTo(at raft.Time) {
	for len(s.outbox) == 0 && s.step(at) {
	}
}

// Close implements trace.Source.
func (s *source) Close() error {
	s.session.Close()
	return nil
}
