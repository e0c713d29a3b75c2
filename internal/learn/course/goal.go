package course

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/coach"
	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/internal/learn/playback"
)

// Goal is something that the visitor tries to achieve with moves of their own choice.
type Goal struct {
	// Condition is what must become true, in the syntax of internal/learn/goal. It is empty if the
	// visitor picks two majorities instead of acting on the cluster.
	Condition string `json:"condition,omitempty"`
	// Impossible is true if Raft's rules prevent the goal.
	Impossible bool `json:"impossible,omitempty"`
	// Hint is only for picking majorities. The coach derives other hints from the position.
	Hint  string `json:"hint,omitempty"`
	Moves []Move `json:"moves"`
	// Routes are known sequences of moves that reach the goal, or that attempt an impossible one.
	Routes []string `json:"routes,omitempty"`
	// Reasons are the choices for the question "Why can it not work?". Right is the index of the
	// correct choice. Because is the explanation that is shown after the visitor has chosen.
	Reasons []string `json:"reasons,omitempty"`
	Right   int      `json:"right"`
	Because string   `json:"because,omitempty"`
}

// Move is one button of a goal. Name is from moveNames, or else a coach.Move that has a Label.
type Move struct {
	Name  string `json:"name"`
	Label string `json:"label,omitempty"`
}

// moveNames lists the moves that static/features/course/moves.js defines.
var moveNames = []string{"timeout", "kill", "cut", "write", "read", "heal", "wait"}

// goalLine parses a line that starts or describes the step's goal.
func (s *Step) goalLine(word, rest string) error {
	if word == "goal" || word == "impossible" || word == "pick" {
		s.Goal = &Goal{Condition: rest, Impossible: word != "goal", Moves: []Move{}, Right: -1}
		return nil
	}
	if s.Goal == nil {
		return fmt.Errorf("%q needs a goal, impossible or pick line before it", word)
	}

	switch word {
	case "hint":
		s.Goal.Hint = rest
	case "route":
		s.Goal.Routes = append(s.Goal.Routes, rest)
	case "because":
		s.Goal.Because = rest
	case "why":
		sign, reason, _ := strings.Cut(rest, " ")
		if sign == "+" {
			s.Goal.Right = len(s.Goal.Reasons)
		} else if sign != "-" {
			return errors.New(`a reason starts with "why +" or "why -"`)
		}
		s.Goal.Reasons = append(s.Goal.Reasons, reason)
	case "moves":
		for name := range strings.FieldsSeq(rest) {
			if !slices.Contains(moveNames, name) {
				return fmt.Errorf("there is no move %q: use %s", name, moveNames)
			}
			s.Goal.Moves = append(s.Goal.Moves, Move{Name: name})
		}
	case "move":
		label, intent, _ := strings.Cut(rest, ": ")
		name, err := commandMove(intent)
		if err != nil {
			return fmt.Errorf("parsing the move %q: %w", label, err)
		}
		s.Goal.Moves = append(s.Goal.Moves, Move{Name: name, Label: label})
	}
	return nil
}

// commandMove converts a command of the page's API to a coach.Move.
func commandMove(intent string) (string, error) {
	var c struct {
		Type   string
		Vote   []int
		Groups [][]int
	}
	decoder := json.NewDecoder(strings.NewReader(intent))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&c); err != nil {
		return "", err
	}
	name := "do " + c.Type
	for _, group := range append(c.Groups, c.Vote) {
		for _, id := range group {
			name += fmt.Sprintf(" S%d", id)
		}
		name += " |"
	}
	return strings.TrimRight(name, " |"), nil
}

// Task returns the step's goal in the form in which the page passes it to the coach.
func (s *Step) Task(uri string) *coach.Task {
	t := &coach.Task{URI: uri, At: s.At, Condition: s.Goal.Condition,
		Impossible: s.Goal.Impossible, Routes: s.Goal.Routes}
	for _, m := range s.Goal.Moves {
		t.Offers = append(t.Offers, coach.Offer(m))
	}
	return t
}

// checkGoal runs the step's recorded commands through the same judge that the page uses. They must
// reach a possible goal, and must not reach an impossible one. The judge's description is stored in
// the outcome step, which is the next step on the same cluster.
func (s *Step) checkGoal(uri string, later []*Step) error {
	switch {
	case len(later) == 0:
		return errors.New("a goal needs a step after it, in the same cluster, for its outcome")
	case s.Goal.Impossible && (len(s.Goal.Reasons) < 2 || s.Goal.Right < 0):
		return errors.New("an impossible goal needs a right and a wrong reason")
	case (s.Goal.Condition == "") != (s.Goal.Hint != ""):
		return errors.New("a pick needs a hint, and other goals cannot have one")
	case s.Goal.Condition == "":
		return nil
	case len(s.Goal.Routes) == 0:
		return errors.New("a goal needs a route")
	case len(s.Goal.Moves) == 0:
		return errors.New("a goal needs moves")
	}

	outcome := later[0]
	p, err := playback.Open(uri, outcome.At)
	if err != nil {
		return err
	}
	judge, err := goal.New(s.Goal.Condition, s.At)
	if err != nil {
		return err
	}

	judge.Advance(p.Line(), p.Line().OrdinalAt(s.At))
	if judge.Holds() {
		return fmt.Errorf("the goal %q is reached before the visitor moves", s.Goal.Condition)
	}

	judge.Advance(p.Line(), p.Ordinal())
	report := judge.Report(s.At)
	switch {
	case s.Goal.Impossible && report.Reached:
		return fmt.Errorf("the recording reaches the impossible goal %q", s.Goal.Condition)
	case s.Goal.Impossible && !report.Stopped:
		return errors.New("the recording shows no failed election or request")
	case !s.Goal.Impossible && !report.Reached:
		return fmt.Errorf("the recording does not reach the goal %q", s.Goal.Condition)
	}

	outcome.Evidence = report.Text
	return s.Task(uri).CheckRoutes()
}
