package scenario

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// view is the observed state of a run, against which conditions are evaluated.
type view struct {
	state   *trace.State
	checker *check.Checker
	seen    []sightings // by watch
	since   int         // the line at which the current act began; 0 for the first, -1 in Verify
	writes  *writeLog
	now     raft.Time
}

// predicate is a statement about a view.
type predicate struct {
	holds func(*view) bool
	// actual describes what is the case. It is used both when the predicate is false, and when it
	// is true under "no".
	actual func(*view) string
	// undecidable returns why the view does not show whether the predicate is true, or "". The
	// function may be nil.
	undecidable func(*view) string

	// The remaining fields select the causes that may explain a failure.
	server raft.NodeID // the one server that it is about, or 0
	leads  bool        // it says that the server, or some server, is a leader
}

// topic says which part of Raft a condition is about.
type topic uint8

const (
	aboutOther topic = iota
	aboutElections
	aboutReplication
	aboutEvents
	aboutProperties
)

// condition is a predicate as a script states it.
type condition struct {
	predicate
	text  string
	no    bool
	topic topic
}

// conditions hold if each of them does.
type conditions []condition

func (cs conditions) hold(v *view) bool { return cs.failing(v) == nil }

// failing returns the first condition that does not hold, or nil.
func (cs conditions) failing(v *view) *condition {
	for i := range cs {
		if c := &cs[i]; c.doubt(v) != "" || c.holds(v) == c.no {
			return c
		}
	}
	return nil
}

func (c *condition) doubt(v *view) string {
	if c.undecidable == nil {
		return ""
	}
	return c.undecidable(v)
}

// instead describes what is the case where the condition does not hold.
func (c *condition) instead(v *view) string {
	if why := c.doubt(v); why != "" {
		return "cannot tell, because " + why
	}
	return c.actual(v)
}

// term is a word that starts a condition.
type term struct {
	name  string
	form  string // an example of its arguments
	text  string // its meaning, for Language
	topic topic
	read  func(*line, *Scenario) (predicate, error)
}

func terms() []term {
	all := []term{
		{"leader", "[S1]", "a running server is a leader; with S1: S1 is the running leader " +
			"with the highest term", aboutElections, readLeader},
		{"two", "leaders", "at least two servers are leaders, including paused ones",
			aboutElections, readTwo},
		{"role", "S1 candidate", "S1 is not down, and is a follower, preCandidate, candidate, " +
			"leader or learner", aboutElections, readRole},
		{"up", "on S1 S2", "these servers are neither down nor paused", aboutOther, readUp},
		{"vote", "S1 on S2 S3", "S2 and S3 have voted for S1 in their current term; " +
			`"vote nobody" means no vote`, aboutElections, readVote},
		{"log", "1-3@1 4@2 on S1",
			"the log has entries 1 to 3 of term 1, then entry 4 of term 2; " +
				`"log empty" means no entries`, aboutReplication, readLog},
		{"equal", "[on S1 S2]", "these servers, or all running ones, have equal logs and commit " +
			"indexes", aboutReplication, readEqual},
		{"entry", "x=5 on S1 S2", `exactly these servers have the write in their logs; "on none" ` +
			`means no server; "no entry x=5 on S1 S2" means that neither has it`,
			aboutReplication, readEntry},
		{"value", "x=5 on S1 S2", "x is 5 in the state machines of exactly these servers, which " +
			`are not down; "no value x=5 on S1 S2" means that neither has it`,
			aboutReplication, readValue},
		{"nextIndex", "S2 >= 4 [on S1]", "compares the leader's nextIndex for S2, as recorded " +
			"at its election or at the last reply that updated S2's progress; " +
			`"on S1" selects the leader`,
			aboutReplication, readNextIndex},
		{"matchIndex", "S2 >= 4 [on S1]", "compares the leader's matchIndex for S2; " +
			`"on S1" selects the leader`, aboutReplication, readMatchIndex},
		{"receipt", "x=5 confirmed", "a write is waiting, confirmed, refused, unknown (the " +
			"client gave up) or lost (confirmed, then erased); for a read, add the value, as in " +
			"x confirmed 5 or x stale 3", aboutReplication, readReceipt},
		{"quiet", "", "no request is open, and only heartbeats and append replies are in flight",
			aboutOther, readQuiet},
		{"holds", "electionSafety",
			`the property has not been violated; "holds all" covers every ` +
				"property", aboutProperties, readHolds},
		{"broken", "electionSafety", "the property has been violated", aboutProperties, readBroken},
		{"event", "voteRefused on S2 with S1 because logBehindTerm",
			"the event has happened since the previous group of captions and expect lines",
			aboutEvents, readEvent},
	}
	for _, q := range quantities {
		all = append(all, term{q.name, ">= 4 [on S1 S2]", "compares the " + q.text +
			"; without on, the highest among the servers that are not down", q.topic, q.read})
	}
	return all
}

// conditions parses one or more conditions that are joined by "and".
func (l *line) conditions(s *Scenario) (conditions, error) {
	var cs conditions
	all := terms()
	for {
		before := l.words
		l.negated = l.accept("no")
		c := condition{no: l.negated}
		word := l.next()
		k := slices.IndexFunc(all, func(t term) bool { return t.name == word })
		if k < 0 {
			return nil, l.unknownCondition(word)
		}
		var err error
		c.topic = all[k].topic
		if c.predicate, err = all[k].read(l, s); err != nil {
			return nil, err
		}
		c.text = strings.Join(before[:len(before)-len(l.words)], " ")
		s.breaks = s.breaks || word == "broken" && !c.no
		if cs = append(cs, c); !l.accept("and") {
			return cs, nil
		}
	}
}

func termNames() []string {
	var names []string
	for _, t := range terms() {
		names = append(names, t.name)
	}
	return names
}

// on takes the servers that a condition is about; nil if it does not say.
func (l *line) on() ([]raft.NodeID, error) {
	if !l.accept("on") {
		return nil, nil
	}
	return l.servers()
}

// mustOn takes the servers that a condition has to name.
func (l *line) mustOn() ([]raft.NodeID, error) {
	if l.peek() != "on" {
		return nil, l.expected(`"on S1" or "on all"`, l.peek())
	}
	return l.on()
}
