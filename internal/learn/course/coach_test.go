package course

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/coach"
	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/internal/testenv"
)

var coachSeeds = flag.Uint64("coach-seeds", 9, "the number of random tries at each goal")

// try is one visitor's way through a goal. It uses the coach as goal-play.js does, and checks all
// that the coach says against a replay of the link that the page would show.
type try struct {
	*testing.T
	task    *coach.Task
	history []coach.Move
	advice  []coach.Advice // one for each position, including the start
	shown   []*shown       // likewise
}

func newTry(t *testing.T, c *Course, s *Step) *try {
	r := &try{T: t, task: s.Task(c.Runs[s.Run].URI)}
	r.shown = append(r.shown, show(t, r.task.URI, s.At))
	r.advise(nil)
	return r
}

func (r *try) route() []coach.Move { return r.advice[len(r.history)].Route }

func (r *try) advise(previous []coach.Move) {
	a, err := r.task.Advise(r.history, previous)
	if err != nil {
		r.Fatal(err)
	}
	r.advice = append(r.advice, a)
	r.check(a.Text)
}

func (r *try) check(sentences []string) {
	for _, sentence := range sentences {
		if err := r.shown[len(r.history)].verify(sentence); err != nil {
			r.Errorf("after %q: %v", r.history, err)
		}
	}
}

func (r *try) play(m coach.Move) coach.Turn {
	turn, err := r.task.Play(r.history, m)
	if err != nil || len(turn.Text) == 0 {
		r.Fatalf("after %q, %q has the answer %q: %v", r.history, m, turn.Text, err)
	}
	if turn.Move != "" {
		previous, now := r.route(), show(r.T, turn.URI, turn.Until)
		r.history, r.shown = append(r.history, turn.Move), append(r.shown, now)
		judge, _ := goal.New(r.task.Condition, r.task.At)
		judge.Advance(now.Line(), now.Ordinal())
		if judge.Reached() != turn.Reached || turn.Reached && r.task.Impossible {
			r.Fatalf("%q: reached is %v, and %v in the replay", r.history, turn.Reached, judge.Reached())
		}
		if !turn.Reached {
			r.advise(previous)
		}
	}
	r.check(turn.Text)
	return turn
}

// followHints accepts Undo until there is a hint, and then follows the hints to their end.
func (r *try) followHints() {
	for len(r.route()) == 0 {
		n := len(r.history)
		if n == 0 {
			r.Fatal("there is no hint at the start")
		}
		r.Logf("undo after %q: %q", r.history, r.advice[n].Text)
		r.history, r.advice, r.shown = r.history[:n-1], r.advice[:n], r.shown[:n]
	}
	for {
		route := r.route()
		turn := r.play(route[0])
		if turn.Reached || turn.Failed && len(route) == 1 {
			return
		}
		if n := len(r.route()); turn.Move != route[0] || n == 0 || n >= len(route) {
			r.Fatalf("after %q, the route %q became %q", r.history, route, r.route())
		}
	}
}

// A subtest's name has its seed, so -run repeats it.
func TestHintsLeadToEveryGoalAfterRandomMoves(t *testing.T) {
	testenv.Slow(t)
	c := load(t)
	for _, s := range c.Steps {
		if s.Goal == nil || s.Goal.Condition == "" {
			continue
		}
		for seed := range testenv.Size(*coachSeeds, 1) {
			t.Run(fmt.Sprintf("%s/seed-%d", s.ID, seed), func(t *testing.T) {
				r, random := newTry(t, c, s), rand.New(rand.NewPCG(seed, uint64(s.At)))
				moves := r.task.Moves(len(s.State.Nodes))
				for len(r.history) <= int(seed%3) {
					if r.play(moves[random.IntN(len(moves))]).Reached {
						return
					}
				}
				r.followHints()
			})
		}
	}
}

func TestTheCoachAnswersMoves(t *testing.T) {
	testenv.Slow(t)
	c := load(t)
	for _, want := range []struct {
		step, moves, answer string
		reached             bool
	}{
		{"blind-vote", "timeout S2", "S2 won term 2. S3 has x = 5 now.", false},
		{"blind-vote", "write S1", "S1 is down, and cannot answer.", false},
		{"blind-vote", "timeout S9", "That move is not possible here.", false},
		{"blind-vote", "do cut S1 S9", "That move is not possible here.", false},
		{"blind-vote", "timeout S2, timeout S3, timeout S1, write S1",
			"S1 confirmed x = 1. S3 and S1 each committed a different entry 4. " +
				"S1 mistook the entry of S3 for a copy of its own.", false},
		{"split", "write S1, kill S1, timeout S2, timeout S1",
			"S2 and S1 each committed a different entry 3. " +
				"The earlier one was erased on S3, S4 and S5.", true},
		{"careful-vote", "kill S2, timeout S3",
			"No other voter answered. S3 got 1 of the 2 votes that it needs.", false},
		{"counted", "timeout S5", "Leader S5 overwrote x = 5, which was committed.", true},
		{"exam-term", "timeout S3", "Leader S3 overwrote x = 5, which was committed.", true},
		{"rivals-again", "timeout S1, timeout S3",
			"Refused by S2: already voted in term 1. S3 got 1 of the 2 votes that it needs.", false},
		{"split", "timeout S1", "S1 is a leader, and leaders do not time out.", false},
		{"split-again", "cut S1, cut S2, cut S2, write S1",
			"S1 cannot confirm x = 1: it reached 1 of the 3 servers that it needs.", false},
		// A leader promotes learners only after its next heartbeat.
		{"two-configs", "do partition S1 S2 | S3 S4 S5, do change S4 S5",
			"S3, S4 and S5 count 5 voters now.", false},
		{"two-configs", "do partition S1 S2 | S3 S4 S5, timeout S1, do change S4 S5",
			"S1 and S3 each committed a different entry 3.", true},
		{"retry-twice", "wait", "Your retry found no leader.", false},
		{"disrupt", "cut S3, wait, heal", "The higher term of S3 deposed S1.", true},
	} {
		r := newTry(t, c, c.Step(want.step))
		var turn coach.Turn
		for move := range strings.SplitSeq(want.moves, ", ") {
			turn = r.play(coach.Move(move))
		}
		if got := strings.Join(turn.Text, " "); got != want.answer || turn.Reached != want.reached {
			t.Errorf("got %q, reached %v; want %+v", got, turn.Reached, want)
		}
	}
}

// The question after an impossible goal is about a rule, so the hints must show that rule at work.
func TestHintsLeadToTheRuleThatPreventsTheGoal(t *testing.T) {
	c := load(t)
	for _, want := range []struct{ step, moves, answer string }{
		{"careful-vote", "kill S2", "the log of S3 is behind"},
		{"careful-vote", "cut S3", "the log of S3 is behind"},
		{"safe", "kill S2, kill S3", "the log of S5 is behind"},
		{"rivals-again", "kill S2, kill S3", "already voted"},
		{"split-again", "kill S1", "cannot confirm"},
	} {
		r := newTry(t, c, c.Step(want.step))
		for move := range strings.SplitSeq(want.moves, ", ") {
			r.play(coach.Move(move))
		}
		answers := ""
		for _, move := range r.route() {
			answers += strings.Join(r.play(move).Text, " ") + " "
		}
		if !strings.Contains(answers, want.answer) || strings.Contains(answers, "No other voter") {
			t.Errorf("%+v: the moves %q had the answers %q", want, r.history, answers)
		}
	}
}

func TestTheSearchFindsARouteThatIsNotKnown(t *testing.T) {
	c := load(t)
	s := c.Step("exam-majority")
	task := s.Task(c.Runs[s.Run].URI)
	task.Routes = nil
	a, err := task.Advise([]coach.Move{"cut S1"}, nil)
	if err != nil || len(a.Route) != 2 || !slices.Contains(a.Route, "write S1") {
		t.Errorf("got %q, %v; want a write to S1 and an election", a.Route, err)
	}
}
