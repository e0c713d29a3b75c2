package blame

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

const senders = `package p

func (s *server) ship() {
	s.greet()
	for s.behind() {
		go s.push()
	}
	for _, p := range s.peers {
		p.Call(request)
	}
}

func (s *server) handle(a *request) {
	fresh := a.Last >= len(s.log)
	s.answer(a, fresh)
	if s.due() {
		s.votedFor = s.candidate
	}
	return len(s.log)
}
`

// sending replaces the messages of the last step by one that the given line of the step sends.
func (r *run) sending(line int, message string) *run {
	result := r.steps[1][len(r.steps[1])-1].Result
	result.Messages, result.Trace.SentBy = [][]byte{[]byte(message)}, []int{line}
	return r
}

const toPeer = `{"dest":"n1","body":{"type":"request"}}`

func TestAFloodShowsItsLoopEvenIfTheSendsWereNotRecorded(t *testing.T) {
	r := &run{source: senders}
	r.step(1, "s.greet\nfor s.behind"+strings.Repeat("\ngo s.push", 3)).sending(0, toPeer)
	v := r.violation(verdict.Step{At: 2, Server: 1, Text: "floods", Wrong: true})
	expectLines(t, r.ExplainFlood(v), "floods; 5 false ; 6 true ")
}

func TestABlockedCallShowsItsLoop(t *testing.T) {
	r := &run{source: senders, Stalled: true}
	r.step(1, "for _, p\np.Call").sending(1, toPeer)
	blocked := judge.Omission{Action: judge.SendDuringCall,
		Step: verdict.Step{At: 1, Server: 1, To: 2, Text: "calls"}}
	expectLines(t, r.ExplainStall(r.violation(), []judge.Omission{blocked}),
		"calls; 8 false ; 9 true waits for the reply")
}

const answerAndTick = "fresh :=\ns.answer\nif s.due | false\nreturn len"

func TestARefusalIsNotExplainedByLinesAfterItsReply(t *testing.T) {
	r := &run{source: senders, Stalled: true}
	r.step(1, answerAndTick).sending(1, toPeer)
	refusal := judge.Omission{Action: judge.GrantVote, Step: arrival(1, "refuses")}
	expectLines(t, r.ExplainStall(r.violation(), []judge.Omission{refusal}),
		"refuses; 14 false ; 15 true ")
}

func TestAWrongReadShowsWhereTheClientWasAnswered(t *testing.T) {
	r := &run{source: senders}
	r.step(1, answerAndTick).sending(1, `{"dest":"c7","body":{"type":"read_ok","in_reply_to":1}}`)
	result := r.steps[1][0].Result
	result.Messages = append(result.Messages, []byte(toPeer))
	result.Trace.SentBy = append(result.Trace.SentBy, 3)
	v := r.violation(verdict.Step{At: 1, Server: 1, Text: "answers", Wrong: true})
	v.Check, v.Client = "linearizable", "c7"
	expectLines(t, r.Explain(v), "answers; 14 false ; 15 true ")
}

func TestAWrongStartIndexShowsTheReturnAndTheApply(t *testing.T) {
	r := &run{source: senders}
	r.step(1, "return len").sending(0, `{"dest":"lab","body":{"type":"started"}}`)
	r.step(2, "s.greet").sending(0, `{"dest":"lab","body":{"type":"applied"}}`)
	v := r.violation(verdict.Step{At: 1, Server: 1, Text: "starts", Wrong: true},
		verdict.Step{At: 2, Server: 1, Text: "applies"})
	v.Check = "startIndex"
	expectLines(t, r.Explain(v), "starts; 19 true ; 4 false ")
}
