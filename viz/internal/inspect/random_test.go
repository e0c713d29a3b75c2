package inspect_test

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/momenttest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// reportAt returns the report about a selection after the first k events of a timeline.
func reportAt(line *world.Timeline, k uint64, s inspect.Selection) *inspect.Report {
	state := line.Edge()
	if k < line.Len() {
		cursor := line.Cursor()
		cursor.SeekOrdinal(k)
		state = cursor.State()
	}
	return new(inspect.Inspector).Report(&inspect.Input{Selection: s, Line: line, State: state,
		Ordinal:    k,
		Assessment: new(assessment.Assessor).Assess(assessment.Input{State: state, Header: line.Header()}),
		Tell: func(_ uint64, ev *trace.Event) (name, text string) {
			text, _ = eventtext.Sentence(ev, nil, eventtext.Voice{})
			return eventtext.Subject(ev).String(), text
		}})
}

// arrival is a delivered message with the receiver's notes about it.
type arrival struct {
	selection inspect.Selection
	ordinal   uint64
	message   raft.Message
	notes     []raft.Note
}

// arrivals returns the deliveries of a timeline whose Sent event it also holds.
func arrivals(line *world.Timeline) (all []*arrival) {
	sent, delivered := map[trace.EventID]raft.Message{}, map[trace.EventID]*arrival{}
	for k := line.First(); k < line.Len(); k++ {
		ev, _ := line.Event(k)
		switch b := ev.Body.(type) {
		case trace.Sent:
			sent[ev.ID] = b.Message
		case trace.Delivered:
			if m, ok := sent[b.Msg]; ok {
				delivered[ev.ID] = &arrival{inspect.Selection{Event: b.Msg, Copy: b.Copy}, k, m, nil}
				all = append(all, delivered[ev.ID])
			}
		case trace.Decided:
			if a := delivered[ev.Cause]; a != nil && b.Note.Kind != raft.NoteDeadlineSet {
				a.notes = append(a.notes, b.Note)
			}
		}
	}
	return all
}

// story names the kind of a message and the notes about it.
func (a *arrival) story() string {
	story := fmt.Sprintf("%T", a.message.Body)
	for _, n := range a.notes {
		story += " " + n.Kind.String() + "/" + n.Why.Name()
	}
	return story
}

// decisions maps a story to the deciding check's result and the start of its text. The first match
// applies.
var decisions = []struct {
	story *regexp.Regexp
	want  string
}{
	{regexp.MustCompile(`Reply termAdvanced`), "failed Is my term"},
	{regexp.MustCompile(`Reply.*/noCampaign`), "failed Is that election"},
	{regexp.MustCompile(`Reply.*/(staleTerm|notLeader)`), "failed Am I the leader|failed Extension: was"},
	{regexp.MustCompile(`Reply.*voteDenied`), "failed Was the vote"},
	{regexp.MustCompile(`Reply.*voteCounted.*became(Leader|Candidate)`), "passed Do I have a majority"},
	{regexp.MustCompile(`Reply.*voteCounted`), "failed Do I have a majority"},
	{regexp.MustCompile(`/staleTerm`), "failed Is the sender’s term"},
	{regexp.MustCompile(`/alreadyVoted`), "failed Can I still vote"},
	{regexp.MustCompile(`voteRefused/logBehind`), "failed Is the candidate’s log"},
	{regexp.MustCompile(`voteRefused/leaderAlive`), "failed Section 6 .leader stickiness"},
	{regexp.MustCompile(`voteGranted`), "passed Is the candidate’s log"},
	{regexp.MustCompile(`appendRefused/log`), "failed Do I have the previous"},
	{regexp.MustCompile(`(vote|append)Refused|Ignored`), "failed Extension"},
	{regexp.MustCompile(`truncated`), "done Remove conflicting"},
	{regexp.MustCompile(`appended`), "done Append"},
	{regexp.MustCompile(`/leaderCommitted`), "done Advance commitIndex"},
	{regexp.MustCompile(`/snapshotKeepsLog`), "passed Do I have the snapshot’s last"},
	{regexp.MustCompile(`/snapshotResets`), "failed Do I have the snapshot’s last"},
	{regexp.MustCompile(`snapshotProgress`), "failed Is it the last chunk"},
	{regexp.MustCompile(`Reply.* progress`), "done Advance|done Lower|passed Did the follower"},
	{regexp.MustCompile(`Reply`), "(Did|has) the follower|passed Was the vote|passed Am I the leader"},
	{regexp.MustCompile(`Snapshot`), "failed Extension: can I save this chunk"},
	{regexp.MustCompile(``), "passed Do I have the previous|passed Is the sender’s term"},
}

var comparison = regexp.MustCompile(`^\S+ (\d+) ([=≠<≤>≥]) \S+ (\d+)$`)

// conditions maps the start of a check's text to the values with which it passes.
var conditions = map[string]*regexp.Regexp{
	"Is the sender’s term":          regexp.MustCompile(` ≥ `),
	"Is my term":                    regexp.MustCompile(` ≤ `),
	"Can I still vote":              regexp.MustCompile(` > |votedFor (null|sender)$`),
	"Is the candidate’s log":        regexp.MustCompile(` > | = .*, .* ≥ `),
	"Is that election":              regexp.MustCompile(` = `),
	"Was the vote":                  regexp.MustCompile(` true`),
	"Do I have a majority":          regexp.MustCompile(`^[^<]*$`),
	"Do I have the":                 regexp.MustCompile(` = `),
	"Remove conflicting":            regexp.MustCompile(` ≠ `),
	"Append the":                    regexp.MustCompile(` > `),
	"Advance":                       regexp.MustCompile(` > `),
	"Am I the leader":               regexp.MustCompile(` = `),
	"Did the follower":              regexp.MustCompile(` true`),
	"Extension: has the follower":   regexp.MustCompile(` true`),
	"Lower nextIndex":               regexp.MustCompile(` := `),
	"Extension: is the snapshot":    regexp.MustCompile(` > `),
	"Extension: can I save":         regexp.MustCompile(` = `),
	"Is it the last":                regexp.MustCompile(` true`),
	"Does the leader know":          regexp.MustCompile(`^[^<]*$`),
	"Is it from the leader’s curre": regexp.MustCompile(` = `),
}

// agrees reports whether a check's result follows from its displayed values. It fails the test if a
// displayed relation is false.
func agrees(t *testing.T, c inspect.Check, sender raft.NodeID) bool {
	t.Helper()
	for part := range strings.SplitSeq(c.Values, ", ") {
		if m := comparison.FindStringSubmatch(part); m != nil {
			a, _ := strconv.Atoi(m[1])
			b, _ := strconv.Atoi(m[3])
			if !map[string]bool{"=": a == b, "≠": a != b, "<": a < b, "≤": a <= b, ">": a > b,
				"≥": a >= b}[m[2]] {
				t.Errorf("%q shows the false relation %q", c.Text, part)
			}
		}
	}
	if c.Values == "" || c.Result == inspect.Skipped || c.Result == inspect.Unknown {
		return true
	}
	for start, passing := range conditions {
		if strings.HasPrefix(c.Text, start) {
			values := strings.Replace(c.Values, "votedFor "+sender.String(), "votedFor sender", 1)
			return passing.MatchString(values) == (c.Result == inspect.Passed || c.Result == inspect.Done)
		}
	}
	t.Fatalf("no condition is known for %q", c.Text)
	return false
}

// checkValues verifies that each check follows from its values, or says why it does not.
func checkValues(t *testing.T, r *inspect.Report, sender raft.NodeID, seen map[string]int) {
	t.Helper()
	ruleOff := len(r.Notices) > 0 && strings.HasPrefix(r.Notices[0], "Rule off: ")
	for _, c := range r.Checks {
		excused := ruleOff && strings.HasPrefix(c.Remark, "With the rule off") ||
			strings.HasPrefix(c.Remark, "Extension") && c.Result != inspect.Skipped
		if agrees(t, c, sender) == excused && c.Values != "" {
			t.Errorf("%s: the result does not match the values: %+v", r.Key, c)
		}
		seen[fmt.Sprint(c.Result, " ", c.Text)]++
		seen[c.Remark]++
	}
}

// checkCode verifies that Go code is asked for the message's own handler and outcome.
func checkCode(t *testing.T, r *inspect.Report, m *raft.Message) {
	t.Helper()
	want := strings.TrimPrefix(fmt.Sprintf("%T", m.Body), "*raft.")
	for _, name := range []string{"Success", "Installed", "Granted", "Pre"} {
		if field := reflect.ValueOf(m.Body).Elem().FieldByName(name); field.IsValid() {
			want += "/" + strconv.FormatBool(field.Bool())
			break
		}
	}
	if r.Code.Message != want || r.Code.Note == raft.NoteProgress.String() {
		t.Errorf("%s: the code is %+v, want the message %s and no progress note", r.Key, r.Code, want)
	}
}

const switchedOff = "Skipped: this rule is switched off."

// checkArrival verifies the report about a delivered message against the recorded notes.
func checkArrival(t *testing.T, line *world.Timeline, a *arrival, seen map[string]int) {
	t.Helper()
	r := reportAt(line, line.Len(), a.selection)
	checkCode(t, r, &a.message)
	if a.message.Body.Kind() > raft.KindInstallSnapshotReply {
		if len(r.Groups[0].Fields) < 2 || len(a.notes) > 0 && len(r.Outcome) == 0 {
			t.Errorf("%s has no fields or no outcome: %+v", a.story(), r)
		}
		return
	}
	var deciding []string
	for _, c := range r.Checks {
		if c.Deciding {
			deciding = append(deciding, fmt.Sprint(c.Result, " ", c.Text))
		}
	}
	if len(deciding) == 0 && len(a.notes) == 0 && len(r.Notices) > 0 {
		seen["no outcome"]++
		return
	}
	i := 0
	for !decisions[i].story.MatchString(a.story()) {
		i++
	}
	want := regexp.MustCompile(decisions[i].want)
	// If a bug has removed the check that normally decides, an earlier one that has passed decides.
	if assessment.DisabledRule(line.Header()) != "" && slices.ContainsFunc(r.Checks, func(c inspect.Check) bool {
		return c.Remark == switchedOff && !c.Deciding && want.MatchString("passed "+c.Text)
	}) {
		want = regexp.MustCompile("^passed ")
	}
	if len(deciding) != 1 || !want.MatchString(deciding[0]) {
		t.Errorf("%s, %s: got the deciding checks %q, want %q", r.Key, a.story(), deciding, want)
	}
	checkValues(t, r, a.message.From, seen)
}

// checkRun verifies the first few deliveries of each story, and the entries of every server.
func checkRun(t *testing.T, line *world.Timeline, perStory int, seen map[string]int) {
	t.Helper()
	stories := map[string]int{}
	for _, a := range arrivals(line) {
		if stories[a.story()]++; stories[a.story()] <= perStory {
			checkArrival(t, line, a, seen)
		}
	}
	var entries []facts.Entry
	for _, n := range line.Edge().Nodes {
		for _, run := range n.Log.Runs {
			if e := (facts.Entry{Index: run.To, Term: run.Term}); !slices.Contains(entries, e) {
				entries = append(entries, e)
				r := reportAt(line, line.Len(), inspect.Selection{Entry: e})
				checkValues(t, r, 0, seen)
				if e.CommittedOn(&n) && !strings.HasPrefix(r.Subtitle, "committed") {
					t.Errorf("%s is committed on %v, but the report says %q", r.Key, n.ID, r.Subtitle)
				}
			}
		}
	}
}

func TestTheDecidingCheckAgreesWithTheNotesAndWithItsValues(t *testing.T) {
	const runs = 50
	seen := map[string]int{}
	for seed := range testenv.Size[uint64](runs, 8) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			run := momenttest.NewRun(t, seed)
			for range run.Moments() {
			}
			checkRun(t, run.Player.Line(), 2, seen)
			seen["runs"]++
		})
	}
	for _, want := range []string{"failed Is the sender’s term current?",
		"failed Can I still vote in this term?", "skipped Can I still vote in this term?",
		"failed Is the candidate’s log at least as up to date as mine?",
		"failed Section 6 (leader stickiness): is an election needed?",
		"failed Do I have the previous entry?", "skipped Do I have the previous entry?",
		"done Remove conflicting entries", "done Lower nextIndex and try again",
		"passed Do I have a majority?", "failed Is my term still current?",
		"passed Is it from the leader’s current term?",
		"failed Does the leader know that a majority has saved it?", switchedOff,
		"With the rule off, the decision does not follow from these values."} {
		if seen[want] == 0 && seen["runs"] == runs {
			t.Errorf("no run had the check %q", want)
		}
	}
}
