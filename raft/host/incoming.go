package host

import (
	"errors"
	"hash/crc32"
	"io"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// incomingSnapshot is a snapshot that is being received from the leader. Its pieces are immutable,
// so clones can share them.
type incomingSnapshot struct {
	snapshot raft.SnapshotRef
	saved    uint64 // number of bytes already on disk; pieces holds the bytes after them
	pieces   []piece
	size     uint64 // total number of bytes that the node has accepted
	// restore switches the state machine to this snapshot. It is nil unless the snapshot was parsed
	// in the current step.
	restore *resource
}

// piece is the snapshot data of one pending disk write.
type piece struct {
	write raft.WriteID
	data  []byte
}

// track retains the snapshot chunk in w, if there is one, until it is durable. Once the snapshot is
// complete it can be read from disk, so track discards all state.
func (a *incomingSnapshot) track(w *raft.Write) {
	c := w.Chunk
	switch {
	case w.Finish != nil:
		a.reset(raft.SnapshotRef{})
		return
	case c == nil:
		return
	case c.Offset == 0:
		a.reset(c.Snapshot)
	}
	a.pieces = append(a.pieces, piece{w.ID, c.Data})
	a.size += uint64(len(c.Data))
}

// reset discards all state, and expects the given snapshot next.
func (a *incomingSnapshot) reset(next raft.SnapshotRef) {
	a.restore.release()
	*a = incomingSnapshot{snapshot: next}
}

// drop releases the pieces that the writes up to id have made durable.
func (a *incomingSnapshot) drop(id raft.WriteID) {
	k := 0
	for ; k < len(a.pieces) && a.pieces[k].write <= id; k++ {
		a.saved += uint64(len(a.pieces[k].data))
	}
	a.pieces = slices.Delete(a.pieces, 0, k)
}

// clone returns an independent copy. The copy has no restore function, because that function is
// bound to the original state machine.
func (a *incomingSnapshot) clone() incomingSnapshot {
	c := *a
	c.pieces, c.restore = slices.Clone(a.pieces), nil
	return c
}

// completedBy reports whether a chunk completes a snapshot.
func (a *incomingSnapshot) completedBy(c *raft.InstallSnapshot) bool {
	isLast := c.Offset+uint64(len(c.Data)) == c.Snapshot.Size
	if !isLast {
		return false
	}
	isNext := a.snapshot == c.Snapshot && a.size == c.Offset
	return c.Offset == 0 || isNext
}

// open returns a reader for the whole snapshot, of which c is the last chunk.
func (a *incomingSnapshot) open(env Env, c *raft.InstallSnapshot) (*chunkReader, error) {
	j := &chunkReader{}
	if c.Offset > 0 {
		if a.saved > 0 {
			var err error
			if j.disk, err = env.(SnapshotReceiver).OpenIncoming(a.snapshot, a.saved); err != nil {
				return nil, err
			}
		}
		for _, p := range a.pieces {
			j.pieces = append(j.pieces, p.data)
		}
	}
	j.pieces = append(j.pieces, c.Data)
	return j, nil
}

// chunkReader reads the part of a snapshot that is on disk, followed by the pieces in memory. It
// replaces io.MultiReader, which would make the WebAssembly binary larger.
type chunkReader struct {
	disk   io.ReadCloser // nil if nothing is on disk, or once it has been read to the end
	pieces [][]byte
	crc    uint32 // checksum of the bytes read so far
}

// Read implements io.Reader.
func (j *chunkReader) Read(b []byte) (n int, err error) {
	switch {
	case j.disk != nil:
		if n, err = j.disk.Read(b); errors.Is(err, io.EOF) {
			err = j.close()
		}
	case len(j.pieces) > 0:
		n = copy(b, j.pieces[0])
		j.pieces[0] = j.pieces[0][n:]
		if len(j.pieces[0]) == 0 {
			j.pieces = j.pieces[1:]
		}
	default:
		return 0, io.EOF
	}
	j.crc = crc32.Update(j.crc, crc32.MakeTable(crc32.Castagnoli), b[:n])
	return n, err
}

// drain reads the remaining bytes, so that crc covers the whole snapshot.
func (j *chunkReader) drain() (err error) {
	for b := make([]byte, 4<<10); err == nil; {
		_, err = j.Read(b)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (j *chunkReader) close() (err error) {
	if j.disk != nil {
		err, j.disk = j.disk.Close(), nil
	}
	return err
}
