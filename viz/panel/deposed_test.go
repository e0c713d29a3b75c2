package panel

import (
	"regexp"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
)

// whysOf plays a scenario and returns the texts of the "Why" panel in order, without repetitions.
func whysOf(t *testing.T, script string) (texts []string) {
	t.Helper()
	s, err := scenario.Parse("test", "title Test\nlesson None.\n"+script)
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	run := &story{header: p.Header(), line: world.NewTimeline(p.Header()), book: NewBook(p.Header())}
	for until := raft.Time(0); !p.Over(); until += raft.Second {
		evs, _, err := p.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range evs {
			run.take(&evs[i])
			if text := run.input().Headline.Text(); len(texts) == 0 || texts[len(texts)-1] != text {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

func TestWhyExplainsALeaderDeposedAfterAHeal(t *testing.T) {
	deposed := regexp.MustCompile(`^S1 stepped down earlier, because it saw a higher term, \d+\. ` +
		`S[45] had raised its term while it was cut off\. Pre-vote prevents this\.`)
	const minority = "partition S1 S2 S3 | S4 S5\nrun 1s\nhealAll\n"
	for _, c := range []struct {
		name, preVote, steps string
		explained, atEnd     bool
	}{
		{"a minority returns", "off", minority + "run 1s", true, true},
		{"later", "off", minority + "run 3s", true, false},
		{"after the next fault", "off", minority + "run 1s\nkill S2\nrun 100ms", true, false},
		{"with pre-vote", "on", minority + "run 1s", false, false},
		{"the leader returns", "off", "partition S1 S2 | S3 S4 S5\nrun 1s\nhealAll\nrun 1s", false, false},
		{"another server times out", "off",
			"partition S1 S2 S3 S4 | S5\npause S2\nrun 1s\nresume S2\nrun 1s", false, false},
		{"an election on request beside a cut", "off",
			"partition S1 S2 S3 S4 | S5\nrun 1s\ncampaign S2\nrun 1s", false, false},
		{"an election on request", "off", "campaign S4\nrun 1s", false, false},
	} {
		texts := whysOf(t, "nodes 5\npreVote "+c.preVote+"\ncheckQuorum off\n"+
			"campaign S1\nrun 200ms\n"+c.steps+"\n")
		explained := false
		for _, text := range texts {
			explained = explained || deposed.MatchString(text)
		}
		if explained != c.explained || deposed.MatchString(texts[len(texts)-1]) != c.atEnd {
			t.Errorf("%s: WHY says %q", c.name, texts)
		}
	}
}

func TestWhyIsSteadyWhileWritesSucceed(t *testing.T) {
	const start = "nodes 5\ncampaign S1\nrun 200ms\n"
	idle := whysOf(t, start)
	busy := whysOf(t, start+"propose x=1\nrun 200ms\npropose x=2\nrun 200ms\n")
	if len(busy) != len(idle) {
		t.Errorf("two writes changed WHY: %q", busy[len(idle)-1:])
	}
}
