package viz

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

// What a chosen event follows from can be chosen in its turn, back to the time-out with which it all
// began.
func TestCausesLeadBack(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&clients=0")
	a.stand(raft.Second)
	rows := a.view["events"].(map[string]any)["rows"].([]any)
	i := slices.IndexFunc(rows, func(r any) bool {
		return strings.HasPrefix(r.(map[string]any)["text"].(string), "becomes leader")
	})
	if i < 0 {
		t.Fatal("nobody was elected")
	}
	var told []string
	for k := rows[i].(map[string]any)["k"].(float64); ; {
		a.must(input.Intent{Type: input.Event, A: k})
		a.frame()
		why := a.view["why"].(map[string]any)
		told = append(told, why["text"].(string))
		before := why["before"].([]any)
		if len(before) == 0 {
			break
		}
		k = before[0].(map[string]any)["k"].(float64)
	}
	if len(told) < 4 || !strings.HasPrefix(told[len(told)-1], "asks whether") {
		t.Errorf("it was led back over %q", told)
	}
}

// A heartbeat of a leader has nothing to do with the time-out of which it once began to lead.
func TestAHeartbeatHasItsOwnReason(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&clients=0")
	a.stand(raft.Second)
	told := 0
	for i := range a.game.state().Flights {
		f := &a.game.state().Flights[i]
		want := map[trace.Class]string{trace.ClassHeartbeat: "The leader sends these regularly",
			trace.ClassAppendReply: "The leader counts the answers"}[trace.ClassOf(&f.Message)]
		if why := a.game.causeOf(f); want != "" && !strings.HasPrefix(why.Text, want) {
			t.Errorf("why %v was sent: %s %s", f.Msg, why.Title, why.Text)
		}
		told++
	}
	if told == 0 {
		t.Error("nothing is on its way")
	}
}
