package receipts_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

// run holds the receipts of a scenario that was replayed from its link, as the page does.
type run struct {
	log    receipts.Log
	state  trace.State
	events []trace.Event
}

func replay(t *testing.T, script string) *run {
	t.Helper()
	s, err := scenario.Parse(t.Name(), "title Test\n"+strings.ReplaceAll(script, "; ", "\n"))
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
	source, err := branch.OpenIn(uri, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	r := &run{}
	for reached := raft.Time(-1); reached < result.At; {
		var events []trace.Event
		if events, reached, err = source.Next(result.At, make([]trace.Event, 0, 256)); err != nil {
			t.Fatal(err)
		}
		for _, ev := range events {
			r.add(ev)
		}
	}
	r.state.At = result.At
	return r
}

func (r *run) add(ev trace.Event) {
	world.Apply(&r.state, nil, &ev)
	r.log.Observe(uint64(len(r.events)), &ev, &r.state)
	r.events = append(r.events, ev)
}

func (r *run) final() []receipts.Receipt { return r.log.At(nil, math.MaxUint64, r.state.At) }

func describe(all []receipts.Receipt) string {
	var texts []string
	for _, r := range all {
		texts = append(texts, fmt.Sprintf("%s %s=%s %v", r.Op, r.Key, r.Value, r.Status))
	}
	return strings.Join(texts, ", ")
}

const (
	elected = "nodes 3; campaign S1; run until commit = 1 on all; "
	// missed ends with x = 5 confirmed, S1 down, and S3 without the entry.
	missed = elected + "cut S1 S3; propose x=5; run until event returned ok; kill S1; healAll; "
	// rival ends with x = 1 committed on S1 and S2, and another entry in its place on S3.
	rival = "bug no-majority; preVote off; checkQuorum off; " + elected + "partition S1 S2 | S3; " +
		"propose x=1 at S1; run 50ms; campaign S3; run 100ms; "
	// deposed ends with S1 cut off and still a leader, and a newer x = 2 confirmed by S2.
	deposed = elected + "propose x=1; run 100ms; cut S1 S2; cut S1 S3; campaign S2; " +
		"run until role S2 leader; propose x=2 at S2; run 150ms; "
)

func TestEachRequestEndsWithItsTrueStatus(t *testing.T) {
	for _, c := range []struct{ name, script, want string }{
		{"a write and a read", elected + "propose x=5; run 100ms; read x; read y; run 100ms",
			"put x=5 confirmed, get x=5 confirmed, get y= confirmed"},
		{"background load", "clients 3; " + elected + "run 1s; propose a=1; run 1s",
			"put a=1 confirmed"},
		{"a transfer", elected + "transfer S2; run 500ms", "transfer S2= confirmed"},
		{"a transfer is not retried after a timeout", elected + "pause S1; transfer S2; run 601ms",
			"transfer S2= unknown"},
		{"a transfer to a server that is down", elected + "kill S3; run 1s; transfer S3; run 20ms",
			"transfer S3= refused"},
		{"a change", elected + "change vote S4 remove S3; run 1s", "change =+S4 -S3 confirmed"},
		{"a change that is retried", elected + "change vote S4; kill S4; run 3s",
			"change =+S4 waiting"},
		{"a replacement", elected + "wipe S3; run 2s",
			"change =~S4 confirmed, change =+S4 -S3 confirmed"},
		{"no majority", elected + "kill S2; kill S3; propose x=5; run 2s", "put x=5 waiting"},
		{"the client gives up", elected + "kill S2; kill S3; propose x=5; run 15s",
			"put x=5 unknown"},
		{"no leader ever", "nodes 3; kill S2; kill S3; propose x=5; run 15s", "put x=5 refused"},
		{"a correct election", missed + "campaign S3; run 2s", "put x=5 confirmed"},
		{"a leader without the write, which a voter still has", "bug log-not-compared; " + missed +
			"campaign S3; run until leader S3", "put x=5 confirmed"},
		{"the write is overwritten", "bug log-not-compared; " + missed + "campaign S3; run 1s",
			"put x=5 lost"},
		{"most servers keep the write that a rival leader lacks", rival, "put x=1 confirmed"},
		{"only the rival leader is left", rival + "kill S1; kill S2; run 1ms", "put x=1 lost"},
		{"the rival leader prevails", rival + "healAll; run 300ms", "put x=1 lost"},
		{"a holder of the write leads again", rival + "healAll; run 300ms; kill S3; run 2s",
			"put x=1 confirmed"},
		{"a read after the loss", "bug log-not-compared; " + missed +
			"campaign S3; run 1s; read x; run 100ms", "put x=5 lost, get x= stale"},
		{"a deposed leader answers", "bug read-without-round; checkQuorum off; preVote off; " +
			deposed + "read x at S1; run 50ms",
			"put x=1 confirmed, put x=2 confirmed, get x=1 stale"},
		{"a read that overlaps a write", elected + "propose x=1; run 100ms; read x; run 1ms; " +
			"propose x=2; run 100ms", "put x=1 confirmed, get x=1 confirmed, put x=2 confirmed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := describe(replay(t, c.script).final()); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestARedirectedWriteKeepsItsReceipt(t *testing.T) {
	r := replay(t, elected+"propose x=5 at S2; run 300ms")
	var seen []string
	for k, ev := range r.events {
		for _, at := range r.log.At(nil, uint64(k+1), ev.At) {
			seen = append(seen,
				fmt.Sprintf("%v %v attempt %d redirect %d entry %d@%d", at.Status, at.Last.Node,
					at.Attempts, at.RedirectedTo, at.Index, at.Term))
		}
	}
	want := []string{"waiting S2 attempt 1 redirect 0 entry 0@0",
		"waiting S2 attempt 1 redirect 1 entry 0@0", "waiting S1 attempt 2 redirect 1 entry 0@0",
		"waiting S1 attempt 2 redirect 1 entry 2@1", "confirmed S1 attempt 2 redirect 0 entry 2@1"}
	if seen = slices.Compact(seen); !slices.Equal(seen, want) {
		t.Errorf("got %q, want %q", seen, want)
	}
}

// Rewinding and branching must give what a viewer saw who stopped at that event.
func TestEarlierPositionsShowNothingOfTheFuture(t *testing.T) {
	whole := replay(t, "bug log-not-compared; "+missed+
		"campaign S3; run 200ms; propose y=1 at S2; read x; run 300ms")
	var part run
	for i, ev := range whole.events {
		part.add(ev)
		k := uint64(i + 1)
		branched := whole.log.Branch(k)
		want := part.log.At(nil, k, ev.At)
		if got := whole.log.At(nil, k, ev.At); !slices.Equal(got, want) {
			t.Fatalf("rewound to event %d: got %+v, want %+v", k, got, want)
		}
		if got := branched.At(nil, math.MaxUint64, ev.At); !slices.Equal(got, want) {
			t.Fatalf("branched at event %d: got %+v, want %+v", k, got, want)
		}
	}
}

func TestALostWriteIsListedAfterManyLaterRequests(t *testing.T) {
	all := replay(t, "bug log-not-compared; "+missed+"campaign S3; run 1s; "+
		strings.Repeat("propose y=1; run 50ms; ", 50)).final()
	if len(all) != 33 || all[0].Status != receipts.Lost {
		t.Errorf("got %s, want the lost write and 32 others", describe(all))
	}
}

func TestALiveRequestWithoutAResultBecomesUnknown(t *testing.T) {
	var r run
	r.add(trace.Event{ID: trace.EventID{Node: trace.Supervisor, N: 1},
		Body: trace.Invoked{Node: 1, Op: "put", Key: "x", Value: "5"}})
	for now, want := range map[raft.Time]string{9 * raft.Second: "put x=5 waiting",
		60 * raft.Second: "put x=5 unknown"} {
		if got := describe(r.log.At(nil, 1, now)); got != want {
			t.Errorf("at %d: got %q, want %q", now, got, want)
		}
	}
}

// S1 crashes without answering, and appends another entry in a later term while its client waits.
func TestAWaitingWriteKeepsTheTermOfItsEntry(t *testing.T) {
	r := replay(t, "patient 60s; preVote off; "+elected+"partition S1 | S2 S3; propose x=5 at S1; "+
		"run until saved = 2 on S1; kill S1; run 10ms; healAll; restart S1; campaign S1; "+
		"run until leader S1; propose y=7 at S1; run until commit = 4 on all")
	if got := r.final()[0]; got.Status != receipts.Waiting || got.Index != 2 || got.Term != 1 {
		t.Errorf("x = 5 is %v as entry %d of term %d, want it waiting as entry 2 of term 1",
			got.Status, got.Index, got.Term)
	}
}
