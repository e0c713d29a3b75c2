//go:build !js

package panel

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
)

// visit plays a script whose lines are separated by semicolons. It returns the rows of the event
// list, the texts of the receipts, and the headline.
func visit(t *testing.T, script string) (rows []string, said, headline string) {
	t.Helper()
	s, err := scenario.Parse("test", "title Test\n"+strings.ReplaceAll(script, "; ", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	result, _ := s.Run()
	uri, err := sharelink.Address(s, result) // a link has the commands, as in the page
	if err != nil {
		t.Fatal(err)
	}
	source, err := branch.OpenIn(uri, nil)
	if err != nil {
		t.Fatal(err)
	}
	var (
		book   Book
		log    receipts.Log
		state  trace.State
		bodies trace.Bodies
		events []trace.Event
	)
	for k, at := uint64(0), raft.Time(0); at < result.At; {
		if events, at, err = source.Next(result.At, make([]trace.Event, 0, 256)); err != nil {
			t.Fatal(err)
		}
		for i := range events {
			book.Write(k, &events[i], &state)
			world.Apply(&state, &bodies, &events[i])
			log.Observe(k, &events[i], &state)
			book.Attribute(k, &events[i], &state, &log)
			k++
		}
	}
	for _, row := range book.rows {
		if row = row.after(math.MaxUint64); row.Times > 1 {
			row.Text += fmt.Sprintf(" (%d times)", row.Times)
		}
		rows = append(rows, row.Text)
	}
	a := new(assessment.Assessor).Assess(assessment.Input{State: &state, Now: result.At,
		Receipts: log.At(nil, math.MaxUint64, result.At)})
	for i := range a.Requests {
		r := requestOf(a, &a.Requests[i])
		said = strings.TrimSpace(said + " " + r.text())
	}
	answer := status.Headline(a, false)
	return rows, said, answer.Title.Title() + ": " + answer.Text()
}

func TestEachRequestIsFollowedToItsEnd(t *testing.T) {
	const elected = "nodes 3; election 2s 3s; campaign S1; run 200ms; "
	const adding = `Your request “S4 as voter” is waiting for an answer. `
	const catchUp = "S1 waits for S4 to catch up with its log."
	const unaware = "It went to S1, which does not know that S2 has won."
	const stalls = "too few of the future voters have been heard from recently"
	const refused = "You learn that S2 refused your request “remove S3”: "
	const noVote = "S1 refused the last attempt: the chosen successor has no vote."
	const again = "; your request is sent again"
	for _, c := range []struct {
		name, script, receipt, headline string
		rows                            []string // all that address the visitor or name a refusal
	}{
		{name: "a read that another server answers",
			script:  elected + "partition S3 | S1 S2; run 4s; read x at S3; run 200ms",
			receipt: "Your read of x found no value. The answer came from S1, not from S3.",
			rows: []string{"You learn that S3 refused read x: it knows no leader; " +
				"your request is sent again", "You get the answer from S1: read x"}},
		{name: "a new voter that is cut off",
			script:   elected + "change vote S4; cut S4 > S1; run 2s",
			receipt:  "Your request “S4 as voter” was sent again and is waiting. " + catchUp,
			headline: "The membership change is waiting: " + catchUp + " The messages of S1 reach S4, but the replies do not get back.",
			rows: []string{"You get no answer in time: the outcome of your request “S4 as voter” " +
				"is unknown; your request is sent again (26 times)"}},
		{name: "a joint configuration without a majority",
			script: elected + "kill S2; kill S3; change remove S3 joint; run 100ms",
			receipt: "Your request “remove S3” is waiting for an answer. S1 is in contact with 1 " +
				"of 3 old and 1 of 2 new voters, counting itself, and majorities of both are needed."},
		{name: "a joint configuration that is being replicated",
			script: elected + "change remove S3 joint; run 20ms",
			receipt: "Your request “remove S3” is waiting for an answer. S1 waits until the joint " +
				"configuration in entry 2 is committed."},
		{name: "a transfer that the old leader does not see succeed",
			script:  elected + "transfer S2; cut S2 > S1; run 150ms",
			receipt: "Your request “S2 as leader” is waiting for an answer. " + unaware,
			headline: "S2 leads term 2: Your request “S2 as leader” is waiting for an answer. " +
				unaware + " The messages of S1 reach S2, but the replies do not get back."},
		{name: "a refusal after a timeout",
			script:  elected + "change remove S3; kill S1; run 6s",
			receipt: "Your request “remove S3” was sent again and is waiting. S2 refused an attempt: " + stalls + ".",
			headline: "S2 leads term 2: Your request “remove S3” was sent again and is waiting. S2 refused " +
				"an attempt: " + stalls + ". S1 is down.",
			rows: []string{
				"You get no answer in time: the outcome of your request “remove S3” is unknown" + again,
				refused + "this server is not the leader" + again + " (6 times)",
				refused + "the leader has not yet committed an entry of its own term" + again,
				refused + stalls + again + " (59 times)"}},
		{name: "a change that is refused because of another one",
			script: elected + "change vote S4; kill S4; run 50ms; change remove S3; run 200ms",
			receipt: adding + catchUp + " Your request “remove S3” was sent again and is waiting. " +
				"S1 refused an attempt: a membership change is in progress.",
			rows: []string{"You learn that S1 refused your request “remove S3”: a membership " +
				"change is in progress; your request is sent again (3 times)"}},
		{name: "a successor that is behind",
			script: elected + "kill S2; propose x=1; run 50ms; transfer S2; run 50ms",
			receipt: "Your write x = 1 is confirmed. Your request “S2 as leader” is waiting for " +
				"an answer. S1 waits for S2 to catch up with its log.",
			headline: "The leadership transfer is waiting: S1 waits for S2 to catch up with its log. S2 is down."},
		{name: "a successor that has the log, but cannot reply",
			script: elected + "cut S2 > S1; propose x=1; run 80ms; transfer S2; run 50ms",
			receipt: "Your write x = 1 is confirmed. Your request “S2 as leader” is waiting for " +
				"an answer. S1 waits for S2 to acknowledge its log."},
		{name: "a transfer that is refused",
			script:   elected + "change learn S4; run 200ms; transfer S4; run 200ms",
			receipt:  "Your request “S4 as learner” is confirmed. Your request “S4 as leader” was refused. " + noVote,
			headline: "The leadership transfer was refused: " + noVote,
			rows: []string{"You get a confirmation from S1: your request “S4 as learner”",
				"You learn that S1 refused your request “S4 as leader”: the chosen successor has no vote"}},
		{name: "a crash that makes no difference to a partition",
			script: "nodes 4; partition S1 S2 | S3 S4; kill S1; run 1s",
			headline: "No server can become leader: No server gets replies from a majority. S1 is down. S2 is " +
				"cut off from S3 and S4. Bringing servers back is not enough, because links are cut too."},
		{name: "a transfer that succeeds",
			script:  elected + "transfer S2; run 200ms",
			receipt: "Your request “S2 as leader” is confirmed.",
			rows:    []string{"You get a confirmation from S1: your request “S2 as leader”"}},
		{name: "a transfer that is not sent again",
			script:  elected + "pause S1; transfer S2; run 1s",
			receipt: "Your request “S2 as leader” has an unknown outcome.",
			rows: []string{"You get no answer in time: the outcome of your request “S2 as leader” " +
				"is unknown"}},
	} {
		rows, receipt, headline := visit(t, c.script)
		rows = slices.DeleteFunc(rows, func(row string) bool {
			return !strings.HasPrefix(row, "You ") && !strings.Contains(row, "refuses a")
		})
		if receipt != c.receipt || !slices.Equal(rows, c.rows) ||
			c.headline != "" && headline != c.headline {
			t.Errorf("%s:\nreceipts: %s\nheadline: %s\nrows: %q", c.name, receipt, headline, rows)
		}
	}
}

func TestEventsAttributeARetriedWriteToTheVisitor(t *testing.T) {
	rows, _, _ := visit(t, "nodes 3; election 2s 3s; checkQuorum off; preVote off; "+
		"patient 300ms; campaign S1; run 100ms; partition S1 | S2 S3; propose x=7 at S1; "+
		"run 30ms; campaign S2; run 1s; healAll; run 300ms")
	rest := strings.Join(rows, "\n")
	for _, want := range []string{"x = 7 (your write)", "You get no answer in time",
		"your request is sent again", "x = 7 (your retry)", "Your retry is confirmed: x = 7",
		"(your confirmed retry is not affected)"} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not among the remaining events:\n%s", want, rest)
		}
		rest = after
	}
}
