package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

// forEachStaged runs a subtest for each exhibit of the front room.
func forEachStaged(t *testing.T, test func(*testing.T, *exhibits.Exhibit, *exhibit)) {
	all, err := exhibits.All()
	if err != nil || len(all) == 0 {
		t.Fatalf("the front room has %d exhibits: %v", len(all), err)
	}
	for _, s := range all {
		t.Run(s.Run.Name, func(t *testing.T) {
			x, err := stageExhibit(&s, &exhibit{Name: s.Run.Bug})
			if err != nil {
				t.Fatal(err)
			}
			test(t, &s, &x)
		})
	}
}

func pausedAt(t *testing.T, uri string, step lesson.Step) *player.Player {
	t.Helper()
	p, err := openAtFirstStep(uri, []lesson.Step{step})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// withRuleOn returns the link of an exhibit's twin, as static/features/scenarios/exhibits.js does.
func withRuleOn(x *exhibit) string {
	return strings.Replace(x.URI, "&bug="+x.Stages, "", 1) + "&varied=1"
}

// checkClaims checks a caption against a run. Only events after the time since count.
func checkClaims(t *testing.T, uri string, step lesson.Step, since int64, claims []string) {
	t.Helper()
	if len(claims) == 0 {
		t.Errorf("nothing asserts %q", step.Text)
	}
	if _, err := scene.ParseSpotlight(step.Named); err != nil {
		t.Error(err)
	}
	p := pausedAt(t, uri, step)
	events := shownEvents(t, p, step.At)
	for _, claim := range claims {
		if err := scenario.Verify(claim, p.Header(), events, raft.Time(since)); err != nil {
			t.Errorf("%.40s...: %v", step.Text, err)
		}
	}
}

func TestStagedCaptionsDescribeWhatIsShown(t *testing.T) {
	forEachStaged(t, func(t *testing.T, s *exhibits.Exhibit, x *exhibit) {
		since, decisions := int64(-1), 0
		for i, step := range x.Steps {
			checkClaims(t, x.URI, step, since, s.Captions[i].Claims)
			since = step.At
			if i+1 < len(x.Steps) && strings.Contains(step.Text, "The bug:") {
				decisions++
			}
		}
		if decisions != 1 {
			t.Errorf("%d steps before the last one pause at the wrong decision, want 1", decisions)
		}
		checkClaims(t, withRuleOn(x), *x.Right, -1, s.Right.Claims)
	})
}

// The harm is a lost write, a stale read, or a request that only the correct rule gets confirmed.
func TestStagedBugsHarmTheVisitorOnlyWithTheRuleOff(t *testing.T) {
	forEachStaged(t, func(t *testing.T, _ *exhibits.Exhibit, x *exhibit) {
		broken := func(r receipts.Receipt) bool { return r.Status.Broken() }
		later := lesson.Step{At: x.Right.At + int64(2*raft.Second)}
		for _, step := range append(slices.Clone(x.Steps), *x.Right, later) {
			p := pausedAt(t, withRuleOn(x), step)
			if slices.ContainsFunc(p.Receipts(nil), broken) || len(p.State().Broken) > 0 {
				t.Errorf("with the rule on: %+v, %v", p.Receipts(nil), p.State().Broken)
			}
		}
		if slices.ContainsFunc(pausedAt(t, x.URI, x.Steps[len(x.Steps)-1]).Receipts(nil), broken) {
			return
		}
		off := pausedAt(t, x.URI, later).Receipts(nil)
		on := pausedAt(t, withRuleOn(x), *x.Right).Receipts(nil)
		if k := len(off) - 1; off[k].Status == receipts.Confirmed || on[k].Status != receipts.Confirmed {
			t.Errorf("the last request is %v with the bug, and %v without", off[k].Status, on[k].Status)
		}
	})
}

// mentionOf returns a pattern for the words with which a caption must mention a command. It is
// empty for commands that only end a fault.
func mentionOf(t *testing.T, c *trace.Command) string {
	subject := c.Node.String() + `(, S\d| and S\d)* (has |cannot )?`
	switch c.Kind {
	case trace.CommandPropose:
		return c.Key + " = " + c.Value
	case trace.CommandRead:
		return "read " + c.Key + " from " + c.Node.String()
	case trace.CommandKill:
		return subject + "crash"
	case trace.CommandRestart:
		return c.Node.String() + `[^.]* restart`
	case trace.CommandCampaign:
		return c.Node.String() + `[^.]* times out`
	case trace.CommandCut, trace.CommandPartition:
		return "cut off"
	case trace.CommandChange:
		return "membership change"
	case trace.CommandMessage:
		return "delayed"
	case trace.CommandDisk:
		if c.Disk != (trace.Disk{}) {
			return "slow|stuck"
		}
	case trace.CommandHealAll:
	default:
		t.Errorf("the test has no words for the command %v", c.Kind)
	}
	return ""
}

func TestStagedExhibitsHaveOnlyWhatTheirCaptionsMention(t *testing.T) {
	forEachStaged(t, func(t *testing.T, s *exhibits.Exhibit, x *exhibit) {
		if cfg := s.Run.Config; cfg.Clients+cfg.Readers > 0 || cfg.Nemesis.Every > 0 ||
			cfg.Link != (trace.Link{Delay: cfg.Link.Delay}) {
			t.Error("the cluster has background load or random faults")
		}
		next, all, elected := 0, "", false
		for _, step := range s.Run.Steps {
			if step.Kind == scenario.Caption {
				next, all = next+1, all+" "+step.Text
			}
			for _, c := range step.Commands {
				if c.Kind == trace.CommandCampaign && !elected {
					elected = true // the first election is not a fault
				} else if next == len(x.Steps) ||
					!regexp.MustCompile(mentionOf(t, &c)).MatchString(x.Steps[next].Text) {
					t.Errorf("caption %d does not mention %q", next+1, step.Text)
				}
			}
		}
		for _, step := range x.Steps {
			for _, n := range pausedAt(t, x.URI, step).State().Nodes {
				if !strings.Contains(all, n.ID.String()) {
					t.Errorf("no caption mentions %v", n.ID)
				}
				if last := n.Log.Last().Index; last > 5 {
					t.Errorf("%v has %d entries", n.ID, last)
				}
			}
		}
		if x.Origin != originReported {
			t.Error("no public report is cited")
		}
	})
}

// The stage can draw a received snapshot in memory only if the simulator reports it as unsaved.
func TestAnEarlyLogResetReportsTheUnsavedSnapshot(t *testing.T) {
	forEachStaged(t, func(t *testing.T, _ *exhibits.Exhibit, x *exhibit) {
		events := shownEvents(t, pausedAt(t, x.URI, x.Steps[1]), x.Steps[1].At)
		reported := slices.ContainsFunc(events, func(ev trace.Event) bool {
			m, _ := ev.Body.(trace.Measured)
			return slices.Contains(m.Facts, trace.Fact{Name: trace.FactUnsavedSnapshot, Value: "2"})
		})
		if want := x.Stages == "log-reset-early"; reported != want {
			t.Errorf("an unsaved snapshot is reported: %v, want %v", reported, want)
		}
	})
}
