package player

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// flaky is a live source that can lose its connection.
type flaky struct {
	*fake
	lostAt raft.Time
}

func (f *flaky) LostAt() raft.Time { return f.lostAt }

// Do accepts a command and never answers it.
func (f *flaky) Do(trace.Command) error { return nil }

// tell emits an event of the supervisor, a second after the previous one.
func (f *flaky) tell(body trace.Body) trace.EventID {
	f.now += raft.Second
	f.emit(f.now, body)
	event := &f.out[len(f.out)-1]
	event.ID.Node = trace.Supervisor
	return event.ID
}

func TestRequestsInFlightHaveAnUnknownOutcomeAfterALostConnection(t *testing.T) {
	source, desk := &flaky{fake: newFake(trace.Running, false)}, NewDesk(0)
	p := New(source, desk)
	expect := func(when string, want ...receipts.Status) {
		t.Helper()
		p.Tick(raft.Second)
		got := p.Receipts(nil)
		if len(got) != len(want) {
			t.Fatalf("%s: %d receipts, want %d", when, len(got), len(want))
		}
		for i := range got {
			if got[i].Status != want[i] {
				t.Errorf("%s: %s is %v, want %v", when, got[i].Key, got[i].Status, want[i])
			}
		}
	}

	first := source.tell(trace.Invoked{Op: "put", Key: "a", Node: 1})
	source.tell(trace.Caption{})
	expect("while connected", receipts.Waiting)
	p.Do(trace.Command{Kind: trace.CommandKill, Node: 1})

	// The last request is newer than the playback position, which lags behind the edge.
	source.tell(trace.Invoked{Op: "put", Key: "b", Node: 1})
	source.lostAt = source.now
	expect("after the loss", receipts.Unknown, receipts.Unknown)
	answers := desk.Fetch(nil)
	if len(answers) != 1 || !strings.HasSuffix(answers[0].Why, "the outcome is unknown") {
		t.Errorf("the command in flight is answered with %+v", answers)
	}

	source.tell(trace.Returned{Request: first, Outcome: raft.OutcomeOK, Index: 2})
	source.tell(trace.Invoked{Op: "put", Key: "c", Node: 1})
	source.tell(trace.Caption{})
	expect("after reconnecting", receipts.Confirmed, receipts.Unknown, receipts.Waiting)

	// A hidden page does not tick during the outage.
	source.lostAt = source.now
	source.tell(trace.Invoked{Op: "put", Key: "d", Node: 1})
	p.Tick(0)
	source.tell(trace.Caption{})
	expect("after a missed outage", receipts.Confirmed, receipts.Unknown, receipts.Unknown,
		receipts.Waiting)
}

func TestAnElectionAfterALostConnectionIsNotReplayed(t *testing.T) {
	p, source := afterFailover(t)
	leader, down := p.Clock().Election.Winner, raft.NodeID(1)
	for p.State().Node(down).Alive {
		down++
	}
	p.Do(trace.Command{Kind: trace.CommandRestart, Node: down})
	source.frames(p, 3*raft.Second)

	p.Act(trace.Command{Kind: trace.CommandSnapshot}, true)
	source.frames(p, raft.Second)
	p.src = &interrupted{source, p.reached}
	_ = source.Do(trace.Command{Kind: trace.CommandKill, Node: leader})
	if got := source.watch(t, p); got != "" {
		t.Errorf("a replay started: %s", got)
	}
}

// interrupted is a source that has lost its connection once.
type interrupted struct {
	*realTime
	lostAt raft.Time
}

func (i *interrupted) LostAt() raft.Time { return i.lostAt }
