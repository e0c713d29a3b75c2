package viz

import (
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

func TestTheStageKeepsItsLayoutUnderTheSequenceDiagram(t *testing.T) {
	p := newPage(t)
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7"})
	for _, step := range []struct {
		chosen, stage string
		sequence      bool
	}{{"rows", "rows", false}, {"sequence", "rows", true}, {"ring", "ring", false}} {
		p.must(input.Intent{Type: input.Layout, Text: step.chosen})
		if p.at("layout") != step.stage || p.at("sequence") != step.sequence {
			t.Errorf("after %s, the layout is %v and sequence is %v", step.chosen, p.at("layout"),
				p.at("sequence"))
		}
	}
}

func TestAMessageStaysSelectedInTheSequenceDiagramWhenTimeMoves(t *testing.T) {
	p := newPage(t)
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7"})
	p.must(input.Intent{Type: input.RunUntil, Text: "leader"})
	var k uint64
	for ev, _ := p.game.player.Event(k); ev.Body.Kind() != trace.KindSent; ev, _ = p.game.player.Event(k) {
		k++
	}
	p.must(input.Intent{Type: input.Event, A: float64(k)})
	p.must(input.Intent{Type: input.Step, Text: "event", A: -1})
	if got := asked[struct{ Selected uint64 }](p, askSequence, 800, 600, 0, "").Selected; got != k {
		t.Errorf("event %d is selected, want %d", got, k)
	}
}
