package mit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// server drives one process of the program in testdata/toy.
type server struct {
	t       testing.TB
	process step.Process
	now     raft.Time
	last    step.Result
	disk    []byte
}

func startServer(t testing.TB, open func() (step.Program, error), boot step.Boot) *server {
	t.Helper()
	return startServerWith(t, open, boot, step.SnapshotEvery)
}

// startServerWith sets the named field of "init" to 2.
func startServerWith(t testing.TB, open func() (step.Program, error), boot step.Boot,
	field string) *server {
	t.Helper()
	program, err := open()
	if err != nil {
		t.Fatal(err)
	}
	process, err := program.Start(boot)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(process.Close)
	s := &server{t: t, process: process}
	return s.step(fmt.Sprintf(`{"body":{"msg_id":1,"node_id":"n%d","node_ids":["n0","n1"],`+
		`%q:2,"type":"init"},"dest":"n%[1]d","src":"lab"}`, boot.Node, field))
}

func (s *server) step(messages ...string) *server {
	var input [][]byte
	for _, m := range messages {
		input = append(input, []byte(m))
	}
	if s.last = s.process.Step(s.now, input); s.last.Disk != nil {
		s.disk = s.last.Disk
	}
	return s
}

func fromLab(body step.CourseBody) string {
	text, _ := json.Marshal(body)
	return fmt.Sprintf(`{"src":"lab","dest":"n0","body":%s}`, text)
}

func start(command int64) string {
	return fromLab(step.CourseBody{Type: step.CourseStart, Command: command})
}

// request returns the last RPC of the latest step, and the message that makes its Call return
// false.
func (s *server) request() (request, fail string) {
	for _, line := range s.last.Messages {
		var m struct{ Body step.CourseBody }
		if _ = json.Unmarshal(line, &m); m.Body.MsgID != 0 {
			request = string(line)
			fail = fromLab(step.CourseBody{Type: step.CourseFail, MsgID: m.Body.MsgID})
		}
	}
	return request, fail
}

// reply returns the reply to an RPC that the server sent in the latest step.
func (s *server) reply() string {
	return string(s.last.Messages[slices.IndexFunc(s.last.Messages, func(line []byte) bool {
		return bytes.Contains(line, []byte(`"in_reply_to"`))
	})])
}

// wait steps the process for some time, or until it fails.
func (s *server) wait(duration raft.Time) *step.Failure {
	end := s.now + duration
	for s.last.Failure == nil && s.last.Wake <= end {
		s.now = s.last.Wake
		s.step()
	}
	s.now = end
	return s.last.Failure
}

var envelope = regexp.MustCompile(`^\{"src":"n\d","dest":"\w+","body":\{"type":|\}\}$|"|` +
	`,"(msg_id|in_reply_to)":\d+`)

// expect compares the messages and then the prints of the latest step, in a short form.
func (s *server) expect(want ...string) *server {
	s.t.Helper()
	var have []string
	for _, m := range s.last.Messages {
		if !json.Valid(m) {
			s.t.Errorf("not JSON: %s", m)
		}
		have = append(have, envelope.ReplaceAllString(string(m), ""))
	}
	if have = append(have, s.last.Prints...); !slices.Equal(have, want) || s.last.Failure != nil {
		s.t.Fatalf("want %q\nhave %q\n%+v", want, have, s.last.Failure)
	}
	return s
}

func inBothLayouts(t *testing.T, test func(t *testing.T, open func() (step.Program, error))) {
	t.Run("new", func(t *testing.T) { test(t, newLayout) })
	t.Run("old", func(t *testing.T) {
		testenv.SkipIfShort(t) // builds a second Go program
		test(t, oldLayout)
	})
}

// lowerCase is the warning that a process sends when it first encodes or decodes CopyArgs.
var lowerCase = "note,note:warning,text:labgob: " + toyLine("hidden") + ": the field hidden of " +
	"raft.CopyArgs is in lower case, so it is neither sent nor saved."

// toyLine returns the location of the toy's line that ends with a comment.
func toyLine(comment string) string {
	before, _, _ := strings.Cut(toySource(), "// "+comment+"\n")
	return fmt.Sprint("raft.go:", strings.Count(before, "\n")+1)
}

func TestCallsAreRepliedToOrFailed(t *testing.T) {
	testenv.Slow(t)
	inBothLayouts(t, func(t *testing.T, open func() (step.Program, error)) {
		a := startServer(t, open, step.Boot{}).expect("init_ok")
		b := startServer(t, open, step.Boot{Node: 1})
		a.step(start(100))
		a.step(start(1)).expect("started,command:1,index:1,term:1,leader:true", lowerCase,
			"Copy,Entries:[{Term:1,Command:100}]")
		request, _ := a.request()
		b.step(request).expect(lowerCase, "CopyReply,Count:1,Hidden:0", "state,term:1,leader:true")
		reply := b.reply()
		// the unexported field and the zero value are not transmitted
		a.step(reply).expect("note,note:warning,text:labgob: "+toyLine("call")+": decoding into a "+
			"variable of type raft.CopyReply, but its field Hidden already has a value. A zero in the data may not "+
			"overwrite that value.", "true {1 9}")
		a.step(reply).expect()

		_, fail := a.step(start(1)).request()
		a.step(fail).expect("false {0 9}")
		a.step(start(2)).expect("started,command:2,index:1,term:1,leader:true", "true {1 9}")

		restarted := startServer(t, open, step.Boot{Seed: 1})
		restarted.step(start(1)).step(reply).expect()
	})
}

func TestServiceAppliesSnapshotsAndRestores(t *testing.T) {
	testenv.Slow(t)
	inBothLayouts(t, func(t *testing.T, open func() (step.Program, error)) {
		s := startServer(t, open, step.Boot{})
		s.step(start(100)).expect("started,command:100,index:1,term:1,leader:true",
			"applied,index:1,command:100", "state,term:1,leader:true")
		s.step(start(101)).expect("started,command:101,index:2,term:1,leader:true",
			"applied,index:2,command:101", "snapshot,index:2", "snapshotSaved,holds:2",
			"state,term:2,leader:true")
		if s.step(start(1)); s.last.Disk != nil {
			t.Error("a step without Save wrote the disk")
		}
		s = startServer(t, open, step.Boot{Disk: s.disk})
		s.expect("restored,holds:2", "init_ok", "state,term:2,leader:true")
		// CondInstallSnapshot rejects the first of three snapshots.
		s.step(start(4)).expect("started,command:4,index:2,term:1,leader:true",
			"installed,index:1,holds:-1", "installed,index:2,holds:2")

		want := []string{"started,command:13,index:2,term:1,leader:true", "applied,index:1,command:100"}
		if strings.HasSuffix(t.Name(), "old") { // its tester ignores what a snapshot has overtaken
			want = want[:1]
		}
		s.step(start(13)).expect(want...)
	})
}

func TestSeveralStartsRunBeforeOtherGoroutines(t *testing.T) {
	testenv.Slow(t)
	startServer(t, newLayout, step.Boot{}).
		step(fromLab(step.CourseBody{Type: step.CourseStart, Command: 100, More: 1})).
		expect("started,command:100,index:1,term:1,leader:true",
			"started,command:101,index:2,term:1,leader:true", "applied,index:1,command:100",
			"applied,index:2,command:101", "snapshot,index:2", "snapshotSaved,holds:2",
			"state,term:2,leader:true")
}

func TestARoutedCallToTheServerItselfCanBeLost(t *testing.T) {
	testenv.Slow(t)
	s := startServerWith(t, newLayout, step.Boot{}, step.RouteOwnCalls)
	request, fail := s.step(start(2)).request()
	if !strings.Contains(request, `"dest":"n0"`) {
		t.Fatalf("the request is %q", request)
	}
	s.step(fail).expect("false {0 9}")
	request, _ = s.step(start(2)).request()
	s.step(s.step(request).reply()).expect("note,note:warning,text:labgob: "+toyLine("call")+
		": decoding into a variable of type raft.CopyReply, but its field Hidden already has a "+
		"value. A zero in the data may not overwrite that value.", "true {0 9}")
}

func TestPrintsAreNeverMessagesAndConstantSeedsDiffer(t *testing.T) {
	testenv.Slow(t)
	inBothLayouts(t, func(t *testing.T, open func() (step.Program, error)) {
		a := startServer(t, open, step.Boot{}).step(start(3)).last
		b := startServer(t, open, step.Boot{Node: 1}).step(start(3)).last
		if len(a.Messages) != 1 || len(a.Prints) != 3 || a.Prints[1] != "n0: note: help" ||
			a.Prints[2] == b.Prints[2] {
			t.Errorf("%q, %q and %q", a.Messages, a.Prints, b.Prints)
		}
	})
}

func TestFailuresNameTheMostTellingLine(t *testing.T) {
	testenv.Slow(t)
	for _, c := range []struct {
		marker  string
		command int64
		kind    step.FailureKind
		within  raft.Time
		text    string
	}{
		{"apply", 5, step.Deadlock, 5, "Start has not returned for 4 s: (*Raft).apply waits to send"},
		{"leak", 6, step.Deadlock, 5, "no goroutine was found that holds it"},
		{"call", 7, step.Deadlock, 13, "waits for the reply to an RPC at raft.go:"},
		{"missing", 9, step.Panicked, 0, `unknown method "Raft.Missing"`},
		{"service", 11, step.Panicked, 0, `unknown service in "Server.Copy"`},
		{"result", 12, step.Panicked, 0, "must be an exported method without results"},
		{"spin", 10, step.BusyLoop, 5, "(*Raft).Start loops without waiting"},
	} {
		where := toyLine(c.marker)
		if c.marker == "leak" { // a goroutine that only waits is named in the text alone
			c.text, where = where+", and "+c.text, ""
		}
		f := startServer(t, newLayout, step.Boot{}).step(start(c.command)).wait(c.within * raft.Second)
		if f == nil || f.Kind != c.kind || f.Where != where || !strings.Contains(f.Text, c.text) {
			t.Errorf("%s: want %s at %s, have %+v", c.marker, c.kind, where, f)
		}
	}
}

func TestSlowHolderOfTheLockIsNoDeadlock(t *testing.T) {
	testenv.Slow(t)
	s := startServer(t, newLayout, step.Boot{}).step(start(7))
	for range 3 {
		_, fail := s.request()
		if f := s.wait(8 * raft.Second); f != nil {
			t.Fatalf("across calls: %+v", f)
		}
		s.step(fail)
	}
	s.step(start(8), start(8), start(8), start(8), start(8), start(8))
	if f := s.wait(20 * raft.Second); f != nil {
		t.Fatalf("across sleeps: %+v", f)
	}
	s.step(start(7))
	s.now += 60 * raft.Second
	if f := s.step().wait(raft.Second); f != nil {
		t.Fatalf("across a pause: %+v", f)
	}
}

// BenchmarkCall measures one RPC with ten entries, which the receiver persists.
func BenchmarkCall(b *testing.B) {
	sender, receiver := startServer(b, newLayout, step.Boot{}),
		startServer(b, newLayout, step.Boot{Node: 1})
	for i := range int64(10) {
		sender.step(start(100 + i))
	}
	for b.Loop() {
		request, _ := sender.step(start(1)).request()
		sender.step(receiver.step(request).reply())
	}
}
