package backup

import (
	"context"
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/store"
)

// groupWriter writes one group's data to its store on each of the new servers.
type groupWriter struct {
	ctx      context.Context
	part     *Part
	commands [][]byte // appended after the backup's entries

	config raft.Packed
	stores []*store.File
	ref    raft.SnapshotRef // the snapshot; its index is 0 if there is none
	offset uint64           // how much of the snapshot has been written
	begun  bool             // the snapshot is finished, and the log has begun
	last   raft.Mark        // the end of the log, without its digest
	skip   int              // bytes of the backup's snapshot that openRenumbered has replaced
}

// open creates the stores. The caller must call close even after an error.
func (g *groupWriter) open(t *Target) error {
	p := g.part
	config := raft.Configuration{Voters: t.Servers}
	g.config, g.last = config.Pack(), p.After.mark()
	for i, dir := range t.Dirs {
		id := store.Identity{Cluster: catalog.ID(t.Cluster, p.Name), Node: t.Servers[i]}
		f, err := store.OpenFile(unfinished.StoreDir(dir, p.Name), id, t.FS)
		if err != nil {
			return err
		}
		g.stores = append(g.stores, f)
	}
	if p.BumpedIndex != 0 {
		return g.openRenumbered()
	}
	if p.After.Index == 0 {
		return nil
	}
	g.ref = raft.SnapshotRef{Mark: p.After.mark(), Size: p.StateSize, CRC: p.crc, Config: g.config}
	return g.state(nil) // create the snapshot file even if the snapshot is empty
}

// write applies a write to all stores.
func (g *groupWriter) write(w raft.Write) error {
	if err := g.ctx.Err(); err != nil {
		return err
	}
	for _, f := range g.stores {
		if err := f.Write([]raft.Write{w}); err != nil {
			return err
		}
	}
	return nil
}

func (g *groupWriter) state(piece []byte) error {
	skipped := min(g.skip, len(piece))
	piece, g.skip = piece[skipped:], g.skip-skipped

	c := raft.Chunk{Snapshot: g.ref, Offset: g.offset,
		Size: uint64(len(piece)), Data: piece}
	g.offset += c.Size
	return g.write(raft.Write{ID: 1, Chunk: &c})
}

// beginLog prepares the stores for log entries: it finishes the snapshot and saves the term. Later
// calls do nothing.
func (g *groupWriter) beginLog() error {
	if g.begun {
		return nil
	}
	g.begun = true
	w := raft.Write{ID: 2, HardState: true, Term: max(g.part.Term, g.ref.Term)}
	if g.ref.Index > 0 {
		w.Finish = &raft.FinishedSave{Snapshot: g.ref}
	}
	return g.write(w)
}

func (g *groupWriter) entries(es []raft.Entry) error {
	if g.part.BumpedIndex != 0 {
		es = g.renumber(es)
	}
	return g.append(es)
}

func (g *groupWriter) append(es []raft.Entry) error {
	if err := g.beginLog(); err != nil || len(es) == 0 {
		return err
	}
	g.advance(&es[len(es)-1])
	return g.write(raft.Write{ID: 3, Entries: es})
}

func (g *groupWriter) advance(e *raft.Entry) {
	g.last = raft.Mark{Index: e.Index, Term: e.Term, Pos: e.Pos + uint64(len(e.Data))}
}

// end appends the entries that the restore adds: a configuration entry with the new members, if the
// log contains configurations of the old cluster, and then g.commands. Every new server has these
// entries, so the first leader commits them.
func (g *groupWriter) end() error {
	var es []raft.Entry
	add := func(kind raft.EntryKind, data []byte) {
		es = append(es, raft.Entry{Index: g.last.Index + 1, Term: g.last.Term, Kind: kind,
			Pos: g.last.Pos, Data: data})
		g.advance(&es[len(es)-1])
	}
	if g.part.hasConfig {
		add(raft.EntryConfig, []byte(g.config))
	}
	for _, command := range g.commands {
		add(raft.EntryCommand, command)
	}
	return g.append(es)
}

func (g *groupWriter) close() (err error) {
	for _, f := range g.stores {
		err = errors.Join(err, f.Close())
	}
	return err
}
