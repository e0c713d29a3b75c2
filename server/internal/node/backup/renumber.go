package backup

// This file moves a key-value group to the index that bump.go has chosen. A log cannot have a gap,
// but it can start after a snapshot. The group's snapshot therefore gets the new index, and its
// entries follow. The data is converted as it passes, so the memory does not depend on its size.

import (
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

func (p *Part) renumbering() machine.Renumbering {
	return machine.Renumbering{From: p.After.Index, To: p.BumpedIndex}
}

// openRenumbered begins the snapshot at the part's BumpedIndex. It writes the converted start of
// the snapshot, and makes g.state skip the original start.
func (g *groupWriter) openRenumbered() error {
	p := g.part
	original, size, crc := p.stateStart, p.StateSize, p.crc
	if p.After.Index == 0 { // the log is complete, and starts from an empty machine
		original = machine.NewKV().Snapshot()
		size, crc = uint64(len(original)), crc32.Checksum(original, castagnoli)
	}
	start, err := p.renumbering().Snapshot(original)
	if err != nil {
		return err
	}

	g.last.Index, g.last.Term = p.BumpedIndex, max(g.last.Term, 1) // only index 0 has term 0
	restSize := size - uint64(len(original))
	g.ref = raft.SnapshotRef{Mark: g.last, Config: g.config, Size: uint64(len(start)) + restSize,
		CRC: replaceStart(crc, original, start, restSize)}
	err = g.state(start)
	g.skip = len(p.stateStart)
	return err
}

// replaceStart returns the checksum that data has after its start was replaced. Every chunk of a
// snapshot names the checksum, so it is needed before the rest is read again.
//
// A CRC is linear: the difference that the two starts make depends only on the size of the rest,
// and not on its bytes. It can therefore be computed with zeros.
func replaceStart(crc uint32, oldStart, newStart []byte, restSize uint64) uint32 {
	before, after := crc32.Checksum(oldStart, castagnoli), crc32.Checksum(newStart, castagnoli)
	zeros := make([]byte, 64<<10)
	for restSize > 0 {
		piece := zeros[:min(restSize, uint64(len(zeros)))]
		before = crc32.Update(before, castagnoli, piece)
		after = crc32.Update(after, castagnoli, piece)
		restSize -= uint64(len(piece))
	}
	return crc ^ before ^ after
}

// renumber returns the next entries of the backup as they follow g.last in the new log.
func (g *groupWriter) renumber(es []raft.Entry) []raft.Entry {
	renumbering, pos := g.part.renumbering(), g.last.Pos
	moved := make([]raft.Entry, len(es))
	for i, e := range es {
		e.Index, e.Pos = renumbering.Index(e.Index), pos
		if e.Kind == raft.EntryCommand {
			e.Data = renumbering.Command(e.Data)
		}
		moved[i] = e
		pos += uint64(len(e.Data))
	}
	return moved
}
