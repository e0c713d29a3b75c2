package panel

// For a live cluster and its recordings, the event list has one row for each episode of package
// history. traffic.go adds the rows about requests.

import (
	"fmt"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	maxEpisodeRows = 300
	// noEvent is the value of Row.K for a row whose event is not in the timeline.
	noEvent = ^uint64(0)
)

// EpisodeRow is a row of a live cluster's event list.
type EpisodeRow struct {
	Row
	Key     string    // set if the row can be expanded; see Book.AppendEpisode
	Title   string    // a sentence that precedes Text
	Episode bool      // the row is an episode, not a request
	Fault   bool      // see history.Episode.IsFault
	Replay  raft.Term // set for an election whose messages are in the timeline
}

// eventHistory holds the event history of a live cluster, and the episodes derived from it.
type eventHistory struct {
	ring history.Ring
	// received is set once the source has sent its own history. Until then, and in a recording of
	// release 0.10, the history is derived from the events.
	received bool

	// The remaining fields cache the episodes. The first five are the cache key: the state of
	// the connection, the version of the ring, and the playback position.
	isCutOff   bool
	version    uint64
	second     raft.Time
	next, last raft.Time // the times of the events around the position
	episodes   []*history.Episode
	rows       []EpisodeRow // one for each episode
	record     assessment.Record
}

func (c *eventHistory) observe(ev *trace.Event, epoch raft.Time, before *trace.State) {
	if e, ok := history.FromTrace(ev); ok {
		c.received = true
		c.ring.Merge([]history.Event{e}, 0)
	} else if !c.received && ev.At > 0 { // up to release 0.8, a replayed event has the time 0
		c.ring.Observe(ev, epoch+ev.At, before)
	}
}

// History returns all events of a live cluster's history.
func (b *Book) History() []history.Event {
	events, _ := b.history.ring.Since(0)
	return events
}

// UpdateEpisodes derives a live cluster's episodes up to a moment with the state s, and returns
// what they show about outages. isCutOff is set if the connection was lost at that moment. It
// reuses the last result for up to a second if no event has changed.
func (b *Book) UpdateEpisodes(now raft.Time, s *trace.State, isCutOff bool) *assessment.Record {
	c, epoch := &b.history, raft.Time(b.header.Epoch)
	changed, _ := c.ring.Since(c.version)
	isCached := changed == nil && now/raft.Second == c.second && c.last <= now && now < c.next
	if epoch == 0 || (isCached && isCutOff == c.isCutOff) {
		return &c.record
	}

	events, version := c.ring.Since(0)
	c.version, c.isCutOff = version, isCutOff
	c.second = now / raft.Second
	c.last = 0
	c.next = now + raft.Second
	for i := range events {
		// Event times are measured from 1970. Subtract epoch to compare them with the parameter
		// "now", which is measured from the cluster's time 0.
		if at := events[i].At - epoch; at <= now {
			c.last = at
		} else {
			c.next = min(c.next, at)
		}
	}

	viewpoint := history.Viewpoint{Now: epoch + now, State: s, Heartbeat: b.header.Heartbeat,
		Disconnected: isCutOff}
	c.episodes = history.Episodes(events, viewpoint)
	c.record = history.RecordOf(events, c.episodes, viewpoint, epoch)
	c.rows = c.rows[:0]
	for _, p := range c.episodes {
		c.rows = append(c.rows, b.episodeRow(p))
	}
	return &c.record
}

func (b *Book) episodeRow(p *history.Episode) EpisodeRow {
	row := EpisodeRow{Title: p.Title, Episode: true, Fault: p.IsFault()}
	first := p.Events[0]
	if p.Title != "" {
		row.Row = Row{K: noEvent, At: p.At - raft.Time(b.header.Epoch), Icon: p.Icon, Text: p.Text,
			Term: p.Term}
		// The episodes about two links of one server can begin with the same report.
		row.Key = fmt.Sprintf("%s %d %d %s", string(p.Kind), int64(p.Servers[0]), int64(p.At),
			wordlist.Servers(p.Peers))
	} else {
		row.Row = b.historyRow(first)
		var also []raft.NodeID
		for _, e := range p.Events[1:] {
			if e.Node != first.Node && e.Text == first.Text && !slices.Contains(also, e.Node) {
				also = append(also, e.Node)
			}
		}
		row.Also = wordlist.Servers(also)
	}
	return row
}

// historyRow returns the row of one event of the history. It is the book's own row, if it has one.
func (b *Book) historyRow(e *history.Event) Row {
	at := e.At - raft.Time(b.header.Epoch)
	row := Row{K: noEvent, At: at, Icon: e.Icon, Node: e.Node, Name: name(&b.header, e.Node),
		Text: e.Text, Section: e.Section, Term: e.Term, id: e.ID}
	if e.Last != 0 {
		row.Times = int(e.Times)
	}
	for _, own := range b.between(at-raft.Second, at+2*raft.Second) {
		if own.id == e.ID {
			row.K = own.K
		}
	}
	return row
}

// between returns the rows from one time to another.
func (b *Book) between(from, to raft.Time) []Row {
	first := sort.Search(len(b.rows), func(i int) bool { return b.rows[i].At >= from })
	end := sort.Search(len(b.rows), func(i int) bool { return b.rows[i].At > to })
	return b.rows[first:max(first, end)]
}

// buildEpisodes lists the episodes and the requests up to the playback position.
func (e *Events) buildEpisodes(in *Input) {
	b := in.Book
	b.UpdateEpisodes(in.Clock.At, in.State, in.CutOff && in.Clock.Live)
	c := &b.history
	first := max(len(c.rows)-maxEpisodeRows, 0)
	e.Reach = in.Clock.Start
	if first > 0 || (len(c.rows) > 0 && c.rows[0].At < e.Reach) {
		e.Reach = c.rows[first].At
	}
	for _, row := range c.rows[first:] {
		if row.Icon == eventicon.Leader && in.CanReplay != nil && in.CanReplay(row.Term) {
			row.Replay = row.Term
		}
		if classOf(row.Icon)&in.Hidden == 0 {
			e.Episodes = append(e.Episodes, row)
		}
	}
	for _, row := range b.trafficRows(in) {
		listed := func(o EpisodeRow) bool { return o.K == row.K }
		if row.K == noEvent || !slices.ContainsFunc(e.Episodes, listed) {
			k := sort.Search(len(e.Episodes), func(i int) bool { return e.Episodes[i].At > row.At })
			e.Episodes = slices.Insert(e.Episodes, k, row)
		}
	}
}

// AppendEpisode appends the events of the row with a key as JSON, oldest first. k is the playback
// position.
func (b *Book) AppendEpisode(dst []byte, key string, k uint64) []byte {
	w := &writer{b: dst, names: servernames.Of(&b.header)}
	w.open('{')
	writeRows(w, b.eventsOf(key, k))
	w.close('}')
	return w.b
}

func (b *Book) eventsOf(key string, k uint64) (rows []Row) {
	if key == foldKey {
		return b.foldedRows(b.quietFrom(b.find(k)), k)
	}
	i := slices.IndexFunc(b.history.rows, func(r EpisodeRow) bool { return r.Key == key })
	if i < 0 {
		return nil
	}
	p, epoch := b.history.episodes[i], raft.Time(b.header.Epoch)
	// The history lacks the votes, and the steps of a repair or of a change of members.
	for _, r := range b.between(p.From-epoch, p.Until-epoch) {
		if !r.traffic && r.K < k && p.Concerns(r.Node) && len(rows) < rowsShown {
			rows = append(rows, r.after(k))
		}
	}
	for _, e := range p.Events {
		if !slices.ContainsFunc(rows, func(r Row) bool { return r.id == e.ID && r.K != noEvent }) {
			row := b.historyRow(e)
			at := sort.Search(len(rows), func(i int) bool { return rows[i].At > row.At })
			rows = slices.Insert(rows, at, row)
		}
	}
	return rows
}

func (e *Events) writeEpisodes(w *writer) {
	numberAt(w, "reach", e.Reach)
	w.list("episodes")
	for i := range e.Episodes {
		r := &e.Episodes[i]
		w.open('{')
		r.writeFields(w)
		writeStrings(w, "key", r.Key, "title", r.Title)
		w.boolAt("episode", r.Episode)
		w.boolAt("fault", r.Fault)
		numberAt(w, "replay", r.Replay)
		w.close('}')
	}
	w.close(']')
}
