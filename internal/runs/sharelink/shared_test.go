package sharelink

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// free is a link that the page created for five seconds of manual actions on five servers.
const free = "http://127.0.0.1:8080/?nodes=5&seed=7&store=file&machine=kv&scenario=quiet&at=5000000" +
	"&run=AQTID8CWsQIAA9gGgIl6HwAJAAAAAApncsO8biAmPSslDWEgYnxjIjzDvD7pjbWhAsDPJAMAAQH5A8C5VQYABQABAgEF" +
	"2QPGNLSeXxS0bs8ET5PAsT1zL_n3A4yb6--ur1FPqQNlDKuILbHr5QBlDKuILbHr5U0Syos"

// run runs the simulation in a link up to the linked time.
func run(t *testing.T, text string) (events uint64, hash string, l Link) {
	t.Helper()
	l, err := Read(text)
	if err != nil {
		t.Errorf("%s: %v", text, err)
		return 0, "", l
	}
	c, at, err := branch.Cluster(l.Address, mutant.Break)
	if err != nil {
		t.Errorf("%s: %v", text, err)
		return 0, "", l
	}
	if l.At > 0 {
		at = l.At
	}
	for reached := raft.Time(-1); reached < at; {
		if _, reached, err = c.Next(at, nil); err != nil {
			t.Errorf("%s: %v", text, err)
			return 0, "", l
		}
	}
	n, h := c.Run()
	return n, fmt.Sprintf("%016x", h), l
}

func TestALinkIsTheSameWhateverItCameThrough(t *testing.T) {
	const hash = "e5ebb12d88ab0c65"
	bare := strings.TrimPrefix(free, "http://")
	for name, text := range map[string]string{
		"as shared":       free,
		"no scheme":       bare,
		"the query alone": strings.TrimPrefix(bare, "127.0.0.1:8080/"),
		"a language":      free + "&lang=de&theme=dark&embed",
		"a fragment":      free + "#stage",
		"escaped":         strings.ReplaceAll(strings.ReplaceAll(free, "_", "%5F"), "-", "%2d"),
		"fbclid":          free + "&fbclid=x&utm_source=mail",
		"a full stop":     free + ".",
		"brackets":        "(" + free + ").",
		"angle brackets":  "<" + free + ">",
		"markdown":        "[a run](" + free + ")",
		"a sentence":      "Look at this: " + free + " and tell me.",
		"HTML":            `<a href="` + strings.ReplaceAll(free, "&", "&amp;") + `">`,
		"wrapped":         free[:80] + "\r\n" + free[80:160] + "\n" + free[160:] + "\n",
		"blanks":          "\u00a0\ufeff " + free + "\u200b \t",
		"a safe link": "https://safe.example/?url=" + strings.NewReplacer(":", "%3A", "/", "%2F",
			"?", "%3F", "&", "%26", "=", "%3D").Replace(free) + "&data=05",
		"an address": "sim:?" + free[strings.Index(free, "nodes"):],
	} {
		if events, got, _ := run(t, text); events != 1992 || got != hash {
			t.Errorf("%s: %d events, hash %s", name, events, got)
		}
	}
}

// The links and the expected numbers were both taken from the page of release 0.1.
func TestScenariosAreRunUpToTheMomentThatTheirLinkNames(t *testing.T) {
	events, hash, l := run(t, "http://x/?scenario=figure8&at=155757&edition=x_cE9A")
	if events != 196 || hash != "b28f45237ef92096" || l.At != 155757 || l.Remark != "" {
		t.Errorf("%d events, hash %s, %+v", events, hash, l)
	}
	if _, _, l := run(t, "http://x/?scenario=figure8&at=155757&edition=xxxxxx"); l.Remark == "" {
		t.Error("another edition is not told")
	}
	whole, _, l := run(t, "http://x/?scenario=figure8")
	if whole < 2*events || l.At < 2*155757 {
		t.Errorf("without a moment: %d events, %v", whole, l.At)
	}
	_, off, _ := run(t, "http://x/?scenario=figure8&preVote=on")
	if _, on, _ := run(t, "http://x/?scenario=figure8"); on == off {
		t.Error("a switch changes nothing")
	}
}

// Runs that demonstrate historical bugs are not in the scenario library. Each can be opened both
// with the bug and with the correct rule.
func TestRunsOfTheMuseumAreFound(t *testing.T) {
	_, broken, l := run(t, "http://x/?scenario=old-term-unanswered")
	if !strings.Contains(l.Address, "&bug=old-term-unanswered") {
		t.Errorf("it is without its bug: %s", l.Address)
	}
	_, right, l := run(t, "http://x/?scenario=old-term-unanswered-right")
	if strings.Contains(l.Address, "bug=") || right == broken {
		t.Errorf("by the right rule it has the bug: %s", l.Address)
	}
}

func TestAStagedRunDoesNotReplaceTheRunOfItsBug(t *testing.T) {
	_, staged, l := run(t, "http://x/?museum=blind-voter")
	if !strings.Contains(l.Address, "&bug=log-not-compared") {
		t.Errorf("the staged run lacks its bug: %s", l.Address)
	}
	if _, old, _ := run(t, "http://x/?museum=log-not-compared"); old == staged {
		t.Error("the name of the bug opens the staged run")
	}
	if _, _, l = run(t, "http://x/?museum=blind-voter-right"); strings.Contains(l.Address, "bug=") {
		t.Errorf("the run with the rule on has a bug: %s", l.Address)
	}
}

func TestWhatCannotBeRunIsRefusedByName(t *testing.T) {
	for text, want := range map[string]string{
		"http://x/?script%23v1=AAAA":         "contains a script",
		"http://x/?script#v1=AAAA":           "contains a script",
		"":                                   "is no link",
		"nonsense":                           "is no link: it does not begin with sim: or http://",
		"http://x/?attach=ws%3A%2F%2Fy:7001": "the live cluster ws://y:7001",
		"http://x/?store=browser&nodes=5":    "whose disks a browser keeps",
		"http://x/?engine=etcd&nodes=5":      "the engine of etcd, which only the page has",
		"http://x/?scenario=figure9":         `there is no scenario "figure9"`,
		"http://x/?scenario=figure8&at=soon": "at=soon, which is no number",
		strings.Repeat("x", maxLinkBytes+1):  "the link has 65537 characters",
	} {
		if l, err := Read(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: %+v, %v; want %q", text, l, err, want)
		}
	}
	if l, err := Read(free[:len(free)-9]); err != nil {
		t.Error(err)
	} else if _, _, err = branch.Cluster(l.Address, mutant.Break); err == nil ||
		!strings.Contains(err.Error(), "a part of it is missing") {
		t.Errorf("a link that was cut off gives %v", err)
	}
}

// The page and this package must accept the same link parameters, with the same defaults.
func TestLinksAreReadAsThePageReadsThem(t *testing.T) {
	source, err := os.ReadFile("../../../static/addresses/uri.js")
	if err != nil {
		t.Fatal(err)
	}
	list := func(name string) (words []string) {
		line := regexp.MustCompile(`(?s)const ` + name + ` = [\[{](.*?)[\]}];`).FindSubmatch(source)
		if line == nil {
			t.Fatalf("uri.js has no %s any more", name)
		}
		for _, m := range regexp.MustCompile(`(?:(\w+): )?"(\w+)"`).FindAllSubmatch(line[1], -1) {
			words = append(words, strings.TrimPrefix(string(m[1])+" "+string(m[2]), " "))
		}
		return words
	}
	var want []string
	for _, p := range defaults {
		want = append(want, p.key+" "+p.value)
	}
	if got := list("DEFAULTS"); !slices.Equal(got, want) {
		t.Errorf("what is usual: the page has %v, and here it is %v", got, want)
	}
	if got := append(list("MORE"), list("SWITCHES")...); !slices.Equal(got, optionalKeys[:]) {
		t.Errorf("keys: the page has %v, and here they are %v", got, optionalKeys)
	}
	for _, name := range sim.Scenarios() {
		if !slices.Contains(presets[:], name) {
			t.Errorf("%s is a scenario of the simulation, and taken for one of the library", name)
		}
	}
}

// Links of the form ?museum=NAME and /show/NAME.html are equivalent to a link to that scenario.
func TestALinkToTheMuseumOrToAPageOfASiteIsThatOfItsScenario(t *testing.T) {
	testenv.Slow(t)
	for text, same := range map[string]string{
		"http://h/?museum=vote-forgotten":              "http://h/?scenario=vote-forgotten",
		"http://h/?museum=commit-old-term-by-counting": "http://h/?scenario=figure8-bug",
		"https://h/raft/show/vote-forgotten.html":      "http://h/?scenario=vote-forgotten",
		"https://h/show/figure8.html":                  "http://h/?scenario=figure8",
	} {
		if _, got, _ := run(t, text); got == "" {
			t.Errorf("%s leads nowhere", text)
		} else if _, want, _ := run(t, same); got != want {
			t.Errorf("%s is another run than %s", text, same)
		}
	}
}

func TestALinkOpensWithoutItsTrailingUnderscore(t *testing.T) {
	cfg, _ := sim.ParseURI("sim:?nodes=3")
	for at := range raft.Time(100_000) {
		link, _ := branch.Say(cfg, "", trace.Position{At: at}, sim.Redo{})
		if trimmed, ok := strings.CutSuffix(link, "_"); ok {
			run(t, trimmed)
			run(t, trimmed+"%5F")
			return
		}
	}
	t.Fatal(`no link ends in "_"`)
}
