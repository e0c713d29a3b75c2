package decision

// This file chooses the main line in a program of package jsraft. Such a program consists of small
// methods, so the statement that changes a variable often only carries out what its caller or a
// predicate has decided. Its messages and its saved state are JSON with known fields.

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// The names of the methods that usually make a decision.
var (
	comparesLogs = regexp.MustCompile(`date|newer|fresh|compare|behind`)
	checksTerm   = regexp.MustCompile(`^(?:check|update|observe|is)\w*term$`)
	storesLog    = regexp.MustCompile(`^(?:store|merge|accept|append)\w*(?:entries|log)$`)
	savesState   = regexp.MustCompile(`^(?:persist|save)`)
	loadsState   = regexp.MustCompile(`restore|load|^onstart$`)
)

// The statements that apply an entry, that use a candidate's votes, and that empty them.
var (
	appliesEntry = call{pattern(`this\.apply\(`)}
	usesVotes    = call{pattern(`\.votes`)}
	clearsVotes  = call{pattern(`votes\w* *=[^=]|votes\w*\??\.clear\(`)}
)

// mainScore is higher than any other score.
const mainScore = 2

// findMain sets x.main to the statement that made the wrong decision, if it finds one.
func (x *explainer) findMain() {
	x.focus = x.marked
	if x.Check == "acksTrue" || x.Check == "stateMachineSafety" {
		x.main = x.blameShortCut()
	}
	if x.main == nil && x.Subject == judge.Appending {
		x.main = x.blameLeaderRemoval()
	}
	if x.main == nil {
		x.findMainByCheck()
	}
	if x.main != nil && x.main.statement != nil {
		x.follow(x.main, 0.8, aboutAnything)
		maps.DeleteFunc(x.scores, func(_ *statement, c candidate) bool {
			return c.event != nil && c.boot == 1 && inFunction("onstart")(c.event) // initial values
		})
		c := x.scores[x.main.statement]
		c.event, c.score = x.main, mainScore
		x.scores[x.main.statement] = c
	}
}

func (x *explainer) findMainByCheck() {
	switch x.Check {
	case "votesKept":
		x.main = x.lostVote()
	case "votesLawful", "leaderCompleteness":
		x.main = x.wrongLogClaim()
	case "electionQuorum", "electionSafety":
		x.main = x.wrongElection()
	case "termsGrow":
		if x.termWasLost() && x.restartedInStory() {
			x.main = x.lostState(Term)
		} else if x.Subject == judge.Campaigning {
			x.main = x.endOfStep(raisingTerm.missing)
		} else if x.during(x.changesIf(Term, falls)) == nil {
			x.main = x.resultOf(checksTerm)
		}
	case "logMatching":
		if x.Subject == judge.Appending {
			x.main = x.requestSender()
		}
	case "restartsTrue":
		x.main = x.lostState(Log)
	case "acksTrue":
		x.main = cmp.Or(x.during(x.changes(Log)), x.resultOf(storesLog))
	case "commitRule":
		x.main = x.wrongCommit()
	case "stateMachineSafety":
		if r := x.arrived(); r.LeaderCommit > 0 && x.valueOf(Commit) <= r.end() {
			// The commit index is right, so the log is not.
			x.main = cmp.Or(x.during(x.changes(Log)), x.resultOf(storesLog))
		}
	case "marksInOrder":
		x.focus = x.shown
		x.main = x.latest(x.end(), x.changesIf(Commit, func(c step.Change) bool {
			return !x.tracks(applied) && c.Old != "" && number(c.New) != number(c.Old)+1
		}))
		x.main = cmp.Or(x.main, x.latest(x.end(), func(e *event) bool {
			return x.changesIf(Commit, rises)(e) && loadsState.MatchString(e.function.name)
		}))
	case "snapshotsTrue":
		x.main = origin(x.during(x.changesIf(Log, removesEntries)))
	}
}

// markMain makes the step at which x.main ran the wrong one, if the story has that step.
func (x *explainer) markMain(story []verdict.Step) {
	if x.main == nil {
		return
	}
	ranIn := func(s verdict.Step) bool {
		return s.Server == x.marked.Server && s.At == int64(x.main.at)
	}
	wrong := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k := slices.IndexFunc(story, ranIn); k >= 0 && !ranIn(story[wrong]) {
		story[wrong].Wrong, story[k].Wrong = false, true
	}
}

// origin returns the statement that caused e to run: e itself, or its caller if no if statement in
// its own method had a say.
func origin(e *event) *event {
	for depth := 0; e != nil && e.caller != nil && depth < maxCalls; depth++ {
		for c := e; c != nil; c = c.previous {
			if c.isCondition && strings.Contains(c.text, "if ") {
				return e
			}
		}
		e = e.caller
	}
	return e
}

// endOfStep proposes the last statement of the handler that ran in x.focus, and returns it or nil.
func (x *explainer) endOfStep(remark string) *event {
	return x.remarked(responsible(x.ran(), nil), remark)
}

// remarked proposes an event with a remark, and returns it. The event may be nil.
func (x *explainer) remarked(e *event, remark string) *event {
	if e != nil && e.statement != nil {
		x.scores[e.statement] = candidate{event: e, score: 1, isCause: true, remark: remark}
	}
	return e
}

// resultOf returns the last statement of x.focus that ran in a method whose name matches, or nil.
func (x *explainer) resultOf(name *regexp.Regexp) *event {
	return x.during(func(e *event) bool {
		return e.statement != nil && name.MatchString(e.function.name)
	})
}

// payload holds the fields of a message that the choice of a line depends on.
type payload struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int64
	Entries                                       []json.RawMessage
}

func (p *payload) end() int64 { return p.PrevLogIndex + int64(len(p.Entries)) }

// arrived returns the last message that was delivered in the step that is being explained, or an
// empty payload if there is none.
func (x *explainer) arrived() *payload {
	for _, r := range slices.Backward(x.received) {
		if r.at == raft.Time(x.focus.At) {
			return decodePayload(r.text)
		}
	}
	return &payload{}
}

func decodePayload(text []byte) *payload {
	var m struct{ Body struct{ RPC payload } }
	_ = json.Unmarshal(text, &m) // a field of another type stays 0
	return &m.Body.RPC
}

// valueOf returns the number in the variable with a role at the end of x.focus.
func (x *explainer) valueOf(role Role) int64 {
	e := x.latest(x.end(), x.changes(role))
	if e == nil {
		return 0
	}
	return number(x.changeOf(e, role).New)
}

// changeOf returns the first change that e made to a variable with a role. There must be one.
func (x *explainer) changeOf(e *event, role Role) step.Change {
	return e.Changes[slices.IndexFunc(e.Changes, func(c step.Change) bool {
		return x.roleOf(c) == role
	})]
}
