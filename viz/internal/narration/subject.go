package narration

import (
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft/trace"
)

// Subject is a bit set of the topics that are drawn in detail. subjectsOf chooses them.
type Subject uint8

const (
	SubjectDisk     Subject = 1 << iota // what is on disk, and what is only in memory
	SubjectSerials                      // the serial numbers of writes
	SubjectMembers                      // configurations and their majorities
	SubjectProgress                     // the leader's nextIndex and matchIndex
)

// subjectNames has the names that a "show:" token of a spotlight accepts.
var subjectNames = map[string]Subject{
	"disk": SubjectDisk, "serials": SubjectSerials, "members": SubjectMembers,
	"progress": SubjectProgress,
}

// ruleSubjects maps a rule's name (see status.RuleName) to the details that are drawn while the
// rule is disabled.
var ruleSubjects = map[string]Subject{
	"save a vote first":              SubjectDisk,
	"save before replying":           SubjectDisk,
	"save a snapshot first":          SubjectDisk,
	"count only what is on disk":     SubjectDisk,
	"a stuck leader steps down":      SubjectDisk,
	"distrust a disk that lost data": SubjectDisk,
	"remember serial numbers":        SubjectSerials,
	"old and new majority decide":    SubjectMembers,
	"only voters count":              SubjectMembers,
	"one change at a time":           SubjectMembers,
	"members follow the log":         SubjectMembers,
	"finish a membership change":     SubjectMembers,
}

// requestedSubjects returns the subjects that Moment.Spotlight selects, plus those related to the
// disabled Raft rule.
func (t *Narrator) requestedSubjects() Subject {
	return t.Spotlight.subjects | ruleSubjects[status.RuleName(t.Assessment.Guarantees.Rule)]
}

// subjectsOf returns the requested subjects. If there are none, and captions are not hidden, it
// returns those that have come up in the cluster, and those in keep.
func (t *Narrator) subjectsOf(keep Subject) Subject {
	if t.TermsOnly {
		return 0
	}
	all := t.requestedSubjects()
	if all != 0 || t.Hidden&HideCaptions != 0 || t.Bodies == nil {
		return all
	}
	all = keep
	for i := range t.State.Nodes {
		// A real server's full disk is a condition, which has its own mark.
		if n := &t.State.Nodes[i]; n.Disk != (trace.Disk{}) && !t.Assessment.Source.RealTime {
			all |= SubjectDisk
		}
	}
	if t.Assessment.Config.Joint() {
		all |= SubjectMembers
	}
	for i := range t.Receipts {
		if r := &t.Receipts[i]; r.IsWrite() && r.MayRepeat() {
			all |= SubjectSerials
		}
	}
	return all
}

// RuleText returns the notice about the rule that is off or on again, or "" if there is none.
func (t *Narrator) RuleText() string {
	if t.Hidden&hideRule != 0 {
		return ""
	}
	if s := status.RuleOff.About(t.Assessment, status.Subject{}); s.Kind != nil {
		return t.word(s).Short
	}
	if name := t.Spotlight.Off; name != "" {
		return t.Pair("Rule off", ": ", status.RuleName(name))
	}
	if name := t.Spotlight.on; name != "" {
		return t.Pair("Rule on", ": ", status.RuleName(name))
	}
	return ""
}
