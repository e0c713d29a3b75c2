package status

// This file chooses what an answer says about the conditions of a live cluster.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
)

// maxConditionFacts replaces maxHeadlineFacts if the title is a condition. Its sentences are short.
const maxConditionFacts = 5

// worstCondition sets the title to the worst condition, and adds its evidence, what it means for
// writes, and the other conditions. It reports false, and adds nothing, if there is no condition or
// a known fault takes precedence. Deleted log files give way to a known fault only in an outage.
func (b *builder) worstCondition() bool {
	a := b.a
	isUrgent := a.DeletedLogs() != nil && !a.Service.Out()
	if len(a.Conditions) == 0 || (a.HasKnownFault() && !isUrgent) || a.Guarantees.Broken() {
		return false
	}

	worst := &a.Conditions[0]
	b.describeCondition(worst)
	if a.HasKnownFault() {
		b.absent(nil)
	}

	b.first(Subject{Condition: worst}, Lasts, FirstSeen)
	b.conditionCause(worst)

	// Under an alarm, etcd commits writes and then rejects them. The evidence says so already.
	isAlarm := worst.Kind == condition.NoSpaceAlarm || worst.Kind == condition.CorruptAlarm
	isOut := isAlarm || b.first(cluster, WritesWait, NothingCommitted, TooManyRefuse)
	if len(a.Conditions) > 1 { // any further ones come last, because a headline may lose those
		b.add(Evidence(a, &a.Conditions[1]))
		b.qualify(&a.Conditions[1])
	}

	if !isOut {
		b.first(cluster, CommitsUnderLoad, StillCommits, Impaired, CommitUnknown)
	}
	b.first(cluster, HasSpare, HasNoSpare)
	b.first(cluster, WritesThereFail)
	b.conditions()
	if a.Source.Infers && a.Source.Partial {
		b.visibility()
	}
	b.missingMetrics()
	return true
}

// missingMetrics says whose metrics are missing, unless the answer says how to see a server at all.
// A headline has room for only one remedy, and that one comes first.
func (b *builder) missingMetrics() {
	if !b.has(Remedy) {
		b.first(cluster, MetricsMissing)
	}
}

// Explain returns the title, the evidence and the cause of one condition.
func Explain(a *assessment.Assessment, c *assessment.Condition) Answer {
	b := builder{a: a}
	b.describeCondition(c)
	b.conditionCause(c)
	return b.Answer
}

// describeCondition sets the title to a condition, and adds its evidence.
func (b *builder) describeCondition(c *assessment.Condition) {
	b.Title = Evidence(b.a, c)
	if !b.first(Subject{Condition: c}, ConnectionsFail, OwnReason, LosesDataAtStop) {
		b.add(b.Title)
	}
	b.first(Subject{Condition: c}, PollsFail)
	b.qualify(c)
}

// conditionCause appends the statement about the likely cause of a condition, if one holds.
func (b *builder) conditionCause(c *assessment.Condition) {
	b.first(Subject{Condition: c}, OthersConnect, RunsButCutOff, NobodyListens, CauseUnknown,
		CarriesTraffic, UnevenLink)
}

// shortenCondition limits the facts of a headline whose title is a condition. It leaves out the
// condition's age, which changes every second and is also on the stage.
func (b *builder) shortenCondition() {
	isAge := func(s Statement) bool { return s.Kind == Lasts || s.Kind == FirstSeen }
	b.Facts = slices.DeleteFunc(b.Facts, isAge)
	b.Facts = limitFacts(b.Facts, maxConditionFacts)
}

// limitFacts removes facts from the end until at most limit remain, but keeps the vital ones.
func limitFacts(facts []Statement, limit int) []Statement {
	for i := len(facts) - 1; i >= 0 && len(facts) > limit; i-- {
		if !facts[i].Kind.Vital() {
			facts = slices.Delete(facts, i, i+1)
		}
	}
	return facts
}

// qualify adds what must follow the evidence of a condition.
func (b *builder) qualify(c *assessment.Condition) {
	b.first(Subject{Condition: c}, BackUpFirst)
	for _, id := range c.Servers.IDs() {
		b.first(of(b.a.Server(id)), DoesNotVote)
	}
}

// conditions adds the evidence of each condition that the answer does not have yet.
func (b *builder) conditions() {
	for i := range b.a.Conditions {
		if evidence := Evidence(b.a, &b.a.Conditions[i]); evidence != b.Title {
			b.add(evidence)
			b.qualify(&b.a.Conditions[i])
		}
	}
}

// load adds the rate, the latency and the tolerance of a live cluster that is in use. It reports
// whether the cluster is in use.
func (b *builder) load() bool {
	if !b.first(cluster, CommitsUnderLoad) {
		return false
	}
	b.first(cluster, HasSpare, HasNoSpare, Following)
	return true
}

// conditionAgain evaluates a statement about a condition against a newer assessment. It returns the
// zero Statement if the condition has ended.
func (s *Statement) conditionAgain(a *assessment.Assessment) Statement {
	for i := range a.Conditions {
		if c := &a.Conditions[i]; c.Kind == s.Condition && c.Servers == s.Servers {
			return s.Kind.About(a, Subject{Condition: c})
		}
	}
	return Statement{}
}

func isMeasurement(s Statement) bool { return s.Condition != 0 || s.Kind == CommitsUnderLoad }
