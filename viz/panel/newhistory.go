package panel

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// newHistoryShown is how long the explanation of the cluster's state mentions a new history.
const newHistoryShown = 30 * raft.Second

// historyStart returns the row of the last trace.NewHistory before the k-th event, or the zero Row.
func (b *Book) historyStart(k uint64) Row {
	for _, r := range slices.Backward(b.histories) {
		if r.K < k {
			return r
		}
	}
	return Row{}
}

// explainHistory adds to why that a new history began shortly before the playback position.
func (b *Book) explainHistory(why *Why, in *Input) {
	if r := b.historyStart(in.Ordinal); r.Text != "" && in.Clock.At < r.At+newHistoryShown {
		why.Text = r.Text + ". " + why.Text
	}
}
