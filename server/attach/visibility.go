package attach

// This file separates what we fail to reach from what the members report. A member that we cannot
// reach is only "not visible from here"; package world draws no conclusion about the cluster from
// that. See raft/world/visibility.go for the verdicts.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

// The reasons for which a member is not polled at all.
const (
	reasonOtherHost  = "it is on a host that the command does not name"
	reasonSharedURL  = "it announces only a URL that other members announce too"
	reasonNoURL      = "it does not announce the URL of its API"
	reasonNotStarted = "it was added and has not started yet"
)

// leaderReport is what the leader currently reports about another member.
type leaderReport string

const (
	reportNone     leaderReport = "" // no leader reports on the member, or the report is stale
	reportActive   leaderReport = trace.ReportedActive
	reportBehind   leaderReport = trace.ReportedBehind
	reportInactive leaderReport = trace.ReportedInactive
)

// current reports whether the leader is in contact with the member, so that what it says about the
// member's state is up to date.
func (r leaderReport) current() bool { return r == reportActive || r == reportBehind }

// visibility is what is known about our own view of one member.
type visibility struct {
	reason, remedy string // reason is empty while the member answers us
	report         leaderReport
	sent           []trace.Fact // the facts that viewers have; nil before the first event
}

// memberFlag returns the remedy for a member that is not reachable at the URL that it announces.
func memberFlag(name string) string {
	return "add --member " + cmp.Or(name, "NAME") + "=URL to the command"
}

// nameURL returns the remedy for a member on a host that the command does not name.
func nameURL(url string) string { return "add " + url + " to the command" }

// notVisibleLine returns the line for the terminal, to be printed after the member's name.
func notVisibleLine(reason, remedy string) string {
	if remedy == "" {
		return "is not visible from here: " + reason
	}
	return "is not visible from here: " + reason + "; " + remedy
}

// sharedURLs returns the URLs that more than one member announces, both as they were written and as
// ReadURL normalizes them. Such a URL belongs to a load balancer and identifies no member.
// announced has one slice for each member.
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

// notVisible records that we cannot reach a member or do not poll it, and returns the events for
// what has changed. The remedy names the flag that would help, and may be empty.
//
// If we started the members or proxy their traffic, the network cannot be the cause, so a member
// that stops answering is reported as not responding instead.
func (p *picture) notVisible(id raft.NodeID, reason, remedy string) []trace.Event {
	polled := reason != reasonOtherHost && reason != reasonSharedURL && reason != reasonNoURL
	if p.ours && polled {
		if p.down(id) {
			return nil
		}
		return slices.Concat(p.visible(id), p.excuse(id, reason), p.lose(id))
	}
	v := p.visibilityOf(id)
	v.reason, v.remedy = cmp.Or(reason, "it does not answer"), remedy
	events := p.publish(id)
	if id == p.reporter {
		events = append(events, p.dropReports()...)
	}
	return events
}

// visible records that a member has answered us, and returns the events for what has changed.
func (p *picture) visible(id raft.NodeID) []trace.Event {
	v := p.visibilityOf(id)
	v.reason, v.remedy = "", ""
	return p.publish(id)
}

// reported records what the leader currently reports about a member, and returns the events for
// what has changed. Viewers only get the report while the member is not visible.
func (p *picture) reported(id raft.NodeID, report leaderReport) []trace.Event {
	v := p.visibilityOf(id)
	if v.report = report; v.reason == "" {
		return nil
	}
	return p.publish(id)
}

// dropReports withdraws all reports of the leader, because it no longer leads or no longer answers.
func (p *picture) dropReports() (events []trace.Event) {
	p.reporter = 0
	clear(p.lagging)
	for _, id := range slices.Sorted(maps.Keys(p.visibility)) {
		events = append(events, p.reported(id, reportNone)...)
	}
	return events
}

func (p *picture) visibilityOf(id raft.NodeID) *visibility {
	if p.visibility[id] == nil {
		p.visibility[id] = &visibility{}
	}
	return p.visibility[id]
}

// publish returns the events that bring viewers up to date with the visibility of a member. If
// neither the member nor the leader reports its state any more, that state is marked as stale.
func (p *picture) publish(id raft.NodeID) (events []trace.Event) {
	v := p.visibility[id]
	facts := []trace.Fact{{Name: trace.FactNotVisible, Value: v.reason},
		{Name: trace.FactRemedy, Value: v.remedy}, {Name: trace.FactReported}}
	if v.reason != "" {
		facts[2].Value = string(v.report)
	}
	if !slices.Equal(facts, v.sent) {
		v.sent = facts
		ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, How: trace.Sampled,
			Body: trace.Measured{Node: id, Facts: facts}}
		if d := p.drawn[id]; d != nil {
			world.Apply(&d.state, nil, &ev)
		}
		events = append(events, ev)
	}
	if v.reason != "" && !v.report.current() {
		events = append(events, p.lose(id)...)
	}
	return events
}
