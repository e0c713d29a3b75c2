package api

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Entry reads the body of a committed ledger entry. Committed entries never change, so any server
// that has the entry returns it immediately. Reporting that an entry does not exist requires a read
// index from the leader.
func (s *Service) Entry(ctx context.Context, i raft.Index) (Place, []byte, error) {
	var e raft.Entry
	what := "index " + strconv.FormatUint(uint64(i), 10)
	at, end, err := s.fromLedger(ctx, what, func(l *ledger) (at Place, err error) {
		e, err = l.entry(i)
		return Place{Index: e.Index, Term: e.Term, Pos: e.Pos}, err
	})
	switch {
	case err == nil && end != nil:
		err = &respond.Problem{Status: http.StatusNotFound, Index: end.Index, Term: end.Term,
			Text: fmt.Sprintf("the ledger has no body at index %d; it is committed up to index %d",
				i,
				end.Index)}
	case err == nil && e.Kind != raft.EntryCommand:
		err = &respond.Problem{Status: http.StatusNotFound, Index: e.Index, Term: e.Term,
			Text: fmt.Sprintf("the ledger has no body at index %d", e.Index)}
	}
	return at, e.Data, err
}

// Bytes reads at most min(size, machine.MaxValue) bytes of the committed ledger entries, from the
// byte position pos. It returns the place of the first byte. Membership changes occupy byte
// positions but are skipped, so that place may be after pos. Like Entry, it contacts the leader
// only if the data is not committed on this server yet.
func (s *Service) Bytes(ctx context.Context, pos, size uint64) (Place, []byte, error) {
	var data []byte
	what := "position " + strconv.FormatUint(pos, 10)
	at, end, err := s.fromLedger(ctx, what, func(l *ledger) (at Place, err error) {
		at, data, err = l.bytes(pos, int(min(size, machine.MaxValue)))
		return at, err
	})
	if err == nil && end != nil {
		err = &respond.Problem{Status: http.StatusNotFound, Index: end.Index, Term: end.Term,
			Pos: end.Pos, Text: fmt.Sprintf("the ledger has no committed body from position %d "+
				"on; it is committed up to position %d", pos, end.Pos)}
	}
	return at, data, err
}

// fromLedger calls read on the local ledger. If the data is not there yet, it waits for a
// linearizable read barrier and calls read again. If the data is still missing, end is the position
// at which the ledger ends. Any error is a *respond.Problem.
func (s *Service) fromLedger(ctx context.Context, what string,
	read func(*ledger) (Place, error)) (at Place, end *Place, err error) {
	if err := s.requireMachine("ledger"); err != nil {
		return at, nil, err
	}

	st := s.Node.Status()
	l := s.ledger(&st)
	if at, err = read(&l); !errors.Is(err, store.ErrNotYet) {
		return at, nil, s.ledgerError(what, err)
	}

	if _, _, err = s.read(ctx, &loop.Request{Kind: raft.InputRead, Op: "read",
		Key: what}); err != nil {
		return at, nil, err
	}

	type seen struct {
		raft.Status
		end Place
	}
	now, ok := loop.Inspect(ctx, s.Node, func(core *raft.Node) seen {
		return seen{core.Status(), ledgerEnd(core)}
	})
	if !ok {
		return at, nil, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Text: "the server was too busy to answer in time", Why: raft.WhyTooMany}
	}

	l = s.ledger(&now.Status)
	if at, err = read(&l); errors.Is(err, store.ErrNotYet) {
		return at, &now.end, nil
	}
	return at, nil, s.ledgerError(what, err)
}

// ledgerError converts a store error into an API error. The error names the leader, which may still
// have data that is compacted or unreadable here. ledgerError fetches the node's status again,
// because the log may have been compacted since the read began.
func (s *Service) ledgerError(what string, err error) error {
	st := s.Node.Status()
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrGone):
		return &respond.Problem{Status: http.StatusGone, Leader: st.Leader,
			Index: st.Base.Index + 1,
			Pos:   st.Base.Pos, Text: fmt.Sprintf("%s of the ledger is no longer kept; it begins "+
				"with index %d, at position %d", what, st.Base.Index+1, st.Base.Pos)}
	}
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true, Leader: st.Leader,
		Text: fmt.Sprintf("%s of the ledger cannot be read here: %v", what, err)}
}

// pathNumber parses a numeric segment of a URL path. The parameter what names the segment in the
// error message.
func pathNumber(text, what string, positive bool) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err == nil && (n > 0 || !positive) {
		return n, nil
	}
	message := "the " + what + " " + respond.Quote(text) + " is not a number"
	if positive {
		message += " of at least 1"
	}
	return 0, respond.BadRequest(message)
}

// serveBytes handles GET /v1/ledger/at/POS/SIZE.
func (s *Service) serveBytes(w http.ResponseWriter, r *http.Request) {
	pos, posErr := pathNumber(r.PathValue("pos"), "position", false)
	size, sizeErr := pathNumber(r.PathValue("size"), "size", true)
	if err := cmp.Or(posErr, sizeErr); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	s.serveOrForward(w, r, nil, func(ctx context.Context) error {
		place, b, err := s.Bytes(ctx, pos, size)
		if err == nil {
			respond.SetIndexHeaders(w, place.Index, place.Term)
			w.Header().Set(wire.HeaderPos, strconv.FormatUint(place.Pos, 10))
			respond.WriteBody(w, b)
		}
		return err
	})
}

// Append appends a body to the ledger.
func (s *Service) Append(ctx context.Context, body []byte) (Place, error) {
	if err := s.requireMachine("ledger"); err != nil {
		return Place{}, err
	}
	if err := checkBody(body); err != nil {
		return Place{}, err
	}
	place, b, err := s.propose(ctx, &loop.Request{Kind: raft.InputPropose, Op: "append",
		Value: string(body[:min(len(body), loop.MaxTracedValue)]), Command: body})
	if err == nil {
		place.Pos, _ = binary.Uvarint(b)
	}
	return place, err
}

// checkBody returns an error if the data for a ledger append is empty or too large.
func checkBody(body []byte) error {
	switch {
	case len(body) == 0:
		return respond.BadRequest("the body is empty")
	case len(body) > machine.MaxValue:
		return respond.TooLarge("the body", len(body), machine.MaxValue)
	}
	return nil
}

// serveAppend handles POST /v1/ledger.
func (s *Service) serveAppend(w http.ResponseWriter, r *http.Request) {
	body, release, err := s.readBody(r)
	defer release()
	if err == nil && r.Header.Get(wire.HeaderSession) != "" {
		err = respond.BadRequest(wire.HeaderSession + " is only for writes of keys: a repeated " +
			"append to the ledger is stored again")
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	s.serveOrForward(w, r, body, func(ctx context.Context) error {
		place, err := s.Append(ctx, body)
		if err != nil {
			return err
		}
		respond.SetIndexHeaders(w, place.Index, place.Term)
		w.Header().Set(wire.HeaderPos, strconv.FormatUint(place.Pos, 10))
		respond.WriteJSON(w, http.StatusOK, wire.Written{Index: place.Index, Term: place.Term,
			Pos: &place.Pos})
		return nil
	})
}

// serveEntry handles GET /v1/ledger/INDEX. It forwards the request to the leader if this server has
// compacted the entry.
func (s *Service) serveEntry(w http.ResponseWriter, r *http.Request) {
	i, err := pathNumber(r.PathValue("index"), "index", true)
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	read := func(ctx context.Context) error {
		place, body, err := s.Entry(ctx, raft.Index(i))
		if err != nil {
			return err
		}
		respond.SetIndexHeaders(w, place.Index, place.Term)
		w.Header().Set(wire.HeaderPos, strconv.FormatUint(place.Pos, 10))
		respond.WriteBody(w, body)
		return nil
	}
	s.serveOrForward(w, r, nil, read)
}
