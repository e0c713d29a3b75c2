package panel

// This file keeps the requests of a busy live cluster from burying its episodes.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// A cluster is busy if it has more than busyRows rows about requests within busyWindow. That is
	// about 1.5 requests a second.
	busyRows   = 36
	busyWindow = 10 * raft.Second
	// When playback is not live, the other events of the last recentWindow are listed too.
	recentWindow = 2 * raft.Second
	// foldKey is the key of the row into which requests are folded.
	foldKey = "traffic"
)

// traffic counts the commits of a live cluster.
type traffic struct {
	since       raft.Time  // when the first request was committed, or 0
	commit      raft.Index // the commit index before that
	hasRequests bool       // since the last election
}

// classify marks the rows about requests. The commit of a new leader's empty entry is not one.
func (t *traffic) classify(r *Row, ev *trace.Event, before *trace.State) {
	switch {
	case ev.Body.Kind() == trace.KindNewHistory:
		*t = traffic{}
	case r.Icon == eventicon.Leader:
		t.hasRequests = false
	case r.Icon == eventicon.Client:
		r.traffic, t.hasRequests = true, true
	case r.Icon == eventicon.Commit:
		r.traffic = t.hasRequests
		if n := before.Node(r.Node); r.traffic && t.since == 0 && n != nil {
			t.since, t.commit = r.At, n.Commit
		}
	}
}

// isFoldable reports whether a row is about the request of another client.
func (r *Row) isFoldable() bool { return r.traffic && !r.own }

// quietFrom returns the index in b.rows[:end] from which requests are no longer folded.
func (b *Book) quietFrom(end int) int {
	var found []int // the indexes of foldable rows, newest first
	for i := end - 1; i >= 0 && len(found) < rowsShown+busyRows; i-- {
		if !b.rows[i].isFoldable() {
			continue
		}
		found = append(found, i)
		if n := len(found) - 1 - busyRows; n >= 0 && b.rows[found[n]].At-b.rows[i].At < busyWindow {
			return found[n] + 1
		}
	}
	if len(found) > rowsShown {
		return found[rowsShown] + 1
	}
	return 0
}

// trafficRows returns the visitor's requests, the latest requests of a quiet cluster, and one row
// for all others. In the past, such as in a replay, it also returns what has just happened.
func (b *Book) trafficRows(in *Input) (rows []EpisodeRow) {
	end := b.find(in.Ordinal)
	quiet := b.quietFrom(end)
	for i := end - 1; i >= 0 && len(rows) < 2*rowsShown; i-- {
		r := &b.rows[i]
		recent := !in.Clock.Live && !r.traffic && in.Clock.At-r.At < recentWindow
		isQuietRequest := r.traffic && i >= quiet
		isWorthListing := r.own || isQuietRequest || recent
		if isWorthListing && classOf(r.Icon)&in.Hidden == 0 {
			rows = append(rows, EpisodeRow{Row: r.after(in.Ordinal)})
		}
	}

	if folded := b.foldedRows(quiet, in.Ordinal); len(folded) > 0 {
		rows = append(rows, b.fold(folded))
	}
	slices.Reverse(rows)
	return rows
}

// foldedRows returns the newest foldable rows in b.rows[:end], as of the playback position k.
func (b *Book) foldedRows(end int, k uint64) (rows []Row) {
	for i := end - 1; i >= 0 && len(rows) < rowsShown; i-- {
		if b.rows[i].isFoldable() {
			rows = append(rows, b.rows[i].after(k))
		}
	}
	slices.Reverse(rows)
	return rows
}

func (b *Book) fold(rows []Row) EpisodeRow {
	t := &b.traffic
	row := Row{K: noEvent, At: rows[len(rows)-1].At, Icon: eventicon.Client,
		Text: "Requests from other clients"}
	for _, r := range slices.Backward(rows) {
		if r.Icon == eventicon.Commit && t.since > 0 && r.Last > t.commit+1 &&
			r.At >= t.since+raft.Second {
			span := r.At - t.since + raft.Second/2
			row.Icon, row.Text = eventicon.Commit, fmt.Sprintf("%d entries committed in %s",
				r.Last-t.commit, status.RoundSpan(span-span%raft.Second))
			break
		}
	}
	return EpisodeRow{Row: row, Key: foldKey}
}

// dropTraffic removes the requests of other clients from the older half of the book, so that the
// other rows last longer. It reports whether that has freed enough.
func (b *Book) dropTraffic() bool {
	half := b.rows[len(b.rows)/2]
	b.rows = slices.DeleteFunc(b.rows, func(r Row) bool { return r.K < half.K && r.isFoldable() })
	b.completeFrom = half.At
	return len(b.rows) <= rowLimit*3/4
}
