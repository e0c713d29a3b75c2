package blame

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// run builds the history of server 1 from a fragment of a program.
type run struct {
	History
	source string
	boot   int
}

// step adds a step that replies to server 2. Each line of the script is the start of a statement,
// followed by any of "| true", "| false", "| saved", "| name old new" and "| #name old new".
func (r *run) step(at raft.Time, script string) *run {
	trace := &step.Trace{}
	for text := range strings.SplitSeq(strings.TrimSpace(script), "\n") {
		parts := strings.Split(strings.TrimSpace(text), " | ")
		before, _, found := strings.Cut(r.source, parts[0])
		if !found {
			panic("no statement " + text)
		}
		line := step.Line{File: "f", Number: strings.Count(before, "\n") + 1, Thread: int(at)}
		for _, part := range parts[1:] {
			switch words := strings.Fields(part); {
			case len(words) == 3:
				name, length := strings.CutPrefix(words[0], "#")
				line.Changes = append(line.Changes, step.Change{Name: name, Length: length,
					Old: strings.Trim(words[1], "_"), New: strings.Trim(words[2], "_")})
			case part == "saved":
				line.Saved = true
			default:
				line.Condition = part
			}
		}
		trace.Lines = append(trace.Lines, line)
	}
	trace.SentBy = []int{len(trace.Lines) - 1}
	r.Add(&engine.Execution{At: at, Server: 1, Boot: r.boot + 1, Result: &step.Result{Trace: trace,
		Messages: [][]byte{[]byte(`{"dest":"n1","body":{"type":"reply","in_reply_to":1}}`)}}})
	return r
}

func arrival(at int64, text string) verdict.Step {
	return verdict.Step{At: at, Server: 1, From: 2, Text: text, Wrong: text[0] == '>'}
}

// expect compares the explained story with a text that has one row for each step and line.
func (r *run) expect(t *testing.T, v Violation, want string) {
	t.Helper()
	v.Source = func(string) (string, bool) { return r.source, true }
	var have []string
	for _, s := range r.Explain(&v) {
		have = append(have, fmt.Sprintf("%d %v %s", s.At, s.Wrong, strings.TrimPrefix(s.Text, ">")))
		for _, line := range s.Lines {
			code := strings.TrimSpace(strings.Split(r.source, "\n")[line.Number-1])
			if line.Wrong {
				code = "! " + code
			}
			have = append(have, strings.TrimSuffix(code+" | "+line.Effect, " | "))
		}
	}
	rows := strings.Split(strings.TrimSpace(want), "\n")
	for i := range rows {
		rows[i] = strings.TrimSpace(rows[i])
	}
	if !slices.Equal(have, rows) {
		t.Errorf("have\n%s", strings.Join(have, "\n"))
	}
}

const voter = `package p

func (s *server) newer(a *request) bool {
	return a.Length >= len(s.log)
}

func (s *server) reset() {
	s.votedFor = -1
}

func (s *server) heartbeat(a *request) {
	if a.Term >= s.term {
		s.reset()
	}
}

func (s *server) vote(a *request) {
	s.mu.Lock()
	if s.killed() {
		return
	}
	fine := s.newer(a) // a comment about the timer
	if s.votedFor < 0 &&
		fine {
		log.Printf("votes")
		s.votedFor = a.From
	}
}

func (s *server) persist() {
	s.disk.Save(s.state())
}
`

const grant = `
	s.mu.Lock()
	if s.killed() | false
	fine :=
	return a.Length
	if s.votedFor < 0 | true
	log.Printf
	s.votedFor = a.From | votedFor -1 1`

func TestAWrongVoteShowsItsGuardAndWhatTheGuardCalled(t *testing.T) {
	(&run{source: voter}).step(5, grant).expect(t,
		Violation{Check: "votesLawful", Story: []verdict.Step{arrival(5, ">votes")}}, `
		5 true votes
		fine := s.newer(a) // a comment about the timer
		return a.Length >= len(s.log)
		if s.votedFor < 0 && | was true
		s.votedFor = a.From | votedFor: -1 -> 1`)
}

func TestASecondVoteIsFollowedBackToWhereTheFirstWasCleared(t *testing.T) {
	(&run{source: voter}).step(1, "s.votedFor = a.From | votedFor -1 2").step(3, `
		if a.Term >= s.term | true
		s.reset()
		s.votedFor = -1 | votedFor 2 -1`).step(5, grant).expect(t,
		Violation{Check: "votesKept", Story: []verdict.Step{arrival(1, "votes"), arrival(5, ">again")}}, `
		1 false votes
		3 true S1 clears its vote, and stays in the same term.
		if a.Term >= s.term { | was true
		s.reset()
		s.votedFor = -1 | votedFor: 2 -> -1
		5 false again
		if s.votedFor < 0 && | was true
		s.votedFor = a.From | votedFor: -1 -> 1`)
}

func TestLostStateShowsTheChangeAndTheSaveBeforeIt(t *testing.T) {
	r := (&run{source: voter}).step(1, "s.disk.Save | saved").step(2, grant)
	r.boot++
	r.step(4, "s.votedFor = -1 | votedFor _ -1").step(5, grant).expect(t,
		Violation{Check: "votesKept", Story: []verdict.Step{arrival(2, ">votes"), arrival(5, "again")}}, `
		2 true votes
		s.disk.Save(s.state()) | last change of the saved state
		s.votedFor = a.From | votedFor: -1 -> 1, the saved state does not change before the crash
		5 false again`)
}

const leader = `class Node:
    def on_reply(self, peer, body):
        if body["term"] > self.term:
            return
        if body["success"]:
            self.match_index[peer] = len(self.log)

    def tick(self):
        if self.copies() > 1:
            self.done = self.median()

    def on_append(self, body):
        if body["prev"] > len(self.log):
            return
        del self.log[body["prev"]:]
`

func TestACommitWithoutMajorityIsFollowedBackToTheMatchIndex(t *testing.T) {
	const reply = `
		if body["term"]
		if body["success"]
		self.match_index[peer] | `
	r := (&run{source: leader}).step(1, reply+`match_index["n2"] 0 3`).
		step(2, reply+`match_index["n1"] 0 4`).step(3, reply+`match_index["n2"] 3 4`).
		step(6, "if self.copies()\nself.done = | done 0 3")
	v := Violation{Check: "commitRule", Story: []verdict.Step{{At: 6, Server: 1, Text: "applies",
		Wrong: true}}, Lacking: []raft.NodeID{3, 4}, Variables: map[Role]string{Commit: "done"}}
	r.expect(t, v, `
		1 true S1 raises its match index for S3 to 3.
		if body["term"] > self.term: | was false
		if body["success"]: | was true
		self.match_index[peer] = len(self.log) | match_index["n2"]: 0 -> 3
		6 false applies
		if self.copies() > 1: | was true
		self.done = self.median() | done: 0 -> 3`)
	v.Lacking = []raft.NodeID{4, 5} // the match indexes are right, so the counting is not
	r.expect(t, v, `
		6 true applies
		if self.copies() > 1: | was true
		self.done = self.median() | done: 0 -> 3`)
}

func TestRemovedEntriesAreCounted(t *testing.T) {
	(&run{source: leader}).step(4, `
		if body["prev"]
		del self.log | #log 3 1 | log[1].term 1 _ | log[2].term 1 _`).expect(t,
		Violation{Check: "committedStays", Story: []verdict.Step{{At: 4, Server: 1, From: 2,
			Text: "cuts", Wrong: true, Inferred: true}}}, `
		4 true cuts
		if body["prev"] > len(self.log): | was false
		! del self.log[body["prev"]:] | log: 3 entries -> 1`)
}

func TestAGoroutineDependsOnTheConditionsUnderWhichItStarted(t *testing.T) {
	r := &run{source: "func tick() {\n\tif leader {\n\t\tgo send()\n\t}\n}\n" +
		"func send() {\n\tcall(term)\n}\n"}
	r.step(4, "if leader | true\ngo send\ncall(term)")
	r.steps[1][0].Result.Trace.Lines[2].Thread++
	r.expect(t, Violation{Story: []verdict.Step{arrival(4, ">sends")}}, `
		4 true sends
		if leader { | was true
		call(term)`)
}

func TestAnyTraceCanBeExplained(t *testing.T) {
	changes := []step.Change{{Name: "votedFor", Old: "x", New: "1"}, {Name: "commit", New: "9"},
		{Name: "log", Length: true, Old: "5", New: "-"}, {Name: "match[99999999999999999999]", New: "9"},
		{Name: "term", Old: "2", New: "1"}, {}}
	for _, lines := range [][]step.Line{nil, {{Changes: changes, Saved: true}},
		{{File: "f", Number: -1}, {File: "f", Number: 1 << 30, Changes: changes}},
		{{File: "f", Number: 1, Changes: changes}, {File: "f", Number: 8, Changes: changes}}} {
		var h History
		for boot := range 2 {
			h.Add(&engine.Execution{At: raft.Time(2 + boot), Server: 1, Boot: boot, Result: &step.Result{
				Messages: [][]byte{nil, nil, nil}, Trace: &step.Trace{Lines: lines, SentBy: []int{7, 0}}}})
		}
		for check := range strings.FieldsSeq(`votesKept votesLawful electionQuorum leaderCompleteness
			termsGrow acksTrue committedStays restartsTrue commitRule stateMachineSafety marksInOrder
			snapshotsTrue linearizable`) {
			for i := range 10 {
				story := h.Explain(&Violation{Check: check, Lacking: []raft.NodeID{2},
					Story:  []verdict.Step{{At: int64(i / 2), Server: 1, From: uint32(i % 2), Wrong: true}},
					Source: func(string) (string, bool) { return voter, true }})
				if !slices.ContainsFunc(story, func(s verdict.Step) bool { return s.Wrong }) {
					t.Errorf("%s: no step is wrong in %+v", check, story)
				}
			}
		}
	}
}
