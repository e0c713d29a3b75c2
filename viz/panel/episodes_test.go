package panel

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// liveBook writes the events of a live cluster into a book.
type liveBook struct {
	*Book
	state trace.State
	k     uint64
	index raft.Index
}

// newLiveBook returns a book in which S1 has won term 1 after one second, with the vote of S2.
func newLiveBook() *liveBook {
	b := &liveBook{Book: NewBook(trace.Header{Kind: trace.Live, Epoch: 1.8e15})}
	b.state.Nodes = []trace.NodeState{{ID: 1, Boot: 1, Known: true, Alive: true},
		{ID: 2, Boot: 1, Known: true, Alive: true}}
	b.note(raft.Second, 2, raft.Note{Kind: raft.NoteVoteGranted, Term: 1, Peer: 1})
	b.note(0, 1, raft.Note{Kind: raft.NoteBecameLeader, Term: 1, Count: 2})
	return b
}

func (b *liveBook) note(after raft.Time, id raft.NodeID, n raft.Note) {
	b.add(after, id, trace.Decided{Note: n})
}

func (b *liveBook) add(after raft.Time, id raft.NodeID, body trace.Body) {
	ev := trace.Event{ID: trace.EventID{Node: id, Boot: 1, N: b.k + 1}, At: b.state.At + after, Body: body}
	b.Write(b.k, &ev, &b.state)
	world.Apply(&b.state, nil, &ev)
	b.Observe(&ev, &b.state)
	b.k++
}

func (b *liveBook) write(count int, interval raft.Time) {
	for range count {
		b.index++
		b.note(interval, 1, raft.Note{Kind: raft.NoteCreated, Why: raft.WhyProposed, Term: 1,
			From: b.index, To: b.index})
		b.note(0, 1, raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhyQuorumSaved,
			Index: b.index, LogTerm: 1, Count: 2})
	}
}

func (b *liveBook) list() []EpisodeRow {
	var e Events
	e.build(&Input{Header: b.header, Book: b.Book, State: &b.state, Ordinal: b.k,
		Clock: Clock{At: b.state.At, Live: true}})
	return e.Episodes
}

func TestAQuietClusterListsEachWrite(t *testing.T) {
	b := newLiveBook()
	b.write(10, raft.Second)
	if rows := b.list(); len(rows) != 21 || rows[0].Title != "S1 won term 1." {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestAnElectionAndItsVotesOutlastAnyTraffic(t *testing.T) {
	b := newLiveBook()
	b.write(2*rowLimit, 2*raft.Millisecond)
	rows := b.list()
	if len(rows) != 2 || rows[0].Title != "S1 won term 1." ||
		rows[1].Text != "32768 entries committed in 66 s" {
		t.Fatalf("the rows are %+v", rows)
	}
	if events := b.eventsOf(rows[0].Key, b.k); len(events) != 2 ||
		!strings.Contains(events[0].Text, "votes for S1") || events[1].K != 1 {
		t.Errorf("the election opens to %+v", events)
	}
	if events := b.eventsOf(rows[1].Key, b.k); len(events) != rowsShown || events[rowsShown-1].K != b.k-1 {
		t.Errorf("the requests open to %d rows", len(events))
	}
	b.write(2, 20*raft.Second)
	if rows := b.list(); len(rows) != 6 {
		t.Errorf("after the load has ended, the rows are %+v", rows)
	}
}

func TestTheVisitorsRequestIsNotFolded(t *testing.T) {
	b := newLiveBook()
	b.write(1, raft.Millisecond)
	b.rows[len(b.rows)-1].own = true
	own := b.k - 1
	b.write(2*rowLimit, raft.Millisecond)
	if rows := b.list(); !slices.ContainsFunc(rows, func(r EpisodeRow) bool { return r.K == own }) {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestTwoLinksThatFailInOneReportHaveTheirOwnKeys(t *testing.T) {
	b := newLiveBook()
	b.state.At = 100 * raft.Second
	at := raft.Time(b.header.Epoch) + 10*raft.Second
	for peer, length := range map[raft.NodeID]raft.Time{2: 5 * raft.Second, 3: 50 * raft.Second} {
		b.history.ring.Merge([]history.Event{{ID: [3]uint64{1, 1, 99}, Node: 1, Peer: peer, Revision: 1,
			Kind: history.KindOf(condition.LinkDown), At: at, Until: at + length, Text: peer.String()}}, 0)
	}

	var opened []string
	for _, row := range b.list()[1:] {
		for _, event := range b.eventsOf(row.Key, b.k) {
			opened = append(opened, row.Title+" "+event.Text)
		}
	}
	slices.Sort(opened)
	if want := []string{"S1 could not reach S2. S2", "S1 could not reach S3. S3"}; !slices.Equal(opened, want) {
		t.Errorf("the rows open to %q, want %q", opened, want)
	}
}

func TestALaneEndsAtTheLastEventAndSkipsAGap(t *testing.T) {
	const s = raft.Second
	b := newLiveBook()
	b.write(1, s)
	b.write(1, 20*s)
	b.add(s, trace.FirstHub, trace.Silent{Node: 1})

	var v View
	Build(&v, &Input{Header: b.header, Book: b.Book, State: &b.state, Ordinal: b.k,
		Clock: Clock{At: 25 * s, Edge: 25 * s, Live: true}, Silent: []assessment.Gap{{From: 2 * s, To: 21 * s}}})
	var led []Stint
	for _, span := range v.Lanes.Nodes[slices.IndexFunc(v.Lanes.Nodes, func(l Lane) bool { return l.ID == 1 })].Spans {
		if span.Kind == SpanLeader {
			led = append(led, Stint{span.From, span.To})
		}
	}
	if want := []Stint{{s, 2 * s}, {21 * s, 22 * s}}; !slices.Equal(led, want) {
		t.Errorf("S1 is shown as the leader during %v, want %v", led, want)
	}
}
