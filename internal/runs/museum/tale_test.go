package museum

import (
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/mutant"
)

func TestEachBugHasATale(t *testing.T) {
	known := map[string]bool{}
	for _, m := range mutant.All() {
		known[m.Name] = true
		tale, err := TaleOf(&m)
		if err != nil {
			t.Error(err)
			continue
		}
		if !strings.HasSuffix(tale.Rule, ".") || strings.Contains(tale.Rule, ". ") {
			t.Errorf("%s: the rule must be one sentence, not %q", m.Name, tale.Rule)
		}
		for _, r := range tale.Seen {
			if r.URL == "" && r.System != "Raftarium" {
				t.Errorf("%s: there is no link to a report that %s had it", m.Name, r.System)
			}
		}
		if told := tale.Check != ""; told != (m.Scenario == "") || told != (tale.Watch != "") {
			t.Errorf("%s: either a scenario of the library shows a bug, or its tale says what to "+
				"watch and what is broken", m.Name)
		}
	}
	file, err := os.ReadFile("bugstories/bugstories.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(file)) {
		name := strings.TrimSpace(line)
		if name != "" && line[0] != '\t' && line[0] != '#' && !known[name] {
			t.Errorf("there is a tale of %s, but no such bug", name)
		}
	}
}

// Playback must start before the violation, so that the visitor can first read what to watch for.
func TestEachTaleEndsAtTheBrokenPromise(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range all {
		end, err := x.End()
		if err != nil {
			t.Error(err)
		} else if end.At <= x.Tale.Start {
			t.Errorf("%s: %s is broken at %v, before the tale begins at %v", x.Bug.Name,
				x.Tale.Check, end.At, x.Tale.Start)
		}
	}
}

func TestReportsAreNamedByTheirNumber(t *testing.T) {
	for url, want := range map[string]string{
		"https://github.com/etcd-io/etcd/issues/8501": "#8501",
		"https://github.com/apache/kafka/pull/9348":   "#9348",
		"": "",
	} {
		if got := (Report{URL: url}).Issue(); got != want {
			t.Errorf("%q is %q, not %q", url, got, want)
		}
	}
}
