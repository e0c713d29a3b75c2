package scenario

import (
	"slices"
	"strings"
	"testing"
)

// lastWhy runs a script whose lines are separated by "; ", and returns why its last step failed.
func lastWhy(t *testing.T, script string) string {
	t.Helper()
	r := played(t, parsed(t, strings.ReplaceAll(script, "; ", "\n")))
	last := len(r.Verdicts) - 1
	for _, v := range r.Verdicts[:last] {
		if v.Why != "" {
			t.Errorf("%s: %s", v.Step.Text, v.Why)
		}
	}
	return r.Verdicts[last].Why
}

// In this run S1 has committed x = 3 everywhere, and x = 5 with S2 alone. S3 is down.
const twoWrites = "nodes 3; campaign S1; run until leader; propose x=3; run 200ms; kill S3; " +
	"propose x=5; run 200ms; read x; run 100ms; "

func TestEveryConditionSaysWhatIsTrueInstead(t *testing.T) {
	cases := [][2]string{
		{"leader S2", "S1 is the leader of term 1"},
		{"no leader", "S1 is the leader of term 1"},
		{"two leaders", "S1 is the only leader, in term 1"},
		{"role S1 follower", "S1 is the leader of term 1"},
		{"no role S2 follower", "S2 is a follower in term 1"},
		{"role S3 follower", "S3 is down"},
		{"up on all", "S3 is down"},
		{"no up on S1 S2", "S1 and S2 are running"},
		{"vote S2 on S1 S2", "S1 and S2 voted for S1 in term 1"},
		{"log 1-3@1 on all", "the log is 1-2@1 on S3"},
		{"equal on all", "the log ends at 3@1 on S1 and S2, and 2@1 on S3"},
		{"no equal", "the logs are equal, and the commit index is 3 on S1 and S2"},
		{"entry x=5 on all", "x = 5 is on S1 and S2"},
		{"no entry x=9 on none", "x = 9 is in no log"},
		{"value x=3 on S1 S2", "x is 5 on S1 and S2 (S3 is down)"},
		{"value y=3 on S1", "y is not set on S1 and S2 (S3 is down)"},
		{"receipt x=5 waiting", "the write x = 5 is confirmed"},
		{"receipt x confirmed 3", "the read of x is confirmed, and returned 5"},
		{"receipt y=1 confirmed", "y = 1 has not been proposed"},
		{"no quiet", "no request is open, and at most heartbeats and append replies are in flight"},
		{"no holds all", "no property is broken"},
		{"broken electionSafety", "electionSafety is not broken"},
		{"event truncated", "there was no truncated event so far"},
		{"no event becameLeader", "this happened once so far"},
		{"event becameLeader on S2", `the last such event was "becameLeader on S1"`},
		{"term = 2", "the highest term is 1"},
		{"leader S1 and commit = 1 on S1 S2 and quiet", "the commit index is 3 on S1 and S2"},
		{"applied < 3 on all", "the last applied index is 3 on S1 and S2"},
		{"last = 9 on all", "the last log index is 3 on S1 and S2, and 2 on S3"},
		{"no saved = 3 on S1", "the last durable index is 3 on S1"},
		{"snapshot > 0 on S2", "the snapshot index is 0 on S2"},
		{"nextIndex S2 = 1", "the nextIndex for S2 is 4 on S1"},
		{"no matchIndex S3 = 1 on S2", "cannot tell, because S2 is not a leader"},
		{"boot = 2", "the highest number of starts is 1"},
	}
	for _, c := range cases {
		if got := lastWhy(t, twoWrites+"expect "+c[0]); got != c[1] {
			t.Errorf("expect %s:\n got %s\nwant %s", c[0], got, c[1])
		}
	}
	for _, name := range termNames() {
		if !slices.ContainsFunc(cases, func(c [2]string) bool {
			return slices.Contains(strings.Fields(c[0]), name)
		}) {
			t.Errorf("add a case for the condition %q to internal/runs/scenario/messages_test.go", name)
		}
	}
}

func TestAFailureNamesOnlyObservedCauses(t *testing.T) {
	const (
		led    = "nodes 3; campaign S1; run until commit = 1 on all; "
		manual = "set elections manual; " + led
		cut    = "partition S1 | S2 S3; "
	)
	for _, c := range [][2]string{
		{manual + "campaign S3; run until leader S3 within 1s",
			`after 1s, there is no leader; S1 refused to vote for S3 because a leader was still active ("preVote off" turns this rule off)`},
		{manual + cut + "campaign S3; run until leader S3 within 1s",
			`after 1s, there is no leader; S2 refused to vote for S3 because a leader was still active ("preVote off" turns this rule off)`},
		{manual + "campaign S3; run 100ms; expect leader S3",
			`there is no leader; S1 refused to vote for S3 because a leader was still active ("preVote off" turns this rule off)`},
		{led + "campaign S3; run 1s; expect term = 2",
			`the highest term is 3; S3 was elected after its timer ran out ("set elections manual" stops the timers)`},
		{"preVote off; " + manual + "campaign S3; run until leader S3", ""},
		{"preVote off; " + manual + cut + "run 1s; expect leader S1",
			`there is no leader; S1 stepped down because it heard from no majority ("checkQuorum off" prevents that)`},
		{led + cut + "run 1s; expect two leaders",
			`S2 is the only leader, in term 3; S1 stepped down because it heard from no majority ("checkQuorum off" prevents that)`},
		{"checkQuorum off; " + led + cut + "run 1s; expect two leaders", ""},
		{"checkQuorum off; " + led + cut + "run 1s; expect leader S1",
			`S2 is the leader of term 3, and S1 of term 1; S2 was elected after its timer ran out ("set elections manual" stops the timers)`},
		{"checkQuorum off; " + manual + cut + "propose x=1; run until commit = 2 within 1s",
			`after 1s, the highest commit index is 1; S1 is in contact with 1 of 3 servers, counting itself, and 2 are needed`},
		{"nodes 3; run 1s; expect no leader",
			`S3 is the leader of term 1; S3 was elected after its timer ran out ("set elections manual" stops the timers)`},
		{"nodes 3; run until leader; expect term = 5",
			`the highest term is 1`},
		{"nodes 3; set elections manual; run until leader within 1s",
			`after 1s, there is no leader; elections are manual ("campaign" starts one)`},
		{"nodes 3; kill S1; kill S2; run until leader within 1s",
			`after 1s, there is no leader; no server can become leader; S1 and S2 are down`},
		{led + "kill S2; run until leader S2 within 1s",
			`after 1s, S1 is the leader of term 1; S2 is down`},
		{led + "run until leader S2 within 1s",
			`after 1s, S1 is the leader of term 1; S2 is a follower ("campaign S2" starts an election)`},
		{led + "run until commit = 2 on all within 1s",
			`after 1s, the commit index is 1 on S1, S2 and S3; S1, the leader of term 1, knows that all entries up to 1 are committed`},
		{led + "cut S1 S3; propose x=1; run until commit = 2 on all within 1s",
			`after 1s, the commit index is 1 on S3; S3 is cut off from S1`},
		{manual + "kill S3; propose x=1; run 1s; kill S1; restart S3; run 1s; campaign S3; " +
			"run until leader S3 within 1s",
			`after 1s, there is no leader; S2 has a newer log than S3`},
		{"campaign S1; expect leader S1",
			`there is no leader; no time has passed since line 2 ("run 100ms" lets it pass)`},
		{led + "expect leader; run 1ms; expect event becameLeader",
			`this happened only before line 6, and earlier events do not count`},
	} {
		if got := lastWhy(t, c[0]); got != c[1] {
			t.Errorf("%s:\n got %s\nwant %s", c[0], got, c[1])
		}
	}
}

func TestValueFollowsSnapshotsAndRestarts(t *testing.T) {
	// S3 receives a snapshot that covers entries of two terms.
	script := "trailing 0; preVote off; " + twoWrites + "campaign S2; run 200ms; propose y=7; " +
		"run 200ms; snapshot; run 200ms; expect entry x=5 on none and value x=5 on S1 S2; restart S3; " +
		"run until event snapshotInstalled on S3; run 200ms; " +
		"expect value x=5 on all and value y=7 on all and value x=3 on none; " +
		"kill S1; expect value x=5 on S2 S3; restart S1; run 200ms; expect value x=5 on all; " +
		"expect entry x=5 on S1"
	const want = "x = 5 is in no log, and a snapshot has replaced the entry on S1, S2 and S3"
	if got := lastWhy(t, script); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, condition := range []string{"value x=5 on S1 S2", "no value x=5 on S1 S2"} {
		got := lastWhy(t, "maxSessions 1; "+twoWrites+"expect "+condition)
		if !strings.HasPrefix(got, "cannot tell") {
			t.Errorf("%s, with a state machine that evicts sessions: %q", condition, got)
		}
	}
}

func TestEntryTellsApartTwoLeadersOfOneTerm(t *testing.T) {
	script := "nodes 3; bug votes-for-everyone; preVote off; checkQuorum off; jitter 0ms; " +
		"set elections manual; cut S1 S3; campaign S1; campaign S3; run until two leaders; " +
		"partition S1 | S2 | S3; propose x=1 at S1; propose x=3 at S3; run 50ms; " +
		"expect term = 1 on all and entry x=1 on S1 and entry x=3 on S3"
	if why := lastWhy(t, script); why != "" {
		t.Error(why)
	}
}

func TestACommandBeforeItsMessageSaysHowLongToWait(t *testing.T) {
	for _, c := range [][2]string{
		{"campaign S1", "hold vote"}, {"campaign S1", "drop all"},
		{"campaign S1; run 1us", "delay voteReply from S2 to S1 by 5ms"},
		{twoWrites + "propose y=1", "duplicate append to S2"},
	} {
		why := lastWhy(t, c[0]+"; "+c[1])
		parts := strings.Split(why, `"`)
		if len(parts) != 3 || lastWhy(t, c[0]+"; "+parts[1]+"; "+c[1]) != "" {
			t.Errorf("%s: %q has no hint that works", c[1], why)
		}
	}
	if why := lastWhy(t, "campaign S1; hold vote from S2"); !strings.HasSuffix(why, noSuchMessage) {
		t.Errorf("a message that is never sent has the hint %q", why)
	}
}

func TestARunWithoutConditionsIsNotAsExpected(t *testing.T) {
	if text := played(t, parsed(t, "run 1ms")).Text(); !strings.Contains(text, "no expectations were checked") {
		t.Error(text)
	}
}
