package observation

// This file reports what a server's clients experience, whatever the cause: a server that is not
// ready, and requests that fail.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

const (
	// minProblemTime is how long a server must have a problem before that is reported. A server is
	// briefly not ready during every election and after every start.
	minProblemTime = 2 * raft.Second
	// maxReasonBytes limits the reason of a problem.
	maxReasonBytes = 200

	// Failures are counted within failureWindow. They are reported if there are at least
	// minFailures, they make up at least minFailedPercent of the requests, and they span at least
	// minFailureSpan. A change of leader causes a shorter burst.
	failureWindow    = 10 * raft.Second
	minFailures      = 3
	minFailedPercent = 5
	minFailureSpan   = raft.Second
)

// Requests counts the requests of clients that a server has completed since the previous report.
type Requests struct {
	All int64
	// Failed counts those that were valid, and were refused or got no result.
	Failed int64
	Why    string // the error of the latest one that failed
}

// add adds the requests of a later sample.
func (r *Requests) add(later Requests) {
	r.All += later.All
	r.Failed += later.Failed
	if later.Failed > 0 {
		r.Why = later.Why
	}
}

// ongoing is a problem with the times of its first and its latest evidence.
type ongoing struct {
	Problem
	since, last raft.Time
}

// trackProblems adds a start time to each current problem. One that is also in previous keeps its
// start time, and a new one starts now.
func trackProblems(now raft.Time, previous []ongoing, current []Problem) (all []ongoing) {
	for _, p := range current {
		since := now
		i := slices.IndexFunc(previous, func(o ongoing) bool { return o.Kind == p.Kind })
		if i >= 0 {
			since = previous[i].since
		}
		all = append(all, ongoing{p, since, now})
	}
	return all
}

// shortReason removes the advice that follows a semicolon in an error message, and limits the rest.
func shortReason(why string) string {
	why, _, _ = strings.Cut(why, clauseSeparator)
	return strings.ToValidUTF8(why[:min(len(why), maxReasonBytes)], "")
}

// requestSample holds the requests that were completed before one report.
type requestSample struct {
	Requests
	at raft.Time
}

// failures decides whether a server keeps failing one kind of request.
type failures struct {
	samples []requestSample // within failureWindow, oldest first
	// reportedSince is the time of the first failure while they are reported, and otherwise 0.
	reportedSince raft.Time
}

// add records a sample. It returns the problem, and whether there is one.
func (f *failures) add(now raft.Time, kind condition.Kind, sample Requests) (ongoing, bool) {
	f.samples = slices.DeleteFunc(f.samples, func(s requestSample) bool {
		return now-s.at >= failureWindow
	})
	if sample.All > 0 {
		f.samples = append(f.samples, requestSample{sample, now})
	}

	var sum Requests
	var first, last raft.Time
	for _, s := range f.samples {
		sum.add(s.Requests)
		if s.Failed > 0 {
			first, last = cmp.Or(first, s.at), s.at
		}
	}

	percent := min(100*sum.Failed/max(sum.All, 1), 99) // "at least 100 %" would read oddly
	isSustained := f.reportedSince != 0 || last-first >= minFailureSpan
	if sum.Failed < minFailures || percent < minFailedPercent || !isSustained {
		f.reportedSince = 0
		return ongoing{}, false
	}

	f.reportedSince = cmp.Or(f.reportedSince, first)
	rounded := percent - percent%minFailedPercent // so that the report changes less often
	problem := Problem{Kind: kind, Why: sum.Why, Percent: rounded, Window: failureWindow}
	return ongoing{problem, f.reportedSince, last}, true
}

// reportProblems sets r.Problems.
func (g *Group) reportProblems(now raft.Time, state *GroupState, r *Report) {
	g.problems = trackProblems(now, g.problems, state.Problems)

	g.reported = g.reported[:0]
	for _, p := range g.problems {
		if now-p.since >= minProblemTime {
			g.reported = append(g.reported, p)
		}
	}
	g.reportFailures(now, condition.WritesFail, state.Writes, &g.failedWrites,
		&g.Process.otherWrites)
	g.reportFailures(now, condition.ReadsFail, state.Reads, &g.failedReads, &g.Process.otherReads)

	for i := range g.reported {
		p := &g.reported[i]
		p.Why = shortReason(p.Why)
		p.For = age(now, p.since)
		r.Problems = append(r.Problems, p.Problem)
	}
}

// reportFailures adds a sample of one kind of request, and reports its failures if they persist.
// Most viewers watch the first group, so the other groups pass on their failures through shared.
func (g *Group) reportFailures(now raft.Time, kind condition.Kind, sample Requests, own *failures,
	shared *Requests) {
	if !g.Additional {
		sample.add(*shared)
		*shared = Requests{}
	}
	if p, found := own.add(now, kind, sample); found {
		g.reported = append(g.reported, p)
	}

	// The requests of a group without failures would hide those of the first group.
	hasFailures := slices.ContainsFunc(own.samples, func(s requestSample) bool {
		return s.Failed > 0
	})
	if g.Additional && hasFailures {
		shared.add(sample)
	}
}
