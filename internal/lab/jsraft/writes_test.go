package jsraft_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// The recorder compares only what a statement seems to write, so each way of writing needs a case.
func TestAChangeIsShownAtItsLineHoweverItIsWritten(t *testing.T) {
	cases := [][2]string{
		{"this.list[0].n = 2;", "list[0].n: 1 -> 2"},
		{"entry.n = 3;", "list[0].n: 2 -> 3"},
		{"++entry.n;", "list[0].n: 3 -> 4"},
		{"Object.assign(entry, { n: 5 });", "list[0].n: 4 -> 5"},
		{"[entry.n] = [6];", "list[0].n: 5 -> 6"},
		{"({ n: entry.n } = { n: 7 });", "list[0].n: 6 -> 7"},
		{"const x = entry.n = 8;", "list[0].n: 7 -> 8"},
		{"delete entry.n;", "list[0].n: 8 -> "},
		{"this.list.push(this.n++);", "n: 0 -> 1"},
		{"--this.n;", "n: 1 -> 0"},
		{`this["n"] = 5;`, "n: 0 -> 5"},
		{"this.added = 1;", "added:  -> 1"},
		{"this.list.push.call(this.other, 1);", "other: 0 -> 1"},
		{"this.n = 9; } }; this.inner.grow();", "inner.n:  -> 9"},
		{"this.list.pop();", "twin.list: 2 -> 1"},
	}
	before := map[string]string{
		"this.n = 9; } }; this.inner.grow();": "this.inner = { grow() {\n",
		"this.list.pop();":                    "this.twin = { list: this.list };\n",
	}
	code := "const entry = { n: 1 }; this.list = [entry]; this.other = []; this.n = 0;\n"
	for _, c := range cases {
		code += before[c[0]] + c[0] + "\n"
	}
	source := edited(t, inStart, code)
	all := effects(source, record(t, source, step.Boot{Trace: true}))
	for _, c := range cases {
		if want := c[0] + " | " + c[1]; !all[want] {
			t.Errorf("the trace lacks %q", want)
		}
	}
	for effect := range all {
		if strings.HasPrefix(effect, " | ") && strings.Contains(effect, "->") {
			t.Errorf("the trace has %q without a line", effect)
		}
	}
}

func TestAnUnexpectedChangeIsShownWithoutALine(t *testing.T) {
	testenv.Slow(t)
	source := edited(t, inStart, `this.list = []; this.deep = [[]];
		this.list["pu" + "sh"](1); this.deep[0]["pu" + "sh"](1);`)
	program, err := newProgram(t, source)
	if err != nil {
		t.Fatal(err)
	}
	c := newCluster(t, program, step.Boot{Trace: true})
	c.run(raft.Millisecond)
	if all := effects(source, c); !all[" | list: 0 -> 1"] {
		t.Errorf("the first call has the effects %v", all)
	}
	for range 4 {
		c.electAndCommit()
	}
	if all := effects(source, c); !all[" | deep[0]: 0 -> 1"] {
		t.Errorf("the run has the effects %v", all)
	}
}
