package backup

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// A restored cluster reuses the log indexes that the old cluster assigned after the backup. Clients
// use indexes as fencing tokens and as watch positions, so a restore can skip a range of indexes.
//
// A log cannot have a gap, but it can start after a snapshot. The restore therefore loads the
// group's snapshot and entries into a state machine, and saves that as one snapshot at the higher
// index. Merely renumbering the entries would change their effect, because expiry commands and
// retry guards refer to the indexes of earlier entries.

// MaxBumpedIndex is the highest index to which a restore advances a group. It leaves the new
// cluster 8e15 indexes below 2^53, the limit for exact integers in JavaScript and many JSON
// parsers.
const MaxBumpedIndex = 1_000_000_000_000_000

// HasKeys reports whether the part is a key-value group. Only such a group can skip indexes. A
// ledger's entries are addressed by index, and a custom state machine may store indexes.
func (p *Part) HasKeys() bool { return p.Machine == "kv" }

// BumpIndex makes Restore advance the log index of every key-value group by n.
func (plan *Plan) BumpIndex(n uint64) error {
	for i := range plan.Parts {
		p := &plan.Parts[i]
		if !p.HasKeys() {
			continue
		}
		if room := MaxBumpedIndex - min(uint64(p.Last), MaxBumpedIndex); n > room {
			return fmt.Errorf("the group %s is at index %d, and can be advanced by at most %d",
				p.Name,
				p.Last, room)
		}
		p.BumpedIndex = p.Last + raft.Index(n)
	}
	return nil
}

// replayer rebuilds the state of a key-value group in memory.
type replayer struct {
	kv     *machine.KV
	last   raft.Mark      // the last entry that kv has applied
	state  *io.PipeWriter // feeds the goroutine that loads the snapshot; nil when there is none
	loaded chan error     // receives that goroutine's result
}

// newReplayer returns a replayer for a backup whose snapshot is at the given mark. The caller must
// call endState.
func newReplayer(after raft.Mark) *replayer {
	r := &replayer{kv: machine.NewKV(), last: after, loaded: make(chan error, 1)}
	r.kv.RecordLevel(true)
	if after.Index > 0 {
		from, to := io.Pipe()
		r.state = to
		go func() {
			err := r.kv.RestoreFrom(from)
			_ = from.CloseWithError(err) // never fails
			r.loaded <- err
		}()
	}
	return r
}

// load passes the next piece of the snapshot to the machine.
func (r *replayer) load(piece []byte) error {
	if r.state == nil {
		return errors.New("the backup has a snapshot where none is expected")
	}
	_, err := r.state.Write(piece)
	return err
}

// endState waits until the snapshot has been loaded. Later calls do nothing.
func (r *replayer) endState() error {
	if r.state == nil {
		return nil
	}
	_ = r.state.Close() // never fails
	r.state = nil
	return <-r.loaded
}

// apply applies log entries. It fails on a command that the machine cannot decode. The command may
// belong to a later version, or to a custom machine that is also named kv, and its effect would be
// lost.
func (r *replayer) apply(es []raft.Entry) error {
	if err := r.endState(); err != nil {
		return err
	}
	for _, e := range es {
		result, _ := machine.DecodeResult(r.kv.Apply(e)) // only a command has a result
		if result.Err != "" && !isClientCommand(e.Data) {
			return fmt.Errorf("the index cannot be advanced, because the log has a command that "+
				"this program cannot apply (%s); restore without advancing it, back up the new "+
				"cluster, and restore that backup", result.Err)
		}
		r.last = r.last.After(e)
	}
	return nil
}

// isClientCommand reports whether data is a well-formed command or batch. The machine rejects those
// only because of their session, and the old cluster has then rejected them too.
func isClientCommand(data []byte) bool {
	if machine.OpOf(data) == machine.OpBatch {
		_, err := machine.DecodeBatch(data)
		return err == nil
	}
	_, err := machine.DecodeCommand(data)
	return err == nil
}

// saveBumped writes the replayed state to the stores, as a snapshot at the part's BumpedIndex.
func (g *groupWriter) saveBumped() error {
	r := g.replayer
	if err := r.endState(); err != nil {
		return err
	}
	g.replayer, g.last = nil, r.last
	g.last.Index = g.part.BumpedIndex
	// The snapshot records the applied index, after which a server's history for watches starts.
	r.kv.Apply(raft.Entry{Index: g.last.Index, Term: g.last.Term, Kind: raft.EntryNoop})

	// Every chunk names the snapshot's size and checksum, so the state is serialized twice.
	g.ref = raft.SnapshotRef{Mark: g.last, Config: g.config}
	if err := r.kv.Stream()(pieceWriter(func(piece []byte) error {
		g.ref.Size += uint64(len(piece))
		g.ref.CRC = crc32.Update(g.ref.CRC, castagnoli, piece)
		return g.ctx.Err()
	})); err != nil {
		return err
	}
	return r.kv.Stream()(pieceWriter(g.state))
}

// pieceWriter adapts a function to io.Writer.
type pieceWriter func([]byte) error

// Write implements io.Writer.
func (f pieceWriter) Write(b []byte) (int, error) {
	if err := f(b); err != nil {
		return 0, err
	}
	return len(b), nil
}
