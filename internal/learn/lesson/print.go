package lesson

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

// Printout is what a scenario has on paper: a plate for each step of the page but the last one, if
// that only says what was learned.
type Printout []Plate

// Plate is what has come of a step when the next one begins.
type Plate struct {
	At      int64  `json:"at"`                // in microseconds
	Picture string `json:"picture,omitempty"` // an SVG; empty if it is that of the step before
	Logs    *logs  `json:"logs,omitempty"`    // nil while they say nothing
	// Start shows the start of the first step, if that step has a question. The start of any other
	// step already has a plate.
	Start *Plate `json:"start,omitempty"`
}

// logs are the ends of all logs, one below the other.
type logs struct {
	From int64 `json:"from"` // the index of the first column
	Rows []Row `json:"rows"`
}

// Row is the log of a server: the terms of its entries, 0 for what a snapshot stands for.
type Row struct {
	Name   string `json:"name"`
	Leads  bool   `json:"leads,omitempty"`
	Down   bool   `json:"down,omitempty"`
	Terms  []int  `json:"terms"`
	Commit int    `json:"commit"` // how many of them the server knows to be committed
}

// The picture's sides in CSS pixels: on paper it is a little smaller, and its words still have
// eight points. More columns than these do not fit beside it.
const (
	plateWidth  = 384
	plateHeight = 260
	mostColumns = 13
)

// entryToken matches an entry in a spotlight. Handouts highlight nothing else, because dimmed
// servers are too faint on paper.
var entryToken = regexp.MustCompile(`\be\d+\b`)

// PrintoutOf plays a scenario once more, with the checker that the page has, and draws where a
// caption gives way to the next one.
func PrintoutOf(s *scenario.Scenario, l *Lesson) (Printout, error) {
	steps := l.Steps
	end := raft.Time(steps[len(steps)-1].At)
	if last := len(steps) - 1; last > 0 && steps[last].Text == s.Lesson {
		steps = steps[:last] // it stands above all others already
	}
	to := make(Printout, len(steps))
	p, err := s.Play()
	if err != nil {
		return nil, err
	}
	var state trace.State
	view := still.View{Width: plateWidth, Height: plateHeight, Bodies: &trace.Bodies{},
		Layout: scene.LayoutRing, Hidden: scene.HideValues | scene.HideLogs}
	view.Header.URI = l.URI
	if l.Layout == "rows" { // the other lessons have their logs in the table alone
		view.Layout, view.Hidden = scene.LayoutRows, scene.HideValues
	}
	checker, step := check.New(p.Header()), 0
	views := make([]still.View, len(steps))
	for i, c := range steps {
		views[i] = view
		entries := entryToken.FindAllString(cmp.Or(c.Spotlight, c.Named), -1)
		if i+1 < len(l.Steps) && l.Steps[i+1].Question != nil { // this plate precedes the question
			entries = append(entries, "question")
		}
		if views[i].Spotlight, err = scene.ParseSpotlight(strings.Join(entries, " ")); err != nil {
			return nil, err
		}
	}
	var evs []trace.Event
	for reached := raft.Time(-1); reached < end; {
		if evs, reached, err = p.Next(end, evs[:0]); err != nil {
			return nil, err
		}
		for i := range evs {
			ev := &evs[i]
			_, told := ev.Body.(trace.Caption)
			if told && steps[0].Question != nil && to[0].Start == nil {
				start := make(Printout, 1)
				start.draw(0, &state, views[0], ev.At)
				to[0].Start = &start[0]
			}
			if told && step+1 < len(steps) && int64(ev.At) == steps[step+1].At {
				to.draw(step, &state, views[step], ev.At)
				step++
			}
			world.Apply(&state, view.Bodies, ev)
			for _, v := range checker.Observe(ev) {
				world.Apply(&state, nil, &trace.Event{At: ev.At, Body: v})
			}
		}
	}
	to.draw(step, &state, views[step], end)
	return to, nil
}

// draw makes the picture of a step.
func (s Printout) draw(step int, state *trace.State, view still.View, at raft.Time) {
	state.At = max(state.At, at)
	p := &s[step]
	p.At = int64(at)
	if step > 0 && p.At == s[step-1].At {
		return
	}
	p.Picture, p.Logs = still.Paper(state, view), logsOf(state)
}

// logsOf gives the logs' ends; nil if no log has more than the first entry of a leader.
func logsOf(state *trace.State) *logs {
	last := raft.Index(0)
	for i := range state.Nodes {
		last = max(last, state.Nodes[i].Log.Last().Index)
	}
	if last < 2 {
		return nil
	}
	from := max(last, mostColumns) - mostColumns + 1
	all := &logs{From: int64(from)}
	for i := range state.Nodes {
		all.Rows = append(all.Rows, rowOf(&state.Nodes[i], from))
	}
	return all
}

func rowOf(n *trace.NodeState, from raft.Index) Row {
	r := Row{Name: n.ID.String(), Leads: n.Alive && n.Role == raft.Leader, Down: !n.Alive,
		Terms: []int{}}
	for i := from; i <= n.Log.Last().Index; i++ {
		term, _ := n.Log.TermAt(i)
		if i <= n.Log.Base.Index {
			term = 0
		}
		r.Terms = append(r.Terms, int(term))
	}
	if n.Commit >= from {
		r.Commit = min(int(n.Commit-from)+1, len(r.Terms))
	}
	return r
}
