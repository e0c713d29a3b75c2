package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// backupWriter streams a backup to a client.
type backupWriter struct {
	*Service
	loop.Copy
	to           http.ResponseWriter
	control      *http.ResponseController
	disconnected <-chan struct{} // closed when the client disconnects
}

// serveBackup handles GET /v1/backup. The backup contains every write that was acknowledged before
// the request. A server runs only one backup at a time, because each pins a view of the state
// machine in memory until the download has finished.
func (s *Service) serveBackup(w http.ResponseWriter, r *http.Request) {
	if !s.backupMu.TryLock() {
		s.Meter.WriteError(w, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Text: "this server is making another backup; wait for its end, or ask another server"})
		return
	}
	defer s.backupMu.Unlock()

	// The server's read timeout would otherwise cancel a slow snapshot or a long download.
	control := http.NewResponseController(w)
	if err := control.SetReadDeadline(time.Time{}); err != nil {
		s.Meter.WriteError(w, err)
		return
	}

	now, err := s.currentState(r.Context())
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	defer now.Release()

	c := &backupWriter{Service: s, Copy: now, to: w, control: control,
		disconnected: r.Context().Done()}
	respond.SetStreamType(w, "application/octet-stream")
	w.Header().Set(wire.HeaderIndex, strconv.FormatUint(uint64(now.Last), 10))

	out := backup.NewWriter(c)
	if err := c.write(out); err != nil {
		_ = out.Fail(err.Error()) // fails only if the client has disconnected
		return
	}
	_ = out.End() // on failure, the client detects the missing end marker
}

// currentState returns a view of the state machine that includes every acknowledged write. It
// performs a linearizable read first. A machine may need any time for its snapshot, so it is up to
// the client how long to wait.
func (s *Service) currentState(ctx context.Context) (loop.Copy, error) {
	err := s.withLeader(ctx, func(ctx context.Context) error {
		_, _, err := s.read(ctx, barrierRequest)
		return err
	})
	if err != nil {
		return loop.Copy{}, err
	}
	now, err := s.Node.Copy(ctx)
	switch {
	case errors.Is(err, loop.ErrBusy):
		return now, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Why: raft.WhyTooMany, Text: err.Error()}
	case err != nil:
		return now, &respond.Problem{Status: http.StatusInternalServerError,
			Why: raft.WhyMachineFailed, Text: err.Error()}
	}
	return now, nil
}

// Write implements io.Writer. It fails if the client stalls for StreamTime, or if the server is
// shutting down.
func (c *backupWriter) Write(b []byte) (int, error) {
	select {
	case <-c.stopping:
		return 0, errors.New("the server is shutting down")
	default:
	}
	// Ignore the error: the connection supports deadlines, since SetReadDeadline succeeded.
	_ = c.control.SetWriteDeadline(time.Now().Add(c.StreamTime))
	return c.to.Write(b)
}

func (c *backupWriter) write(out *backup.Writer) error {
	h := backup.HeaderOf(c.After, c.Last)
	h.Cluster, h.Machine = c.Node.Peers.Self.Cluster, c.Node.MachineType.BackupName
	h.TLS, h.RequireCert = c.Node.Peers.TLS != nil, c.Guard.ClientAuth
	h.Time, h.Build = time.Unix(int64(c.Node.Clock()/raft.Second), 0).UTC(), c.Build
	if err := out.Begin(&h); err != nil {
		return err
	}

	if c.Copy.Write != nil {
		if err := c.Copy.Write(out); err != nil {
			return err
		}
	}

	for next := c.After.Index + 1; next <= c.Last; {
		// Get the channel before reading the log. Otherwise a status change between the read and
		// the select below would be missed.
		changed := c.Node.StatusChanged()
		es, err := c.Node.Entries(next, min(c.Last, next+maxReadEntries-1), backup.BlockSize)
		if errors.Is(err, store.ErrNotYet) { // committed, but not yet persisted on this server
			select {
			case <-changed:
				continue
			case <-c.disconnected:
				return io.ErrClosedPipe
			case <-c.Node.Failed():
				return c.Node.Err()
			}
		}
		if errors.Is(err, store.ErrGone) {
			return errors.New("the oldest part of the ledger was removed meanwhile, as " +
				"--retain-bytes and --retain-age ask for; make the backup again")
		}

		if err == nil {
			err = out.Entries(es)
		}
		if err != nil {
			return err
		}
		next += raft.Index(len(es))
	}
	return nil
}
