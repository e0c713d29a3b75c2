package goal_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
)

const settings = `title goal; nodes 3; preVote off; checkQuorum off; delay 20ms; jitter 0ms;
	election 30s 60s; patient 60s;`

// missedWrite leaves S1 down and S3 without the confirmed write x = 5.
const missedWrite = `campaign S1; run 200ms; cut S1 S3; propose x=5; run until event returned ok;
	kill S1; run 50ms; healAll; run 1ms;`

// unanswered leaves S2 the leader, and a client waiting for S1 to confirm x = 5.
const unanswered = `campaign S1; run 200ms; propose x=5; run until saved = 2 on S2 S3; kill S1;
	campaign S2; run 200ms; > go;`

// lateRequest is a script after which S2 is in term 2, and S1's RequestVote for term 1 is still in
// flight to S2.
const lateRequest = `cut S1 S3; link S1 > S2 delay=200ms; campaign S3; run 1ms; campaign S3; run 80ms;
	> go; campaign S1; run 90ms;`

// play runs a scenario, whose lines are separated by semicolons, as the page does. It returns the
// events and the time of the scenario's caption.
func play(t *testing.T, script string) (*world.Timeline, raft.Time) {
	t.Helper()
	s, err := scenario.Parse("goal", strings.ReplaceAll(settings+script, ";", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	result, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	uri, err := sharelink.Address(s, result)
	if err != nil {
		t.Fatal(err)
	}
	run, err := branch.OpenIn(uri, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	line := world.NewTimeline(run.Header())
	for reached := raft.Time(0); reached < result.At; {
		events, now, err := run.Next(result.At, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			line.Append(&events[i])
		}
		reached = now
	}
	for _, v := range result.Verdicts {
		if v.Step.Kind == scenario.Caption {
			return line, v.At
		}
	}
	t.Fatal("the scenario has no caption")
	return nil, 0
}

func TestReports(t *testing.T) {
	for _, c := range []struct {
		name, condition, script string
		reached, stopped        bool
		text, spotlight         string
	}{
		{"a refused candidate", "broken leaderCompleteness", missedWrite + "> go; campaign S3; run 100ms",
			false, true, "Refused by S2: the log of S3 is behind. S3 got 1 of the 2 votes that it needs.",
			"say:S3<>S2:vote"},
		{"a candidate that has caught up", "broken leaderCompleteness",
			missedWrite + "campaign S2; run 300ms; > go; campaign S3; run 100ms",
			false, true, "S3 won term 3. It has every committed entry.", ""},
		{"a used vote", "broken electionSafety", "cut S1 S3; > go; campaign S1; run 5ms; campaign S3; run 60ms",
			false, true, "Refused by S2: already voted in term 1. S3 got 1 of the 2 votes that it needs.",
			"say:S3<>S2:vote"},
		{"a request from an earlier term", "broken electionSafety", lateRequest + "run 130ms",
			false, true, "Refused by S2: term 1 is over. S1 got 1 of the 2 votes that it needs.",
			"say:S1<>S2:vote"},
		{"the refusal of an earlier request does not count for a later election", "broken electionSafety",
			lateRequest + "campaign S1; run 1ms; campaign S1; run 130ms",
			false, true, "No other voter answered. S1 got 1 of the 2 votes that it needs.", ""},
		{"a leader that steps down", "broken electionSafety", "campaign S1; run 200ms; > go; campaign S2; run 100ms",
			false, true, "S2 won term 2. S1 saw that term and stepped down.", ""},
		{"a write to a minority", "receipt confirmed",
			"campaign S1; run 200ms; > go; partition S1 | S2 S3; propose x=1 at S1; run 200ms",
			false, true, "S1 cannot confirm x = 1: it reached 1 of the 2 servers that it needs.", "you:x=1"},
		{"a redirected write", "receipt confirmed x = 1 and no up S3 or commit >= 9",
			"campaign S1; run 200ms; > go; kill S3; propose x=1 at S2; run 400ms",
			true, false, "S1 confirmed x = 1.", "you:x=1"},
		{"two leaders", "broken electionSafety",
			"bug votes-unconditionally; cut S1 S3; > go; campaign S3; run 300ms; campaign S1; run 60ms",
			true, false, "S3 and S1 both won term 1.", "S3 S1 S2 say:S2>S3:voteReply say:S2>S1:voteReply"},
		{"two leaders commit, and a follower repeats it", "broken stateMachineSafety", `bug no-majority;
			campaign S1; run 200ms; > go; partition S1 S2 | S3; campaign S3; run 50ms; propose x=1 at S1; run 300ms`,
			true, false, "S3 and S1 each committed a different entry 2.", "e2"},
		{"an erased write", "erased", "bug log-not-compared;" + missedWrite + "> go; campaign S3; run 200ms",
			true, false, "Leader S3 overwrote x = 5, which was committed.", "e2 you:x=5"},
		{"an uncommitted write is overwritten", "erased", `campaign S1; run 200ms; partition S1 | S2 S3;
			propose x=1 at S1; campaign S2; run 200ms; > go; healAll; run 300ms`, false, false, "", ""},
		{"a stale read", "receipt stale", `bug read-without-round; campaign S1; run 200ms; propose x=5; run 200ms;
			partition S1 | S2 S3; campaign S2; run 200ms; propose x=7 at S2; run 200ms; > go; read x at S1; run 100ms`,
			true, false, "S1 answered x = 5.", "you:x"},
		{"a retry undoes a write", "undone", "bug no-serial-numbers;" + unanswered + "propose x=7; run 61s",
			true, false, "The retry of x = 5 undid x = 7.", "e2 e5 v"},
		{"a retry with a serial number", "undone", unanswered + "propose x=7; run 61s",
			false, false, "S2 confirmed x = 7.", "you:x=7"},
		{"a retry without a newer write", "undone", "bug no-serial-numbers;" + unanswered + "run 61s",
			false, false, "", ""},
		{"a returning server deposes the leader", "deposed", `campaign S1; run 200ms; > go;
			partition S1 S2 | S3; run until term = 2 on S3 within 61s; run 50ms; healAll; run 200ms`,
			true, false, "The higher term of S3 deposed S1.", "S3 S1"},
		{"raising the term is not a failed attempt to depose", "deposed", `campaign S1; run 200ms; > go;
			partition S1 S2 | S3; run until term = 2 on S3 within 61s; run 50ms`,
			false, false, "S3 got 1 of the 2 votes that it needs.", ""},
		{"an election on request does not count", "deposed", "campaign S1; run 200ms; > go; campaign S2; run 100ms",
			false, true, "S2 won term 2. S1 saw that term and stepped down.", ""},
		{"a goal stays reached", "leader S2 and event becameLeader on S2",
			"> go; campaign S2; run 200ms; kill S2; run 50ms", true, false, "S2 won term 1.", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			line, from := play(t, c.script)
			j, err := goal.New(c.condition, from)
			if err != nil {
				t.Fatal(err)
			}
			j.Advance(line, line.Len())
			r := j.Report(from)
			if text := strings.Join(r.Text, " "); r.Reached != c.reached || r.Stopped != c.stopped ||
				text != c.text || r.Spotlight != c.spotlight {
				t.Errorf("got %+v\nwant reached %v, stopped %v, %q, %q", r, c.reached, c.stopped, c.text, c.spotlight)
			}
		})
	}
}

// The course calls these goals impossible, so the judge must never find them reached under Raft's
// rules. The same moves must reach them often enough once a rule is off, or the test shows nothing.
func TestRandomMovesBreakOnlyAClusterWithARuleOff(t *testing.T) {
	const condition = "erased or receipt lost or broken electionSafety or broken stateMachineSafety"
	moves := []string{"campaign S%d", "campaign S%d", "propose x=1 at S%d", "kill S%d", "restart S%d",
		"restart S%d", "partition S%[1]d | S%[2]d S%[3]d", "heal S%[1]d S%[2]d"}
	for _, setting := range []string{"", "bug no-majority;"} {
		var reached []uint64
		for seed := range uint64(30) {
			random := rand.New(rand.NewPCG(seed, 0))
			script := setting + "> go;"
			for range 25 {
				move, ids := moves[random.IntN(len(moves))], random.Perm(3)
				servers := []any{ids[0] + 1, ids[1] + 1, ids[2] + 1}[:strings.Count(move, "%")]
				script += fmt.Sprintf(move, servers...) + fmt.Sprintf("; run %dms;", 1+random.IntN(150))
			}
			line, from := play(t, script)
			j, _ := goal.New(condition, from)
			if j.Advance(line, line.Len()); j.Report(from).Reached {
				reached = append(reached, seed)
			}
		}
		if setting == "" && len(reached) > 0 || setting != "" && len(reached) < 5 {
			t.Errorf("with %q, the seeds %v reach the goal", setting, reached)
		}
	}
}

func TestMalformedConditionsAreRejected(t *testing.T) {
	for _, text := range []string{"", "no", "leader Sx", "erased and", "term > 2", "event nothing",
		"receipt happy", "commit >= many"} {
		if _, err := goal.New(text, 0); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
