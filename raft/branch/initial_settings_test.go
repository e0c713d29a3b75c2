package branch_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestSettingsInAnAddressApplyFromTheStartAndSurviveSharing(t *testing.T) {
	const address = "sim:?nodes=3&leaseReads=on&roundTrip=500&electionTimeout=600-900&elections=manual"
	const ms, end = raft.Millisecond, 3 * raft.Second
	want := trace.Settings{RoundTrip: 500 * ms, ElectionMin: 600 * ms, ElectionMax: 900 * ms,
		Heartbeat: 200 * ms, ManualElections: true, Clients: 2, PreVote: true, CheckQuorum: true,
		Leases: true}
	check := func(run *branch.Run, err error) *branch.Run {
		t.Helper()
		var state trace.State
		for reached := raft.Time(0); err == nil && reached < end; {
			var events []trace.Event
			events, reached, err = run.Next(end, nil)
			for i := range events {
				world.Apply(&state, nil, &events[i])
			}
		}
		if err != nil {
			t.Fatal(err)
		}
		if state.Settings != want || state.Nodes[0].Term != 0 {
			t.Errorf("got %+v in term %d, want %+v in term 0", state.Settings, state.Nodes[0].Term, want)
		}
		return run
	}
	check(branch.Revive(address, func(*sim.Config) ([]sim.Disk, error) { return nil, nil }))
	run := check(branch.Open(address))
	events, hash := run.Run()
	link, err := run.Link(trace.Position{Events: events, At: end})
	if err != nil {
		t.Fatal(err)
	}
	if _, got := check(branch.Open(link)).Run(); got != hash {
		t.Errorf("the link has hash %x, want %x", got, hash)
	}
	if _, err := branch.Open(link + "&roundTrip=20"); err == nil {
		t.Error("a recorded run accepted another round trip")
	}
}

func TestAnInvalidSettingInAnAddressIsRefused(t *testing.T) {
	for _, pair := range []string{"roundTrip=1", "roundTrip=2001", "roundTrip", "elections=never",
		"electionTimeout=150", "electionTimeout=300-150", "electionTimeout=9-20"} {
		key, _, _ := strings.Cut(pair, "=")
		_, err := branch.Open("sim:?" + pair)
		if err == nil || !strings.HasPrefix(err.Error(), key+" must be ") {
			t.Errorf("%s: got error %v", pair, err)
		}
	}
}
