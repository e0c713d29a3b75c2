package backup

import (
	"errors"
	"io"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// Saved returns a Source for the data in a stopped server's store: its newest snapshot and all
// later log entries. Entries that are not known to be committed are included, because any of them
// may have been acknowledged. group and machine are the names of the Raft group and its state
// machine.
func Saved(from *logstore.Saved, group, machine string) (Source, error) {
	im, err := from.Image()
	if err != nil {
		return nil, err
	}

	last := im.Base.Index + raft.Index(len(im.Entries))
	h := HeaderOf(im.Snapshot.Mark, max(im.Snapshot.Index, last))
	h.Cluster, h.Group, h.Machine = from.Identity().Cluster, group, machine

	return func(to Sink) error {
		if err := to.Begin(&h); err != nil {
			return err
		}
		if im.Snapshot.Index > 0 {
			if err := sendSnapshot(from, im.Snapshot, to); err != nil {
				return err
			}
		}

		for next := h.After.Index + 1; next <= h.Last; {
			es, err := from.Entries(next, h.Last, BlockSize)
			if err == nil {
				err = to.Entries(es)
			}
			if err != nil {
				return err
			}
			next += raft.Index(len(es))
		}
		return nil
	}, nil
}

// sendSnapshot sends a stored snapshot to a sink in chunks of BlockSize.
func sendSnapshot(from *logstore.Saved, ref raft.SnapshotRef, to Sink) (err error) {
	r, err := from.OpenSnapshot(ref)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	buf := make([]byte, BlockSize)
	for {
		n, err := io.ReadFull(r, buf)
		if n > 0 {
			if err := to.State(buf[:n]); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
