package etcdengine

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// defaults matches sentences that present a value which this engine does not report.
var defaults = regexp.MustCompile(`appends .*election|: 0 of \d+ servers|only 0 |\bS0\b|: $|` +
	`^steps down.*hear from a leader|^commits .* old and |the leader says so`)

func TestSentencesShowNoDefaultAsAnObservation(t *testing.T) {
	testenv.Slow(t)
	seen := map[string]bool{}
	for seed := uint64(1); seed <= 12; seed++ {
		c, err := sim.New(swarmOf(seed, noFault))
		if err != nil {
			t.Fatal(err)
		}
		var state trace.State
		advanced := map[raft.NodeID]bool{} // whether the server's last note was a new term
		for reached := raft.Time(-1); reached < 8*raft.Second; {
			var events []trace.Event
			if events, reached, err = c.Next(8*raft.Second, nil); err != nil {
				t.Fatal(err)
			}
			for i := range events {
				ev := &events[i]
				if b, ok := ev.Body.(trace.Decided); ok {
					text, _ := eventtext.Sentence(ev, &state, eventtext.Voice{})
					me := state.Node(ev.ID.Node)
					if defaults.MatchString(text) || contradicts(text, &b.Note, me, advanced[me.ID]) {
						t.Fatalf("seed %d: %s", seed, eventtext.Line(ev, &state, eventtext.Voice{}))
					}
					advanced[me.ID] = b.Note.Kind == raft.NoteTermAdvanced
					for _, part := range [...]string{"a membership change", "logs disagree", "refused"} {
						seen[part] = seen[part] || strings.Contains(text, part)
					}
				}
				world.Apply(&state, nil, ev)
			}
		}
	}
	for part, found := range seen {
		if !found {
			t.Errorf("no sentence contains %q", part)
		}
	}
}

// contradicts reports whether the sentence about a note disagrees with the server's state.
func contradicts(text string, n *raft.Note, me *trace.NodeState, termIsNew bool) bool {
	term, _ := me.Log.TermAt(n.Index)
	switch {
	case strings.Contains(text, "logs disagree"):
		return !strings.Contains(text, fmt.Sprintf("term %d here", term))
	case strings.HasPrefix(text, "stops") && strings.Contains(text, "higher term"):
		return !termIsNew
	}
	return strings.Contains(text, "too many voters") && termIsNew
}
