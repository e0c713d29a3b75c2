package api

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// followBeat is how often a stream without news gets an empty line, by which its reader sees that
// the server still works.
const followBeat = 2 * time.Second

// follower is a client that reads the ledger as it grows.
type follower struct {
	*Service
	http.ResponseWriter
	control *http.ResponseController
	lines   *json.Encoder
}

// serveFollow answers GET /v1/ledger/from/INDEX: a JSON line for each committed body, until the
// client goes or the server ends. Index 0 stands for the first that is still kept.
func (s *Service) serveFollow(w http.ResponseWriter, r *http.Request) {
	i, err := strconv.ParseUint(r.PathValue("index"), 10, 64)
	if err != nil {
		s.Meter.Refuse(w, respond.BadRequest(
			"the index "+respond.Quote(r.PathValue("index"))+" is "+
				"not a number"))
		return
	}
	if err := s.runs("ledger"); err != nil {
		s.Meter.Refuse(w, err)
		return
	}
	f := &follower{s, w, http.NewResponseController(w), json.NewEncoder(w)}
	f.lines.SetEscapeHTML(false)
	// The time for the request is over soon, and the stream goes on.
	if err := f.control.SetReadDeadline(time.Time{}); err != nil {
		s.Meter.Refuse(w, err)
		return
	}
	if i == 0 {
		i = uint64(s.Node.Status().Base.Index) + 1
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	next, err := f.send(raft.Index(i))
	if err != nil && !errors.Is(err, store.ErrNotYet) {
		s.Meter.Refuse(w, s.unreadable("index "+strconv.FormatUint(i, 10), err))
		return
	}
	f.follow(r.Context().Done(), next)
}

// follow sends what is committed from an index on until the client or the server ends.
func (f *follower) follow(gone <-chan struct{}, next raft.Index) {
	beat := time.NewTicker(followBeat)
	defer beat.Stop()
	for {
		grown := f.Node.Grown()
		was := next
		var err error
		if next, err = f.send(next); err == nil && next > was {
			continue
		}
		if err != nil && !errors.Is(err, store.ErrNotYet) || f.control.Flush() != nil {
			return // a client that asks again learns the reason
		}
		select {
		case <-grown:
		case <-beat.C:
			if f.Node.Status().Leader != 0 { // else this server may be cut off
				f.limit()
				_, _ = f.Write([]byte("\n")) // Flush returns the error
			}
		case <-gone:
			return
		case <-f.over:
			return
		case <-f.Node.Failed():
			return
		}
	}
}

// send sends the committed bodies from an index on, up to some size, and returns the index after
// them. The error is the store's, or that of the connection.
func (f *follower) send(from raft.Index) (next raft.Index, err error) {
	st := f.Node.Status()
	l := f.ledger(&st)
	es, err := l.read(from, machine.MaxValue)
	if err != nil {
		return from, err
	}
	f.limit()
	for _, e := range es {
		if e.Kind != raft.EntryCommand {
			continue
		}
		line := wire.LedgerEntry{Index: e.Index, Term: e.Term, Pos: e.Pos}
		line.Body, line.BodyBase64 = wire.Text(string(e.Data))
		if err := f.lines.Encode(line); err != nil {
			return from, err
		}
	}
	return from + raft.Index(len(es)), nil
}

// limit cuts off a client that takes nothing for some time.
func (f *follower) limit() {
	_ = f.control.SetWriteDeadline(time.Now().Add(f.StreamTime)) // as a read deadline, it is there
}
