// Package blame chooses the lines of a user's program that explain a verdict, from the lines
// that ran in the replay of the failing run. It works for any language with line markers.
//
// For each kind of violation it first finds the statements that changed the relevant variable, or
// that sent the wrong message (causes.go, elections.go, logs.go). From each of them it follows the
// conditions, calls and local variables on which the statement depended (slice.go). The lines with
// the highest scores are added to the story. A lack of progress is explained by the lines that ran
// where a necessary action did not happen (stalls.go, omitted.go, timers.go). Lost state is
// followed back to its save (restarts.go), a crash to its values, and a deadlock to its lock.
//
// Which lines are shown depends on names and on indentation, so it is a heuristic. A line is called
// wrong only if its recorded change violates the rule (see convict). The lines never decide whether
// there is a verdict.
//
// A remark beside a line, and the text of a step that this package adds, need the same evidence:
// they state what was recorded, such as the value of a variable or that the saved bytes did not
// change. They never follow from the words in a statement alone, because a program may use a
// helper, a copy or another goroutine for anything. A text may call a variable the term, the vote,
// the log or an index only if holds reports that it is. The lab's own calls, such as its polls of
// GetState, are shown only if they cause a deadlock or crash.
//
// These lines are shown for each violation, without debug output and the bodies of short accessors:
//
//   - A second vote in a term: the line that cleared the first vote, if there is one, and the
//     conditions of the second.
//   - A vote for an outdated log: the assignment of the vote, the conditions that guard it, and the
//     comparisons that they used.
//   - A commit without a majority: the line that raised the match index of a server that lacks the
//     entry; if there is none, the lines that count the replicas.
//   - Deleted entries: the line that shortened or overwrote the log, and its conditions.
//   - State that is lost in a restart: if it was restored, the line that then reset it; if no save
//     followed, the line that changed it and the last save; if the save may have left it out, that
//     save, its call and what it contains; otherwise the lines that restore the state.
//   - A snapshot that moves the state machine backwards: the lines that sent and built its message,
//     and those in other threads that asked for it (snapshots.go).
//   - A term that falls: the line that lowered it, and its conditions.
//   - A request that should have been refused: the last conditions that were evaluated, and what
//     was changed.
//   - No progress: the statement that should have granted the vote, lowered the next index or
//     committed the entry, for example; or the condition that skipped it; or the last line of the
//     function that should have had it.
//   - A write that is stuck: the line that created its entry, and the condition or wait that kept
//     it from being committed or applied (writes.go, skipped.go).
//   - An election never starts: the conditions that started other elections of the run, or that
//     skipped the rise of the term, and the lines that last set their fields (silences.go).
//   - Elections never end: the timer's condition, the line that last set the timer, and the handler
//     of the last heartbeat (deadlines.go).
//   - A crash: the line at which the program stopped, the lines that computed or checked the values
//     with which it failed (dataflow.go), and the changes that set them (setters.go). If the record
//     does not single out a change, none is shown.
//   - A flood: the line that sent the most messages, and the loops around it.
//   - A wrong answer to a client: the line that sent it, and its conditions.
//   - A deadlock: where the holder took the lock, and where it returned or stopped.
//
// A deletion or a lost vote is not called wrong inside a condition or a shared helper, because the
// mistake may be in the condition or the caller.
package blame

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// MaxLines is the maximum number of lines in a story.
const MaxLines = 5

// minScore is the score below which a line is left out even if the story has fewer than MaxLines.
const minScore = 0.33

// mainScore is higher than any other score.
const mainScore = 2

// Violation describes what a server did wrong.
type Violation struct {
	Check string // the name of the violated property
	// Story has one step with Wrong set. Its texts name the servers as raft.NodeID prints them.
	Story []verdict.Step
	// Lacking lists the servers that do not have an entry that a leader has committed.
	Lacking []raft.NodeID
	// Index is the index of the entry that a leader has committed too early, or 0 if it is unknown.
	Index raft.Index
	// RewoundTo is the index of the snapshot that moved the state machine backwards in the marked
	// step, or 0.
	RewoundTo int64
	// Client is the name of the Maelstrom client that got a wrong answer, or empty.
	Client string
	// Variables names the variables that are known to hold parts of Raft's state. The others are
	// recognised by their names.
	Variables map[Role]string
	// Resumptions lists when paused threads of the server continued.
	Resumptions []Resumption
	// Course is true if the program has the MIT lab's interface, and so indexes its lists of peers
	// by their IDs.
	Course bool
	// Handlers is the program's step.Info.Handlers. Such a program numbers its servers from 1, and
	// sets its timers through known calls.
	Handlers bool
	// Source is the program's step.Info.Source.
	Source func(file string) (text string, ok bool)
}

// explainer holds the state of one call of Explain.
type explainer struct {
	*Violation
	*timeline // of the server of the marked step
	history   *History
	// marked is the step that the judge takes for the decision, and shown is the server's last
	// step, which revealed the violation. focus is the one of them whose lines are being examined.
	marked, shown, focus verdict.Step
	roles                map[string]Role
	scores               map[*statement]candidate
	// followed holds the highest score with which each input has been followed.
	followed map[*event]float64
	// decided is set if a recorded change is taken for the decision, and decidedStory describes
	// it. If unproven is set, the record does not show that the change violates the rule.
	decided      *event
	decidedStory string
	unproven     bool
	// culprit is set if a statement is known to be wrong.
	culprit *event
	// refuted is set if the record contradicts what the judge has inferred about the marked step.
	refuted bool
	// main is set if one event explains the violation best. It is shown at the marked step.
	main *event
	// notes are sentences that follow the text of the marked step of a run without progress.
	notes []string
	// complete is true if the timeline lasts until the end of a run without progress.
	complete bool
}

// candidate is the execution of a statement that explains the violation best.
type candidate struct {
	*event
	score   float64
	isCause bool   // the event was passed to follow, and no other execution replaces it
	remark  string // appended to the line's effect
	line    int    // if not 0, the line of a message's field, which is shown instead
}

// Explain returns a copy of the violation's story with at most MaxLines lines. If a recorded change
// shows that the decision was made at another time than the step that is marked as wrong, it moves
// the mark.
func (h *History) Explain(v *Violation) []verdict.Step {
	story := slices.Clone(v.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k < 0 || v.Source == nil {
		return story
	}

	x := h.newExplainer(v, story[k])
	for _, s := range story {
		if s.Server == x.marked.Server {
			x.shown = s
		}
	}

	x.findCauses()
	x.followResumptions()
	if v.Handlers && x.main == nil {
		x.findMain()
	}

	if x.refuted && x.marked.Inferred && x.marked.From != 0 {
		if plain := x.stepAt(raft.Time(x.marked.At), ""); plain.From != 0 {
			story[k].Text, story[k].Inferred, story[k].Neutral = plain.Text, false, true
		}
	}

	if x.decided != nil {
		story = x.moveMark(story, k)
	} else {
		x.markMain(story)
	}
	return x.addLines(story)
}

func (h *History) newExplainer(v *Violation, marked verdict.Step) *explainer {
	return h.explainerOf(v, marked,
		newTimeline(h.steps[raft.NodeID(marked.Server)], newSourceCode(v.Source)))
}

func (h *History) explainerOf(v *Violation, marked verdict.Step, t *timeline) *explainer {
	x := &explainer{Violation: v, marked: marked, focus: marked, roles: map[string]Role{},
		timeline: t, history: h, scores: map[*statement]candidate{}, followed: map[*event]float64{}}
	for _, e := range x.events {
		for _, c := range e.Changes {
			if _, known := x.roles[c.Name]; !known {
				x.roles[c.Name] = x.identify(c.Name)
			}
		}
	}
	return x
}

// addLines adds the best candidates to the steps of a story, and returns the story.
func (x *explainer) addLines(story []verdict.Step) []verdict.Step {
	if x.main != nil && x.main.statement != nil {
		c := x.scores[x.main.statement]
		c.event, c.score = x.main, mainScore
		x.scores[x.main.statement] = c
	}
	limit := MaxLines
	for _, s := range story {
		limit -= len(s.Lines)
	}
	best := x.best(max(limit, 1))
	var main candidate
	for _, c := range best {
		if story[x.stepFor(story, c.event)].Wrong && c.score >= main.score {
			main = c
		}
	}
	for _, c := range best {
		s := &story[x.stepFor(story, c.event)]
		s.Lines = append(s.Lines, verdict.Line{File: c.File, Number: cmp.Or(c.line, c.Number),
			At: int64(c.at), Effect: x.effect(c), Main: c.event == main.event,
			Wrong: c.event == x.culprit && s.Wrong && !s.Neutral && !s.Inferred})
	}
	return story
}

// add proposes an event for the story. Each statement appears once, with its highest score.
func (x *explainer) add(e *event, score float64) {
	if e == nil || e.statement == nil || e.onlyPrints() {
		return
	}
	if c := x.scores[e.statement]; score > c.score {
		c.score = score
		if !c.isCause {
			c.event = e
		}
		x.scores[e.statement] = c
	}
}

// remark adds a text to the effect of an event that has been proposed.
func (x *explainer) remark(e *event, text string) {
	if c := x.scores[e.statement]; c.event == e {
		c.remark = text
		x.scores[e.statement] = c
	}
}

// remarked proposes an event with a remark, and returns it. The event may be nil.
func (x *explainer) remarked(e *event, remark string) *event {
	if e != nil && e.statement != nil {
		x.scores[e.statement] = candidate{event: e, score: 1, isCause: true, remark: remark}
	}
	return e
}

// best returns up to limit candidates with the highest scores, in the order of their execution.
func (x *explainer) best(limit int) []candidate {
	var all []candidate
	for _, e := range x.events {
		if c := x.scores[e.statement]; c.event == e && c.score >= minScore {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.score, a.score), b.index-a.index)
	})
	all = all[:min(len(all), limit)]
	slices.SortFunc(all, func(a, b candidate) int { return a.index - b.index })
	return all
}

// stepFor returns the index of the step that shows an event. That is the server's step at the same
// time if there is one, and otherwise the wrong step.
func (x *explainer) stepFor(story []verdict.Step, e *event) int {
	wrong := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	same := slices.IndexFunc(story, func(s verdict.Step) bool {
		return s.Server == x.marked.Server && s.At == int64(e.at)
	})
	if same < 0 || e == x.main || story[wrong].At == int64(e.at) {
		return wrong
	}
	return same
}
