package blame

import (
	"testing"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

const snapshotter = `package p

func (s *server) Snapshot(index int, data []byte) {
	s.pending = true
	s.queue <- ApplyMsg{SnapshotValid: true, Snapshot: data}
	go s.publish()
}

func (s *server) publish() {
	s.applyCh <- s.latest
}

func (s *server) applier() {
	for {
		if s.pending {
			s.applyCh <- s.saved
		}
		s.applyCh <- <-s.queue
	}
}
`

func installed(index string) string {
	return `{"dest":"lab","body":{"type":"installed","holds":` + index + `}}`
}

// explainRewind explains a run in which the snapshot 3 moved the state machine backwards at time 2.
func (r *run) explainRewind() []verdict.Step {
	v := r.violation(verdict.Step{At: 2, Server: 1, Text: "loads", Wrong: true},
		verdict.Step{At: 3, Server: 1, Text: "skips"})
	v.Check, v.RewoundTo = "marksInOrder", 3
	return r.Explain(v)
}

func TestAStaleSnapshotShowsTheCallThatSentIt(t *testing.T) {
	r := &run{source: snapshotter}
	r.step(2, "s.applyCh <- s.saved\ngo s.publish\ns.applyCh <- s.latest").sending(0, installed("6"))
	result := r.steps[1][0].Result
	result.Messages = append(result.Messages, []byte(installed("3")))
	result.Trace.SentBy = append(result.Trace.SentBy, 2)
	result.Trace.Lines[2].Thread = 7
	expectLines(t, r.explainRewind(), "loads; 6 true ; 10 false ")
}

func TestAForwardedStaleSnapshotShowsWhereItWasBuilt(t *testing.T) {
	r := &run{source: snapshotter}
	r.step(1, "s.queue <- ").step(2, "s.applyCh <- <-").sending(0, installed("3"))
	expectLines(t, r.explainRewind(), "loads; 5 true ; 18 false ")
}

func TestAStaleSnapshotFromTheApplierShowsWhatAskedForIt(t *testing.T) {
	r := &run{source: snapshotter}
	r.step(1, "s.pending = true | pending false true").
		step(2, "if s.pending | true\ns.applyCh <- s.saved").sending(1, installed("3"))
	expectLines(t, r.explainRewind(),
		"loads; 4 true pending: false -> true; 15 false was true; 16 false ")
}
