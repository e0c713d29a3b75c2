package wasi

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

func toyLine(line step.Line) string {
	toy, _ := sharedToy()
	text, ok := toy.Info().Source(line.File)
	if !ok {
		return "no file"
	}
	return strings.TrimSpace(strings.Split(text, "\n")[line.Number-1])
}

func TestChangesBelongToTheStatementThatMadeThem(t *testing.T) {
	testenv.Slow(t)
	p := startToy(t, step.Boot{Trace: true})
	p.Step(0, nil)
	trace := p.Step(0, ask("state")).Trace
	var have []string
	threads, large := map[string]int{}, 0
	for _, line := range trace.Lines {
		text := toyLine(line) + " |" + line.Condition
		threads[toyLine(line)] = line.Thread
		for _, c := range line.Changes {
			if name := strings.TrimPrefix(c.Name, "node."); strings.HasPrefix(name, "large[") {
				large++
			} else {
				text += fmt.Sprintf(" %s:%s>%s", name, c.Old, c.New)
			}
		}
		if line.File != "main.go" && !strings.HasSuffix(text, "|") {
			have = append(have, text)
		}
	}
	want := []string{
		"no file | self:>nil term:>0 vote:>nil dead:>0 log:>0 match:>0 large:>0 holder:>nil",
		`n.self, n.vote = n, &name | vote:nil>"n1" self:nil>`,
		"if a < b { |false",
		"n.term = n.smaller(8, 7) | term:0>7",
		"n.dead.Store(1) | dead:0>1",
		"n.log = append(n.log, entry{-1, 1.5}, entry{2, &name}) | log:0>2 log[0].Term:>-1 " +
			`log[0].Command:>1.5 log[1].Term:>2 log[1].Command:>"n1"`,
		`n.log = n.log[:1] | log:2>1 log[1].Term:2> log[1].Command:"n1">`,
		`n.match = map[string]int{"n2": 4} | match:0>1 match["n2"]:>4`,
		`delete(n.match, "n2") | match:1>0 match["n2"]:4>`,
		"n.holder = entry{Term: 3} | holder.Term:>3 holder.Command:>nil holder:nil>",
		"n.log[0].Command = true | log[0].Command:1.5>true",
		"for ; n.term < 8; n.term++ { | term:7>8",
		"n.large = large | large:0>105",
		`n.match["n3"] = 1 | match:0>1 match["n3"]:>1`,
		"n.term = <-done | term:8>9",
		"if a < b { |true",
	}
	if !slices.Equal(have, want) || large != 2*105 {
		t.Errorf("%d variables in the large map, and\n%s", large, strings.Join(have, "\n"))
	}
	if a, b := threads["done <- 9"], threads["n.term = <-done"]; a == b || a == 0 || b == 0 ||
		b != threads["n.dead.Store(1)"] {
		t.Errorf("the threads are %v", threads)
	}
	if sender := toyLine(trace.Lines[trace.SentBy[0]]); !strings.HasPrefix(sender, "fmt.Printf(") {
		t.Errorf("the message was sent by %s", sender)
	}
}

func TestRecordingDoesNotChangeTheRun(t *testing.T) {
	testenv.Slow(t)
	plain, recording := startToy(t, step.Boot{Seed: 3}), startToy(t, step.Boot{Seed: 3, Trace: true})
	omitted := map[string]int{}
	for i, action := range []string{"state", "garbage", "chance", "garbage", "spinOnLock", "panic"} {
		now := raft.Time(i) * raft.Millisecond
		want, have := plain.Step(now, ask(action)), recording.Step(now, ask(action))
		trace := have.Trace
		omitted[action] += trace.Omitted
		if have.Trace = nil; !reflect.DeepEqual(want, have) {
			t.Fatalf("%s: want %q, have %q", action, texts(want), texts(have))
		}
		if a, b := plain.(*process).fuel.Get(), recording.(*process).fuel.Get(); a != b {
			t.Errorf("%s: %d units of fuel are left, but %d when recording", action, a, b)
		}
		if len(trace.Lines) > step.MaxLines || len(trace.SentBy) != len(have.Messages) {
			t.Errorf("%s: %d lines, %d omitted, sent by %v", action, len(trace.Lines), trace.Omitted,
				trace.SentBy)
		}
	}
	if omitted["garbage"] == 0 || omitted["state"] != 0 {
		t.Errorf("the numbers of omitted lines are %v", omitted)
	}
}
