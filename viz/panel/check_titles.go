package panel

import (
	"cmp"
	"strings"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// hostCheckTitles has the promises behind the violations that the simulator or the lab reports.
var hostCheckTitles = map[string]string{
	"broken":      "A server can run and restart",
	"retention":   "Old data is removed in time",
	"appliedOnce": "A write takes effect only once",
	"expiry":      "Keys expire at the right time",
	"watch":       "Watches report every change",
	"versions":    "Servers of different versions agree",
	"startIndex":  "Start returns the right index",
}

// ruleTitles lists the violations that break a rule of their check, but not yet the promise in its
// title. A violation has no field for the rule, so a phrase of its text identifies it.
var ruleTitles = [...]struct{ check, phrase, title string }{
	{"votesKept", "but had saved term", "A vote is saved before it counts"},
	{"votesKept", "before its own vote was saved", "A vote is saved before it counts"},
	{"votesKept", "came back with", "Restarts keep the term and the vote"},
	{"commitRule", "but that entry is from term", "A majority does not commit an old entry"},
	{"committedStays", "nothing there that differs", "Only conflicting entries are removed"},
	{"configsOverlap", "while the one at", "One membership change at a time"},
	{"configsOverlap", "before an entry of its term", "Leaders commit before changing members"},
}

// titleOfRule returns the title of the rule that a violation breaks, or "" if the title of its
// check describes it.
func titleOfRule(v *trace.Violation) string {
	for _, r := range ruleTitles {
		if r.check == v.Check && strings.Contains(v.Text, r.phrase) {
			return r.title
		}
	}
	return ""
}

// titleOfOtherCheck returns the title of a check that is not in check.Properties. It returns the
// name if the check is unknown.
func titleOfOtherCheck(name string) string {
	for _, p := range check.LivenessProperties() {
		if p.Name == name {
			return p.Title
		}
	}
	return cmp.Or(hostCheckTitles[name], name)
}
