package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// followHeartbeat is how often an idle ledger stream sends an empty line, so that the client can
// detect a dead server.
const followHeartbeat = 2 * time.Second

// ledgerStream streams newly committed ledger entries to one client.
type ledgerStream struct {
	*Service
	http.ResponseWriter
	control *http.ResponseController
	lines   *json.Encoder
}

// serveFollow handles GET /v1/ledger/from/INDEX. It streams one JSON line per committed entry until
// the client disconnects or the server stops. Index 0 means the oldest retained entry.
func (s *Service) serveFollow(w http.ResponseWriter, r *http.Request) {
	i, err := pathNumber(r.PathValue("index"), "index", false)
	if err = cmp.Or(err, s.requireMachine("ledger")); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	f := &ledgerStream{s, w, http.NewResponseController(w), json.NewEncoder(w)}
	f.lines.SetEscapeHTML(false)
	// The server's read timeout would otherwise cancel the stream.
	if err := f.control.SetReadDeadline(time.Time{}); err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	if i == 0 {
		i = uint64(s.Node.Status().Base.Index) + 1
	}
	respond.SetStreamType(w, "application/x-ndjson")
	next, err := f.send(raft.Index(i))
	if err != nil && !errors.Is(err, store.ErrNotYet) {
		s.Meter.WriteError(w, s.ledgerError("index "+strconv.FormatUint(i, 10), err))
		return
	}
	f.follow(r.Context().Done(), next)
}

// follow streams entries starting at index next, until the client disconnects or the server stops.
func (f *ledgerStream) follow(disconnected <-chan struct{}, next raft.Index) {
	beat := time.NewTicker(followHeartbeat)
	defer beat.Stop()

	for {
		// Get the channel before f.send reads the log. Otherwise a status change between the read
		// and the select below would be missed.
		changed := f.Node.StatusChanged()
		was := next
		var err error
		if next, err = f.send(next); err == nil && next > was {
			continue
		}
		if (err != nil && !errors.Is(err, store.ErrNotYet)) || f.control.Flush() != nil {
			return // the client gets the error when it reconnects
		}

		select {
		case <-changed:
		case <-beat.C:
			// Send no keepalive without a leader. This server may be partitioned, so the client
			// should time out and try another server.
			if f.Node.Status().Leader != 0 {
				f.extendDeadline()
				_, _ = f.Write([]byte("\n")) // the next Flush reports any error
			}
		case <-disconnected:
			return
		case <-f.stopping:
			return
		case <-f.Node.Failed():
			return
		}
	}
}

// send writes one batch of committed entries starting at from, and returns the next index to send.
// The error comes from the store or the connection.
func (f *ledgerStream) send(from raft.Index) (next raft.Index, err error) {
	st := f.Node.Status()
	l := f.ledger(&st)
	es, err := l.read(from, machine.MaxValue)
	if err != nil {
		return from, err
	}
	f.extendDeadline()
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

// extendDeadline resets the write deadline, which disconnects a client that stops reading.
func (f *ledgerStream) extendDeadline() {
	// Ignore the error: the connection supports deadlines, since SetReadDeadline succeeded.
	_ = f.control.SetWriteDeadline(time.Now().Add(f.StreamTime))
}
