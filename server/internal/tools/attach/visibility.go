package attach

// This file distinguishes members that this program cannot reach from members that the cluster
// reports as failed. An unreachable member is only marked "not visible from here", and package
// world draws no conclusion about the cluster's health from that. See
// internal/traces/world/visibility.go.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The reasons why a member is not polled at all.
const (
	reasonOtherHost  = "it is on a host that the command does not name"
	reasonSharedURL  = "it announces only a URL that other members announce too"
	reasonNoURL      = "it does not announce the URL of its API"
	reasonNotStarted = "it was added and has not started yet"
)

// leaderReport is the leader's current assessment of another member: active, behind or inactive.
type leaderReport string

const (
	reportNone     leaderReport = "" // there is no leader, or its report is stale
	reportActive   leaderReport = trace.ReportedActive
	reportBehind   leaderReport = trace.ReportedBehind
	reportInactive leaderReport = trace.ReportedInactive
)

// current reports whether the leader is in contact with the member. If so, the leader's information
// about that member is up to date.
func (r leaderReport) current() bool { return r == reportActive || r == reportBehind }

// visibility tracks whether this program can poll a member, and if not, why.
type visibility struct {
	reason, remedy string // reason is empty while the member responds
	report         leaderReport
	sent           []trace.Fact // the facts last published; nil before the first event
}

// memberFlag returns the hint for a member that is not reachable at its advertised URL.
func memberFlag(name string) string {
	return "add --member " + cmp.Or(name, "NAME") + "=URL to the command"
}

// nameURL returns the hint for a member whose host does not appear on the command line.
func nameURL(url string) string { return "add " + url + " to the command" }

// notVisibleLine formats the terminal message for a member that cannot be polled. The caller
// prints the member's name before it.
func notVisibleLine(reason, remedy string) string {
	if remedy == "" {
		return "is not visible from here: " + reason
	}
	return "is not visible from here: " + reason + "; " + remedy
}

// sharedURLs returns the set of URLs that more than one member advertises, in both their original
// and their normalized form. Such a URL belongs to a load balancer and does not identify a member.
// announced has one slice of URLs per member.
func sharedURLs(announced [][]string) map[string]bool {
	normal := func(written string) string {
		if at, err := ReadURL(written, false); err == nil {
			return at
		}
		return written
	}
	first, shared := map[string]int{}, map[string]bool{}
	for member, urls := range announced {
		for _, written := range urls {
			at := normal(written)
			if other, seen := first[at]; !seen {
				first[at] = member
			} else if other != member && at != "" {
				shared[at] = true
			}
		}
	}
	for _, written := range slices.Concat(announced...) {
		if shared[normal(written)] {
			shared[written] = true
		}
	}
	return shared
}

// notVisible records that a member is unreachable or is not polled, and returns the resulting
// events. remedy is an optional hint, such as a flag to add.
//
// If this program started the members or proxies their traffic, the network cannot be the cause, so
// the member is reported as not responding instead.
func (p *model) notVisible(id raft.NodeID, reason, remedy string) []trace.Event {
	polled := reason != reasonOtherHost && reason != reasonSharedURL && reason != reasonNoURL
	if p.managed && polled {
		if p.down(id) {
			return nil
		}
		return slices.Concat(p.visible(id), p.setDownReason(id, reason), p.markSilent(id))
	}
	v := p.visibilityOf(id)
	v.reason, v.remedy = cmp.Or(reason, "it does not answer"), remedy
	events := p.publish(id)
	if id == p.reporter {
		events = append(events, p.dropReports()...)
	}
	return events
}

// visible records that a member has responded, and returns the resulting events.
func (p *model) visible(id raft.NodeID) []trace.Event {
	v := p.visibilityOf(id)
	v.reason, v.remedy = "", ""
	return p.publish(id)
}

// reported records the leader's current report about a member, and returns the resulting events.
// The report is only published while the member itself cannot be polled.
func (p *model) reported(id raft.NodeID, report leaderReport) []trace.Event {
	v := p.visibilityOf(id)
	v.report = report
	if v.reason == "" {
		return nil
	}
	return p.publish(id)
}

// dropReports discards the leader's reports about all members. It is called when the leader steps
// down or stops responding.
func (p *model) dropReports() (events []trace.Event) {
	p.reporter = 0
	clear(p.lagging)
	for _, id := range slices.Sorted(maps.Keys(p.visibility)) {
		events = append(events, p.reported(id, reportNone)...)
	}
	return events
}

func (p *model) visibilityOf(id raft.NodeID) *visibility {
	if p.visibility[id] == nil {
		p.visibility[id] = &visibility{}
	}
	return p.visibility[id]
}

// publish returns the events that update a member's visibility in the UI. If neither the member nor
// the leader reports the member's state any more, that state is marked as stale.
func (p *model) publish(id raft.NodeID) (events []trace.Event) {
	v := p.visibility[id]
	facts := []trace.Fact{{Name: trace.FactNotVisible, Value: v.reason},
		{Name: trace.FactRemedy, Value: v.remedy}, {Name: trace.FactReported}}
	if v.reason != "" {
		facts[2].Value = string(v.report)
	}
	if !slices.Equal(facts, v.sent) {
		v.sent = facts
		events = p.annotate(id, trace.Measured{Node: id, Facts: facts})
	}
	if v.reason != "" && !v.report.current() {
		events = append(events, p.markSilent(id)...)
	}
	return events
}
