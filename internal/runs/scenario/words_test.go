package scenario

import (
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestLinesAsPeopleTypeThem(t *testing.T) {
	for _, c := range [][2]string{
		{"Kill s1  # the leader", "kill S1"},
		{"HEALALL#now", "healAll"},
		{"prevote OFF", "preVote off"},
		{"Nodes: 3", "nodes 3"},
		{"nodes = 3 # servers", "nodes 3"},
		{"election 150 ms, 0.3 s", "election 150ms 300ms"},
		{"bug votes–for–everyone # one rule", "bug votes-for-everyone"},
		{"propose x = 5 At s2", "propose x=5 at S2"},
		{"propose x= 5", "propose x=5"},
		{"propose x =5 # five", "propose x=5"},
		{`propose x = “two words”`, `propose "x"="two\x20words"`},
		{`propose “a\x20b”=“c”`, `propose "a\x20b"="c"`},
		{`read "a b" at S1`, `read "a\x20b" at S1`},
		{"partition S1, S2|s3,S4, S5", "partition S1 S2 | S3 S4 S5"},
		{"cut S1->S2", "cut S1 > S2"},
		{"run 100 MS", "run 100ms"},
		{"run 2 seconds", "run 2s"},
		{"link S1 S2 delay = 80 ms, loss=5 %", "link S1 S2 delay=80ms loss=5%"},
		{"clock S1 skew=−50ms", "clock S1 skew=-50ms"},
		{"Run Until commit≥2 on S1 and S2 within 1 s", "run until commit >= 2 on S1 S2 within 1s"},
		{"expect term==1 AND log 1–3@1 on S1 # c", "expect term = 1 and log 1-3@1 on S1"},
		{"expect entry x = 5 on S1, S2", "expect entry x=5 on S1 S2"},
		{"expect receipt x = 5 Confirmed", "expect receipt x=5 confirmed"},
		{"expect receipt x Waiting # still", "expect receipt x waiting"},
		{">Hello # there", "> Hello # there"},
		{"> a\n?b\n–c\n+d\n=e\nrun 1s\n>f", "> a\n? b\n- c\n+ d\n= e\nrun 1s\n> f"},
	} {
		got, want := parsed(t, c[0]), parsed(t, c[1])
		got.Config.Raft.Rules, want.Config.Raft.Rules = nil, nil
		for _, s := range []*Scenario{got, want} {
			for i := range s.Steps {
				s.Steps[i].until = nil
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q has the steps %+v, want %+v", c[0], got.Steps, want.Steps)
		}
	}
}

func TestKeysAndValuesAreNotNormalized(t *testing.T) {
	for _, line := range []string{"propose Kill=s1,S2|a#b", "propose x= at S1", "propose #=“a”–b",
		`propose x="5"`, "propose x=5MS", "read #X", "read Leader at S1",
		"expect refused propose X=ON", "expect receipt X confirmed ON", "expect receipt x= lost"} {
		if got := parsed(t, line).Steps[0].Text; got != line {
			t.Errorf("%q became %q", line, got)
		}
	}
}

func TestPastedScriptsKeepTheirLines(t *testing.T) {
	pasted := "```text\n    > First\n    set elections manual\n    nodes\u00a03\n    kill S1\n```\n"
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(pasted)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for _, text := range []string{pasted, "\ufeff" + strings.ReplaceAll(pasted, "\n", "\r\n"), string(wide)} {
		s, err := Parse("pasted", text)
		if err != nil {
			t.Fatal(err)
		}
		if s.Title != "pasted" || s.Config.Nodes != 3 || len(s.Steps) != 3 || s.Steps[2].Line != 5 {
			t.Errorf("%q: got %+v", text, s)
		}
	}
}

func TestMistakesSayWhatToWrite(t *testing.T) {
	for _, c := range [][2]string{
		{"isolate S3", `1: unknown command "isolate"; did you mean "partition S1 | S2 S3"?`},
		{"crash S1", `1: unknown command "crash"; did you mean "kill"?`},
		{"node 3", `1: unknown setting "node"; did you mean "nodes"?`},
		{"expct leader", `1: unknown command "expct"; did you mean "expect"?`},
		{"expect comit = 1", `1: unknown condition "comit"; did you mean "commit"?`},
		{"run untill leader", `1: expected "until" or a duration such as 500ms, but found "untill"`},
		{"leader S1", `1: "leader" starts a condition; write "expect" or "run until" before it`},
		{"expect S1 leads", `1: a condition starts with its name, as in "leader S1" or "role S1 follower"`},
		{"expect term != 2", `1: there is no "!="; write "no term = 2"`},
		{"partition S1 S2, S3", `1: separate the groups with "|", as in "partition S1 S2 | S3"`},
		{"run 1s\npreVote off", `2: "preVote" applies to the whole run; move it above line 1`},
		{"run 1s\nloss 5%", `2: move this setting above line 1, or write "set loss" to change it here`},
		{"set preVote off", `1: "preVote" cannot change during a run; write it without "set", before the first step`},
		{"Then it happens", `1: unknown command "Then"; a caption starts with ">", and a comment with "#"`},
	} {
		if _, err := Parse("x", c[0]); err == nil || err.Error() != "x.txt:"+c[1] {
			t.Errorf("%q:\n got %v\nwant x.txt:%s", c[0], err, c[1])
		}
	}
}

func TestTheCommonWordsAreValidLines(t *testing.T) {
	for _, r := range commonWords {
		if _, err := Parse("x", r.form); err != nil {
			t.Error(err)
		}
	}
	if len(commonWords) != 20 {
		t.Errorf("the heading promises twenty words, and there are %d", len(commonWords))
	}
}
