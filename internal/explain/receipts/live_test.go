package receipts_test

import (
	"math"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// liveWrite is a fixture for a write to a live server that uses the memory store. Tests set the
// server's state directly, so they can delay its events until after the response.
type liveWrite struct {
	t     *testing.T
	log   receipts.Log
	state trace.State
	k     uint64
}

var (
	liveEntry   = facts.Entry{Index: 2, Term: 1}
	liveRequest = trace.EventID{Node: trace.Supervisor, N: 1}
)

func sendLiveWrite(t *testing.T) *liveWrite {
	w := &liveWrite{t: t}
	w.serverReports(0, 0)
	w.observe(liveRequest, trace.Invoked{Node: 1, Op: "put", Key: "x", Value: "5"})
	return w
}

func (w *liveWrite) observe(id trace.EventID, body trace.Body) {
	w.log.Observe(w.k, &trace.Event{ID: id, Body: body}, &w.state)
	w.k++
}

func (w *liveWrite) serverReports(last, commit raft.Index) {
	server := trace.NodeState{ID: 1, Known: true, Alive: true, Store: "memory", Commit: commit}
	if last > 0 {
		server.Log.Runs = []trace.Run{{From: 1, To: last, Term: liveEntry.Term}}
	}
	w.state.Nodes = []trace.NodeState{server}
	w.observe(trace.EventID{Node: 1, N: w.k}, trace.Decided{})
}

func (w *liveWrite) respond(term raft.Term) {
	w.observe(trace.EventID{Node: trace.Supervisor, N: 2}, trace.Returned{Request: liveRequest,
		Outcome: raft.OutcomeOK, Index: liveEntry.Index, Term: term})
}

func (w *liveWrite) want(status receipts.Status) {
	w.t.Helper()
	if r := w.log.At(nil, math.MaxUint64, 0)[0]; r.Status != status || r.Entry() != liveEntry {
		w.t.Fatalf("got status %v and entry %+v, want %v and %+v", r.Status, r.Entry(), status, liveEntry)
	}
}

func TestAWriteIsNotLostIfItsResponsePrecedesItsEvents(t *testing.T) {
	w := sendLiveWrite(t)
	w.respond(liveEntry.Term)
	w.want(receipts.Confirmed)

	w.serverReports(0, 0) // from before the election
	w.want(receipts.Confirmed)
	w.serverReports(2, 2)
	w.want(receipts.Confirmed)

	w.serverReports(0, 0) // after a restart
	w.want(receipts.Lost)
}

// In recordings made by version 0.12 or earlier, the Returned event of a live write has no term.
func TestAMissingTermIsTakenFromTheCommittedEntry(t *testing.T) {
	w := sendLiveWrite(t)
	w.serverReports(2, 2)
	w.respond(0)
	w.want(receipts.Confirmed)

	w.serverReports(0, 0)
	w.want(receipts.Lost)
}

func TestAnsweredByIsSetIfTheEventArrivesAfterTheResponse(t *testing.T) {
	w := sendLiveWrite(t)
	w.respond(liveEntry.Term)

	for _, c := range []struct {
		op           string
		server, want raft.NodeID
	}{{"get", 3, 0}, {"put", 2, 2}} { // the get has the same index, but is not the write
		w.state.Requests = append(w.state.Requests, trace.Request{Node: c.server, Op: c.op,
			Index: liveEntry.Index, Outcome: raft.OutcomeOK})
		w.observe(trace.EventID{Node: c.server, N: 1}, trace.Answered{Outcome: raft.OutcomeOK,
			Request: trace.EventID{Node: c.server}, Index: liveEntry.Index, Term: liveEntry.Term})

		if got := w.log.At(nil, math.MaxUint64, 0)[0].AnsweredBy; got != c.want {
			t.Errorf("after %v answered a %s: got AnsweredBy %v, want %v", c.server, c.op, got, c.want)
		}
	}
}
