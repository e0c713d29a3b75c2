package lab

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// A story describes at most maxEpisodes faults of the network, in at most maxNetworkSteps steps.
const maxEpisodes, maxNetworkSteps = 3, 2

// faultsOf returns the commands of a run that inject a fault.
func faultsOf(r *Run) []sim.Action {
	handled := map[trace.EventID]bool{}
	return slices.DeleteFunc(slices.Clone(r.Actions), func(a sim.Action) bool {
		c := &a.Command
		if m := c.Hand.Message; !m.None() {
			if handled[m] {
				return true // all that happens to one message is one fault
			}
			handled[m] = true
		}

		releasesMessage := c.Kind == trace.CommandMessage && c.Hand.Act == trace.HandRelease
		restoresLink := c.Kind == trace.CommandLink && c.Link == normalLink
		return releasesMessage || restoresLink ||
			slices.Contains([]trace.CommandKind{trace.CommandPropose, trace.CommandRead,
				trace.CommandHeal, trace.CommandHealAll, trace.CommandRestart, trace.CommandResume,
				commandResumeThreads}, c.Kind)
	})
}

// withFaults returns the story of a finding, together with the faults that matter to it. Crashes of
// the story's servers are steps of their own. All other faults share at most maxNetworkSteps steps.
func withFaults(f *judge.Finding, r *Run) []verdict.Step {
	story := slices.Clone(f.Story)
	sortSteps(story)
	t := telling{finding: f, story: story, end: raft.Time(story[len(story)-1].At)}
	var steps []verdict.Step
	var background []*episode
	all := episodesOf(r)
	for i, e := range all {
		switch {
		case e.from > t.end:
		case t.isOwnStep(e, all[i+1:]):
			steps = append(steps, t.crashSteps(e)...)
		case t.matters(e):
			background = append(background, e)
		}
	}
	if f.Rule.Kind == verdict.Crash {
		steps = append(steps, lastInputs(r, f.Server)...)
	}
	steps = slices.Concat(t.networkSteps(background), steps, story)
	sortSteps(steps)
	return steps
}

func sortSteps(steps []verdict.Step) {
	slices.SortStableFunc(steps, func(a, b verdict.Step) int { return cmp.Compare(a.At, b.At) })
}

// telling decides which faults a story includes, and how.
type telling struct {
	finding *judge.Finding
	story   []verdict.Step // without faults, in time order
	end     raft.Time
}

// localChecks are the properties whose violation follows from the steps of one server alone. Lost
// messages may have led there, but are not needed to understand it.
var localChecks = []string{"votesKept", "termsGrow", "committedStays", "restartsTrue",
	"marksInOrder", "startIndex"}

func (t *telling) isLocal() bool { return slices.Contains(localChecks, t.finding.Rule.Check) }

// involves reports whether a server takes part in the story.
func (t *telling) involves(id raft.NodeID) bool {
	if t.isLocal() || id == t.finding.Server {
		return id == t.finding.Server
	}
	return t.finding.Rule.Kind == verdict.Liveness ||
		slices.ContainsFunc(t.story, func(s verdict.Step) bool {
			return s.Server == uint32(id) || s.From == uint32(id)
		})
}

// isOwnStep reports whether e is a crash of one of the story's servers during the story, or the
// last crash of the faulty server before it.
func (t *telling) isOwnStep(e *episode, later []*episode) bool {
	if !e.crash || !t.involves(e.server) {
		return false
	}
	return int64(e.from) >= t.story[0].At || (e.server == t.finding.Server &&
		!slices.ContainsFunc(later, func(o *episode) bool {
			return o.crash && o.server == e.server && o.from <= t.end
		}))
}

// matters reports whether e lost or delayed a message of the story's servers before the wrong
// decision.
func (t *telling) matters(e *episode) bool {
	during := func(at raft.Time) bool { return e.from <= at && at <= min(e.until, t.finding.At) }
	switch {
	case t.isLocal() || e.from > t.finding.At:
		return false
	case e.crash && t.finding.Rule.Kind == verdict.Liveness:
		return true // a restart can leave wrong state behind, even if no message is lost
	}
	return slices.ContainsFunc(t.finding.Lost, func(m judge.LostMessage) bool {
		return during(m.At) && e.affects(m.From, m.To) && (t.involves(m.From) || t.involves(m.To))
	}) || (e.delays && slices.ContainsFunc(t.story, func(s verdict.Step) bool {
		return s.From != 0 && during(raft.Time(s.SentAt)) &&
			e.affects(raft.NodeID(s.From), raft.NodeID(s.Server))
	}))
}

// crashSteps returns the steps for a crash and the restart after it. If the story has its own step
// for an immediate restart, the crash is added to that step instead.
func (t *telling) crashSteps(e *episode) []verdict.Step {
	crash := verdict.Step{At: int64(e.from), Server: uint32(e.server), Text: e.text + "."}
	name := e.server.String()
	k := slices.IndexFunc(t.story, func(s verdict.Step) bool {
		return s.At == int64(e.until) && s.Restart && s.Server == crash.Server
	})
	switch {
	case k >= 0 && clock(e.from) == clock(e.until):
		t.story[k].Text = e.text + ", and" + strings.TrimPrefix(t.story[k].Text, name)
		t.story[k].Restart = false
		return nil
	case k >= 0 || e.until > t.end:
		return []verdict.Step{crash}
	case t.stepsBefore(e.from) == t.stepsBefore(e.until):
		crash.Text = e.sentence(t.end) + "."
		return []verdict.Step{crash}
	}
	return []verdict.Step{crash, {At: int64(e.until), Server: crash.Server,
		Text: fmt.Sprintf("%v restarts.", e.server)}}
}

// stepsBefore returns the number of the story's steps that are earlier than at.
func (t *telling) stepsBefore(at raft.Time) int {
	n, _ := slices.BinarySearchFunc(t.story, int64(at), func(s verdict.Step, at int64) int {
		return cmp.Compare(s.At, at)
	})
	return n
}

// networkSteps describes the episodes that ended last. Episodes that begin between the same two
// steps of the story share a step, and so do the earliest ones if there would be too many steps.
func (t *telling) networkSteps(all []*episode) []verdict.Step {
	shown := slices.SortedStableFunc(slices.Values(all), func(a, b *episode) int {
		return cmp.Compare(a.until, b.until)
	})[max(len(all)-maxEpisodes, 0):]
	slices.SortStableFunc(shown, func(a, b *episode) int { return cmp.Compare(a.from, b.from) })

	var groups [][]*episode
	for i, e := range shown {
		e.again = slices.ContainsFunc(shown[:i], func(o *episode) bool { return o.text == e.text })
		if i == 0 || t.stepsBefore(e.from) != t.stepsBefore(shown[i-1].from) {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], e)
	}
	for len(groups) > maxNetworkSteps {
		groups = slices.Replace(groups, 0, 2, slices.Concat(groups[:2]...))
	}

	var steps []verdict.Step
	for _, group := range groups {
		var sentences []string
		for i, e := range group {
			text := e.sentence(t.end) + "."
			if i > 0 && e.from != group[i-1].from {
				text = e.onset() + text
			}
			sentences = append(sentences, strings.ToUpper(text[:1])+text[1:])
		}
		steps = append(steps, verdict.Step{At: int64(group[0].from),
			Text: strings.Join(sentences, " ")})
	}

	if len(shown) < len(all) {
		steps[0].Text += " (Earlier faults are left out.)"
	}
	return steps
}

// lastInputs returns steps for the last write and the last forced election of a server that has
// crashed. Either may be what it was handling.
func lastInputs(r *Run, id raft.NodeID) (steps []verdict.Step) {
	seen := map[trace.CommandKind]bool{}
	for _, a := range slices.Backward(r.Actions) {
		c := &a.Command
		if c.Node != id || seen[c.Kind] {
			continue
		}
		s := verdict.Step{At: int64(a.At), Server: uint32(id)}
		seen[c.Kind] = true
		switch c.Kind {
		case trace.CommandCampaign:
			s.Text = fmt.Sprintf("The lab lets %v's election timeout expire.", id)
		case trace.CommandPropose:
			s.Text = fmt.Sprintf("A client sends the write %s to %v.", c.Value, id)
		default:
			continue
		}
		steps = append(steps, s)
	}
	return steps
}
