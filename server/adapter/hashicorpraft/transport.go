package hashicorpraft

import (
	"io"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// transport wraps a raft.Transport to record the node's RPCs.
type transport struct {
	raft.Transport
	observer *observer
	rpcs     chan raft.RPC
}

// preVoting is a transport that also implements raft.WithPreVote. The library uses pre-vote only if
// its transport implements that interface.
type preVoting struct {
	*transport
	preVoter raft.WithPreVote
}

func (w *observer) transport(inner raft.Transport) raft.Transport {
	t := &transport{inner, w, make(chan raft.RPC)}
	go t.consume()
	if preVoter, ok := inner.(raft.WithPreVote); ok {
		return &preVoting{t, preVoter}
	}
	return t
}

// Close implements raft.WithClose.
func (t *transport) Close() error {
	t.observer.stop()
	if c, ok := t.Transport.(raft.WithClose); ok {
		return c.Close()
	}
	return nil
}

// send records an outgoing request and returns the ID of its event. The ID is zero if no client is
// subscribed.
func (w *observer) send(to raft.ServerID, command any) (sent trace.EventID) {
	w.record(func() {
		w.pollIndexes()
		id := number(to)
		switch c := command.(type) {
		case *raft.RequestPreVoteRequest:
			if w.campaigning && w.lastPreVote != c {
				w.lastPreVote = c // all members get the same request; record the pre-vote once
				w.Note(core.Note{Kind: core.NoteBecamePreCand, Why: core.WhyElectionTimeout,
					Term: core.Term(c.Term)})
				w.Note(core.Note{Kind: core.NoteVoteCounted, Term: core.Term(c.Term), Peer: w.ID,
					Pre: true, Count: 1})
			}
		case *raft.InstallSnapshotRequest:
			w.Note(core.Note{Kind: core.NoteSnapshotOffered, Peer: id,
				Index: core.Index(c.LastLogIndex), LogTerm: core.Term(c.LastLogTerm),
				Size: uint64(c.Size)})
		case *raft.TimeoutNowRequest:
			w.Note(core.Note{Kind: core.NoteTransferSent, Peer: id,
				Index: w.State().Log.Last().Index})
		case *raft.AppendEntriesRequest:
			if k := len(c.Entries); k > 0 {
				w.next[id] = core.Index(c.Entries[k-1].Index) + 1
			}
		}
		if w.Heard() {
			m, size := w.request(w.id, to, command)
			if m.Term == 0 {
				m.Term = w.State().Term
			}
			sent = w.Send(m, size)
		}
	})
	return sent
}

// recordResponse records the response to a request, or records the request as dropped if the RPC
// failed.
func (w *observer) recordResponse(sent trace.EventID, from raft.ServerID, command, response any,
	err error) {
	w.record(func() {
		h, ok := response.(raft.WithRPCHeader)
		if err != nil && (!ok || len(h.GetRPCHeader().ID) == 0) {
			if !sent.None() {
				w.Tell(trace.Dropped{Msg: sent, Why: trace.DropClosed})
			}
			return
		}
		if !sent.None() {
			if m := w.reply(from, w.id, command, response); m.Body != nil {
				w.Receive(m)
			}
		}
		switch a := response.(type) {
		case *raft.AppendEntriesResponse:
			w.progress(number(from), command.(*raft.AppendEntriesRequest), a)
		case *raft.RequestVoteResponse:
			term := command.(*raft.RequestVoteRequest).Term
			w.ballot(number(from), core.Term(term), false, a.Granted)
		case *raft.RequestPreVoteResponse:
			term := command.(*raft.RequestPreVoteRequest).Term
			w.ballot(number(from), core.Term(term), true, a.Granted)
		}
	})
}

// progress records a follower's new match index from its append response, if this node is the
// leader.
func (w *observer) progress(peer core.NodeID, c *raft.AppendEntriesRequest,
	a *raft.AppendEntriesResponse) {
	s := w.State()
	match := core.Index(c.PrevLogEntry) + core.Index(len(c.Entries))
	last := s.Log.Last().Index
	if s.Role != core.Leader || core.Term(c.Term) != s.Term || !a.Success || match == 0 ||
		match > last {
		return
	}
	for _, p := range s.Progress {
		if p.Peer == peer && p.Match >= match && p.State == core.Replicate {
			return
		}
	}
	w.Note(core.Note{Kind: core.NoteProgress, Peer: peer, State: core.Replicate, Match: match,
		Next: min(max(w.next[peer], match+1), last+1)})
}

// ballot records a vote or pre-vote response if this node is still campaigning for that term.
func (w *observer) ballot(voter core.NodeID, term core.Term, pre, granted bool) {
	s := w.State()
	awaitsPreVote := pre && s.Role == core.PreCandidate && term == s.Term+1
	awaitsVote := !pre && s.Role == core.Candidate && term == s.Term
	isCampaigning := awaitsPreVote || awaitsVote
	if !isCampaigning {
		return
	}

	if !granted {
		w.Note(core.Note{Kind: core.NoteVoteDenied, Term: term, Peer: voter, Pre: pre})
		return
	}

	count := uint32(1)
	for _, b := range s.Tally {
		if b.Granted && b.Peer != voter {
			count++
		}
	}
	w.Note(core.Note{Kind: core.NoteVoteCounted, Term: term, Peer: voter, Pre: pre, Count: count})
}

func (t *transport) AppendEntries(id raft.ServerID, at raft.ServerAddress,
	c *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	sent, response := t.observer.send(id, c), raft.AppendEntriesResponse{}
	err := t.Transport.AppendEntries(id, at, c, &response)
	t.observer.recordResponse(sent, id, c, &response, err)
	// The library reuses *a across requests, so after a failed RPC *a could still hold an earlier
	// response. The RPC therefore fills a fresh value, which is recorded and then copied to *a.
	*a = response
	return err
}

func (t *transport) RequestVote(id raft.ServerID, at raft.ServerAddress,
	c *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	sent := t.observer.send(id, c)
	err := t.Transport.RequestVote(id, at, c, a)
	t.observer.recordResponse(sent, id, c, a, err)
	return err
}

func (t *preVoting) RequestPreVote(id raft.ServerID, at raft.ServerAddress,
	c *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	sent := t.observer.send(id, c)
	err := t.preVoter.RequestPreVote(id, at, c, a)
	t.observer.recordResponse(sent, id, c, a, err)
	return err
}

func (t *transport) InstallSnapshot(id raft.ServerID, at raft.ServerAddress,
	c *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	sent := t.observer.send(id, c)
	err := t.Transport.InstallSnapshot(id, at, c, a, data)
	t.observer.recordResponse(sent, id, c, a, err)
	return err
}

func (t *transport) TimeoutNow(id raft.ServerID, at raft.ServerAddress,
	c *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	sent := t.observer.send(id, c)
	err := t.Transport.TimeoutNow(id, at, c, a)
	t.observer.recordResponse(sent, id, c, a, err)
	return err
}

// Consumer implements raft.Transport.
func (t *transport) Consumer() <-chan raft.RPC { return t.rpcs }

// consume records incoming RPCs and forwards them to the library, one at a time.
func (t *transport) consume() {
	for {
		select {
		case rpc := <-t.Transport.Consumer():
			t.observer.serve(rpc, func(rpc raft.RPC) {
				select {
				case t.rpcs <- rpc:
				case <-t.observer.stopped:
				}
			}, true)
		case <-t.observer.stopped:
			return
		}
	}
}

// SetHeartbeatHandler implements raft.Transport.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	if handle == nil {
		t.Transport.SetHeartbeatHandler(nil)
		return
	}
	t.Transport.SetHeartbeatHandler(func(rpc raft.RPC) { t.observer.serve(rpc, handle, false) })
}

// serve records an incoming RPC, passes it to handle, and records the response. async means that
// the response may be sent after handle returns.
func (w *observer) serve(rpc raft.RPC, handle func(raft.RPC), async bool) {
	from, heard := raft.ServerID(""), false
	install, installs := rpc.Command.(*raft.InstallSnapshotRequest)
	w.record(func() {
		if h, ok := rpc.Command.(raft.WithRPCHeader); ok {
			from = raft.ServerID(h.GetRPCHeader().ID)
			if from != "" {
				w.ids[string(h.GetRPCHeader().Addr)] = from
			}
		}

		if installs {
			w.installing = install
		}
		if _, ok := rpc.Command.(*raft.TimeoutNowRequest); ok {
			w.transferring = true
		}

		heard = w.Heard() && from != ""
		if heard {
			m, _ := w.request(from, w.id, rpc.Command)
			w.Receive(m)
		}
	})

	if !heard && !installs {
		handle(rpc)
		return
	}

	responses, to := make(chan raft.RPCResponse, 1), rpc.RespChan
	rpc.RespChan = responses
	handle(rpc)

	var response raft.RPCResponse
	if async {
		select {
		case response = <-responses:
		case <-w.stopped:
			return
		}
	} else {
		select {
		case response = <-responses:
		default: // no response means that the node has shut down
			return
		}
	}

	w.record(func() {
		if installs {
			w.installing = nil
		}
		w.pollIndexes()
		if !heard {
			return
		}
		if m := w.reply(w.id, from, rpc.Command, response.Response); m.Body != nil {
			m.Term = w.State().Term
			w.Send(m, 0)
		}
	})

	to <- response
}
