package static

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
)

// This test records the run of the first screen. If the page has another link, it prints the right one.
func TestTheFirstScreenOpensWhileASecondWriteIsBeingCopied(t *testing.T) {
	run, err := branch.Open("sim:?nodes=5&seed=7&store=file&machine=kv&scenario=first&clients=0&preVote=off")
	if err != nil {
		t.Fatal(err)
	}
	var state trace.State
	runTo := func(until raft.Time) {
		for reached := raft.Time(0); reached < until; {
			var events []trace.Event
			if events, reached, err = run.Next(until, nil); err != nil {
				t.Fatal(err)
			}
			for i := range events {
				world.Apply(&state, nil, &events[i])
			}
		}
	}
	write := func(at raft.Time, key, value string) {
		runTo(at)
		if err := run.Do(trace.Command{Kind: trace.CommandPropose, Node: 1, Key: key, Value: value}); err != nil {
			t.Fatal(err)
		}
	}
	write(250*raft.Millisecond, "x", "5")
	write(375*raft.Millisecond, "y", "7")
	const opensAt = 384 * raft.Millisecond
	runTo(opensAt)

	// Entry 1 is the leader's empty entry, 2 is x = 5, and 3 is y = 7.
	for _, n := range state.Nodes {
		if last := n.Log.Last().Index; n.Commit != 2 || (last == 3) != (n.Role == raft.Leader) {
			t.Errorf("%v is a %v with %d entries, of which %d are committed", n.ID, n.Role, last, n.Commit)
		}
	}
	checkLink := func(at raft.Time) string {
		link, err := run.Link(trace.Position{Events: state.Events, At: at})
		if err != nil {
			t.Fatal(err)
		}
		source, err := os.ReadFile("addresses/opening.js")
		if err != nil || !strings.Contains(string(source), strconv.Quote(link)) {
			t.Errorf("addresses/opening.js does not contain %q (%v)", link, err)
		}
		if _, value, _ := strings.Cut(link, "&run="); !opening.Is(value) {
			t.Errorf("internal/runs/opening does not contain %q", value)
		}
		return link
	}
	checkLink(opensAt)

	const exploreAt = 500 * raft.Millisecond
	runTo(exploreAt)
	for _, n := range state.Nodes {
		if n.Commit != 3 {
			t.Errorf("Explore starts with commit index %d on %v, want 3", n.Commit, n.ID)
		}
	}
	link := checkLink(exploreAt)
	for query, quiet := range map[string]bool{"?explore": true, "?lang=de": true, "?embed": false,
		"?explore&nodes=5": false, "?engine=raftarium": false} {
		got, err := sharelink.Read("http://localhost/" + query)
		if err != nil || (got.Address == link) != quiet {
			t.Errorf("%s is read as %q (%v)", query, got.Address, err)
		}
	}
}
