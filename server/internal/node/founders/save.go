package founders

// This file tracks which version of the file is on the disk. The caller writes it in the
// background, so that a slow disk does not delay heartbeats.

import (
	"bytes"

	"github.com/raftarium/raftarium/raft"
)

const (
	retryDelay  = raft.Second // after a failed write
	maxDeferred = 64          // the leader retransmits further messages
)

type disk struct {
	saved    File
	saving   *File // nil unless a write is in progress
	dirty    bool  // Gate.file may differ from saved
	retryAt  raft.Time
	deferred []raft.Message
}

func (d *disk) postpone(m *raft.Message) Verdict {
	if len(d.deferred) == maxDeferred {
		return Drop
	}
	d.deferred = append(d.deferred, *m)
	return Deferred
}

// NextSave returns a file that the caller must write, or nil. Saved must follow.
func (g *Gate) NextSave() *File {
	d := &g.disk
	if !d.dirty || d.saving != nil || g.now < d.retryAt {
		return nil
	}
	d.dirty = false
	if !bytes.Equal(g.file.Encode(), d.saved.Encode()) {
		d.saving = new(g.file)
	}
	return d.saving
}

// Saving reports whether a write is in progress.
func (g *Gate) Saving() bool { return g.disk.saving != nil }

// Saved passes the result of a write. It returns the deferred messages, which the caller must pass
// to Admit again.
func (g *Gate) Saved(err error) (deferred []raft.Message) {
	d := &g.disk
	if err == nil {
		d.saved = *d.saving
	} else { // the disk may now have either version
		d.saved, d.dirty, d.retryAt = File{}, true, g.now+retryDelay
	}
	deferred, d.deferred, d.saving = d.deferred, nil, nil
	return deferred
}
