package viz

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

// asked puts a question to the stage and reads the answer.
func asked[T any](p *page, what string, a, b, c float64, text string) (v T) {
	p.t.Helper()
	answer := p.game.Ask(what, a, b, c, text)
	if err := json.Unmarshal(answer, &v); err != nil {
		p.t.Fatalf("%s gives %q: %v", what, answer, err)
	}
	return v
}

func TestQuestionsAreAnswered(t *testing.T) {
	p := newPage(t)
	if got := p.game.Ask(AskSearch, 0, 0, 0, "leader"); got != nil {
		t.Errorf("before there is a source: %s", got)
	}
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7"})
	p.must(input.Intent{Type: input.Speed, A: 1})
	p.until("somebody leads", func() bool { return p.leader() != 0 })
	p.must(input.Intent{Type: input.Hold})
	p.frames(3)

	f := asked[struct {
		Count int
		Rows  []struct {
			K    float64
			Icon string
		}
	}](p, AskSearch, 0, 0, 0, "becomes leader")
	if f.Count == 0 || f.Rows[0].Icon != "leader" {
		t.Fatalf("searching for who leads finds %+v", f)
	}
	if got := p.game.Ask("nonsense", 0, 0, 0, ""); got != nil {
		t.Errorf("to nonsense it says %s", got)
	}
}

func TestAskWhyAnswersAboutTheMomentThatIsShown(t *testing.T) {
	p := newPage(t)
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7&clients=0"})
	p.must(input.Intent{Type: input.Speed, A: 1})
	p.until("somebody leads", func() bool { return p.leader() != 0 })
	p.must(input.Intent{Type: input.Hold})
	p.must(propose("x", "9"))
	asking := p.game.state().At
	for after, want := range map[raft.Time]string{5 * raft.Millisecond: "request.waiting",
		raft.Second: "entry.nonePending"} {
		p.must(input.Intent{Type: input.Seek, A: float64(asking + after)})
		p.until("it is there", func() bool { return p.game.player.At() == asking+after })
		if got := asked[struct{ Kind string }](p, AskWhy, 0, 0, 0, "commit").Kind; got != want {
			t.Errorf("%d µs after a write the answer is %s, want %s", after, got, want)
		}
	}
}

// Where a step or a run to something stops, the event is what is explained.
func TestWhyItStopped(t *testing.T) {
	p := newPage(t)
	if a := p.ask(input.Intent{Type: input.RunUntil, Text: "leader"}); a["why"] != noSource {
		t.Errorf("before there is a source: %v", a)
	}
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7"})
	p.must(input.Intent{Type: input.RunUntil, Text: "leader"})
	p.frames(8)
	if text := p.at("why", "event", "text").(string); !strings.HasPrefix(text, "becomes leader of term 1 with") ||
		p.at("time", "playing") != false {
		t.Errorf("at the election's end it explains %q", text)
	}
	p.must(input.Intent{Type: input.Step, Text: "change", A: -1})
	p.frames(8)
	told := map[string]any{}
	for _, row := range p.at("events", "rows").([]any) {
		if r := row.(map[string]any); r["current"] == true {
			told = r
		}
	}
	if p.at("why", "event", "text") != told["text"] {
		t.Errorf("a step back it explains %v, and the list stands at %v", p.at("why"), told)
	}
	p.must(input.Intent{Type: input.Play})
	p.frames(8)
	if p.at("why", "event") != nil || p.at("why", "title") == "" {
		t.Errorf("when time goes on it explains %v", p.at("why"))
	}
}

// A message can be chosen as an event of the list can, and is then told.
func TestAMessageIsChosenByItsOrdinal(t *testing.T) {
	p := newPage(t)
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7"})
	p.must(input.Intent{Type: input.Speed, A: 1})
	p.until("somebody leads", func() bool { return p.leader() != 0 })
	p.must(input.Intent{Type: input.Hold})
	p.frames(3)
	k, found := uint64(0), false
	for ; !found; k++ {
		ev, ok := p.game.player.Event(k)
		if !ok {
			t.Fatal("nothing was sent")
		}
		_, found = ev.Body.(trace.Sent)
	}
	k--
	p.must(input.Intent{Type: input.Event, A: float64(k)})
	p.frames(8)
	if got := p.at("events", "chosen"); got != float64(k) {
		t.Errorf("chosen is %v, not %d", got, k)
	}
	if p.at("inspect", "kind") != "message" || p.at("why", "event") != nil {
		t.Errorf("Inspect has %v and the headline %v, want the message only in Inspect",
			p.at("inspect"), p.at("why"))
	}
	if a := p.ask(input.Intent{Type: input.Event, A: 1e9}); a["accepted"] == true {
		t.Error("an event that there is not was chosen")
	}
}
