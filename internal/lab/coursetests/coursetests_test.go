package coursetests

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// subject is the reference implementation with changes that are legal in Raft.
type subject struct {
	step.Program
	tester step.Tester
	speed  raft.Time // how many times faster its clock runs
	// edit may change a message that a server sends, and returns false to discard it. For a reply,
	// request is the body of its request.
	edit              func(body, request map[string]any) bool
	editsOnlyInCourse bool   // edit does not apply in the lab's simulator
	source            string // if set, its first line sends all messages

	failure               step.Failure
	failsAt               raft.Time // when the servers fail; 0 for never
	failures, maxFailures int       // maxFailures is 0 for no limit
}

func newSubject(v reference.Variant) *subject {
	v.SaveTime = 4 * raft.Microsecond // the course's persister is in memory
	return &subject{Program: reference.InProcess(v, step.Course), speed: 1}
}

// plain returns a subject that passes the course's tests.
func plain() *subject { return newSubject(reference.Variant{NoNoop: true, CoarseHints: true}) }

func (s *subject) Info() step.Info {
	info := s.Program.Info()
	info.Tester = s.tester
	if s.source != "" {
		info.Source = func(string) (string, bool) { return s.source, true }
	}
	return info
}

func (s *subject) Start(boot step.Boot) (step.Process, error) {
	p, err := s.Program.Start(boot)
	return &process{Process: p, subject: s, traces: boot.Trace && s.source != "",
		requests: map[[2]string]map[string]any{}}, err
}

type process struct {
	step.Process
	subject  *subject
	traces   bool
	inCourse bool
	requests map[[2]string]map[string]any // by sender and ID
}

func (p *process) Step(now raft.Time, messages [][]byte) step.Result {
	s := p.subject
	result := p.Process.Step(now*s.speed, messages)
	if result.Wake != step.Never {
		result.Wake = (result.Wake + s.speed - 1) / s.speed
	}
	if s.failsAt != 0 && now >= s.failsAt && (s.maxFailures == 0 || s.failures < s.maxFailures) {
		result.Failure, s.failures = &s.failure, s.failures+1
	}
	if s.edit == nil {
		return result
	}
	for _, line := range messages {
		m := dialect.Parse(line)
		p.requests[[2]string{m.Src, m.ID()}] = m.Body
		p.inCourse = p.inCourse || m.Body[step.RouteOwnCalls] != nil
	}
	if s.editsOnlyInCourse && !p.inCourse {
		return result
	}
	var edited [][]byte
	for _, line := range result.Messages {
		if m := dialect.Parse(line); s.edit(m.Body, p.requests[[2]string{m.Dest, m.InReplyTo()}]) {
			line, _ = json.Marshal(m)
			edited = append(edited, line)
		}
	}
	result.Messages = edited
	if p.traces {
		result.Trace = &step.Trace{Lines: []step.Line{{File: "raft.go", Number: 1}},
			SentBy: make([]int, len(edited))}
	}
	return result
}

func configOf(t *testing.T, s *subject) Config {
	t.Helper()
	l, err := lab.New(t.Context(), s.Program, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	l.Program = s
	return Config{Lab: l}
}

// expect runs one of the course's tests, and matches its warning against a regular expression.
func expect(t *testing.T, s *subject, name, pattern string) {
	t.Helper()
	cfg := configOf(t, s)
	i := slices.IndexFunc(tests, func(t test) bool { return t.name == name })
	results, suspect, err := cfg.repeat(t.Context(), tests[i])
	if suspect != nil && suspect.judge.Finding() != nil {
		t.Fatal(suspect.judge.Finding().Title)
	}
	if got := results.warning(name); err != nil || !regexp.MustCompile(pattern).MatchString(got) {
		t.Errorf("got %q (%v), want %s", got, err, pattern)
	}
}

func TestAProgramWithinTheLimitsGetsNoWarning(t *testing.T) {
	testenv.Slow(t)
	s := plain()
	for _, test := range tests {
		if test.part != "C" || !testenv.Short() {
			s.tester.Tests = append(s.tester.Tests, test.name)
		}
	}
	result, err := Run(t.Context(), configOf(t, s))
	if err != nil || result.Warnings != nil || result.Unfinished != nil || result.Failed != nil {
		t.Errorf("got %+v, %v", result, err)
	}
}

// A leader that retries at once is fast enough unless replies are held back.
func TestBackingUpByOneEntryFailsOnlyOnTheUnreliableNetwork(t *testing.T) {
	testenv.Slow(t)
	s := newSubject(reference.Variant{NoNoop: true, MaxBatch: 32})
	s.edit = func(body, request map[string]any) bool {
		if body["type"] == "AppendEntriesReply" && body["Success"] == false {
			body["ConflictIndex"] = max(request["PrevLogIndex"].(float64)-1, 0)
			body["ConflictTerm"] = request["PrevLogTerm"]
		}
		return true
	}
	expect(t, s, "TestBackup", `^$`)

	// Each run takes a second, so the test cancels the context before the second run.
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg, runs := configOf(t, s), 0
	cfg.Progress = func(string) {
		if runs++; runs > 1 {
			cancel()
		}
	}
	results, _, err := cfg.repeat(ctx, tests[len(tests)-1])
	want := regexp.MustCompile(`^T may fail \(it failed 1 of 1 simulated run\)\. S\d .* \d{2,} ` +
		`round trips and [\d.]+ s.*; the test allows 10 s\.$`)
	if got := results.warning("T"); err != nil || !want.MatchString(got) {
		t.Errorf("got %q (%v), want %s", got, err, want)
	}
}

// The leader replicates only about 20 entries, so a client of a later round times out.
func TestAConcurrentClientThatWaitsTooLongFailsTheTest(t *testing.T) {
	testenv.Slow(t)
	expect(t, plain(), "TestUnreliableAgree", `^$`)
	s := plain()
	s.edit = func(body, _ map[string]any) bool {
		entries, _ := body["Entries"].([]any)
		if len(entries) > 0 && body["PrevLogIndex"].(float64) >= 20 {
			body["Entries"] = []any{}
		}
		return true
	}
	expect(t, s, "TestUnreliableAgree", `is likely to fail .* No server had applied a new command after 10(\.\d)? s.*; the test allows 10 s\.$`)
}

func TestChangesOfLeaderAreMeasuredWithoutAPrediction(t *testing.T) {
	s := plain()
	s.edit = func(body, _ map[string]any) bool { return body["type"] != "AppendEntries" }
	expect(t, s, "TestInitialElection",
		`^In a simulation of TestInitialElection, the leader changed [12]\d times in 10 s on a `)
}

func TestFrequentHeartbeatsExceedTheMessageCount(t *testing.T) {
	s := plain()
	s.speed = 2 // 40 heartbeats per second
	expect(t, s, "TestCount", `^$`)
	s.speed = 4
	expect(t, s, "TestCount", `^TestCount .* sent (3\d RPCs in the first|80 RPCs in an idle second)`)
}

// With a pause after each Start, a leader that batches would send one request for each command.
func TestTheCommandsOfABurstCanShareARequest(t *testing.T) {
	s, largest := plain(), 0
	s.edit = func(body, _ map[string]any) bool {
		entries, _ := body["Entries"].([]any)
		largest = max(largest, len(entries))
		return true
	}
	if expect(t, s, "TestCount", `^$`); largest != 12 {
		t.Errorf("the largest request had %d entries, want 12", largest)
	}
}

func TestRepeatedEntriesExceedTheByteCount(t *testing.T) {
	s := plain()
	s.edit = func(body, _ map[string]any) bool {
		body["Again"], body["OnceMore"] = body["Entries"], body["Entries"]
		return true
	}
	expect(t, s, "TestRPCBytes", `^TestRPCBytes is likely to fail .* about 3\d\d kB .* 6\.0 times`)
}

func TestANoOpEntryShiftsTheFirstIndex(t *testing.T) {
	expect(t, newSubject(reference.Variant{}), "TestBasicAgree",
		`is likely to fail .* Start returned index 2 for command number 1; the test requires index 1`)
}

// The leader's goroutines run while a remote tester waits for Start to return.
func TestARemoteTesterSpreadsABurstOverSeveralRequests(t *testing.T) {
	s, largest := plain(), 0
	s.tester.Remote = true
	s.edit = func(body, _ map[string]any) bool {
		entries, _ := body["Entries"].([]any)
		largest = max(largest, len(entries))
		return true
	}
	cfg := configOf(t, s)
	i := slices.IndexFunc(tests, func(t test) bool { return t.name == "TestCount" })
	if _, _, err := cfg.repeat(t.Context(), tests[i]); err != nil || largest < 1 || largest > 4 {
		t.Errorf("the largest request had %d entries (%v), want 1 to 4", largest, err)
	}
}

func TestOnlyConsistentFailuresArePredicted(t *testing.T) {
	results := map[rune]outcome{'.': {}, 'n': {narrow: true}, 'F': {problem: "slow"},
		'u': {problem: "slow", uncertain: true}}
	for runs, want := range map[string]string{
		"..":       "",
		".n..":     "",
		"F.......": "",
		"F....F..": "T may fail (it failed 2 of 8 simulated runs). Slow.",
		"FFFF.FFF": "T may fail (it failed 7 of 8 simulated runs). Slow.",
		"FFFFF":    "T is likely to fail (it failed 5 of 5 simulated runs). Slow.",
		"FFFuF": "T may fail (it failed 5 of 5 simulated runs). Slow. " +
			"A real machine may stay within the limit.",
	} {
		var all tally
		for i, run := range runs {
			if all.add(results[run]); all.isComplete() != (i == len(runs)-1) {
				t.Errorf("%s: complete after %d runs: %v", runs, i+1, all.isComplete())
			}
		}
		if got := all.warning("T"); got != want {
			t.Errorf("%s: got %q, want %q", runs, got, want)
		}
	}
}

func TestOnlyATestThatKeepsFailingMayExceedItsBudget(t *testing.T) {
	var results tally
	results.add(outcome{problem: "slow"})
	if !results.needsRun(maxTestWork) {
		t.Error("the budget ends a test that has only failed")
	}
	results.add(outcome{})
	if results.needsRun(maxTestWork) {
		t.Error("the budget does not end a test that has passed once")
	}
}

// A simulation without time lists every test that it would have run as unfinished.
func TestTheEditionAndTheStageChooseTheTests(t *testing.T) {
	expired := func(ctx context.Context) (context.Context, context.CancelFunc) {
		return context.WithTimeout(ctx, 0)
	}
	for _, c := range []struct {
		tester     step.Tester
		replicates bool
		want       string
	}{
		{step.Tester{}, false, "TestInitialElection TestReElection TestManyElections"},
		{step.Tester{Lab: "3"}, false, "TestInitialElection3A TestReElection3A TestManyElections3A"},
		{step.Tester{Lab: "3", Tests: []string{"TestFigure8Unreliable2C", "TestFigure82C",
			"TestInitialElection2A"}}, true, "TestInitialElection2A TestFigure8Unreliable2C"},
	} {
		s := plain()
		s.tester = c.tester
		result, err := Run(t.Context(), Config{Limit: expired,
			Lab: &lab.Lab{Program: s, Replicates: c.replicates}})
		if got := strings.Join(result.Unfinished, " "); got != c.want || err != nil {
			t.Errorf("%+v: got %q (%v), want %q", c.tester, got, err, c.want)
		}
	}
}
