package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Whoever writes something wrong is told where, and what may stand there.
func TestErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"title", `x.txt:1: expected a text after "title"`},
		{"title a\ntitle b", `x.txt:2: "title" is already set on line 1`},
		{"title a\nnodes 0", "x.txt:2: nodes must be from 1 to 101"},
		{"title a\nnodes many", `x.txt:2: expected a whole number, but found "many"`},
		{"title a\nnodes 3 4", `x.txt:2: expected the end of the line, but found "4"`},
		{"title a\npreVote maybe", `x.txt:2: unknown value "maybe"; use off or on`},
		{"title a\nstore tape", `x.txt:2: unknown store "tape"; use file or memory`},
		{"title a\nbug none", `x.txt:2: unknown bug "none"; examples are votes-for-everyone`},
		{"title a\nheartbeat 140ms", "x.txt:2: invalid settings: Heartbeat 140000 us must be above 0"},
		{"title a\ndelay 5", `x.txt:2: expected a duration such as 500ms or 1.5s (at most 600s), but found "5"`},
		{"title a\ndelay 601s", "expected a duration"},
		{"title a\nloss 101%", `expected a percentage such as 10% or 0.5%, but found "101%"`},
		{"title a\nloss 0.00001%", "expected a percentage"},
		{"title a\nkil S1",
			`x.txt:2: unknown command "kil"; did you mean "kill"?`},
		{"title a\nkill S1\nnodes 3", `x.txt:3: "nodes" applies to the whole run; move it above line 2`},
		{"title a\nkill S6", `x.txt:2: there is no server S6; the servers are S1 to S5`},
		{"title a\nnodes 3\nkill S4", "the servers are S1 to S3"},
		{"title a\nkill", "expected a server such as S1, but found the end of the line"},
		{"title a\nkill S1 S2", "kill takes one server"},
		{"title a\ncut S1 S1", "there is no link from S1 to itself"},
		{"title a\ncut S1", "expected a server such as S1, but found the end of the line"},
		{"title a\npartition S1 S2 | S2", "S2 is listed twice"},
		{"title a\npartition S1 |", "expected a server such as S1, but found the end of the line"},
		{"title a\npropose x", `expected a write such as x=5, but found "x"`},
		{"title a\npropose x=1 at", "expected a server such as S1, but found the end of the line"},
		{"title a\nlink S1 S2 speed=3",
			`unknown link option "speed"; use delay=50ms`},
		{"title a\nlink S1 S2 clog=1", "clog takes no value"},
		{"title a\ndisk S1 damage=all",
			`unknown kind of damage "all"; use none, torn, tail, log`},
		{"title a\nclock S1 skew=--5ms", "expected a duration"},
		{"title a\nchange joint", "the change is missing; use vote S4"},
		{"title a\nrun", "expected a duration"},
		{"title a\nrun until", "the condition is missing; examples are leader"},
		{"title a\nrun until leader within soon", `expected a duration such as 500ms or 1.5s (at most 600s), but found "soon"`},
		{"title a\nexpect dragons", `unknown condition "dragons"; examples are leader, two, role`},
		{"title a\nexpect leader and", "the condition is missing"},
		{"title a\nexpect two cats", `expected "leaders" after "two"`},
		{"title a\nexpect role S1 king",
			`unknown role "king"; use follower, preCandidate`},
		{"title a\nexpect term 4", `expected =, >=, <=, > or < after "term", but found "4"`},
		{"title a\nexpect term = x", `expected a whole number, but found "x"`},
		{"title a\nexpect log 1@1", `expected "on S1" or "on all"`},
		{"title a\nexpect log on S1", "expected a log"},
		{"title a\nexpect vote S1", `expected "on S1"`},
		{"title a\nexpect broken heart",
			`unknown property "heart"; examples are electionSafety`},
		{"title a\nexpect event party", `unknown event "party"; examples are started, crashed`},
		{"title a\nexpect event voteRefused because of", `unknown reason "of"`},
		{"title a\nexpect event dropped because of",
			`unknown reason for a drop "of"; use lost`},
		{"title a\nexpect event started append", `expected the end of the line, but found "append"`},
		{"title a\nexpect refused expect leader", `unknown command "expect"`},
		{"title a\n" + strings.Repeat("run 1ms\n", maxSteps+1), "at most 4096 steps"},
		{"title a\n" + strings.Repeat("run 600s\n", 7), "x.txt:8: a scenario may run for at most 3600s"},
		{strings.Repeat("#", maxText+1), "at most 262144 bytes"},
		{"title a\nkill S\x01\x7f" + strings.Repeat("y", 99), `"S\x01\x7fyyy`},
	} {
		s, err := Parse("x", c.text)
		if err == nil {
			t.Errorf("%.60q was taken: %+v", c.text, s)
			continue
		}
		if !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.60q\n  said  %v\n  not   %s", c.text, err, c.want)
		}
	}
}

// Every command that a source may take can be said in a scenario, and says again what it was.
func TestEveryCommand(t *testing.T) {
	cfg := defaults()
	samples := map[trace.CommandKind][]trace.Command{
		trace.CommandCut:       {{From: 1, To: 2}, {From: 4, To: 2, Both: true}},
		trace.CommandHeal:      {{From: 1, To: 2}, {From: 4, To: 2, Both: true}},
		trace.CommandPartition: {{Groups: [][]raft.NodeID{{1, 2}, {3}, {5, 4}}}},
		trace.CommandHealAll:   {{}},
		trace.CommandPropose: {{Key: "x", Value: "1"}, {Key: "x", Value: "a=b", Node: 3},
			{Key: "two words", Value: "\u00a0\n\t \xff\u200b"}, {Key: "a=b", Value: "c", Node: 1},
			{Key: `"`, Value: `"a"`}, {Key: `"a"`, Value: `"b"`}, {Key: "\n", Value: ""}},
		trace.CommandLink: {{From: 1, To: 2, Link: cfg.Link},
			{From: 2, To: 1, Link: trace.Link{Delay: 1234567, Jitter: 1, Loss: 1,
				Duplicate: 999_999,
				Reorder:   1_000_000, Clog: true}}},
	}
	samples[trace.CommandRead] = []trace.Command{{Key: "x"}, {Key: "x", Node: 2},
		{Key: "two words", Node: 1}, {Key: `"x"`}, {Key: "a=b"}}
	samples[trace.CommandSet] = []trace.Command{
		{Setting: trace.SettingRoundTrip, Settings: trace.Settings{RoundTrip: 500_001}},
		{Setting: trace.SettingLoss, Settings: trace.Settings{Loss: 7}},
		{Setting: trace.SettingElectionTimeout,
			Settings: trace.Settings{ElectionMin: 20_000, ElectionMax: 2_000_000}},
		{Setting: trace.SettingElections},
		{Setting: trace.SettingElections, Settings: trace.Settings{ManualElections: true}},
		{Setting: trace.SettingClients, Settings: trace.Settings{Clients: 3}}}
	samples[trace.CommandTransfer] = []trace.Command{{}, {Node: 2}}
	samples[trace.CommandSnapshot] = []trace.Command{{}, {Node: 2}}
	samples[trace.CommandDisk] = []trace.Command{{Node: 1}, {Node: 2, Disk: trace.Disk{Slow: 1500,
		Stuck: true, Full: true, Failing: true, Damage: trace.DamageLog}}}
	samples[trace.CommandClock] = []trace.Command{{Node: 1}, {Node: 2, Clock: trace.NodeClock{
		Skew: -1500, Drift: 20}}, {Node: 2, Clock: trace.NodeClock{Skew: 5, Drift: -300_000}}}
	samples[trace.CommandChange] = []trace.Command{{Change: raft.Change{Vote: []raft.NodeID{4, 5},
		Learn: []raft.NodeID{1}, Remove: []raft.NodeID{2}, Joint: true}}}
	const hint = "a command that takes more than a server needs samples in internal/runs/scenario/parse_test.go"
	for k := trace.CommandKind(1); k.String() != "unknown"; k++ {
		if k == trace.CommandMessage {
			continue // each of its acts has a row
		}
		v, ok := verbNamed(k.String())
		if !ok {
			t.Errorf("the command %v has no verb: add it to plainVerbs in internal/runs/scenario/verb.go", k)
			continue
		}
		if v.text == "" {
			t.Errorf("%v: it does not say what it does", k)
		}
		cmds, ok := samples[k]
		if !ok {
			cmds = []trace.Command{{Node: 2}}
		}
		for i := range cmds {
			cmds[i].Kind = k
			text := commandText(&cmds[i], &cfg)
			s, err := Parse("x", "title t\n"+text)
			if err != nil {
				t.Errorf("%v: %v; %s", k, err, hint)
				continue
			}
			got := s.Steps[0].Commands[0]
			if again := commandText(&got, &cfg); again != text || !reflect.DeepEqual(got, cmds[i]) {
				t.Errorf("%q is read as %+v, and was %+v; %s", text, got, cmds[i], hint)
			}
		}
	}
}

// Whatever can be done to messages by hand can be said, and says again what it was.
func TestEveryHand(t *testing.T) {
	cfg := defaults()
	for act := trace.HandDrop; act < trace.HandActs; act++ {
		for _, cmd := range []trace.Command{
			{Hand: trace.Handling{Classes: trace.ClassesOf(trace.ClassVote)}, From: 2, To: 3},
			{Hand: trace.Handling{Classes: trace.ClassesOf(trace.ClassAppend,
				trace.ClassHeartbeat)}, To: 3},
			{}, {From: 1},
			{Hand: trace.Handling{Message: trace.EventID{Node: 1, Boot: 1, N: 57}}},
			{Hand: trace.Handling{Message: trace.EventID{Node: 5, Boot: 3, N: 1}, Copy: 4}},
		} {
			cmd.Kind, cmd.Hand.Act = trace.CommandMessage, act
			if act == trace.HandDelay {
				cmd.Hand.By = 1500
			}
			text := commandText(&cmd, &cfg)
			s, err := Parse("x", "title t\nhealAll\n"+text) // before that delay is a setting
			if err != nil {
				t.Errorf("%s: %v", text, err)
				continue
			}
			if got := s.Steps[1].Commands[0]; !reflect.DeepEqual(got, cmd) {
				t.Errorf("%q is read as %+v, and was %+v", text, got, cmd)
			}
		}
	}
	for text, want := range map[string]string{
		"hold":                                  "the message class is missing; examples are all, heartbeat",
		"hold votes from S1":                    `unknown message class "votes"; did you mean "vote"?`,
		"drop vote from S9":                     `there is no server S9; the servers are S1 to S3`,
		"drop vote to":                          "expected a server such as S1, but found the end of the line",
		"drop message x of S1":                  `expected a whole number, but found "x"`,
		"drop message 5":                        "expected the sender",
		"drop message 5 of S1 boot":             "expected a whole number",
		"drop message 5 of S1 copy 99999999999": "99999999999 is too large",
		"delay vote from S1":                    `expected a duration such as "by 40ms"`,
		"delay vote by 2":                       `expected a duration such as 500ms or 1.5s (at most 600s), but found "2"`,
		"release all S1":                        `expected the end of the line, but found "S1"`,
		"message drop":                          `unknown command "message"`,
	} {
		_, err := Parse("x", "title t\nnodes 3\nheal S1 S2\n"+text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: said %v, not %s", text, err, want)
		}
	}
}

// Every setting is read as it is written, and every field of a configuration has one, but for those
// that the cluster, the scenario itself or its address sets.
func TestEverySetting(t *testing.T) {
	own := []string{"Scenario", "Reach", "Group", "ID", "Boot", "Members", "Seed", "Cut", "Clog",
		"SelfCheck", "Storage", "EngineName", "Custom"}
	plain := defaults()
	for _, part := range []func(*sim.Config) any{
		func(c *sim.Config) any { return c },
		func(c *sim.Config) any { return &c.Raft },
		func(c *sim.Config) any { return &c.Link },
	} {
		typ := reflect.TypeOf(part(&plain)).Elem()
		for i := range typ.NumField() {
			cfg := defaults()
			if !typ.Field(i).IsExported() || !change(reflect.ValueOf(part(&cfg)).Elem().Field(i)) {
				continue
			}
			set := differing(&cfg, &plain)
			if name := typ.Field(i).Name; set == nil {
				if !slices.Contains(own, name) {
					t.Errorf("scenarios cannot set %v.%s: add it to internal/runs/scenario/setting.go", typ, name)
				}
				continue
			}
			var read sim.Config
			if !set.copy(&read, &cfg) || set.write(&read) != set.write(&cfg) {
				t.Errorf("%s %s is read as %s", set.name, set.write(&cfg), set.write(&read))
			}
		}
	}
	for _, s := range settings() {
		if s.text == "" {
			t.Errorf("%s does not say what it is", s.name)
		}
	}
}

// change gives a field another value; false for what no setting can have.
func change(f reflect.Value) bool {
	switch f.Kind() {
	case reflect.Bool:
		f.SetBool(!f.Bool())
	case reflect.Int, reflect.Int64:
		f.SetInt(f.Int() + 1)
	case reflect.Uint32, reflect.Uint64:
		f.SetUint(f.Uint() + 1)
	case reflect.String:
		f.SetString(map[string]string{"file": "memory", "kv": "ledger"}[f.String()])
	case reflect.Slice:
		f.Set(reflect.ValueOf([]raft.NodeID{2, 1}))
	default:
		return false
	}
	return true
}

// differing gives the setting in which two configurations differ; nil for none.
func differing(a, b *sim.Config) *setting {
	for _, s := range settings() {
		if s.write(a) != s.write(b) {
			return &s
		}
	}
	return nil
}

// All that can be said stands in one text.
func TestLanguage(t *testing.T) { golden(t, "testdata/language.golden", Language()) }

// An address opens a scenario of the library, or else a simulation.
func TestOpen(t *testing.T) {
	for _, c := range []struct{ uri, title string }{
		{"sim:?scenario=figure8", "Figure 8: saved by a majority, but not committed"},
		{"sim:?nodes=3&scenario=figure8&seed=4", "Figure 8: saved by a majority, but not committed"},
		{"sim:?nodes=3&scenario=away", "away"},
		{"sim:", "first"},
	} {
		src, err := Open(c.uri)
		if err != nil {
			t.Errorf("%s: %v", c.uri, err)
			continue
		}
		if h := src.Header(); h.Title != c.title {
			t.Errorf("%s has the title %q", c.uri, h.Title)
		}
	}
	for _, uri := range []string{"", "ws://x", "sim:?scenario=none", "sim:?nodes=0",
		"sim:?scenario=.."} {
		if _, err := Open(uri); err == nil {
			t.Errorf("%q was opened", uri)
		}
	}
}

// FuzzParse holds that no text does harm, and that what is taken can be played a little.
func FuzzParse(f *testing.F) {
	for _, name := range Names() {
		text, err := Source(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Add("title a\nnodes 3\nlink all loss=0.5%\npropose a=b at S1\nexpect no two leaders and " +
		"quiet")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse("x", text)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "x.txt") {
				t.Errorf("the error does not name the file: %v", err)
			}
			return
		}
		p, err := s.Play()
		if err != nil {
			t.Fatalf("it was taken and cannot be played: %v", err)
		}
		buf := make([]trace.Event, 0, 64)
		for range 20 {
			if _, _, err := p.Next(200*raft.Millisecond, buf); err != nil {
				t.Fatal(err)
			}
		}
	})
}
