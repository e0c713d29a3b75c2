package server_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
)

type describedJournal struct{ journal }

func (d *describedJournal) Clone() machine.StateMachine {
	return &describedJournal{journal{d.Snapshot()}}
}

func (*describedJournal) Describe(command []byte) string {
	defer clear(command) // this must not reach the log
	return fmt.Sprintf("alice +%d", len(command))
}

func TestStreamsDescribeCommandsUnlessValuesAreWithheld(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, withhold := range []bool{false, true} {
		c := newEmbedded(t, 2, func(cfg *server.Config) {
			fixedLeader(cfg)
			cfg.Withhold = withhold
		}, func(s *server.Server) error { return s.RegisterStateMachine(&describedJournal{}) })
		leader := c.stream(1)
		leader.keyFrame()
		command, description := strings.Repeat("\xff", 64<<10), "alice +65536"
		at, _, err := c.servers[2].Propose(t.Context(), []byte(command))
		if err != nil {
			t.Fatal(err)
		}
		var state trace.State
		var live, late, relayed trace.Bodies
		var sentences []string
		leader.until("the answer", func(it *framing.StreamItem) bool {
			if r, ok := it.Event.Body.(trace.Requested); ok && r.Key != "" {
				t.Error("a request contains its command")
			}
			world.Apply(&state, &live, &it.Event)
			text, _ := eventtext.Sentence(&it.Event, &state, eventtext.Voice{})
			sentences = append(sentences, text)
			a, ok := it.Event.Body.(trace.Answered)
			return ok && a.Index == at.Index
		})
		for _, prefix := range []string{"receives the request", fmt.Sprint("appends entry ", at.Index)} {
			if slices.Contains(sentences, prefix+": "+description) == withhold {
				t.Errorf("withhold is %v, and the events are %q", withhold, sentences)
			}
		}
		c.until("the follower commits", func() bool { return c.servers[2].Status().Commit >= at.Index })
		world.Apply(&state, &late, new(c.stream(2).keyFrame().Event))
		world.Apply(&state, &relayed, &trace.Event{ // as a hub or a recording does
			Body: trace.KeyFrame{State: &state, Bodies: late.Newest(trace.BodiesLimit)}})
		if withhold {
			command, description = "", ""
		}
		for i, bodies := range []*trace.Bodies{&live, &late, &relayed} {
			e, _ := bodies.Get(at.Index, at.Term)
			if got := bodies.Description(at.Index, at.Term); string(got) != description ||
				string(e.Data) != command || len(bodies.Rivals(at.Index, at.Term)) > 0 {
				t.Errorf("viewer %d has %q for %d bytes, want %q", i, got, len(e.Data), description)
			}
		}
	}
}
