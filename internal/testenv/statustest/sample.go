package statustest

import (
	"errors"
	"io"
	"math"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Statements returns all statements of the given kinds that the table allows at a moment, whether
// or not a surface shows them.
func Statements(a *assessment.Assessment, kinds []*status.Kind) (all []status.Statement) {
	subjects := subjectsOf(a)
	for _, k := range kinds {
		for _, subject := range subjects[k.Scope()] {
			if s := k.About(a, subject); s.Kind != nil {
				all = append(all, s)
			}
		}
	}
	return all
}

func subjectsOf(a *assessment.Assessment) map[status.Scope][]status.Subject {
	subjects := map[status.Scope][]status.Subject{status.OfCluster: {{}}}
	add := func(scope status.Scope, s status.Subject) {
		subjects[scope] = append(subjects[scope], s)
	}

	for i := range a.Servers {
		s := &a.Servers[i]
		add(status.OfServer, status.Subject{Server: s})
		for _, e := range entriesOf(a, s) {
			add(status.OfEntry, status.Subject{Server: s, Entry: e})
		}
		for _, f := range append(a.FaultsAround(s), a.Blame(s)...) {
			add(status.OfFault, status.Subject{Server: s, Fault: &f})
		}
		if s.Config.Joint() {
			add(status.OfVoters, status.Subject{Server: s, Side: s.Config.Voters})
			add(status.OfVoters, status.Subject{Server: s, Side: s.Config.Outgoing})
		}
	}

	for i := range a.Conditions {
		add(status.OfCondition, status.Subject{Condition: &a.Conditions[i]})
	}
	for i := range a.Distances {
		add(status.OfCondition, status.Subject{Condition: &a.Distances[i]})
	}
	for _, requests := range [][]assessment.Request{a.Requests, a.Others} {
		for i := range requests {
			add(status.OfRequest, status.Subject{Request: &requests[i]})
		}
	}

	var sides facts.Sides
	sides.SplitBy(len(a.Servers), func(i, j int) bool {
		return a.Linked(&a.Servers[i], &a.Servers[j])
	})
	for side := 0; side < sides.Count && sides.Count > 1; side++ {
		var ids []raft.NodeID
		for i := range a.Servers {
			if sides.Of[i] == side {
				ids = append(ids, a.Servers[i].ID)
			}
		}
		add(status.OfSide, status.Subject{Side: ids})
	}
	return subjects
}

// entriesOf returns the entries that are worth asking a server about: a leader's entries around its
// commit index, and for the others the leader's last entry.
func entriesOf(a *assessment.Assessment, s *assessment.Server) (entries []assessment.Entry) {
	indexes, owner := []raft.Index{s.Last.Index}, s
	if s.Leads() {
		indexes = append(indexes, s.Commit, s.Commit+1, s.Last.Index+1)
	} else if a.Leader != nil {
		indexes, owner = []raft.Index{a.Leader.Last.Index}, a.Leader
	}
	for _, index := range indexes {
		if e := owner.At(index); e.Term != 0 || (s.Leads() && index > s.Last.Index) {
			entries = append(entries, e)
		}
	}
	return entries
}

// CheckReasons returns an error for each answer of a moment that does not give the reason.
func CheckReasons(o *Oracle, a *assessment.Assessment) (errs []error) {
	check := func(question string, about raft.NodeID, answer status.Answer) {
		if err := o.CheckReason(question, about, &answer); err != nil {
			errs = append(errs, err)
		}
	}
	check(Headline, 0, status.Headline(a, false))
	check(Headline, 0, status.Headline(a, true))
	for _, question := range []string{status.AskLeader, status.AskCommit, status.AskRead} {
		check(question, 0, status.Why(a, question, 0))
	}
	for i := range a.Servers {
		id := a.Servers[i].ID
		check(status.AskWin, id, status.Why(a, status.AskWin, uint64(id)))
	}
	return errs
}

// CheckRun checks all statements and answers at each moment of a random run. engine is as for
// NewRun. It reports only the first false statement of each kind, and the first moment with a
// wrong reason.
func CheckRun(t testing.TB, seed uint64, engine func(*sim.Config)) {
	run := NewRun(t, seed, engine)
	reader, failed := NewReader(t, run), map[*status.Kind]bool{}
	var previous status.Answer
	for range run.Moments(reader) {
		a := reader.Assess()
		errs := CheckReasons(run.Oracle, a)

		// During playback, the page keeps what is still true of the previous headline.
		kept := previous.Again(a)
		if slices.ContainsFunc(kept.Facts, isBlamed) {
			errs = append(errs, run.CheckReason(Headline, 0, &kept))
		} else {
			title := reason{run.present(), Headline, []status.Statement{kept.Title}}
			errs = append(errs, title.checkOrder())
		}
		previous = status.Headline(a, true)

		if err := errors.Join(errs...); err != nil && !failed[nil] {
			failed[nil] = true
			t.Errorf("%v: %v", run, err)
		}

		for _, s := range Statements(a, status.Kinds()) {
			if err := run.Check(s); err != nil && !failed[s.Kind] {
				failed[s.Kind] = true
				t.Errorf("%v: %v", run, err)
			}
		}
	}
}

// Reader is a Viewer without a page.
type Reader struct {
	t        testing.TB
	source   trace.Source
	state    trace.State
	receipts receipts.Log
	history  assessment.History
	buffer   [256]trace.Event
	events   uint64
	now      raft.Time
	observe  func(*trace.Event) // is called after each event, unless it is nil
}

// NewReader returns a Reader of a source that has not run yet.
func NewReader(t testing.TB, source trace.Source) *Reader {
	r := &Reader{t: t, source: source}
	r.history.WatchGaps(new(source.Header()))
	return r
}

// Seek implements Viewer.
func (r *Reader) Seek(at raft.Time) {
	for more := true; more; {
		events, reached, err := r.source.Next(at, r.buffer[:0])
		if err != nil && !errors.Is(err, io.EOF) {
			r.t.Fatal(err)
		}
		for i := range events {
			r.take(&events[i])
		}
		r.now, more = max(reached, r.now), err == nil && (reached < at || len(events) > 0)
	}
}

func (r *Reader) take(ev *trace.Event) {
	r.history.Before(r.events, ev, &r.state)
	world.Apply(&r.state, nil, ev)
	r.history.After(r.events, ev, &r.state)
	r.receipts.Observe(r.events, ev, &r.state)
	r.events, r.now = r.events+1, max(r.now, ev.At)
	if r.observe != nil {
		r.observe(ev)
	}
}

// Do implements Viewer.
func (r *Reader) Do(c trace.Command) {
	_ = r.source.Do(c) // the simulator may refuse a random command
	r.Seek(r.now)
}

// Assess returns the assessment of the newest moment.
func (r *Reader) Assess() *assessment.Assessment { return r.assess(&assessment.Record{}, false) }

// assess is like Assess, for a viewer of a live cluster that has the servers' record of outages.
func (r *Reader) assess(record *assessment.Record, isDisconnected bool) *assessment.Assessment {
	header := r.source.Header()
	a := new(assessment.Assessor).Assess(assessment.Input{State: &r.state, Header: &header,
		Now: r.now, Receipts: r.receipts.At(nil, r.events, r.now), History: &r.history,
		Ordinal: math.MaxUint64, Disconnected: isDisconnected})
	if a.Source.RealTime {
		a.MeasureOutages(&r.state, record)
	}
	return a
}
