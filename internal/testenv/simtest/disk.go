// Package simtest runs simulated clusters on the real file store. Each server has its own in-memory
// disk from package crashfs, which injects power failures in the middle of a call, torn writes, bit
// flips and I/O errors.
package simtest

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/store"
)

const dataDir = "/data"

// copyAge is the interval between disk backups. The copy that a rollback restores is between one
// and two intervals old.
const copyAge = raft.Second

// disk is the file store of one server together with its simulated file system. It implements
// sim.Storage.
type disk struct {
	id     raft.NodeID
	run    *run
	rand   rng.Rand
	fs     *crashfs.FS
	file   *store.File // nil while the server is down
	bodies store.Bodies
	saved  raft.Index // the last log index that the store has reported as durable
	// The flipped field is set if a bit was flipped since the last successful start. Only one flip
	// is allowed at a time. A batch stores the term and vote twice so that it survives one flip,
	// but a second flip could destroy the other copy.
	flipped bool

	older, recent *crashfs.FS // the last two backups
	copied        raft.Time   // when recent was made
}

var (
	_ sim.Storage          = (*disk)(nil)
	_ sim.ShrinkingStorage = (*disk)(nil)
)

func newDisk(id raft.NodeID, r *run) *disk {
	d := &disk{id: id, run: r, rand: rng.New(r.Seed).Split("file", uint64(id))}
	d.fs = crashfs.New(d.rand.Uint64())
	d.fs.Lie(r.Unsynced)
	if r.Unsynced {
		r.result[noSyncDisks]++
	}
	d.older, d.recent = d.fs.Clone(d.rand.Uint64()), d.fs.Clone(d.rand.Uint64())
	return d
}

// withFaults calls write, and occasionally injects a power failure into it, or an I/O error if
// mayFail is true.
func (d *disk) withFaults(now raft.Time, mayFail bool, write func() error) error {
	injected := error(nil)
	if now < d.run.Span {
		switch n := d.rand.Below(150); {
		case n < 2:
			d.fs.CrashAt(1 + int(d.rand.Below(12)))
		case n == 2 && mayFail:
			injected = [...]error{syscall.EIO, syscall.ENOSPC}[d.rand.Below(2)]
			d.fs.FailAt(1+int(d.rand.Below(12)), injected, d.rand.Below(2) == 0)
		}
	}
	err := write()
	d.fs.CrashAt(0)
	d.fs.FailAt(0, nil, false)
	switch {
	case d.fs.Down():
		d.run.result[cuts]++
		return sim.ErrPower
	case err != nil && injected != nil && errors.Is(err, injected):
		d.run.result[diskErrors]++
	case err != nil && mayFail && d.run.err == nil:
		d.run.err = fmt.Errorf("%v cannot save, and its disk is well: %w", d.id, err)
	}
	return err
}

// Save implements sim.Storage.
func (d *disk) Save(now raft.Time, ws []raft.Write) error {
	if now-d.copied >= copyAge {
		d.older, d.recent, d.copied = d.recent, d.fs.Clone(d.rand.Uint64()), now
	}
	err := d.withFaults(now, true, func() error { return d.file.Write(ws) })
	for i := range ws {
		if w := &ws[i]; err == nil && w.TruncateFrom != 0 {
			d.saved = min(d.saved, w.TruncateFrom-1)
		}
		if k := len(ws[i].Entries); err == nil && k > 0 {
			d.saved = ws[i].Entries[k-1].Index
		}
	}
	return err
}

// SaveSnapshot implements sim.Storage.
func (d *disk) SaveSnapshot(now raft.Time, ref raft.SnapshotRef, data []byte) error {
	return d.withFaults(now, true, func() error { return d.file.SaveSnapshot(ref, data) })
}

// ObsoleteBytes implements sim.ShrinkingStorage.
func (d *disk) ObsoleteBytes() uint64 { return d.file.ObsoleteBytes() }

// FallbackBytes is the optional method of sim.ShrinkingStorage.
func (d *disk) FallbackBytes() uint64 { return d.file.FallbackBytes() }

// Shrink implements sim.ShrinkingStorage.
func (d *disk) Shrink(now raft.Time) error { return d.withFaults(now, true, d.file.Shrink) }

// Cut implements sim.Storage.
func (d *disk) Cut(torn []raft.Write) {
	if len(torn) > 0 && d.file != nil && !d.fs.Down() {
		d.fs.CrashAt(1 + int(d.rand.Below(4)))
		_ = d.file.Write(torn) // the power may fail during this call
	}
	if d.file != nil {
		_ = d.file.Close()
	}
	d.file = nil
	d.fs = d.fs.Restart([...]crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome,
		crashfs.KeepSome}[d.rand.Below(4)])
	d.fs.Lie(d.run.Unsynced)
}

// Open implements sim.Storage. It uses a small segment size, so that the log has many segments.
func (d *disk) Open(now raft.Time, damage trace.Damage) (raft.Image, error) {
	id := d.id
	switch damage {
	case trace.DamageTail:
		d.flip(lastBatch(d.fs))
	case trace.DamageLog:
		d.flip(logstore.Item{})
	case trace.DamageEmpty:
		d.fs = crashfs.New(d.rand.Uint64())
	case trace.DamageCopy:
		d.fs = d.older.Clone(d.rand.Uint64())
	case trace.DamageReadOnly:
		d.fs.FailAt(1, syscall.EROFS, true)
	case trace.DamageForeign:
		id++
	}

	var im raft.Image
	open := func() (err error) {
		im, err = d.open(id, now)
		return err
	}
	if damage == trace.DamageReadOnly || damage == trace.DamageForeign {
		err := open()
		d.fs.FailAt(0, nil, false)
		return im, err
	}

	err := d.withFaults(now, false, open)
	if err != nil && !errors.Is(err, sim.ErrPower) && d.file == nil {
		d.run.result[refused]++
	}
	return im, err
}

func (d *disk) open(id raft.NodeID, at raft.Time) (im raft.Image, err error) {
	who := store.Identity{Cluster: [16]byte{1}, Node: id, Data: [16]byte{2, byte(id)}}
	now := func() time.Time { return time.Unix(int64(at/raft.Second), 0) }
	f, err := logstore.OpenFileWith(dataDir, who, d.fs,
		logstore.FileOptions{SegmentSize: 4000, Ahead: 700, Now: now})
	if err != nil {
		return im, err
	}
	defer func() {
		if err != nil {
			_ = f.Close()
		}
	}()

	if _, err = f.NextBoot(); err != nil {
		return im, err
	}
	if im, err = f.Load(); err != nil {
		return im, err
	}
	d.bodies = store.Bodies{Store: f}
	if err = d.bodies.Newest(&im, int(d.run.Seed%5)*50); err != nil {
		return im, err
	}

	d.flipped = false
	d.file = f
	if im.Last().Index < d.saved {
		d.run.result[lost]++
	}
	d.saved = im.Last().Index

	switch r := f.Report(); {
	case r.Doubtful:
		d.run.result[doubtful]++
	case len(r.Notes) > 0:
		d.run.result[repaired]++
	default:
		d.run.result[clean]++
	}
	return im, nil
}

// flip permanently flips a random bit in the given batch, or anywhere in the log if batch is zero.
func (d *disk) flip(batch logstore.Item) {
	if d.flipped {
		return // the start after the last flip was interrupted, so that flip is still on the disk
	}
	if batch.Size == 0 {
		// Unreadable parts of the log are skipped.
		_ = logstore.Walk(dataDir, d.fs, func(it *logstore.Item) error {
			if it.Size > 0 && (batch.Size == 0 || d.rand.Below(3) == 0) {
				batch = *it
			}
			return nil
		})
	}
	if batch.Size > 0 {
		d.fs.Flip(batch.File, int(batch.Offset+d.rand.Below(batch.Size)), uint(d.rand.Below(8)))
		d.run.result[flips]++
		d.flipped = true
	}
}

// lastBatch returns the file, offset and size of the last complete batch in the log.
func lastBatch(fs *crashfs.FS) (last logstore.Item) {
	from := int64(0)
	// Unreadable parts of the log are skipped.
	_ = logstore.Walk(dataDir, fs, func(it *logstore.Item) error {
		switch it.What {
		case "segment":
			from = 192
		case "end":
			last = logstore.Item{File: it.File, Offset: from, Size: it.Offset + it.Size - from}
			from = it.Offset + it.Size
		}
		return nil
	})
	return last
}

// Snapshot implements sim.Storage.
func (d *disk) Snapshot(ref raft.SnapshotRef) ([]byte, error) {
	if d.file == nil || ref.Index == 0 {
		return nil, fmt.Errorf("no snapshot %+v", ref)
	}
	return d.file.Snapshot(ref)
}

// Chunk implements sim.Storage.
func (d *disk) Chunk(ref raft.ChunkRef) (raft.Chunk, error) { return d.file.Chunk(ref) }

// Fill implements sim.Storage.
func (d *disk) Fill(m *raft.Message) error {
	d.run.result[filled]++
	return (&store.Bodies{Store: d.file}).Fill(m)
}

// Whole implements sim.Storage.
func (d *disk) Whole(e raft.Entry) (raft.Entry, error) { return d.bodies.Whole(e) }
